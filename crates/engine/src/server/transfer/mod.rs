//! Transfers of backups: `STREAM.SNAPSHOT` sends a stream in chunks to the requester, `STREAM.RESTORE`
//! receives one. Both are acknowledged chunk by chunk.
//!
//! As in nats-server's `jsStreamSnapshotRequest`, the leader of a stream sends it. A restored stream is
//! received by the meta leader here, and comes to all its servers with its assignment; in
//! `processClusterCreateStream` the new stream's leader receives it, and the others catch up with that one.

mod receive;
mod send;

use std::collections::BTreeMap;

use crate::kernel::Span;
use crate::nats::Subject;

use super::hosted::ServerParts;

pub(super) use receive::Receiving;
use send::{Listener, NO_RESPONSE, Sending};

/// The time without a message from the other side after which a transfer fails.
const IDLE_TIMEOUT: Span = Span::secs(5);

/// The transfers of a server.
#[derive(Debug, Clone, Default)]
pub(super) struct Transfers {
    /// Streams that are being backed up, by the subject on which their chunks are acknowledged.
    sendings: BTreeMap<Subject, Sending>,
    /// Streams that are being restored, by the subject of their chunks.
    receivings: BTreeMap<Subject, Receiving>,
}

impl Transfers {
    /// Handles the timeout of a transfer.
    pub(super) fn time_out(&mut self, server: &mut ServerParts<'_>, key: &Subject) {
        match self.sendings.get_mut(key) {
            Some(sending) if sending.listener == Listener::Awaited => {
                sending.listener = Listener::GivenUp;
                self.send_chunks(server, key);
            }
            Some(_) => self.end_sending(server, key, Some(NO_RESPONSE)),
            None => {
                self.stop_receiving(server, key);
            }
        }
    }
}
