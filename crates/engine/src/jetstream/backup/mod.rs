//! A stream as a file: what `STREAM.SNAPSHOT` sends and `STREAM.RESTORE` takes back.
//!
//! Since 2.15 nats-server's `streamSnapshotV2` writes no copy of its files any more, but an archive of its
//! own (NATS's ADR "JetStream Stream Backup and Restore V2"): first the state of the stream, then its
//! consumers, then its messages in order, and an end marker. The archive is wrapped in the s2 format
//! ([`s2`]). The archive has neither the configuration of the stream nor the time of its creation: the
//! request that restores it brings the configuration. The older form, a tar of files, is not read here.

mod archive;
pub mod s2;
#[cfg(test)]
mod tests;

use bytes::Bytes;

use crate::jetstream::consumer::SavedConsumer;
use crate::jetstream::store::{MessageStore, StoredMessage, Ttl};
use crate::kernel::Time;
use crate::nats::Headers;
use crate::nats::api::{StreamConfig, StreamState, limit};
use crate::nats::go_json;
use crate::nats::limits::check_subject;

use archive::{ArchiveEntry, Reader, write_entry};

/// The reason why an archive cannot be restored, in the real server's words.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct BackupError(String);

type Result<T> = std::result::Result<T, BackupError>;

/// The contents of an archive.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Backup {
    /// The state of the stream when the backup began. Its first and last sequence are those of the
    /// restored stream.
    pub state: StreamState,
    /// The configuration and state of each saved consumer.
    pub consumers: Vec<SavedConsumer>,
    /// Its messages, in order.
    pub messages: Vec<StoredMessage>,
}

/// The bytes that [`Backup::size`] adds for each message.
const MESSAGE_OVERHEAD: usize = 32;
/// The name of the first entry, which has the stream's state.
const STATE_ENTRY: &str = "state.json";
/// The prefix of the names of the consumers' entries.
const CONSUMER_ENTRY_PREFIX: &str = "consumers/";

impl Backup {
    /// Returns the archive of a stream: the bytes that are sent in chunks.
    pub fn pack(
        now: Time,
        state: &StreamState,
        consumers: &[SavedConsumer],
        store: &MessageStore,
    ) -> Bytes {
        let mut unpacked = archive::MAGIC.to_vec();
        let at = to_unix_ns(now);
        let state = StreamState { consumer_count: consumers.len() as u64, ..state.clone() };
        let json = go_json::to_json_text(&state);
        write_entry(&mut unpacked, &ArchiveEntry::metadata(STATE_ENTRY, at, json.as_bytes()));
        for consumer in consumers {
            let name = format!("{CONSUMER_ENTRY_PREFIX}{}", consumer.config.name);
            let json = go_json::to_json_text(consumer);
            write_entry(&mut unpacked, &ArchiveEntry::metadata(&name, at, json.as_bytes()));
        }
        for message in store.iter_from(0) {
            let headers = message.headers.as_ref().map_or(&[][..], |headers| headers.block());
            let entry = ArchiveEntry {
                name: &message.subject,
                at: to_unix_ns(message.at),
                seq: message.seq,
                headers,
                payload: &message.payload,
            };
            write_entry(&mut unpacked, &entry);
        }
        write_entry(&mut unpacked, &ArchiveEntry::default());
        s2::pack(&unpacked).into()
    }

    /// Reads an archive.
    ///
    /// # Errors
    /// The reason why it cannot be read. No input makes it panic.
    pub fn unpack(bytes: &[u8]) -> Result<Self> {
        let unpacked = s2::unpack(bytes).map_err(|why| BackupError(why.to_string()))?;
        let mut reader = Reader::new(&unpacked)?;
        let state_entry = reader.next()?;
        if state_entry.name != STATE_ENTRY {
            return Err(BackupError("invalid stream state".to_owned()));
        }
        let state: StreamState = serde_json::from_slice(state_entry.payload)
            .map_err(|why| BackupError(why.to_string()))?;
        check_state(&state)?;
        let mut backup = Self { state, ..Self::default() };
        for _ in 0..backup.state.consumer_count {
            backup.consumers.push(read_consumer(&reader.next()?)?);
        }
        let mut previous_seq = backup.state.first_seq.saturating_sub(1);
        loop {
            let entry = reader.next()?;
            if entry == ArchiveEntry::default() {
                return Ok(backup);
            }
            if entry.seq <= previous_seq {
                let why = format!("message sequence {} out of order", entry.seq);
                return Err(BackupError(why));
            }
            previous_seq = entry.seq;
            backup.messages.push(read_message(&entry));
        }
    }

