//! A JetStream consumer as a state machine without a network.
//!
//! # How to run it
//!
//! Every server with a replica of the consumer holds a [`Consumer`], and is called its *host*. The leader's
//! server calls [`Consumer::lead`] and from then on passes every event on: pull requests, acknowledgements,
//! flow control responses, changes of interest, messages stored in and removed from the stream, time
//! (`Consumer::next_deadline`, one timer for everything; [`Consumer::tick`] when it is due). Each call adds
//! [`Output`]s to [`ConsumerContext::out`], to be executed in order, and may change the next deadline.
//!
//! Throughout, `sseq` is the sequence of a message in the stream, and `dseq` is the number of a delivery (the
//! consumer sequence). nats-server's `consumer` uses the same names.
//!
//! # What is replicated
//!
//! The *record* holds what was delivered, what is acknowledged and what is pending. It changes by
//! [`ConsumerCommand`]s only. A consumer with `replicated: false` applies its own commands at once, and the
//! host never sees one. One with `replicated: true` emits [`Output::Propose`]; the host takes the command
//! through the group's log, and calls [`Consumer::apply`] on every replica, the leader too, when it is
//! committed.
//!
//! Between propose and apply the leader goes on with its own state (it will not deliver the message twice,
//! and an acknowledged message makes room at once), but nothing of that is visible outside: a message that
//! needs an acknowledgement is sent when its delivery is applied ([`Output::Deliver`] comes out of `apply`),
//! as is the answer to a double ack, and the stream is told only then that the message is no longer needed
//! ([`Output::Released`]). A leader that loses its leadership in between forgets all of it; the new one
//! starts from the record, so that messages not acknowledged there are redelivered when their ack wait ends.
//! Without acknowledgements messages are sent at once.
//!
//! Configuration, pauses and deletion are not in the record: the meta group replicates them, and the host
//! calls `Consumer::reconfigure` (also for a pause) on every replica.
//!
//! A clone of a consumer is its snapshot; call `Consumer::stop_leading` before installing it.
//!
//! # The parts of a leader
//!
//! Each part owns its state and is tested alone; `leader` calls them in order, and none of them calls it.
//!
//! | part | knows |
//! | --- | --- |
//! | `cursor` | the next new message, and how many follow |
//! | `pending_acks` | the ack floor, ack waits and redeliveries |
//! | `waiting_pulls` | which pull request gets the next message, and when each ends |
//! | `priority_group` | the pinned client, and the thresholds of overflow |
//! | `flow_control` | the window of a push consumer |
//! | `pacing` | delays by the rate limit and the original replay rate |
//! | `activity` | whether anybody uses the consumer |
//! | `replication` | the outputs that wait for a commit |
//! | `wakeup` | when the delivery loop runs |

mod ack_subject;
mod activity;
mod admit;
mod command;
mod context;
mod cursor;
mod events;
mod flow_control;
mod leader;
mod nanos;
mod note;
mod output;
mod pacing;
mod pending_acks;
mod priority_group;
mod pull_request;
mod record;
mod redelivery_queue;
mod replication;
mod saved;
mod sequence;
mod settings;
mod start;
mod status;
#[cfg(test)]
mod tests;
mod token_bucket;
mod validate;
mod view;
mod waiting_pulls;
mod wakeup;

use std::sync::Arc;

use crate::kernel::Time;
use crate::nats::api::{ConsumerConfig, ConsumerInfo};

use leader::{Leader, LeaderState};
use record::Record;
use settings::Settings;

pub use admit::{AdmissionContext, admit};
pub(crate) use admit::{check_create_request, with_pause};
pub use command::ConsumerCommand;
pub use context::ConsumerContext;
pub(crate) use leader::StoreEvent;
pub use leader::{DeliveryKind, Hold};
pub use note::{ConsumerNote, Delivery, Redelivery};
pub use output::{ConsumerEvent, Output, PullRefusal};
pub use saved::{SavedConsumer, SavedPending, SavedState};
pub use sequence::SequencePair;
pub(crate) use settings::same_filters;
pub use validate::fill_in;
pub use view::{PendingView, WaitingView};

/// A consumer on one server.
#[derive(Debug, Clone)]
pub struct Consumer {
    settings: Settings,
    record: Record,
    /// Set if this server is the leader.
    lead: Option<Box<LeaderState>>,
}

