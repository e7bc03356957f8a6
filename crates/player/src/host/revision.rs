//! Finds a learner's step, answers and tasks again after the author has added, removed or reordered some.
//!
//! A state has the keys of its lesson: `STEPS-QUESTIONS-TASKS`. A key is made of short hashes of several
//! traits, such as a heading and a question, so that some of them still match after a rewording.

use windtunnel_engine::kernel::Digest;
use windtunnel_lesson::place::{LearnerRecord, Place, SavedTries};
use windtunnel_lesson::{Lesson, prose};

/// The hexadecimal digits of one trait.
const TRAIT_DIGITS: usize = 2;
/// The traits in the key of a step, of a question and of a task.
const STEP_TRAITS: usize = 2;
const QUESTION_TRAITS: usize = 4;
const TASK_TRAITS: usize = 3;
/// The traits that say something alone. The last one of a question does not: its choices may be yes and no.
const TELLING_TRAITS: usize = 3;

/// Returns the keys of a lesson's steps, questions and tasks.
pub(super) fn keys(lesson: &Lesson) -> String {
    let hash = |(seed, text): (u64, &str)| {
        let mut digest = Digest::new(seed);
        digest.bytes(text.as_bytes());
        format!("{:0TRAIT_DIGITS$x}", digest.value() >> (64 - 4 * TRAIT_DIGITS))
    };
    let key = |traits: &[&str]| (0..).zip(traits.iter().copied()).map(hash).collect::<String>();
    let heading = |step: usize| lesson.steps.get(step).map_or("", |it| &it.title);
    let steps: String = lesson.steps.iter().map(|step| key(&[&*step.title; STEP_TRAITS])).collect();
    let mut questions = String::new();
    for (id, ask) in lesson.predictions() {
        let text = prose::plain(&ask.question);
        let answer = match &ask.answer {
            Some(query) => format!("{query} {}", ask.expected_choice().value),
            None => text.clone(),
        };
        let mut choices: Vec<_> = ask.choices.iter().map(|it| prose::plain(&it.label)).collect();
        choices.sort();
        questions += &key(&[heading(id.step), &text, &answer, &choices.concat()]);
    }
    let mut tasks = String::new();
    for (id, goal) in lesson.goals() {
        let text = prose::plain(&goal.task);
        let criteria = goal.tests.iter().flat_map(|test| &test.criteria).map(|it| &it.when);
        let when: String = goal.when.iter().chain(criteria).map(|it| &*it.text).collect();
        tasks += &key(&[heading(id.step), &text, if when.is_empty() { &text } else { &when }]);
    }
    format!("{steps}-{questions}-{tasks}")
}

/// Returns for each trait whether two keys agree in it.
fn agreements<'a>(a: &'a [u8], b: &'a [u8]) -> impl Iterator<Item = bool> + 'a {
    a.chunks(TRAIT_DIGITS).zip(b.chunks(TRAIT_DIGITS)).map(|(a, b)| a == b)
}

/// The earlier index of each step, question or task of a lesson; none for a new one.
struct Alignment {
    earlier: Vec<Option<usize>>,
    earlier_count: usize,
}

