//! Playing a lesson. It gives its inputs at the end of its branch, and the learner's own experiments go
//! on a separate branch. When it waits for the engine, the player looks ahead until it waits for the
//! learner again.

use std::sync::Arc;

use crate::kernel::BranchId;
use crate::lesson::condition::ViewedItem;
use crate::lesson::link::LessonPlace;
use crate::lesson::{Lesson, Playthrough, PollResult, Step, WaitReason};
use crate::view::LessonCommand;
use crate::view::base::entity::Entity;
use crate::view::caption::Story;
use crate::view::events::step_index::Hop;
use crate::view::lesson_panel::panel;
use crate::view::model::lesson::LessonView;
use crate::world::{TopologyError, World};

use super::Player;
use super::film::{Cursor, Highlights};
use super::idle::is_quiet;
use super::lookahead::Until;
use super::playback::{Mode, Playback};
use super::reference_run::{Author, Trial};
use super::timeline::Timeline;

/// A lesson that is being played.
#[derive(Debug, Clone)]
pub(super) struct ActiveLesson {
    pub(super) play: Playthrough,
    /// The branch on which it is played.
    pub(super) branch: BranchId,
    /// The last moment it reached, where it continues.
    pub(super) stop: Cursor,
    /// True if the learner has acted in its world.
    pub(super) is_learners: bool,
    /// True if it has just switched from the learner's world to the author's.
    pub(super) has_changed_world: bool,
    /// The length of the lesson's log when the learner last acted in a task.
    pub(super) tried: Option<usize>,
    /// A counter of changes that don't show in the position.
    pub(super) version: u64,
}

/// The state of the lesson; without one, everything in it is empty.
#[derive(Debug, Default)]
pub struct LessonState {
    pub(super) course: Option<ActiveLesson>,
    /// The author's course of the lesson, as far as it is computed.
    pub(super) author: Option<Box<Author>>,
    /// The check whether the lesson still works in the learner's world.
    pub(super) trial: Option<Trial>,
    /// True if the exact sentence behind a lesson's caption is shown.
    pub(super) details: bool,
}

impl Player {
    /// Creates a player for a lesson, at its beginning.
    ///
    /// # Errors
    /// If the lesson's world is invalid.
    pub fn for_lesson(lesson: Arc<Lesson>) -> Result<Self, TopologyError> {
        let mut player = Self::at_beginning(lesson)?;
        player.after_command();
        Ok(player)
    }

    /// Does the same, without starting the lesson.
    pub(super) fn at_beginning(lesson: Arc<Lesson>) -> Result<Self, TopologyError> {
        let world = World::new(lesson.beginning()?)?;
        let play = Playthrough::new(lesson, &world);
        let mut player = Self::new(world);
        let timeline = &player.playback.timeline;
        let (branch, stop) = (timeline.history.current(), timeline.spot());
        let course = ActiveLesson {
            play,
            branch,
            stop,
            is_learners: false,
            has_changed_world: false,
            tried: None,
            version: 0,
        };
        player.playback.lesson.course = Some(course);
        Ok(player)
    }

    /// Continues a lesson that waits for the engine.
    pub(super) fn go_on_in_lesson(&mut self) {
        let Playback { mode, timeline, lesson, .. } = &self.playback;
        if *mode == Mode::Rest && timeline.history.at_head() && lesson.waits(timeline) {
            self.unfold(Until::Stop, |_| {});
        }
    }

    /// Carries out a lesson command.
    pub(super) fn lesson_command(&mut self, command: LessonCommand) {
        let Playback { timeline, lesson, .. } = &self.playback;
        if lesson.course.is_none() {
            return;
        }
        match command {
            LessonCommand::Return => return self.playback.return_to_lesson(),
            LessonCommand::Leave if lesson.is_on_course(timeline) => {
                return self.playback.leave_lesson();
            }
            LessonCommand::Leave => return,
            LessonCommand::Skip => return self.end_film(),
            LessonCommand::Watch => return self.watch(),
            _ => {}
        }
        // All other commands are about the lesson, so they need its branch.
        self.playback.return_to_lesson();
        self.end_film();
        let Some(course) = &mut self.playback.lesson.course else { return };
        course.version += 1;
        course.has_changed_world = false;
        course.tried = None;
        let step = course.play.step();
        match command {
            LessonCommand::Next => self.go_to_next_step(),
            LessonCommand::Back => self.playback.go_to_step(step.saturating_sub(1)),
            LessonCommand::GoTo(to) if to > course.play.furthest() => self.jump_to(to),
            LessonCommand::GoTo(step) => self.playback.go_to_step(step),
            LessonCommand::Choose(item, choice) => {
                self.playback.go_to_the_stop();
                self.playback.change_world_if_needed(step);
                self.unfold(Until::Stop, |player| {
                    if let Some(course) = &mut player.playback.lesson.course {
                        course.play.choose(item, choice);
                    }
                    player.playback.follow_lesson();
                });
            }
            LessonCommand::DoIt => {
                self.playback.go_to_the_stop();
                self.playback.change_world_if_needed(step);
                self.do_goal();
            }
            LessonCommand::Again => self.take_step_again(),
            _ => {}
        }
    }

