//! Match truth: the entries that a leader considers replicated are in the follower's log.
//!
//! Source: Raft paper, Figure 2, `matchIndex[]` and `nextIndex[]`. Needs `Raft::inspect` with `Inspect::progress`.
//! Whenever one of the two indices changes, the rule compares the match index with the follower's log at that time.
//! It also checks that the next index is at most one beyond the end of the leader's own log.
//!
//! Deliberately not judged:
//!
//! - Followers in a later term. Another leader may have truncated their logs already.
//! - A match index that falls, and a next index at or below it. Both only cost time.
//! - A match index within what the group has committed. No commit depends on it. If a follower then never gets these
//!   entries, the rules about progress report that. For a library, this only holds within the leader's snapshot. Those that
//!   follow etcd never send an entry below the match index again, and their heartbeats let a follower commit up to it.

use crate::base::{Index, Instant, ServerId};
use crate::fact::internal::Fact;
use crate::oracle::internal::{Heard, Needs, Oracle, Rule, Severity, Violation};
use crate::oracle::world::{Seen, World};
use crate::trace::internal::{Event, Progress, Role};

pub(in crate::oracle) const RULE: &str = "match truth";

/// Checks what leaders assume about their followers.
#[derive(Debug, Default)]
pub(in crate::oracle) struct MatchTruth {
    /// What the group had committed before this event. A wrong match index can cause a commit in the same step.
    committed: Index,
}

impl MatchTruth {
    /// Returns the fact that contradicts what a leader believes about a follower, if there is one.
    fn contradiction(
        &self,
        world: &World,
        leader: &Seen,
        follower: ServerId,
        Progress { next_index, match_index }: Progress,
    ) -> Option<Fact> {
        let last_index = leader.log.last_index();
        if next_index > last_index + 1 {
            return Some(Fact::LeaderLogEnds { index: last_index });
        }
        let harmless = if world.profile.has_course_interface { self.committed } else { 0 };
        if match_index <= harmless.max(leader.now.base_index) {
            return None;
        }
        let seen = world.seen(follower).filter(|seen| seen.now.current_term <= leader.now.current_term)?;
        if match_index > last_index {
            return Some(Fact::LeaderLogEnds { index: last_index });
        }
        let expected = leader.log.term(match_index)?;
        if seen.log.holds(match_index, expected) {
            return None;
        }
        Some(match seen.log.term(match_index) {
            Some(term) => Fact::FollowerEntryDiffers { follower, term, leader_term: expected },
            None => Fact::LogOfServerEnds { server: follower, index: seen.log.last_index() },
        })
    }
}

impl Oracle for MatchTruth {
    const RULES: &'static [Rule] = &[Rule {
        name: RULE,
        says: "A follower has every entry that the leader's `matchIndex` covers.",
        source: "Raft paper, Figure 2",
        needs: Needs::Inspection,
        severity: Severity::Safety,
        of_course: false,
    }];
    const HEARS: Heard = Heard::INSPECTED;

    fn observe(&mut self, world: &World, at: Instant, event: &Event<'_>) -> Result<(), Violation> {
        let Event::Inspected { server, progress, .. } = *event else { return Ok(()) };
        let Some(leader) = world.life(server).filter(|seen| seen.now.role == Role::Leader) else { return Ok(()) };
        let term = leader.now.current_term;
        for (number, now) in progress.iter().enumerate() {
            let follower = ServerId::new(number);
            let before = leader.progress_before.get(number);
            if follower == server.server || before == Some(now) {
                continue;
            }
            if *now != Progress::default() {
                world.count_judged();
            }
            if let Some(truth) = self.contradiction(world, leader, follower, *now) {
                let Progress { next_index, match_index } = *now;
                let belief = Fact::LeaderBelieves { at, leader: server, term, match_index, next_index, follower };
                let servers = vec![server.server, follower];
                return Err(Violation { rule: RULE, at, servers, evidence: vec![belief, truth] });
            }
        }
        self.committed = world.committed().last_index();
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::fixture::led;
    use crate::oracle::history::{History, Look, assert_says, follower, leader};

    /// S0 leads term 1 with three entries. S1 has two of them.
    fn replicated() -> History<MatchTruth> {
        let mut history = led();
        history.at(400).shows(0, believes((1, 0))).shows(1, follower(1).vote(0).log(&[1, 1])).at(401);
        history
    }

    /// Returns what S0 shows if it has this next index and match index for S1.
    fn believes(of_s1: (u64, u64)) -> Look {
        leader(1).log(&[1, 1, 1]).progress(&[(0, 0), of_s1, (1, 0)])
    }

    #[test]
    fn match_index_may_be_correct_or_too_low() {
        for belief in [(3, 2), (2, 1), (4, 2), (1, 0)] {
            replicated().shows(0, believes(belief)).legal();
        }
    }

    #[test]
    fn match_index_must_not_exceed_the_followers_log() {
        let violation = replicated().shows(0, believes((4, 3))).illegal(401, &[0, 1]);
        assert_says(&violation, "at 000.401000 S0.1, leader of term 1, has match_index 3 and next_index 4 for S1");
        assert_says(&violation, "the log of S1 ends at index 2");
    }

    #[test]
    fn match_index_must_not_cover_conflicting_entries() {
        let mut history = replicated();
        history.shows(1, follower(1).vote(0).log(&[1, 0])).shows(0, believes((3, 2)));
        assert_says(&history.illegal(401, &[0, 1]), "S1 has an entry of term 0 there, the leader one of term 1");
    }

    #[test]
    fn indices_must_not_exceed_the_leaders_log() {
        for belief in [(5, 2), (4, 4)] {
            let violation = replicated().shows(0, believes(belief)).illegal(401, &[0, 1]);
            assert_says(&violation, "its own log ends at index 3");
        }
    }

    #[test]
    fn match_index_may_decrease() {
        replicated().shows(0, believes((3, 2))).shows(0, believes((1, 1))).shows(0, believes((1, 0))).legal();
    }

    #[test]
    fn follower_in_a_later_term_may_lose_entries() {
        replicated().shows(1, follower(2).log(&[1])).shows(0, believes((3, 2))).legal();
        // Indices that do not change are not checked again.
        replicated()
            .shows(0, believes((3, 2)))
            .shows(1, follower(1).vote(0).log(&[1]))
            .shows(0, believes((3, 2)).commit(1))
            .legal();
    }

    #[test]
    fn compacted_entries_match() {
        replicated().shows(1, follower(1).vote(0).base(2, 1)).shows(0, believes((2, 1))).legal();
        let compacted = || leader(1).base(2, 1).log(&[1]);
        replicated().shows(0, compacted().progress(&[(0, 0), (2, 1), (1, 0)])).legal();
    }

    #[test]
    fn match_index_may_move_within_the_snapshot() {
        let believes = |of_s1| leader(1).base(2, 1).log(&[1]).progress(&[(0, 0), of_s1, (1, 0)]);
        let behind = || {
            let mut history = led::<MatchTruth>();
            history.at(400).shows(1, follower(1).vote(0).log(&[1])).at(401);
            history
        };
        behind().shows(0, believes((3, 2))).shows(0, believes((2, 2))).legal();
        behind().shows(0, believes((4, 3))).illegal(401, &[0, 1]);
        behind().shows(0, believes((1, 0))).shows(0, believes((3, 2))).legal();
    }

    #[test]
    fn crashed_follower_keeps_its_log() {
        replicated().crash(1).shows(0, believes((3, 2))).legal();
        replicated().crash(1).shows(0, believes((4, 3))).illegal(401, &[0, 1]);
    }
}
