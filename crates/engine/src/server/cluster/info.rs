//! The API's information about the servers of a stream or consumer, and about its move to others.

use std::sync::Arc;

use serde_json::{Map, Value, json};

use crate::kernel::{ProcId, Time};
use crate::nats::api::{ClusterInfo, PeerInfo, ServerTime, StreamAlternate, StreamConfig};
use crate::nats::hash8;
use crate::server::raft_member::{GroupRaft, Member};

use super::move_step::NextMoveStep;
use super::{Asset, Cluster};

/// Removes the status of a move, which answers do not have when the move begins.
pub(crate) fn without_status(mut cluster: ClusterInfo) -> ClusterInfo {
    if let Some(desired) = &mut cluster.desired {
        desired.remove("status");
    }
    cluster
}

impl Cluster {
    /// Returns the API's information about the servers of a stream or consumer. Without a group, it lives on
    /// this server alone.
    pub(crate) fn info(
        &self,
        now: Time,
        group: Option<&(Arc<str>, Member)>,
        asset: &Asset,
    ) -> ClusterInfo {
        let clustered = self.config.is_clustered();
        let name = if clustered { self.config.cluster.to_string() } else { String::new() };
        let Some((group, Member { raft, .. })) = group else {
            let leader = self.config.name.to_string();
            return ClusterInfo { name, leader, ..ClusterInfo::default() };
        };
        let leader = raft.leader().map(|leader| self.config.member_name(ProcId(leader)));
        let mut replicas = self.peer_infos(now, raft);
        replicas.retain(|peer| Some(&*peer.name) != leader);
        ClusterInfo {
            name,
            raft_group: group.to_string(),
            leader: leader.unwrap_or_default().to_owned(),
            leader_since: raft.leader_since().map(Into::into),
            system_account: true,
            traffic_account: "$SYS".to_owned(),
            replicas,
            desired: self.move_info(now, asset, raft),
        }
    }

    /// Returns all members of a stream's or consumer's group; none without a group.
    pub(crate) fn all_replicas(
        &self,
        now: Time,
        group: Option<&(Arc<str>, Member)>,
    ) -> Vec<PeerInfo> {
        group.map_or_else(Vec::new, |(_, member)| self.peer_infos(now, &member.raft))
    }

    /// Returns all members of a group, as the local one sees them.
    fn peer_infos(&self, now: Time, raft: &GroupRaft) -> Vec<PeerInfo> {
        let joining = self.config.peers().map(|(id, _)| id.0);
        let joining = joining.filter(|id| !raft.is_member(*id) && raft.progress(*id).is_some());
        let mut peers: Vec<u32> = raft.peers().iter().copied().chain(joining).collect();
        peers.sort();
        peers
            .into_iter()
            .map(|peer| {
                let name = self.config.member_name(ProcId(peer)).to_owned();
                let last_heard = raft.progress(peer).and_then(|progress| progress.last_heard);
                let last_heard = if peer == raft.id() { None } else { last_heard };
                let active = last_heard.map_or(0, |last_heard| now.since(last_heard).as_nanos());
                PeerInfo {
                    current: raft.is_member(peer) && raft.is_current(peer, now),
                    offline: self.router.routes.is_offline(ProcId(peer), now),
                    active: i64::try_from(active).unwrap_or(i64::MAX),
                    lag: if raft.is_member(peer) { raft.lag(peer) } else { 0 },
                    pending: !raft.is_member(peer),
                    peer: hash8(&name),
                    name,
                }
            })
            .collect()
    }

    /// Returns a stream and its mirrors in the same JetStream, those nearest to the server `asker` first.
    /// Empty if it has no such mirrors, or without a cluster.
    pub(crate) fn alternates(&self, name: &str, asker: ProcId) -> Vec<StreamAlternate> {
        if !self.config.is_clustered() {
            return Vec::new();
        }
        let is_mirror = |config: &StreamConfig| {
            let mirror = config.mirror.as_ref().filter(|mirror| mirror.external.is_none());
            mirror.is_some_and(|mirror| mirror.name == name)
        };
        let mirrors = self.assignments.streams().filter(|(_, known)| is_mirror(&known.config));
        let mut names: Vec<&str> = mirrors.map(|(name, _)| &**name).collect();
        if names.is_empty() {
            return Vec::new();
        }
        names.insert(0, name);
        let alternate = |name: &str| StreamAlternate {
            name: name.to_owned(),
            domain: self.domain().unwrap_or_default().to_owned(),
            cluster: self
                .cluster_of(self.assignments.get(name).map_or(&[], |known| &known.peers))
                .to_string(),
        };
        let mut alternates: Vec<StreamAlternate> = names.into_iter().map(alternate).collect();
        let clusters = self.config.clusters_near(asker);
        alternates.sort_by_key(|alternate| {
            clusters.iter().position(|cluster| *cluster == alternate.cluster)
        });
        alternates
    }

    /// Returns the target of a move: `desired` in the `cluster` of the information.
    fn move_info(&self, now: Time, asset: &Asset, raft: &GroupRaft) -> Option<Map<String, Value>> {
        let (_, desired) = self.current_move(asset)?;
        let (next, _) = self.next_step(now, asset, raft)?;
        let (description, kind) = self.describe(next);
        let mut info = Map::new();
        info.insert("created".to_owned(), json!(ServerTime::from(desired.created).text()));
        info.insert("name".to_owned(), json!(self.cluster_of(&desired.peers)));
        info.insert("status".to_owned(), json!({ "description": description, "type": kind }));
        if !desired.peers.is_empty() {
            let names = desired.peers.iter().map(|peer| self.config.member_name(*peer));
            let peers = names.map(|name| json!({ "name": name, "peer": hash8(name) }));
            info.insert("replicas".to_owned(), peers.collect());
        }
        if let Some(origin) = desired.origin {
            info.insert("origin".to_owned(), json!({ "replicas": origin }));
        }
        Some(info)
    }

    /// Returns the progress of a move, in the real server's words, and the type of its current step.
    fn describe(&self, next: NextMoveStep) -> (String, &'static str) {
        let name = |peer| self.config.member_name(ProcId(peer));
        match next {
            NextMoveStep::Wait => ("waiting for peer set to settle".to_owned(), "meta"),
            NextMoveStep::Select => ("selecting peers to scale down to".to_owned(), "meta"),
            NextMoveStep::Expand => ("expanding assignment with desired peers".to_owned(), "meta"),
            NextMoveStep::CatchUp => {
                ("waiting for peer to catch up before adding it".to_owned(), "catchup")
            }
            NextMoveStep::Add(peer) => (format!("adding peer {}", name(peer)), "membership"),
            NextMoveStep::Remove(peer) => (format!("removing peer {}", name(peer)), "membership"),
            NextMoveStep::TransferLeadership(_)
            | NextMoveStep::HandOver(_)
            | NextMoveStep::AwaitSuccessor => {
                ("waiting for another peer to lead".to_owned(), "membership")
            }
            NextMoveStep::Finish => ("reporting membership to meta leader".to_owned(), "meta"),
        }
    }
}