    /// Lets the lesson go on until it waits for the learner.
    pub(super) fn continue_lesson(&mut self) {
        self.unfold(Until::Stop, |player| player.playback.follow_lesson());
    }

    /// Does the open task for the learner.
    pub(super) fn do_goal(&mut self) {
        self.unfold(Until::Stop, |player| {
            if let Some(course) = &mut player.playback.lesson.course {
                course.play.do_it();
            }
            player.playback.follow_lesson();
        });
    }

    fn go_to_next_step(&mut self) {
        let Some(course) = &mut self.playback.lesson.course else { return };
        let step = course.play.step();
        if step < course.play.furthest() {
            return self.playback.go_to_step(step + 1);
        }
        self.playback.go_to_the_stop();
        self.playback.change_world_if_needed(step + 1);
        let Some(course) = &mut self.playback.lesson.course else { return };
        if course.play.next(self.playback.timeline.world()).is_some() {
            self.continue_lesson();
        }
    }

    /// Begins the step again, on a new branch. Undo restores the former one.
    fn take_step_again(&mut self) {
        let playback = &mut self.playback;
        playback.remember();
        if let Some(moment) = playback.undo.last_mut() {
            moment.course = playback.lesson.course.clone().map(Box::new);
        }
        let Some(course) = &mut playback.lesson.course else { return };
        let Some(mark) = course.play.restart() else { return };
        playback.rest();
        playback.timeline.go_to(Cursor { position: mark.position, at: mark.at });
        playback.timeline.fork();
        if let Some(course) = &mut playback.lesson.course {
            course.branch = playback.timeline.history.current();
        }
        playback.arrived();
        self.continue_lesson();
    }
}

impl LessonState {
    /// Returns whether a lesson's story is told instead of every hop.
    pub(super) const fn tells_story(&self) -> bool {
        self.course.is_some() && !self.details
    }

    /// Returns the length of the lesson's log.
    pub(super) fn marks(&self) -> usize {
        self.play().map_or(0, |play| play.log().len())
    }

    /// Returns the current lesson.
    pub fn play(&self) -> Option<&Playthrough> {
        self.course.as_ref().map(|course| &course.play)
    }

    /// Returns the current place in the lesson, for a link.
    pub fn place(&self, timeline: &Timeline) -> Option<LessonPlace> {
        let play = self.play()?;
        let left = (!self.is_on_course(timeline)).then(|| self.left_course_at(timeline));
        Some(LessonPlace { file: play.lesson().file.to_string(), marks: play.seen(), left })
    }

    /// Returns the lesson panel.
    pub(super) fn view(&self, timeline: &Timeline) -> Option<Arc<LessonView>> {
        let course = self.course.as_ref()?;
        let view = panel(&course.play, timeline.world(), !self.is_on_course(timeline));
        let has_tried = course.tried == Some(course.play.log().len());
        let has_changed_world = course.has_changed_world;
        Some(Arc::new(LessonView { has_changed_world, has_tried, ..view }))
    }

    /// Returns a counter of lesson changes that don't show in the position.
    pub fn version(&self) -> u64 {
        let course = self.course.as_ref();
        course.map_or(0, |course| (course.version << 24) + course.play.log().len() as u64)
    }

    /// Returns whether the current branch is the lesson's.
    pub(super) fn is_on_course(&self, timeline: &Timeline) -> bool {
        self.course.as_ref().is_some_and(|course| course.branch == timeline.history.current())
    }

