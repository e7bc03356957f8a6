//! The checks of inputs: the things they name must exist and be of the right kind. An invalid input is
//! rejected before anything happens.

use std::collections::BTreeSet;

use crate::client::user_program::ProgramInput;
use crate::client::{Behaviour, Client};
use crate::kernel::{ProcId, ProcState, Span};
use crate::nats::limits::LimitError;

use crate::world::{ClusterId, TopologyError, World, limits};

use super::Input;

/// The reason why an input was rejected.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[expect(missing_docs, reason = "the messages explain the fields")]
pub enum InputError {
    /// A process that does not exist.
    #[error("there is no {what} called {name:?}; available: {known}")]
    Unknown {
        /// The kind of thing that was looked for.
        what: &'static str,
        name: String,
        /// The names that exist.
        known: String,
    },
    /// A process of the wrong kind.
    #[error("{name} is not a {wanted}")]
    WrongKind {
        name: String,
        /// The kind that the input needs.
        wanted: &'static str,
    },
    /// A user's program, for an input that only a built-in application can follow.
    #[error("{0} does only what its code says; choose its code and region in the Program tab")]
    IsProgram(String),
    /// A link from a process to itself.
    #[error("a link cannot connect {0} to itself")]
    SameEnds(String),
    /// A new client or topology that is not possible.
    #[error(transparent)]
    Client(#[from] TopologyError),
    /// A change of the topology that is not possible now.
    #[error("{0}")]
    Growth(String),
    /// A name, subject or list that is too large.
    #[error(transparent)]
    Limit(#[from] LimitError),
    /// A number that is too large.
    #[error("{0}")]
    Number(String),
    /// A clock that would go back to a time before the simulation began.
    #[error("{name}'s clock can go back by at most {max}: that is when the simulation began")]
    TooEarly {
        /// The server.
        name: String,
        /// The longest span by which the clock can go back.
        max: Span,
    },
    /// A stream that does not exist in the cluster, or is not replicated.
    #[error("there is no replicated stream {stream:?} in {cluster}")]
    NoStream { stream: String, cluster: String },
    /// A server without anything on its disk that could be damaged.
    #[error("there is no {what} on {name}'s disk")]
    NotOnDisk {
        /// The kind of thing that was to be damaged.
        what: &'static str,
        /// The server.
        name: String,
    },
    /// A partition with less than two sides, or with a process on two of them.
    #[error("{0}")]
    Sides(String),
    /// A cluster that a client would have twice, as its home or as a fallback.
    #[error("{client} already uses the servers of {cluster}; a fallback must be another cluster")]
    SameCluster { client: String, cluster: String },
    /// A client that is not running, and cannot do anything.
    #[error("{0} is not running; restart it first")]
    NotRunning(String),
}

/// The noun for a name that may also be that of a cluster.
const PROCESS_OR_CLUSTER: &str = "process or cluster";

impl World {
    /// Returns the process of this name. `what` is the noun for it in the error.
    pub(super) fn find(&self, what: &'static str, name: &str) -> Result<ProcId, InputError> {
        self.process(name).ok_or_else(|| {
            let mut known: Vec<&str> = self.names.keys().map(|name| &**name).collect();
            if what == PROCESS_OR_CLUSTER {
                known.extend(self.topology.clusters.iter().map(|cluster| &*cluster.name));
            }
            InputError::Unknown { what, name: name.to_owned(), known: known.join(", ") }
        })
    }

    /// Returns the built-in application of this name.
    fn find_client(&self, name: &str) -> Result<(ProcId, &Client), InputError> {
        let process = self.find("client", name)?;
        if self.program(process).is_some() {
            return Err(InputError::IsProgram(name.to_owned()));
        }
        Ok((process, require_kind(name, "client", self.client(process))?))
    }

    /// Returns the process of this name, or all servers of the cluster of this name.
    pub fn find_all(&self, name: &str) -> Result<Vec<ProcId>, InputError> {
        if self.process(name).is_none()
            && let Some(cluster) = self.cluster_id(name)
        {
            return Ok(self.processes_of(cluster).collect());
        }
        let what = if self.topology.links.is_empty() { "process" } else { PROCESS_OR_CLUSTER };
        Ok(vec![self.find(what, name)?])
    }

    /// Returns the server of this name, or all servers of the cluster of this name.
    pub(super) fn find_servers(&self, name: &str) -> Result<Vec<ProcId>, InputError> {
        let processes = self.find_all(name)?;
        let are_servers = processes.iter().all(|id| self.server(*id).is_some());
        require_kind(name, "server", are_servers.then_some(processes))
    }

    /// Returns the cluster of this name.
    pub(super) fn find_cluster(&self, name: &str) -> Result<ClusterId, InputError> {
        self.cluster_id(name).ok_or_else(|| {
            let known: Vec<&str> = self.topology.clusters.iter().map(|one| &*one.name).collect();
            InputError::Unknown { what: "cluster", name: name.to_owned(), known: known.join(", ") }
        })
    }

    /// Returns the process of a client that moves, its new home and its fallbacks.
    pub(super) fn destination(
        &self,
        client: &str,
        cluster: &str,
        fallbacks: &[String],
    ) -> Result<(ProcId, ClusterId, Vec<ClusterId>), InputError> {
        let (process, _) = self.find_client(client)?;
        let home = self.find_cluster(cluster)?;
        let mut others = Vec::new();
        for name in fallbacks {
            let other = self.find_cluster(name)?;
            if other == home || others.contains(&other) {
                let client = client.to_owned();
                return Err(InputError::SameCluster { client, cluster: name.clone() });
            }
            others.push(other);
        }
        Ok((process, home, others))
    }

    /// Returns the servers of a cluster, for a fault of an election. Fails if `stream` is given, and is not a
    /// replicated stream of that cluster.
    pub(super) fn voters(
        &self,
        cluster: &str,
        stream: Option<&str>,
    ) -> Result<Vec<ProcId>, InputError> {
        let at = self.find_cluster(cluster)?;
        if let Some(stream) = stream {
            let streams = self.streams();
            let mut replicated =
                streams.iter().filter(|view| view.cluster == at && view.group.is_some());
            if !replicated.any(|view| **view.name == *stream) {
                let stream = stream.to_owned();
                return Err(InputError::NoStream { stream, cluster: cluster.to_owned() });
            }
        }
        Ok(self.processes_of(at).collect())
    }

    /// Returns the pairs of processes on different sides of a partition.
    pub(super) fn across(
        &self,
        sides: &[Vec<String>],
    ) -> Result<Vec<(ProcId, ProcId)>, InputError> {
        // A name that is repeated would multiply the pairs.
        let mut sides = sides.to_vec();
        for side in &mut sides {
            let mut seen = BTreeSet::new();
            side.retain(|name| seen.insert(name.clone()));
        }
        let mut groups: Vec<Vec<ProcId>> = Vec::new();
        for side in sides.iter().filter(|side| !side.is_empty()) {
            let mut members = Vec::new();
            for name in side {
                members.extend(self.find_all(name)?);
            }
            if let Some(twice) = groups.iter().flatten().find(|id| members.contains(id)) {
                let name = self.name(*twice);
                return Err(InputError::Sides(format!("{name} cannot be on two sides at once")));
            }
            groups.push(members);
        }
        if groups.len() < 2 {
            return Err(InputError::Sides("a partition needs at least two sides".to_owned()));
        }
        let mut pairs = Vec::new();
        for (n, side) in groups.iter().enumerate() {
            for other in groups.iter().skip(n + 1) {
                pairs.extend(side.iter().flat_map(|a| other.iter().map(|b| (*a, *b))));
            }
        }
        for (n, side) in sides.iter().enumerate() {
            for other in sides.iter().skip(n + 1).flatten() {
                pairs.extend(side.iter().flat_map(|name| self.client_links(name, other)));
            }
        }
        Ok(pairs)
    }

    /// Returns the pairs of processes between two ends of a link. Each end is a process, or a cluster that
    /// stands for all its servers. Between two clusters are also the links of clients that cross from one
    /// region to the other.
    ///
    /// # Errors
    /// An end does not exist, or both are the same.
    pub fn between(&self, a: &str, b: &str) -> Result<Vec<(ProcId, ProcId)>, InputError> {
        if a == b {
            return Err(InputError::SameEnds(a.to_owned()));
        }
        let from = self.find_all(a)?;
        let to = self.find_all(b)?;
        let pairs = from.iter().flat_map(|a| to.iter().map(|b| (*a, *b)));
        Ok(pairs.filter(|(a, b)| a != b).chain(self.client_links(a, b)).collect())
    }

    /// Returns a client's process and its behaviour with one setting changed.
    pub(super) fn with_changed_setting(
        &self,
        name: &str,
        setting: &str,
        value: &str,
    ) -> Result<(ProcId, Behaviour), InputError> {
        let (process, client) = self.find_client(name)?;
        let program = require_kind(name, "client with settings", client.app())?;
        let mut behaviour = (**program.behaviour()).clone();
        behaviour.set(setting, value).map_err(|why| {
            InputError::Client(TopologyError::Behaviour { client: name.to_owned(), why })
        })?;
        Ok((process, behaviour))
    }

    /// Checks that an input is valid now, without executing it.
    ///
    /// # Errors
    /// The reason why it is invalid.
    pub fn check(&self, input: &Input) -> Result<(), InputError> {
        input.check_limits()?;
        match input {
            Input::Call { client, .. } => {
                let (process, _) = self.find_client(client)?;
                match self.sim.state(process) {
                    Some(ProcState::Down) => Err(InputError::NotRunning(client.clone())),
                    _ => Ok(()),
                }
            }
            Input::AddClient(spec) => Ok(self.topology.check_new_client(spec)?),
            Input::RemoveClient { client } => {
                let process = self.find("client", client)?;
                require_kind(client, "client", self.client_spec(process)).map(|_| ())
            }
            Input::MoveClient { client, cluster, fallbacks } => {
                self.destination(client, cluster, fallbacks).map(|_| ())
            }
            Input::SetBehaviour { client, behaviour } => {
                self.find_client(client)?;
                behaviour.check().map_err(|why| {
                    InputError::Client(TopologyError::Behaviour { client: client.clone(), why })
                })
            }
            Input::ChangeSetting { client, setting, value } => {
                self.with_changed_setting(client, setting, value).map(|_| ())
            }
            Input::Bytes { client, .. } | Input::Read { client, .. } => {
                let process = self.find("client", client)?;
                require_kind(client, "connection from outside", self.wire(process)).map(|_| ())
            }
            Input::Program { client, does } => {
                let process = self.find("program", client)?;
                let program = require_kind(client, "program", self.program(process))?;
                if program.has_ended() || self.sim.state(process) == Some(ProcState::Down) {
                    return Err(InputError::NotRunning(client.clone()));
                }
                match does {
                    ProgramInput::Run { language, .. } => {
                        let is_same_language =
                            program.fragments().is_empty() || program.language() == *language;
                        require_kind(
                            client,
                            "program in that language",
                            is_same_language.then_some(()),
                        )
                    }
                    _ => Ok(()),
                }
            }
            Input::Grow(growth) => self.grown(growth).map(|_| ()),
            Input::Fault(fault) => fault.check(self),
            Input::Restart { process } | Input::Resume { process } => {
                self.find_all(process).map(|_| ())
            }
            Input::Heal { a, b } => self.between(a, b).map(|_| ()),
            Input::Link { a, b, spec } => {
                self.between(a, b)?;
                limits::check_link(spec).map_err(InputError::Number)
            }
            Input::HealAll => Ok(()),
        }
    }
}

/// Returns `found`, or for `None` the error that `name` is not a `wanted`: "n1 is not a client".
pub(super) fn require_kind<T>(
    name: &str,
    wanted: &'static str,
    found: Option<T>,
) -> Result<T, InputError> {
    found.ok_or_else(|| InputError::WrongKind { name: name.to_owned(), wanted })
}
