//! Repeats a recorded session: gives its inputs again, at their recorded positions. A long session is
//! repeated in slices, so that the page can show the progress.

use crate::kernel::LoggedInput;
use crate::lesson::link::{Link, LinkError};
use crate::world::Input;

use super::Player;
use super::playback::Playback;

/// The number of steps of a slice.
const SLICE: u32 = 4_000;

/// The notice if a recorded session does not lead to exactly the same world.
const OTHERWISE: &str = "This session was recorded with another version of the simulator. What you see may \
     differ from what was shown then.";

/// A recorded session that is being repeated.
#[derive(Debug, Clone)]
pub(super) struct Replay {
    inputs: Vec<LoggedInput<Input>>,
    /// The number of inputs given so far.
    given: usize,
    /// The position at which it ends; none for the last input's.
    position: Option<u64>,
    /// The link of a session that is being restored, and the position to show in the end.
    kept: Option<(Link, u64)>,
}

/// Returns whether a session is a talk that was prepared: it begins at a moment before its last input.
pub fn is_talk(inputs: &[LoggedInput<Input>], position: u64) -> bool {
    inputs.last().is_some_and(|last| position <= last.position)
}

impl Replay {
    pub(super) fn new(inputs: &[LoggedInput<Input>], position: Option<u64>) -> Self {
        Self { inputs: inputs.to_vec(), given: 0, position, kept: None }
    }

    /// Returns the repeated part, 0 to 1.
    pub(super) fn done(&self, here: u64) -> f64 {
        let last = self.inputs.last().map_or(0, |logged| logged.position);
        (here as f64 / self.position.unwrap_or(0).max(last).max(1) as f64).clamp(0.0, 1.0)
    }
}

impl Player {
    /// Creates a player that repeats all of a session while it ticks, then shows a position. Each command
    /// finishes that first; only [`super::PlayerCommand::Cancel`] ends it. `talk`: see [`is_talk`].
    ///
    /// # Errors
    /// If the session's world cannot be made.
    pub fn restore(link: &Link, shown: u64, talk: bool) -> Result<Self, LinkError> {
        let mut player = Self::new(link.world()?);
        player.playback.timeline.set_script(talk);
        let kept = Some((link.clone(), shown));
        let replay = Replay::new(&link.inputs(), Some(link.position));
        player.playback.replay = Some(Replay { kept, ..replay });
        player.repeat();
        Ok(player)
    }

    /// Returns whether it is still repeating a session.
    pub fn is_restoring(&self) -> bool {
        self.playback.replay.is_some()
    }

    /// Repeats the next slice of the session.
    pub(super) fn repeat(&mut self) {
        let playback = &mut self.playback;
        let Some(mut replay) = playback.replay.take() else { return };
        if !playback.repeat_slice(&mut replay, SLICE) {
            playback.replay = Some(replay);
            return;
        }
        if let Some((link, shown)) = replay.kept {
            self.compare(&link);
            self.playback.seek(shown);
        }
    }

    /// Shows a notice if a repeated session differs from the original, unless there is one already.
    pub fn compare(&mut self, link: &Link) {
        if self.notice.is_none() && !link.is_reproduced_by(self.world()) {
            self.tell(OTHERWISE.to_owned());
        }
    }
}

