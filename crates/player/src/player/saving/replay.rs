//! Replays a recorded session: applies its inputs again, at their recorded positions.

use std::cell::Cell;

use windtunnel_console::Drive;
use windtunnel_engine::kernel::{InputReplayer, LoggedInput, Meter, Replayed, Time};
use windtunnel_engine::world::{Input, World};
use windtunnel_lesson::WaitReason;
use windtunnel_lesson::place::{Decision, Place};

use crate::player::lessons::place::has_reached;
use crate::player::narration::recorder::Purpose;
use crate::player::playback::Playback;
use crate::player::playback::undo::{UndoEntry, UndoStack};
use crate::player::runner::modes::{AtTurn, Lookahead, LookaheadEnd, Until};

/// The limit of engine steps and stops while a lesson is replayed; far more than any lesson has.
const MAX_LESSON_ITERATIONS: usize = 2_000_000;
/// The bytes by which the last step of a session, and the inputs that follow from it, may exceed
/// `World::MAX_MEMORY`.
const MEMORY_MARGIN: u64 = 50_000_000;

/// The progress and stop flags of a replay, shared with its owner.
#[derive(Debug, Default)]
pub(crate) struct ReplayStatus {
    /// The fraction of the session that has been replayed, 0 to 1; none while its world is being built.
    pub(crate) done: Cell<Option<f64>>,
    /// True if the replay must end where it is.
    pub(super) is_stopped: Cell<bool>,
    /// True if it has stopped itself, because the session needs too much memory.
    pub(super) is_too_large: Cell<bool>,
}

/// The inputs of a session, and the position at which it ends.
#[derive(Debug)]
pub(crate) struct Replay<'a> {
    pub(crate) inputs: Vec<LoggedInput<Input>>,
    pub(crate) end: u64,
    pub(crate) meter: &'a Meter,
    pub(crate) status: &'a ReplayStatus,
}

impl Replay<'_> {
    /// Replays the inputs that the playback does not have yet, and the events after the last one.
    pub(crate) async fn run(&self, playback: &mut Playback) {
        let inputs = self.inputs.iter().skip(playback.timeline.inputs().len()).cloned();
        let mut replayer = InputReplayer::new(inputs, self.end);
        while self.await_turn(playback).await {
            let (position, next_at) = (playback.world().position(), playback.next_at());
            match replayer.advance_with(position, next_at, || playback.advance().is_some()) {
                Replayed::Step => {}
                Replayed::Input(logged) => apply(playback, &logged),
                Replayed::End => return self.complete_presentation(playback).await,
            }
        }
    }

    /// Replays a session that was recorded in a lesson, and lets the lesson follow. Inputs that were applied
    /// beside the lesson are applied beside it again. Questions beyond `answers` are declined. Returns false
    /// if the lesson behaves differently than it did then.
    pub(super) async fn run_in_lesson(
        &self,
        playback: &mut Playback,
        place: &Place,
        answers: &[Option<usize>],
    ) -> bool {
        let mut checked_inputs = 0;
        let mut log_len_at_task = None;
        for _ in 0..MAX_LESSON_ITERATIONS {
            if !self.await_turn(playback).await {
                return true;
            }
            playback.poll_lesson();
            let applied = playback.timeline.inputs();
            // Inputs after the shared moment were not shared.
            if applied.iter().zip(&self.inputs).skip(checked_inputs).any(|(now, then)| now != then)
            {
                return false;
            }
            checked_inputs = applied.len();
            let here = playback.timeline.world().position();
            let next = self.inputs.get(checked_inputs).filter(|logged| logged.position <= here);
            let Some(play) = playback.lesson.playthrough() else { return false };
            let waiting = play.waiting();
            let has_read = has_reached(play, place);
            if has_read && place.left.is_some_and(|left| left <= here) {
                playback.undo = UndoStack::default();
                playback.leave_lesson();
                self.run(playback).await;
                return true;
            }
            if !has_read
                && play.waits_for_design()
                && place.designs.get(play.accepted_designs().len()).is_some_and(|at| *at <= here)
            {
                playback.accept_design();
                continue;
            }
            let has_only_events_left = has_read && checked_inputs >= self.inputs.len();
            if has_only_events_left && here >= self.end {
                return true;
            }
            let decision = if playback.lesson.waits_for_engine(&playback.timeline) {
                None
            } else {
                place.decisions.get(play.decisions().count()).copied()
            };
            if let Some(decision) = decision.filter(|decision| decision.position <= here) {
                if !idle_towards(playback, decision.at) && !decide(playback, decision, answers) {
                    return false;
                }
            } else if matches!(waiting, None | Some(WaitReason::Stuck)) || here > self.end {
                return false;
            } else if let Some(logged) = next {
                // The input may be the lesson's own, which it applies itself once its wait is over.
                if idle_towards(playback, logged.at) {
                    continue;
                }
                // A task begins a part, or its moments would be dropped as repeats of the lesson's own.
                let log_len = Some(playback.lesson.log_len());
                if matches!(waiting, Some(WaitReason::Goal(_))) && log_len != log_len_at_task {
                    log_len_at_task = log_len;
                    playback.flush_moments();
                }
                playback.lesson.replay_input();
                playback.apply_input(logged.input.clone());
            } else if !playback.step(Time::MAX) {
                return false;
            }
        }
        false
    }

    /// Runs the effects of the last action of a presentation, whose link ends with that action.
    async fn complete_presentation(&self, playback: &mut Playback) {
        let timeline = &playback.timeline;
        let ends_with_action =
            timeline.inputs().last().is_some_and(|last| last.at == timeline.world().now());
        if !timeline.is_on_presentation() || !ends_with_action {
            return;
        }
        let from = playback.recorder.start().unwrap_or(timeline.cursor());
        playback.recorder.purpose = Purpose::Lookahead;
        let lesson_log_len = 0;
        let mut lookahead = Lookahead::new(Until::Effects, playback, lesson_log_len);
        // No worker replies during a replay, so the lookahead must end instead of waiting for one.
        while !lookahead.run(playback, AtTurn::End) {
            if !self.await_turn(playback).await || playback.is_out_of_memory() {
                lookahead.cut_short();
            }
        }
        if let LookaheadEnd::Moments { moments, to } = lookahead.finish(playback) {
            playback.timeline.moments_mut().add(from, to, &moments);
        }
    }

    /// Reports the progress, and waits until it may take a step. Returns false if it must end instead.
    async fn await_turn(&self, playback: &Playback) -> bool {
        let start = playback.timeline.history().start_position();
        let last = self.inputs.last().map_or(0, |logged| logged.position);
        let done = playback.timeline.world().position().saturating_sub(start) as f64;
        let total = self.end.max(last).saturating_sub(start).max(1) as f64;
        self.status.done.set(Some((done / total).min(1.0)));
        self.meter.pause().await;
        if playback.timeline.world().memory() > World::MAX_MEMORY + MEMORY_MARGIN {
            self.status.is_too_large.set(true);
            self.status.is_stopped.set(true);
        }
        !self.status.is_stopped.get()
    }
}

