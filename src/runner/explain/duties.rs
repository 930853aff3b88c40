//! Which steps explain a duty that a server has left undone.

use super::reading::Reading;
use super::steps::{Shown, Step};
use crate::base::ServerId;
use crate::oracle::duties::{
    campaign_pace, commit_duty, inherited_entries, leader_silence, log_compaction, snapshot_progress,
};
use crate::runner::run::outcome::Finding;
use crate::trace::{RpcKind, Variable};

impl<'a> Reading<'a> {
    /// Returns whether the finding is about a duty, even if no line is known.
    pub(super) fn duty(&mut self, finding: &Finding) -> bool {
        match (finding.rule.as_str(), &finding.servers[..]) {
            (campaign_pace::RULE, &[server]) => {
                let step = self.of(server).find(|step| step.wrote(Variable::Term).is_some());
                self.decided(step, |_, _| "started the next election at once".to_owned())
            }
            (snapshot_progress::RULE, &[leader, follower]) => {
                self.statement(
                    self.last_request(leader, follower, RpcKind::InstallSnapshot),
                    "sent the snapshot again",
                );
                let is_answer =
                    |step: &&Step| matches!(step.shown, Shown::Reply(call, _) if call.kind == RpcKind::InstallSnapshot);
                self.statement(self.of(follower).find(is_answer), "answered it")
            }
            (commit_duty::RULE, &[leader]) => self.uncommitted(leader),
            (leader_silence::RULE, &[leader, follower]) => self.statement(
                self.last_request(leader, follower, RpcKind::AppendEntries),
                &format!("sent the last request to {follower}"),
            ),
            (log_compaction::RULE, _) => self.declaration("Snapshot", "got these snapshots"),
            (inherited_entries::RULE, &[leader]) => {
                let answer = self.of(leader).find(|step| matches!(step.shown, Shown::Result(_)));
                self.statement(answer, "answered without submitting a command")
            }
            _ => return false,
        };
        true
    }

    fn last_request(&self, from: ServerId, to: ServerId, kind: RpcKind) -> Option<&'a Step> {
        self.of(from).find(|step| matches!(step.shown, Shown::Request(call, _) if call.to == to && call.kind == kind))
    }
}
