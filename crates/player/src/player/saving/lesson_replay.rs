//! Replays a run that was saved in a lesson. The lesson applies its own inputs again, and the replay adds
//! those of the learner, with their decisions.

use windtunnel_console::Drive;
use windtunnel_engine::kernel::Time;
use windtunnel_lesson::WaitReason;
use windtunnel_lesson::place::{Decision, Place};

use super::replay::{Positions, Replay, is_awaited};
use crate::player::lessons::place::has_reached;
use crate::player::playback::Playback;
use crate::player::playback::undo::UndoStack;

/// The limit of engine steps and stops while a lesson is replayed; far more than any lesson has.
const MAX_LESSON_ITERATIONS: usize = 2_000_000;

/// The way in which the inputs of a replay are matched with the recorded ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Matching {
    /// Each input must come at its recorded position and time, as it does in an unchanged engine.
    Exact,
    /// Only the order and the content count. A lesson that waits for the engine goes first, because the next
    /// recorded input may be its own, and come later now.
    ByContent,
}

impl Replay<'_> {
    /// Replays the run, and lets the lesson follow. Inputs that were applied beside the lesson are applied
    /// beside it again. Questions beyond `answers` are declined. Returns `None` if the lesson behaves
    /// differently than it did then.
    pub(super) async fn run_in_lesson(
        &mut self,
        playback: &mut Playback,
        place: &Place,
        answers: &[Option<usize>],
        matching: Matching,
    ) -> Option<Positions> {
        let mut matched_inputs = 0;
        let mut log_len_at_task = None;
        // The position of the first input that the lesson has applied after the recorded ones.
        let mut first_unrecorded = None;
        let mut reached_end_at = None;
        for _ in 0..MAX_LESSON_ITERATIONS {
            if !self.await_turn(playback).await {
                return Some(Positions::at(playback.world().position()));
            }
            playback.poll_lesson();
            for now in playback.timeline.inputs().iter().skip(matched_inputs) {
                match self.replayer.take(now.position) {
                    None => _ = first_unrecorded.get_or_insert(now.position),
                    Some(then) if then == *now => {}
                    Some(then) if matching == Matching::ByContent && then.input == now.input => {}
                    Some(_) => return None,
                }
            }
            matched_inputs = playback.timeline.inputs().len();
            let (here, next_at) = (playback.world().position(), playback.next_at());
            let is_due = |moment| self.replayer.has_reached(moment, here, next_at);
            let play = playback.lesson.playthrough()?;
            let waiting = play.waiting();
            let has_read = has_reached(play, place);
            if has_read && place.left.is_some_and(is_due) {
                playback.undo = UndoStack::default();
                playback.leave_lesson();
                return Some(self.run(playback).await).filter(|found| found.replies_fit);
            }
            let design = place.designs.get(play.accepted_designs().len()).copied();
            if !has_read && play.waits_for_design() && design.is_some_and(is_due) {
                playback.accept_design();
                continue;
            }
            let is_at_end = first_unrecorded.is_some()
                || (self.replayer.peek().is_none() && is_due(self.run.end));
            if is_at_end && has_read {
                return Some(Positions::at(first_unrecorded.unwrap_or(here)));
            }
            if is_at_end {
                reached_end_at.get_or_insert(here);
            }
            let waits_for_engine = playback.lesson.waits_for_engine(&playback.timeline);
            let lesson_goes_first = matching == Matching::ByContent && waits_for_engine;
            let decision =
                if waits_for_engine { None } else { place.decisions.get(play.decisions().count()) };
            let is_past_end = !lesson_goes_first && reached_end_at.is_some_and(|end| here > end);
            let next =
                self.replayer.peek().filter(|next| is_due(next.moment())).map(|it| &it.logged);
            if let Some(&decision) = decision.filter(|decision| is_due(decision.moment())) {
                if !idle_towards(playback, decision.at) && !decide(playback, decision, answers) {
                    return None;
                }
            } else if matches!(waiting, None | Some(WaitReason::Stuck)) || is_past_end {
                return None;
            } else if let Some(logged) = next.filter(|it| !lesson_goes_first || it.input.is_reply())
            {
                // The input may be the lesson's own, which it applies itself once its wait is over.
                if idle_towards(playback, logged.at) {
                    continue;
                }
                if !is_awaited(&logged.input, playback.world()) {
                    return None;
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
                return None;
            }
        }
        None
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
