//! Requests to an origin: create the consumer that delivers its messages, or reset one that was created
//! beforehand.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::jetstream::api::REQUIRED_API_LEVEL;
use crate::kernel::{Rng, Time};
use crate::nats::api::{
    AckPolicy, ApiError, ClientTime, ConsumerConfig, DeliverPolicy, ReplayPolicy, to_json,
};
use crate::nats::subject::matches;
use crate::nats::{Headers, Message, Subject};

use super::{ANSWER_WAIT, Phase, RESET_WAIT, STALL_CHECK_INTERVAL, Sourcing, SourcingKind};

/// The header with which an origin identifies itself.
pub(super) const IDENTITY_HEADER: &str = "Nats-Stream-Identity";
const SECOND: i64 = 1_000_000_000;
/// The ack wait of consumers without acknowledgements: 22 hours, as in nats-server's `setupMirrorConsumer`.
const ACK_WAIT: i64 = 22 * 3600 * SECOND;
const RANDOM_TOKEN_LEN: usize = 8;
/// The error code for an origin that is not the same stream as before.
const IDENTITY_DIFFERS_CODE: u16 = 10225;

/// The message of the origin to start with.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Start {
    /// The first message.
    All,
    /// The message with this sequence.
    Seq(u64),
    /// The first message stored at this time or later.
    Time(ClientTime),
}

/// The result of a response.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum ResponseOutcome {
    /// It was not the expected response.
    Nothing,
    /// The origin has a consumer, which delivers the messages after this sequence of the origin.
    Following {
        /// Its name.
        consumer: Arc<str>,
        /// The sequence.
        after: u64,
    },
    /// The origin refused; it will be asked again.
    Refused(ApiError),
}

/// The body of the request.
#[derive(Serialize)]
struct Request {
    stream_name: String,
    config: ConsumerConfig,
    action: String,
}

impl Sourcing {
    /// Returns the request for a consumer. The caller must subscribe to its reply subject.
    pub fn ask(&mut self, now: Time, start: Start, rng: &mut Rng) -> Message {
        self.asked_at = Some(now);
        self.error = None;
        self.retries_at_once = false;
        // A consumer that uses acknowledgements may deliver messages that are already here.
        self.seq = if let Start::Seq(seq) = start { seq.saturating_sub(1) } else { 0 };
        let subject = self.request_subject();
        let deliver = self.deliver_subject(|| rng.base62(RANDOM_TOKEN_LEN));
        let reply = Self::reply_subject(&rng.base62(RANDOM_TOKEN_LEN));
        if self.source.consumer.is_some() {
            self.phase = Phase::Asking { reply: reply.clone(), deliver, until: now + RESET_WAIT };
            let headers = (self.kind == SourcingKind::Source).then(|| self.headers());
            return Message { reply: Some(reply), headers, ..Message::new(subject, Bytes::new()) };
        }
        let config = self.wanted_consumer(start, &deliver);
        let origin = &self.source.name;
        let headers = self.headers();
        let body = Request { stream_name: origin.clone(), config, action: String::new() };
        let until = now + ANSWER_WAIT;
        self.phase = Phase::Asking { reply: Arc::clone(&reply), deliver, until };
        Message::new(subject, to_json(&body)).with_reply(reply).with_headers(headers)
    }

    /// Returns the subject of the request for a consumer.
    pub fn request_subject(&self) -> String {
        let api = self.api();
        let origin = &self.source.name;
        if let Some(existing) = &self.source.consumer {
            return format!("{api}.CONSUMER.RESET.{origin}.{}", existing.name);
        }
        match self.single_filter() {
            "" => format!("{api}.CONSUMER.CREATE.{origin}"),
            filter => format!("{api}.CONSUMER.CREATE.{origin}.{}.{filter}", self.consumer_name()),
        }
    }

    /// Returns the subject of the reply to that request, given its random token.
    pub fn reply_subject(token: &str) -> Subject {
        format!("$JSC.R.{token}").into()
    }