impl Alignment {
    /// Pairs the keys that agree in two traits or more, the best first. The others are paired only between
    /// the same neighbours, and only if they agree in one trait or the caller `may_guess`.
    fn new(old: &str, new: &str, traits: usize, may_guess: bool) -> Self {
        let [old, new]: [Vec<&[u8]>; 2] =
            [old, new].map(|keys| keys.as_bytes().chunks(traits * TRAIT_DIGITS).collect());
        let mut is_free = vec![true; old.len()];
        let mut earlier = vec![None; new.len()];
        for needed in (2..=traits).rev() {
            for (slot, key) in earlier.iter_mut().zip(&new).filter(|(slot, _)| slot.is_none()) {
                let fits = |n: usize| agreements(old[n], key).filter(|it| *it).count() >= needed;
                *slot = (0..old.len()).find(|&n| is_free[n] && fits(n));
                if let Some(n) = *slot {
                    is_free[n] = false;
                }
            }
        }
        let mut next = 0;
        for (slot, key) in earlier.iter_mut().zip(&new) {
            if slot.is_none() {
                let mut gap = (next..old.len()).take_while(|&n| is_free[n]);
                *slot = gap.find(|&n| {
                    may_guess || agreements(old[n], key).take(TELLING_TRAITS).any(|it| it)
                });
            }
            if let Some(n) = *slot {
                (is_free[n], next) = (false, n + 1);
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
        let mut align = |traits, may_guess| {
            lists.next().map(|(old, new)| Alignment::new(old, new, traits, may_guess))
        };
        let steps = align(STEP_TRAITS, true)?;
        let (questions, tasks) = (align(QUESTION_TRAITS, false)?, align(TASK_TRAITS, false)?);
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

    /// Returns the place at which a learner goes on, with their record in its present order. One who had
    /// not finished goes back to the first untried question or task, whose answer would otherwise be shown.
    pub(super) fn resume(&self, lesson: &Lesson, saved: &Place, record: LearnerRecord) -> Place {
        let items = if saved.step > saved.furthest { 0 } else { saved.items };
        let furthest = saved.step.max(saved.furthest);
        let mut place = self.find_step(lesson, furthest, items);
        let tries = record.first_tries.clone().unwrap_or_default();
        let questions = lesson
            .predictions()
            .map(|(id, _)| id.step)
            .zip(&self.questions.earlier)
            .zip(tries.answers);
        let tasks = lesson.goals().map(|(id, _)| id.step).zip(&self.tasks.earlier).zip(tries.tasks);
        let untried: Vec<_> =
            questions.chain(tasks).filter(|it| it.1.is_none()).map(|it| it.0).collect();
        let has_finished = furthest.saturating_add(1) >= self.steps.earlier_count
            && untried.iter().all(|(_, earlier)| earlier.is_none());
        if !has_finished
            && let Some(step) = untried.iter().map(|(step, _)| *step).min()
            && step <= place.furthest
        {
            (place.step, place.furthest, place.items) = (step, step, 0);
        }
        Place { record, ..place }
    }

    /// Returns the present place of a step. If that is gone, the place is after the nearest earlier one.
    fn find_step(&self, lesson: &Lesson, furthest: usize, items: usize) -> Place {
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
        self.resume(lesson, saved, record)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Aligns keys of three traits, each given as a letter. Returns the earlier indices, or `.` for none.
    fn align(old: &str, new: &str, may_guess: bool) -> String {
        let [old, new]: [String; 2] = [old, new]
            .map(|keys| keys.replace(' ', "").chars().flat_map(|it| [it; TRAIT_DIGITS]).collect());
        let earlier = Alignment::new(&old, &new, 3, may_guess).earlier;
        earlier.iter().map(|it| it.map_or(".".to_owned(), |n| n.to_string())).collect()
    }

    #[test]
    fn a_key_is_found_by_its_traits_and_a_replaced_one_is_not() {
        for (old, new, expected) in [
            ("aaa bbb ccc", "xxx aaa bbb ccc", ".012"),
            ("aaa bbb ccc", "ccc aaa bbb", "201"),
            ("aaa bbb ccc", "aaa ccc", "02"),
            ("aaa bbb ccc", "xxa yyb zzc", "012"),
            ("aaa bbb ccc", "aaa xxx yyb ccc", "0.12"),
            ("aaa bbb ccc", "xxx yyy ccc", "..2"),
            ("aqq bqq", "bqq aqq", "10"),
            ("", "aaa", "."),
        ] {
            assert_eq!(align(old, new, false), expected, "{old} to {new}");
        }
        assert_eq!(align("aaa bbb ccc", "aaa xxx yyy ccc", true), "01.2");
    }
}
