//! The lesson's own cluster. A lesson continues whatever the learner does: in their world as long as it
//! works there as the author says, else in the author's world, with the learner's kept as a branch. To
//! know that, both are played ahead, in slices while there is nothing else to do.

use std::sync::Arc;

use crate::lesson::{
    Autoplay, Lesson, LessonEvent, Part, Playthrough, WaitReason, first_difference,
};
use crate::view::events::filter::Filter;
use crate::view::events::step_index::Track;
use crate::world::TopologyError;

use super::Player;
use super::film::Cursor;
use super::lesson::LessonState;
use super::playback::{Mode, Playback};
use super::timeline::BranchState;

/// The lesson as its author plays it.
#[derive(Debug, Clone)]
pub(super) struct Author {
    autoplay: Autoplay,
    track: Track,
}

impl Author {
    fn new(play: &Playthrough) -> Option<Self> {
        let autoplay = Autoplay::new(play.lesson()).ok()?;
        let track = Track::new(autoplay.history().cursor());
        Some(Self { autoplay, track })
    }

    /// Advances by one step. Returns false at the end.
    fn go_on(&mut self, filter: &Filter) -> bool {
        let track = &mut self.track;
        self.autoplay.go_on(&mut |world| {
            track.record(world, filter, false);
        })
    }

    /// Plays on until it gets to this step of a step, and returns the length of its log up to there,
    /// including the answers; none if it never gets there.
    pub(super) fn marks_to(
        &mut self,
        step: usize,
        event: &LessonEvent,
        filter: &Filter,
    ) -> Option<usize> {
        let mut is_over = false;
        loop {
            let mut entered = 0;
            let log = self.autoplay.play().log();
            let found = log.iter().position(|mark| {
                if let LessonEvent::Entered(now) = mark.event {
                    entered = now;
                }
                entered == step && mark.event == *event
            });
            if let Some(place) = found {
                let after = log.iter().skip(place + 1);
                let answers =
                    after.take_while(|mark| matches!(mark.event, LessonEvent::Answered(..)));
                return Some(place + 1 + answers.count());
            }
            if is_over {
                return None;
            }
            // The last step may be the one that is searched.
            is_over = !self.go_on(filter);
        }
    }
}

/// The lesson played ahead in the learner's world, to check whether it works there.
#[derive(Debug)]
pub(super) struct Trial {
    autoplay: Autoplay,
    /// The length of the log at the start of the check.
    from: usize,
    /// The result, once known: the first step that does not work, or none.
    fails_in: Option<Option<usize>>,
}

impl Player {
    /// Creates a player for a lesson at the beginning of a step, in the author's world.
    ///
    /// # Errors
    /// If the lesson's world is invalid.
    pub fn for_lesson_at(lesson: Arc<Lesson>, step: usize) -> Result<Self, TopologyError> {
        Self::for_lesson_after(lesson, step, &LessonEvent::Entered(step))
    }

    /// Does the same for the moment after a step of the step.
    pub(super) fn for_lesson_after(
        lesson: Arc<Lesson>,
        step: usize,
        event: &LessonEvent,
    ) -> Result<Self, TopologyError> {
        let mut player = Self::at_beginning(lesson)?;
        let Playback { timeline, lesson, .. } = &mut player.playback;
        lesson.meet_author();
        let author = lesson.author.as_mut().filter(|_| *event != LessonEvent::Entered(0));
        let place = author.and_then(|author| author.marks_to(step, event, &timeline.filter));
        if let Some(place) = place {
            player.playback.take_authors_world(place);
        }
        player.after_command();
        Ok(player)
    }
}

impl LessonState {
    /// Returns whether the learner has acted in the lesson's world.
    fn is_learners(&self) -> bool {
        self.course.as_ref().is_some_and(|course| course.is_learners)
    }

    /// Returns whether the check has found that a step up to this one does not work in the learner's world.
    fn fails_by(&self, step: usize) -> bool {
        let fails_in = self.trial.as_ref().and_then(|trial| trial.fails_in.flatten());
        fails_in.is_some_and(|fails_in| fails_in <= step)
    }

    pub(super) fn meet_author(&mut self) {
        if self.author.is_none() {
            self.author = self.play().and_then(Author::new).map(Box::new);
        }
    }

    fn judge(&mut self) {
        let (Some(author), Some(trial)) = (&self.author, &mut self.trial) else { return };
        let (own, other) = (author.autoplay.play(), trial.autoplay.play());
        let unfinished = other.waiting() != Some(WaitReason::End);
        let fails_in = first_difference(own, other, trial.from);
        trial.fails_in = Some(fails_in.or_else(|| unfinished.then(|| other.step())));
    }

    /// Returns whether a check of the lesson has failed since its log had `marks` entries.
    pub(super) fn has_failed(&self, marks: usize) -> bool {
        let log = self.play().map_or(&[][..], Playthrough::log);
        let mut new = log.iter().skip(marks);
        new.any(|mark| matches!(mark.event, LessonEvent::Failed { .. }))
    }
}

impl Playback {
    /// Uses idle time to play the lesson ahead for this many steps. Returns whether there is more to do.
    pub fn prepare(&mut self, steps: u32) -> bool {
        let lesson = &mut self.lesson;
        if !lesson.is_learners() || self.scenes.is_some() {
            return false;
        }
        lesson.meet_author();
        for _ in 0..steps {
            let author = lesson.author.as_mut();
            if author.is_some_and(|author| author.go_on(&self.timeline.filter)) {
                continue;
            }
            let trial = lesson.trial.as_mut().filter(|trial| trial.fails_in.is_none());
            let Some(trial) = trial else { return false };
            if !trial.autoplay.go_on(&mut |_| {}) {
                lesson.judge();
                self.avoid_wrong_question();
                return false;
            }
        }
        true
    }

