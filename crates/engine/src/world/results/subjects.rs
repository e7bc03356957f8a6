//! The subjects that streams take. A message on one of them is a publish to that stream; others are plain
//! messages and requests, which the results leave out unless a built-in application waits for their ack.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::nats::api::StreamConfig;
use crate::nats::subject::matches;
use crate::world::JetStreamId;

use super::messages::StreamKey;

type Configs = Arc<BTreeMap<StreamKey, Arc<StreamConfig>>>;

/// The subjects of all streams.
#[derive(Debug, Clone, Default)]
pub(super) struct Subjects {
    /// The streams that were created and not deleted, even if their servers are down or have lost them.
    current: Configs,
    /// Their configurations before their subjects last changed, and those of deleted streams.
    former: Configs,
}

impl Subjects {
    /// Records the configuration of a stream; `None` if it is deleted.
    pub(super) fn set(&mut self, stream: StreamKey, config: Option<&Arc<StreamConfig>>) {
        let streams = Arc::make_mut(&mut self.current);
        let before = match config {
            Some(config) => streams.insert(stream.clone(), Arc::clone(config)),
            None => streams.remove(&stream),
        };
        if let Some(before) =
            before.filter(|old| config.is_none_or(|new| new.subjects != old.subjects))
        {
            Arc::make_mut(&mut self.former).insert(stream, before);
        }
    }

    /// Returns whether a stream was created and not deleted.
    pub(super) fn has(&self, stream: &StreamKey) -> bool {
        self.current.contains_key(stream)
    }

    /// Returns whether a stream of this name takes publishes, in any JetStream.
    pub(super) fn is_taken_by(&self, name: &str) -> bool {
        self.current.iter().any(|(key, config)| *key.name == *name && !config.subjects.is_empty())
    }

    /// Returns the name of the stream that a JetStream publish is meant for: the one that takes its subject,
    /// or else one that took it. It is empty if there is none.
    pub(super) fn meant_stream(&self, jetstream: JetStreamId, subject: &str) -> Arc<str> {
        let found = nearest(&self.current, jetstream, subject)
            .or_else(|| nearest(&self.former, jetstream, subject));
        found.map(|(name, _)| Arc::clone(name)).unwrap_or_default()
    }

    /// Returns the stream that a subject belongs to; the one in this JetStream if there are several.
    pub(super) fn stream_for(
        &self,
        jetstream: JetStreamId,
        subject: &str,
    ) -> Option<(&Arc<str>, &StreamConfig)> {
        nearest(&self.current, jetstream, subject)
    }

    /// Returns whether the streams of several clusters take a subject.
    pub(super) fn is_shared(&self, subject: &str) -> bool {
        streams_matching(&self.current, subject).nth(1).is_some()
    }
}

fn nearest<'a>(
    streams: &'a Configs,
    jetstream: JetStreamId,
    subject: &str,
) -> Option<(&'a Arc<str>, &'a StreamConfig)> {
    let nearest =
        streams_matching(streams, subject).min_by_key(|(key, _)| key.jetstream != jetstream);
    nearest.map(|(key, config)| (&key.name, &**config))
}

/// Returns the streams that take a subject.
fn streams_matching<'a>(
    streams: &'a Configs,
    subject: &str,
) -> impl Iterator<Item = (&'a StreamKey, &'a Arc<StreamConfig>)> {
    let subject = match subject.strip_prefix("$JS.") {
        // A bucket in another domain is written through that domain's API.
        Some(rest) => {
            rest.split_once(".API.").map(|(_, own)| own).filter(|own| own.starts_with('$'))
        }
        None if subject.starts_with("_INBOX.") || subject.starts_with("$SYS.") => None,
        None => Some(subject),
    };
    streams.iter().filter(move |(_, config)| {
        subject.is_some_and(|subject| config.subjects.iter().any(|own| matches(own, subject)))
    })
}
