//! The general change: it sets one field of a stream's, bucket's or consumer's configuration, wherever the
//! run creates or updates that. The rules between fields are those of `jetstream`.

use std::collections::BTreeSet;

use serde_json::{Value as Json, json};
use windtunnel_engine::client::user_program::ProgramInput;
use windtunnel_engine::client::user_program::protocol::EffectKind;
use windtunnel_engine::world::{Input, World};
use windtunnel_settings::{bucket, consumer, stream};

use super::configs::{
    Config, Configured, Owner, RecordedConfig, for_each_config, recorded_configs,
};
use super::kind::{Field, Visitor};
use super::outline::Outline;
use super::plan::Plan;
use super::value::{Value, ValueType};
use crate::run::RecordedRun;

// The fields that have rules between them. A pattern can name only a constant.
const ACK_POLICY: &str = consumer::ACK_POLICY.field;
const ACK_WAIT: &str = consumer::ACK_WAIT.field;
const BACKOFF: &str = consumer::BACKOFF.field;
const DELIVER_POLICY: &str = consumer::DELIVER_POLICY.field;
const DISCARD: &str = stream::DISCARD.field;
const DUPLICATE_WINDOW: &str = stream::DUPLICATE_WINDOW.field;
const FILTER_SUBJECT: &str = consumer::FILTER_SUBJECT.field;
const FILTER_SUBJECTS: &str = consumer::FILTER_SUBJECTS.field;
const MAX_ACK_PENDING: &str = consumer::MAX_ACK_PENDING.field;
const MAX_AGE: &str = stream::MAX_AGE.field;
const MAX_BYTES: &str = stream::MAX_BYTES.field;
const MAX_DELIVER: &str = consumer::MAX_DELIVER.field;
const MAX_MSGS: &str = stream::MAX_MSGS.field;
const MIRROR: &str = stream::MIRROR.field;
const SOURCES: &str = stream::SOURCES.field;

/// The target of a change of a configuration: a stream, or one of its consumers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ConfigTarget<'a> {
    /// The name of a cluster of its JetStream.
    pub cluster: &'a str,
    /// The name of the stream.
    pub stream: &'a str,
    /// The name of the consumer, if it is one.
    pub consumer: Option<&'a str>,
}

impl<'a> ConfigTarget<'a> {
    /// Reads `cluster/STREAM` or `cluster/STREAM/consumer`.
    pub fn parse(text: &'a str) -> Option<Self> {
        let mut names = text.split('/');
        Some(Self { cluster: names.next()?, stream: names.next()?, consumer: names.next() })
    }
}

/// Returns a stream or consumer in words, without the cluster if the run has only one.
pub(super) fn subject(outline: &Outline<'_>, target: &str) -> String {
    let Some(ConfigTarget { cluster, stream, consumer }) = ConfigTarget::parse(target) else {
        return String::new();
    };
    let name = match consumer {
        Some(consumer) => format!("{consumer} of {stream}"),
        None => stream.to_owned(),
    };
    if outline.regions.clusters.len() == 1 { name } else { format!("{name} in {cluster}") }
}

impl Field {
    /// Passes each configuration that has this field to the visitor, and stores any new value.
    pub(super) fn visit(&self, value_type: &ValueType, plan: &mut Plan, visitor: &mut Visitor<'_>) {
        if visitor.is_read_only() {
            for RecordedConfig { owner, target, config } in recorded_configs(plan) {
                if self.owners.contains(owner) && !self.is_overridden(config, *owner) {
                    visitor.visit_value(target, None, &self.read(value_type, config));
                }
            }
            return;
        }
        for_each_config(plan, |place, config| {
            if !self.owners.contains(&place.owner) {
                return;
            }
            let current = self.read(value_type, config);
            if let Some(value) = visitor.visit_value(place.target, place.action, &current) {
                self.write(value_type, value, config);
                self.adjust_others(config);
            }
        });
    }

    /// Returns the value that a target has in a world; none if it is missing, or has no such field.
    pub(super) fn value_in(
        &self,
        value_type: &ValueType,
        world: &World,
        target: ConfigTarget<'_>,
    ) -> Option<Value> {
        let cluster = world.cluster_id(target.cluster)?;
        let (owner, config) = match target.consumer {
            Some(name) => {
                (Owner::Consumer, json!(world.consumer(cluster, target.stream, name)?.config()?))
            }
            None => (
                Owner::from_stream_name(target.stream),
                json!(world.stream(cluster, target.stream)?.config()?),
            ),
        };
        let config = config.as_object()?;
        if !self.owners.contains(&owner) || self.is_overridden(config, owner) {
            return None;
        }
        Some(self.read(value_type, config))
    }

    fn read(&self, value_type: &ValueType, config: &Config) -> Value {
        let items =
            || config.get(self.setting.field).and_then(Json::as_array).into_iter().flatten();
        match (value_type, config.get(self.setting.field)) {
            (ValueType::Choice(_), Some(Json::String(word))) => {
                value_type.parse(word).unwrap_or_else(|| Value::Text(word.clone()))
            }
            // A worker has the sequence in the place of the deliver policy.
            (ValueType::Choice(_), Some(Json::Number(_))) => {
                Value::Text("by_start_sequence".to_owned())
            }
            (ValueType::Delays, _) => Value::Delays(items().filter_map(Json::as_u64).collect()),
            (ValueType::Subjects, _) => {
                let subjects = items().chain(config.get(FILTER_SUBJECT)).filter_map(Json::as_str);
                Value::Text(subjects.collect::<Vec<_>>().join(" "))
            }
            _ => Value::Number(
                positive(config, self.setting.field).unwrap_or_else(|| self.default_in(config)),
            ),
        }
    }

