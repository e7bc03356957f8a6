//! The help that a learner has had with tasks. Help outlasts a restart of the step and a reload, and the
//! solution of a skipped task stays out of the console.

use std::ops::Range;

use windtunnel_lesson::place::{Help, LearnerRecord, SavedHelp};
use windtunnel_lesson::{ItemId, Playthrough};

use super::LessonRunner;

impl LessonRunner {
    /// Notes that the learner has asked for the solution of the open task, if there is one.
    pub(crate) fn note_help(&mut self) {
        if let Some(active) = self.active.as_mut().filter(|active| active.play.goal().is_some()) {
            self.helped.insert(active.play.place(), Help::Solution);
            self.first_tries.note(active.play.place(), false);
            active.version += 1;
        }
    }

    /// Notes that the lesson has done the tested tasks before its place, because it goes on in its own world.
    pub(super) fn note_skipped_tasks(&mut self) {
        let Some(active) = &self.active else { return };
        for task in tested_tasks(&active.play).filter(|task| *task < active.play.place()) {
            if self.helped.get(&task) != Some(&Help::Solution) {
                self.helped.insert(task, Help::Skipped);
            }
        }
    }

    /// Notes that the commands of a task are the learner's own.
    pub(super) fn note_own_design(&mut self, task: ItemId) {
        self.first_tries.note(task, !self.helped.contains_key(&task));
        if self.helped.get(&task) == Some(&Help::Skipped) {
            self.helped.insert(task, Help::SkippedAtFirst);
        }
    }

    /// Returns the positions of history at which the lesson has solved a skipped task.
    pub(crate) fn skipped_positions(&self) -> Vec<Range<u64>> {
        let skipped = self.helped.iter().filter(|(_, help)| **help == Help::Skipped);
        skipped.filter_map(|(task, _)| self.playthrough()?.positions_of(*task)).collect()
    }

    /// Returns the help with the tested tasks that the learner had not solved before.
    pub(crate) fn saved_help(&self) -> Vec<SavedHelp> {
        let tasks = self.playthrough().into_iter().flat_map(tested_tasks);
        let unsolved = tasks.filter(|task| !self.solved.contains(task));
        unsolved
            .filter_map(|task| Some(SavedHelp { step: task.step, help: *self.helped.get(&task)? }))
            .collect()
    }

    /// Restores the help and the first tries of an earlier visit, and the choices for the questions that are
    /// over.
    pub(crate) fn restore_record(&mut self, record: &LearnerRecord, choices: &[Option<usize>]) {
        let Some(active) = &mut self.active else { return };
        active.play.restore_choices(choices);
        if let Some(saved) = &record.first_tries {
            self.first_tries.restore(saved, active.play.lesson());
        }
        for task in tested_tasks(&active.play) {
            if let Some(saved) = record.help.iter().find(|saved| saved.step == task.step) {
                self.solved.remove(&task);
                self.helped.insert(task, saved.help);
            } else if self.first_tries.get(task) == Some(true) {
                // Without the learner's run, the lesson's own solution has led here.
                self.solved.insert(task);
                self.helped.remove(&task);
            }
        }
        active.version += 1;
    }
}

fn tested_tasks(play: &Playthrough) -> impl Iterator<Item = ItemId> {
    play.lesson().goals().filter(|(_, goal)| goal.is_tested()).map(|(task, _)| task)
}