/// Repeats a decision of the learner. Returns false if the lesson does not wait for one.
fn decide(playback: &mut Playback, decision: Decision, answers: &[Option<usize>]) -> bool {
    playback.flush_moments();
    let Playback { lesson, timeline, .. } = playback;
    let Some(play) = lesson.playthrough() else { return false };
    let needs_tests = play.waits_for_exercise() || play.waits_for_design();
    match play.waiting() {
        Some(WaitReason::Next) => lesson.enter_next_step(timeline.world()),
        Some(WaitReason::Choice(item)) => {
            let answer = answers.get(play.answers().count()).copied().flatten();
            lesson.choose(item, answer)
        }
        Some(WaitReason::Goal(_)) if decision.has_looked && !needs_tests => {
            lesson.replay_look(timeline.world());
            true
        }
        Some(WaitReason::Goal(_)) => lesson.do_task(timeline.world()),
        _ => false,
    }
}

/// Lets time pass up to `at`, or until the lesson must be polled. Returns whether any time has passed.
fn idle_towards(playback: &mut Playback, at: Time) -> bool {
    let before = playback.world().now();
    let wake = playback.lesson.wakes_at(&playback.timeline).filter(|wake| *wake > before);
    playback.timeline.idle_until(wake.map_or(at, |wake| wake.min(at)));
    playback.world().now() > before
}

/// Applies a recorded input at its time. It begins a part, unless it is the next request of a command, or the
/// reply of a program.
fn apply(playback: &mut Playback, logged: &LoggedInput<Input>) {
    let previous = playback.timeline.inputs().last().map(|previous| &previous.input);
    let has_same_caller = match (previous, &logged.input) {
        (Some(Input::Call { client: one, .. }), Input::Call { client: other, .. }) => one == other,
        _ => false,
    };
    let is_first = previous.is_none();
    let continues_command = has_same_caller && logged.at <= playback.timeline.world().now();
    let is_action = !continues_command && !logged.input.is_reply();
    if is_action {
        playback.flush_moments();
    }
    // The commands of one press follow each other at once.
    let begins_press = is_action && (is_first || logged.at > playback.timeline.world().now());
    playback.recorder.hides_routine = true;
    playback.timeline.idle_until(logged.at);
    if begins_press && !playback.timeline.is_on_presentation() {
        playback.undo.push(UndoEntry::here(&playback.timeline));
    }
    if playback.timeline.is_on_presentation() {
        let (console, world) = playback.timeline.console_mut();
        console.echo(&logged.input, world);
    }
    playback.apply_input(logged.input.clone());
}
