//! Restoring a stream from a backup.

use std::sync::Arc;

use crate::jetstream::backup::Backup;
use crate::jetstream::store::{MessageStore, StoredMessage};
use crate::kernel::Time;
use crate::nats::api::StreamConfig;

use super::{Stream, ttl};

impl Stream {
    /// Returns the stream of a backup, with this configuration. Messages keep sequence and time; sequences
    /// that are missing in the backup are missing here. Messages whose own time to live ended before
    /// `created` are omitted, and limits apply as for published messages. Message IDs are not remembered: the
    /// backup does not contain their expiry.
    pub fn restored(config: Arc<StreamConfig>, created: Time, backup: &Backup) -> Self {
        let storage = config.storage;
        let mut stream = Self::new(config, created);
        stream.store = MessageStore::new(storage, backup.state.first_seq);
        for message in &backup.messages {
            let ttl = ttl::from_headers(message.headers.as_ref(), &stream.config);
            let message = StoredMessage { ttl, ..message.clone() };
            if message.expires().is_some_and(|end| end <= created) {
                stream.store.skip_to(message.seq);
                continue;
            }
            let Some(stored) = stream.store.store(message) else { continue };
            stream.enforce_subject_limit(&stored.subject);
            stream.enforce_stream_limits();
            stream.note_schedule(&stored);
            stream.record_position(stored.headers.as_ref());
        }
        stream.store.skip_to(backup.state.last_seq);
        stream.last_restored_seq = backup.state.last_seq;
        stream
    }

    /// Returns whether the message with this sequence came from a backup.
    pub(crate) const fn is_from_backup(&self, seq: u64) -> bool {
        seq <= self.last_restored_seq
    }
}
