//! The times in which a stream had no leader on a running server.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::kernel::{ProcId, Time};
use crate::world::World;

use super::HistoryPoint;
use super::messages::StreamKey;
use super::periods::{Longest, Period};
use super::subjects::Subjects;

/// The gaps between the leaders of all streams. The wait for a stream's first leader does not count.
#[derive(Debug, Clone, Default)]
pub(super) struct LeaderGaps {
    /// For each running server, the streams that it leads, in order.
    led: Arc<BTreeMap<ProcId, Vec<Arc<str>>>>,
    open: BTreeMap<StreamKey, Period>,
    ended: Longest,
}

impl LeaderGaps {
    /// Updates the streams that a server leads, after an event at that server.
    pub(super) fn read_server(&mut self, world: &World, subjects: &Subjects, process: ProcId) {
        let Some(server) = world.server(process) else { return };
        let is_up = world.is_up(process);
        let led_streams =
            || server.streams().filter(|(_, it)| is_up && it.leading).map(|(name, _)| name);
        if led_streams().eq(self.led.get(&process).into_iter().flatten()) {
            return;
        }
        let previously_led =
            Arc::make_mut(&mut self.led).insert(process, led_streams().cloned().collect());
        let jetstream = world.jetstream_of(process);
        let key = |name: &Arc<str>| StreamKey { jetstream, name: Arc::clone(name) };
        for name in led_streams() {
            self.end(&key(name), world.now());
        }
        for stream in previously_led.iter().flatten().map(key) {
            if subjects.has(&stream) && !self.is_led(world, &stream) {
                let gap = Period::begin(stream.name.clone(), HistoryPoint::now(world));
                self.open.entry(stream).or_insert(Period { jetstream: Some(jetstream), ..gap });
            }
        }
    }

    fn is_led(&self, world: &World, stream: &StreamKey) -> bool {
        self.led.iter().any(|(server, names)| {
            names.contains(&stream.name) && world.jetstream_of(*server) == stream.jetstream
        })
    }

    /// Ends the gap of a stream that has got a leader, or is deleted.
    pub(super) fn end(&mut self, stream: &StreamKey, now: Time) {
        if let Some(gap) = self.open.remove(stream).filter(|gap| gap.from.at < now) {
            self.ended.add(Period { to: now, is_over: true, ..gap });
        }
    }

    /// Returns the longest gaps, longest first, including those that still last.
    pub(super) fn longest(&self, now: Time) -> Vec<Period> {
        self.ended.with(self.open.values().map(|gap| Period { to: now, ..gap.clone() }))
    }
}
