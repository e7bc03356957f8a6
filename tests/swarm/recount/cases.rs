//! The harm and the ambiguous situations that recounted runs have reached. To agree on zero proves little.

use std::collections::{BTreeMap, BTreeSet};

use windtunnel_engine::world::results::Count;
use windtunnel_testing::seeds::are_default;

use super::verdicts::Verdict;
use super::{Bounds, Recount, outages};

/// A situation in which a count is easily wrong.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Case {
    /// Streams of one name have stored messages in two regions.
    StreamNameInTwoRegions,
    /// Consumers of one name, in streams of one name, have delivered messages in two regions.
    ConsumerNameInTwoRegions,
    /// A stream has stored messages before and after it was created again.
    StreamCreatedAgain,
    /// A consumer has delivered messages before and after it was created again in the same stream.
    ConsumerCreatedAgain,
    /// Messages to one stream have the same ID, and other payloads.
    IdOfOtherPayload,
    /// Messages to one stream have the same ID and payload, and other subjects.
    IdOfOtherSubject,
    /// Streams of one name in two regions have got messages with the same ID.
    IdInTwoRegions,
    /// A message was published again with its ID after its stream was created again.
    IdInLaterStream,
    /// A client's publishes have failed for a time.
    Outage,
}

/// The sums of the recounts of one or more runs.
#[derive(Default)]
pub(crate) struct Coverage {
    counts: BTreeMap<Count, Bounds>,
    cases: BTreeSet<Case>,
}

fn has_pair<T>(items: &[T], is_wanted: impl Fn(&T, &T) -> bool) -> bool {
    items.iter().any(|a| items.iter().any(|b| is_wanted(a, b)))
}

impl Recount {
    pub(crate) fn has_reached(&self, case: Case) -> bool {
        let streams = &self.assets.streams;
        let are_namesakes =
            |a: usize, b: usize| a != b && streams[a].config.name == streams[b].config.name;
        let are_in_two_regions =
            |a, b| are_namesakes(a, b) && streams[a].jetstream != streams[b].jetstream;
        let is_created_again = |a, b| are_namesakes(a, b) && !are_in_two_regions(a, b);
        let with_ids: Vec<_> =
            self.publishes.messages.iter().filter(|it| it.id.is_some()).collect();
        match case {
            Case::StreamNameInTwoRegions => {
                has_pair(&self.journal.entries, |a, b| are_in_two_regions(a.stream, b.stream))
            }
            Case::ConsumerNameInTwoRegions => has_pair(&self.steps, |a, b| {
                a.delivery.consumer == b.delivery.consumer && are_in_two_regions(a.stream, b.stream)
            }),
            Case::StreamCreatedAgain => {
                has_pair(&self.journal.entries, |a, b| is_created_again(a.stream, b.stream))
            }
            Case::ConsumerCreatedAgain => self.assets.consumers.iter().any(|consumer| {
                let steps = self.steps.iter().filter(|it| it.stream == consumer.stream);
                let mut steps = steps.filter(|it| *it.delivery.consumer == consumer.name);
                let created = consumer.creation.requested;
                steps.next().is_some_and(|it| it.event < created)
                    && steps.any(|it| it.event > created)
            }),
            Case::IdOfOtherPayload => has_pair(&with_ids, |a, b| {
                (&a.id, a.stream) == (&b.id, b.stream) && a.payload != b.payload
            }),
            Case::IdOfOtherSubject => has_pair(&with_ids, |a, b| {
                (&a.id, a.stream, &a.payload) == (&b.id, b.stream, &b.payload)
                    && a.subject != b.subject
            }),
            Case::IdInTwoRegions => has_pair(&with_ids, |a, b| {
                a.id == b.id
                    && a.stream.zip(b.stream).is_some_and(|(a, b)| are_in_two_regions(a, b))
            }),
            Case::IdInLaterStream => has_pair(&with_ids, |a, b| {
                (&a.id, &a.subject, &a.payload) == (&b.id, &b.subject, &b.payload)
                    && a.stream != b.stream
            }),
            Case::Outage => outages::has_outage(&self.settled),
        }
    }

    /// Returns the sums of this run, with those of these cases that it has reached.
    pub(crate) fn coverage(&self, cases: &[Case]) -> Coverage {
        let mut coverage = Coverage::default();
        for fate in self.fates() {
            for count in Count::ALL {
                let verdict = fate.verdict(count);
                if verdict != Verdict::No {
                    coverage.counts.entry(count).or_default().add(verdict);
                }
            }
        }
        coverage.cases.extend(cases.iter().filter(|it| self.has_reached(**it)));
        coverage
    }
}

impl Coverage {
    /// Checks that the runs of the default seeds have had each of these counts and cases.
    pub(crate) fn assert_reached(runs: &[Self], counts: &[Count], cases: &[Case]) {
        let mut sums: BTreeMap<Count, Bounds> = BTreeMap::new();
        for (count, bounds) in runs.iter().flat_map(|run| &run.counts) {
            let sum = sums.entry(*count).or_default();
            sum.min += bounds.min;
            sum.max += bounds.max;
        }
        eprintln!("{} runs recounted: {sums:?}", runs.len());
        if !are_default() {
            return;
        }
        for count in counts {
            assert!(sums.get(count).is_some_and(|sum| sum.min > 0), "no message was {count:?}");
        }
        for case in cases {
            assert!(runs.iter().any(|run| run.cases.contains(case)), "no run has reached {case:?}");
        }
    }
}
