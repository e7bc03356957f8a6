//! Replays a saved run in a playback: applies its inputs again, at their times.

use std::cell::Cell;

use windtunnel_console::Drive;
use windtunnel_engine::kernel::{
    InputReplayer, LoggedInput, Meter, RecordedMoment, Replayed, Span,
};
use windtunnel_engine::world::{Input, World};
use windtunnel_lesson::saved_run::SavedRun;

use crate::player::narration::recorder::Purpose;
use crate::player::playback::Playback;
use crate::player::playback::undo::UndoEntry;
use crate::player::runner::modes::{AtTurn, Lookahead, LookaheadEnd, Until};

/// The longest time for which the last action of a run without an end time may go on.
const MAX_LAST_ACTION_TIME: Span = Span::secs(30);
/// The number of steps between two checks whether that action is over. A check inspects every frame.
const STEPS_PER_CHECK: u64 = 8;
/// The number of steps before the shown moment that get keyframes: minutes of a usual run. Going back further
/// computes that stretch again.
pub(super) const REMEMBERED_STEPS: u64 = 16_000;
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

/// The replay of a saved run.
#[derive(Debug)]
pub(super) struct Replay<'a> {
    pub(super) run: &'a SavedRun,
    pub(super) replayer: InputReplayer<Input>,
    /// The recorded position at which the replay is complete, for its progress.
    last_position: u64,
    meter: &'a Meter,
    status: &'a ReplayStatus,
}

/// The positions that the moments of a saved run have in its replay.
#[derive(Debug, Clone, Copy)]
pub(super) struct Positions {
    pub(super) end: u64,
    pub(super) shown: u64,
    /// The position at which the followed message is shown.
    pub(super) followed: u64,
    /// False if a program's recorded reply came when the program had no turn.
    pub(super) replies_fit: bool,
}

impl Positions {
    /// Returns the positions of a run that shows its end.
    pub(super) const fn at(end: u64) -> Self {
        Self { end, shown: end, followed: end, replies_fit: true }
    }
}

impl<'a> Replay<'a> {
    pub(super) fn new(run: &'a SavedRun, meter: &'a Meter, status: &'a ReplayStatus) -> Self {
        let last_input = run.inputs().last().map_or(0, |logged| logged.position);
        let last_position = run.end.position.max(last_input);
        Self { run, replayer: run.replayer(), last_position, meter, status }
    }

    /// Replays the inputs that are left, and the events after the last one.
    pub(super) async fn run(&mut self, playback: &mut Playback) -> Positions {
        let run = self.run;
        let followed = run.followed.as_ref().map(|followed| followed.shown);
        // A moment at the end stays there, wherever the end is now.
        let before_end =
            |moment: Option<RecordedMoment>| moment.filter(|it| it.position != run.end.position);
        let moments = [Some(run.end), before_end(run.shown), before_end(followed)];
        let mut found = [None; 3];
        let mut replies_fit = true;
        let mut has_moved = false;
        let mut actions = 0;
        let first_shown = moments.iter().flatten().map(|it| it.position).min().unwrap_or(0);
        while self.await_turn(playback).await {
            let (position, next_at) = (playback.world().position(), playback.next_at());
            playback.timeline.set_skips_keyframes(position + REMEMBERED_STEPS < first_shown);
            for (moment, found) in moments.iter().zip(&mut found) {
                if found.is_none()
                    && moment.is_some_and(|it| self.replayer.has_reached(it, position, next_at))
                {
                    *found = Some(position);
                }
            }
            match self.replayer.advance_with(position, next_at, || playback.advance().is_some()) {
                Replayed::Step => {}
                Replayed::Input(logged) => {
                    has_moved |= logged.position != position;
                    replies_fit &= is_awaited(&logged.input, playback.world());
                    let is_action = !logged.input.is_reply();
                    let press = if is_action { run.presses.get(&actions) } else { None };
                    actions += usize::from(is_action);
                    apply(playback, &logged, press.map(String::as_str));
                }
                Replayed::End if run.is_presented => {
                    self.complete_presentation(playback).await;
                    break;
                }
                Replayed::End => {
                    if run.end.at.is_none()
                        && (has_moved || !run.is_reproduced_by(playback.world()))
                    {
                        self.finish_last_action(playback).await;
                        // An earlier moment that is shown by a wrong count would look like lost work.
                        found = [None, None, found[2]];
                    }
                    break;
                }
            }
        }
        playback.timeline.set_skips_keyframes(false);
        let [end, shown, followed] = found;
        let end = end.unwrap_or(playback.world().position());
        Positions {
            end,
            shown: shown.unwrap_or(end),
            followed: followed.unwrap_or(end),
            replies_fit,
        }
    }

    /// Runs the effects of the last action. Without an end time, another engine's count of steps may end
    /// before them.
    async fn finish_last_action(&self, playback: &mut Playback) {
        let Some(last) = playback.timeline.inputs().last() else { return };
        let limit = last.at + MAX_LAST_ACTION_TIME;
        let mut steps = 0u64;
        while self.await_turn(playback).await {
            let is_over =
                steps.is_multiple_of(STEPS_PER_CHECK) && playback.action_state().is_over();
            if is_over || !playback.step(limit) {
                return;
            }
            steps += 1;
        }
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
    pub(super) async fn await_turn(&self, playback: &Playback) -> bool {
        let start = playback.timeline.history().start_position();
        let done = playback.timeline.world().position().saturating_sub(start) as f64;
        let total = self.last_position.saturating_sub(start).max(1) as f64;
        self.status.done.set(Some((done / total).min(1.0)));
        self.meter.pause().await;
        if playback.timeline.world().memory() > World::MAX_MEMORY + MEMORY_MARGIN {
            self.status.is_too_large.set(true);
            self.status.is_stopped.set(true);
        }
        !self.status.is_stopped.get()
    }
}

/// Returns false for the reply of a program that has no turn.
pub(super) fn is_awaited(input: &Input, world: &World) -> bool {
    let Input::Program { client, .. } = input else { return true };
    let program = world.process(client).and_then(|process| world.program(process));
    !input.is_reply() || program.is_some_and(|program| program.turns().due().is_some())
}

/// Applies a recorded input at its time. It begins a part, unless it is the next request of a command, or the
/// reply of a program. `press` is the label of the press that began with it, if that is known.
pub(super) fn apply(playback: &mut Playback, logged: &LoggedInput<Input>, press: Option<&str>) {
    let previous = playback.timeline.inputs().last().map(|previous| &previous.input);
    let has_same_caller = match (previous, &logged.input) {
        (Some(Input::Call { client: one, .. }), Input::Call { client: other, .. }) => one == other,
        _ => false,
    };
    let is_first = previous.is_none();
    let continues_command = has_same_caller && logged.at <= playback.timeline.world().now();
    let is_action = (press.is_some() || !continues_command) && !logged.input.is_reply();
    if is_action {
        playback.flush_moments();
    }
    // The commands of one press follow each other at once.
    let begins_press =
        is_action && (is_first || press.is_some() || logged.at > playback.timeline.world().now());
    playback.recorder.hides_routine = true;
    playback.timeline.idle_until(logged.at);
    if begins_press && !playback.timeline.is_on_presentation() {
        playback.undo.push(UndoEntry::here(&playback.timeline));
    }
    if let Some(label) = press {
        playback.note_press((!label.is_empty()).then_some(label));
    }
    if playback.timeline.is_on_presentation() {
        let (console, world) = playback.timeline.console_mut();
        console.echo(&logged.input, world);
    }
    playback.apply_input(logged.input.clone());
}
