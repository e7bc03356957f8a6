//! The configuration of consumers, as far as applications choose it, and the requests to
//! `$JS.API.CONSUMER.CREATE` that libraries make from it.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use crate::kernel::Span;
use crate::nats::api::AckPolicy;

/// The position at which a consumer starts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Deliver {
    /// The first message.
    #[default]
    All,
    /// The last message.
    Last,
    /// Messages stored from now on.
    New,
    /// The last message of every subject.
    LastPerSubject,
    /// This stream sequence.
    #[serde(untagged)]
    Sequence(u64),
}

impl Deliver {
    /// The policies that need no number, by their names in the API.
    pub(super) const WORDS: &[(&str, Self)] = &[
        ("all", Self::All),
        ("last", Self::Last),
        ("new", Self::New),
        ("last_per_subject", Self::LastPerSubject),
    ];

    /// Returns the name of the policy in the API.
    pub(super) fn policy(self) -> &'static str {
        let known = Self::WORDS.iter().find(|(_, deliver)| *deliver == self);
        known.map_or("by_start_sequence", |(word, _)| word)
    }
}

/// A consumer to create if there is none with its name. Missing fields get the server's defaults.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ConsumerDraft {
    /// Only messages on these subjects; all if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub filters: Vec<String>,
    /// The position to start at.
    pub deliver: Deliver,
    /// The time without an acknowledgement after which a message is redelivered (server: 30 s).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ack_wait: Option<Span>,
    /// The delays before the second, third … delivery, instead of the ack wait.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub backoff: Vec<Span>,
    /// The most deliveries of a message (server: unlimited).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_deliver: Option<u32>,
    /// The most unacknowledged messages at once (server: 1000).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_ack_pending: Option<u32>,
    /// The time without interest after which the consumer is deleted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub inactive_threshold: Option<Span>,
    /// The interval of a push consumer's heartbeats while it has nothing to deliver.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub idle_heartbeat: Option<Span>,
    /// The ack policy, if it is not the usual one for this kind of consumer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ack_policy: Option<AckPolicy>,
}

/// A request to `$JS.API` that creates a consumer.
pub(crate) struct CreateRequest {
    pub(crate) subject: String,
    pub(crate) body: String,
}

impl ConsumerDraft {
    /// Returns the fields of its configuration.
    pub(super) fn config(&self, usual_ack_policy: &str) -> Map<String, Value> {
        let mut config = Map::new();
        let mut set = |name: &str, value: Value| {
            config.insert(name.to_owned(), value);
        };
        set(
            "ack_policy",
            self.ack_policy.map_or_else(|| json!(usual_ack_policy), |policy| json!(policy)),
        );
        set("deliver_policy", Value::from(self.deliver.policy()));
        if let Deliver::Sequence(seq) = self.deliver {
            set("opt_start_seq", Value::from(seq));
        }
        match self.filters.as_slice() {
            [] => {}
            [filter] => set("filter_subject", Value::from(filter.as_str())),
            filters => set("filter_subjects", json!(filters)),
        }
        let spans = [
            ("ack_wait", self.ack_wait),
            ("inactive_threshold", self.inactive_threshold),
            ("idle_heartbeat", self.idle_heartbeat),
        ];
        for (name, span) in spans {
            if let Some(span) = span {
                set(name, Value::from(span.as_nanos()));
            }
        }
        if !self.backoff.is_empty() {
            set("backoff", json!(self.backoff));
        }
        for (name, number) in
            [("max_deliver", self.max_deliver), ("max_ack_pending", self.max_ack_pending)]
        {
            if let Some(number) = number {
                set(name, Value::from(number));
            }
        }
        config
    }

    /// Returns the request that creates it as a durable pull consumer with this name.
    pub(crate) fn pull(&self, stream: &str, name: &str) -> CreateRequest {
        self.durable_request(stream, name, self.config("explicit"))
    }

    /// Returns the request that creates it as a durable push consumer with this name.
    pub(crate) fn push(
        &self,
        stream: &str,
        name: &str,
        deliver_subject: &str,
        group: Option<&str>,
    ) -> CreateRequest {
        let mut config = self.config("explicit");
        config.insert("deliver_subject".to_owned(), Value::from(deliver_subject));
        if let Some(group) = group {
            config.insert("deliver_group".to_owned(), Value::from(group));
        }
        self.durable_request(stream, name, config)
    }

    /// Returns the request that creates it as an ephemeral push consumer, which ends with its
    /// subscriber.
    pub(crate) fn ephemeral(&self, stream: &str, deliver_subject: &str) -> CreateRequest {
        let mut config = self.config("explicit");
        config.insert("deliver_subject".to_owned(), Value::from(deliver_subject));
        Self::request(format!("$JS.API.CONSUMER.CREATE.{stream}"), stream, config)
    }

