//! Lame duck mode: the slow shutdown that nats-server begins on SIGUSR2, in its order.
//!
//! The server closes its client port, announces its stop to the other servers and transfers its leaderships.
//! It still votes and copies for a moment, but campaigns no longer. Then its JetStream stops, and its clients
//! get an `INFO` with `ldm`. It goes on routing their messages until the grace period is over, closes them
//! one by one, and exits.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::kernel::{ConnId, Port, Span};

use super::hosted::{Effect, Effects};
use super::{CLIENT_PORT, Context, Note, Server, Timer};

/// The time that a server gives its successors before it stops JetStream (nats-server: 1 s).
const HANDOVER_DELAY: Span = Span::secs(1);
/// The longest pause between closing two clients (nats-server: 1 s).
const MAX_CLOSE_PAUSE: Span = Span::secs(1);

/// The clients that a server in lame duck mode has yet to close.
#[derive(Debug, Clone, Default)]
pub(super) struct Draining {
    /// The clients that were connected when JetStream stopped. A client that has disconnected since still
    /// uses up its pause.
    clients: VecDeque<ConnId>,
    /// The longest pause between closing two clients.
    pause: Span,
}

impl Server {
    /// Returns whether it is in lame duck mode.
    pub fn is_lame_duck(&self) -> bool {
        self.cluster.router.is_lame_duck
    }

    /// Returns whether it accepts connections on a port.
    pub(crate) fn listens_on(&self, port: Port) -> bool {
        port != CLIENT_PORT || !self.is_lame_duck()
    }

    /// Returns whether lame duck mode has stopped its JetStream.
    pub fn has_stopped_jetstream(&self) -> bool {
        self.is_lame_duck() && self.cluster.router.has_left
    }

    /// Enters lame duck mode, unless the server is shutting down already.
    pub(super) fn enter_lame_duck_mode(&mut self, cx: &mut Context<'_>) {
        let router = &mut self.cluster.router;
        if std::mem::replace(&mut router.is_stopping, true) {
            return;
        }
        router.is_lame_duck = true;
        router.routes.announce(cx, router.shutdown_announcement());
        if self.transfer_leaderships(cx) {
            cx.set_timer(HANDOVER_DELAY, Timer::StopJetStream);
        } else {
            self.stop_jetstream(cx);
        }
    }

    /// Stops JetStream, warns the clients, and begins the grace period.
    pub(super) fn stop_jetstream(&mut self, cx: &mut Context<'_>) {
        let clients: VecDeque<ConnId> = self.cluster.router.clients.keys().copied().collect();
        let count = clients.len() as u64;
        cx.note_as_cause(Note::JetStreamStopped { clients: count });
        // This server may have won an election that was under way.
        self.transfer_leaderships(cx);
        // The stop is announced again: the other members have heard from this server since the first
        // announcement, and count on it again.
        self.cluster.router.announce_shutdown(cx);
        for name in self.streams.keys().cloned().collect::<Vec<_>>() {
            self.stop_stream(cx, &name);
        }
        self.disk.stop();
        self.streams.sync();
        if count == 0 {
            cx.set_timer(Span::ZERO, Timer::Exit);
            return;
        }
        self.cluster.router.clients.announce(cx, true);
        let settings = &self.cluster.config.settings;
        let grace = settings.lame_duck_grace_period;
        let closing = settings.lame_duck_duration.0.saturating_sub(grace.0);
        self.draining = Draining { clients, pause: Span(closing / count).min(MAX_CLOSE_PAUSE) };
        cx.set_timer(grace, Timer::CloseClient);
    }

    /// Ends all that this server does for a stream and its consumers. Their data stays.
    fn stop_stream(&mut self, cx: &mut Context<'_>, name: &Arc<str>) {
        let Some(stream) = self.streams.get_mut(name) else { return };
        let consumers = stream.consumers.values_mut().filter(|hosted| hosted.leading);
        let mut effects: Effects =
            consumers.map(|hosted| Effect::Interest(hosted.stop_leading(cx))).collect();
        let for_good = false;
        stream.end(cx, for_good, &mut effects);
        self.execute(cx, effects);
    }

    /// Closes the next client, and exits after the last.
    pub(super) fn close_next_client(&mut self, cx: &mut Context<'_>) {
        let next = self.draining.clients.pop_front();
        if let Some(conn) = next.filter(|conn| self.cluster.router.clients.contains_key(conn)) {
            let changes = self.cluster.router.clients.disconnect(cx, conn);
            self.change_interest(cx, changes);
        }
        if self.draining.clients.is_empty() {
            cx.set_timer(Span::ZERO, Timer::Exit);
            return;
        }
        // As in nats-server's `lameDuckMode`, the pause is random, but at least half of the longest one.
        let longest = self.draining.pause;
        let pause = cx.rng().span(Span::ZERO, longest).max(Span(longest.0 / 2));
        cx.set_timer(pause, Timer::CloseClient);
    }
}
