//! The configuration of consumers, as far as applications choose it, and the requests to
//! `$JS.API.CONSUMER.CREATE` that libraries make from it.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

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
    pub(super) fn config(&self, usual_ack_policy: &str) -> Value {
        let mut config = json!({});
        config["ack_policy"] = self.ack_policy.map_or(usual_ack_policy.into(), |it| json!(it));
        config["deliver_policy"] = self.deliver.policy().into();
        if let Deliver::Sequence(seq) = self.deliver {
            config["opt_start_seq"] = seq.into();
        }
        match self.filters.as_slice() {
            [] => {}
            [filter] => config["filter_subject"] = filter.as_str().into(),
            filters => config["filter_subjects"] = json!(filters),
        }
        let numbers = [
            ("ack_wait", self.ack_wait.map(Span::as_nanos)),
            ("inactive_threshold", self.inactive_threshold.map(Span::as_nanos)),
            ("idle_heartbeat", self.idle_heartbeat.map(Span::as_nanos)),
            ("max_deliver", self.max_deliver.map(u64::from)),
            ("max_ack_pending", self.max_ack_pending.map(u64::from)),
        ];
        for (name, number) in numbers {
            if let Some(number) = number {
                config[name] = number.into();
            }
        }
        if !self.backoff.is_empty() {
            config["backoff"] = json!(self.backoff);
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
        config["deliver_subject"] = deliver_subject.into();
        if let Some(group) = group {
            config["deliver_group"] = group.into();
        }
        self.durable_request(stream, name, config)
    }

    /// Returns the request that creates it as an ephemeral push consumer, which ends with its
    /// subscriber.
    pub(crate) fn ephemeral(&self, stream: &str, deliver_subject: &str) -> CreateRequest {
        let mut config = self.config("explicit");
        config["deliver_subject"] = deliver_subject.into();
        Self::request(format!("$JS.API.CONSUMER.CREATE.{stream}"), stream, config)
    }

    /// Returns the request that creates it as an ordered consumer, as ADR-17 and nats-py do: it needs
    /// no acknowledgements, lives in the memory of one server, and its client replaces it after a gap.
    pub(crate) fn ordered(&self, stream: &str, deliver_subject: &str) -> CreateRequest {
        let mut config = self.config("none");
        config["deliver_subject"] = deliver_subject.into();
        config["max_deliver"] = 1.into();
        config["flow_control"] = true.into();
        config["idle_heartbeat"] = ORDERED_HEARTBEAT.as_nanos().into();
        config["ack_wait"] = ORDERED_ACK_WAIT.as_nanos().into();
        config["num_replicas"] = 1.into();
        config["mem_storage"] = true.into();
        Self::request(format!("$JS.API.CONSUMER.CREATE.{stream}"), stream, config)
    }

    /// Returns the request that creates it as an ordered pull consumer, as nats.js and async-nats do.
    pub(crate) fn ordered_pull(&self, stream: &str, name: &str) -> CreateRequest {
        let mut config = self.config("none");
        config["name"] = name.into();
        config["max_deliver"] = 1.into();
        config["inactive_threshold"] = ORDERED_INACTIVE_THRESHOLD.as_nanos().into();
        config["num_replicas"] = 1.into();
        config["mem_storage"] = true.into();
        Self::request(self.create_subject(stream, name), stream, config)
    }

    fn durable_request(&self, stream: &str, name: &str, mut config: Value) -> CreateRequest {
        config["name"] = name.into();
        config["durable_name"] = name.into();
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

    fn request(subject: String, stream: &str, config: Value) -> CreateRequest {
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
