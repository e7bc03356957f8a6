//! Receiving from a consumer continuously: the consumer is looked up or created, then subscribed to.
//!
//! A push consumer is subscribed to; a pull consumer gets one request after another. The library creates an
//! ordered consumer for itself, and replaces it whenever a message is missing: a push consumer (ADR-17), or
//! in newer libraries a pull consumer.

mod messages;
mod ordered;

use std::sync::Arc;

use serde::Deserialize;

use crate::client::consumer::CreateRequest;
use crate::kernel::Span;
use crate::nats::api::ApiError;
use crate::nats::{Message, Subject};

use super::connection::new_inbox;
use super::open_op::{Next, OpenOp};
use super::publish::is_no_responders;
use super::{API_TIMEOUT, Call, CallOutcome, ConsumerDraft, Deliver, Note, Timer};

pub(super) use messages::{PULL_EXPIRES, PULL_HEARTBEAT};

/// The delay before a retry after a failure.
pub(super) const RETRY_DELAY: Span = Span::secs(1);

/// nats-server's `JSConsumerExistingActiveErr`.
const STILL_ACTIVE: u16 = 10105;
/// Errors that mean that another client created the consumer first: the name is in use, the consumer is
/// active, or it has another configuration.
pub(super) const CONSUMER_EXISTS_CODES: [u16; 3] = [
    ApiError::CONSUMER_NAME_EXISTS.err_code,
    STILL_ACTIVE,
    ApiError::CONSUMER_ALREADY_EXISTS.err_code,
];

/// The state of an operation that receives from a consumer.
#[derive(Debug, Clone, Default)]
pub(super) struct ConsumeState {
    /// True if the consumer exists and the client receives from it.
    subscribed: bool,
    /// True while it waits for a consumer to be created.
    creating: bool,
    /// The consumer's deliver subject and queue group; `None` for a pull consumer.
    pub(super) deliver: Option<(Subject, Option<Subject>)>,
    /// For a pull consumer: the subject of its answers.
    inbox: Option<Subject>,
    /// For a pull consumer: the number of requested messages still to come.
    requested: u32,
    /// For an ordered consumer: the consumer sequence of the last message it delivered.
    consumer_seq: u64,
    /// For an ordered consumer: the stream sequence of the last message it delivered.
    stream_seq: u64,
    /// The number of messages that were pending at the last delivery.
    pending: u64,
    /// For an ordered pull consumer: the prefix of its names.
    prefix: Arc<str>,
    /// The number of consumers so far, for an ordered pull consumer or one with `ReadOptions`.
    serial: u32,
    /// The consumer's name, as the API has reported it.
    name: Arc<str>,
    /// For a consumer with `ReadOptions`: the number of `CONSUMER.INFO` requests still to be answered.
    pub(super) infos: u32,
    /// True if all messages have arrived before the last `CONSUMER.INFO` answer.
    pub(super) at_end: bool,
}

/// The fields that are read from the API's answers about a consumer.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Info {
    error: Option<ApiError>,
    config: InfoConfig,
    push_bound: bool,
    name: String,
    num_pending: u64,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct InfoConfig {
    deliver_subject: Option<String>,
    deliver_group: Option<String>,
}

impl ConsumeState {
    /// Starts creating a consumer with `ReadOptions`; returns whether it is the operation's first.
    fn begin_creating(&mut self) -> bool {
        self.creating = true;
        self.deliver = None;
        self.infos = 0;
        self.is_first()
    }

    /// Returns whether the operation has not had a consumer yet.
    fn is_first(&self) -> bool {
        self.serial == 0
    }

    /// Returns the current name of an ordered pull consumer.
    fn pull_name(&self) -> String {
        format!("{}_{}", self.prefix, self.serial)
    }

    /// Starts receiving, or resumes after a reconnect.
    pub(super) fn begin(&mut self, op: &mut OpenOp<'_>) {
        if self.subscribed {
            return self.subscribe(op);
        }
        match op.call {
            Call::Consume { stream, consumer: Some(consumer), .. } => {
                self.creating = false;
                let subject = format!("$JS.API.CONSUMER.INFO.{stream}.{consumer}");
                op.request(Message::new(subject, ""), API_TIMEOUT);
            }
            Call::Consume { stream, create, .. } => {
                let inbox = new_inbox(op.cx);
                let draft = create.as_deref().cloned().unwrap_or_default();
                self.create(op, draft.ephemeral(stream, &inbox), inbox, None);
            }
            Call::Ordered { stream, filters, deliver, pull, how, .. } => {
                let deliver = match self.stream_seq {
                    0 => *deliver,
                    last => Deliver::Sequence(last.saturating_add(1)),
                };
                self.consumer_seq = 0;
                let draft =
                    ConsumerDraft { filters: filters.clone(), deliver, ..ConsumerDraft::default() };
                match how {
                    _ if *pull => self.create_ordered_pull(op, stream, &draft),
                    Some(how) => self.create_reader(op, stream, &draft, how),
                    None => {
                        let inbox = new_inbox(op.cx);
                        self.create(op, draft.ordered(stream, &inbox), inbox, None);
                    }
                }
            }
            _ => {}
        }
    }

