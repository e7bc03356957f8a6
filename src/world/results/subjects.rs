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
        let subject = match subject.strip_prefix("$JS.") {
            // A bucket in another domain is written through that domain's API.
            Some(rest) => Some(rest.split_once(".API.")?.1).filter(|own| own.starts_with('$'))?,
            None if subject.starts_with("_INBOX.") || subject.starts_with("$SYS.") => return None,
            None => subject,
        };
        let taking = self
            .0
            .iter()
            .filter(|(_, config)| config.subjects.iter().any(|own| matches(own, subject)));
        taking
            .min_by_key(|((other, _), _)| *other != cluster)
            .map(|((_, name), config)| (name, &**config))
    }
}
