//! Sets up a run of a lab that only exists in Go. Its groups of servers can appear at any time.

use std::cell::RefCell;
use std::rc::Rc;

use super::member::{Member, Members};
use super::referee::Rules;
use crate::base::Clock;
use crate::cluster::{Concurrency, Deployment, GoLab, Setup};
use crate::oracle::{RuleSet, Stage};
use crate::sim::Sim;
use crate::trace::{Disturbed, Forward, Trace, Wants};

/// What all groups of a run have in common.
pub(super) struct Groups {
    pub(super) sim: Sim,
    pub(super) clock: Rc<Clock>,
    /// The trace of the run.
    pub(super) trace: Rc<Trace>,
    pub(super) wants: Wants,
    pub(super) rules: Rules,
    pub(super) setup: Setup,
}

impl Groups {
    /// Creates the deployment. It adds each of its groups to `members`.
    pub(super) fn deploy(self, lab: GoLab, members: &Members) -> Rc<Deployment> {
        let (members, disturbed) = (Rc::downgrade(members), Rc::<Disturbed>::default());
        let (servers, trace) = (self.setup.servers, self.trace.clone());
        let make = move |earlier: usize| {
            let member = self.member(lab, earlier, disturbed.clone());
            let cluster = member.cluster.clone();
            if earlier > 0 {
                self.sim.shared::<Concurrency>().clusters.borrow_mut().push(Rc::downgrade(&cluster));
            }
            members.upgrade().expect("groups are added during the run").borrow_mut().push(Rc::new(member));
            cluster
        };
        Deployment::new(lab, servers, trace, Box::new(make))
    }

    fn member(&self, lab: GoLab, earlier: usize, disturbed: Rc<Disturbed>) -> Member {
        let (mut setup, mut rules) = (self.setup.clone(), self.rules);
        let has_raft = earlier > 0 || lab.has_raft() && lab != GoLab::Sharded;
        if earlier > 0 {
            // All groups take equally many numbers, so that the number of a server tells its position.
            (setup.first, setup.streams) = (earlier * setup.servers, setup.streams.of_part("group", earlier as u64));
        } else if !has_raft {
            (setup.servers, rules.watching) = (1, RuleSet::NONE);
            setup.kv.iter_mut().for_each(|kv| kv.max_raft_state = None);
        }
        let forward = Rc::new(RefCell::new(Forward::new(self.trace.clone(), setup.first, disturbed)));
        let mut member =
            Member::new(&self.sim, self.clock.clone(), (rules, Stage::default()), Some(forward), self.wants, setup);
        member.has_raft = has_raft;
        member
    }
}
