//! The released faults, and the rules of the network that cause them.

use std::fmt;
use std::rc::Rc;
use std::time::Duration;

use super::variants::same_variants;
use crate::base::ServerId;
use crate::cluster::{Cluster, FaultGuard};
use crate::net::rules::{self, OneWay};
use crate::net::{Course, Dice, Fate, Link, Message, Messages, Mishap, Network, RuleGuard, internal as own};

/// What a rule does to messages, if the course's network has no such fault. Recorded runs can cause it again.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Fault {
    /// Cuts servers on different sides off from each other.
    Partition(Vec<Vec<ServerId>>),
    /// Cuts requests in one direction.
    Cut(OneWay),
    /// Loses these messages: all of them, or the next few.
    Lose(Messages, Option<u64>),
    /// Holds these messages back.
    Hold(Messages),
    /// Keeps copies of these requests.
    Copy(Messages),
    /// Delivers this many of 1000 requests twice.
    Duplicate(u64),
    /// Delivers this many of 1000 requests late.
    Delay(u64),
    /// Lets a mishap happen to the call of the n-th of these requests.
    SingleCall(Messages, u64, Mishap),
}

same_variants! {
    Fault:
    Partition(a),
    Cut(a),
    Lose(a, b),
    Hold(a),
    Copy(a),
    Duplicate(a),
    Delay(a),
    SingleCall(a, b, c),
}

impl Fault {
    /// Returns none for a fault that no release has had.
    pub(super) fn of(own: own::Fault) -> Option<Fault> {
        Fault::of_same(own)
    }

    pub(super) fn own(self) -> own::Fault {
        self.own_same().expect("all variants are listed")
    }
}

/// A rule for messages. The network asks all rules in the order in which they were installed.
pub trait NetworkRule {
    /// Returns whether the link is cut at present.
    fn cuts(&self, link: Link) -> bool {
        let _ = link;
        false
    }

    /// Returns how long a call over `link` to an unreachable server waits before it fails. If several rules return a
    /// value, the one that was installed last counts.
    fn unreachable_for(&self, link: Link, dice: &mut Dice) -> Option<Duration> {
        let _ = (link, dice);
        None
    }

    /// Adjusts the fate of a call over `link`. This is called once, when the request is handed over.
    fn shape(&self, link: Link, fate: &mut Fate, dice: &mut Dice) {
        let _ = (link, fate, dice);
    }

    /// Adjusts the fate of the call that `request` begins, after all rules have shaped it.
    fn revise(&self, request: &Message, fate: &mut Fate) {
        let _ = (request, fate);
    }

    /// Decides where `message` goes. This is called for each message that leaves and will not be lost.
    fn leaves(&self, message: &Message) -> Course {
        let _ = message;
        Course::On
    }

    /// Returns the fault that this rule causes as data, or none if only the rule itself can cause it.
    fn fault(&self) -> Option<Fault> {
        None
    }
}

struct Adapter<R>(R);

/// Traces name a fault by this text.
impl<R: fmt::Debug> fmt::Debug for Adapter<R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl<R: NetworkRule> own::NetworkRule for Adapter<R> {
    fn cuts(&self, link: Link) -> bool {
        self.0.cuts(link)
    }

    fn unreachable_for(&self, link: Link, dice: &mut Dice) -> Option<Duration> {
        self.0.unreachable_for(link, dice)
    }

    fn shape(&self, link: Link, fate: &mut Fate, dice: &mut Dice) {
        self.0.shape(link, fate, dice);
    }

    fn revise(&self, request: &Message, fate: &mut Fate) {
        self.0.revise(request, fate);
    }

    fn leaves(&self, message: &Message) -> Course {
        self.0.leaves(message)
    }

    fn fault(&self) -> Option<own::Fault> {
        self.0.fault().map(Fault::own)
    }
}

macro_rules! own_rules {
    ($($rule:ident),*) => {
        $(impl NetworkRule for rules::$rule {
            fn cuts(&self, link: Link) -> bool {
                own::NetworkRule::cuts(self, link)
            }

            fn unreachable_for(&self, link: Link, dice: &mut Dice) -> Option<Duration> {
                own::NetworkRule::unreachable_for(self, link, dice)
            }

            fn shape(&self, link: Link, fate: &mut Fate, dice: &mut Dice) {
                own::NetworkRule::shape(self, link, fate, dice);
            }

            fn revise(&self, request: &Message, fate: &mut Fate) {
                own::NetworkRule::revise(self, request, fate);
            }

            fn leaves(&self, message: &Message) -> Course {
                own::NetworkRule::leaves(self, message)
            }

            fn fault(&self) -> Option<Fault> {
                Fault::of(own::NetworkRule::fault(self)?)
            }
        })*
    };
}

own_rules!(ClientEnds, Copies, Cut, Duplicate, Hold, Latency, LongReordering, Lose);
own_rules!(OneWay, Partition, SingleCall, SlowRequests, Tally, Tripwire, Unreachable, Unreliable);

impl Network {
    /// Adds a rule after all others. Dropping the guard removes it.
    pub fn install(&self, rule: impl NetworkRule + 'static) -> RuleGuard {
        self.add_rule(Adapter(rule))
    }
}

impl Cluster {
    /// Adds a fault that the course's network does not have, until the guard is dropped. Meanwhile, the network
    /// counts as unreliable.
    pub fn inject(self: &Rc<Cluster>, rule: impl NetworkRule + fmt::Debug + 'static) -> FaultGuard {
        self.add_fault(Adapter(rule))
    }
}