    /// Returns the subject of the deliveries. Only a new consumer needs a random token for it.
    pub fn deliver_subject(&self, token: impl FnOnce() -> String) -> Subject {
        if let Some(existing) = &self.source.consumer {
            return existing.deliver_subject.as_str().into();
        }
        let external = self.source.external.as_ref().filter(|external| !external.api.is_empty());
        let prefix = external.map_or("", |external| &*external.deliver);
        let prefix = if prefix.is_empty() { "$JS" } else { prefix };
        let letter = if self.kind == SourcingKind::Mirror { 'M' } else { 'S' };
        format!("{prefix}.{letter}.{}", token()).into()
    }

    /// Returns whether new interest in a subject behind a leaf link is a reason to ask again, because it
    /// covers the API of an origin in another domain.
    pub fn awaits_interest(&self, subject: &str) -> bool {
        let Some(external) = &self.source.external else { return false };
        // `S` stands for any stream.
        matches(subject, &format!("{}.CONSUMER.CREATE.S", external.api))
    }

    /// Returns the consumer's filter; empty if it has none or several.
    fn single_filter(&self) -> &str {
        match &self.source.subject_transforms[..] {
            [] => &self.source.filter_subject,
            [only] => &only.src,
            _ => "",
        }
    }

    /// Returns the API level that the request requires; and for a source, the identity of the origin, if it
    /// is known.
    fn headers(&self) -> Headers {
        match self.kind {
            SourcingKind::Mirror => Headers::new([(REQUIRED_API_LEVEL, "4")]),
            SourcingKind::Source => {
                Headers::new([(REQUIRED_API_LEVEL, "5"), (IDENTITY_HEADER, &*self.identity)])
            }
        }
    }

    /// Returns the requested name of the consumer. The origin appends to it if the consumer is hidden.
    pub(super) fn consumer_name(&self) -> String {
        self.owner.consumer(self.kind, &self.id)
    }

    /// Returns the beginning of the name of every consumer that delivers to it.
    pub(crate) fn consumer_prefix(&self) -> String {
        self.source.consumer.as_ref().map_or_else(|| self.consumer_name(), |it| it.name.clone())
    }

    fn wanted_consumer(&self, start: Start, deliver: &str) -> ConsumerConfig {
        let (deliver_policy, opt_start_seq, opt_start_time) = match start {
            Start::All => (DeliverPolicy::All, 0, None),
            Start::Seq(seq) => (DeliverPolicy::ByStartSequence, seq, None),
            Start::Time(moment) => (DeliverPolicy::ByStartTime, 0, Some(moment)),
        };
        let filter_subjects = match &self.source.subject_transforms[..] {
            [] | [_] => Vec::new(),
            several => several.iter().map(|it| it.src.clone()).collect(),
        };
        let role = if self.kind == SourcingKind::Mirror { "mirror" } else { "src" };
        let owner = &self.owner;
        let mut metadata = BTreeMap::new();
        metadata.insert(format!("_nats.{role}.stream"), owner.stream.to_string());
        metadata.insert(format!("_nats.{role}.acc"), owner.account.to_owned());
        if let Some(domain) = &owner.domain {
            metadata.insert(format!("_nats.{role}.domain"), domain.to_string());
        }
        ConsumerConfig {
            name: self.consumer_name(),
            deliver_subject: deliver.to_owned(),
            deliver_policy,
            opt_start_seq,
            opt_start_time,
            ack_policy: AckPolicy::None,
            ack_wait: ACK_WAIT,
            max_deliver: 1,
            replay_policy: ReplayPolicy::Instant,
            filter_subject: self.single_filter().to_owned(),
            filter_subjects,
            flow_control: true,
            idle_heartbeat: SECOND,
            inactive_threshold: 10 * SECOND,
            direct: true,
            sourcing: true,
            metadata,
            ..ConsumerConfig::default()
        }
    }

