//! The leader of a consumer: it handles each event by asking its parts, in the right order.
//!
//! Every part owns its state and knows nothing of the leader. A [`Leader`] only exists while its server
//! handles an event, so only the consumer's entry points check whether this server leads.

mod ack;
mod changes;
mod deliver;
mod pull;
mod push;
mod timers;

use crate::kernel::Time;
use crate::nats::api::{ConsumerInfo, DeliverPolicy, ReplayPolicy, Storage};

use super::activity::Activity;
use super::command::ConsumerCommand;
use super::context::ConsumerContext;
use super::cursor::Cursor;
use super::flow_control::FlowControl;
use super::nanos::after;
use super::output::Output;
use super::pacing::Pacer;
use super::pending_acks::PendingAcks;
use super::priority_group::PriorityGroup;
use super::record::Record;
use super::replication::Replication;
use super::sequence::SequencePair;
use super::settings::Settings;
use super::start::{count, start};
use super::status::status;
use super::waiting_pulls::WaitingPulls;
use super::wakeup::Wakeup;

pub(crate) use changes::StoreEvent;

/// The state that only the leader has.
#[derive(Debug, Clone)]
pub(super) struct LeaderState {
    cursor: Cursor,
    acks: PendingAcks,
    pulls: WaitingPulls,
    priority: PriorityGroup,
    flow: Option<FlowControl>,
    pacer: Pacer<deliver::Delivery>,
    activity: Activity,
    replication: Replication,
    wakeup: Wakeup,
    /// True if the record is kept in a file.
    has_file: bool,
    /// True if the record's file exists. It is created with the first change of the record.
    is_written: bool,
    /// The time of the next idle heartbeat of a push consumer.
    heartbeat_at: Option<Time>,
    pause_end: Option<Time>,
    /// True if it was already reported that too many messages are pending.
    is_stalled: bool,
    /// True if no waiting pull request was eligible for the last message that was offered to them.
    is_standing_by: bool,
}

/// Whether the consumer is taken to be at the end of the stream when its pull requests are checked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ReadState {
    /// Requests with `no_wait` end.
    EndOfStream,
    /// Requests with `no_wait` keep waiting.
    MayHaveMore,
}

/// A reason why a consumer does not deliver a message now.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Hold {
    /// Its replay at the original rate delays the next message until this time.
    Replay(Time),
    /// Its rate limit delays the next message until this time.
    RateLimit(Time),
    /// It is paused until this time.
    Paused(Time),
    /// Its subscriber has not answered a flow control message.
    FlowControl,
    /// It has reached this `max_ack_pending`. It still delivers the pending messages again.
    MaxAckPending(u64),
    /// It is a push consumer, and knows of no subscriber.
    NoSubscriber,
    /// It is a pull consumer, and no pull request waits.
    NoPull,
    /// Its priority policy lets none of the waiting pull requests have a message.
    Standby,
}

/// The kind of delivery that may be held back.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DeliveryKind {
    /// The first delivery of a message, which counts against `max_ack_pending`.
    First,
    /// A later delivery.
    Redelivery,
}

impl LeaderState {
    /// Returns what holds deliveries of this kind back.
    pub(super) fn hold(&self, settings: &Settings, now: Time, kind: DeliveryKind) -> Option<Hold> {
        let config = &settings.config;
        if let Some(due) = self.pacer.deadline() {
            return Some(if self.pacer.is_replaying_gap() {
                Hold::Replay(due)
            } else {
                Hold::RateLimit(due)
            });
        }
        if let Some(end) = settings.pause_end(now) {
            return Some(Hold::Paused(end));
        }
        if self.flow.as_ref().is_some_and(FlowControl::is_closed) {
            return Some(Hold::FlowControl);
        }
        if kind == DeliveryKind::First && self.acks.is_full(config.max_ack_pending) {
            return Some(Hold::MaxAckPending(config.max_ack_pending.unsigned_abs()));
        }
        if !self.has_receiver() {
            return Some(if config.is_push() { Hold::NoSubscriber } else { Hold::NoPull });
        }
        self.is_standing_by.then_some(Hold::Standby)
    }

    /// Returns whether a push consumer has a subscriber, or a pull request waits.
    fn has_receiver(&self) -> bool {
        self.activity.is_bound() || !self.pulls.is_empty()
    }

    /// Returns the sequence of a message that the cursor has passed, and that waits for its time.
    pub(super) fn delayed(&self) -> Option<u64> {
        self.pacer.delayed().map(|delivery| delivery.sseq)
    }

    /// Returns the state of a new leader, which continues the record or determines the consumer's start.
    /// `is_bound` says whether a push consumer has a subscriber.
    pub(super) fn new(
        settings: &Settings,
        record: &Record,
        cx: &ConsumerContext<'_>,
        replicated: bool,
        is_bound: bool,
    ) -> Self {
        let now = cx.now;
        let config = &settings.config;
        let resumes = can_resume(settings, record);
        let (cursor, acks) = if resumes {
            (Cursor::after(record.delivered()), PendingAcks::resume(record, cx.store.first_seq()))
        } else {
            let start = start(settings, cx.stream, cx.store);
            let acks = PendingAcks::starting_at(start.sseq);
            (Cursor::at_start(start), acks)
        };
        let has_file = cx.stream.storage == Storage::File && !config.mem_storage;
        let replays = config.replay_policy == ReplayPolicy::Original;
        Self {
            cursor,
            acks,
            pulls: WaitingPulls::new(config.max_waiting),
            priority: PriorityGroup::default(),
            flow: config.flow_control.then(FlowControl::new),
            pacer: Pacer::new(
                replays.then(|| cx.store.last_seq()),
                settings.rate_limit(cx.stream, now),
            ),
            activity: Activity::new(is_bound && config.is_push(), now, settings.threshold),
            replication: Replication::new(replicated),
            wakeup: Wakeup::default(),
            has_file,
            is_written: has_file && resumes,
            heartbeat_at: (config.idle_heartbeat > 0).then(|| after(now, config.idle_heartbeat)),
            pause_end: settings.pause_end(now),
            is_stalled: false,
            is_standing_by: false,
        }
    }

