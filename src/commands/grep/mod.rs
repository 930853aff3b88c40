//! `raftlab grep`: searches all traces of a campaign in parallel. Reads compressed traces, too.
//!
//! | File | Contents |
//! |---|---|
//! | `selection` | Which traces the arguments name |
//! | `pattern` | Compiles the patterns, and finds their matches |
//! | `search` | Selects the lines of one trace, with their context |
//! | `printer` | Formats those lines |
//! | `tally` | In how many runs of each kind the pattern matched |

pub(crate) mod args;
mod pattern;
mod printer;
mod search;
mod selection;
mod tally;

use std::io::{self, Write as _};

use rayon::prelude::*;

use super::traces::view;
use crate::commands::colour::ColorChoice;
use crate::project::error::{CommandError, Exit};
use crate::project::solution::BuiltIn;
use crate::project::workers::cores;
use crate::report::console;
use crate::report::quoted;
use args::GrepArgs;
use pattern::Pattern;
use printer::SEPARATOR;
use search::{TraceMatches, search};
use selection::SelectedTraces;
use tally::{MatchCounts, MatchShare, problem_sentence};

/// Number of traces per thread whose matches are held in memory at a time.
const BATCH: usize = 16;

pub(crate) fn run(args: &GrepArgs, color: ColorChoice, own: BuiltIn<'_>) -> Result<Exit, CommandError> {
    let view = view::resolve(&args.view, crate::commands::colour::colours_stdout(color))?;
    let pattern = Pattern::new(args)?;
    let SelectedTraces { traces, without_problem } = selection::traces(args, own)?;
    let jobs = args.jobs.map_or_else(cores, usize::from);
    let pool = rayon::ThreadPoolBuilder::new().num_threads(jobs).build();
    let pool = pool.map_err(|error| CommandError::environment(format!("cannot start {jobs} threads: {error}")))?;
    let (mut has_matched, mut is_whole, mut tally) = (false, true, MatchCounts::default());
    for batch in traces.chunks(BATCH * jobs) {
        let results: Vec<TraceMatches> =
            pool.install(|| batch.par_iter().map(|trace| search(trace, &pattern, view.clone(), args)).collect());
        for (trace, TraceMatches { text, matches, read }) in batch.iter().zip(results) {
            if matches > 0 || read.is_ok() {
                tally.add(trace.outcome, matches > 0);
            }
            is_whole &= read.is_ok();
            if let Some(error) = read.err().filter(|_| !args.no_messages) {
                console::warning(&format!("cannot read {} to its end: {error}", trace.path.display()));
            }
            if args.quiet && matches > 0 {
                return Ok(Exit::Passed);
            }
            // As with grep, a line separates groups of lines with context.
            let separator = if has_matched && matches > 0 && args.has_context() { SEPARATOR } else { b"" };
            has_matched |= matches > 0;
            match io::stdout().write_all(separator).and_then(|()| io::stdout().write_all(&text)) {
                Ok(()) => {}
                Err(error) if error.kind() == io::ErrorKind::BrokenPipe => return Ok(Exit::Passed),
                Err(error) => return Err(CommandError::environment(format!("cannot write to stdout: {error}"))),
            }
        }
    }
    if !args.quiet && args.max_count != Some(0) {
        if let Some((number, others)) = without_problem {
            let has_match = |trace| {
                let TraceMatches { matches, read, .. } = search(trace, &pattern, view.clone(), args);
                (matches > 0 || read.is_ok()).then_some(matches > 0)
            };
            let mut without = MatchShare::default();
            for has_matched in pool.install(|| Vec::from_par_iter(others.par_iter().filter_map(has_match))) {
                without.add(has_matched);
            }
            console::say(&problem_sentence(number, tally.all, without));
        } else if let Some(sentence) = tally.sentence() {
            console::say(&sentence);
        }
    }
    if let Some(own) = pattern.in_own_syntax.as_ref().filter(|_| !has_matched) {
        console::note(&format!(
            "nothing matched, but the pattern looks like grep's basic syntax. raftlab reads patterns as `grep -E` does, so try {}",
            quoted(own)
        ));
    }
    // As with grep, 1 means that nothing was found. A damaged trace leaves that open.
    Ok(if has_matched {
        Exit::Passed
    } else if is_whole {
        Exit::Failed
    } else {
        Exit::Environment
    })
}

impl GrepArgs {
    /// Returns whether the first argument is a trace instead of the pattern.
    pub(crate) fn has_pattern_option(&self) -> bool {
        !self.regexp.is_empty() || !self.file.is_empty()
    }

    /// Returns whether the first match of a trace decides all that is printed for it.
    fn needs_one_match(&self) -> bool {
        self.quiet || self.files_with_matches || self.files_without_match
    }

    fn prints_lines(&self) -> bool {
        !self.needs_one_match() && !self.count
    }

    /// Returns the numbers of lines that are printed before and after a match.
    fn context_lines(&self) -> [usize; 2] {
        [self.before_context, self.after_context]
            .map(|lines| lines.or(self.context).filter(|_| self.prints_lines()).unwrap_or(0))
    }

    fn has_context(&self) -> bool {
        self.prints_lines() && self.before_context.or(self.after_context).or(self.context).is_some()
    }
}
