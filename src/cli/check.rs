//! `raftlab check`: `raftlab test` with a fixed amount of work instead of a number of iterations.

use super::args::{CheckArgs, TestArgs};
use super::test;
use crate::workflow::campaign::subject::Own;
use crate::workflow::error::{Exit, Failed};

pub(super) fn run(args: CheckArgs, own: Own<'_>) -> Result<Exit, Failed> {
    let CheckArgs { names, filter, seed, jobs, fail_fast, subject, lab, rules, out, reports, output } = args;
    let preset = TestArgs { is_check: true, ..TestArgs::defaults() };
    let args = TestArgs { names, filter, seed, jobs, fail_fast, subject, lab, rules, out, reports, output, ..preset };
    test::run(crate::cli::resolve::resolve(args, own)?)
}
