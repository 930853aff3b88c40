//! `raftlab grep`: searches all traces of a campaign in parallel. Reads compressed traces, too.

use std::collections::VecDeque;
use std::io::{self, Write as _};
use std::path::Path;

use rayon::prelude::*;
use regex::bytes::{Regex, RegexBuilder};

use super::args::{ColorChoice, GrepArgs};
use super::trace_files::{TraceFile, traces_of};
use super::view;
use crate::report::View;
use crate::runner::{is_finding_line, lines_of};
use crate::workflow::error::{Exit, Failed};
use crate::workflow::folders::history::newest_campaign;
use crate::workflow::folders::runs::RUNS;
use crate::workflow::output;
use crate::workflow::workers::cores;

/// Number of traces per thread whose matches are held in memory at a time.
const BATCH: usize = 16;

const SEPARATOR: &[u8] = b"--\n";

pub(super) fn run(args: &GrepArgs, color: ColorChoice) -> Result<Exit, Failed> {
    let view = view::resolve(&args.view, crate::cli::colour::colours_stdout(color))?;
    let pattern = pattern(args)?;
    let traces = traces(args)?;
    let jobs = args.jobs.map_or_else(cores, usize::from);
    let pool = rayon::ThreadPoolBuilder::new().num_threads(jobs).build();
    let pool = pool.map_err(|error| Failed::trouble(format!("cannot start {jobs} threads: {error}")))?;
    let (mut found, mut is_whole) = (false, true);
    for batch in traces.chunks(BATCH * jobs) {
        let texts: Vec<(Vec<u8>, io::Result<()>)> =
            pool.install(|| batch.par_iter().map(|trace| search(trace, &pattern, view.clone(), args)).collect());
        for (trace, (text, read)) in batch.iter().zip(texts) {
            if let Err(error) = read {
                output::warning(&format!("cannot read {} to its end: {error}", trace.path.display()));
                is_whole = false;
            }
            // As with grep, a line separates groups of lines with context.
            let separator = if found && !text.is_empty() && args.has_context() { SEPARATOR } else { b"" };
            found |= !text.is_empty();
            match io::stdout().write_all(&[separator, &text].concat()) {
                Ok(()) => {}
                Err(error) if error.kind() == io::ErrorKind::BrokenPipe => return Ok(Exit::Passed),
                Err(error) => return Err(Failed::trouble(format!("cannot write to stdout: {error}"))),
            }
        }
    }
    // As with grep, 1 means that nothing was found. A damaged trace leaves that open.
    Ok(if found {
        Exit::Passed
    } else if is_whole {
        Exit::Failed
    } else {
        Exit::Trouble
    })
}

/// Returns one expression that matches wherever one of the user's patterns does.
fn pattern(args: &GrepArgs) -> Result<Regex, Failed> {
    let compile = |text: &str| {
        RegexBuilder::new(text).case_insensitive(args.ignore_case).build().map_err(|error| {
            Failed::usage(format!("`{text}` is not a regular expression: {error}\n-F searches for plain text"))
        })
    };
    let typed = if args.regexp.is_empty() { args.pattern.as_slice() } else { &args.regexp };
    let mut alternatives = Vec::new();
    for text in typed {
        let text = if args.fixed_strings { regex::escape(text) } else { text.clone() };
        // An error should quote what the user has typed.
        let alone = compile(&text)?;
        if typed.len() == 1 && !args.word_regexp {
            return Ok(alone);
        }
        alternatives.push(format!("(?:{text})"));
    }
    let any = alternatives.join("|");
    // As in grep, the match itself need not begin or end with a letter.
    compile(&if args.word_regexp { format!(r"\b{{start-half}}(?:{any})\b{{end-half}}") } else { any })
}

