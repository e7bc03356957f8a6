//! Backing up and restoring a stream, as `nats stream backup` and `restore` do.
//!
//! The CLI writes two files into a directory; a client keeps them under the directory's name, as if on its
//! own disk: they survive a crash, and replaying the client's calls creates them again.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use serde_json::Value;

use crate::nats::api::{ApiError, SnapshotRequest, to_json_text};
use crate::nats::{Message, Subject};

use super::connection::new_inbox;
use super::open_op::{Next, OpenOp};
use super::{API_TIMEOUT, Call, CallOutcome};

/// The size of a chunk in bytes (jsm.go: 128 KiB).
const CHUNK_BYTES: usize = 128 << 10;

/// A backup that a client keeps.
#[derive(Debug, Clone)]
pub struct BackupFiles {
    /// The stream's configuration and state, from the server's answer.
    info: Bytes,
    archive: Bytes,
}

impl BackupFiles {
    /// Returns the name of the stream.
    pub fn stream(&self) -> String {
        let info = serde_json::from_slice::<Value>(&self.info).unwrap_or_default();
        info["config"]["name"].as_str().unwrap_or_default().to_owned()
    }

    /// Returns the size of the archive in bytes.
    pub fn size(&self) -> usize {
        self.archive.len()
    }
}

/// The state of a backup or a restore.
#[derive(Debug, Clone, Default)]
pub(super) struct SnapshotTransfer {
    /// The answer that started it.
    begun: Option<Message>,
    /// For a backup: the chunks received so far.
    chunks: Vec<Bytes>,
    /// For a restore: the data to send.
    archive: Bytes,
    /// For a restore: the number of bytes sent.
    sent: usize,
    /// For a restore: true if the empty message that ends it was sent.
    ended: bool,
    /// The subject to send the chunks to.
    to: Option<Subject>,
}

/// The backups that a client keeps, by the names of their directories.
pub type Backups = BTreeMap<Arc<str>, Arc<BackupFiles>>;

impl SnapshotTransfer {
    /// Requests a backup of a stream, to be delivered to an inbox of its own.
    pub(super) fn begin_backup(op: &mut OpenOp<'_>) {
        let Call::Backup { stream, consumers, chunk, window, .. } = op.call else { return };
        let inbox = new_inbox(op.cx);
        op.subscribe(&inbox, None);
        let request = SnapshotRequest {
            deliver_subject: inbox.to_string(),
            no_consumers: !consumers,
            chunk_size: chunk
                .map_or(CHUNK_BYTES as i64, |size| i64::try_from(size).unwrap_or(i64::MAX)),
            window_size: window.map_or(0, |size| i64::try_from(size).unwrap_or(i64::MAX)),
        };
        let subject = format!("$JS.API.STREAM.SNAPSHOT.{stream}");
        op.request(Message::new(subject, to_json_text(&request)), API_TIMEOUT);
    }

    /// Requests a restore.
    pub(super) fn begin_restore(&mut self, op: &mut OpenOp<'_>, backups: &Backups) -> Next {
        let Call::Restore { directory, change, .. } = op.call else { return Next::Wait };
        let invalid = |why: String| Next::End(CallOutcome::Invalid(why.into()));
        let Some(files) = backups.get(&**directory) else {
            return invalid(format!("there is no backup in {directory:?}"));
        };
        let Some((name, body)) = restore_request(&files.info, change) else {
            return invalid(format!("the backup in {directory:?} has no configuration"));
        };
        *self = Self { archive: files.archive.clone(), ..Self::default() };
        op.request(Message::new(format!("$JS.API.STREAM.RESTORE.{name}"), body), API_TIMEOUT);
        Next::Wait
    }

    /// Handles a reply for a backup or a restore.
    pub(super) fn on_reply(&mut self, op: &mut OpenOp<'_>, message: Message) -> Next {
        if ApiError::in_response(&message.payload).is_some() {
            return Next::End(CallOutcome::Refused(message));
        }
        if matches!(op.call, Call::Backup { .. }) {
            self.begun = Some(message);
            op.wait_for(API_TIMEOUT);
            return Next::Wait;
        }
        if self.begun.is_none() {
            let answer = serde_json::from_slice::<Value>(&message.payload).unwrap_or_default();
            self.to = answer.get("deliver_subject").and_then(Value::as_str).map(Into::into);
            self.begun = Some(message);
        } else if self.ended {
            return Next::End(CallOutcome::Replies(vec![message]));
        }
        let Some(to) = self.to.clone() else { return Next::Wait };
        let rest = self.archive.slice(self.sent..);
        let part = rest.slice(..rest.len().min(CHUNK_BYTES));
        self.sent += part.len();
        // The empty message after the last chunk ends it.
        self.ended = part.is_empty();
        op.request(Message::new(to, part), API_TIMEOUT);
        Next::Wait
    }

    /// Handles the message that ends a backup; returns `None` for a chunk, which it keeps.
    pub(super) fn on_chunk(
        &mut self,
        op: &mut OpenOp<'_>,
        message: &Message,
        backups: &mut Backups,
    ) -> Option<Next> {
        let Call::Backup { directory, .. } = op.call else { return None };
        if !message.payload.is_empty() {
            self.chunks.push(message.payload.clone());
            op.wait_for(API_TIMEOUT);
            return None;
        }
        let failed = message.status().filter(|(status, _)| *status >= 400);
        if let Some((status, text)) = failed {
            return Some(Next::End(CallOutcome::Invalid(format!("{status} {text}").into())));
        }
        let Some(begun) = self.begun.clone() else { return Some(Next::Wait) };
        let files =
            BackupFiles { info: begun.payload.clone(), archive: self.chunks.concat().into() };
        backups.insert(directory.as_str().into(), Arc::new(files));
        Some(Next::End(CallOutcome::Replies(vec![begun])))
    }
}

/// Returns the name of the stream in a backup, and the body of the request that restores it, with these
/// changes to its configuration.
fn restore_request(
    info: &[u8],
    change: &serde_json::Map<String, Value>,
) -> Option<(String, String)> {
    let mut info = serde_json::from_slice::<Value>(info).ok()?;
    let config = info.get_mut("config")?.as_object_mut()?;
    for (field, value) in change {
        config.insert(field.clone(), value.clone());
    }
    let name = config.get("name")?.as_str()?.to_owned();
    let mut body = serde_json::Map::new();
    for part in ["config", "state"] {
        body.insert(part.to_owned(), info.get(part).cloned().unwrap_or_default());
    }
    Some((name, Value::from(body).to_string()))
}
