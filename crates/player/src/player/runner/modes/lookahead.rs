//! Looking ahead: the effects of an action are run at once, until they are complete or the user has to
//! decide something, and then shown as highlights. So the user does not wait for heartbeats, and the
//! moments can be picked by the outcome.
//!
//! Events that were run ahead and not shown yet are provisional: an action in the middle of the highlights
//! replaces them. A burst of messages, or more than history remembers, is not shown afterwards but *live*.

use std::collections::BTreeSet;
use std::task::Poll;

use windtunnel_captions::{MIN_SHOWN_WEIGHT, StoryKind};
use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::world::{Input, World};
use windtunnel_model::{Busy, ViewModel};
use windtunnel_query::apps::busy::is_busy;
use windtunnel_query::apps::calls::only_reads;
use windtunnel_query::pending::{Due, MAX_SHORT_WAIT};
use windtunnel_text::count;

use crate::player::lessons::{Divergence, PrepareUntil};
use crate::player::narration::pick_moments;
use crate::player::playback::Playback;
use crate::player::playback::action_state::ActionState;
use crate::player::policy::{Rest, Telling};
use crate::player::timeline::moments::{Moment, MomentReason};
use crate::player::timeline::{Cursor, Destination};

/// The screen time after which a search for the next event shows its progress, in milliseconds.
const SEARCH_PROGRESS_DELAY_MS: f64 = 1_000.0;
/// The time that passes when an action has come to rest. It distinguishes the user's next action from the
/// next request of the same command, which follows its answer at once.
const GAP_AFTER_ACTION: Span = Span::micros(1);
/// The longest time a lesson is run until it waits for the user.
const LESSON_LIMIT: Span = Span::secs(600);
/// The longest time an awaited command, or a program's loop, is run at once.
const COMMAND_LIMIT: Span = Span::secs(300);
/// The time within which servers and clients notice a fault: a leader gives up 10 to 20 s after it last
/// heard from a majority.
const FAULT_DETECTION_TIME: Span = Span::secs(20);
/// The time for a message to get through, however long its path is.
const MESSAGE_TRANSIT_TIME: Span = Span::millis(1_500);
/// The most turns of programs that are run at once.
const MAX_TURNS: usize = 1_000;
/// The number of steps between two checks whether the effects are complete.
const STEPS_PER_CHECK: u64 = 8;
/// The number of frames in flight that lengthens the interval between checks by [`STEPS_PER_CHECK`] steps. A
/// check inspects every frame.
const FRAMES_PER_CHECK: u64 = 200;

/// The reason for looking ahead, which decides where it stops.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Until {
    /// Stops when the lesson waits for the user.
    LessonWaits,
    /// Stops when the effects of an action are complete, or the lesson waits for the user.
    Effects,
    /// Stops when the next thing that happens by itself has had its effects, or the lesson waits for the
    /// user.
    Next,
}

/// The way in which the moments of a lookahead are shown.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum Showing {
    /// As highlights, after a caption that still needs this many milliseconds.
    Highlights { first_ms: f64 },
    /// The cursor stops at the first moment.
    FirstMoment,
}

impl Default for Showing {
    fn default() -> Self {
        Self::Highlights { first_ms: 0.0 }
    }
}

/// The behaviour of a lookahead when a program's turn is due.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum AtTurn {
    /// It waits for the worker's reply.
    Wait,
    End,
}

/// The result of looking ahead.
#[derive(Debug)]
pub(crate) enum LookaheadEnd {
    /// These moments lead from its start to `to`.
    Moments { moments: Vec<Moment>, to: Cursor },
    /// Nothing happens; the cursor is at the start again.
    Nothing,
    /// The lesson failed in the learner's world, and must go on in that of the reference run.
    Failed(Divergence),
}

