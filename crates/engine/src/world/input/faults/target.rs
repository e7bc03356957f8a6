//! The targets of faults.

use crate::world::input::validate::require_kind;
use crate::world::{InputError, World};

use super::Fault;

/// The first line of the help for the faults whose target can be the leader of a stream.
pub(super) const LEADER_HELP_LINE_1: &str =
    "'leader STREAM' means the server that leads this stream. With several clusters, use";
/// The second line of that help. [`FaultKind::notes`](super::FaultKind::notes) has one entry for each line.
pub(super) const LEADER_HELP_LINE_2: &str =
    "'leader CLUSTER/STREAM' or --domain. A server is CLUSTER/SERVER.";

/// The kind of target of a fault. Where a cluster is allowed, it stands for all its servers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FaultTarget {
    /// A server, an app or a cluster.
    Process,
    /// A server or a cluster.
    Server,
    /// Like [`Self::Server`], but the console command takes a value, and does not accept `leader STREAM`.
    Machine,
    /// One server, never a cluster. The console command may also name a stream.
    SingleServer,
    /// An app.
    App,
    /// A cluster.
    Cluster,
    /// A link in both directions, by its ends.
    Link,
    /// A link in one direction, from the first end to the second.
    Direction,
    /// Groups of processes and clusters.
    Sides,
}

impl FaultTarget {
    /// Returns the names of the fields for it in share links.
    pub(super) const fn fields(self) -> &'static [&'static str] {
        match self {
            Self::Process | Self::Server | Self::Machine | Self::SingleServer => &["process"],
            Self::App => &["client"],
            Self::Cluster => &["cluster"],
            Self::Link => &["a", "b"],
            Self::Direction => &["from", "to"],
            Self::Sides => &["sides"],
        }
    }

    /// Checks that the target of a fault exists.
    pub(super) fn check(self, world: &World, fault: &Fault) -> Result<(), InputError> {
        let target = fault.target_name();
        let stream = fault.stream.as_deref();
        match self {
            Self::Process => world.find_all(target).map(|_| ()),
            Self::Server | Self::Machine => world.find_servers(target).map(|_| ()),
            Self::SingleServer => {
                let id = world.find("server", target)?;
                require_kind(target, "server", world.server(id)).map(|_| ())
            }
            Self::App => {
                let process = world.find("client", target)?;
                require_kind(target, "client", world.client_spec(process)).map(|_| ())
            }
            // Also checks that the cluster has the replicated stream, if the fault names one.
            Self::Cluster => world.voters(target, stream).map(|_| ()),
            Self::Link | Self::Direction => world.between(target, fault.second_end()).map(|_| ()),
            Self::Sides => world.across(&fault.sides()).map(|_| ()),
        }
    }
}

impl Fault {
    /// Returns the second end of the link.
    pub(super) fn second_end(&self) -> &str {
        self.at.get(1).map_or("", String::as_str)
    }

    /// Returns the sides of the partition.
    pub(super) fn sides(&self) -> Vec<Vec<String>> {
        let members = |side: &String| {
            let names = side.split(',').filter(|name| !name.is_empty());
            names.map(str::to_owned).collect()
        };
        self.at.iter().map(members).collect()
    }
}
