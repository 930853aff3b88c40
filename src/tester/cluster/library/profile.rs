//! What the tester does differently for a library.

use std::ops::RangeInclusive;
use std::rc::Rc;
use std::time::Duration;

use super::env::id_of;
use super::{Env, Feature, LibraryOptions};
use crate::sim::base::{Command, ImplementationProfile, Index, ServerId};
use crate::sim::evidence::Vocabulary;
use crate::sim::trace::ServerFault;
use crate::tester::cluster::actions::HealthyExpectation;
use crate::tester::cluster::faults::ActiveFault;
use crate::tester::cluster::{Cluster, ScenarioAction};

/// How long a library's election timeout takes for the tester. The library's clock runs faster or slower to fit this. So all
/// limits, delays and faults of all tests and rules are multiples of its timeout.
pub(crate) const ELECTION_TIMEOUT: Duration = Duration::from_millis(250);

/// The timeouts that a library can have.
pub(crate) const ELECTION_TIMEOUTS: RangeInclusive<Duration> = Duration::from_millis(10)..=Duration::from_secs(60);

impl Cluster {
    /// Returns what the servers may do.
    pub(crate) fn profile(&self) -> ImplementationProfile {
        self.settings.factory.profile()
    }

    /// Returns whether swarms end with a quiet phase, and targeted faults with their fixed rounds. These rely on the tester's
    /// members and indices, from which a library's can differ.
    pub(crate) fn has_closing_phases(&self) -> bool {
        self.profile().has_course_interface
    }

    pub(crate) fn is_rust(&self) -> bool {
        self.settings.factory.terms() == Vocabulary::Rust
    }

    pub(crate) fn offers(&self, feature: Feature) -> bool {
        self.settings.factory.offer().features.contains(&feature)
    }

    pub(crate) fn options(&self) -> &LibraryOptions {
        &self.settings.options
    }

    /// Returns the environment of a library's server that is up and not paused.
    pub(super) fn awake(&self, server: ServerId) -> Option<Env> {
        self.state(server)?;
        Some(self.running(server)?.library?.env.clone())
    }

    pub(super) fn awake_leaders(&self) -> impl Iterator<Item = (ServerId, Env)> {
        let leaders = self.servers().filter(|server| self.state(*server).is_some_and(|state| state.is_leader));
        leaders.filter_map(|server| Some((server, self.awake(server)?)))
    }

    /// Notes the beginning of a check, so that a shrunk test can end with it.
    pub(crate) fn begin_expecting(&self, expectation: HealthyExpectation) {
        self.record(|| ScenarioAction::Expect(expectation));
    }

    /// Returns whether an applied command stands for an entry of a library that no service sees.
    pub(crate) fn is_own_entry(&self, command: &Command) -> bool {
        command.as_bytes().is_empty() && self.profile().adds_own_entries
    }

    /// Returns the index of the `number`-th command, which tests mean by an index. A library has other entries in between. If
    /// nobody has applied this command yet, the result is the lowest index that it can get.
    pub(crate) fn index_of_command(&self, number: Index) -> Index {
        if !self.profile().adds_own_entries {
            return number;
        }
        let record = self.record.borrow();
        let mut index = number;
        for applied in 1..=record.max_index() {
            if applied <= index && record.agreed(applied).is_some_and(|command| self.is_own_entry(command)) {
                index += 1;
            }
        }
        index
    }

    /// Asks a library's leaders to transfer their leadership. This causes an election, so it counts as a fault for a while.
    pub(crate) fn transfer_leadership(self: &Rc<Cluster>, to: ServerId) {
        self.record(|| ScenarioAction::Transfer(to));
        let fault = ActiveFault::begin(self, Some((to, ServerFault::Transfer)));
        self.sim.schedule(self.now() + 2 * ELECTION_TIMEOUT, move || drop(fault));
        for (server, env) in self.awake_leaders().filter(|(server, _)| *server != to) {
            self.note(format_args!("asks {server} to transfer its leadership to {to}"));
            self.ask(server, |_| env.with_node(|node| node.transfer(id_of(to))));
        }
    }
}