/// A lookahead under way.
#[derive(Debug)]
pub(crate) struct Lookahead {
    pub(crate) showing: Showing,
    /// The picture that is shown meanwhile. While the lookahead is live, only the picture's lesson panel and
    /// caption are used.
    pub(crate) picture: Option<ViewModel>,
    /// The index of the action's first input, if a speaker has acted. If the action only looks something up,
    /// the lookahead ends with its answer, so that the story does not move on.
    pub(crate) speakers_first_input: Option<usize>,
    /// True if the user sees the world while the lookahead runs, instead of highlights afterwards.
    is_live: bool,
    until: Until,
    from: Cursor,
    /// The length of the lesson's log before the action.
    log_len: usize,
    steps: u64,
    /// True if applications run by themselves.
    busy: bool,
    /// True if the page has offered to let the time pass: then it passes, even with nothing to tell.
    was_offered: bool,
    /// True if the action is a call: then all of its effects follow each other without a break.
    is_call: bool,
    /// The time up to which the lookahead runs even if nothing is pending.
    horizon: Time,
    /// The time at which the lookahead gives up.
    limit: Time,
    /// The number of recorded moments that were examined.
    examined_moments: usize,
    /// The number of inputs that were examined.
    examined_inputs: usize,
    /// The kinds of the moments that matter.
    kinds: BTreeSet<Option<StoryKind>>,
    /// True if there is something to show, even if it is only routine traffic.
    has_routine: bool,
    /// The first place, after the last important moment, at which the action's messages have arrived.
    arrived_at: Option<Cursor>,
    /// The first place at which the action's messages have arrived and nothing more is due soon.
    settled_at: Option<Cursor>,
    /// True if the lookahead has settled or reached its time limit, rather than stopping for a lesson or a
    /// command.
    has_settled_or_timed_out: bool,
    /// The number of inputs at its beginning.
    initial_input_count: usize,
    /// True if it takes no more steps.
    has_ended: bool,
}

impl Lookahead {
    /// Creates a lookahead from the cursor of a playback that records moments.
    pub(crate) fn new(until: Until, playback: &Playback, log_len: usize) -> Self {
        let timeline = &playback.timeline;
        let world = timeline.world();
        let from = timeline.cursor();
        let last = timeline.last_action();
        let is_call = until == Until::Effects && matches!(last, Some(Input::Call { .. }));
        let shows_raft = timeline.filter().shows_inner();
        let busy = is_busy(world) || (until == Until::Next && shows_raft);
        let (horizon, limit) = match until {
            Until::Next if busy => (MESSAGE_TRANSIT_TIME, MAX_SHORT_WAIT),
            Until::Next => (next_due(playback), next_due(playback)),
            // The goal of a task may be reached long after the action.
            _ if playback.policy().rest == Rest::ForLearner => (MAX_SHORT_WAIT, MAX_SHORT_WAIT),
            _ if last.is_some_and(is_fault) => (FAULT_DETECTION_TIME, MAX_SHORT_WAIT),
            _ => (Span::ZERO, MAX_SHORT_WAIT),
        };
        Self {
            showing: Showing::default(),
            picture: None,
            speakers_first_input: None,
            is_live: false,
            until,
            from,
            log_len,
            steps: 0,
            busy,
            was_offered: until == Until::Next && playback.action_state() != ActionState::AtRest,
            is_call,
            horizon: from.at + horizon,
            limit: from.at + limit,
            examined_moments: 0,
            examined_inputs: 0,
            kinds: BTreeSet::new(),
            has_routine: shows_raft,
            arrived_at: None,
            settled_at: None,
            has_settled_or_timed_out: false,
            initial_input_count: timeline.inputs().len(),
            has_ended: false,
        }
    }

    /// Returns whether it searches for the next thing that happens by itself.
    pub(crate) fn is_search(&self) -> bool {
        self.until == Until::Next
    }

    /// Returns whether the user sees the world while it runs.
    pub(crate) const fn is_live(&self) -> bool {
        self.is_live
    }

    /// Returns the place at which it began.
    pub(crate) const fn start(&self) -> Cursor {
        self.from
    }

    /// Returns the progress to show; none for a search that has not kept the user waiting long.
    pub(crate) fn progress(&self, world: &World, waited_ms: f64) -> Option<Busy> {
        if self.is_live
            && let Some(burst) = world.burst()
        {
            let messages = burst
                .call
                .map_or_else(|| "many messages".to_owned(), |call| count(call.all, "message"));
            let what = format!("{} publishes {messages}", world.name(burst.process));
            return Some(Busy {
                what,
                done: burst.call.map(|call| call.done as f64 / call.all as f64),
            });
        }
        if self.is_search() && waited_ms < SEARCH_PROGRESS_DELAY_MS {
            return None;
        }
        let total_nanos = self.horizon.since(self.from.at).0.max(1) as f64;
        // Beyond the horizon, the end is unknown.
        let done = Some(world.now().since(self.from.at).0 as f64 / total_nanos)
            .filter(|done| *done <= 1.0);
        Some(Busy { what: "Skipping ahead".to_owned(), done })
    }

