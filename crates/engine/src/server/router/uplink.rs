//! A read-only view of the connection that a server dials to another cluster. Those who wait for it need not
//! know whether it is a leaf connection or a gateway.

use std::sync::Arc;

use crate::kernel::ProcId;

use super::{Router, Timer};

/// The leaf connection or gateway that a server keeps to another cluster.
#[derive(Debug, Clone)]
pub struct Uplink {
    /// The servers that it may dial.
    pub servers: Vec<ProcId>,
    /// The server at the other end, if the connection is up.
    pub peer: Option<ProcId>,
    /// The timer that is set between two attempts.
    pub retry_timer: Timer,
}

impl Router {
    /// Returns the server's uplink to a cluster; `None` if it does not dial it, as a hub does not.
    pub fn uplink(&self, cluster: &str) -> Option<Uplink> {
        let mut hubs = self.config.leafs.iter().enumerate();
        if let Some((index, hub)) = hubs.find(|(_, hub)| *hub.cluster == *cluster) {
            let leaf = self.leafs.values().find(|it| it.introduced && it.remote == Some(index));
            return Some(Uplink {
                servers: hub.servers.clone(),
                peer: leaf.map(|it| it.peer),
                retry_timer: Timer::DialLeaf(index),
            });
        }
        let remote = self.config.gateways.iter().find(|it| *it.cluster == *cluster)?;
        let gateway = self.gateways().find(|it| it.is_outbound && it.cluster == cluster);
        Some(Uplink {
            servers: self.config.servers_in(cluster).collect(),
            peer: gateway.map(|it| it.peer),
            retry_timer: Timer::DialGateway(Arc::clone(&remote.cluster)),
        })
    }
}
