//! Honest servers whose glass boxes show one thing that is not true.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use raftlab::api::{Boot, Ctx, Index, Inspect, Inspection, Progress, Raft, Role, ServerId, Term};

use crate::twist::{self, Twist};

/// A leader shows its entries with a term that is one too low.
struct AppendsOldTerms;

impl Twist for AppendsOldTerms {
    fn log_term(&self, honest: &dyn Inspect, index: Index) -> Option<Term> {
        let leads = honest.inspection().role == Role::Leader;
        honest.log_term(index).map(|term| term.saturating_sub(leads.into()))
    }
}

pub(crate) fn appends_old_terms(boot: Boot) -> Rc<dyn Raft> {
    twist::make(boot, AppendsOldTerms)
}

/// A leader shows its last index as its commit index.
struct CommitsAtOnce;

impl Twist for CommitsAtOnce {
    fn inspection(&self, honest: &dyn Inspect) -> Inspection {
        let now = honest.inspection();
        let commit_index = if now.role == Role::Leader { now.last_index } else { now.commit_index };
        Inspection { commit_index, ..now }
    }
}

pub(crate) fn commits_at_once(boot: Boot) -> Rc<dyn Raft> {
    twist::make(boot, CommitsAtOnce)
}

/// A candidate shows itself as the leader before it has won.
struct CrownsItself {
    asked_in: Cell<Term>,
}

impl Twist for CrownsItself {
    fn inspection(&self, honest: &dyn Inspect) -> Inspection {
        let now = honest.inspection();
        if now.role == Role::Candidate && self.asked_in.replace(now.current_term) == now.current_term {
            return Inspection { role: Role::Leader, ..now };
        }
        now
    }
}

pub(crate) fn crowns_itself(boot: Boot) -> Rc<dyn Raft> {
    twist::make(boot, CrownsItself { asked_in: Cell::new(0) })
}

/// A leader of any term after the first shows an empty log.
struct WinsEmptyHanded;

impl Twist for WinsEmptyHanded {
    fn inspection(&self, honest: &dyn Inspect) -> Inspection {
        let now = honest.inspection();
        let is_later = now.role == Role::Leader && now.current_term > 1;
        Inspection { last_index: if is_later { now.base_index } else { now.last_index }, ..now }
    }

    fn progress(&self, _: &dyn Inspect, servers: &mut [Progress]) {
        servers.fill(Progress { next_index: 1, match_index: 0 });
    }
}

pub(crate) fn wins_empty_handed(boot: Boot) -> Rc<dyn Raft> {
    twist::make(boot, WinsEmptyHanded)
}

/// A leader shows that every follower has its whole log.
struct OverratesFollowers;

impl Twist for OverratesFollowers {
    fn progress(&self, honest: &dyn Inspect, servers: &mut [Progress]) {
        let Inspection { last_index: match_index, .. } = honest.inspection();
        servers.fill(Progress { next_index: match_index + 1, match_index });
    }
}

pub(crate) fn overrates_followers(boot: Boot) -> Rc<dyn Raft> {
    twist::make(boot, OverratesFollowers)
}

/// The server always shows an election deadline that is half a second away.
struct PostponesElections {
    ctx: Ctx,
}

impl Twist for PostponesElections {
    fn inspection(&self, honest: &dyn Inspect) -> Inspection {
        let now = honest.inspection();
        let deadline = self.ctx.now() + Duration::from_millis(500);
        Inspection { election_deadline: now.election_deadline.map(|_| deadline), ..now }
    }
}

pub(crate) fn postpones_elections(boot: Boot) -> Rc<dyn Raft> {
    let twist = PostponesElections { ctx: boot.ctx.clone() };
    twist::make(boot, twist)
}

/// The server shows its last vote until it votes again, even in later terms.
#[derive(Default)]
struct KeepsVotes(Cell<Option<ServerId>>);

impl Twist for KeepsVotes {
    fn inspection(&self, honest: &dyn Inspect) -> Inspection {
        let inspection = honest.inspection();
        self.0.set(inspection.voted_for.or(self.0.get()));
        Inspection { voted_for: self.0.get(), ..inspection }
    }
}

pub(crate) fn keeps_votes(boot: Boot) -> Rc<dyn Raft> {
    twist::make(boot, KeepsVotes::default())
}

/// After the server has applied index 2, it shows commit index 1.
struct ForgetsCommits;

impl Twist for ForgetsCommits {
    fn inspection(&self, honest: &dyn Inspect) -> Inspection {
        let inspection = honest.inspection();
        let forgets = (inspection.commit_index, inspection.last_applied) == (2, 2);
        Inspection { commit_index: if forgets { 1 } else { inspection.commit_index }, ..inspection }
    }
}

pub(crate) fn forgets_commits(boot: Boot) -> Rc<dyn Raft> {
    twist::make(boot, ForgetsCommits)
}
