//! The applications of a [`Cluster`]: their calls, the outcomes, and the operations they send.

use std::sync::Arc;

use serde_json::Value;
use windtunnel_engine::client::{Call, CallOutcome, Draft, OpId, OpRecord, kv, object};
use windtunnel_engine::kernel::{EventId, EventKind, ProcId, Span};
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::protocol::ClientOp;
use windtunnel_engine::server::Frame;
use windtunnel_engine::world::faults::{CRASH, PAUSE};
use windtunnel_engine::world::{Input, World};

use super::{Cluster, api};

/// An application of a cluster.
pub(crate) struct App<'a> {
    cluster: &'a mut Cluster,
    name: String,
    process: ProcId,
}

/// An operation on a bucket or an object store, which succeeds or fails.
pub(crate) trait Operation {
    type Done: Clone;
    type Refused: Clone;

    fn call(self) -> Call;
    /// Reads the result from an outcome; `None` if the outcome is of another kind of call.
    fn result(outcome: &CallOutcome) -> Option<&Result<Self::Done, Self::Refused>>;
}

impl Operation for kv::Op {
    type Done = kv::KvResult;
    type Refused = kv::KvError;

    fn call(self) -> Call {
        Call::Kv(Box::new(self))
    }

    fn result(outcome: &CallOutcome) -> Option<&Result<Self::Done, Self::Refused>> {
        if let CallOutcome::Kv(result) = outcome { Some(result) } else { None }
    }
}

impl Operation for object::Op {
    type Done = object::ObjectResult;
    type Refused = object::ObjectError;

    fn call(self) -> Call {
        Call::Object(Box::new(self))
    }

    fn result(outcome: &CallOutcome) -> Option<&Result<Self::Done, Self::Refused>> {
        if let CallOutcome::Object(result) = outcome { Some(result) } else { None }
    }
}

impl<'a> App<'a> {
    pub(super) fn new(cluster: &'a mut Cluster, name: &str) -> Self {
        let process = cluster.world.process(name).unwrap_or_else(|| panic!("there is no {name}"));
        Self { cluster, name: name.to_owned(), process }
    }

    pub(crate) fn world(&self) -> &World {
        &self.cluster.world
    }

    /// Lets time pass.
    pub(crate) fn wait(&mut self, span: Span) {
        self.cluster.run_for(span);
    }

    /// Starts a call without waiting for its outcome.
    pub(crate) fn start(&mut self, call: Call) -> OpId {
        let id = self.next_op();
        self.cluster.apply_input(&Input::Call { client: self.name.clone(), call });
        id
    }

    /// Returns the id that its next operation gets.
    pub(crate) fn next_op(&self) -> OpId {
        self.world().client(self.process).unwrap().next_op()
    }

    pub(crate) fn record(&self, id: OpId) -> &OpRecord {
        self.world().client(self.process).unwrap().op(id).unwrap()
    }

    /// Returns the outcome of an operation, if it has ended.
    pub(crate) fn outcome(&self, id: OpId) -> Option<Arc<CallOutcome>> {
        self.record(id).outcome.clone()
    }

    /// Makes a call, waits until it ends and returns the outcome.
    pub(crate) fn call(&mut self, call: Call) -> CallOutcome {
        let id = self.start(call);
        let end = self.world().now() + Span::secs(30);
        loop {
            if let Some(outcome) = &self.record(id).outcome {
                return (**outcome).clone();
            }
            let has_stepped = self.world().now() < end && self.cluster.world.step();
            assert!(has_stepped, "it does not end: {:?}", self.record(id).call);
        }
    }

    /// Waits until all its calls have ended, which must be within this time.
    pub(crate) fn finish(&mut self, within: Span) {
        assert!(self.cluster.world.run_idle(within), "{} is not done", self.name);
    }

    /// Crashes it.
    pub(crate) fn crash(&mut self) {
        self.cluster.apply_input(&CRASH.at(self.name.clone()));
    }

    pub(crate) fn restart(&mut self) {
        self.cluster.apply_input(&Input::Restart { process: self.name.clone() });
    }

    pub(crate) fn freeze(&mut self) {
        self.cluster.apply_input(&PAUSE.at(self.name.clone()));
    }

    pub(crate) fn resume(&mut self) {
        self.cluster.apply_input(&Input::Resume { process: self.name.clone() });
    }

