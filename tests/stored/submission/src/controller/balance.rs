//! The distribution of shards among groups.

use raftlab::api::{Configuration, Gid, SHARDS};

/// Distributes the shards evenly, and moves as few of them as possible.
///
/// Every server computes this by itself, so ties must not be broken by chance. The group with the lowest
/// number wins.
pub(super) fn rebalance(configuration: &mut Configuration) {
    if configuration.groups.is_empty() {
        configuration.shards = [0; SHARDS];
        return;
    }
    for shard in 0..SHARDS {
        if !configuration.groups.contains_key(&configuration.shards[shard]) {
            configuration.shards[shard] = emptiest(configuration);
        }
    }
    loop {
        let (from, to) = (fullest(configuration), emptiest(configuration));
        if load(configuration, from) <= load(configuration, to) + 1 {
            return;
        }
        let shard = configuration.shards.iter().position(|gid| *gid == from);
        configuration.shards[shard.expect("the fullest group has a shard")] = to;
    }
}

fn load(configuration: &Configuration, gid: Gid) -> usize {
    configuration.shards.iter().filter(|at| **at == gid).count()
}

/// Returns the group with the fewest shards.
fn emptiest(configuration: &Configuration) -> Gid {
    let gids = configuration.groups.keys().copied();
    gids.min_by_key(|gid| load(configuration, *gid)).expect("there are groups")
}

/// Returns the group with the most shards.
fn fullest(configuration: &Configuration) -> Gid {
    // The last of several maxima counts, so the lowest number must come last.
    let gids = configuration.groups.keys().rev().copied();
    gids.max_by_key(|gid| load(configuration, *gid)).expect("there are groups")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn balanced(shards: [Gid; SHARDS], groups: &[Gid]) -> [Gid; SHARDS] {
        let groups = groups.iter().map(|gid| (*gid, vec![])).collect();
        let mut configuration = Configuration { number: 1, shards, groups };
        rebalance(&mut configuration);
        configuration.shards
    }

    #[test]
    fn only_the_necessary_shards_move() {
        assert_eq!(balanced([0; SHARDS], &[1]), [1; SHARDS]);
        assert_eq!(balanced([1; SHARDS], &[1, 2]), [2, 2, 2, 2, 2, 1, 1, 1, 1, 1]);
        assert_eq!(balanced([2, 2, 2, 2, 2, 1, 1, 1, 1, 1], &[1, 2, 3]), [3, 2, 2, 2, 2, 3, 3, 1, 1, 1]);
        assert_eq!(balanced([3, 2, 2, 2, 2, 3, 3, 1, 1, 1], &[2, 3]), [3, 2, 2, 2, 2, 3, 3, 3, 2, 3]);
    }

    #[test]
    fn balance_works_with_many_or_no_groups() {
        let groups: Vec<Gid> = (1..=12).collect();
        assert_eq!(balanced([1; SHARDS], &groups), [2, 3, 4, 5, 6, 7, 8, 9, 10, 1]);
        assert_eq!(balanced([1; SHARDS], &[]), [0; SHARDS]);
    }
}