impl Consumer {
    /// Returns a new consumer with a normalised configuration.
    pub fn new(
        stream: Arc<str>,
        name: Arc<str>,
        config: Arc<ConsumerConfig>,
        created: Time,
    ) -> Self {
        let settings = Settings::new(stream, name, config, created);
        Self { settings, record: Record::default(), lead: None }
    }

    /// Forgets everything but its names, configuration and time of creation.
    pub(crate) fn clear(&mut self) {
        let Settings { stream, name, config, created, .. } = &self.settings;
        *self = Self::new(Arc::clone(stream), Arc::clone(name), Arc::clone(config), *created);
    }

    /// Returns the name of its stream.
    pub fn stream(&self) -> &Arc<str> {
        &self.settings.stream
    }

    /// Returns its name, which is unique within its stream.
    pub fn name(&self) -> &Arc<str> {
        &self.settings.name
    }

    /// Returns its configuration, with the server's defaults filled in.
    pub fn config(&self) -> &Arc<ConsumerConfig> {
        &self.settings.config
    }

    /// Returns the time at which it was created.
    pub fn created(&self) -> Time {
        self.settings.created
    }

    /// Makes this server the leader. `replicated` says whether commands go through a Raft group, and
    /// `is_bound` whether there is interest in the deliver subject of a push consumer, see
    /// `Consumer::interest_changed`. The host subscribes to [`Consumer::subscriptions`] first. Returns the
    /// info as it is before the first delivery, which is the response to the creation; the host adds
    /// `cluster`.
    pub fn lead(
        &mut self,
        cx: &mut ConsumerContext<'_>,
        replicated: bool,
        is_bound: bool,
    ) -> ConsumerInfo {
        self.settings.set_threshold(cx.rng);
        let state = LeaderState::new(&self.settings, &self.record, cx, replicated, is_bound);
        let state = self.lead.insert(Box::new(state));
        Leader::new(&self.settings, &mut self.record, state, cx).start()
    }

    /// Ends this server's leadership. Sends nothing.
    pub(crate) fn stop_leading(&mut self) {
        self.lead = None;
    }

    /// Returns the leader, to handle an event; none if another server leads.
    fn leader<'a, 'c>(&'a mut self, cx: &'a mut ConsumerContext<'c>) -> Option<Leader<'a, 'c>> {
        let state = self.lead.as_mut()?;
        Some(Leader::new(&self.settings, &mut self.record, state, cx))
    }

    /// Switches between a single replica and a group. Everything proposed must be applied. Waiting pull
    /// requests stay.
    pub(crate) fn set_replicated(&mut self, replicated: bool) {
        if let Some(state) = &mut self.lead {
            state.set_replicated(replicated);
        }
        if !replicated {
            // Waiting requests are only recorded where another leader could take over.
            self.record.take_pulls();
        }
    }

    /// Applies a committed command. Called on every replica.
    pub fn apply(&mut self, cx: &mut ConsumerContext<'_>, command: &ConsumerCommand) {
        let Some(mut leader) = self.leader(cx) else {
            self.record.apply(command, self.settings.config.ack_policy, cx.out);
            return cx.release_skipped(command);
        };
        leader.apply(command);
        leader.deliver();
    }

    /// Applies a new configuration, already checked; also a new `pause_until`. Called on every replica.
    /// Returns the info as it is before deliveries continue, which is the response to the update.
    pub(crate) fn reconfigure(
        &mut self,
        cx: &mut ConsumerContext<'_>,
        config: Arc<ConsumerConfig>,
    ) -> ConsumerInfo {
        let (old, threshold_changed) = self.settings.replace(config, cx.rng);
        match self.leader(cx) {
            Some(mut leader) => leader.reconfigure(&old, threshold_changed),
            None => self.settings.info(&self.record, cx.now),
        }
    }

    /// Returns its info as in API responses. Drops pull requests that expired or have no subscriber any more.
    /// The host adds `cluster`.
    pub fn info(&mut self, cx: &mut ConsumerContext<'_>) -> ConsumerInfo {
        match self.leader(cx) {
            Some(mut leader) => leader.info(),
            None => self.settings.info(&self.record, cx.now),
        }
    }
}
