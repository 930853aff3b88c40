//! `raftlab compare`: compares two finished campaigns.

pub(crate) mod args;

use crate::analysis::compare::ComparisonVerdict;
use crate::commands::test::baseline;
use crate::project::error::{CommandError, Exit};
use crate::project::options::MessageFormat;
use crate::report::{JsonLinesWriter, ReplayCommand, comparison_text, console};
use args::CompareArgs;

pub(crate) fn run(args: &CompareArgs) -> Result<Exit, CommandError> {
    let paths = [&*args.baseline, &*args.campaign];
    let names = paths.map(|path| path.display().to_string());
    let (comparison, manifest) =
        baseline::compare_stored(paths, [&names[0], &names[1]], args.gate.as_deref(), args.allow_known)?;
    let replay = ReplayCommand::of_this_program(&manifest.options);
    if args.message_format == MessageFormat::Json {
        JsonLinesWriter::new(Box::new(std::io::stdout()), replay.clone()).comparison(&comparison);
    }
    let text = comparison_text(&comparison, args.verbose, args.quiet, &replay);
    console::say(&text);
    Ok(if comparison.verdict() == ComparisonVerdict::Worse { Exit::Worse } else { Exit::Passed })
}
