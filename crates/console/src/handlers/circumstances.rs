//! The values that a command needs besides its line. A handler cannot read the world, and must print the same
//! each time it runs, so the console records these values when the line is entered.

use windtunnel_engine::client::Unanswered;
use windtunnel_engine::kernel::Span;

/// The circumstances in which a line was entered.
#[derive(Debug, Clone, Default)]
pub(crate) struct Circumstances {
    /// The name of the region in which the line runs.
    pub(crate) region: Option<String>,
    /// The hints to print above the output.
    pub(crate) notes: Vec<String>,
    /// True if a person can answer questions.
    pub(crate) has_terminal: bool,
    /// True if `--force` is that person's answer, and was not typed in the line.
    pub(crate) is_confirmed: bool,
    /// The seed of the handler's random numbers.
    pub(crate) seed: u64,
    /// For `consumer next --wait`: the delay that was drawn.
    pub(crate) answer_delay: Option<Span>,
    /// For `rtt` and `account info`: the client's server, if it is connected.
    pub(crate) server: Option<ConnectedServer>,
    /// For `answer`: the message to answer, if there is one.
    pub(crate) unanswered: Option<Unanswered>,
    /// For `backup restore stream`: the names of all backups of the client.
    pub(crate) backups: Vec<String>,
    /// For `backup restore stream`: the name of the stream in the backup that the line names, if that exists.
    pub(crate) stream_in_backup: Option<String>,
    /// For `server cluster step-down`: the leader that was asked to step down.
    pub(crate) old_meta_leader: Option<MetaLeader>,
}

/// The server to which a client is connected.
#[derive(Debug, Clone)]
pub(crate) struct ConnectedServer {
    pub(crate) name: String,
    pub(crate) id: String,
    pub(crate) port: u16,
    /// The size of the largest payload that it accepts, in bytes.
    pub(crate) max_payload: usize,
    /// The name of its cluster, unless it is a single server.
    pub(crate) cluster: Option<String>,
}

/// The leader of a meta group.
#[derive(Debug, Clone)]
pub(crate) struct MetaLeader {
    /// The name that the CLI prints.
    pub(crate) short_name: String,
    /// The name of its process, which is unique in the world.
    pub(crate) full_name: String,
    /// The number of servers in its group.
    pub(crate) group_size: u64,
}