    /// Returns the position at which the current branch left the lesson's, directly or through other
    /// branches.
    pub(super) fn left_course_at(&self, timeline: &Timeline) -> u64 {
        let course = self.course.as_ref().map(|course| course.branch);
        let (mut at, mut left) = (timeline.history.current(), u64::MAX);
        while Some(at) != course
            && let Some((parent, position)) =
                timeline.history.branches().get(at.0).and_then(|branch| branch.parent)
        {
            (at, left) = (parent, left.min(position));
        }
        left
    }

    /// Returns what the lesson waits for, if the cursor is at the end of the lesson's branch.
    pub(super) fn waits_for(&self, timeline: &Timeline) -> Option<WaitReason> {
        let course = self.course.as_ref().filter(|_| self.is_on_course(timeline))?;
        course.play.waiting()
    }

    /// Returns whether the lesson waits for the engine: then time must go on.
    pub(super) fn waits(&self, timeline: &Timeline) -> bool {
        let doing = self.course.as_ref().is_some_and(|course| course.play.is_doing());
        match self.waits_for(timeline) {
            Some(WaitReason::Engine) => true,
            Some(WaitReason::Goal(_)) => doing,
            _ => false,
        }
    }

    /// Returns whether the lesson waits for the learner to read on or to predict: then its time stands
    /// still.
    pub(super) fn is_at_stop(&self, timeline: &Timeline) -> bool {
        !matches!(self.waits_for(timeline), None | Some(WaitReason::Engine | WaitReason::Goal(_)))
    }

    /// Returns whether it waits for the learner, or nothing more happens by itself.
    pub(super) fn is_calm(&self, timeline: &Timeline) -> bool {
        self.is_at_stop(timeline) || is_quiet(timeline.world(), &timeline.filter)
    }

    /// Returns the position at which the current step began.
    pub(super) fn began(&self) -> u64 {
        self.play().and_then(|play| play.began()).map_or(0, World::position)
    }

    /// Returns the last story that a film of this step told up to this moment.
    pub(super) fn told<'a>(&self, timeline: &'a Timeline) -> Option<&'a Story> {
        let here = timeline.world().position();
        let films = timeline.films_since(self.began());
        films.rev().find_map(|(_, film)| film.story_at(here))
    }

    /// Returns the film that contains this moment, or the last one before it in this step; while one is being
    /// shown, that.
    pub(super) fn film<'a>(&self, timeline: &'a Timeline, mode: Mode) -> Option<&'a Highlights> {
        let here = timeline.world().position();
        let shown = timeline.strand().films.get(timeline.shown).filter(|film| film.has_moments());
        if mode == Mode::Highlights && shown.is_some() {
            return shown;
        }
        // A film that begins here is still to come, unless its first moment is this one.
        let is_here =
            |film: &&Highlights| film.positions().next().is_some_and(|first| first <= here);
        let films = || timeline.films_since(self.began()).map(|(_, film)| film);
        films().rfind(is_here).or_else(|| films().next())
    }

    /// Returns whether the lesson's current step is about an event of a hop.
    pub(super) fn is_about(&self, timeline: &Timeline, hop: Hop) -> bool {
        let Some(play) = self.play() else { return false };
        let about = play.lesson().steps.get(play.step()).map(Step::about).unwrap_or_default();
        let world = timeline.world();
        let mut events =
            world.sim().trace().since(hop.first).take_while(|event| event.id < hop.end);
        events.any(|event| about.iter().any(|query| query.matches(world, event)))
    }

    /// Tells the lesson that the learner selected something: a task may be about that.
    pub(super) fn looked_at(&mut self, timeline: &Timeline, entity: &Entity) {
        let looked = match entity {
            Entity::Server(process) => ViewedItem::Server(*process),
            Entity::App(process) => ViewedItem::App(*process),
            Entity::Stream { cluster, name } => {
                ViewedItem::Stream { cluster: *cluster, name: name.clone() }
            }
            Entity::Message { cluster, stream, seq } => {
                ViewedItem::Message { cluster: *cluster, stream: stream.clone(), seq: *seq }
            }
            Entity::Consumer { cluster, stream, name } => ViewedItem::Consumer {
                cluster: *cluster,
                stream: stream.clone(),
                name: name.clone(),
            },
            _ => return,
        };
        let on_course = self.is_on_course(timeline);
        if let Some(course) = self.course.as_mut().filter(|_| on_course) {
            course.play.look(looked);
        }
    }

    /// Marks the visible part of the lesson as read.
    pub(super) fn reveal(&mut self, timeline: &Timeline) {
        if self.is_on_course(timeline)
            && let Some(course) = &mut self.course
        {
            course.play.reveal();
        }
    }

    /// Makes a lesson on the branch `from` continue at this moment, on the current branch.
    pub(super) fn forget_later(&mut self, timeline: &Timeline, from: BranchId) {
        if let Some(course) = self.course.as_mut().filter(|course| course.branch == from) {
            course.branch = timeline.history.current();
            course.play.forget_after(timeline.world().position());
            course.version += 1;
        }
    }
}

