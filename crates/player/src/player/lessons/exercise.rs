//! The test of a learner's program, on a branch beside the lesson's.

use windtunnel_engine::kernel::BranchId;
use windtunnel_engine::world::Input;
use windtunnel_lesson::{Judgement, TestRun};

use super::LessonRunner;
use crate::player::timeline::Timeline;

/// A test of the learner's program.
#[derive(Debug)]
pub(super) struct ExerciseTest {
    run: TestRun,
    branch: BranchId,
    /// The position at which it was last polled before its result was known.
    reached: u64,
    /// True once the learner has been told its result.
    is_shown: bool,
}

impl LessonRunner {
    /// Begins the test of the step's exercise here, on the current branch.
    pub(crate) fn begin_test(&mut self, timeline: &Timeline) {
        let branch = timeline.branch();
        let reached = timeline.world().position();
        let run = self.playthrough().and_then(|play| TestRun::for_program(play, timeline.world()));
        self.test = run.map(|run| ExerciseTest { run, branch, reached, is_shown: false });
        self.clear_remarks();
    }

    /// Returns whether the learner has seen their program pass the test.
    pub(crate) fn has_passed_test(&self) -> bool {
        self.judgement().is_some_and(|judgement| judgement.has_passed)
    }

    /// Forgets the test. Returns whether the learner has seen their program pass it.
    pub(crate) fn end_test(&mut self) -> bool {
        let has_passed = self.has_passed_test();
        if self.test.take().is_some() {
            self.clear_remarks();
        }
        has_passed
    }

    /// Forgets a test whose result was not shown yet: after an interference, it would prove nothing.
    pub(crate) fn abandon_test(&mut self) {
        if self.judgement().is_none() {
            self.end_test();
        }
    }

    /// Returns the test on the current branch.
    pub(crate) fn test_here(&self, timeline: &Timeline) -> Option<&TestRun> {
        Some(&self.test.as_ref().filter(|test| test.branch == timeline.branch())?.run)
    }

    /// Returns the result of the test, once it was shown.
    pub(super) fn judgement(&self) -> Option<&Judgement> {
        self.test.as_ref().filter(|test| test.is_shown)?.run.judgement()
    }

    /// Returns whether the cursor is where the test has ended.
    pub(crate) fn is_at_end_of_test(&self, timeline: &Timeline) -> bool {
        let here = (timeline.branch(), timeline.world().position());
        self.test.as_ref().is_some_and(|test| test.is_shown && (test.branch, test.reached) == here)
    }

    /// Polls the test, and returns its next inputs, if it has any.
    pub(super) fn poll_test(&mut self, timeline: &Timeline) -> Option<Vec<Input>> {
        let test = self.test.as_mut().filter(|test| test.branch == timeline.branch())?;
        if !timeline.at_head() || test.run.judgement().is_some() {
            return None;
        }
        test.reached = timeline.world().position();
        Some(test.run.poll(timeline.world())).filter(|inputs| !inputs.is_empty())
    }

    /// Shows the result of the test as soon as it is known, while its run may still be playing.
    pub(super) fn reveal_judgement(&mut self, timeline: &Timeline) {
        if let Some(test) = self.test.as_mut().filter(|test| test.branch == timeline.branch())
            && !test.is_shown
            && test.run.judgement().is_some()
        {
            test.is_shown = true;
            self.clear_remarks();
        }
    }
}
