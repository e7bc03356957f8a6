//! Looking ahead: the effects of an action are run at once, until they are complete or the user has to
//! decide something, and then shown as highlights. So the user does not wait for heartbeats, and the
//! moments can be picked by the outcome.
//!
//! Events that were run ahead and not shown yet are provisional: an action in the middle of the highlights
//! replaces them.

use std::collections::BTreeSet;

use crate::events::routine::is_busy;
use crate::model::Busy;
use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::world::{Input, World};

use super::highlights::Cursor;
use super::lesson_runner::Divergence;
use super::moments::{Moment, Reason};
use super::pick_moments::{self, SLIGHT};
use super::playback::Playback;
use super::under_way::{self, Due, SOON, is_obstructed, is_spreading, under_way};

/// The most engine steps per tick.
const SLICE: u32 = 1_500;
/// The screen time after which its progress is shown, in milliseconds: after an action …
const FELT_MS: f64 = 200.0;
/// … and while the user only watches.
const FELT_WATCHING_MS: f64 = 1_000.0;
/// The longest time a lesson is run until it waits for the user.
const LESSON_LIMIT: Span = Span::secs(600);
/// The longest time an awaited command is run at once.
const COMMAND_LIMIT: Span = Span::secs(300);
/// The time within which servers and clients notice a fault: a leader gives up 10 to 20 s after it last
/// heard from a majority.
const NOTICED: Span = Span::secs(20);
/// The time for a message to get through, however far its way is.
const ONE_MESSAGE: Span = Span::millis(1_500);
/// The most turns of programs that are run at once.
const MOST_TURNS: usize = 1_000;
/// The number of steps between two checks whether the effects are complete.
const CHECK_EVERY: u32 = 8;

/// The reason for looking ahead, which decides where it stops.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Until {
    /// The lesson waits for the user.
    LessonWaits,
    /// The same, or the effects of an action are complete.
    Effects,
    /// The same, for the next thing that happens by itself.
    Next,
}

/// The result of looking ahead.
#[derive(Debug)]
pub(super) enum Outcome {
    /// These moments lead from its start to `to`. If the lesson fails after that, `then` says where.
    Moments { moments: Vec<Moment>, to: Cursor, then: Option<Divergence> },
    /// Nothing happens; the cursor is at the start again.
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
    /// The screen time that it has taken so far, in milliseconds.
    waited_ms: f64,
    /// True if applications run by themselves.
    busy: bool,
    /// True if the page has offered to let the time pass: then it passes, even with nothing to tell.
    is_promised: bool,
    /// True if the action is a call: then all of its effects follow each other without a break.
    is_call: bool,
    /// The time up to which it looks even if nothing is under way …
    horizon: Time,
    /// … and at which it gives up.
    limit: Time,
    /// The number of recorded moments that were examined.
    examined_moments: usize,
    /// The number of inputs that were examined.
    examined_inputs: usize,
    /// The labels of the moments that matter.
    labels: BTreeSet<String>,
    /// True if there is something to show, if only routine.
    has_routine: bool,
    /// The first place after the last of these at which the messages of the action have arrived …
    calm: Option<Cursor>,
    /// … and the first at which, besides, nothing more is due soon.
    settled: Option<Cursor>,
    /// True if it has stopped by these, and not for a lesson or a command.
    has_looked_enough: bool,
    /// The number of inputs at its beginning.
    inputs: usize,
    /// True if it must end where it is.
    is_cut_short: bool,
}