impl Playback {
    /// Lets the lesson see this moment, and carries out its next inputs.
    pub(super) fn follow_lesson(&mut self) {
        while let Some(course) = &mut self.lesson.course {
            if self.timeline.history.current() != course.branch {
                return;
            }
            let before = course.play.waiting();
            course.play.follow(self.timeline.world().position());
            if !self.timeline.history.at_head() || !course.play.is_at_end() {
                return;
            }
            match course.play.poll(self.timeline.world()) {
                PollResult::Apply(inputs) => {
                    for input in inputs {
                        self.give(input);
                    }
                }
                PollResult::Wait(waiting) => {
                    course.stop = self.timeline.spot();
                    if before != Some(waiting) {
                        course.version += 1;
                        // Type in the task's console: the learner may have used another one before.
                        let console_client = course.play.console_client_of_goal();
                        console_client
                            .into_iter()
                            .for_each(|console_client| self.timeline.type_as(console_client));
                    }
                    return;
                }
            }
        }
    }

    /// Prepares for an action of the learner: within the lesson if a task is open, else on a separate
    /// branch.
    pub(super) fn before_learner_acts(&mut self, unseen: bool) {
        let position = self.timeline.world().position();
        let on_course = self.lesson.is_on_course(&self.timeline);
        let Some(course) = self.lesson.course.as_mut().filter(|_| on_course) else { return };
        if course.play.lets_act(position, unseen) {
            course.is_learners = true;
            course.tried = Some(course.play.log().len());
        } else {
            self.leave_lesson();
        }
    }

    /// Starts a branch beside the lesson's.
    pub(super) fn leave_lesson(&mut self) {
        self.remember();
        self.rest();
        self.timeline.fork();
        if let Some(course) = &mut self.lesson.course {
            course.version += 1;
        }
    }

    /// Leaves the lesson's branch before time passes: its own time stands still while it waits for the
    /// learner.
    pub(super) fn before_time_passes(&mut self) {
        if self.lesson.is_at_stop(&self.timeline) && self.timeline.history.at_head() {
            self.leave_lesson();
        }
    }

    /// Goes to the place where the lesson continues.
    pub(super) fn go_to_the_stop(&mut self) {
        let Some(course) = &mut self.lesson.course else { return };
        let (stop, marks) = (course.stop, course.play.log().len());
        let is_there = course.play.is_at_end() && self.timeline.history.at_head();
        course.play.read_to(marks, stop.position);
        if !is_there {
            self.rest();
            self.timeline.go_to(stop);
            self.arrived();
        }
        // The lesson must be asked what it waits for.
        self.follow_lesson();
    }

    /// Goes to the end of a step that was entered before.
    pub(super) fn go_to_step(&mut self, step: usize) {
        let Some(course) = &mut self.lesson.course else { return };
        if step >= course.play.furthest() {
            return self.go_to_the_stop();
        }
        let Some(mark) = course.play.go_to(step) else { return };
        let seen = course.play.seen();
        self.rest();
        self.timeline.go_to(Cursor { position: mark.position, at: mark.at });
        if let Some(course) = &mut self.lesson.course {
            course.play.read_to(seen, mark.position);
        }
        self.arrived();
    }

    /// Returns to the lesson's branch: to the place where the lesson continues or, after going back in it, to
    /// the moment that was left.
    pub(super) fn return_to_lesson(&mut self) {
        let Some(branch) = self.lesson.course.as_ref().map(|course| course.branch) else { return };
        if self.timeline.history.current() == branch {
            return;
        }
        let left = self.undo.iter().rfind(|moment| moment.branch == branch).map(|left| left.spot);
        self.remember();
        self.rest();
        self.timeline.switch(branch);
        let play = self.lesson.course.as_mut().map(|course| &mut course.play);
        match (left, play.filter(|play| !play.is_at_end())) {
            (Some(left), Some(play)) => {
                play.read_to(play.seen(), left.position);
                self.timeline.go_to(left);
                self.arrived();
            }
            _ => self.go_to_the_stop(),
        }
    }
}
