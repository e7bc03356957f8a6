//! Inputs: everything that enters a world from outside, as data. A topology, which includes the seed, and
//! the log of inputs are a whole session.

mod apply;
pub mod faults;
mod growth;
#[cfg(test)]
mod json_tests;
mod move_client;
mod validate;

use serde::{Deserialize, Serialize};

use crate::client::user_program::ProgramInput;
use crate::client::{Behaviour, Call, base64_bytes};
use crate::kernel::LinkSpec;
use crate::nats::limits::{LimitError, check_fields};

use super::topology::{ClientSpec, Growth};

pub(super) use apply::apply;
pub use faults::{FAULTS, Fault, FaultKind};
pub use growth::{Consequence, RestartReason};
pub use validate::InputError;

/// An input from outside. Servers are named `cluster/server`, clients by their name.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(tag = "input", rename_all = "snake_case")]
pub enum Input {
    /// A client executes a call.
    Call {
        /// The client's name in the topology.
        client: String,
        /// What the client is asked to do.
        call: Call,
    },
    /// A client is added and connects.
    AddClient(ClientSpec),
    /// A client disconnects and is removed for good. Its events stay in the trace.
    RemoveClient {
        /// The client's name in the topology.
        client: String,
    },
    /// A client moves to the region of a cluster, and connects there. If it is there already, only its
    /// fallbacks change.
    MoveClient {
        /// The client's name in the topology.
        client: String,
        /// The name of the cluster to which it moves.
        cluster: String,
        /// The clusters whose servers it tries after those of that cluster, in order.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        fallbacks: Vec<String>,
    },
    /// A client gets a new behaviour: its settings change, or it is switched on or off.
    SetBehaviour {
        /// The client's name in the topology.
        client: String,
        /// The new behaviour.
        behaviour: Behaviour,
    },
    /// A single setting of a client's behaviour changes: see [`Behaviour::set`].
    ChangeSetting {
        /// The client's name in the topology.
        client: String,
        /// The name of the setting.
        setting: String,
        /// The new value, as text.
        value: String,
    },
    /// Bytes arrive from a connection outside the simulation, for its [`super::Role::Wire`] client.
    Bytes {
        /// The client's name in the topology.
        client: String,
        /// Raw NATS protocol, not necessarily whole operations.
        #[serde(with = "base64_bytes")]
        bytes: Vec<u8>,
    },
    /// An outside application has read the server's output to a [`super::Role::Wire`] client.
    Read {
        /// The client's name in the topology.
        client: String,
        /// The number of operations it has read, from the first.
        operations: u64,
    },
    /// A [`super::Role::Program`] client gets code, is stopped, or gets the reply of its worker.
    Program {
        /// The client's name in the topology.
        client: String,
        /// The input.
        does: ProgramInput,
    },
    /// A crashed process starts again.
    Restart {
        /// The server or client.
        process: String,
    },
    /// A paused process resumes.
    Resume {
        /// The server or client.
        process: String,
    },
    /// The link between two processes works again.
    Heal {
        /// One end.
        a: String,
        /// The other.
        b: String,
    },
    /// All links work again, all crashed processes start, all paused ones resume, disks are fast and clocks
    /// right; no fault waits to happen any more. Within 90 s everything is served again, see
    /// `has_recovered` in the crate `windtunnel-testing`.
    HealAll,
    /// The link between two processes gets new properties.
    Link {
        /// One end.
        a: String,
        /// The other.
        b: String,
        /// The properties.
        spec: LinkSpec,
    },
    /// The topology changes.
    Grow(Growth),
    /// A fault is injected, or a condition of a server's machine is reset to its neutral value.
    #[serde(untagged)]
    Fault(Fault),
}

impl Input {
    /// Checks the sizes of its names, subjects and lists, which is possible without a world.
    ///
    /// # Errors
    /// The first limit that is exceeded.
    pub fn check_limits(&self) -> Result<(), LimitError> {
        match self {
            // These carry the bytes of a connection, which are checked when they are parsed.
            Self::Bytes { .. } | Self::Read { .. } | Self::Program { .. } => Ok(()),
            _ => check_fields(self),
        }
    }

    /// Returns whether it is the reply of a program's worker, rather than an action of the user.
    pub const fn is_reply(&self) -> bool {
        matches!(self, Self::Program { does: ProgramInput::Reply(_), .. })
    }
}
