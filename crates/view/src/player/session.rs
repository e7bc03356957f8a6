//! Saves a session for a link or a reload of the page, and opens it again.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::base::entity::Entity;
use crate::model::Busy;
use crate::query::files;
use windtunnel_engine::kernel::LoggedInput;
use windtunnel_engine::world::{Input, TopologyError, World};
use windtunnel_lesson::link::{LessonPosition, Link, LinkError, SceneRef};
use windtunnel_lesson::{ItemId, Lesson, LessonEvent, prose};

use super::Player;
use super::command::{LessonCommand, PlayerCommand};
use super::lookahead::Until;
use super::playback::Playback;
use super::replay::{SessionReplay, complete_talk, replay, replay_lesson};

/// The number of engine steps per tick while a session is restored.
const SLICE: u32 = 4_000;

/// The notice if a recorded session does not lead to exactly the same world.
const OTHER_VERSION: &str = "This session was recorded with another version of the simulator. What you see \
     may differ from what was shown then.";

/// The notice if a recorded session has only the code of its programs.
const ONLY_CODE: &str = "The program's run was too long to keep, so only its code is here.";

/// A session that is being restored.
#[derive(Debug)]
pub(super) struct Restore {
    replay: SessionReplay,
    link: Link,
    /// The position to show in the end.
    shown: u64,
}

impl Restore {
    /// Returns how far it has come with this world.
    pub(super) fn progress(&self, world: &World) -> Busy {
        let done = Some(self.replay.progress(world.position()));
        Busy { what: "Restoring your session".to_owned(), done }
    }
}

/// The state of a lesson, for a reload of the page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedLesson {
    /// The step that is shown.
    step: usize,
    /// The last step that was entered …
    furthest: usize,
    /// … and the number of its finished items.
    finished: usize,
    /// The text of the learner's choice for each question. An index would mean another choice once the author
    /// has changed their order.
    #[serde(default)]
    choices: Vec<String>,
    /// The text of a link with the inputs.
    link: String,
}

impl Player {
    /// Returns a link to the current moment. `scene` is the one in which the session began.
    pub fn link(&self, scene: SceneRef) -> Link {
        // Another browser could not load a third-party lesson by its name.
        let is_ours = self.playthrough().is_some_and(|play| !play.lesson().is_third_party);
        let place = self.playback.lesson().place(self.playback.timeline()).filter(|_| is_ours);
        Link::new(scene, self.inputs(), self.world()).in_lesson(place).or_only_code(Link::decode)
    }

    /// Returns a link to the beginning of this branch, with everything that follows; none in a lesson, which
    /// has an address of its own.
    pub fn talk_link(&self, scene: SceneRef) -> Option<Link> {
        let history = self.playback.timeline().history();
        let link = || Link::new(scene, self.inputs(), history.head()).or_only_code(Link::decode);
        self.playthrough().is_none().then(|| link().from_start(history.start_position()))
    }

    /// Returns the arguments for [`Self::restore`]: a link to the end of this branch, and the position that
    /// is shown. Returns none in a lesson (see [`Self::save_lesson`]) and while a session is being restored.
    pub fn save(&self, scene: SceneRef) -> Option<(Link, u64)> {
        if self.playthrough().is_some() || self.is_restoring() {
            return None;
        }
        // After a reload, a talk goes on.
        if let Some((inputs, left)) = self.playback.interrupted_talk() {
            let end = inputs.last().map_or(left, |last| left.max(last.position + 1));
            return Some((Link::up_to(scene, inputs, end).or_only_code(Link::decode_saved), left));
        }
        let head = self.playback.timeline().history().head();
        let link = Link::new(scene, self.inputs(), head).or_only_code(Link::decode_saved);
        Some((link, self.world().position()))
    }

    /// Creates a player for a recorded session: applies the inputs at their recorded positions and sets the
    /// cursor to `position` (or to the end of the session, if that comes first).
    pub fn replay(world: World, inputs: &[LoggedInput<Input>], position: Option<u64>) -> Self {
        let mut playback = Playback::new(world);
        replay(&mut playback, inputs, position);
        Self::with_playback(playback)
    }

    /// Creates a player at the moment of a share link, without its lesson.
    ///
    /// # Errors
    /// If the session's world cannot be made.
    pub fn for_link(link: &Link) -> Result<Self, LinkError> {
        let mut player = Self::replay(link.world()?, &link.inputs(), Some(link.position));
        player.report_differences(link);
        Ok(player)
    }

    /// Creates a player that replays all of a session while it ticks, then shows a position. Each command
    /// finishes that first; only [`PlayerCommand::Cancel`] ends it. `talk`: see [`super::is_talk`].
    ///
    /// # Errors
    /// If the session's world cannot be made.
    pub fn restore(link: &Link, shown: u64, talk: bool) -> Result<Self, LinkError> {
        let mut player = Self::new(link.world()?);
        player.playback.set_talk(talk);
        player.report_missing(link);
        let replay = SessionReplay::new(link.inputs(), Some(link.position));
        player.restore = Some(Restore { replay, link: link.clone(), shown });
        player.continue_restore();
        Ok(player)
    }

    /// Selects a thing of a session that is being restored. It need not exist yet.
    #[must_use]
    pub fn with_selection(mut self, selection: Option<Entity>) -> Self {
        self.view.select(selection);
        self
    }

    /// Returns whether it is still restoring a session.
    pub(crate) fn is_restoring(&self) -> bool {
        self.restore.is_some()
    }

