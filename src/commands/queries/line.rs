//! `--line`, which only Go has.

use super::choices::nearest;
use super::query_run::{QueryRun, scope};
use crate::commands::replay::args::ReplayArgs;
use crate::commands::single_run::SingleRun;
use crate::lang::debugger::{Query, QueryTopic, TimeWindow};
use crate::lang::go::debugger::{LineProbe, ProbeError};
use crate::lang::source::Listing;
use crate::project::error::CommandError;
use crate::report::debugger::QueryScreen;
use crate::sim::base::SourceLocation;

pub(super) fn visits<'a>(
    args: &ReplayArgs,
    single: &'a SingleRun,
    line: &str,
    screen: QueryScreen<'_>,
) -> Result<(QueryRun<'a>, String), CommandError> {
    let place = find_line(line, &single.listing)?;
    let probe = LineProbe {
        file: place.file.to_string(),
        line: place.line,
        expressions: args.question.eval.clone(),
        condition: args.question.condition.clone().unwrap_or_default(),
    };
    let probed = single.solution.probed_at(&single.test, &probe)?;
    if let Some(refusal) = probed.refusal() {
        return Err(refused(refusal, &place));
    }
    let mut inquiry = QueryRun::begin(single, Box::new(probed), None);
    let mut window = inquiry.window(args);
    let question =
        |window: &TimeWindow| Query { topic: QueryTopic::Visits, windows: vec![window.clone()], wants_all: args.all };
    let mut record = inquiry.ask(question(&window));
    // The line can belong to the other side of a message.
    if record.visits.is_empty() && window.servers != args.view.server {
        window.servers.clear();
        record = inquiry.ask(question(&window));
    }
    Ok((inquiry, screen.visits(&record, &place, &scope(&window))))
}

/// Finds a line such as `raft.go:212`. Its file can have fewer or more folders than in the `listing`.
fn find_line(text: &str, listing: &Listing) -> Result<SourceLocation, CommandError> {
    let wrong = |reason: String| CommandError::usage(format!("--line {text}: {reason}"));
    let typed = SourceLocation::parse(text.trim().replace('\\', "/").trim_start_matches("./"));
    if typed.line == 0 {
        return Err(wrong("name a file and a line, such as raft.go:212".to_owned()));
    }
    let ends_with = |path: &str, end: &str| std::path::Path::new(path).ends_with(end);
    let mut files: Vec<&str> = listing.names().filter(|name| ends_with(&typed.file, name)).collect();
    if files.is_empty() {
        files.extend(listing.names().filter(|name| ends_with(name, &typed.file)));
    }
    match files[..] {
        [file] => Ok(SourceLocation::new(file, typed.line)),
        [] => {
            let names = nearest(typed.file.rsplit('/').next().unwrap_or_default(), &mut listing.names());
            Err(wrong(format!("this test runs no such file of yours; the nearest are {names}")))
        }
        _ => Err(wrong(format!("add its directory: {}", files.join(" or ")))),
    }
}

fn refused(refusal: &ProbeError, place: &SourceLocation) -> CommandError {
    let ProbeError { lines, expression, error, unknown, choices } = refusal;
    if !error.is_empty() {
        return CommandError::usage(format!("`{expression}` is not a Go expression: {error}"));
    }
    if !unknown.is_empty() {
        let names = nearest(unknown, &mut choices.iter().map(String::as_str));
        return CommandError::usage(format!(
            "in `{expression}`, `{unknown}` is unknown before {place}; the nearest names are {names}"
        ));
    }
    let before = lines.iter().filter(|line| **line < place.line).max();
    let after = lines.iter().filter(|line| **line > place.line).min();
    let around: Vec<String> = before.into_iter().chain(after).map(u32::to_string).collect();
    let advice = if around.is_empty() { String::new() } else { format!("; try line {}", around.join(" or ")) };
    CommandError::usage(format!("there is no statement at {place}{advice}"))
}
