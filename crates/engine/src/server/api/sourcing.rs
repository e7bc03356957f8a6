//! Consumers that serve mirrors and sources.
//!
//! The leader of the origin answers the request for such a consumer itself. With limits retention, the
//! consumer lives in this server's memory, and the API does not show it. With the other retentions, it
//! becomes a normal consumer: durable, replicated, and it waits until the other stream confirms what it has
//! stored.

use std::sync::Arc;

use crate::jetstream::consumer::{AdmissionContext, Consumer, admit};
use crate::kernel::Rng;
use crate::nats::api::{AckPolicy, ConsumerConfig, ConsumerCreateRequest, Retention};
use crate::server::hosted::{Effect, HostedConsumer};
use crate::server::meta::MetaCommand;

use super::consumers::GENERATED_NAME_LEN;
use super::{Call, Result};

impl Call<'_> {
    /// Creates a consumer for a mirror or a source.
    pub(super) fn create_sourcing(
        &self,
        rng: &mut Rng,
        stream: &str,
        name: &str,
        mut request: ConsumerCreateRequest,
    ) -> Result {
        let context = AdmissionContext {
            stream: self.stream(stream)?.stream.config(),
            existing: None,
            others: &[],
            is_bound: false,
            max_consumers: -1,
        };
        if context.stream.retention != Retention::Limits {
            let config = acknowledging_config(request.config, name);
            return self.create_acknowledging(rng, config, context);
        }
        let hidden = self.stream(stream)?.consumers.values().filter(|hosted| hosted.is_hidden());
        self.cluster.check_room_for_consumers(hidden.count() + 1)?;
        let name: Arc<str> = if name.is_empty() {
            rng.base62(GENERATED_NAME_LEN).into()
        } else {
            format!("{name}-{}", rng.base62(GENERATED_NAME_LEN)).into()
        };
        request.config.name = name.to_string();
        let config = admit(request, context)?;
        let consumer = Consumer::new(stream.into(), name, config.into(), self.now);
        let mut hosted = HostedConsumer::new(consumer, None);
        hosted.created_for = Some(self.requester.clone());
        Ok(vec![Effect::HostConsumer(Box::new(hosted))])
    }

    /// Creates the durable consumer for an origin with interest or work queue retention. If it exists, only
    /// its deliver subject and its filters change.
    fn create_acknowledging(
        &self,
        rng: &mut Rng,
        config: ConsumerConfig,
        context: AdmissionContext<'_>,
    ) -> Result {
        let stream: Arc<str> = context.stream.name.as_str().into();
        let consumer: Arc<str> = config.name.as_str().into();
        let request = ConsumerCreateRequest { config, ..ConsumerCreateRequest::default() };
        let config = admit(request, context)?;
        let assignment = self.assignment(&stream)?;
        let requester = self.requester.clone();
        let command = if let Some(known) = assignment.consumers.get(&consumer) {
            let moved = None;
            let pause = false;
            let old = ConsumerConfig::clone(&known.config);
            let ConsumerConfig { deliver_subject, filter_subject, filter_subjects, .. } = config;
            let config =
                ConsumerConfig { deliver_subject, filter_subject, filter_subjects, ..old }.into();
            MetaCommand::UpdateConsumer { stream, consumer, config, moved, pause, requester }
        } else {
            let (assignment, preferred) = self.place_consumer(rng, config, assignment)?;
            MetaCommand::CreateConsumer { stream, consumer, assignment, preferred, requester }
        };
        Ok(vec![Effect::ForwardMeta(command)])
    }
}

/// Returns the configuration of the consumer for an origin where acknowledged messages are removed.
fn acknowledging_config(wanted: ConsumerConfig, name: &str) -> ConsumerConfig {
    ConsumerConfig {
        name: name.to_owned(),
        durable_name: name.to_owned(),
        direct: false,
        ack_policy: AckPolicy::FlowControl,
        ack_wait: 0,
        max_deliver: -1,
        inactive_threshold: 0,
        ..wanted
    }
}