    fn default_in(&self, config: &Config) -> u64 {
        let default = self.setting.default.number().unsigned_abs();
        match self.setting.field {
            DUPLICATE_WINDOW if is_set(config, MIRROR) || is_set(config, SOURCES) => 0,
            DUPLICATE_WINDOW => positive(config, MAX_AGE).unwrap_or(u64::MAX).min(default),
            MAX_ACK_PENDING if config.get(MAX_ACK_PENDING) == Some(&json!(-1)) => 0,
            // A client gives a bucket its history. A stream without one has no limit.
            _ if *self.setting == bucket::HISTORY => 0,
            _ => default,
        }
    }

    fn write(&self, value_type: &ValueType, value: &Value, config: &mut Config) {
        let json = match (value_type, value) {
            (ValueType::Choice(_), _) => json!(value_type.format(value)),
            (_, Value::Number(0)) => {
                config.remove(self.setting.field);
                return;
            }
            (_, Value::Text(subjects)) => json!(subjects.split_whitespace().collect::<Vec<_>>()),
            _ => json!(value),
        };
        config.insert(self.setting.field.to_owned(), json);
    }

    /// Changes the fields that would contradict the new value of this one.
    fn adjust_others(&self, config: &mut Config) {
        match self.setting.field {
            MAX_AGE => {
                if let Some(age) = positive(config, MAX_AGE)
                    && positive(config, DUPLICATE_WINDOW).is_some_and(|window| window > age)
                {
                    config.insert(DUPLICATE_WINDOW.to_owned(), json!(age));
                }
            }
            DELIVER_POLICY => config.retain(|key, _| !key.starts_with("opt_start_")),
            FILTER_SUBJECTS => _ = config.remove(FILTER_SUBJECT),
            ACK_POLICY if has_no_acks(config) => _ = config.remove(MAX_ACK_PENDING),
            _ => {}
        }
    }

    /// Returns whether other fields leave this one without any effect.
    fn is_overridden(&self, config: &Config, owner: Owner) -> bool {
        let expects_no_acks = owner == Owner::Consumer && has_no_acks(config);
        match self.setting.field {
            ACK_WAIT => expects_no_acks || is_set(config, BACKOFF),
            BACKOFF | MAX_DELIVER | MAX_ACK_PENDING => expects_no_acks,
            DISCARD => positive(config, MAX_MSGS).or_else(|| positive(config, MAX_BYTES)).is_none(),
            DUPLICATE_WINDOW => is_set(config, MIRROR),
            _ => false,
        }
    }
}

fn positive(config: &Config, key: &str) -> Option<u64> {
    config.get(key)?.as_u64().filter(|number| *number > 0)
}

/// Returns whether a field has an object, or a list that is not empty.
fn is_set(config: &Config, key: &str) -> bool {
    config
        .get(key)
        .is_some_and(|it| it.is_object() || it.as_array().is_some_and(|list| !list.is_empty()))
}

fn has_no_acks(config: &Config) -> bool {
    config.get(ACK_POLICY).is_none_or(|policy| policy == "none")
}

impl RecordedRun {
    /// Returns the streams and consumers that its programs create or update, as `STREAM` or
    /// `STREAM/consumer`. A change cannot reach into their code.
    pub fn configured_by_programs(&self) -> BTreeSet<String> {
        let mut paths = BTreeSet::new();
        for logged in &self.inputs {
            let Input::Program { does: ProgramInput::Reply(reply), .. } = &logged.input else {
                continue;
            };
            for effect in &reply.effects {
                if let EffectKind::Bytes { bytes, .. } = &effect.kind {
                    paths.extend(bytes.split(|byte| *byte == b'\n').filter_map(configured_by_line));
                }
            }
        }
        paths
    }
}

/// Returns the stream or consumer that a line of the client protocol configures.
fn configured_by_line(line: &[u8]) -> Option<String> {
    let rest = line.strip_prefix(b"PUB $JS").or_else(|| line.strip_prefix(b"HPUB $JS"))?;
    let subject = std::str::from_utf8(rest).ok()?.split(' ').next()?;
    Configured::from_endpoint(subject.split_once(".API.")?.1)?.path()
}

#[cfg(test)]
mod tests {
    use super::configured_by_line;

    #[test]
    fn finds_what_the_request_of_a_program_configures() {
        for (line, path) in [
            ("PUB $JS.API.STREAM.UPDATE.ORDERS _INBOX.a 80\r", Some("ORDERS")),
            ("PUB $JS.eu.API.CONSUMER.CREATE.S.mail.orders.> _INBOX.a 9\r", Some("S/mail")),
            ("HPUB $JS.API.CONSUMER.DURABLE.CREATE.S.mail _INBOX.a 9 9\r", Some("S/mail")),
            ("PUB $JS.API.STREAM.INFO.ORDERS _INBOX.a 0\r", None),
        ] {
            assert_eq!(configured_by_line(line.as_bytes()).as_deref(), path, "{line}");
        }
    }
}