    /// Makes the lookahead end at its current position.
    pub(crate) const fn cut_short(&mut self) {
        self.has_ended = true;
    }

    /// Advances until the lookahead has come far enough, or a worker has to reply. Returns whether it has
    /// ended.
    pub(crate) fn run(&mut self, playback: &mut Playback, at_turn: AtTurn) -> bool {
        while !self.has_ended {
            if !playback.admits_more() {
                self.is_live |= playback.recorder.has_burst() && playback.policy().shows_work_live;
                break;
            }
            if self.is_far_enough(playback) {
                self.has_ended = true;
            } else if !playback.admits_more() {
                // The forecast has used up the slice, so the same check comes again.
                continue;
            } else if !playback.timeline.waits_for_worker() {
                self.has_ended = playback.step_before_line(Time::MAX).is_none();
                self.steps = self.steps.saturating_add(1);
            } else if at_turn == AtTurn::End {
                self.has_ended = true;
            } else {
                break;
            }
        }
        self.is_live |= !playback.timeline.remembers(Destination::Cursor(self.from));
        // `finish` compares the learner's progress with the reference run, so that run must first get past
        // this step.
        let lesson = &mut playback.lesson;
        self.has_ended
            && (!lesson.has_learner_progress(&playback.timeline, self.log_len)
                || lesson.play_ahead(PrepareUntil::Step(lesson.step()), playback.timeline.filter()))
    }

    /// Ends the recording at once, and keeps all that has happened.
    pub(crate) fn keep(self, playback: &mut Playback) {
        let moments = playback.recorder.take();
        let moments = playback.recorder.pick(&playback.timeline, &moments, self.busy);
        let to = playback.timeline.cursor();
        playback.timeline.moments_mut().add(self.from, to, &moments);
    }

    /// Ends the recording, and discards the events that are not worth showing.
    pub(crate) fn finish(self, playback: &mut Playback) -> LookaheadEnd {
        let mut moments = playback.recorder.take();
        let is_routine = self.until == Until::Next && self.kinds.is_empty();
        // A worker cannot take its turns back, and a new one takes seconds to start.
        let can_discard = |after: Cursor| {
            self.has_settled_or_timed_out
                && playback.timeline.remembers(Destination::Cursor(after))
                && !playback.timeline.has_turns_since(after.position)
        };
        if is_routine && !self.busy && !self.was_offered && can_discard(self.from) {
            playback.discard_after(self.from);
            return LookaheadEnd::Nothing;
        }
        if let Some(end) =
            self.settled_at.or(self.arrived_at).filter(|end| !is_routine && can_discard(*end))
        {
            if end != playback.timeline.cursor() {
                playback.discard_after(end);
            }
            playback.timeline.idle_until(end.at + GAP_AFTER_ACTION);
        }
        let mut to = playback.timeline.cursor();
        moments.retain(|moment| moment.cursor.position <= to.position);
        if let Some(divergence) = playback.lesson.check_progress(&playback.timeline, self.log_len) {
            if self.until == Until::Effects && divergence.log_len > self.log_len {
                // The learner has done the task, and sees its effects before the lesson leaves their world.
                moments.retain(|moment| moment.reason == MomentReason::Action);
                to = moments.last().map_or(self.from, |last| last.cursor);
                playback.lesson.postpone(divergence);
            } else if playback.lesson.can_switch_world(divergence.log_len) {
                return LookaheadEnd::Failed(divergence);
            }
        }
        let moments = match playback.policy().telling {
            Telling::LessonStep => {
                // After a call, what happens by itself would only replace its caption.
                moments.retain(|moment| !self.is_call || moment.is_notable());
                pick_moments::for_lesson(moments, self.from)
            }
            Telling::Test => pick_moments::for_test(&moments),
            Telling::Highlights | Telling::Summary => {
                playback.recorder.pick(&playback.timeline, &moments, self.busy)
            }
        };
        LookaheadEnd::Moments { moments, to }
    }

