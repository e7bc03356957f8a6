//! The configuration of a server, as far as the simulation uses it: the keys of a nats-server's
//! configuration file, with its defaults.

use serde::{Deserialize, Serialize};

use super::MAX_PAYLOAD;
use crate::kernel::Span;
use crate::nats::api::Storage;

/// The configuration of one server.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ServerSettings {
    /// The listen address that it reports.
    pub host: String,
    /// The listen port that it reports.
    pub port: u16,
    /// The largest message, in bytes, headers included.
    pub max_payload: usize,
    /// The interval between pings to a client.
    pub ping_interval: Span,
    /// The number of pings that a client may leave unanswered.
    pub ping_max: u32,
    /// The time in lame duck mode before the first client is closed.
    pub lame_duck_grace_period: Span,
    /// The time in lame duck mode by which the last client is closed, the grace period included.
    pub lame_duck_duration: Span,
    /// Tags for the placement of streams.
    pub tags: Vec<String>,
    /// The streams that it gets and leads when they are created, if it can. A real server has no such
    /// setting, and leaves that to chance; a what-if uses it to change only one thing.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub leads_first: Vec<String>,
    /// JetStream, if it is enabled.
    pub jetstream: Option<JetStreamSettings>,
}

/// The configuration of a server's JetStream.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct JetStreamSettings {
    /// The maximum memory for streams, in bytes.
    pub max_memory: u64,
    /// The maximum storage for streams, in bytes.
    pub max_storage: u64,
    /// True if requests with unknown fields are rejected.
    pub strict: bool,
    /// The interval at which writes are flushed to disk; zero to flush every write, which is `always` in a
    /// configuration file.
    pub sync_interval: Span,
    /// The maximum number of consumers for streams without a limit of their own; -1 for no maximum.
    pub default_max_consumers: i64,
}

impl JetStreamSettings {
    /// Returns the maximum bytes for the streams with this kind of storage.
    pub(crate) const fn limit(&self, storage: Storage) -> u64 {
        match storage {
            Storage::Memory => self.max_memory,
            Storage::File => self.max_storage,
        }
    }
}

impl Default for ServerSettings {
    fn default() -> Self {
        Self {
            host: "0.0.0.0".to_owned(),
            port: 4222,
            max_payload: MAX_PAYLOAD,
            ping_interval: Span::secs(120),
            ping_max: 2,
            lame_duck_grace_period: Span::secs(10),
            lame_duck_duration: Span::secs(120),
            tags: Vec::new(),
            leads_first: Vec::new(),
            jetstream: Some(JetStreamSettings::default()),
        }
    }
}

impl Default for JetStreamSettings {
    /// nats-server's `dynJetStreamConfig` uses three quarters of the memory and of the free disk it finds; a
    /// simulated server has 8 GiB and 1 TiB.
    fn default() -> Self {
        Self {
            max_memory: 1 << 33,
            max_storage: 1 << 40,
            strict: true,
            sync_interval: Span::secs(120),
            default_max_consumers: 1_000,
        }
    }
}
