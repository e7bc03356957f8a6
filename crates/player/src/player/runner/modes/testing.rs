//! Testing a design: its tests are played one after the other, off the stage.

use std::cell::Cell;
use std::rc::Rc;

use windtunnel_engine::kernel::Job;
use windtunnel_lesson::design;
use windtunnel_model::Busy;

use crate::player::lessons::TestedDesign;
use crate::player::playback::Playback;
use crate::player::timeline::Cursor;

/// The tests of a design, under way.
#[derive(Debug)]
pub(crate) struct Testing {
    job: Job<TestedDesign>,
    /// The number of tests that are done.
    done: Rc<Cell<usize>>,
    total: usize,
}

impl Testing {
    /// Prepares the tests of the design at the cursor; none if no design task is open.
    pub(crate) fn new(playback: &Playback) -> Option<Self> {
        let play = playback.lesson.playthrough().filter(|play| play.waits_for_design())?.clone();
        let tests = play.goal()?.tests.clone();
        let world = playback.world().clone();
        let inputs = playback.inputs().to_vec();
        let branch = playback.timeline.branch();
        let start = playback.timeline.cursor();
        let total = tests.len();
        let done = Rc::new(Cell::new(0));
        let counter = Rc::clone(&done);
        let job = Job::new(world.meter().clone(), async move |meter| {
            let design = design::Design::new(&play, &inputs, &world, meter).await;
            let mut tested = TestedDesign {
                task: play.place(),
                branch,
                start,
                origin: Cursor { position: design.origin.position, at: design.origin.at },
                built_at: Cursor { position: design.world().position(), at: design.world().now() },
                results: Vec::new(),
            };
            for test in &tests {
                tested.results.push(design::run_test(&play, test, &design, meter).await);
                counter.set(tested.results.len());
            }
            tested
        });
        Some(Self { job, done, total })
    }

    /// Works for a slice. Returns whether all tests are done; the lesson then has their results.
    pub(crate) fn run(&mut self, playback: &mut Playback) -> bool {
        let Some(tested) = self.job.run_slice() else { return false };
        if tested.results.iter().all(|result| result.judgement.has_passed) {
            playback.lesson.note_passed_tests();
        }
        playback.lesson.set_tested_design(Some(tested));
        true
    }

    /// Returns the progress to show.
    pub(crate) fn progress(&self) -> Busy {
        let done = self.done.get();
        let what = format!("Running test {} of {}", done + 1, self.total);
        Busy { what, done: Some(done as f64 / self.total as f64) }
    }
}
