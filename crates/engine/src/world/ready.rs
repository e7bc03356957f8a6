//! Readiness of a world: its servers have found each other, after their start or after a fault.

use crate::jetstream::raft::quorum;
use crate::jetstream::sourcing::Phase;
use crate::kernel::{ProcId, ProcState};
use crate::server::Server;

use super::World;

impl World {
    /// Returns whether the routes, leaf links and gateways between the servers that run are up and, where
    /// most servers of a JetStream run, its meta group has a leader.
    pub fn is_ready(&self) -> bool {
        let mut running = self.servers().filter(|(_, state, _)| *state == ProcState::Up);
        running.all(|(_, _, server)| self.has_joined(server))
    }

    /// Returns whether every mirror and source whose origin exists has a consumer there.
    pub(super) fn follows_all_origins(&self) -> bool {
        self.sourcings().iter().all(|view| {
            let name = &view.sourcing.source().name;
            matches!(view.sourcing.phase(), Phase::Following { .. })
                || view.origin_cluster.and_then(|cluster| self.stream(cluster, name)).is_none()
        })
    }

    /// Returns whether a server is connected to all running members, hubs and remote clusters, and knows a
    /// meta leader if one can be elected.
    fn has_joined(&self, server: &Server) -> bool {
        let is_up = |server: ProcId| self.is_up(server);
        let config = server.config();
        let router = server.router();
        let running = config.peers().filter(|(id, _)| is_up(*id)).count();
        let has_quorum = running >= quorum(config.peers().count());
        let is_led = server.meta().is_none_or(|meta| !has_quorum || meta.leader().is_some());
        let members = config.members.iter().filter(|(id, _)| is_up(*id)).count();
        let hubs = config.leafs.iter().filter(|hub| hub.servers.iter().copied().any(is_up));
        let remotes =
            config.gateways.iter().filter(|remote| remote.servers.iter().any(|(id, _)| is_up(*id)));
        is_led
            && router.peers().count() + 1 == members
            && router.leafs().filter(|leaf| leaf.is_spoke).count() == hubs.count()
            && router.gateways().filter(|gateway| gateway.is_outbound).count() == remotes.count()
    }
}