    /// Returns the request that creates it as an ordered consumer, as ADR-17 and nats-py do: it needs
    /// no acknowledgements, lives in the memory of one server, and its client replaces it after a gap.
    pub(crate) fn ordered(&self, stream: &str, deliver_subject: &str) -> CreateRequest {
        let mut config = self.config("none");
        config.insert("deliver_subject".to_owned(), Value::from(deliver_subject));
        config.insert("max_deliver".to_owned(), Value::from(1));
        config.insert("flow_control".to_owned(), Value::from(true));
        config.insert("idle_heartbeat".to_owned(), Value::from(ORDERED_HEARTBEAT.as_nanos()));
        config.insert("ack_wait".to_owned(), Value::from(ORDERED_ACK_WAIT.as_nanos()));
        config.insert("num_replicas".to_owned(), Value::from(1));
        config.insert("mem_storage".to_owned(), Value::from(true));
        Self::request(format!("$JS.API.CONSUMER.CREATE.{stream}"), stream, config)
    }

    /// Returns the request that creates it as an ordered pull consumer, as nats.js and async-nats do.
    pub(crate) fn ordered_pull(&self, stream: &str, name: &str) -> CreateRequest {
        let mut config = self.config("none");
        config.insert("name".to_owned(), Value::from(name));
        config.insert("max_deliver".to_owned(), Value::from(1));
        let threshold = Value::from(ORDERED_INACTIVE_THRESHOLD.as_nanos());
        config.insert("inactive_threshold".to_owned(), threshold);
        config.insert("num_replicas".to_owned(), Value::from(1));
        config.insert("mem_storage".to_owned(), Value::from(true));
        Self::request(self.create_subject(stream, name), stream, config)
    }

    fn durable_request(
        &self,
        stream: &str,
        name: &str,
        mut config: Map<String, Value>,
    ) -> CreateRequest {
        config.insert("name".to_owned(), Value::from(name));
        config.insert("durable_name".to_owned(), Value::from(name));
        Self::request(self.create_subject(stream, name), stream, config)
    }

    /// Returns the subject of the request to create it. It includes a single filter, so that permissions can
    /// tell consumers apart.
    pub(super) fn create_subject(&self, stream: &str, name: &str) -> String {
        match self.filters.as_slice() {
            [filter] => format!("$JS.API.CONSUMER.CREATE.{stream}.{name}.{filter}"),
            _ => format!("$JS.API.CONSUMER.CREATE.{stream}.{name}"),
        }
    }

    fn request(subject: String, stream: &str, config: Map<String, Value>) -> CreateRequest {
        // Create, don't update: the second client with another configuration gets an error.
        let body = json!({ "stream_name": stream, "config": config, "action": "create" });
        CreateRequest { subject, body: body.to_string() }
    }
}

/// The time without pulls after which an ordered pull consumer is deleted (nats.js: 5 min).
const ORDERED_INACTIVE_THRESHOLD: Span = Span::secs(300);
/// The interval of an ordered consumer's heartbeats (ADR-17: 5 s).
pub(super) const ORDERED_HEARTBEAT: Span = Span::secs(5);
/// The ack wait of an ordered consumer, which is never acknowledged (both libraries: 22 h).
pub(super) const ORDERED_ACK_WAIT: Span = Span::secs(22 * 3600);

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_durable_with_one_filter_carries_it_in_its_subject() {
        let draft = ConsumerDraft {
            filters: vec!["tasks.>".to_owned()],
            ack_wait: Some(Span::secs(5)),
            max_deliver: Some(3),
            ..ConsumerDraft::default()
        };
        let CreateRequest { subject, body } = draft.pull("TASKS", "workers");
        assert_eq!(subject, "$JS.API.CONSUMER.CREATE.TASKS.workers.tasks.>");
        let body = serde_json::from_str::<Value>(&body).expect("JSON");
        assert_eq!(
            body,
            json!({"stream_name": "TASKS", "action": "create", "config": {
                "name": "workers", "durable_name": "workers", "ack_policy": "explicit",
                "deliver_policy": "all", "filter_subject": "tasks.>",
                "ack_wait": 5_000_000_000_u64, "max_deliver": 3
            }})
        );
    }

    #[test]
    fn a_deliver_policy_is_a_word_or_a_sequence() {
        for (text, deliver) in [
            ("\"all\"", Deliver::All),
            ("\"last_per_subject\"", Deliver::LastPerSubject),
            ("7", Deliver::Sequence(7)),
        ] {
            assert_eq!(serde_json::from_str::<Deliver>(text).expect("readable"), deliver);
            assert_eq!(serde_json::to_string(&deliver).unwrap(), text);
        }
    }
}
