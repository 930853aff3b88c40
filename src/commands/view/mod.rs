//! `raftlab view`: draws a run as an interactive page, and opens it in the browser.

pub(crate) mod args;

use std::cell::RefCell;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::{Arc, Mutex, PoisonError, TryLockError};

use super::show::check_file;
use super::single_run::SingleRun;
use crate::api::install_logger;
use crate::project::dirs::outputs;
use crate::project::error::{CommandError, Exit};
use crate::project::output;
use crate::project::solution::BuiltIn;
use crate::report::console;
use crate::report::{Diagram, DiagramData, DiagramSink, failure_title};
use crate::runner::{Run, lines_of, write_whole};
use crate::sim::base::Instant;
use crate::sim::trace::parse::TraceLine;
use crate::sim::trace::{Sink, TraceEvent};
use args::DiagramArgs;

/// The exit code does not depend on the run's outcome, only on whether the page was written.
pub(crate) fn run(mut args: DiagramArgs, own: BuiltIn<'_>) -> Result<Exit, CommandError> {
    outputs::check(args.out.as_deref())?;
    let target = PageDestination { out: args.out.take(), opens: !args.no_open };
    if let Some(file) = trace_file(&args) {
        return target.take(&Diagram::of_file(Path::new(file), stored(file)?));
    }
    let single = SingleRun::find(args.source.as_deref(), &mut args.run, own, 1)?;
    install_logger();
    play(single, target)
}

/// Returns the stored trace that the user has named instead of a run.
pub(crate) fn trace_file(args: &DiagramArgs) -> Option<&str> {
    let is_file = |name: &&str| !args.run.names_run() && (name.parse::<usize>().is_err() || Path::new(name).is_file());
    args.source.as_deref().filter(is_file)
}

/// Reads a stored trace.
pub(super) fn stored(name: &str) -> Result<DiagramData, CommandError> {
    let path = Path::new(name);
    if !path.exists() {
        return Err(CommandError::usage(format!(
            "there is no file {name}; to draw a run of a test, add its --seed or --iteration"
        )));
    }
    check_file(path)?;
    let mut trace = Vec::new();
    let read = lines_of(path, |line| {
        trace.extend_from_slice(line);
        trace.push(b'\n');
        true
    });
    read.map_err(|error| CommandError::environment(format!("cannot read {name}: {error}")))?;
    let first = trace.split(|byte| *byte == b'\n').next().unwrap_or_default();
    if TraceLine::parse(&String::from_utf8_lossy(first)).is_none() {
        return Err(CommandError::usage(format!(
            "{name} is not a trace: its first line does not start with a time and a topic"
        )));
    }
    Ok(DiagramData::of_trace(&trace))
}

/// Plays a run and draws it. If the run gets stuck, draws it up to there, and ends the process.
fn play(single: SingleRun, target: PageDestination) -> Result<Exit, CommandError> {
    let shared = SharedRecording::default();
    let (sink, given_up) = (Rc::new(RefCell::new(shared.clone())), (single.clone(), target.clone(), shared.clone()));
    let run = single.run(sink, move |run| {
        let (single, target, shared) = given_up;
        let exit = draw(&single, run, shared.take(), &target).unwrap_or_else(|failed| {
            console::error(&failed.message);
            failed.exit
        });
        std::process::exit(exit as i32);
    });
    draw(&single, run, shared.take(), &target)
}

fn draw(single: &SingleRun, run: Run, recording: DiagramSink, target: &PageDestination) -> Result<Exit, CommandError> {
    single.warn_if_changed(&run);
    let focused = single.wanted(&run).map(|finding| run.focused_on(finding));
    let result = single.result(focused.unwrap_or(run));
    let diagnosis = single.locate(&result.run);
    let explanation = single.explain(&result.run);
    console::say(&if result.run.outcome.passed() {
        format!("passed {}, seed {}", result.test.path(), result.seed)
    } else {
        failure_title(&result, &diagnosis)
    });
    single.solution.say_if_reference();
    let data = recording.finish(&single.listing);
    let diagram = Diagram::of_run(&result, explanation.as_ref(), &diagnosis, &single.replay, data);
    let diagram = diagram.with_code(&code_near_failure(single, &result.run, &diagnosis));
    target.take(&diagram)
}

