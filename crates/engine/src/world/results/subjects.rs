//! The subjects that streams take. A message on one of them is a publish to that stream; others are plain
//! messages and requests, which the results leave out.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::nats::api::StreamConfig;
use crate::nats::subject::matches;

use super::messages::StreamKey;

/// The streams that were created and not deleted, even if their servers are down or have lost them.
#[derive(Debug, Clone, Default)]
pub(super) struct Subjects(Arc<BTreeMap<StreamKey, Arc<StreamConfig>>>);

impl Subjects {
    /// Records the configuration of a stream; `None` if it is deleted.
    pub(super) fn set(&mut self, stream: StreamKey, config: Option<&Arc<StreamConfig>>) {
        let streams = Arc::make_mut(&mut self.0);
        match config {
            Some(config) => streams.insert(stream, Arc::clone(config)),
            None => streams.remove(&stream),
        };
    }

    /// Returns the stream that a subject belongs to; the one in this cluster if there are several.
    pub(super) fn stream_for(
        &self,
        cluster: usize,
        subject: &str,
    ) -> Option<(&Arc<str>, &StreamConfig)> {
        let nearest = self
            .streams_matching(subject)
            .min_by_key(|(StreamKey { jetstream: other, .. }, _)| *other != cluster);
        nearest.map(|(StreamKey { name, .. }, config)| (name, &**config))
    }

    /// Returns whether the streams of several clusters take a subject.
    pub(super) fn is_shared(&self, subject: &str) -> bool {
        self.streams_matching(subject).nth(1).is_some()
    }

    /// Returns the streams that take a subject.
    fn streams_matching(
        &self,
        subject: &str,
    ) -> impl Iterator<Item = (&StreamKey, &Arc<StreamConfig>)> {
        let subject = match subject.strip_prefix("$JS.") {
            // A bucket in another domain is written through that domain's API.
            Some(rest) => {
                rest.split_once(".API.").map(|(_, own)| own).filter(|own| own.starts_with('$'))
            }
            None if subject.starts_with("_INBOX.") || subject.starts_with("$SYS.") => None,
            None => Some(subject),
        };
        self.0.iter().filter(move |(_, config)| {
            subject.is_some_and(|subject| config.subjects.iter().any(|own| matches(own, subject)))
        })
    }
}
