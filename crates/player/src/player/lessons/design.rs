//! The results of the tests of a learner's design, and the replay of one of them on a branch beside the
//! lesson's.

use windtunnel_engine::kernel::{BranchId, Time};
use windtunnel_engine::world::Input;
use windtunnel_lesson::design::TestResult;
use windtunnel_lesson::{ItemId, Judgement, Playthrough};
use windtunnel_model::lesson::{LessonView, NextStep};
use windtunnel_panels::lesson_panel::test_result;

use super::LessonRunner;
use crate::player::timeline::{Cursor, Timeline};

/// A design, and the results of its tests.
#[derive(Debug)]
pub(crate) struct TestedDesign {
    pub(crate) task: ItemId,
    /// The branch and the moment at which the learner ran the tests.
    pub(crate) branch: BranchId,
    pub(crate) start: Cursor,
    /// The moment from which their runs branch off.
    pub(crate) origin: Cursor,
    /// The moment in those runs at which the design is built, and the test begins.
    pub(crate) built_at: Cursor,
    /// The result of each test, in order.
    pub(crate) results: Vec<TestResult>,
}

/// The run of a test that is played again.
#[derive(Debug)]
pub(super) struct Watch {
    /// The index of the test.
    test: usize,
    branch: BranchId,
    /// The number of its inputs that have been applied.
    applied: usize,
}

impl LessonRunner {
    /// Keeps the results of a design's tests, or forgets the last ones.
    pub(crate) fn set_tested_design(&mut self, design: Option<TestedDesign>) {
        self.design = design;
        self.watch = None;
        self.clear_remarks();
    }

    /// Returns the design that was tested last in the reader's step.
    pub(crate) fn tested_design(&self) -> Option<&TestedDesign> {
        self.design.as_ref().filter(|design| design.task.step == self.step())
    }

    /// Returns whether a design task is open, and the learner has seen what leads up to it.
    pub(crate) fn is_designing(&self, timeline: &Timeline) -> bool {
        let position = self.left_at(timeline).unwrap_or(timeline.world().position());
        self.playthrough()
            .is_some_and(|play| play.waits_for_design() && play.allows_input_at(position, false))
    }

    /// Returns whether the design has passed all tests as it is now.
    pub(crate) fn has_passed_design(&self, timeline: &Timeline) -> bool {
        self.tested_design().is_some_and(|design| {
            design.results.iter().all(|result| result.judgement.has_passed)
                && !self.is_outdated(design, timeline)
        })
    }

    /// Returns whether a design task is open, and its tests have run on the design as it is now.
    pub(crate) fn has_current_results(&self, timeline: &Timeline) -> bool {
        self.playthrough().is_some_and(Playthrough::waits_for_design)
            && self.tested_design().is_some_and(|design| !self.is_outdated(design, timeline))
    }

    /// Marks the open design task as done, at the end of the lesson's branch.
    pub(crate) fn accept_design(&mut self, timeline: &Timeline) {
        if let Some(active) = self.on_branch(timeline) {
            let task = active.play.place();
            active.play.accept_design(timeline.world());
            self.note_own_design(task);
        }
    }

    /// Begins to play the run of a test again on the current branch, from its design's origin.
    pub(crate) fn begin_watch(&mut self, test: usize, timeline: &Timeline) {
        self.watch = Some(Watch { test, branch: timeline.branch(), applied: 0 });
        self.clear_remarks();
    }

    /// Stops treating a branch as the run of a test.
    pub(crate) fn end_watch(&mut self) {
        if self.watch.take().is_some() {
            self.clear_remarks();
        }
    }

    /// Returns the index of the test whose run the current branch is.
    pub(crate) fn watched_test(&self, timeline: &Timeline) -> Option<usize> {
        Some(self.watch.as_ref().filter(|watch| watch.branch == timeline.branch())?.test)
    }

    /// Returns whether a watched run is still repeating the changes of the design, which are not its story.
    pub(crate) fn is_building_design(&self, timeline: &Timeline) -> bool {
        self.watched_test(timeline).is_some()
            && self
                .design
                .as_ref()
                .is_some_and(|it| timeline.world().position() <= it.built_at.position)
    }

    /// Returns the verdict of the watched test, once its run is over.
    pub(crate) fn watched_verdict(&self, timeline: &Timeline) -> Option<&Judgement> {
        let result = self.design.as_ref()?.results.get(self.watched_test(timeline)?)?;
        (timeline.at_head() && self.watch_wakes_at(timeline).is_none()).then_some(&result.judgement)
    }

    /// Returns the time of the next input of the watched run, or else of its end; none once it is over.
    pub(super) fn watch_wakes_at(&self, timeline: &Timeline) -> Option<Time> {
        let result = self.design.as_ref()?.results.get(self.watched_test(timeline)?)?;
        let next = result.inputs.get(self.watch.as_ref()?.applied).map(|next| next.at);
        let head = timeline.end();
        let is_before_end = head.position < result.end.position || head.at < result.end.at;
        next.or(is_before_end.then_some(result.end.at))
    }

    /// Returns the next input of the watched run, if it is due.
    pub(super) fn poll_watch(&mut self, timeline: &Timeline) -> Option<Vec<Input>> {
        if !timeline.at_head() {
            return None;
        }
        let result = self.design.as_ref()?.results.get(self.watched_test(timeline)?)?;
        let watch = self.watch.as_mut()?;
        let here = timeline.cursor();
        let next = result.inputs.get(watch.applied)?;
        if next.position > here.position || next.at > here.at {
            return None;
        }
        watch.applied += 1;
        Some(vec![next.input.clone()])
    }

    /// Adds the results of the tests to the lesson's panel.
    pub(super) fn add_test_results(&self, timeline: &Timeline, view: &mut LessonView) {
        let (Some(play), Some(design)) = (self.playthrough(), self.tested_design()) else { return };
        let Some(shown) = &mut view.design else { return };
        for (test, result) in shown.tests.iter_mut().zip(&design.results) {
            test.state = test_result(play, timeline.world(), &result.judgement);
        }
        shown.is_outdated = play.place() == design.task && self.is_outdated(design, timeline);
        shown.watched = self.watched_test(timeline);
        if view.next == NextStep::Do && self.has_passed_design(timeline) {
            view.next = NextStep::Next;
        }
    }

    /// Returns whether the learner has changed a design since its test, or has taken a change back.
    fn is_outdated(&self, design: &TestedDesign, timeline: &Timeline) -> bool {
        let branch = timeline.history().branches().get(design.branch.0);
        let last_input = branch.and_then(|branch| branch.inputs.last()).map(|last| last.position);
        let is_before_last_input =
            self.is_on_branch(timeline) && last_input >= Some(timeline.world().position());
        self.branch() != Some(design.branch)
            || last_input >= Some(design.start.position)
            || is_before_last_input
    }
}
