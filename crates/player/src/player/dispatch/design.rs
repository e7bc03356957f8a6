//! The commands of a task with a design: running its tests, watching one, and showing a solution.

use windtunnel_lesson::Press;

use super::actions::Action;
use crate::player::Player;
use crate::player::runner::modes::{Mode, Testing};
use crate::player::timeline::Destination;

impl Player {
    /// Tests the design that the learner sees, and plays the first test that fails, or else the last.
    pub(super) fn run_tests(&mut self) {
        self.test_design(Self::watch_decisive_test);
    }

    /// Tests the design that the learner sees, off the stage, and calls `then` with the results in place.
    pub(in crate::player) fn test_design(&mut self, then: fn(&mut Self)) {
        self.runner.go_to_design(&mut self.playback);
        self.runner.then("run the tests", move |player| {
            if let Some(testing) = Testing::new(&player.playback) {
                player.playback.lesson.set_tested_design(None);
                player.runner.set_mode(Mode::Test(Box::new(testing)), &mut player.playback);
                player.runner.then("use the results", then);
            }
        });
    }

    fn watch_decisive_test(&mut self) {
        let Some(design) = self.playback.lesson.tested_design() else { return };
        let failure = design.results.iter().position(|it| !it.judgement.has_passed);
        // A design's own world is idle, so only the run of a test shows that it works.
        if let Some(test) = failure.or(design.results.len().checked_sub(1)) {
            self.watch_test(test);
        }
    }

    /// Plays the run of a test on a new branch, from its design's origin.
    pub(super) fn watch_test(&mut self, test: usize) {
        let design = self.playback.lesson.tested_design();
        let Some(design) = design.filter(|design| test < design.results.len()) else { return };
        let (branch, start) = (design.branch, design.origin);
        self.runner.pause(&mut self.playback);
        self.runner.go_to(branch, Destination::Cursor(start), &mut self.playback);
        self.runner.then("play the test", move |player| {
            player.playback.leave_lesson();
            player.playback.lesson.begin_watch(test, &player.playback.timeline);
            player.continue_lesson();
        });
    }

    /// Applies the author's solution to the design.
    pub(super) fn show_solution(&mut self) {
        self.runner.go_to_design(&mut self.playback);
        self.runner.then("apply the solution", |player| {
            let play = player.playback.lesson.playthrough().filter(|play| play.waits_for_design());
            let Some(goal) = play.and_then(|play| play.goal()) else { return };
            let press = Press::from_actions(goal.actions.clone(), player.world());
            player.playback.lesson.note_help();
            player.act(Action::Press(press));
        });
    }
}
