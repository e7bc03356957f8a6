//! Outages, as publishers feel them: from the first publish that a stream does not answer to its next answer.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::kernel::{Span, Time};

use super::Moment;

/// A publisher that pauses for longer than this has stopped trying, so the outage ends with its last failure.
pub(super) const PAUSE: Span = Span::secs(10);
/// The number of outages that are kept.
const LONGEST: usize = 20;

/// A client and the stream that it publishes to.
pub(super) type Publisher = (Arc<str>, Arc<str>);

/// A time in which a client published to a stream in vain.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Outage {
    /// The name of the publisher that waited.
    pub client: Arc<str>,
    /// The name of the stream that did not answer.
    pub stream: Arc<str>,
    /// The first publish that failed, or had to wait for a connection.
    pub from: Moment,
    /// The time of the next answer, or else of the last failure.
    pub to: Time,
    /// True if an answer ended it. Otherwise the client has not found out how long it lasts.
    pub is_over: bool,
}

/// The outages of a run.
#[derive(Debug, Clone, Default)]
pub(super) struct Outages {
    open: BTreeMap<Publisher, Outage>,
    last_answers: BTreeMap<Publisher, Time>,
    ended: Arc<Vec<Outage>>,
}

impl Outage {
    /// Returns the virtual time from its beginning to its end.
    pub const fn length(&self) -> Span {
        self.to.since(self.from.at)
    }
}

impl Outages {
    /// Records that a publish got no answer from its stream.
    pub(super) fn failed(&mut self, publisher: Publisher, sent: Moment, now: Time) {
        if self.last_answers.get(&publisher).is_some_and(|answered| *answered > sent.at) {
            return;
        }
        match self.open.get_mut(&publisher) {
            // A later publish can fail first: "no responders" comes sooner than a timeout.
            Some(outage) if sent.at <= outage.to + PAUSE => {
                outage.from = outage.from.min(sent);
                outage.to = now;
            }
            _ => {
                let (client, stream) = publisher.clone();
                let outage = Outage { client, stream, from: sent, to: now, is_over: false };
                let before = self.open.insert(publisher, outage);
                self.end(before);
            }
        }
    }

    /// Records that a stream has answered a publish, with an ack or an error.
    pub(super) fn answered(&mut self, publisher: Publisher, sent: Time, now: Time) {
        let mut outage = self.open.remove(&publisher);
        if let Some(outage) = outage.as_mut().filter(|outage| sent <= outage.to + PAUSE) {
            outage.to = now;
            outage.is_over = true;
        }
        self.end(outage);
        self.last_answers.insert(publisher, now);
    }

    fn end(&mut self, outage: Option<Outage>) {
        if let Some(outage) = outage {
            self.ended = Arc::new(longest(self.ended.iter().chain([&outage])));
        }
    }

    /// Returns the longest outages, longest first, including those that still last.
    pub(super) fn longest(&self) -> Vec<Outage> {
        longest(self.ended.iter().chain(self.open.values()))
    }
}

fn longest<'a>(outages: impl Iterator<Item = &'a Outage>) -> Vec<Outage> {
    let mut all: Vec<Outage> = outages.cloned().collect();
    all.sort_by_key(|outage| std::cmp::Reverse(outage.length()));
    all.truncate(LONGEST);
    all
}
