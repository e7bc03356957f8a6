//! Looking ahead: the effects of an action are run at once, up to the next decision of the user, then
//! shown as [`Highlights`]. So the user does not wait for heartbeats, and the highlights can be chosen by the
//! outcome.
//!
//! Events that were run ahead and not shown yet are provisional: an action in the middle of the highlights
//! replaces them.

use std::collections::BTreeSet;

use crate::client;
use crate::kernel::{EventId, EventKind, Span};
use crate::view::base::names::Names;
use crate::view::caption::Story;
use crate::view::query::causes::causes;
use crate::world::{Input, World};

use super::highlights::{Cursor, Highlights, Moment, Timing};
use super::idle::{is_idle, is_spreading};
use super::playback::Playback;
use super::timeline::Timeline;

/// The most engine steps per tick.
const SLICE: u32 = 1_500;
/// The longest time a lesson is run until it waits for the user.
const LESSON_LIMIT: Span = Span::secs(600);
/// The longest time an awaited command is run at once.
const COMMAND_LIMIT: Span = Span::secs(300);
/// The longest time for things to come to rest after an action, if nothing else is awaited.
const IDLE_LIMIT: Span = Span::secs(60);
/// The time after which the user can act at the first lull, if things never come to rest.
const LULL_AFTER: Span = Span::secs(5);
/// The least weight of a story that matters after a call although it does not follow from an input.
const MATTERS: u8 = 60;
/// The number of steps between two checks whether things have come to rest.
const CHECK_EVERY: u32 = 16;

/// The reason for looking ahead, which decides where it stops.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Until {
    /// The lesson waits for the user.
    LessonWaits,
    /// The same, or everything is at rest.
    Idle,
    /// The typed line has its answer.
    Answer,
    /// As [`Self::Idle`], to show the effects of an action, and not only that time passes.
    Effects,
    /// The next milestone.
    Milestone,
}

impl Until {
    /// Returns the number of moments shown.
    const fn moments(self) -> usize {
        match self {
            Self::LessonWaits | Self::Idle | Self::Effects => 5,
            Self::Answer | Self::Milestone => 2,
        }
    }
}

/// The result of looking ahead.
#[derive(Debug)]
pub(super) enum Outcome {
    /// These highlights lead from its start to the cursor.
    Highlights(Highlights),
    /// No milestone came; the cursor is at the start again.
    Nothing,
    /// The lesson failed in the learner's world, and goes on in that of the reference run. `in_task`: the
    /// open task must be done there.
    SwitchedWorld { in_task: bool },
}

/// A lookahead under way.
#[derive(Debug)]
pub(super) struct Lookahead {
    until: Until,
    from: Cursor,
    /// The length of the lesson's log before the action.
    log_len: usize,
    steps: u32,
    /// A moment after [`LULL_AFTER`] with no open operation and nothing in flight: the first one at which the
    /// most streams have a leader, with their number.
    lull: Option<(Cursor, usize)>,
}

impl Lookahead {
    /// Creates a lookahead for a playback that records moments (see [`Playback::start_recording`]).
    pub(super) const fn new(until: Until, from: Cursor, log_len: usize) -> Self {
        Self { until, from, log_len, steps: 0, lull: None }
    }

    pub(super) const fn until(&self) -> Until {
        self.until
    }

    /// Runs one slice. Returns true if it has come to where it stops.
    pub(super) fn run_slice(&mut self, playback: &mut Playback) -> bool {
        for _ in 0..SLICE {
            if self.is_far_enough(playback) || !playback.advance_or_wake() {
                return true;
            }
            self.steps += 1;
        }
        false
    }

    /// Ends the recording, and discards the events that are not worth showing.
    pub(super) fn finish(self, playback: &mut Playback) -> Outcome {
        let moments = playback.stop_recording();
        if let Some((lull, _)) = self.lull
            && playback.timeline().world().now() > self.from.at + IDLE_LIMIT
            && !playback.lesson().waits_for_reader(playback.timeline())
        {
            // It never comes to rest: let the user act at the first lull.
            playback.discard_after(lull);
        }
        if self.until == Until::Milestone && !self.is_at_milestone(playback.timeline()) {
            // Nothing that matters happens any more: no time is lost with it.
            playback.discard_after(self.from);
            return Outcome::Nothing;
        }
        match playback.switch_world_if_diverged(self.log_len, self.from) {
            Some(in_task) => Outcome::SwitchedWorld { in_task },
            None => Outcome::Highlights(self.highlights(playback, moments)),
        }
    }

    fn is_far_enough(&mut self, playback: &mut Playback) -> bool {
        let (timeline, lesson) = (playback.timeline(), playback.lesson());
        let (from, now) = (self.from.at, timeline.world().now());
        if !timeline.at_head() {
            return false;
        }
        if self.until == Until::Milestone && self.is_at_milestone(timeline) {
            return true;
        }
        if timeline.console().is_running(timeline.world()) {
            return now > from + COMMAND_LIMIT;
        }
        let answered = self.until == Until::Answer && !is_sending(timeline);
        if answered || lesson.waits_for_reader(timeline) || lesson.has_failed_since(self.log_len) {
            return true;
        }
        if lesson.waits_for_engine(timeline) {
            return now > from + LESSON_LIMIT;
        }
        let goes_on = lesson.log_len() > self.log_len;
        if (self.until == Until::LessonWaits || goes_on) && lesson.is_on_branch(timeline) {
            return true;
        }
        if !self.steps.is_multiple_of(CHECK_EVERY) {
            return false;
        }
        let lull = !is_busy(timeline.world()) && !playback.has_flights();
        let timeline = playback.timeline();
        if lull && is_idle(timeline.world(), timeline.filter()) {
            return true;
        }
        if self.until == Until::Milestone {
            return now > from + LESSON_LIMIT;
        }
        if lull && now > from + LULL_AFTER {
            let streams = timeline.world().streams();
            let led = streams.iter().filter(|stream| stream.leader().is_some()).count();
            if self.lull.is_none_or(|(_, before)| led > before) {
                self.lull = Some((timeline.cursor(), led));
            }
        }
        now > from + IDLE_LIMIT
    }