/// Returns the traces to search, and fails if there are none.
fn traces(args: &GrepArgs) -> Result<Vec<TraceFile>, Failed> {
    let mut roots = args.paths.clone();
    if let Some(first) = args.pattern.as_ref().filter(|_| !args.regexp.is_empty()) {
        roots.insert(0, first.into());
    }
    if roots.is_empty() {
        let missing = || Failed::usage(format!("there is no campaign in {RUNS}; name the folder to search"));
        roots.push(newest_campaign(Path::new(RUNS)).ok_or_else(missing)?);
    }
    let mut traces = Vec::new();
    for root in &roots {
        traces.extend(traces_of(root, roots.len() > 1)?);
    }
    let places = roots.iter().map(|root| root.display().to_string()).collect::<Vec<_>>().join(", ");
    if traces.is_empty() {
        return Err(Failed::nothing(format!("there are no traces in {places}")));
    }
    traces.retain(|trace| trace.has_failed || !args.failed);
    if traces.is_empty() {
        return Err(Failed::nothing(format!(
            "no run with a trace failed in {places}; omit --failed to search all traces"
        )));
    }
    Ok(traces)
}

impl GrepArgs {
    /// Returns the numbers of lines that are printed before and after a match.
    fn context_lines(&self) -> [usize; 2] {
        let prints_lines = !self.count && !self.files_with_matches;
        [self.before_context, self.after_context]
            .map(|lines| lines.or(self.context).filter(|_| prints_lines).unwrap_or(0))
    }

    fn has_context(&self) -> bool {
        self.context_lines() != [0, 0]
    }
}

/// The lines that the search of one trace prints.
struct Printer<'a> {
    name: &'a str,
    view: View,
    output: Vec<u8>,
}

impl Printer<'_> {
    /// Prints `test/iteration-seed:line:text`, with another `mark` than the colon for context. With columns, the trace's
    /// name appears once above its lines instead.
    fn print(&mut self, number: u64, mark: char, line: &[u8]) {
        let name = self.name;
        match self.view.has_columns() {
            true if self.output.is_empty() => self.output.extend_from_slice(format!("{name}\n").as_bytes()),
            true => {}
            false => self.output.extend_from_slice(format!("{name}{mark}{number}{mark}").as_bytes()),
        }
        self.view.draw(line, &mut self.output);
    }
}

/// Searches one trace. Context consists of the lines that the view keeps.
fn search(trace: &TraceFile, pattern: &Regex, view: View, args: &GrepArgs) -> (Vec<u8>, io::Result<()>) {
    let mut printer = Printer { name: &trace.name, view, output: Vec::new() };
    let [before, after] = args.context_lines();
    let mut earlier: VecDeque<(u64, Vec<u8>)> = VecDeque::new();
    let (mut number, mut matches) = (0_u64, 0_u64);
    let mut since_match = usize::MAX;
    let read = lines_of(&trace.path, |line| {
        number += 1;
        // People look for the line above it, which says the same.
        if !printer.view.keeps(line) || is_finding_line(line) {
            return true;
        }
        // After the last match, only its context is left to print.
        let has_enough = args.max_count == Some(matches);
        if has_enough && since_match >= after {
            return false;
        }
        if has_enough || pattern.is_match(line) == args.invert_match {
            since_match = since_match.saturating_add(1);
            if matches > 0 && since_match <= after {
                printer.print(number, '-', line);
            } else if before > 0 {
                earlier.push_back((number, line.to_vec()));
                earlier.drain(..earlier.len().saturating_sub(before));
            }
            return true;
        }
        if matches > 0 && args.has_context() && since_match > before.saturating_add(after) {
            printer.output.extend_from_slice(SEPARATOR);
        }
        matches += 1;
        since_match = 0;
        for (number, line) in earlier.drain(..) {
            printer.print(number, '-', &line);
        }
        if !args.count && !args.files_with_matches {
            printer.print(number, ':', line);
        }
        !args.files_with_matches
    });
    if matches > 0 && (args.count || args.files_with_matches) {
        // A list of names is meant for other programs, which need real paths.
        let text = if args.count { format!("{}:{matches}", trace.name) } else { trace.path.display().to_string() };
        printer.output = (text + "\n").into_bytes();
    }
    (printer.output, read)
}
