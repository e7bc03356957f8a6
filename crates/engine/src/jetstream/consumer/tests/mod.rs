//! The consumer as its host sees it: one event after the other, and the outputs of each. A delivery is shown
//! as `<to> <deliveries>.<sseq>.<dseq>.<pending>`, and a status as `<to> <code> <text> <header values>`.

#![allow(clippy::unwrap_used, clippy::panic, reason = "a test that is wrong is to stop")]

mod acks;
mod config;
mod model;
mod priority;
mod pulls;
mod push;
mod redelivery;
mod replicas;
mod starts;
mod stream;

use std::collections::BTreeSet;
use std::sync::Arc;

use super::{
    AdmissionContext, Consumer, ConsumerCommand, ConsumerContext, Output, StoreEvent, admit,
};
use crate::jetstream::store::{MessageStore, StoredMessage, Ttl};
use crate::kernel::{Rng, Span, Time};
use crate::nats::api::{
    ApiError, ConsumerAdvisory, ConsumerConfig, ConsumerCreateRequest, ConsumerInfo, Storage,
    StreamConfig,
};
use crate::nats::{Headers, Message, Subject};

/// A consumer with its stream, and its outputs as short lines.
#[derive(Clone)]
pub(super) struct Bench {
    pub(super) stream: StreamConfig,
    pub(super) store: MessageStore,
    pub(super) consumer: Consumer,
    pub(super) now: Time,
    rng: Rng,
    /// The subjects without a subscriber.
    unsubscribed: BTreeSet<String>,
    /// True if more events follow at this time.
    pub(super) more: bool,
    lines: Vec<String>,
    pub(super) proposed: Vec<ConsumerCommand>,
    pub(super) outputs: Vec<Output>,
}

/// Admits a new consumer with a configuration in JSON; the result has the normalised configuration.
pub(super) fn config(stream: &StreamConfig, json: &str) -> Result<ConsumerConfig, ApiError> {
    let body = format!(r#"{{"stream_name":"S","config":{json}}}"#);
    let request = ConsumerCreateRequest::decode(body.as_bytes())?;
    admit(request, first_consumer(stream))
}

/// Returns the context in which the first consumer of a stream is admitted.
pub(super) fn first_consumer(stream: &StreamConfig) -> AdmissionContext<'_> {
    AdmissionContext { stream, existing: None, others: &[], is_bound: false, max_consumers: -1 }
}

/// Returns the configuration of a stream with subjects `s.>`.
pub(super) fn stream() -> StreamConfig {
    StreamConfig { num_replicas: 1, ..StreamConfig::new("S", ["s.>"]) }
}

