//! The variables without which a rule cannot judge. All rules in this folder have the term.

use super::*;
use crate::trace::Variables;

const LOG_AND_COMMIT: Variables = Variables::LOG.and(Variables::COMMIT);

/// Returns the variables that the rule with this name needs.
pub(in crate::oracle) fn variables_of(rule: &str) -> Variables {
    match rule {
        grants::RULE | vote_reset::RULE | roles::RULE => Variables::VOTE,
        leader_append_only::RULE | log_matching::RULE | reply_truth::RULE | refusals::RULE | ledger::RULE => {
            Variables::LOG
        }
        request_truth::RULE
        | snapshot_pair::RULE
        | leader_completeness::RULE
        | commit_certificate::RULE
        | commit_rule::RULE => LOG_AND_COMMIT,
        match_truth::RULE => Variables::LOG.and(Variables::PROGRESS),
        falling_commit::RULE => Variables::COMMIT,
        _ => Variables::NONE,
    }
}
