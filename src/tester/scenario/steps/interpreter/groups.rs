//! Groups of servers, and the configurations that give shards to them.

use super::step_runner::StepRunner;
use crate::sim::base::{ClientId, ControllerRequest, Gid};
use crate::sim::trace::{Invocation, ShardAssignment};
use crate::tester::cluster::{Client, LabKind, Step as Outcome};
use crate::tester::scenario::controller::checks::group;
use crate::tester::scenario::go_labs::assignments::toggled;
use crate::tester::scenario::go_labs::groups::ControllerDriver;
use crate::tester::scenario::steering::revive_all;
use crate::tester::scenario::tester::Tester;

impl StepRunner {
    /// Gives all shards to group 1, as the course's tests since 2025 do first.
    pub(super) async fn store_first_configuration(&self) -> Outcome {
        let client = &self.shared.clients.get(ClientId::new(0)).client;
        client.connect_all();
        client.make_controller().await;
        self.tester_of(1)?;
        self.shared.members.borrow_mut().insert(1);
        client.invoke(Invocation::InitConfig(toggled(&ShardAssignment::default(), 1))).await;
        Ok(())
    }

    /// Returns the tester of a group. Starts the group if no step has named it before.
    pub(super) fn tester_of(&self, gid: Gid) -> Outcome<Tester> {
        let deployment = self.t.deployment();
        let is_new = deployment.find(gid).is_none();
        if is_new {
            deployment.add(gid)?;
            deployment.group(gid).copy_network_of(&deployment.first());
        }
        Ok(self.t.of_group(deployment.group(gid)))
    }

    /// Returns the tester of each group, and whether the group has left.
    pub(super) fn all_groups(&self) -> Vec<(Tester, bool)> {
        if !self.t.lab().has_groups() {
            return vec![(self.t.clone(), false)];
        }
        let deployment = self.t.deployment();
        let departed = self.shared.departed.borrow();
        deployment.gids().iter().map(|gid| (self.t.of_group(deployment.group(*gid)), departed.contains(gid))).collect()
    }

    /// Returns the request that adds these groups. If they are only names, group 1 has the servers `1a`, `1b` and `1c`.
    pub(super) fn joining(&self, gids: &[Gid]) -> ControllerRequest {
        let named = |gid: &Gid| match self.t.lab() {
            LabKind::Sharded => (*gid, self.t.deployment().group(*gid).names()),
            _ => group(*gid, "abc"),
        };
        ControllerRequest::Join(gids.iter().map(named).collect())
    }

    /// Changes or reads the configuration. The rules check the answers.
    pub(super) async fn configure(&self, request: ControllerRequest, client: ClientId) -> Outcome {
        match &request {
            ControllerRequest::Join(groups) => self.shared.members.borrow_mut().extend(groups.keys()),
            ControllerRequest::Leave(gids) => self.shared.members.borrow_mut().retain(|gid| !gids.contains(gid)),
            _ => {}
        }
        let operator = self.shared.clients.get(client);
        if self.t.lab() == LabKind::Sharded {
            self.shared.administrator.in_turn(self.t.sharded().administrator().perform(request)).await;
        } else if let Some(controller) = &operator.of_controller {
            operator.in_turn(controller.perform(request)).await;
        } else {
            operator.in_turn(self.move_shards(request, &operator.client)).await?;
        }
        Ok(())
    }

    /// Asks the controller which group has each shard.
    pub(super) async fn owners(&self) -> Outcome<Vec<Gid>> {
        if self.t.lab() == LabKind::Sharded {
            return Ok(self.shared.administrator.in_turn(self.t.sharded().configuration()).await.shards.to_vec());
        }
        let operator = self.shared.clients.get(ClientId::new(0));
        let controller = ControllerDriver::of(&self.t, operator.client.clone());
        Ok(operator.in_turn(controller.query()).await?.shards.to_vec())
    }

    pub(super) async fn take_over(&self, client: ClientId) {
        let operator = self.shared.clients.get(client);
        operator
            .in_turn(async {
                operator.client.make_controller().await;
                operator.client.invoke(Invocation::InitController).await;
            })
            .await;
    }

    /// Lets a controller of the service since 2025 perform a request.
    async fn move_shards(&self, request: ControllerRequest, client: &Client) -> Outcome {
        if client.make_controller().await {
            client.invoke(Invocation::InitController).await;
        }
        let controller = ControllerDriver::of(&self.t, client.clone());
        let (gids, joins) = match request {
            ControllerRequest::Join(groups) => (groups.into_keys().collect(), true),
            ControllerRequest::Leave(gids) => (gids, false),
            ControllerRequest::Move { shard, gid } => {
                let mut next = controller.query().await?;
                if !next.groups.contains(&gid) {
                    self.t.announce(format_args!("nothing changes: the groups are {:?}", next.groups));
                    return Ok(());
                }
                next.number = next.number.wrapping_add(1);
                next.shards[shard] = gid;
                client.invoke(Invocation::ChangeConfigTo(next)).await;
                return Ok(());
            }
            ControllerRequest::Query(_) => return controller.query().await.map(drop),
        };
        for gid in gids {
            let group = self.tester_of(gid)?;
            if joins && self.shared.departed.borrow_mut().remove(&gid) {
                revive_all(&group)?;
            }
            let old = controller.query().await?;
            if old.groups.contains(&gid) == joins || old.groups == [gid] {
                self.t.announce(format_args!("nothing changes: the groups are {:?}", old.groups));
                continue;
            }
            client.invoke(Invocation::ChangeConfigTo(toggled(&old, gid))).await;
            let new = controller.query().await?;
            if !joins && !new.groups.contains(&gid) {
                self.t.deployment().shut_down(gid);
                self.shared.departed.borrow_mut().insert(gid);
            }
        }
        Ok(())
    }
}