impl Playback {
    /// Repeats some steps of a session. Returns true at its end.
    pub(super) fn repeat_slice(&mut self, replay: &mut Replay, steps: u32) -> bool {
        for _ in 0..steps {
            let here = self.timeline.world().position();
            let next = replay.inputs.get(replay.given);
            // Events after the session's last input are run as well.
            let until = next.map_or(replay.position.unwrap_or(0), |logged| logged.position);
            if here < until && self.advance().is_some() {
                continue;
            }
            let Some(logged) = next else { return true };
            self.timeline.history.idle_until(logged.at);
            self.timeline.history.apply_input(logged.input.clone());
            self.timeline.record();
            replay.given += 1;
        }
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lesson::link::SceneRef;
    use crate::view::PlayerCommand;
    use crate::world::faults::CRASH;
    use crate::world::{World, scenes};

    /// Returns a player in whose session a message was published and stored.
    fn session() -> Player {
        let mut player = Player::new(World::new(scenes::work_queue()).unwrap());
        player.enter("nats pub -J tasks.new mine");
        player
            .command(PlayerCommand::SeekTime(player.world().now() + crate::kernel::Span::secs(60)));
        while player.tick(16.0) {}
        player
    }

    fn link_of(player: &Player) -> Link {
        let timeline = &player.playback.timeline;
        Link::new(
            SceneRef::Named("work-queue".to_owned()),
            timeline.inputs(),
            timeline.history.head(),
        )
    }

    #[test]
    fn a_restored_session_keeps_what_follows_the_shown_moment() {
        let mut player = session();
        let (link, end) = (link_of(&player), player.world().digest());
        player.command(PlayerCommand::First);
        let mut again = Player::restore(&link, player.world().position(), false).unwrap();
        assert!(again.is_restoring(), "it takes more than a slice");
        while again.tick(16.0) {}
        assert_eq!(again.world().digest(), player.world().digest());
        again.command(PlayerCommand::Last);
        assert_eq!(again.world().digest(), end);
        assert_eq!(again.view_model().notice, None);
    }

    #[test]
    fn the_steps_of_a_talk_are_the_speakers_own() {
        let mut player = session();
        player.enter("nats pub -J tasks.new last");
        let steps = |player: &Player, until: u64| {
            let hops = player.playback.timeline.hops().iter();
            hops.filter(|hop| hop.milestone && hop.position < until).count()
        };
        let link = link_of(&player);
        let last = link.inputs().last().unwrap().position;
        let restored = |talk| {
            let mut again = Player::restore(&link, 0, talk).unwrap();
            while again.tick(16.0) {}
            again.command(PlayerCommand::Last);
            steps(&again, last)
        };
        assert_eq!(restored(false), steps(&player, last));
        // The message is stored and acknowledged. That a worker finishes it is no step here.
        assert!((1..steps(&player, last)).contains(&restored(true)));
    }

    #[test]
    fn page_down_leads_back_to_a_talk() {
        let mut player = session();
        player.enter("nats pub -J tasks.new last");
        let link = link_of(&player).from_start(0);
        let mut player = Player::replay(link.world().unwrap(), &link.inputs(), Some(link.position));
        player.command(PlayerCommand::NextPart);
        let (position, text) = (player.world().position(), player.view_model().caption.text());
        assert_eq!(text, "cli publishes a task.");
        player.command(PlayerCommand::Act(CRASH.at("worker-1")));
        while player.tick(16.0) {}
        assert!(player.view_model().notice.is_some_and(|notice| notice.contains("Page down")));
        let (kept, left) = player.playback.left_script().unwrap();
        assert_eq!((kept, left), (&*link.inputs(), position));
        player.command(PlayerCommand::NextPart);
        assert_eq!((player.world().position(), player.view_model().notice), (position, None));
        // So it does after the last thing that was prepared, and there the talk ends.
        for _ in 0..2 {
            player.command(PlayerCommand::Last);
            player.command(PlayerCommand::NextPart);
            while player.tick(16.0) {}
        }
        let end = player.world().position();
        player.command(PlayerCommand::Act(CRASH.at("worker-2")));
        while player.tick(16.0) {}
        assert!(player.view_model().notice.is_some() && player.world().position() > end);
        player.command(PlayerCommand::NextPart);
        assert_eq!((player.world().position(), player.view_model().notice), (end, None));
    }

    #[test]
    fn restoring_can_be_stopped_and_notices_another_engine() {
        let session = session();
        let link = link_of(&session);
        let mut player = Player::restore(&link, 0, true).unwrap();
        player.command(PlayerCommand::Cancel);
        assert!(!player.is_restoring() && player.playback.timeline.script.is_none());
        assert!(player.world().position() < link.position);
        // The world at the end had an input.
        let other = Link::new(link.scene, &[], session.playback.timeline.history.head());
        let mut player = Player::restore(&other, 0, false).unwrap();
        while player.tick(16.0) {}
        assert_eq!(player.view_model().notice.as_deref(), Some(OTHERWISE));
    }
}
