//! Sending a stream: chunks are sent until the window for unacknowledged chunks is full; each
//! acknowledgement makes room for another one.

use std::sync::Arc;

use bytes::Bytes;

use crate::jetstream::api::Endpoint;
use crate::jetstream::backup::Backup;
use crate::jetstream::consumer::SavedConsumer;
use crate::kernel::{ConnId, Span, Time, TimerId};
use crate::nats::api::response::SnapshotResponse;
use crate::nats::api::{SnapshotRequest, TransferAdvisory, remove_version};
use crate::nats::{Headers, Message, Subject};
use crate::server::Timer;
use crate::server::answer::answer;
use crate::server::hosted::{Effect, HostedStream, ServerParts};
use crate::server::meta::Requester;
use crate::server::router::{InterestChange, InterestKey, RouteTarget};

use super::{IDLE_TIMEOUT, Transfers};

/// The time to wait for a subscriber to the chunks.
const INTEREST_TIMEOUT: Span = Span::secs(2);

/// The reason why a transfer ends early: as in its advisory, and as in the status of its last message.
pub(super) type Failure = (&'static str, &'static str);
const NO_INTEREST: Failure = ("no interest", "No Interest");
pub(super) const NO_RESPONSE: Failure = ("no flow response", "No Flow Response");

/// A stream that is being sent.
#[derive(Debug, Clone)]
pub(super) struct Sending {
    stream: Arc<str>,
    /// The subject to which it is sent.
    deliver: Subject,
    data: Bytes,
    /// The number of bytes that are sent.
    sent: usize,
    /// The size of a full chunk, in bytes.
    chunk: usize,
    /// The number of full chunks sent; each needs an acknowledgement.
    chunks: u64,
    /// The number of chunks that are not acknowledged yet.
    unacked: u64,
    /// The maximum number of unacknowledged chunks.
    window: u64,
    began: Time,
    asker: Option<ConnId>,
    pub(super) listener: Listener,
    /// True while the server executes the effects that publish its messages; nothing else is sent meanwhile.
    busy: bool,
    timer: TimerId,
}

/// The state of the subscriber to the chunks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Listener {
    /// Not subscribed yet, and the time to wait for it is not over.
    Awaited,
    /// Subscribed; the transfer ends when it unsubscribes.
    There,
    /// Did not subscribe in time: chunks are sent anyway.
    GivenUp,
}

impl Sending {
    /// Returns the next chunk, if the window has room for one, and whether it is the last. The last one is
    /// shorter than the others, or empty, and needs no acknowledgement.
    fn next_chunk(&mut self, key: &Subject) -> Option<(Message, bool)> {
        if self.unacked >= self.window {
            return None;
        }
        let rest = self.data.slice(self.sent..);
        let part = rest.slice(..rest.len().min(self.chunk));
        let len = part.len();
        let is_last = part.len() < self.chunk;
        let mut message = Message::new(Arc::clone(&self.deliver), part);
        if !is_last {
            self.sent += len;
            self.chunks += 1;
            self.unacked += 1;
            message.reply = Some(format!("{key}.{len}.{}", self.chunks).into());
        }
        Some((message, is_last))
    }
}

impl Transfers {
    /// Begins to send a stream, after the answer that describes it.
    pub(in crate::server) fn send(
        &mut self,
        server: &mut ServerParts<'_>,
        hosted: &HostedStream,
        consumers: &[SavedConsumer],
        request: &SnapshotRequest,
        requester: &Requester,
        asker: Option<ConnId>,
    ) {
        let mut info = hosted.info(server.cx.now(), server.cluster);
        remove_version(&mut Arc::make_mut(&mut info.config).metadata);
        let data = Backup::pack(server.cx.now(), &info.state, consumers, hosted.stream.store());
        let state = info.state.clone();
        let name = &info.config.name;
        let key: Subject = format!("$JS.SNAPSHOT.ACK.{name}.{}", server.cx.rng().base62(22)).into();
        let stream: Arc<str> = name.as_str().into();
        let sending = Sending {
            stream: Arc::clone(&stream),
            deliver: request.deliver_subject.as_str().into(),
            data,
            sent: 0,
            chunk: request.chunk(),
            chunks: 0,
            unacked: 0,
            window: request.window(),
            began: server.cx.now(),
            asker,
            listener: Listener::Awaited,
            busy: true,
            timer: server.cx.set_timer(INTEREST_TIMEOUT, Timer::Transfer(Arc::clone(&key))),
        };
        let body = SnapshotResponse { config: Some(info.config), state: Some(info.state) };
        let answer = answer(Endpoint::StreamSnapshot(&stream), body);
        self.sendings.insert(Arc::clone(&key), sending);
        let begun = TransferAdvisory::SnapshotBegun { state };
        let subscribe = InterestChange::Subscribe(acknowledgements(&key), target(&key));
        server.effects.push(Effect::Respond(requester.clone(), answer));
        server.effects.push(Effect::AdviseTransfer(stream, asker, begun));
        server.effects.push(Effect::Interest(vec![subscribe]));
        server.effects.push(Effect::ResumeTransfer(key));
    }