    /// Replays the next slice of the session that is being restored.
    pub(super) fn continue_restore(&mut self) {
        // The session has the replies of its programs, so no worker is asked.
        let workers = std::mem::take(self.workers_mut());
        let playback = &mut self.playback;
        if let Some(ended) = self.restore.take_if(|restore| restore.replay.run(playback, SLICE)) {
            self.report_other_version(&ended.link);
            complete_talk(&mut self.playback);
            self.playback.seek(ended.shown);
        }
        *self.workers_mut() = workers;
    }

    /// Shows a notice if the session that was opened from a link differs from the original.
    pub fn report_differences(&mut self, link: &Link) {
        self.report_missing(link);
        self.report_other_version(link);
    }

    /// Shows a notice about what a link does not contain: a long run of programs, and the user's own files.
    fn report_missing(&mut self, link: &Link) {
        let run = link.has_only_code.then(|| ONLY_CODE.to_owned());
        let files = files::missing(link.inputs().iter().map(|logged| &logged.input));
        let sentences: Vec<String> = run.into_iter().chain(files).collect();
        if !sentences.is_empty() {
            self.notice = Some(sentences.join(" "));
        }
    }

    fn report_other_version(&mut self, link: &Link) {
        if self.notice.is_none() && !link.is_reproduced_by(self.world()) {
            self.notice = Some(OTHER_VERSION.to_owned());
        }
    }

    /// Creates a player for a session that was shared at a place of a lesson. If the lesson has changed
    /// since, the session is put on a branch beside it, and the lesson is at its beginning.
    ///
    /// # Errors
    /// If the lesson's world is invalid.
    pub fn resume(
        lesson: Arc<Lesson>,
        place: &LessonPosition,
        inputs: &[LoggedInput<Input>],
        position: u64,
    ) -> Result<Self, TopologyError> {
        let mut playback = Playback::for_lesson(Arc::clone(&lesson))?;
        if !replay_lesson(&mut playback, place, &[], inputs, position) {
            playback = Playback::for_lesson(lesson)?;
            playback.leave_lesson();
            replay(&mut playback, inputs, Some(position));
        }
        Ok(Self::resumed(playback, position))
    }

    /// Creates a player that shows the recorded position of a lesson that was replayed.
    fn resumed(mut playback: Playback, position: u64) -> Self {
        playback.clear_undo();
        playback.after_seek();
        let mut player = Self::with_playback(playback);
        if player.world().position() > position {
            // The lesson has done more at that moment: show that from there.
            player.playback.seek_silently(position);
            player.look_ahead(Until::LessonWaits, |_| {});
        }
        player.after_change();
        player
    }

    /// Returns the state of the lesson, for [`Self::reopen`].
    pub fn save_lesson(&self) -> Option<SavedLesson> {
        let timeline = self.playback.timeline();
        let lesson = self.playback.lesson();
        let current = lesson.playthrough()?;
        let mut place = lesson.place(timeline)?;
        let mut branch = timeline.branch();
        let mut position = timeline.world().position();
        // A step that is still being shown begins again.
        let is_shown = !self.playback.shows_highlights() || place.left.is_some();
        let before = if is_shown { None } else { current.before_step() };
        let play = before.as_ref().unwrap_or(current);
        if place.left.is_none() {
            // All of the lesson, even if the reader has gone back in it.
            place.marks = play.log().len();
            let end = before.as_ref().and_then(|play| Some(play.log().last()?.position));
            (branch, position) = (lesson.branch()?, end.unwrap_or(lesson.head()?.position));
        }
        let inputs = &timeline.history().branches().get(branch.0)?.inputs;
        // The lesson knows its scene.
        let link = Link::up_to(SceneRef::default(), inputs, position).in_lesson(Some(place));
        let link = link.or_only_code(Link::decode).encode();
        let ItemId { step: furthest, item: finished } = play.place();
        let choices = play.chosen_texts();
        Some(SavedLesson { step: play.step(), furthest, finished, choices, link })
    }

    /// Creates a player for a lesson in a saved state; none if that belongs to another lesson. A learner's
    /// world that cannot be reproduced is replaced by the lesson's own.
    pub fn reopen(lesson: &Arc<Lesson>, saved: &SavedLesson) -> Option<Self> {
        let link = Link::decode(&saved.link).ok()?;
        let place = link.lesson.as_ref().filter(|place| place.file == *lesson.file)?;
        let mut playback = Playback::for_lesson(Arc::clone(lesson)).ok()?;
        let inputs = link.inputs();
        let position = link.position;
        let answers = lesson.predictions().zip(&saved.choices).map(|((_, ask), text)| {
            ask.choices.iter().position(|choice| prose::plain(&choice.label) == *text)
        });
        let answers: Vec<Option<usize>> = answers.collect();
        let mut player = if replay_lesson(&mut playback, place, &answers, &inputs, position) {
            Self::resumed(playback, position)
        } else {
            let last = saved.finished.checked_sub(1);
            let event = last.map_or(LessonEvent::Entered(saved.furthest), LessonEvent::Passed);
            Self::for_lesson_after(Arc::clone(lesson), saved.furthest, &event).ok()?
        };
        let is_on_branch = player.playback.lesson().is_on_branch(player.playback.timeline());
        if is_on_branch && saved.step < saved.furthest {
            player.dispatch(PlayerCommand::Lesson(LessonCommand::GoTo(saved.step)));
        }
        if link.has_only_code {
            player.notice = Some(ONLY_CODE.to_owned());
        }
        Some(player)
    }
}
