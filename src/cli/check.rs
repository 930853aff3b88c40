//! `raftlab check`: `raftlab test` with a fixed amount of work instead of a number of iterations.

use super::args::{CheckArgs, TestArgs};
use super::error::{Exit, Failed};
use super::subject::Own;
use super::{plan, test};

pub(super) fn run(args: CheckArgs, own: Own<'_>) -> Result<Exit, Failed> {
    let CheckArgs { names, filter, seed, jobs, fail_fast, subject, lab, rules, out, reports, output } = args;
    let preset = TestArgs { is_check: true, ..TestArgs::defaults() };
    let args = TestArgs { names, filter, seed, jobs, fail_fast, subject, lab, rules, out, reports, output, ..preset };
    test::run(&plan::resolve(args, own)?)
}