    /// Switches to the author's world if an open question has another answer in the learner's: its choices
    /// would not fit.
    pub(super) fn avoid_wrong_question(&mut self) {
        let step = self.lesson.play().map_or(0, Playthrough::step);
        if self.lesson.fails_by(step)
            && matches!(self.lesson.waits_for(&self.timeline), Some(WaitReason::Choice(_)))
            && self.mode == Mode::Rest
            && self.timeline.history.at_head()
        {
            self.change_world_if_needed(step);
        }
    }

    /// Switches to the author's world before a step that would not work in the learner's.
    pub(super) fn change_world_if_needed(&mut self, step: usize) {
        if self.lesson.trial.is_none() {
            return;
        }
        while self.prepare(u32::MAX) {}
        if self.lesson.fails_by(step) {
            self.change_world(self.lesson.marks(), self.timeline.spot());
            // The lesson must be asked what it waits for there.
            self.follow_lesson();
        }
    }

    /// Checks what has happened in the lesson since its log had `marks` entries. If it differs from the
    /// author's course, the lesson continues in the author's world: then returns whether an open task must
    /// be done there.
    pub(super) fn changes_world(&mut self, marks: usize, since: Cursor) -> Option<bool> {
        let Self { timeline, lesson, .. } = self;
        if !lesson.is_learners() || !lesson.is_on_course(timeline) {
            return None;
        }
        let play = lesson.play()?;
        let log = play.log();
        let is_goal = |item: usize| {
            let step = play.lesson().steps.get(play.step());
            let part = step.and_then(|step| step.items.get(item)).map(|item| &item.part);
            matches!(part, Some(Part::Goal(_)))
        };
        let done = |n: &usize| match log.get(*n).map(|mark| &mark.event) {
            Some(LessonEvent::Passed(item)) => is_goal(*item),
            _ => false,
        };
        let reached = (marks..log.len()).rfind(done).map(|place| place + 1);
        let failed = lesson.has_failed(marks);
        if log.len() == marks && !failed {
            return None;
        }
        let was_doing = failed && reached.is_none() && {
            let failed = log.iter().rev().find_map(|mark| match mark.event {
                LessonEvent::Failed { item, .. } => Some(item),
                _ => None,
            });
            failed.is_some_and(is_goal)
        };
        let (step, last) = (play.step(), log.last().map(|mark| mark.event.clone()));
        lesson.meet_author();
        if let (Some(author), Some(last), false) = (&mut lesson.author, last, failed) {
            author.marks_to(step, &last, &timeline.filter);
        }
        let (author, play) = (lesson.author.as_ref()?, lesson.play()?);
        let from = reached.unwrap_or(marks);
        let differs = failed || first_difference(author.autoplay.play(), play, from).is_some();
        if !differs {
            if reached.is_some() {
                lesson.trial = Some(Trial {
                    autoplay: Autoplay::from(play.clone(), timeline.world().clone()),
                    from: play.log().len(),
                    fails_in: None,
                });
            }
            return None;
        }
        self.change_world(from, since).then_some(was_doing)
    }

    /// Continues in the author's world from the point where the learner's log had `marks` entries. Undo
    /// restores the learner's world at `left`. Returns false if the author never gets to that point.
    fn change_world(&mut self, marks: usize, left: Cursor) -> bool {
        self.lesson.meet_author();
        let Some(play) = self.lesson.play() else { return false };
        let mut step = 0;
        let mut last = None;
        for mark in play.log().iter().take(marks) {
            match mark.event {
                LessonEvent::Entered(entered) => (step, last) = (entered, Some(mark.event.clone())),
                LessonEvent::Passed(_) => last = Some(mark.event.clone()),
                LessonEvent::Answered(..) | LessonEvent::Failed { .. } => {}
            }
        }
        let (Some(author), Some(last)) = (&mut self.lesson.author, last) else { return false };
        let Some(place) = author.marks_to(step, &last, &self.timeline.filter) else { return false };
        self.remember();
        if let Some(moment) = self.undo.last_mut() {
            moment.spot = left;
        }
        self.take_authors_world(place);
        if let Some(course) = &mut self.lesson.course {
            course.has_changed_world = true;
        }
        true
    }

    /// Continues in the author's world from the point where the author's log had `marks` entries.
    pub(super) fn take_authors_world(&mut self, marks: usize) {
        let Some(author) = &self.lesson.author else { return };
        let (mut own, history) = (author.autoplay.play().clone(), author.autoplay.history());
        let Some(mark) = own.log().get(marks.saturating_sub(1)) else { return };
        let (position, at) = (mark.position, mark.at);
        let (history, track) = (history.clone(), author.track.fork(position));
        self.timeline.history.adopt(&history, position);
        self.timeline.history.idle_until(at);
        self.timeline.strands.push(BranchState::of(track));
        self.timeline.refilter();
        let (branch, stop) = (self.timeline.history.current(), self.timeline.spot());
        own.cut(marks);
        if let Some(course) = &mut self.lesson.course {
            own.read_as(&course.play);
            course.play = own;
            course.branch = branch;
            course.stop = stop;
            course.is_learners = false;
            course.version += 1;
        }
        self.lesson.trial = None;
        self.mode = Mode::Rest;
        self.moved();
    }
}