/// Runs `call` with the context of an empty stream. Returns the result and the outputs.
pub(super) fn with_context<T>(
    now: Time,
    call: impl FnOnce(&mut ConsumerContext<'_>) -> T,
) -> (T, Vec<Output>) {
    let mut bench = Bench { now, ..Bench::new("{}") };
    let mut out = Vec::new();
    let result = bench.with(|_, cx| {
        let result = call(cx);
        out = std::mem::take(cx.out);
        result
    });
    (result, out)
}

impl Bench {
    /// Returns a consumer without a leader.
    pub(super) fn new(json: &str) -> Self {
        Self::on(stream(), json)
    }

    pub(super) fn on(stream: StreamConfig, json: &str) -> Self {
        let config = config(&stream, json).unwrap();
        Self {
            store: MessageStore::new(Storage::File, 0),
            consumer: Consumer::new("S".into(), "C".into(), Arc::new(config), Time::ZERO),
            stream,
            now: Time::ZERO,
            rng: Rng::new(1),
            unsubscribed: BTreeSet::new(),
            more: false,
            lines: Vec::new(),
            proposed: Vec::new(),
            outputs: Vec::new(),
        }
    }

    /// Returns a leading consumer of a stream with messages on these subjects.
    pub(super) fn leading(json: &str, subjects: &[&str]) -> Self {
        let mut bench = Self::new(json);
        for subject in subjects {
            bench.store_only(subject);
        }
        bench.lead(false);
        bench.take();
        bench
    }

    /// Runs `act` on the consumer with a context, and collects the outputs.
    pub(super) fn with<T>(
        &mut self,
        act: impl FnOnce(&mut Consumer, &mut ConsumerContext<'_>) -> T,
    ) -> T {
        let mut out = Vec::new();
        let unsubscribed = &self.unsubscribed;
        let mut cx = ConsumerContext {
            now: self.now,
            store: &self.store,
            stream: &self.stream,
            rng: &mut self.rng,
            interest: &|subject| !unsubscribed.contains(subject),
            more: self.more,
            out: &mut out,
        };
        let result = act(&mut self.consumer, &mut cx);
        for output in out {
            self.lines.extend(line(&output));
            match output {
                Output::Propose(command) => self.proposed.push(command),
                output => self.outputs.push(output),
            }
        }
        result
    }

    pub(super) fn lead(&mut self, replicated: bool) -> ConsumerInfo {
        self.with(|consumer, cx| consumer.lead(cx, replicated, true))
    }

    /// Applies the proposed commands.
    pub(super) fn commit(&mut self) -> Vec<ConsumerCommand> {
        let mut applied = Vec::new();
        while !self.proposed.is_empty() {
            let command = self.proposed.remove(0);
            self.with(|consumer, cx| consumer.apply(cx, &command));
            applied.push(command);
        }
        applied
    }

    /// Stores a message without telling the consumer.
    fn store_only(&mut self, subject: &str) -> Arc<StoredMessage> {
        let seq = self.store.last_seq() + 1;
        let message = StoredMessage {
            seq,
            at: self.now,
            subject: subject.into(),
            headers: None,
            payload: seq.to_string().into(),
            ttl: Ttl::Unset,
        };
        self.store.store(message).unwrap()
    }

    pub(super) fn publish(&mut self, subject: &str) {
        let message = self.store_only(subject);
        self.with(|consumer, cx| consumer.store_changed(cx, &StoreEvent::Stored(message)));
    }

    pub(super) fn remove(&mut self, seq: u64) {
        let Some(message) = self.store.remove(seq) else { return };
        self.with(|consumer, cx| consumer.store_changed(cx, &StoreEvent::Removed(vec![message])));
    }

    pub(super) fn pull(&mut self, reply: &str, body: &str) {
        let reply: Subject = reply.into();
        self.with(|consumer, cx| consumer.pull(cx, &reply, None, body.as_bytes()));
    }

    /// Acknowledges the delivery `deliveries.sseq.dseq`.
    pub(super) fn ack(&mut self, delivery: &str, body: &str) {
        self.ack_to(delivery, body, "");
    }

    /// Acknowledges a delivery with a reply subject; an empty one means none.
    pub(super) fn ack_to(&mut self, delivery: &str, body: &str, reply: &str) {
        let subject = format!("$JS.ACK.S.C.{delivery}.17.0");
        let reply: Option<Subject> = (!reply.is_empty()).then(|| reply.into());
        self.with(|consumer, cx| consumer.ack(cx, &subject, reply.as_ref(), body.as_bytes()));
    }

    /// Sets whether a subject has a subscriber.
    pub(super) fn set_subscribed(&mut self, subject: &str, has_subscriber: bool) {
        if has_subscriber {
            self.unsubscribed.remove(subject);
        } else {
            self.unsubscribed.insert(subject.to_owned());
        }
    }

    /// Advances the time to this many milliseconds after the beginning.
    pub(super) fn until(&mut self, millis: u64) {
        let end = Time::ZERO + Span::millis(millis);
        while let Some(due) = self.consumer.next_deadline().filter(|due| *due <= end) {
            self.now = due.max(self.now);
            self.with(|consumer, cx| consumer.tick(cx));
        }
        self.now = end.max(self.now);
    }

    pub(super) fn info(&mut self) -> ConsumerInfo {
        self.with(|consumer, cx| consumer.info(cx))
    }

    /// Returns the outputs since the last call.
    pub(super) fn take(&mut self) -> Vec<String> {
        self.outputs.clear();
        std::mem::take(&mut self.lines)
    }

    /// Returns `delivered ack_floor num_ack_pending num_redelivered num_waiting
    /// num_pending` from the info; the first two are `dseq/sseq`.
    pub(super) fn info_summary(&mut self) -> String {
        let info = self.info();
        let pair =
            |at: crate::nats::api::SequenceInfo| format!("{}/{}", at.consumer_seq, at.stream_seq);
        let delivered = pair(info.delivered);
        let floor = pair(info.ack_floor);
        let ConsumerInfo { num_ack_pending, num_redelivered, num_waiting, num_pending, .. } = info;
        format!(
            "{delivered} {floor} {num_ack_pending} {num_redelivered} {num_waiting} {num_pending}"
        )
    }
}

/// Returns an output as a short line: the subject, then the content.
fn line(output: &Output) -> Option<String> {
    Some(match output {
        Output::Deliver { to, message, .. } => format!("{to} {}", delivery(message)),
        Output::Status { to, headers, reply, .. } => {
            let (code, text) = headers.status().unwrap_or_default();
            let header_values: Vec<&str> = headers.iter().map(|(_, value)| value).collect();
            let header_values = if header_values.is_empty() {
                String::new()
            } else {
                format!(" {}", header_values.join("/"))
            };
            let reply = reply.as_ref().map_or("", |_| " reply");
            format!("{to} {code} {text}{header_values}{reply}")
        }
        Output::Answer { to } => format!("{to} answer"),
        Output::WasReset { sseq, .. } => format!("reset {sseq}"),
        Output::Advise(advisory) => advisory_line(advisory),
        Output::Inactive => "inactive".to_owned(),
        Output::Released { .. } | Output::Event(_) | Output::Propose(_) => return None,
    })
}

/// Returns `deliveries.sseq.dseq.pending`, from the ack subject.
fn delivery(message: &Message) -> String {
    let reply = message.reply.as_ref().unwrap();
    let tokens: Vec<&str> = reply.split('.').collect();
    let headers = message.headers.as_ref().map_or("", |headers: &Headers| {
        headers.get("Nats-Msg-Size").or(headers.get("Nats-Pin-Id")).unwrap_or("?")
    });
    let gap = if headers.is_empty() { "" } else { " " };
    format!("{}.{}.{}.{}{gap}{headers}", tokens[4], tokens[5], tokens[6], tokens[8])
}

fn advisory_line(advisory: &ConsumerAdvisory) -> String {
    use ConsumerAdvisory as A;
    let kind = advisory.subject("S", "C");
    let kind = kind.split('.').nth(4).unwrap_or_default();
    match advisory {
        A::MaxDeliver { sseq, deliveries } => format!("{kind} {deliveries}.{sseq}"),
        A::Nak { dseq, sseq, deliveries } => format!("{kind} {deliveries}.{sseq}.{dseq}"),
        A::Terminated { dseq, sseq, deliveries, reason } => {
            format!("{kind} {deliveries}.{sseq}.{dseq} {reason}")
        }
        A::Pause { paused, .. } => format!("{kind} {paused}"),
        A::Unpinned { reason, .. } => format!("{kind} {reason}"),
        _ => kind.to_owned(),
    }
}

/// Checks the outputs since the last call.
#[track_caller]
pub(super) fn expect(bench: &mut Bench, lines: &[&str]) {
    assert_eq!(bench.take(), lines);
}
