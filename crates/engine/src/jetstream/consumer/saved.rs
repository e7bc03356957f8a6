//! A consumer in a backup of its stream: its configuration and its record, as JSON.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize, Serializer};

use crate::jetstream::cow::CowMap;
use crate::kernel::Time;
use crate::nats::api::{ConsumerConfig, ConsumerInfo, SequenceInfo, remove_version};

use super::Consumer;
use super::record::Record;
use super::sequence::{Pending, SequencePair};
use super::settings::Settings;

/// A consumer in a backup.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct SavedConsumer {
    /// Its configuration, always with its name.
    pub config: ConsumerConfig,
    /// Its deliveries and acknowledgements.
    pub state: SavedState,
}

/// The deliveries and acknowledgements of a consumer.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct SavedState {
    /// The last delivery.
    pub delivered: SequencePair,
    /// The ack floor: the last delivery up to which everything is acknowledged.
    pub ack_floor: SequencePair,
    /// The messages pending acknowledgement, by stream sequence.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[serde(serialize_with = "sorted_as_strings")]
    pub pending: BTreeMap<u64, SavedPending>,
    /// The number of redeliveries, by stream sequence.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[serde(serialize_with = "sorted_as_strings")]
    pub redelivered: BTreeMap<u64, u64>,
}

/// A message pending acknowledgement.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct SavedPending {
    /// The number of its first delivery.
    #[serde(rename = "Sequence")]
    pub dseq: u64,
    /// The start of its ack wait, in nanoseconds since 1970.
    #[serde(rename = "Timestamp")]
    pub unix_ns: i64,
}

/// Serializes a map as Go does, with its keys sorted as strings.
fn sorted_as_strings<T: Serialize, S: Serializer>(
    map: &BTreeMap<u64, T>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    let sorted: BTreeMap<_, _> = map.iter().map(|(seq, value)| (seq.to_string(), value)).collect();
    sorted.serialize(serializer)
}

/// The beginning of the simulation, in nanoseconds since 1970.
const SIMULATION_START_NS: i64 = Time::UNIX_NS as i64;

impl SavedConsumer {
    /// Builds a saved consumer from its info alone, for a backup whose last message is `last_seq`. The info
    /// does not list pending messages, so if there are any, nats-server's `streamSnapshotV2` goes back to the
    /// ack floor and redelivers them.
    pub fn from_info(info: &ConsumerInfo, last_seq: u64) -> Self {
        let to_pair = |info: &SequenceInfo| SequencePair {
            dseq: info.consumer_seq,
            sseq: info.stream_seq.min(last_seq),
        };
        let ack_floor = to_pair(&info.ack_floor);
        let delivered = if info.num_ack_pending > 0 { ack_floor } else { to_pair(&info.delivered) };
        let state = SavedState { delivered, ack_floor, ..SavedState::default() };
        Self { config: without_server_metadata(&info.config, &info.name), state }
    }
}

/// Returns a configuration with its name, without the metadata that a server adds to its responses.
fn without_server_metadata(config: &ConsumerConfig, name: &str) -> ConsumerConfig {
    let mut config = config.clone();
    name.clone_into(&mut config.name);
    remove_version(&mut config.metadata);
    config
}

impl Consumer {
    /// Returns the consumer for a backup whose last message is `last_seq`.
    pub fn saved(&self, last_seq: u64) -> SavedConsumer {
        let Settings { config, name, defaulted, .. } = &self.settings;
        let mut config = without_server_metadata(config, name);
        if *defaulted {
            config.inactive_threshold = 0;
        }
        let record = &self.record;
        let limited = |pair: SequencePair| SequencePair { sseq: pair.sseq.min(last_seq), ..pair };
        let mut state = SavedState {
            delivered: limited(record.delivered()),
            ack_floor: limited(record.floor()),
            ..SavedState::default()
        };
        for (seq, pending) in record.pending().iter().filter(|(seq, _)| **seq <= last_seq) {
            let unix_ns = pending.at.saturating_add(SIMULATION_START_NS);
            state.pending.insert(*seq, SavedPending { dseq: pending.dseq, unix_ns });
        }
        for (seq, times) in record.redelivered().iter().filter(|(seq, _)| **seq <= last_seq) {
            state.redelivered.insert(*seq, *times);
        }
        SavedConsumer { config, state }
    }

    /// Replaces the record of a consumer that has no leader yet with a saved one.
    pub(crate) fn restore(&mut self, state: &SavedState) {
        let mut pending = CowMap::default();
        let mut redelivered = CowMap::default();
        for (seq, saved) in &state.pending {
            let at = saved.unix_ns.saturating_sub(SIMULATION_START_NS);
            pending.insert(*seq, Pending { dseq: saved.dseq, at });
        }
        for (seq, times) in &state.redelivered {
            redelivered.insert(*seq, *times);
        }
        self.record = Record::restored(state.delivered, state.ack_floor, pending, redelivered);
    }
}