    /// Creates an ordered pull consumer under a new name, and deletes the previous one.
    fn create_ordered_pull(&mut self, op: &mut OpenOp<'_>, stream: &str, draft: &ConsumerDraft) {
        let old = (self.serial > 0).then(|| self.pull_name());
        if old.is_none() {
            self.prefix = op.cx.rng().base62(22).into();
        }
        self.serial += 1;
        self.creating = true;
        self.inbox = None;
        if let Some(old) = old {
            // The answer does not matter: the consumer may already be gone.
            let delete = Message::new(format!("$JS.API.CONSUMER.DELETE.{stream}.{old}"), "");
            let reply = new_inbox(op.cx);
            op.send_to_api(delete, reply);
        }
        let CreateRequest { subject, body } = draft.ordered_pull(stream, &self.pull_name());
        op.request(Message::new(subject, body), API_TIMEOUT);
    }

    /// Creates a consumer. The client subscribes to the deliver subject first, so that it misses nothing.
    fn create(
        &mut self,
        op: &mut OpenOp<'_>,
        request: CreateRequest,
        inbox: Subject,
        queue: Option<Subject>,
    ) {
        op.unsubscribe();
        op.subscribe(&inbox, queue.as_deref());
        self.creating = true;
        self.deliver = Some((inbox, queue));
        op.request(Message::new(request.subject, request.body), API_TIMEOUT);
    }

    /// Handles an answer of the API about the consumer.
    pub(super) fn on_reply(&mut self, op: &mut OpenOp<'_>, answer: Message) -> Next {
        op.progress.reply = None;
        if is_no_responders(&answer) {
            if matches!(op.call, Call::Ordered { .. }) && !self.awaits_first_reader(op) {
                op.set_timer(RETRY_DELAY, Timer::Retry);
                return Next::Wait;
            }
            return Next::End(CallOutcome::NoResponders);
        }
        let info: Info = serde_json::from_slice(&answer.payload).unwrap_or_default();
        if self.infos > 0 {
            self.infos -= 1;
            return self.on_info(op, info.num_pending);
        }
        self.name = info.name.into();
        match (op.call, info.error) {
            (Call::Consume { stream, consumer: Some(name), create, queue, .. }, Some(error))
                if !self.creating && error.err_code == ApiError::CONSUMER_NOT_FOUND.err_code =>
            {
                let Some(draft) = create else { return Next::End(CallOutcome::Refused(answer)) };
                let inbox = new_inbox(op.cx);
                let request = draft.push(stream, name, &inbox, queue.as_deref());
                self.create(op, request, inbox, queue.as_deref().map(Into::into));
                Next::Wait
            }
            // When several members create the consumer at once, the first one succeeds, and the others use
            // its consumer.
            (Call::Consume { consumer: Some(_), .. }, Some(error))
                if self.creating && CONSUMER_EXISTS_CODES.contains(&error.err_code) =>
            {
                op.unsubscribe();
                Next::Restart
            }
            (_, Some(_)) => Next::End(CallOutcome::Refused(answer)),
            (_, None) => {
                self.subscribed = true;
                let InfoConfig { deliver_subject, deliver_group } = info.config;
                let deliver = deliver_subject.filter(|subject| !subject.is_empty());
                let group = deliver_group.filter(|group| !group.is_empty());
                if !self.creating && deliver.is_some() && group.is_none() && info.push_bound {
                    let why = "consumer is already bound to a subscription";
                    return Next::End(CallOutcome::Invalid(why.into()));
                }
                if self.creating && self.deliver.is_some() {
                    op.restart_timeout();
                } else {
                    self.deliver = deliver.map(|s| (s.into(), group.map(Into::into)));
                    self.subscribe(op);
                }
                self.on_reader_created(op, info.num_pending)
            }
        }
    }

    /// Starts to receive from an existing consumer.
    fn subscribe(&mut self, op: &mut OpenOp<'_>) {
        if let Some((subject, queue)) = &self.deliver {
            op.subscribe(subject, queue.as_deref());
            op.restart_timeout();
        } else {
            self.requested = 0;
            let inbox = new_inbox(op.cx);
            op.subscribe(&inbox, None);
            self.inbox = Some(inbox);
            self.pull(op);
        }
    }

    /// Handles a timeout of an answer, a message or a heartbeat.
    pub(super) fn timed_out(&mut self, op: &mut OpenOp<'_>) -> Next {
        op.progress.reply = None;
        if matches!(op.call, Call::Ordered { .. }) && !self.awaits_first_reader(op) {
            return self.replace_ordered(op, "no message or heartbeat arrived for too long");
        }
        if self.subscribed {
            // Heartbeats are missing: the server may have lost the request, so it is sent again.
            op.unsubscribe();
            return Next::Restart;
        }
        Next::End(CallOutcome::TimedOut { after: API_TIMEOUT, replies: Vec::new() })
    }

    /// Gives up an ordered consumer that has failed; the next one starts after the last good message.
    fn replace_ordered(&mut self, op: &mut OpenOp<'_>, why: &'static str) -> Next {
        self.subscribed = false;
        op.cx.note_as_cause(Note::OrderLost { op: op.id, after: self.stream_seq, why });
        op.unsubscribe();
        Next::Restart
    }
}