    /// Returns whether the cursor is at a milestone after the start.
    fn is_at_milestone(&self, timeline: &Timeline) -> bool {
        let here = timeline.world().position();
        here > self.from.position
            && timeline.hop().is_some_and(|hop| hop.milestone && hop.position == here)
    }

    /// Returns the highlights of these moments, which end at the cursor.
    fn highlights(&self, playback: &Playback, mut moments: Vec<Moment>) -> Highlights {
        let timeline = playback.timeline();
        let (from, to, most) = (self.from, timeline.cursor(), self.until.moments());
        moments.retain(|moment| moment.hop.position <= to.position);
        if playback.lesson().is_active() {
            // After a call, what happens by itself would only replace its caption. After a fault, it is the
            // effect.
            let last = timeline.inputs().last();
            if self.until == Until::Effects
                && last.is_some_and(|last| matches!(last.input, Input::Call { .. }))
            {
                let matters = |story: &Story| matters(timeline.world(), story);
                moments.retain(|one| one.wanted || one.story.as_ref().is_some_and(matters));
            }
            return Highlights::new(
                from,
                to,
                Highlights::pick(moments, most),
                Timing::reading(most),
            );
        }
        if self.until == Until::Milestone {
            keep_causes(timeline.world(), &mut moments);
        }
        // Outside of lessons all steps are shown, as quickly as necessary.
        let timing = Timing::glancing(moments.len(), most);
        Highlights::new(from, to, moments, timing)
    }
}

/// Keeps only the moments that lead to the last one.
fn keep_causes(world: &World, moments: &mut Vec<Moment>) {
    let names = Names::new(world);
    let Some(last) = moments.last().map(|moment| moment.hop) else { return };
    let events = (last.first.0..last.end.0).map(EventId);
    let all: BTreeSet<EventId> =
        events.flat_map(|event| causes(names, event)).map(|event| event.id).collect();
    moments.retain(|Moment { hop, .. }| {
        let is_hop = hop.class.is_some() || hop.milestone;
        is_hop && all.iter().any(|id| hop.first <= *id && *id < hop.end)
    });
}

/// Returns whether messages are on their way because of the latest command, which only sends or listens.
fn is_sending(timeline: &Timeline) -> bool {
    let world = timeline.world();
    let Some(entry) = timeline.console().entries().last() else { return false };
    let client = world.process(&entry.client).and_then(|client| world.client(client));
    let last = client.and_then(|client| client.ops().next_back());
    let answered = last.and_then(|(_, op)| op.outcome.as_deref());
    matches!(answered, None | Some(client::Outcome::Sent { .. })) && is_spreading(world, entry.at)
}

/// Returns whether a call is in progress. One without a connection is not: it waits for as long as there
/// is none.
fn is_busy(world: &World) -> bool {
    let mut connected =
        world.clients().filter(|(.., client)| client.connection().connected_to().is_some());
    connected.any(|(.., client)| client.open_ops() > 0)
}

/// Returns whether a story matters after a call: it has weight, or follows from an input.
fn matters(world: &World, story: &Story) -> bool {
    let names = Names::new(world);
    let mut causes = story.caption.event.into_iter().flat_map(|event| causes(names, event));
    story.weight >= MATTERS || causes.any(|cause| matches!(cause.kind, EventKind::Input(_)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::actions::buttons;
    use crate::world::scenes::one_order;

    /// Looks ahead in the first scene, after a publish or after nothing.
    fn look_ahead(until: Until, publishes: bool) -> (Playback, Cursor, Outcome) {
        let world = World::new(one_order()).unwrap();
        let publish = buttons::publish(&world, world.process("checkout").unwrap()).unwrap();
        let mut playback = Playback::new(world);
        playback.start_recording();
        if publishes {
            playback.apply_input(publish);
        }
        let from = playback.timeline().cursor();
        let mut lookahead = Lookahead::new(until, from, 0);
        while !lookahead.run_slice(&mut playback) {}
        let outcome = lookahead.finish(&mut playback);
        (playback, from, outcome)
    }

    #[test]
    fn the_highlights_of_an_action_lead_from_it_to_rest() {
        let (playback, from, outcome) = look_ahead(Until::Effects, true);
        let Outcome::Highlights(highlights) = outcome else { panic!("{outcome:?}") };
        let timeline = playback.timeline();
        assert_eq!((highlights.start(), highlights.end()), (from, timeline.cursor()));
        assert!(highlights.has_moments() && is_idle(timeline.world(), timeline.filter()));
    }

    #[test]
    fn a_step_ends_at_the_first_milestone() {
        let (playback, from, _) = look_ahead(Until::Milestone, true);
        let hops = playback.timeline().hops().iter();
        let milestones = hops.filter(|hop| hop.milestone && hop.position > from.position);
        let positions: Vec<u64> = milestones.map(|hop| hop.position).collect();
        assert_eq!(positions, [playback.timeline().world().position()]);
    }

    #[test]
    fn no_time_passes_if_no_milestone_comes() {
        let (playback, from, outcome) = look_ahead(Until::Milestone, false);
        assert!(matches!(outcome, Outcome::Nothing), "{outcome:?}");
        assert!(playback.timeline().cursor() == from && playback.timeline().at_head());
    }
}
