//! Lists of rules that programs can use. raftlab itself reads the properties in `table`.

use super::{
    apply_order, catch_up, glass, linearizable, message_roles, quorum, reelection, shard_deletion, shard_owner,
    shard_progress, term_monotonic, term_rule, unconfirmed_result, vote_uniqueness,
};

/// Names of the rules about several groups of servers. They need the events of all groups. All other rules only apply to
/// one group.
pub const ACROSS_GROUPS: [&str; 4] =
    [unconfirmed_result::RULE, shard_owner::RULE, shard_progress::RULE, shard_deletion::RULE];

/// Names of the rules for linearizability, which the course's tests of the services check, too.
pub const LINEARIZABILITY: [&str; 3] = [linearizable::RULE, linearizable::EXACTLY_ONCE, linearizable::STALE_READ];

/// Names of the liveness rules, which demand that the cluster makes progress.
pub const LIVENESS: [&str; 2] = [reelection::RULE, catch_up::RULE];

/// Names of the rules that report a mistake in the step that makes it. Other rules compare several servers, or wait for
/// a while, so the mistake can be older.
pub const AT_ONCE: &[&str] = &[
    apply_order::RULE,
    message_roles::RULE,
    quorum::RULE,
    term_monotonic::RULE,
    term_rule::RULE,
    vote_uniqueness::RULE,
    glass::commit_certificate::RULE,
    glass::commit_rule::RULE,
    glass::durability::RULE,
    glass::falling_commit::RULE,
    glass::grants::RULE,
    glass::leader_append_only::RULE,
    glass::match_truth::RULE,
    glass::refusals::RULE,
    glass::reply_term::RULE,
    glass::reply_truth::RULE,
    glass::request_truth::RULE,
    glass::roles::RULE,
    glass::snapshot_pair::RULE,
    glass::state_truth::RULE,
    glass::timer_rule::RULE,
    glass::vote_reset::RULE,
];

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::{Properties, Scope, properties};

    #[test]
    fn lists_agree_with_the_table() {
        let all_have = |names: &[&str], has: fn(Properties) -> bool| {
            names.iter().for_each(|name| assert!(properties(name).is_some_and(has), "{name}"));
        };
        all_have(&ACROSS_GROUPS, |rule| rule.scope == Scope::Shards);
        all_have(&LINEARIZABILITY, |rule| rule.is_linearizability);
        all_have(&LIVENESS, |rule| rule.is_liveness);
        all_have(AT_ONCE, |rule| rule.is_at_once);
    }
}