/// The page is useful without the code, so this never fails.
fn code_near_failure(
    single: &SingleRun,
    run: &Run,
    diagnosis: &crate::analysis::diagnosis::Diagnosis,
) -> Vec<crate::report::StepCode> {
    // A run without events has not ended.
    let has_probes = single.probed.is_some() || single.solution.can_have_probes();
    let finding = run.outcome.finding().filter(|_| has_probes && run.events > 0);
    let Some(finding) = finding else { return vec![] };
    super::queries::code_near_failure(single, run, finding, diagnosis).unwrap_or_else(|failed| {
        console::warning(&format!("the page does not show what the code did: {}", failed.message));
        vec![]
    })
}

/// A recording that another thread can take if the run gets stuck.
#[derive(Clone, Default)]
struct SharedRecording(Arc<Mutex<DiagramSink>>);

impl SharedRecording {
    /// Takes the recording. It is empty if the run got stuck while an event was being recorded.
    fn take(&self) -> DiagramSink {
        match self.0.try_lock() {
            Ok(mut recording) => std::mem::take(&mut *recording),
            Err(TryLockError::Poisoned(error)) => std::mem::take(&mut *error.into_inner()),
            Err(TryLockError::WouldBlock) => DiagramSink::default(),
        }
    }
}

impl Sink for SharedRecording {
    fn wants_statements(&self) -> bool {
        true
    }

    fn event(&mut self, at: Instant, event: &TraceEvent<'_>) {
        // The implementation can panic while one of its messages is formatted. The recording stays usable.
        self.0.lock().unwrap_or_else(PoisonError::into_inner).event(at, event);
    }
}

/// What to do with the page.
#[derive(Clone)]
struct PageDestination {
    /// The file, or none for a new file in the temporary folder.
    out: Option<PathBuf>,
    /// Whether to open the page. Never applies to `out`.
    opens: bool,
}

impl PageDestination {
    /// Writes the page, prints its path, and opens it.
    fn take(&self, diagram: &Diagram) -> Result<Exit, CommandError> {
        let (page, folder) = (diagram.html(), std::env::temp_dir());
        let written = match &self.out {
            Some(path) => write_whole(path, page.as_bytes()).map(|()| path.clone()),
            None => write_new(&diagram.name(), &page),
        };
        let path = written.map_err(|error| {
            let place = self.out.as_ref().unwrap_or(&folder).display();
            CommandError::environment(format!("cannot write the page to {place}: {error}"))
        })?;
        let printed = output::print(format!("{}\n", path.display()).as_bytes());
        if self.out.is_none() && self.opens {
            open_in_browser(&path);
        }
        printed
    }
}

/// Writes the page to a new file in the temporary folder. Its name has a random part, because other users can write to
/// the same folder.
fn write_new(name: &str, page: &str) -> io::Result<PathBuf> {
    let mut file = tempfile::Builder::new().prefix(&format!("raftlab-{name}-")).suffix(".html").tempfile()?;
    file.write_all(page.as_bytes())?;
    let (_, path) = file.keep()?;
    Ok(path)
}

/// Opens a file in the browser, or says what to open.
fn open_in_browser(path: &Path) {
    let chosen = std::env::var("BROWSER").ok().filter(|browser| !browser.is_empty());
    let is_opened = chosen.is_some_and(|browser| open::with_detached(path, browser).is_ok());
    if is_opened || open::that_detached(path).is_ok() {
        return;
    }
    // A browser on Windows finds the files of WSL below this name.
    let place = match std::env::var("WSL_DISTRO_NAME") {
        Ok(system) => format!(r"\\wsl.localhost\{system}{}", path.to_string_lossy().replace('/', "\\")),
        Err(_) => "that file".to_owned(),
    };
    console::say(&format!("raftlab cannot start a browser. Open {place} in yours, or name its command in BROWSER."));
}
