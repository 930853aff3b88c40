//! A rule such as `commit duty` can notice a standstill before the tester gives up. The report then shows the rule and not
//! the failed check, so the rule's diagnosis gets the account.

use super::{ACCOUNT_ROWS, Wait};
use crate::analysis::diagnosis::chain::SEVERAL_FLAWS;
use crate::analysis::diagnosis::duty::Duty;
use crate::analysis::diagnosis::stored::Diagnosis;
use crate::runner::{Finding, Run, consequences};
use crate::sim::evidence::Fact;
use crate::tester::lab::Test;
use crate::tester::rules::RuleTopic;

/// Returns the check that has waited in vain because of a finding that has no period of its own.
pub(in crate::analysis::diagnosis) fn wait_after<'a>(
    finding: &Finding,
    test: &Test,
    run: &'a Run,
) -> Option<&'a Finding> {
    if !finding.is_about(RuleTopic::Progress) || Wait::of(finding, test.servers).is_some() {
        return None;
    }
    let has_waited = |later: &&Finding| later.evidence.iter().any(|fact| matches!(fact, Fact::TesterWaited { .. }));
    consequences(run, finding, &test.info).into_iter().find(has_waited)
}

/// Joins the diagnosis of a finding with that of the `wait` that has followed.
pub(in crate::analysis::diagnosis) fn before_wait(
    finding: &Finding,
    own: Diagnosis,
    wait: &Finding,
    of_wait: Diagnosis,
) -> Diagnosis {
    if of_wait.account.is_empty() || own.unwritten.is_some() {
        return own;
    }
    let account = of_wait.shown_facts(wait).take(ACCOUNT_ROWS).cloned().collect();
    // A follower that never catches up often campaigns, too. Its elections come first, but the test would fail without them.
    let is_needless_election = finding.evidence.iter().any(|fact| matches!(fact, Fact::WentToTermUndisturbed { .. }));
    let is_stuck = of_wait.step.as_ref().is_some_and(|step| matches!(step.duty, Duty::BackUp | Duty::SkipConflicts));
    if is_needless_election && is_stuck {
        return Diagnosis { account, ..of_wait }.note(SEVERAL_FLAWS.to_owned());
    }
    Diagnosis { account, ..own }
}