impl Lookahead {
    /// Creates a lookahead from the cursor of a playback that records moments.
    pub(super) fn new(until: Until, playback: &Playback, log_len: usize) -> Self {
        let timeline = playback.timeline();
        let world = timeline.world();
        let from = timeline.cursor();
        let last = timeline.last_action();
        let is_call = until == Until::Effects && matches!(last, Some(Input::Call { .. }));
        let shows_raft = timeline.filter().shows_inner();
        let busy = is_busy(world) || until == Until::Next && shows_raft;
        let (horizon, limit) = match until {
            Until::Next if busy => (ONE_MESSAGE, SOON),
            Until::Next => (next_due(world), next_due(world)),
            // The goal of a task may be reached long after the action.
            _ if playback.lesson().is_on_branch(timeline) => (SOON, SOON),
            _ => (
                if last.is_some_and(is_fault) { NOTICED } else { Span::ZERO },
                if is_obstructed(world) { NOTICED } else { SOON },
            ),
        };
        Self {
            until,
            from,
            log_len,
            steps: 0,
            waited_ms: 0.0,
            busy,
            is_promised: until == Until::Next && under_way::goes_on(world),
            is_call,
            horizon: from.at + horizon,
            limit: from.at + limit,
            examined_moments: 0,
            examined_inputs: 0,
            labels: BTreeSet::new(),
            has_routine: shows_raft,
            calm: None,
            settled: None,
            has_looked_enough: false,
            inputs: timeline.inputs().len(),
            is_cut_short: false,
        }
    }

    pub(super) const fn until(&self) -> Until {
        self.until
    }

    /// Returns the place at which it began.
    pub(super) const fn start(&self) -> Cursor {
        self.from
    }

    /// Returns how far it has come with this world, if it takes a while.
    pub(super) fn progress(&self, world: &World) -> Option<Busy> {
        let whole = self.horizon.since(self.from.at).0.max(1) as f64;
        // Beyond the horizon, the end is unknown.
        let done =
            Some(world.now().since(self.from.at).0 as f64 / whole).filter(|done| *done <= 1.0);
        let felt_ms = if self.until == Until::Next { FELT_WATCHING_MS } else { FELT_MS };
        (self.waited_ms >= felt_ms).then(|| Busy { what: "Letting the time pass".to_owned(), done })
    }

    /// Counts screen time in which the user has waited for it.
    pub(super) fn pass_screen_time(&mut self, ms: f64) {
        self.waited_ms += ms;
    }

    /// Makes it stop where it is.
    pub(super) const fn cut_short(&mut self) {
        self.is_cut_short = true;
    }

    /// Runs one slice, or until a worker has to reply. Returns true if it has come to where it stops.
    pub(super) fn run_slice(&mut self, playback: &mut Playback) -> bool {
        for _ in 0..SLICE {
            if self.is_cut_short || self.is_far_enough(playback) {
                return true;
            }
            if playback.waits_for_worker() {
                return false;
            }
            if !playback.advance_or_wake() {
                return true;
            }
            self.steps = self.steps.saturating_add(1);
        }
        false
    }

    /// Ends the recording, and discards the events that are not worth showing.
    pub(super) fn finish(self, playback: &mut Playback) -> Outcome {
        let mut moments = playback.stop_recording();
        let is_routine = self.until == Until::Next && self.labels.is_empty();
        // A worker cannot take its turns back, and a new one takes seconds to start.
        let can_discard = |after: Cursor| {
            self.has_looked_enough && !playback.timeline().has_turns_since(after.position)
        };
        if is_routine && !self.busy && !self.is_promised && can_discard(self.from) {
            playback.discard_after(self.from);
            return Outcome::Nothing;
        }
        if let Some(end) = self.settled.or(self.calm).filter(|end| !is_routine && can_discard(*end))
        {
            playback.rest_at(end);
        }
        let mut to = playback.timeline().cursor();
        moments.retain(|moment| moment.cursor.position <= to.position);
        let then = playback.check_lesson(self.log_len);
        if let Some(divergence) = then {
            if self.until == Until::Effects && divergence.log_len > self.log_len {
                // The learner has done the task, and sees its effects before the lesson leaves their world.
                moments.retain(|moment| moment.reason == Reason::Action);
                to = moments.last().map_or(self.from, |last| last.cursor);
            } else if playback.switch_world(divergence.log_len, self.from) {
                return Outcome::SwitchedWorld { in_task: divergence.in_task };
            }
        }
        let moments = if playback.lesson().is_on_branch(playback.timeline()) {
            // After a call, what happens by itself would only replace its caption.
            moments.retain(|moment| !self.is_call || moment.matters(false));
            pick_moments::for_lesson(moments)
        } else {
            playback.pick(&moments, self.busy)
        };
        Outcome::Moments { moments, to, then }
    }

