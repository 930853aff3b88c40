//! `raftlab bugs`: plays the gallery of known bugs. Each bug is a patch on the reference implementation. raftlab
//! builds it as a separate program, plays it, and reports the first run that catches it.

mod progress;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use super::args::BugsArgs;
use crate::report::count;
use crate::runner::Stop;
use crate::workflow::error::{Exit, Failed};
use crate::workflow::gallery::findings::Findings;
use crate::workflow::gallery::markdown::Page;
use crate::workflow::gallery::patch::Sources;
use crate::workflow::gallery::patches::Gallery;
use crate::workflow::gallery::play::{Player, Report};
use crate::workflow::gallery::workspace::Workspace;
use crate::workflow::gallery::{matrix, root};
use crate::workflow::interrupt::stop_on_ctrl_c;
use crate::workflow::options::MessageFormat;
use crate::workflow::output;
use crate::workflow::workers::cores;
use progress::Progress;

pub(super) fn run(args: &BugsArgs) -> Result<Exit, Failed> {
    let root = root::find(args.root.as_deref())?;
    let gallery = Gallery::read(&root)?;
    let listed = gallery.list();
    let gallery = gallery.select(&args.ids)?;
    let workspace = Workspace::new(&root, args.cache.as_deref(), &gallery.bugs, &Sources::read(&root)?)?;
    if args.check {
        output::say(&format!("valid patches: {}", gallery.bugs.len()));
        return Ok(Exit::Passed);
    }
    // Check the output files first, so that an unwritable file is reported before any bug is played.
    let findings = args.findings.as_deref().map(|path| Findings::open(path, &listed, &gallery.bugs)).transpose()?;
    let page =
        args.write.as_deref().map(|path| Page::open(path, listed, &gallery.bugs, args.iterations)).transpose()?;
    let interrupted = stop_on_ctrl_c()?;
    let bugs = gallery.bugs.len();
    let title = count(bugs as u64, "bug");
    output::say(&format!("{title} x up to {} iterations, in {}", args.iterations, workspace.folder.display()));
    let reports = build_and_play(args, gallery, &workspace, &interrupted)?;
    if !reports.is_empty() {
        output::say(&matrix::text(&reports, args.iterations));
    }
    if reports.len() < bugs {
        output::say(&format!("incomplete: {} of {title} tested", reports.len()));
        return Ok(Exit::Interrupted);
    }
    if let Some(page) = page {
        page.write(&reports, args.iterations)?;
    }
    if let Some(findings) = findings {
        findings.write(&reports)?;
    }
    Ok(if reports.iter().all(Report::is_as_it_should_be) { Exit::Passed } else { Exit::Failed })
}

fn build_and_play(
    args: &BugsArgs,
    gallery: Gallery,
    workspace: &Workspace,
    interrupted: &Arc<AtomicBool>,
) -> Result<Vec<Report>, Failed> {
    let jobs = args.jobs.map_or_else(cores, usize::from);
    workspace.write()?;
    let bugs = gallery.bugs.len();
    let progress = Progress::new(bugs, "built", !args.no_progress);
    let programs = match workspace.build(jobs, &|| progress.done()) {
        Err(_) if was_interrupted(interrupted) => return Ok(Vec::new()),
        built => built?,
    };
    progress.finish();
    let progress = Progress::new(bugs, "tested", !args.no_progress);
    let threads = (jobs / bugs).max(1);
    let player = Player { programs, iterations: args.iterations, threads, stop: Stop::new(interrupted, None) };
    let json = args.message_format == MessageFormat::Json;
    let reports = player.play_all(gallery.bugs, jobs, |report| {
        progress.done();
        if json { output::print(format!("{}\n", matrix::json(report)).as_bytes()).map(drop) } else { Ok(()) }
    })?;
    progress.finish();
    Ok(reports)
}

/// Returns whether cargo failed because the user pressed Ctrl-C, which also stops cargo. Our own handler runs in a
/// thread, and may set the flag slightly later than cargo exits.
fn was_interrupted(interrupted: &AtomicBool) -> bool {
    std::thread::sleep(Duration::from_millis(200));
    interrupted.load(Ordering::Relaxed)
}