    /// Checks that a stream with this configuration on a server with this `max_payload` can have these
    /// messages.
    ///
    /// # Errors
    /// The first message that is too large.
    pub fn check(&self, config: &StreamConfig, max_payload: u64) -> Result<()> {
        let max_msg_size = limit(i64::from(config.max_msg_size));
        for message in &self.messages {
            check_subject("a subject", &message.subject)
                .map_err(|limit| BackupError(limit.to_string()))?;
            let headers = message.headers.as_ref().map_or(0, Headers::len);
            let size = (headers + message.payload.len()) as u64;
            let exceeded_limit = if size > max_payload {
                "payload"
            } else if max_msg_size.is_some_and(|max_msg_size| size > max_msg_size) {
                "message"
            } else {
                continue;
            };
            let seq = message.seq;
            return Err(BackupError(format!(
                "message sequence {seq} exceeds maximum {exceeded_limit} size"
            )));
        }
        Ok(())
    }

    /// Returns the bytes of its messages, roughly.
    pub fn size(&self) -> usize {
        let size = |message: &StoredMessage| {
            let headers = message.headers.as_ref().map_or(0, Headers::len);
            message.subject.len() + headers + message.payload.len() + MESSAGE_OVERHEAD
        };
        self.messages.iter().map(size).sum()
    }
}

fn check_state(state: &StreamState) -> Result<()> {
    let StreamState { messages, first_seq, last_seq, .. } = state;
    // A stream that has never stored a message has neither a first nor a last sequence.
    if (*first_seq, *last_seq, *messages) == (0, 0, 0) {
        return Ok(());
    }
    let span = last_seq.saturating_add(1).checked_sub(*first_seq);
    match span {
        Some(span) if *messages <= span && *first_seq > 0 => Ok(()),
        Some(_) => Err(BackupError(
            "invalid stream state: message count exceeds sequence range".to_owned(),
        )),
        None => Err(BackupError(
            "invalid stream state: inconsistent message count or sequence range".to_owned(),
        )),
    }
}

fn read_consumer(entry: &ArchiveEntry<'_>) -> Result<SavedConsumer> {
    let Some(name) = entry.name.strip_prefix(CONSUMER_ENTRY_PREFIX) else {
        return Err(BackupError(format!("expected consumer, got \"{}\"", entry.name)));
    };
    let mut saved: SavedConsumer = serde_json::from_slice(entry.payload)
        .map_err(|why| BackupError(format!("failed to decode consumer \"{name}\" state: {why}")))?;
    name.clone_into(&mut saved.config.name);
    Ok(saved)
}

fn read_message(entry: &ArchiveEntry<'_>) -> StoredMessage {
    let headers = (!entry.headers.is_empty())
        .then(|| Headers::from_block(Bytes::copy_from_slice(entry.headers)));
    StoredMessage {
        seq: entry.seq,
        at: virtual_time(entry.at),
        subject: entry.name.into(),
        headers,
        payload: Bytes::copy_from_slice(entry.payload),
        // The restored stream derives the TTL from the headers and its configuration.
        ttl: Ttl::Unset,
    }
}

/// Converts a virtual time to nanoseconds since 1970.
fn to_unix_ns(at: Time) -> i64 {
    i64::try_from(at.unix_ns()).unwrap_or(i64::MAX)
}

/// Converts nanoseconds since 1970 to virtual time; a time before the simulation began becomes its beginning.
fn virtual_time(unix_ns: i64) -> Time {
    Time(u64::try_from(unix_ns).unwrap_or(0).saturating_sub(Time::UNIX_NS))
}
