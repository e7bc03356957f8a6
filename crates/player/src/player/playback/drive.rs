//! Connects the timeline, the lesson, the console and the presses to [`Drive`], which decides when to poll.

use windtunnel_console::{Drive, ScriptKind};
use windtunnel_engine::kernel::{EventId, Time};
use windtunnel_engine::world::World;
use windtunnel_events::step_index::Hop;

use super::Playback;
use crate::player::narration::recorder::Purpose;

impl Drive for Playback {
    /// The hop at the new position; `None` if nothing visible happens there.
    type Step = Option<Hop>;

    fn world(&self) -> &World {
        self.timeline.world()
    }

    fn next_at(&mut self) -> Option<Time> {
        self.timeline.next_at()
    }

    /// Also returns `None` while a worker has to reply first.
    fn step_world(&mut self) -> Option<Option<Hop>> {
        let first = EventId(self.timeline.world().sim().trace().len());
        let before = self.timeline.cursor();
        let is_new = self.timeline.at_head();
        if !self.timeline.advance() {
            return None;
        }
        if is_new {
            self.look_at_captions(first);
        } else if self.timeline.at_head() {
            self.update_wake_time();
        }
        let hop = self.timeline.exact_hop();
        if is_new || self.recorder.purpose == Purpose::Lookahead {
            // Events that are not shown may have a story too: a message has reached a majority, or a
            // mirror is up to date.
            let step = hop.unwrap_or_else(|| Hop::hidden(self.timeline.world(), first));
            self.record(before, step);
        }
        Some(hop)
    }

    fn idle_until(&mut self, at: Time) {
        self.timeline.idle_until(at);
    }

    fn apply_due(&mut self, kind: ScriptKind) -> bool {
        let inputs = match kind {
            ScriptKind::Lesson => self.lesson.poll(&mut self.timeline).unwrap_or_default(),
            // In the past, the branch already has the inputs.
            ScriptKind::Console | ScriptKind::Presses if !self.timeline.at_head() => Vec::new(),
            ScriptKind::Console => {
                let (console, world) = self.timeline.console_mut();
                let inputs = console.poll(world);
                self.wake_at = console.wakes_at(world);
                inputs
            }
            ScriptKind::Presses => self.presses.poll(&mut self.timeline),
        };
        let has_inputs = !inputs.is_empty();
        self.apply_inputs(inputs);
        has_inputs
    }

    fn wakes_at(&self, kind: ScriptKind) -> Option<Time> {
        match kind {
            ScriptKind::Lesson => self.lesson.wakes_at(&self.timeline),
            ScriptKind::Console | ScriptKind::Presses if !self.timeline.at_head() => None,
            ScriptKind::Console => self.wake_at,
            ScriptKind::Presses => self.presses.wakes_at(),
        }
    }

    fn awaits_condition(&self) -> bool {
        self.presses.awaits_condition()
    }

    fn after_presses(&mut self, has_applied_inputs: bool) {
        if self.playground.is_none() || !self.timeline.at_head() {
            return;
        }
        self.presses.take_snapshot(&self.timeline, has_applied_inputs);
        // After a pause, no summary tells of the rest of a press, so its last moment explains the failure.
        if self.recorder.summary().is_none()
            && self.timeline.last_failure().is_some_and(|it| it.is_at(self.timeline.cursor()))
        {
            self.flush_moments();
        }
    }
}
