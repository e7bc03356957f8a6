//! The configuration of a consumer, as clients send it and as the server returns it.

use std::collections::BTreeMap;

use super::Moment;
use super::consumer_policy::{AckPolicy, DeliverPolicy, PriorityPolicy, ReplayPolicy};
use crate::nats::json::as_json;

/// A consumer's configuration. Fields are in the order in which the server writes them; durations are in
/// nanoseconds; -1 means "no limit" once the server has checked it.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ConsumerConfig {
    /// Its name, if it is durable: it stays until it is deleted.
    pub durable_name: String,
    /// Its name; empty if the server is to make one up.
    pub name: String,
    /// A description, for people.
    pub description: String,
    /// The message with which it begins.
    pub deliver_policy: DeliverPolicy,
    /// The sequence with which it begins, for [`DeliverPolicy::ByStartSequence`].
    pub opt_start_seq: u64,
    /// The time with which it begins, for [`DeliverPolicy::ByStartTime`].
    pub opt_start_time: Option<Moment>,
    /// The way in which clients acknowledge messages.
    pub ack_policy: AckPolicy,
    /// The time clients have to acknowledge a message before it is redelivered.
    pub ack_wait: i64,
    /// The maximum number of deliveries of a message.
    pub max_deliver: i64,
    /// The time to acknowledge a message after its first delivery, the second and so on.
    pub backoff: Vec<i64>,
    /// The subjects it delivers; empty for all.
    pub filter_subject: String,
    /// The same, if there are several subjects.
    pub filter_subjects: Vec<String>,
    /// The pace at which it delivers messages that are stored already.
    pub replay_policy: ReplayPolicy,
    /// The maximum number of bits it sends per second; 0 for no limit.
    pub rate_limit_bps: u64,
    /// The percentage of acknowledgements for which it publishes a metric, as a number with or without `%`.
    pub sample_freq: String,
    /// The maximum number of waiting pull requests.
    pub max_waiting: i64,
    /// The maximum number of messages that wait for acknowledgement.
    pub max_ack_pending: i64,
    /// True if it stops when the subscriber does not keep up.
    pub flow_control: bool,
    /// True if payloads are left out.
    pub headers_only: bool,
    /// The maximum number of messages of a pull request.
    pub max_batch: i64,
    /// The maximum time that a pull request waits.
    pub max_expires: i64,
    /// The maximum number of bytes of a pull request.
    pub max_bytes: i64,
    /// The subject to which a push consumer delivers; empty for a pull consumer.
    pub deliver_subject: String,
    /// The queue group to which it delivers.
    pub deliver_group: String,
    /// The time without messages after which a push consumer sends a heartbeat.
    pub idle_heartbeat: i64,
    /// The time without interest after which it is deleted; 0 for never.
    pub inactive_threshold: i64,
    /// The number of replicas; 0 for as many as its stream has.
    pub num_replicas: i64,
    /// True if its state is kept in memory only.
    pub mem_storage: bool,
    /// True if it serves a mirror or source and is not listed.
    pub direct: bool,
    /// True if it serves a mirror or source.
    pub sourcing: bool,
    /// Metadata from clients and the server.
    pub metadata: BTreeMap<String, String>,
    /// The time until which it is paused.
    pub pause_until: Option<Moment>,
    /// The names of its priority groups.
    pub priority_groups: Vec<String>,
    /// The rule that decides which waiting pull request gets the next message.
    pub priority_policy: PriorityPolicy,
    /// The time that a client stays pinned without another pull request.
    pub priority_timeout: i64,
}

as_json! {
    go ConsumerConfig as "server.ConsumerConfig";
    durable_name omitempty, name omitempty, description omitempty, deliver_policy,
    opt_start_seq omitempty, opt_start_time omitempty, ack_policy, ack_wait duration omitempty,
    max_deliver int omitempty, backoff duration omitempty, filter_subject omitempty,
    filter_subjects omitempty, replay_policy, rate_limit_bps omitempty, sample_freq omitempty,
    max_waiting int omitempty, max_ack_pending int omitempty, flow_control omitempty,
    headers_only omitempty, max_batch int omitempty, max_expires duration omitempty,
    max_bytes int omitempty, deliver_subject omitempty, deliver_group omitempty,
    idle_heartbeat duration omitempty, inactive_threshold duration omitempty, num_replicas int,
    mem_storage omitempty, direct omitempty, sourcing omitempty, metadata omitempty,
    pause_until omitempty, priority_groups omitempty, priority_policy omitempty,
    priority_timeout duration omitempty,
}

impl ConsumerConfig {
    /// Returns whether it stays until it is deleted.
    pub fn is_durable(&self) -> bool {
        !self.durable_name.is_empty()
    }

    /// Returns whether it is a push consumer.
    pub fn is_push(&self) -> bool {
        !self.deliver_subject.is_empty()
    }

    /// Returns the subjects it delivers; none stands for all.
    pub fn filters(&self) -> impl Iterator<Item = &str> {
        let one = Some(self.filter_subject.as_str()).filter(|filter| !filter.is_empty());
        one.into_iter().chain(self.filter_subjects.iter().map(String::as_str))
    }
}