    /// Makes a call and returns the time until the answer.
    pub(crate) fn time_to(&mut self, call: Call) -> Span {
        let before = self.world().now();
        let outcome = self.call(call);
        let answered = matches!(outcome, CallOutcome::Replies(_) | CallOutcome::Fetched { .. });
        assert!(answered, "{outcome:?}");
        self.world().now().since(before)
    }

    /// Sends a request to the JetStream API and returns the answer, which may be an error.
    pub(crate) fn api(&mut self, what: &str, body: &str) -> Value {
        match self.call(api(what, body)) {
            CallOutcome::Replies(replies) => serde_json::from_slice(&replies[0].payload).unwrap(),
            other => panic!("{what}: {other:?}"),
        }
    }

    /// Creates a stream from a JSON configuration whose first field is `name`. An error fails the test.
    pub(crate) fn create_stream(&mut self, config: &str) {
        let name = config.split('"').nth(3).unwrap();
        let answer = self.api(&format!("STREAM.CREATE.{name}"), config);
        assert!(answer.get("error").is_none(), "{answer}");
    }

    /// Updates a stream and returns the answer, which may be an error.
    pub(crate) fn update_stream(&mut self, config: &str) -> Value {
        let name = config.split('"').nth(3).unwrap();
        self.api(&format!("STREAM.UPDATE.{name}"), config)
    }

    pub(crate) fn stream_info(&mut self, name: &str) -> Value {
        self.api(&format!("STREAM.INFO.{name}"), "")
    }

    /// Creates a consumer that acknowledges explicitly.
    pub(crate) fn create_consumer(&mut self, stream: &str, name: &str) {
        self.create_consumer_with(stream, name, "");
    }

