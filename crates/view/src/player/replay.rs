//! Replays a recorded session: applies its inputs again, at their recorded positions.

use windtunnel_engine::kernel::LoggedInput;
use windtunnel_engine::world::Input;
use windtunnel_lesson::WaitReason;
use windtunnel_lesson::link::LessonPosition;

use super::lookahead::{Lookahead, Outcome, Until};
use super::playback::Playback;

/// The limit of engine steps and stops while a lesson is replayed; far more than any lesson has.
const LESSON_STEPS: usize = 2_000_000;

/// A recorded session that is being replayed. That is done in slices, so that the page can show the progress.
#[derive(Debug)]
pub(super) struct SessionReplay {
    inputs: Vec<LoggedInput<Input>>,
    /// The number of inputs applied so far.
    applied: usize,
    /// The position at which it ends; none for the last input's.
    end: Option<u64>,
}

impl SessionReplay {
    pub(super) const fn new(inputs: Vec<LoggedInput<Input>>, end: Option<u64>) -> Self {
        Self { inputs, applied: 0, end }
    }

    /// Replays at most this many steps. Returns true at the end of the session.
    pub(super) fn run(&mut self, playback: &mut Playback, steps: u32) -> bool {
        for _ in 0..steps {
            let here = playback.timeline().world().position();
            let next = self.inputs.get(self.applied);
            // Events after the session's last input are run as well.
            let until = next.map_or(self.end.unwrap_or(0), |logged| logged.position);
            if here < until && playback.advance().is_some() {
                continue;
            }
            let Some(logged) = next else { return true };
            playback.replay_input(logged);
            self.applied += 1;
        }
        false
    }

    /// Returns the part of the session before a position, 0 to 1.
    pub(super) fn progress(&self, position: u64) -> f64 {
        let last = self.inputs.last().map_or(0, |logged| logged.position);
        (position as f64 / self.end.unwrap_or(0).max(last).max(1) as f64).clamp(0.0, 1.0)
    }
}

/// Returns whether a session is a talk that was prepared: it begins at a moment before its last input.
pub fn is_talk(inputs: &[LoggedInput<Input>], position: u64) -> bool {
    inputs.last().is_some_and(|last| position <= last.position)
}

/// Runs the effects of the last action of a talk, whose link ends with that action.
pub(super) fn complete_talk(playback: &mut Playback) {
    let timeline = playback.timeline();
    let is_cut_short =
        timeline.inputs().last().is_some_and(|last| last.at == timeline.world().now());
    if !timeline.is_on_talk() || !is_cut_short {
        return;
    }
    let from = playback.continue_recording();
    let mut lookahead = Lookahead::new(Until::Effects, playback, 0);
    while !lookahead.run_slice(playback) {}
    if let Outcome::Moments { moments, to, .. } = lookahead.finish(playback) {
        playback.add_known_part(from, to, &moments);
    }
}

/// Replays a whole session at once, and goes to a position of it.
pub(super) fn replay(playback: &mut Playback, inputs: &[LoggedInput<Input>], shown: Option<u64>) {
    playback.set_talk(shown.is_some_and(|position| is_talk(inputs, position)));
    let mut replay = SessionReplay::new(inputs.to_vec(), shown);
    while !replay.run(playback, u32::MAX) {}
    complete_talk(playback);
    playback.seek_silently(shown.unwrap_or(playback.timeline().world().position()));
}

/// Replays a session that was recorded in a lesson, and lets the lesson follow. Inputs that were applied
/// beside the lesson are applied beside it again. Questions beyond `answers` are declined. Returns false if
/// the lesson behaves differently than it did then.
pub(super) fn replay_lesson(
    playback: &mut Playback,
    place: &LessonPosition,
    answers: &[Option<usize>],
    inputs: &[LoggedInput<Input>],
    position: u64,
) -> bool {
    let mut checked = 0;
    for _ in 0..LESSON_STEPS {
        playback.poll_lesson();
        let applied = playback.timeline().inputs();
        // Inputs after the shared moment were not shared.
        if applied.iter().zip(inputs).skip(checked).any(|(now, then)| now != then) {
            return false;
        }
        checked = applied.len();
        let here = playback.timeline().world().position();
        let next = inputs.get(checked).filter(|logged| logged.position <= here);
        let Some(play) = playback.lesson().playthrough() else { return false };
        let waiting = play.waiting();
        let lets_time_pass = matches!(waiting, Some(WaitReason::Goal(_) | WaitReason::Engine));
        let has_read = play.log().len() >= place.marks;
        if has_read && place.left.is_some_and(|left| left <= here) {
            playback.leave_lesson();
            replay(playback, inputs.get(checked..).unwrap_or_default(), Some(position));
            return true;
        }
        if !has_read && waiting.is_some() && play.waits_for_exercise() {
            // It has left no inputs on the lesson's branch.
            playback.pass_exercise();
            continue;
        }
        if let Some(logged) = next.filter(|_| lets_time_pass) {
            playback.replay_task_input(logged);
            continue;
        }
        if has_read && here >= position && checked >= inputs.len() {
            return true;
        }
        // A task that was done by looking at something cannot be done again in this way.
        if !has_read && here > position {
            return false;
        }
        let goes_on = match waiting {
            Some(WaitReason::Choice(item)) => {
                let answer = answers.get(play.answers().count()).copied().flatten();
                playback.lesson_mut().choose(item, answer)
            }
            Some(WaitReason::Next) => playback.enter_next_step(),
            Some(WaitReason::Engine | WaitReason::Goal(_) | WaitReason::End) => {
                playback.advance_or_wake()
            }
            _ => false,
        };
        if !goes_on {
            return false;
        }
    }
    false
}

#[cfg(test)]
mod tests {
    use super::*;
    use windtunnel_engine::world::faults::CRASH;
    use windtunnel_engine::world::{World, scenes};

    fn playback() -> Playback {
        Playback::new(World::new(scenes::one_order()).unwrap())
    }

    /// Returns a session with two crashes, and 50 events after each.
    fn recorded() -> Playback {
        let mut playback = playback();
        for server in ["us-east/n1", "us-east/n2"] {
            playback.apply_input(CRASH.at(server));
            for _ in 0..50 {
                playback.advance().unwrap();
            }
        }
        playback
    }

    #[test]
    fn slices_lead_to_the_recorded_world() {
        let recorded = recorded();
        let inputs = recorded.timeline().inputs();
        let end = recorded.timeline().world();
        let mut replay = SessionReplay::new(inputs.to_vec(), Some(end.position()));
        let mut playback = playback();
        let mut progress = Vec::new();
        while !replay.run(&mut playback, 20) {
            progress.push(replay.progress(playback.timeline().world().position()));
        }
        assert_eq!(playback.timeline().world().digest(), end.digest());
        assert!(progress.len() >= 5 && progress.is_sorted_by(|a, b| a < b), "{progress:?}");
    }

    #[test]
    fn a_session_that_is_shown_before_its_last_input_is_a_talk() {
        let recorded = recorded();
        let inputs = recorded.timeline().inputs();
        for (shown, is_talk) in [(inputs[1].position, true), (inputs[1].position + 9, false)] {
            let mut playback = playback();
            replay(&mut playback, inputs, Some(shown));
            let timeline = playback.timeline();
            assert_eq!((timeline.world().position(), timeline.talk().is_some()), (shown, is_talk));
            assert_eq!(timeline.inputs(), inputs);
        }
    }
}
