//! Following a message: back, forward and *Play* go through its moments, however busy the world is.

use windtunnel_engine::kernel::Span;
use windtunnel_lesson::saved_run::FollowedMessage;
use windtunnel_panels::journey::MessageKey;

use crate::player::Player;
use crate::player::command::PlayerCommand;
use crate::player::notice::Notice;
use crate::player::runner::Runner;
use crate::player::runner::modes::Goal;
use crate::player::timeline::{Cursor, Destination};

/// The time after a publish up to which a busy world is run, so that a new message has a journey to follow.
const ARRIVAL_WINDOW: Span = Span::secs(3);
/// The notice for a message without moments.
const NO_MOMENTS_NOTICE: &str =
    "Everything that happened to this message took place before this run began.";

impl Player {
    /// Follows the highlighted message, starting at its publish.
    pub(super) fn follow(&mut self) {
        self.runner.pause(&mut self.playback);
        let timeline = &self.playback.timeline;
        let Some((key, _)) = timeline.highlighted_message(self.view.selection()) else { return };
        let Some(until) = timeline.tracked(&key).map(|it| it.published.at + ARRIVAL_WINDOW) else {
            return;
        };
        let left = timeline.cursor();
        if timeline.end().at < until && !self.playback.policy().is_guided {
            self.runner.go_to(
                timeline.branch(),
                Destination::Cursor(timeline.end()),
                &mut self.playback,
            );
            self.runner.then("let the message arrive", move |player| {
                if !player.playback.is_at_rest() {
                    player.run_to(Goal::Arrivals(until));
                }
            });
        }
        self.runner.then("go to the publish", move |player| player.follow_from_publish(key, left));
    }

    /// Follows the message of a link that has been replayed to its end, and goes to `position`.
    pub(in crate::player) fn follow_linked(&mut self, link: &FollowedMessage, position: u64) {
        let Some(key) = MessageKey::linked(self.world(), link) else { return };
        self.view.select(Some(key.entity()));
        self.follow_from_publish(key, self.playback.timeline.cursor());
        self.runner.then_own("go to the linked moment", move |runner, playback| {
            runner.seek(position, playback)
        });
    }

    /// Goes to a message's publish and starts following it. `left` is the moment to return to afterwards.
    fn follow_from_publish(&mut self, key: MessageKey, left: Cursor) {
        let timeline = &self.playback.timeline;
        let branch = timeline.branch();
        let Some(position) = timeline.tracked(&key).map(|it| it.published.position) else { return };
        // If history has forgotten that stretch, this computes its events again.
        self.runner.go_to(branch, Destination::Position(position), &mut self.playback);
        self.runner.then("begin to follow", move |player| {
            player.playback.timeline.follow(key, left);
            if player.playback.timeline.is_following() {
                player.runner.seek_followed(0, &mut player.playback);
            } else {
                player.notice = Some(Notice::Text(NO_MOMENTS_NOTICE.to_owned()));
                player.runner.go_to(branch, Destination::Cursor(left), &mut player.playback);
            }
        });
    }

    /// Executes a command that has a special meaning while a message is followed. Returns any other command
    /// unexecuted.
    pub(super) fn execute_following(&mut self, command: PlayerCommand) -> Option<PlayerCommand> {
        if !self.playback.timeline.is_following() {
            return Some(command);
        }
        let passed = self.playback.timeline.shown_moments().until(self.world().position()).len();
        match command {
            PlayerCommand::StepForward | PlayerCommand::NextPart => {
                self.runner.seek_followed(passed, &mut self.playback)
            }
            PlayerCommand::StepBack | PlayerCommand::PreviousPart => {
                // The current moment has the index `passed - 1`.
                self.runner.seek_followed(passed.saturating_sub(2), &mut self.playback)
            }
            PlayerCommand::First | PlayerCommand::Follow => {
                self.runner.seek_followed(0, &mut self.playback)
            }
            PlayerCommand::Last => self.runner.seek_followed(usize::MAX, &mut self.playback),
            PlayerCommand::Play | PlayerCommand::Toggle => {
                if self.playback.is_at_rest() {
                    self.runner.seek_followed(0, &mut self.playback);
                }
                self.runner.then_own("play the journey", Runner::play_followed);
            }
            // These are meant for the present, not for the past of the message.
            PlayerCommand::Lesson(_)
            | PlayerCommand::Presentation(_)
            | PlayerCommand::Undo
            | PlayerCommand::Redo
            | PlayerCommand::SwitchBranch(_) => {
                self.runner.stop_following(&mut self.playback);
                self.runner.then("execute", |player| player.execute(command));
            }
            command => return Some(command),
        }
        None
    }
}