    /// Creates such a consumer with more fields in its configuration, each after a comma.
    pub(crate) fn create_consumer_with(&mut self, stream: &str, name: &str, more: &str) {
        let config = format!(r#"{{"durable_name":"{name}","ack_policy":"explicit"{more}}}"#);
        let body = format!(r#"{{"stream_name":"{stream}","config":{config}}}"#);
        let answer = self.api(&format!("CONSUMER.CREATE.{stream}.{name}"), &body);
        assert!(answer.get("error").is_none(), "{answer}");
    }

    /// Publishes one message after the other to `s.x`; each must be acknowledged.
    pub(crate) fn publish(&mut self, count: u32) {
        for _ in 0..count {
            let outcome = self.publish_with(&[]);
            assert!(matches!(outcome, CallOutcome::Acked { .. }), "{outcome:?}");
        }
    }

    /// Publishes a message with headers to `s.x`, once.
    pub(crate) fn publish_with(&mut self, headers: &[(&str, &str)]) -> CallOutcome {
        self.call(single_publish(headers))
    }

    /// Publishes messages to a subject; each must be acknowledged at the third attempt at the latest.
    pub(crate) fn publish_to(&mut self, subject: &str, count: u32, headers: &[(&str, &str)]) {
        let message = draft(subject, headers);
        let outcome = self.call(Call::JsPublish { message, count, retries: 2, timeout: None });
        assert!(matches!(outcome, CallOutcome::Acked { .. }), "{outcome:?}");
    }

    /// Publishes this many messages to `s.x` at the same moment, and waits for the outcomes.
    pub(crate) fn publish_at_once(&mut self, count: u32) {
        for _ in 0..count {
            self.start(single_publish(&[]));
        }
        self.cluster.world.run_idle(Span::secs(5));
    }

    /// Publishes a message to `s.x` and returns the time until the acknowledgement.
    pub(crate) fn time_to_publish(&mut self) -> Span {
        let before = self.world().now();
        self.publish(1);
        self.world().now().since(before)
    }

    /// Sets an option of its behaviour.
    pub(crate) fn set(&mut self, setting: &str, value: &str) {
        let client = self.name.clone();
        let setting = setting.to_owned();
        let value = value.to_owned();
        self.cluster.apply_input(&Input::ChangeSetting { client, setting, value });
    }

    /// Begins an operation on a bucket or an object store.
    pub(crate) fn begin(&mut self, op: impl Operation) -> OpId {
        self.start(op.call())
    }

    /// Performs an operation on a bucket or an object store, which must succeed.
    pub(crate) fn expect_success<O: Operation>(&mut self, op: O) -> O::Done {
        let outcome = self.call(op.call());
        match O::result(&outcome) {
            Some(Ok(done)) => done.clone(),
            _ => panic!("{outcome:?}"),
        }
    }

    /// Performs an operation on a bucket or an object store, which must fail, and returns the error.
    pub(crate) fn expect_error<O: Operation>(&mut self, op: O) -> O::Refused {
        let outcome = self.call(op.call());
        match O::result(&outcome) {
            Some(Err(why)) => why.clone(),
            _ => panic!("{outcome:?}"),
        }
    }

    /// Returns the publishes and subscriptions that it has sent since the last call, as text.
    pub(crate) fn take_sent(&mut self) -> Vec<String> {
        let trace = self.cluster.world.sim().trace();
        let from = self.cluster.sent.insert(self.name.clone(), EventId(trace.len()));
        let frames = trace.since(from.unwrap_or(EventId(0)));
        let own = frames.filter(|event| event.place == self.process);
        let lines = own.filter_map(|event| match &event.kind {
            EventKind::Sent { frame: Frame::Client(op), .. } => line_of(op),
            _ => None,
        });
        lines.collect()
    }
}

/// Returns a call that publishes one message to `s.x`, without retries.
fn single_publish(headers: &[(&str, &str)]) -> Call {
    Call::JsPublish { message: draft("s.x", headers), count: 1, retries: 0, timeout: None }
}

fn draft(subject: &str, headers: &[(&str, &str)]) -> Draft {
    let headers = headers.iter().map(|(n, v)| ((*n).to_owned(), (*v).to_owned())).collect();
    Draft { subject: subject.into(), text: "{{Count}}".into(), headers, ..Draft::default() }
}

/// Describes an operation on one line: random names by placeholders, binary payloads by their length.
fn line_of(op: &ClientOp) -> Option<String> {
    match op {
        ClientOp::Pub(Message { subject, headers, payload, .. }) => {
            let headers: Vec<String> = headers
                .iter()
                .flat_map(|headers| headers.iter())
                .map(|(name, value)| format!(" {name}: {value}"))
                .collect();
            let body = match std::str::from_utf8(payload) {
                Ok(text) if text.len() < 2000 => mask_random_parts(text),
                _ => format!("<{} bytes>", payload.len()),
            };
            let line = format!("PUB {}{} {body}", mask_random_parts(subject), headers.concat());
            Some(line.trim().to_owned())
        }
        // The client's one subscription for all replies is left out.
        ClientOp::Sub { subject, .. } if subject.ends_with(".*") => None,
        ClientOp::Sub { subject, .. } => Some(format!("SUB {}", mask_random_parts(subject))),
        ClientOp::Unsub { .. } => Some("UNSUB".to_owned()),
        _ => None,
    }
}

/// Replaces random names by `<nuid>` and `<name>`, and times by `<now>`.
fn mask_random_parts(text: &str) -> String {
    // For each random part: the text before it, its length, and its placeholder.
    const MASKS: [(&str, usize, &str); 9] = [
        ("_INBOX.", 22, "<nuid>"),
        ("$O.b.C.", 22, "<nuid>"),
        ("\"nuid\":\"", 22, "<nuid>"),
        ("CONSUMER.INFO.KV_b.", 8, "<name>"),
        ("CONSUMER.CREATE.KV_b.", 8, "<name>"),
        ("CONSUMER.DELETE.KV_b.", 8, "<name>"),
        ("CONSUMER.CREATE.OBJ_b.", 8, "<name>"),
        ("CONSUMER.DELETE.OBJ_b.", 8, "<name>"),
        ("\"mtime\":\"20", 30, "<now>"),
    ];
    let mut text = text.to_owned();
    for (before, length, placeholder) in MASKS {
        let mut from = 0;
        while let Some(at) = text[from..].find(before).map(|at| from + at + before.len()) {
            let end = at + length;
            let is_name_byte = |b: &u8| b.is_ascii_alphanumeric() || b"-:.+".contains(b);
            let has_full_length =
                text.as_bytes().get(at..end).is_some_and(|name| name.iter().all(is_name_byte));
            let ends_there = text.as_bytes().get(end).is_none_or(|b| !b.is_ascii_alphanumeric());
            if has_full_length && ends_there {
                text.replace_range(at..end, placeholder);
            }
            from = at;
        }
    }
    text
}

/// Parses the body of a request that was sent to this subject.
pub(crate) fn body(sent: &str, subject: &str) -> Value {
    let text = sent.strip_prefix(&format!("PUB {subject} "));
    serde_json::from_str(text.unwrap_or_else(|| panic!("{sent} is not to {subject}"))).unwrap()
}
