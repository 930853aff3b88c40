//! Lists of rules that programs can use. raftlab itself reads the properties in its table of rules.

/// Names of the rules about several groups of servers. They need the events of all groups. All other rules only apply to
/// one group.
pub const ACROSS_GROUPS: [&str; 4] = ["unconfirmed result", "shard owner", "shard progress", "shard deletion"];

/// Names of the rules for linearizability, which the course's tests of the services check, too.
pub const LINEARIZABILITY: [&str; 3] = ["linearizability", "exactly once", "stale read"];

/// Names of the liveness rules, which demand that the cluster makes progress.
pub const LIVENESS: [&str; 2] = ["re-election", "catch-up"];

/// Names of the rules that report a mistake in the step that makes it. Other rules compare several servers, or wait for
/// a while, so the mistake can be older.
pub const AT_ONCE: &[&str] = &[
    "apply order",
    "message roles",
    "quorum certificate",
    "term monotonicity",
    "term rule",
    "vote uniqueness",
    "commit certificate",
    "commit rule",
    "durable before visible",
    "falling commit index",
    "grant rule",
    "leader append-only",
    "match truth",
    "needless refusal",
    "reply term",
    "reply truth",
    "request truth",
    "role transitions",
    "snapshot pair",
    "state truth",
    "timer rule",
    "vote reset",
];

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::oracle::{Properties, Scope, rules};

    #[test]
    fn lists_agree_with_the_table() {
        let agree = |listed: &[&str], later: &[&str], has: fn(Properties) -> bool| {
            let in_table = rules().filter(|rule| has(rule.properties())).map(|rule| rule.name);
            assert_eq!(BTreeSet::from_iter([listed, later].concat()), in_table.collect());
        };
        // The length of an array is a part of its released type, so later rules cannot join it.
        agree(&ACROSS_GROUPS, &["inherited entries"], |rule| rule.scope == Scope::Shards);
        agree(&LINEARIZABILITY, &["version order"], |rule| rule.is_linearizability);
        agree(&LIVENESS, &[], |rule| rule.is_liveness);
        agree(AT_ONCE, &[], |rule| rule.is_at_once);
    }
}
