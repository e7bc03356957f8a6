//! Finds a learner's step, answers and tasks again after the author has added, removed or reordered some.
//!
//! A state has the keys of its lesson: `STEPS-QUESTIONS-TASKS`, with a short hash of each heading, question and
//! task. One that was reworded has another key, and is recognised by its neighbours.

use windtunnel_engine::kernel::Digest;
use windtunnel_lesson::place::{LearnerRecord, Place, SavedTries};
use windtunnel_lesson::{Lesson, prose};

/// The hexadecimal digits of a key.
const KEY_DIGITS: usize = 3;

/// Returns the keys of a lesson's steps, questions and tasks.
pub(super) fn keys(lesson: &Lesson) -> String {
    let key = |text: &str| {
        let mut digest = Digest::new(0);
        digest.bytes(text.as_bytes());
        format!("{:0KEY_DIGITS$x}", digest.value() >> (64 - 4 * KEY_DIGITS))
    };
    let steps: String = lesson.steps.iter().map(|step| key(&step.title)).collect();
    let questions: String =
        lesson.predictions().map(|(_, ask)| key(&prose::plain(&ask.question))).collect();
    let tasks: String = lesson.goals().map(|(_, goal)| key(&prose::plain(&goal.task))).collect();
    format!("{steps}-{questions}-{tasks}")
}

/// The earlier index of each step, question or task of a lesson; none for a new one.
struct Alignment {
    earlier: Vec<Option<usize>>,
    earlier_count: usize,
}

impl Alignment {
    /// Pairs equal keys, and then the reworded ones between them. If a gap has grown or shrunk, nothing says
    /// which is which, so it is paired only if `may_guess`.
    fn new(old: &str, new: &str, may_guess: bool) -> Self {
        let [old, new] = [old, new].map(|keys| keys.as_bytes().as_chunks::<KEY_DIGITS>().0);
        let mut is_free = vec![true; old.len()];
        let mut earlier = Vec::new();
        for key in new {
            let found = (0..old.len()).find(|&n| is_free[n] && old[n] == *key);
            if let Some(n) = found {
                is_free[n] = false;
            }
            earlier.push(found);
        }
        let mut next = 0;
        for run in earlier.chunk_by_mut(|a, b| a.is_none() && b.is_none()) {
            if let [Some(n)] = run {
                next = *n + 1;
                continue;
            }
            let gap: Vec<usize> = (next..old.len()).take_while(|&n| is_free[n]).collect();
            if may_guess || gap.len() == run.len() {
                for (slot, n) in run.iter_mut().zip(gap) {
                    *slot = Some(n);
                }
            }
        }
        Self { earlier, earlier_count: old.len() }
    }

    fn is_unchanged(&self) -> bool {
        self.earlier.iter().copied().eq((0..self.earlier_count).map(Some))
    }

    fn present_index(&self, earlier: usize) -> Option<usize> {
        self.earlier.iter().position(|it| *it == Some(earlier))
    }

    /// Puts values into the present order.
    fn reorder<T: Clone>(&self, values: &[Option<T>]) -> Vec<Option<T>> {
        self.earlier.iter().map(|n| values.get((*n)?)?.clone()).collect()
    }
}

/// The changes to the order or number of a lesson's steps, questions and tasks.
pub(super) struct Revision {
    steps: Alignment,
    questions: Alignment,
    tasks: Alignment,
}

impl Revision {
    /// Returns the changes since a lesson had these keys; none if everything has its old index, or there are
    /// no keys.
    pub(super) fn since(earlier_keys: &str, lesson: &Lesson) -> Option<Self> {
        let present_keys = keys(lesson);
        let mut lists = earlier_keys.split('-').zip(present_keys.split('-'));
        // A step close to the learner's is better than none, but a result must not go to another question.
        let mut align =
            |may_guess| lists.next().map(|(old, new)| Alignment::new(old, new, may_guess));
        let (steps, questions, tasks) = (align(true)?, align(false)?, align(false)?);
        if [&steps, &questions, &tasks].into_iter().all(Alignment::is_unchanged) {
            return None;
        }
        Some(Self { steps, questions, tasks })
    }

    /// Puts values that belong to the questions into their present order.
    pub(super) fn questions<T: Clone>(&self, values: &[Option<T>]) -> Vec<Option<T>> {
        self.questions.reorder(values)
    }

    /// Puts values that belong to the tasks into their present order.
    pub(super) fn tasks<T: Clone>(&self, values: &[Option<T>]) -> Vec<Option<T>> {
        self.tasks.reorder(values)
    }

    /// Returns the present place of the learner's furthest step, with an empty record. If that step is gone,
    /// the place is after the nearest earlier one.
    pub(super) fn furthest(&self, lesson: &Lesson, furthest: usize, items: usize) -> Place {
        let at = |step, items| Place { step, furthest: step, items, ..lesson.first_place() };
        if let Some(step) = self.steps.present_index(furthest) {
            return at(step, items);
        }
        let mut before = (0..furthest.min(self.steps.earlier_count)).rev();
        match before.find_map(|earlier| self.steps.present_index(earlier)) {
            Some(step) if step + 1 < lesson.steps.len() => at(step + 1, 0),
            Some(last) => at(last, lesson.steps[last].items.len()),
            None => at(0, 0),
        }
    }

    /// Returns the present place for a saved one, with the learner's choices and first tries.
    pub(super) fn place(&self, lesson: &Lesson, saved: &Place, tries: &SavedTries) -> Place {
        let (answers, tasks) = (self.questions(&tries.answers), self.tasks(&tries.tasks));
        let record = LearnerRecord {
            choices: self.questions(&saved.record.choices),
            first_tries: Some(SavedTries { answers, tasks, is_from_link: tries.is_from_link }),
            ..LearnerRecord::default()
        };
        let items = if saved.step > saved.furthest { 0 } else { saved.items };
        Place { record, ..self.furthest(lesson, saved.step.max(saved.furthest), items) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Aligns keys that are given as one letter each, and returns the earlier indices, or `.` for none.
    fn align(old: &str, new: &str, may_guess: bool) -> String {
        let [old, new] =
            [old, new].map(|keys| keys.chars().flat_map(|it| [it; KEY_DIGITS]).collect::<String>());
        let earlier = Alignment::new(&old, &new, may_guess).earlier;
        earlier.iter().map(|it| it.map_or(".".to_owned(), |n| n.to_string())).collect()
    }

    #[test]
    fn a_key_is_found_wherever_it_is_and_a_reworded_one_by_its_neighbours() {
        for (old, new, expected) in [
            ("abc", "xabc", ".012"),
            ("abc", "cab", "201"),
            ("abc", "ac", "02"),
            ("abc", "xyz", "012"),
            ("abc", "nabx", ".012"),
            ("aab", "baa", "201"),
            ("abc", "axyc", "0..2"),
            ("", "a", "."),
        ] {
            assert_eq!(align(old, new, false), expected, "{old} to {new}");
        }
        assert_eq!(align("abc", "axyc", true), "01.2");
    }
}
