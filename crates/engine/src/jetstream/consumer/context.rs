//! The context of every event for a consumer, and its outputs.

use crate::jetstream::store::MessageStore;
use crate::kernel::{Rng, Time};
use crate::nats::Subject;
use crate::nats::api::{ConsumerAdvisory, Retention, StreamConfig};

use super::command::ConsumerCommand;
use super::note::ConsumerNote;
use super::output::{ConsumerEvent, Output};

/// What a consumer may use while it handles an event, and where it puts its outputs.
pub struct ConsumerContext<'a> {
    /// The virtual time.
    pub now: Time,
    /// The messages of its stream, on this server.
    pub store: &'a MessageStore,
    /// The configuration of its stream.
    pub stream: &'a StreamConfig,
    /// The host's random number generator.
    pub rng: &'a mut Rng,
    /// Returns whether anybody subscribes to a subject, as far as the host knows.
    pub interest: &'a dyn Fn(&str) -> bool,
    /// True if more events may follow at this time, so that deliveries for a new request wait until after
    /// them.
    pub more: bool,
    /// The outputs, to be executed in order.
    pub out: &'a mut Vec<Output>,
}

impl ConsumerContext<'_> {
    /// Releases the messages that a reset has skipped, if the stream has interest retention. As in
    /// nats-server's `checkStateForInterestStream`, a reset beyond the end of the stream releases nothing.
    pub(super) fn release_skipped(&mut self, command: &ConsumerCommand) {
        let ConsumerCommand::Reset { sseq, .. } = command else { return };
        let last = sseq.saturating_sub(1);
        if self.stream.retention == Retention::Interest && last <= self.store.last_seq() {
            self.out.push(Output::Released { first: 0, last });
        }
    }

    /// Asks the host to publish an advisory.
    pub(super) fn advise(&mut self, advisory: ConsumerAdvisory) {
        self.out.push(Output::Advise(advisory));
    }

    /// Reports an event for the trace.
    pub(super) fn report(&mut self, event: ConsumerEvent) {
        self.out.push(Output::Event(event));
    }

    /// Reports a note for the trace.
    pub(super) fn note(&mut self, note: ConsumerNote) {
        self.report(ConsumerEvent::Note(note));
    }

    /// Reports that a pull request was dropped without a response.
    pub(super) fn forget_pull(&mut self, reply: &Subject) {
        self.note(ConsumerNote::PullForgotten { reply: reply.clone() });
    }
}
