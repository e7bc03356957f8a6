//! Players for the runs of a comparison, which this engine has just recorded. Unlike a saved run, such a run
//! can be continued from any of its worlds, so a long one need not be simulated or stored twice.

use windtunnel_console::Drive;
use windtunnel_engine::kernel::{InputReplayer, Meter, Replayed, Time};
use windtunnel_engine::world::World;
use windtunnel_what_if::RecordedRun;

use super::opening::check_setup;
use super::replay::{REMEMBERED_STEPS, apply};
use crate::player::lessons::LessonRunner;
use crate::player::playback::Playback;
use crate::player::{OpenError, Player};

/// The length from which on a run is copied, in steps. A shorter one is quickly replayed, and then has the
/// same kind of captions as the run that it is compared with.
const MIN_COPIED_STEPS: u64 = 2 * REMEMBERED_STEPS;

impl Player {
    /// Creates a player for the first world of a run.
    ///
    /// # Errors
    /// A call of the world's setup was refused.
    pub fn at_start(start: &World) -> Result<Box<Self>, OpenError> {
        check_setup(start)?;
        Ok(Box::new(Self::new(start.clone())))
    }

    /// Returns a player at the end of the current branch that shares its history; none if the run is short.
    pub fn copy_long_run(&self) -> Option<Box<Self>> {
        let (start, end) = self.playback.positions();
        if end - start < MIN_COPIED_STEPS {
            return None;
        }
        let timeline = self.playback.timeline.copy_branch()?;
        Some(Box::new(Self::with_playback(Playback::new(timeline, LessonRunner::default()))))
    }

    /// Plays the part of a run that follows this player's end, and reports the part that is done, in percent.
    pub async fn extend_to(&mut self, run: &RecordedRun, meter: &Meter, report: impl Fn(u64)) {
        let playback = &mut self.playback;
        let from = playback.world().position();
        let mut replayer = InputReplayer::new(run.inputs_from(from).iter().cloned(), run.end);
        loop {
            let (position, next_at) = (playback.world().position(), playback.next_at());
            playback.timeline.set_skips_keyframes(position + REMEMBERED_STEPS < run.end);
            match replayer.advance_with(position, next_at, || playback.advance().is_some()) {
                Replayed::Step => {}
                Replayed::Input(logged) => apply(playback, &logged, None),
                Replayed::End => break,
            }
            report(((position - from) * 100 / run.end.saturating_sub(from).max(1)).min(100));
            meter.pause().await;
        }
        playback.timeline.set_skips_keyframes(false);
    }

    /// Returns the world of this player's run at the time `at`, or at the position `end` if that comes first.
    pub async fn world_at(&self, run: &RecordedRun, at: Time, end: u64, meter: &Meter) -> World {
        let history = self.playback.timeline.history();
        let earlier = history.state_before(|it| it.now() <= at && it.position() <= end);
        run.replay(earlier, at, end, meter).await
    }
}
