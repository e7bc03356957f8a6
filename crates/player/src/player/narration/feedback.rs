//! Feedback on what has just happened: pulses, and the age of the caption.

use windtunnel_engine::kernel::EventId;
use windtunnel_engine::world::World;
use windtunnel_events::step_index::Hop;
use windtunnel_model::{Pulse, Stage};
use windtunnel_stage::parts::motion;

use crate::player::timeline::Timeline;

/// The duration of a pulse, in screen milliseconds.
const PULSE_MS: f64 = 650.0;
/// The age at which a pulse is drawn with reduced motion, as a fraction of its duration.
const REDUCED_MOTION_AGE: f64 = 0.35;

/// Feedback that ends by itself as screen time passes.
#[derive(Debug, Default)]
pub(crate) struct Feedback {
    /// Screen time, counted while ticking.
    screen_ms: f64,
    /// The pulsing events, and the screen time at which each pulse began.
    pulses: Vec<(EventId, f64)>,
    /// The position of the latest caption.
    caption_position: Option<u64>,
    /// The screen time since the latest caption appeared, in milliseconds.
    caption_ms: f64,
}

impl Feedback {
    /// Starts the pulses for the events of a hop.
    pub(crate) fn pulse(&mut self, timeline: &Timeline, hop: Hop) {
        // The pulses of earlier hops end.
        self.pulses.retain(|(event, _)| *event < hop.first);
        let items = timeline.index().items();
        let from = items.partition_point(|item| item.event < hop.first);
        let events: Vec<_> = items
            .iter()
            .skip(from)
            .take_while(|item| item.event < hop.end)
            .filter(|item| item.appearance.is_step(timeline.filter()))
            .map(|item| (item.event, self.screen_ms))
            .collect();
        self.pulses.extend(events);
    }

    /// Returns the newest pulse of each place. With reduced motion they stand still.
    pub(crate) fn pulses(&self, world: &World, stage: &Stage, reduced_motion: bool) -> Vec<Pulse> {
        let age = |started_ms: f64| {
            if reduced_motion {
                REDUCED_MOTION_AGE
            } else {
                ((self.screen_ms - started_ms) / PULSE_MS).clamp(0.0, 1.0)
            }
        };
        let mut shown: Vec<Pulse> = Vec::new();
        for (event, started_ms) in self.pulses.iter().rev() {
            let pulse = motion::pulse(world, stage, *event, age(*started_ms));
            // Under load, the older rings around the same server would only hide its neighbours.
            shown.extend(pulse.filter(|pulse| shown.iter().all(|newer| newer.at != pulse.at)));
        }
        shown
    }

    /// Returns whether something changes as screen time passes. With reduced motion, pulses stand still.
    pub(crate) fn is_active(&self, reduced_motion: bool) -> bool {
        !reduced_motion && !self.pulses.is_empty()
    }

    pub(crate) fn clear_pulses(&mut self) {
        self.pulses.clear();
    }

    /// Lets screen time pass.
    pub(crate) fn pass(&mut self, ms: f64) {
        self.screen_ms += ms;
        self.caption_ms += ms;
    }

    /// Returns the screen time since the caption appeared, in milliseconds.
    pub(crate) const fn caption_ms(&self) -> f64 {
        self.caption_ms
    }

    /// Restarts the caption's time if it is about another position than before.
    pub(crate) fn note_caption(&mut self, position: Option<u64>) {
        if position != self.caption_position {
            (self.caption_position, self.caption_ms) = (position, 0.0);
        }
    }

    /// Ends the pulses whose time is over.
    pub(crate) fn fade(&mut self) {
        let now = self.screen_ms;
        self.pulses.retain(|(_, started_ms)| now - started_ms < PULSE_MS);
    }
}
