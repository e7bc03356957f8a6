//! Streams and consumers whose servers are all offline, as far as this server knows.

use std::sync::Arc;

use crate::kernel::{ProcId, Time};
use crate::nats::api::{ClusterInfo, ConsumerInfo, PeerInfo, StreamInfo};
use crate::nats::hash8;
use crate::server::meta::{Assignment, ConsumerAssignment, MetaCommand};

use super::Cluster;

impl Cluster {
    /// Returns whether a stream is offline. Only true on the meta leader, which reports it.
    pub(crate) fn is_stream_offline(&self, stream: &str, now: Time) -> bool {
        let known = self.assignments.get(stream);
        self.leads_meta()
            && known.is_some_and(|known| self.router.routes.are_gone(&known.peers, now))
    }

    /// Returns whether a consumer is offline. Only true on the meta leader, which reports it.
    pub(crate) fn is_consumer_offline(&self, stream: &str, consumer: &str, now: Time) -> bool {
        let known = self.assignments.consumer(stream, consumer);
        self.leads_meta()
            && known.is_some_and(|known| self.router.routes.are_gone(&known.peers, now))
    }

    /// Returns whether this server answers a request to delete a stream or consumer. No server does while
    /// all replicas are unreachable but not known to be offline.
    pub(crate) fn answers_deletion(&self, command: &MetaCommand, now: Time) -> bool {
        let peers = match command {
            MetaCommand::Delete { stream, .. } => {
                self.assignments.get(stream).map(|known| &known.peers)
            }
            MetaCommand::DeleteConsumer { stream, consumer, .. } => {
                self.assignments.consumer(stream, consumer).map(|known| &known.peers)
            }
            _ => return false,
        };
        let can_answer = |peers: &Vec<ProcId>| {
            self.router.routes.is_any_online(peers) || self.router.routes.are_gone(peers, now)
        };
        !self.config.is_clustered() || (self.leads_meta() && peers.is_none_or(can_answer))
    }

    /// Returns all that is known of a stream that is offline.
    pub(crate) fn offline_stream(&self, known: &Assignment, now: Time) -> StreamInfo {
        StreamInfo {
            config: Arc::clone(&known.config),
            created: known.created.into(),
            cluster: Some(self.offline_cluster(known.group.as_ref(), &known.peers)),
            ts: self.clock_time(now).into(),
            ..StreamInfo::default()
        }
    }

    /// Returns all that is known of a consumer that is offline: nats-server's
    /// `jsClusteredConsumerListRequest` leaves out even its name.
    pub(crate) fn offline_consumer(&self, known: &ConsumerAssignment, now: Time) -> ConsumerInfo {
        ConsumerInfo {
            config: Arc::clone(&known.config),
            created: known.created.into(),
            cluster: Some(self.offline_cluster(known.group.as_ref(), &known.peers)),
            ts: self.clock_time(now).into(),
            ..ConsumerInfo::default()
        }
    }

    fn offline_cluster(&self, group: Option<&Arc<str>>, peers: &[ProcId]) -> ClusterInfo {
        let peer_info = |peer: &ProcId| {
            let name = self.config.member_name(*peer).to_owned();
            PeerInfo { offline: true, peer: hash8(&name), name, ..PeerInfo::default() }
        };
        ClusterInfo {
            name: self.cluster_of(peers).to_string(),
            raft_group: group.map(ToString::to_string).unwrap_or_default(),
            replicas: peers.iter().map(peer_info).collect(),
            ..ClusterInfo::default()
        }
    }
}