    /// Continues a transfer after the server has published all its queued messages.
    pub(in crate::server) fn resume(&mut self, server: &mut ServerParts<'_>, key: &Subject) {
        let Some(sending) = self.sendings.get_mut(key) else { return };
        sending.busy = false;
        if sending.listener == Listener::Awaited {
            return self.send_chunks(server, key);
        }
        server.cx.cancel_timer(sending.timer);
        sending.timer = server.cx.set_timer(IDLE_TIMEOUT, Timer::Transfer(Arc::clone(key)));
    }

    /// Sends as many chunks as the window allows.
    pub(super) fn send_chunks(&mut self, server: &mut ServerParts<'_>, key: &Subject) {
        let Some(sending) = self.sendings.get_mut(key) else { return };
        match (sending.listener, server.cluster.interest().has_interest(&sending.deliver)) {
            (Listener::Awaited, true) => sending.listener = Listener::There,
            (Listener::Awaited, false) => return,
            (Listener::There, false) => {
                return self.end_sending(server, key, Some(NO_INTEREST));
            }
            (Listener::There, true) | (Listener::GivenUp, _) => {}
        }
        while let Some((message, is_last)) = sending.next_chunk(key) {
            if !message.payload.is_empty() {
                server.effects.push(Effect::Publish(message));
            }
            if is_last {
                return self.end_sending(server, key, None);
            }
        }
        sending.busy = true;
        server.effects.push(Effect::ResumeTransfer(Arc::clone(key)));
    }

    /// Ends a transfer with an empty message, whether everything was sent or not.
    pub(super) fn end_sending(
        &mut self,
        server: &mut ServerParts<'_>,
        key: &Subject,
        failure: Option<Failure>,
    ) {
        const NO_HEADERS: [(&str, &str); 0] = [];
        let Some(sending) = self.sendings.remove(key) else { return };
        let status = match failure {
            Some((_, text)) => Some((408, text)),
            // As in nats-server's `streamSnapshot`, there is no status if there was no full chunk.
            None => (sending.chunks > 0).then_some((204, "")),
        };
        let headers = status.map(|(code, text)| Headers::status_block(code, text, NO_HEADERS));
        let last = Message { headers, ..Message::new(sending.deliver, Bytes::new()) };
        server.cx.cancel_timer(sending.timer);
        let start = sending.began.into();
        let end = server.cx.now().into();
        let error = failure.map(|(error, _)| error);
        let done = TransferAdvisory::SnapshotDone { start, end, error };
        let unsubscribe = InterestChange::Unsubscribe(acknowledgements(key), target(key));
        server.effects.push(Effect::Publish(last));
        server.effects.push(Effect::Interest(vec![unsubscribe]));
        server.effects.push(Effect::AdviseTransfer(sending.stream, sending.asker, done));
    }

    /// Handles the acknowledgement of a chunk. Returns false if no such stream is being sent.
    pub(in crate::server) fn acknowledged(
        &mut self,
        server: &mut ServerParts<'_>,
        key: &Subject,
    ) -> bool {
        let Some(sending) = self.sendings.get_mut(key) else { return false };
        if !sending.busy {
            sending.unacked = sending.unacked.saturating_sub(1);
            self.send_chunks(server, key);
        }
        true
    }

    /// Continues or ends transfers whose subscriber has come or gone. Called when any interest changes.
    pub(in crate::server) fn interest_changed(&mut self, server: &mut ServerParts<'_>) {
        let changed = self.sendings.iter().filter(|(_, sending)| {
            let is_there = sending.listener == Listener::There;
            !sending.busy && is_there != server.cluster.interest().has_interest(&sending.deliver)
        });
        let changed: Vec<Subject> = changed.map(|(key, _)| Arc::clone(key)).collect();
        for key in &changed {
            self.send_chunks(server, key);
        }
    }
}

/// Returns the subjects on which chunks are acknowledged.
fn acknowledgements(key: &Subject) -> InterestKey {
    InterestKey::plain(format!("{key}.>").into())
}

fn target(key: &Subject) -> RouteTarget {
    RouteTarget::Transfer(Arc::clone(key))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_window_limits_unacknowledged_chunks_and_the_last_one_is_short() {
        let key: Subject = "ack".into();
        for (size, window, lens) in
            [(10, 2, &[4, 4][..]), (10, 9, &[4, 4, 2]), (8, 9, &[4, 4, 0]), (0, 1, &[0])]
        {
            let mut sending = Sending {
                stream: "S".into(),
                deliver: "d".into(),
                data: Bytes::from(vec![0; size]),
                sent: 0,
                chunk: 4,
                chunks: 0,
                unacked: 0,
                window,
                began: Time::ZERO,
                asker: None,
                listener: Listener::There,
                busy: false,
                timer: TimerId(0),
            };
            let mut sent = Vec::new();
            while let Some((message, is_last)) = sending.next_chunk(&key) {
                assert_eq!(message.reply.is_none(), is_last);
                sent.push(message.payload.len());
                if is_last {
                    break;
                }
            }
            assert_eq!(sent, lens, "{size} bytes, window {window}");
        }
    }
}