    /// Handles a message that may be the origin's response to the open request.
    pub(crate) fn handle_response(
        &mut self,
        now: Time,
        answer: &Message,
        rng: &mut Rng,
    ) -> ResponseOutcome {
        let deliver = match &self.phase {
            Phase::Asking { reply, deliver, .. } if *reply == answer.subject => Arc::clone(deliver),
            _ => return ResponseOutcome::Nothing,
        };
        let no_acks_error = match self.kind {
            SourcingKind::Mirror => ApiError::MIRROR_CONSUMER_ACKS,
            SourcingKind::Source => ApiError::SOURCE_CONSUMER_ACKS,
        };
        let is_created_beforehand = self.source.consumer.is_some();
        let check_acks = |status: ConsumerStatus| {
            if is_created_beforehand && !status.acks { Err(no_acks_error) } else { Ok(status) }
        };
        let ConsumerStatus { name, dseq, seq, pending, .. } =
            match parse_response(&answer.payload).and_then(check_acks) {
                Ok(status) => status,
                Err(error) => {
                    if error.err_code == IDENTITY_DIFFERS_CODE {
                        // The origin was recreated. That does not count as a failure, so it adds no backoff.
                        self.is_recreated = true;
                        self.seq = 0;
                        self.duplicate_seq = 0;
                        self.identity = "".into();
                    } else {
                        self.fails += 1;
                        self.error = Some(error.clone());
                    }
                    self.wait(now, rng);
                    return ResponseOutcome::Refused(error);
                }
            };
        if let Some(identity) = answer.header(IDENTITY_HEADER) {
            self.identity = identity.into();
        }
        self.fails = 0;
        self.seq = self.seq.max(seq);
        self.dseq = dseq;
        self.origin_pending = pending;
        self.heard_at = Some(now);
        let consumer: Arc<str> = name.into();
        let check_at = now + STALL_CHECK_INTERVAL;
        self.phase = Phase::Following { consumer: Arc::clone(&consumer), deliver, check_at };
        ResponseOutcome::Following { consumer, after: seq }
    }

    /// Returns the request to delete the consumer, if there is one. A visible consumer is deleted only if the
    /// origin is given up `for_good`, because its undelivered messages would be lost with it. A consumer that
    /// was created beforehand is never deleted.
    pub(crate) fn deletion(&self, for_good: bool) -> Option<Message> {
        let Phase::Following { consumer, .. } = &self.phase else { return None };
        if self.source.consumer.is_some() {
            return None;
        }
        let is_visible = self.acknowledges();
        if is_visible && !for_good {
            return None;
        }
        let api = self.api();
        let subject = format!("{api}.CONSUMER.DELETE.{}.{consumer}", self.source.name);
        Some(Message::new(subject, ""))
    }

    /// Returns whether the consumer is visible and expects acknowledgements of stored messages. The name of a
    /// hidden one is longer than the requested name.
    pub(super) fn acknowledges(&self) -> bool {
        let Phase::Following { consumer, .. } = &self.phase else { return false };
        self.source.consumer.is_some() || **consumer == *self.consumer_name()
    }

    /// Returns the prefix of the origin's JetStream API.
    pub fn api(&self) -> &str {
        let external = self.source.external.as_ref().filter(|external| !external.api.is_empty());
        external.map_or("$JS.API", |external| &external.api)
    }

    /// Sets the identity of the origin of earlier messages: it is sent with the next request.
    pub(crate) fn set_identity(&mut self, identity: &Arc<str>) {
        if !self.is_recreated && self.identity.is_empty() {
            self.identity = Arc::clone(identity);
        }
    }
}

/// The state of the consumer in the response: its name, its last delivery, its pending messages, and whether
/// flow control responses are its acknowledgements.
struct ConsumerStatus {
    name: String,
    dseq: u64,
    seq: u64,
    pending: u64,
    acks: bool,
}

fn parse_response(payload: &Bytes) -> Result<ConsumerStatus, ApiError> {
    let value = serde_json::from_slice::<Value>(payload).unwrap_or(Value::Null);
    if let Some(error) = value.get("error") {
        return Err(ApiError::deserialize(error).unwrap_or(ApiError::BAD_REQUEST));
    }
    let number = |field: &Value| field.as_u64().unwrap_or(0);
    Ok(ConsumerStatus {
        name: value["name"].as_str().unwrap_or_default().to_owned(),
        dseq: number(&value["delivered"]["consumer_seq"]),
        seq: number(&value["delivered"]["stream_seq"]),
        pending: number(&value["num_pending"]),
        acks: value["config"]["ack_policy"] == "flow_control",
    })
}
