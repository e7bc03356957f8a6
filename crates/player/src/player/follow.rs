//! Following a message: back, forward and *Play* go through its moments, however busy the world is.

use windtunnel_engine::kernel::Span;
use windtunnel_lesson::saved_run::FollowedMessage;
use windtunnel_panels::journey::MessageKey;

use super::Player;
use super::command::PlayerCommand;
use super::modes::Goal;
use super::timeline::{Cursor, Destination};
use super::timing::Timing;

/// The time after a publish up to which a busy world is run, so that a new message has a journey to follow.
const ARRIVAL_WINDOW: Span = Span::secs(3);
/// The notice for a message without moments.
const NO_MOMENTS_NOTICE: &str =
    "Everything that happened to this message took place before this run began.";

impl Player {
    /// Follows the highlighted message, starting at its publish.
    pub(super) fn follow(&mut self) {
        self.pause();
        let timeline = &self.playback.timeline;
        let Some((key, _)) = timeline.highlighted_message(self.view.selection()) else { return };
        let Some(until) = timeline.tracked(&key).map(|it| it.published.at + ARRIVAL_WINDOW) else {
            return;
        };
        let left = timeline.cursor();
        if timeline.end().at < until && !self.playback.policy().is_guided {
            self.go_to(timeline.branch(), Destination::Cursor(timeline.end()));
            self.runner.then("let the message arrive", move |player| {
                if !player.playback.is_at_rest() {
                    player.run_to(Goal::Arrivals(until));
                }
            });
        }
        self.runner.then("go to the publish", move |player| player.follow_from_publish(key, left));
    }

    /// Follows the message of a link that has been replayed to its end.
    pub(super) fn follow_linked(&mut self, link: &FollowedMessage) {
        let Some(key) = MessageKey::linked(self.world(), link) else { return };
        let position = link.position;
        self.view.select(Some(key.entity()));
        self.follow_from_publish(key, self.playback.timeline.cursor());
        self.runner.then("go to the linked moment", move |player| player.seek(position));
    }

    /// Goes to a message's publish and starts following it. `left` is the moment to return to afterwards.
    fn follow_from_publish(&mut self, key: MessageKey, left: Cursor) {
        let timeline = &self.playback.timeline;
        let branch = timeline.branch();
        let Some(position) = timeline.tracked(&key).map(|it| it.published.position) else { return };
        // If history has forgotten that stretch, this computes its events again.
        self.go_to(branch, Destination::Position(position));
        self.runner.then("begin to follow", move |player| {
            player.playback.timeline.follow(key, left);
            if player.playback.timeline.is_following() {
                player.seek_followed(0);
            } else {
                player.notice = Some(NO_MOMENTS_NOTICE.to_owned());
                player.go_to(branch, Destination::Cursor(left));
            }
        });
    }

    /// Ends following, and returns to the moment at which it began.
    pub(super) fn stop_following(&mut self) {
        if let Some(followed) = self.playback.timeline.stop_following() {
            self.pause();
            self.go_to(self.playback.timeline.branch(), Destination::Cursor(followed.left));
        }
    }

    /// Executes a command that has a special meaning while a message is followed. Returns any other command
    /// unexecuted.
    pub(super) fn execute_following(&mut self, command: PlayerCommand) -> Option<PlayerCommand> {
        if !self.playback.timeline.is_following() {
            return Some(command);
        }
        let passed = self.playback.timeline.shown_moments().until(self.world().position()).len();
        match command {
            PlayerCommand::StepForward | PlayerCommand::NextPart => self.seek_followed(passed),
            PlayerCommand::StepBack | PlayerCommand::PreviousPart => {
                // The current moment has the index `passed - 1`.
                self.seek_followed(passed.saturating_sub(2))
            }
            PlayerCommand::First | PlayerCommand::Follow => self.seek_followed(0),
            PlayerCommand::Last => self.seek_followed(usize::MAX),
            PlayerCommand::Play | PlayerCommand::Toggle => {
                if self.playback.is_at_rest() {
                    self.seek_followed(0);
                }
                self.runner.then("play the journey", Self::play_followed);
            }
            // These are meant for the present, not for the past of the message.
            PlayerCommand::Lesson(_)
            | PlayerCommand::Presentation(_)
            | PlayerCommand::Undo
            | PlayerCommand::SwitchBranch(_) => {
                self.stop_following();
                self.runner.then("execute", |player| player.execute(command));
            }
            command => return Some(command),
        }
        None
    }

    /// Goes to a moment of the followed message by its index, at most to the last.
    fn seek_followed(&mut self, index: usize) {
        let moments = self.playback.timeline.shown_moments().all();
        if let Some(moment) = moments.get(index).or(moments.last()) {
            self.seek(moment.cursor.position);
        }
    }

    fn play_followed(&mut self) {
        let later = self.playback.timeline.shown_moments().after(self.world().position()).to_vec();
        if let Some(to) = later.last().map(|last| last.cursor) {
            self.show(to, later, Timing::FREE);
        }
    }
}