    pub(super) fn cursor(&self) -> &Cursor {
        &self.cursor
    }

    pub(super) fn acks(&self) -> &PendingAcks {
        &self.acks
    }

    pub(super) fn pulls(&self) -> &WaitingPulls {
        &self.pulls
    }

    pub(super) fn set_replicated(&mut self, replicated: bool) {
        self.replication.switch(replicated);
    }

    /// Returns the last delivery, as reported to clients: one that is not committed yet does not count.
    pub(super) fn reported_delivery(&self, record: &Record) -> SequencePair {
        // Until the start is recorded, only the cursor knows it.
        let has_delivered = self.cursor.next().dseq != 1;
        if !self.is_written && !record.has_state() && !has_delivered {
            self.cursor.delivered()
        } else {
            record.delivered()
        }
    }
}

/// Returns whether a new leader continues the record. A `last_per_subject` consumer whose record has no
/// position yet starts over, because its list of last messages is not in the record.
fn can_resume(settings: &Settings, record: &Record) -> bool {
    let needs_list = settings.config.deliver_policy == DeliverPolicy::LastPerSubject;
    record.has_state() || (record.has_begun() && !needs_list)
}

/// The leader of a consumer while it handles an event.
pub(super) struct Leader<'a, 'c> {
    settings: &'a Settings,
    record: &'a mut Record,
    state: &'a mut LeaderState,
    cx: &'a mut ConsumerContext<'c>,
}

impl<'a, 'c> Leader<'a, 'c> {
    pub(super) fn new(
        settings: &'a Settings,
        record: &'a mut Record,
        state: &'a mut LeaderState,
        cx: &'a mut ConsumerContext<'c>,
    ) -> Self {
        Self { settings, record, state, cx }
    }

    /// Begins to lead. Returns the info as it is before the first delivery.
    pub(super) fn start(&mut self) -> ConsumerInfo {
        if !can_resume(self.settings, self.record) {
            let sseq = self.state.cursor.next().sseq;
            if self.state.replication.is_on() {
                self.commit(ConsumerCommand::Skipped { sseq });
            } else {
                self.record.set_start_saved(self.state.has_file);
                self.commit(ConsumerCommand::Started { sseq });
            }
        }
        self.recount();
        self.check_ack_waits();
        let info = self.info();
        // Ends the pull requests that waited with the previous leader. This is not replicated, so a later
        // leader sends these statuses again.
        for (reply, ()) in self.record.take_pulls().iter() {
            self.cx.out.push(status(reply, 409, "Leadership Change"));
        }
        self.state.wakeup.signal();
        self.deliver();
        info
    }

    /// Changes the record, through the group's log if there is one.
    fn commit(&mut self, command: ConsumerCommand) {
        if self.state.replication.is_on() {
            self.cx.out.push(Output::Propose(command));
        } else {
            self.apply(&command);
        }
    }

    /// Applies a command to the record, and does what waited for it.
    pub(super) fn apply(&mut self, command: &ConsumerCommand) {
        // Only the other replicas record which pull requests wait.
        if matches!(command, ConsumerCommand::PullWaits { .. }) {
            return;
        }
        self.record.apply(command, self.settings.config.ack_policy, self.cx.out);
        self.cx.release_skipped(command);
        self.state.is_written = self.state.has_file;
        match command {
            ConsumerCommand::Delivered { dseq, .. } => {
                self.state.replication.release(*dseq, self.cx.out);
            }
            ConsumerCommand::Acked { reply: Some(to), .. } => {
                self.cx.out.push(Output::Answer { to: to.clone() });
            }
            ConsumerCommand::Reset { sseq, reply } => {
                self.reset_parts(*sseq);
                let info = Box::new(self.info());
                self.cx.out.push(Output::WasReset { sseq: *sseq, reply: reply.clone(), info });
            }
            _ => {}
        }
    }

    /// Recounts the messages that were never delivered.
    fn recount(&mut self) {
        let cursor = &mut self.state.cursor;
        let store = self.cx.store;
        cursor.set_count(count(self.settings, store, cursor.next().sseq), store.last_seq());
    }

    /// Returns whether `max_ack_pending` is reached.
    fn is_full(&self) -> bool {
        self.state.acks.is_full(self.settings.config.max_ack_pending)
    }

    /// Returns the info as in API responses. Drops pull requests that expired or have no subscriber any more.
    pub(super) fn info(&mut self) -> ConsumerInfo {
        self.state.cursor.limit_count(self.cx.store);
        self.check_pulls(ReadState::MayHaveMore);
        let state = &*self.state;
        let record = &*self.record;
        let mut info = self.settings.info(record, self.cx.now);
        info.delivered = state.reported_delivery(record).info(record.last_delivered());
        info.num_ack_pending = state.acks.pending().len() as u64;
        info.num_redelivered = self.settings.num_redelivered(state.acks.redelivered());
        info.num_waiting = state.pulls.iter().len() as u64;
        info.num_pending = state.cursor.num_pending();
        info.push_bound = state.activity.is_bound();
        if let Some(group) = info.priority_groups.first_mut() {
            state.priority.describe(group);
        }
        info
    }
}
