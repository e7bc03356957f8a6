//! The outcomes that make a learner's score. They outlast a restart of a step, an undo and a reload.

use std::collections::{BTreeMap, BTreeSet};

use windtunnel_lesson::place::{SavedTries, Solved};
use windtunnel_lesson::{ItemId, Lesson, Playthrough};
use windtunnel_model::lesson::LessonScore;

/// The outcome of the first try at each question and task.
#[derive(Debug, Clone, Default)]
pub(crate) struct FirstTries {
    /// True for a right answer, and for a task that was solved without help.
    outcomes: BTreeMap<ItemId, bool>,
    /// The questions that the learner has answered, and the engine not yet.
    awaited: BTreeSet<ItemId>,
    /// True if `outcomes` came with a link. The learner's first own try replaces them.
    is_from_link: bool,
}

impl FirstTries {
    /// Notes the outcome of a try, unless there was an earlier one.
    pub(super) fn note(&mut self, item: ItemId, is_solved: bool) {
        if std::mem::take(&mut self.is_from_link) {
            self.outcomes.clear();
        }
        self.outcomes.entry(item).or_insert(is_solved);
    }

    /// Notes that the learner has answered a question, or declined to.
    pub(super) fn await_verdict(&mut self, question: ItemId) {
        self.awaited.insert(question);
    }

    /// Notes the verdicts on the learner's answers that the engine has given by now.
    pub(super) fn note_verdicts(&mut self, play: &Playthrough) {
        for (question, is_right) in play.verdicts() {
            if self.awaited.remove(&question) {
                self.note(question, is_right);
            }
        }
    }

    /// Returns the outcome at an item, if it was tried.
    pub(crate) fn get(&self, item: ItemId) -> Option<bool> {
        self.outcomes.get(&item).copied()
    }

    /// Returns the outcomes that the learner has earned, which excludes those of a link.
    pub(crate) fn own(&self) -> Self {
        if self.is_from_link { Self::default() } else { self.clone() }
    }

    pub(crate) fn save(&self, lesson: &Lesson) -> SavedTries {
        SavedTries {
            answers: lesson.predictions().map(|(question, _)| self.get(question)).collect(),
            tasks: lesson.goals().map(|(task, _)| self.get(task)).collect(),
            is_from_link: self.is_from_link,
        }
    }

    /// Replaces the outcomes. If the number of questions or tasks has changed, nothing says to which of them
    /// an outcome belongs, so those are left out.
    pub(super) fn restore(&mut self, saved: &SavedTries, lesson: &Lesson) {
        let questions: Vec<_> = lesson.predictions().map(|(question, _)| question).collect();
        let tasks: Vec<_> = lesson.goals().map(|(task, _)| task).collect();
        self.outcomes.clear();
        self.is_from_link = saved.is_from_link;
        for (items, outcomes) in [(questions, &saved.answers), (tasks, &saved.tasks)] {
            if items.len() == outcomes.len() {
                let pairs = items.into_iter().zip(outcomes);
                self.outcomes.extend(pairs.filter_map(|(item, outcome)| Some((item, (*outcome)?))));
            }
        }
    }

    pub(crate) fn score(&self, lesson: &Lesson) -> LessonScore {
        let count = |items: &[ItemId]| Solved {
            solved: items.iter().filter(|item| self.get(**item) == Some(true)).count(),
            of: items.len(),
        };
        let questions: Vec<_> = lesson.predictions().map(|(question, _)| question).collect();
        let tasks: Vec<_> = lesson.goals().map(|(task, _)| task).collect();
        let tested = lesson.goals().filter(|(_, goal)| goal.is_tested());
        let untried = questions.iter().chain(&tasks).filter(|item| self.get(**item).is_none());
        let skipped: BTreeSet<usize> = untried.map(|item| item.step + 1).collect();
        LessonScore {
            questions: count(&questions),
            tasks: count(&tasks),
            tested: count(&tested.map(|(task, _)| task).collect::<Vec<_>>()),
            skipped: skipped.into_iter().collect(),
            is_from_link: self.is_from_link,
        }
    }
}
