//! Which steps belong to which service.

use super::block::StepLine;
use super::servers::Client;
use super::table::Step;
use super::value::Unwritten;
use crate::api::ServiceKind;
use crate::sim::base::{ClientId, Gid};
use crate::tester::cluster::{LabKind, ServerLayout, Sharded};

/// The highest identity of a group of `shardkv1`. The servers of so many groups can always get numbers.
const LAST_GID: Gid = 35;

/// Returns the service of a test that does not name one, or none if its steps only use Raft.
pub(super) fn implied(steps: &[StepLine]) -> Option<ServiceKind> {
    let mut found = None;
    for StepLine { step, .. } in steps {
        let own = match step {
            _ if step.is_configuration() => Some(ServiceKind::Controller),
            _ if step.client().is_some() => Some(ServiceKind::KeyValue),
            _ => step.blocks().iter().find_map(|block| implied(block)),
        };
        if own == Some(ServiceKind::Controller) {
            return own;
        }
        // Clients of both services can choose the servers that they reach, so the controller may still follow.
        found = found.or(own);
    }
    found
}

/// Returns the client of an operation. Without one, it is the first client.
pub(super) fn or_first(client: Option<Client>) -> ClientId {
    client.map_or(ClientId::new(0), |client| client.0)
}

impl Step {
    /// Returns the client that the step is about.
    pub(super) fn client(&self) -> Option<ClientId> {
        match self {
            Step::Put { client, .. }
            | Step::Append { client, .. }
            | Step::Get { client, .. }
            | Step::KeepWriting { client, .. }
            | Step::Lock { client, .. }
            | Step::Unlock { client, .. }
            | Step::Submit { client, .. }
            | Step::Join { client, .. }
            | Step::Leave { client, .. }
            | Step::Move { client, .. }
            | Step::Query { client, .. } => Some(or_first(*client)),
            Step::Reach { client, .. } | Step::Isolate { client } | Step::TakeOver { client } => Some(client.0),
            _ => None,
        }
    }

    /// Returns whether the step calls the service, and waits for the result.
    pub(super) fn is_call(&self) -> bool {
        self.client().is_some() && !matches!(self, Step::Reach { .. } | Step::Isolate { .. } | Step::KeepWriting { .. })
    }

    pub(super) fn key(&self) -> Option<&str> {
        match self {
            Step::Put { key, .. }
            | Step::Append { key, .. }
            | Step::Get { key, .. }
            | Step::KeepWriting { key, .. } => Some(&key.0),
            _ => None,
        }
    }

    pub(super) fn is_configuration(&self) -> bool {
        matches!(
            self,
            Step::Join { .. } | Step::Leave { .. } | Step::Move { .. } | Step::Query { .. } | Step::TakeOver { .. }
        )
    }

    pub(super) fn has_rounds(&self) -> bool {
        matches!(self, Step::AimFaults { .. } | Step::ChainFaults { .. })
    }

    pub(super) fn is_command(&self) -> bool {
        matches!(self, Step::One { .. } | Step::Start { .. } | Step::Expect { .. } | Step::ExpectNothing { .. })
    }

    /// Returns whether the step is about the servers or the messages of one group.
    pub(super) fn can_have_group(&self) -> bool {
        let is_of_run = matches!(
            self,
            Step::Sleep { .. }
                | Step::AwaitBackground { .. }
                | Step::Heal {}
                | Step::Network { .. }
                | Step::Stalls { .. }
                | Step::KeepSubmitting { .. }
                | Step::AimFaults { .. }
                | Step::ChainFaults { .. }
        );
        !is_of_run && self.client().is_none() && self.blocks().is_empty() && self.refers_to().is_none()
    }

    /// Returns whether tests of a lab have this step.
    pub(super) fn is_of(&self, lab: LabKind) -> bool {
        use LabKind::{Controller, Lock, Machine, MovingShards, Raft, Sharded};
        match self {
            _ if self.is_expectation() || !self.needs().is_empty() => lab == Raft,
            Step::Put { version: Some(_), .. } => lab.has_versions(),
            Step::Lock { .. } | Step::Unlock { .. } => lab == Lock,
            Step::AimFaults { without: Some(Unwritten::Commands), .. } => lab == Raft,
            Step::KeepSubmitting { .. } | Step::AimFaults { .. } | Step::ChainFaults { .. } => lab.has_raft(),
            Step::Submit { .. } => lab == Machine,
            Step::TakeOver { .. } => lab == MovingShards,
            Step::Query { number: Some(_), .. } => matches!(lab, Controller | Sharded),
            Step::Reach { .. } | Step::Isolate { .. } => !matches!(lab, Raft | Machine | Sharded),
            _ if self.is_configuration() => matches!(lab, Controller | Sharded | MovingShards),
            _ if self.key().is_some() => !matches!(lab, Raft | Controller | Machine),
            _ => !self.is_command() || lab == Raft,
        }
    }
}

/// Returns why a test of this lab cannot have a step, if it cannot.
pub(super) fn mismatch(line: &StepLine, lab: LabKind) -> Option<String> {
    let step = &line.step;
    if !step.is_of(lab) {
        let fitting = LabKind::ALL.into_iter().filter(|other| *other != LabKind::Raft && step.is_of(*other));
        let names: Vec<String> = fitting.map(|other| format!("`service = \"{}\"`", other.name())).collect();
        let needed = if names.is_empty() { "no `service`".to_owned() } else { names.join(" or ") };
        return Some(format!("this test step needs a test with {needed}"));
    }
    let needs_raft = matches!(
        step,
        Step::Crash { .. }
            | Step::Restart { .. }
            | Step::Disconnect { .. }
            | Step::Connect { .. }
            | Step::Partition { .. }
            | Step::Elect { .. }
            | Step::Transfer { .. }
            | Step::Let { .. }
            | Step::ExpectLeader {}
            | Step::ExpectNoLeader {}
            | Step::ExpectSameTerm {}
    );
    let mut gids = match step {
        Step::Join { groups, .. } | Step::Leave { groups, .. } => groups.0.clone(),
        Step::Move { group, .. } => vec![group.0],
        _ => vec![line.gid],
    };
    gids.retain(|gid| *gid != 0);
    match lab.layout() {
        ServerLayout::OneServer if needs_raft => Some("the single server has no Raft, and never crashes".to_owned()),
        ServerLayout::AddedGroups if needs_raft && line.gid == 0 => {
            Some("name the group of these servers, as in `in group 1`".to_owned())
        }
        ServerLayout::AddedGroups if gids.iter().any(|gid| *gid > LAST_GID) => {
            Some(format!("the groups are 1 to {LAST_GID}"))
        }
        ServerLayout::FixedGroups if gids.iter().any(|gid| !Sharded::GIDS.contains(gid)) => {
            Some(format!("the groups are {}", Sharded::GIDS.map(|gid| gid.to_string()).join(", ")))
        }
        ServerLayout::FixedGroups if step.is_configuration() && step.client() != Some(ClientId::new(0)) => {
            Some("in `shardkv`, only C0 uses the shard controller; remove `by`".to_owned())
        }
        _ => None,
    }
}