    fn is_far_enough(&mut self, playback: &Playback) -> bool {
        let timeline = &playback.timeline;
        let lesson = &playback.lesson;
        let from = self.from.at;
        let now = timeline.world().now();
        if !timeline.at_head() {
            return false;
        }
        if playback.is_command_running() {
            return now > from + COMMAND_LIMIT;
        }
        let speakers_inputs =
            self.speakers_first_input.and_then(|first| timeline.inputs().get(first..));
        if speakers_inputs
            .is_some_and(|all| !all.is_empty() && all.iter().all(|it| only_reads(&it.input)))
        {
            return true;
        }
        if lesson.waits_for_learner(timeline) || lesson.has_failed_since(self.log_len) {
            return true;
        }
        if lesson.waits_for_engine(timeline) {
            return now > from + LESSON_LIMIT;
        }
        let has_lesson_advanced = lesson.log_len() > self.log_len;
        if (self.until == Until::LessonWaits || has_lesson_advanced)
            && playback.policy().tells_lesson_topic
        {
            return true;
        }
        if timeline.inputs().len().saturating_sub(self.initial_input_count) >= MAX_TURNS {
            return true;
        }
        if playback.policy().runs_loops_ahead() && playback.is_program_calling() {
            return now > from + COMMAND_LIMIT;
        }
        // Programs kept the world busy when the lookahead began, and have come to rest since.
        let have_programs_finished = self.busy
            && !timeline.filter().shows_inner()
            && timeline.inputs().len() > self.initial_input_count
            && timeline.world().programs().next().is_some()
            && !is_busy(timeline.world());
        self.examine(playback);
        let awaits_effects = self.until != Until::Next || !self.kinds.is_empty();
        let interval =
            STEPS_PER_CHECK * (1 + timeline.world().frames_in_flight() / FRAMES_PER_CHECK);
        if awaits_effects && self.settled_at.is_none() && self.steps.is_multiple_of(interval) {
            self.update_settled(playback);
        }
        let is_complete = if awaits_effects {
            self.settled_at.is_some() && (self.until == Until::Next || now >= self.horizon)
        } else {
            have_programs_finished || (self.busy && self.has_routine && now >= self.horizon)
        };
        self.has_settled_or_timed_out = now > self.limit || is_complete;
        self.has_settled_or_timed_out
    }

    /// Examines the new moments and inputs: after one that matters, the effects are not complete yet.
    fn examine(&mut self, playback: &Playback) {
        let moments = playback.recorder.recorded();
        let inputs = playback.timeline.inputs();
        let mut has_new_effects =
            inputs.iter().skip(self.examined_inputs).any(|logged| !logged.input.is_reply());
        for moment in moments.iter().skip(self.examined_moments) {
            if self.until == Until::Next && !self.has_routine && moment.weight() >= MIN_SHOWN_WEIGHT
            {
                self.has_routine = true;
                self.horizon = moment.cursor.at + MESSAGE_TRANSIT_TIME;
            }
            // An expiry counts only when the user has asked to let time pass.
            let is_ignored_expiry =
                moment.reason == MomentReason::Expiry && self.until != Until::Next;
            let is_call_complete = self.is_call && self.settled_at.is_some();
            if moment.matters(self.busy) && !is_ignored_expiry && !is_call_complete {
                has_new_effects |= self.kinds.insert(moment.kind());
            }
        }
        self.examined_moments = moments.len();
        self.examined_inputs = inputs.len();
        if has_new_effects {
            (self.arrived_at, self.settled_at) = (None, None);
        }
    }

    /// Sets `arrived_at` and `settled_at` if the effects have got that far at the cursor.
    fn update_settled(&mut self, playback: &Playback) {
        let cursor = playback.timeline.cursor();
        let state = playback.action_state();
        if state > ActionState::InFlight {
            self.arrived_at = self.arrived_at.or(Some(cursor));
        }
        if state.is_over() {
            self.settled_at = Some(cursor);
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
            | Input::ChangeSetting { .. }
            | Input::Program { .. }
    )
}

/// Returns the time within which the next thing that is under way ends, with its effects.
fn next_due(playback: &Playback) -> Span {
    let now = playback.world().now();
    let Poll::Ready(pending) = playback.pending() else { return MAX_SHORT_WAIT };
    let later = pending.iter().find_map(|it| match it.due {
        Due::Later(at) => Some(at),
        Due::Soon(_) | Due::Blocked => None,
    });
    (later.unwrap_or(now) + MAX_SHORT_WAIT).since(now)
}