    fn is_far_enough(&mut self, playback: &mut Playback) -> bool {
        let timeline = playback.timeline();
        let lesson = playback.lesson();
        let from = self.from.at;
        let now = timeline.world().now();
        if !timeline.at_head() {
            return false;
        }
        if timeline.console().is_running(timeline.world()) {
            return now > from + COMMAND_LIMIT;
        }
        if lesson.waits_for_reader(timeline) || lesson.has_failed_since(self.log_len) {
            return true;
        }
        if lesson.waits_for_engine(timeline) {
            return now > from + LESSON_LIMIT;
        }
        let goes_on = lesson.log_len() > self.log_len;
        if (self.until == Until::LessonWaits || goes_on) && playback.is_explained_by_lesson() {
            return true;
        }
        if timeline.inputs().len().saturating_sub(self.inputs) >= MOST_TURNS {
            return true;
        }
        // The programs that it was watching have come to rest.
        let has_calmed = self.busy
            && !timeline.filter().shows_inner()
            && timeline.inputs().len() > self.inputs
            && timeline.world().programs().next().is_some()
            && !is_busy(timeline.world());
        self.examine(playback);
        let awaits_effects = self.until != Until::Next || !self.labels.is_empty();
        if awaits_effects && self.settled.is_none() && self.steps.is_multiple_of(CHECK_EVERY) {
            self.check(playback);
        }
        self.has_looked_enough = now > self.limit
            || match awaits_effects {
                true => {
                    self.settled.is_some() && (self.until == Until::Next || now >= self.horizon)
                }
                false => has_calmed || self.busy && self.has_routine && now >= self.horizon,
            };
        self.has_looked_enough
    }

    /// Examines the new moments and inputs: after one that matters, the effects are not complete yet.
    fn examine(&mut self, playback: &Playback) {
        let moments = playback.recorded();
        let inputs = playback.timeline().inputs();
        let mut goes_on =
            inputs.iter().skip(self.examined_inputs).any(|logged| !logged.input.is_reply());
        for moment in moments.iter().skip(self.examined_moments) {
            if self.until == Until::Next && !self.has_routine && moment.weight() >= SLIGHT {
                self.has_routine = true;
                self.horizon = moment.cursor.at + ONE_MESSAGE;
            }
            // A message expires only when the user lets the time pass.
            let waits = moment.reason == Reason::Expiry && self.until != Until::Next;
            if moment.matters(self.busy) && !waits && !(self.is_call && self.settled.is_some()) {
                goes_on |= self.labels.insert(moment.label().to_owned());
            }
        }
        self.examined_moments = moments.len();
        self.examined_inputs = inputs.len();
        if goes_on {
            (self.calm, self.settled) = (None, None);
        }
    }

    /// Checks whether the effects are complete at the cursor.
    fn check(&mut self, playback: &mut Playback) {
        let flies = !self.busy && playback.has_flights();
        let world = playback.timeline().world();
        let cursor = playback.timeline().cursor();
        if flies || is_spreading(world, self.from.at) {
            return;
        }
        self.calm = self.calm.or(Some(cursor));
        if under_way(world).first().is_none_or(|first| first.due != Due::Soon) {
            self.settled = Some(cursor);
        }
    }
}

/// Returns whether an input is a fault or the end of one, whose effects may come after a quiet time.
const fn is_fault(input: &Input) -> bool {
    !matches!(
        input,
        Input::Call { .. }
            | Input::AddClient(_)
            | Input::MoveClient { .. }
            | Input::SetBehaviour { .. }
            | Input::SetKnob { .. }
            | Input::Program { .. }
    )
}

/// Returns the time within which the next thing that is under way ends, with its effects.
fn next_due(world: &World) -> Span {
    let at = under_way(world).into_iter().find_map(|one| match one.due {
        Due::At(at) => Some(at),
        Due::Soon | Due::Blocked => None,
    });
    (at.unwrap_or(world.now()) + SOON).since(world.now())
}
