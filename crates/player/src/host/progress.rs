//! A learner's place and first tries without their run, as a state of a few characters:
//! `p.STEP.FURTHEST.ITEMS.QUESTIONS.TASKS.KEYS`. A SCORM record has room for one for each lesson of a course,
//! at least without [the keys](revision).
//!
//! Each question and task has a character: `-` without a try, `Y` if it was solved, and otherwise `N` or the
//! index of the wrong choice in base 36.

use windtunnel_lesson::Lesson;
use windtunnel_lesson::place::{LearnerRecord, Place, SavedChoice, SavedTries};

use super::revision::{self, Revision};

/// The beginning of such a state. The other states begin with the number of their format.
pub(super) const PREFIX: &str = "p.";
const RADIX: u32 = 36;

/// Returns the state for a place in a lesson, and the learner's own tries.
pub(super) fn encode(lesson: &Lesson, place: &Place, tries: &SavedTries) -> String {
    let mark = |outcome: &Option<bool>| match outcome {
        None => '-',
        Some(true) => 'Y',
        Some(false) => 'N',
    };
    let mut questions = String::new();
    for (n, ((_, ask), outcome)) in lesson.predictions().zip(&tries.answers).enumerate() {
        let choice = place.record.choices.get(n).and_then(Option::as_ref);
        let wrong_choice = match choice {
            Some(choice) if *outcome == Some(false) && choice.index != ask.expected => {
                char::from_digit(choice.index as u32, RADIX)
            }
            _ => None,
        };
        questions.push(wrong_choice.unwrap_or(mark(outcome)));
    }
    let tasks: String = tries.tasks.iter().map(mark).collect();
    let Place { step, furthest, items, .. } = *place;
    let (furthest, items) = if step > furthest { (step, 0) } else { (furthest, items) };
    format!("{PREFIX}{step}.{furthest}.{items}.{questions}.{tasks}.{}", revision::keys(lesson))
}

/// Returns the place that a state has in a lesson, and whether the lesson has had a [`Revision`] since; none if
/// the state is damaged.
pub(super) fn decode(lesson: &Lesson, text: &str) -> Option<(Place, bool)> {
    let parts: Vec<&str> = text.strip_prefix(PREFIX)?.split('.').collect();
    let [step, furthest, items, questions, tasks, ref keys @ ..] = parts[..] else { return None };
    let (step, furthest, items) = (step.parse().ok()?, furthest.parse().ok()?, items.parse().ok()?);
    let [mut questions, mut tasks]: [Vec<Option<char>>; 2] =
        [questions, tasks].map(|marks| marks.chars().map(|it| (it != '-').then_some(it)).collect());
    let place = Place { step, furthest, items, ..lesson.first_place() };
    let revision = keys.first().and_then(|keys| Revision::since(keys, lesson));
    if let Some(revision) = &revision {
        (questions, tasks) = (revision.questions(&questions), revision.tasks(&tasks));
    }
    let mut choices = Vec::new();
    if questions.len() == lesson.predictions().count() {
        for ((_, ask), mark) in lesson.predictions().zip(&questions) {
            // The author may have reordered the choices, so an index is trusted only to be a wrong one.
            let index = match mark {
                Some('Y') => Some(ask.expected),
                Some('N') | None => None,
                Some(digit) => {
                    digit.to_digit(RADIX).map(|it| it as usize).filter(|it| *it != ask.expected)
                }
            };
            choices.push(index.map(|index| SavedChoice { text: String::new(), index }));
        }
    }
    let [answers, tasks] =
        [questions, tasks].map(|marks| marks.iter().map(|mark| Some((*mark)? == 'Y')).collect());
    let first_tries = Some(SavedTries { answers, tasks, is_from_link: false });
    let record = LearnerRecord { choices, first_tries, ..LearnerRecord::default() };
    Some(match revision {
        Some(revision) => (revision.resume(lesson, &place, record), true),
        None => (Place { record, ..place }, false),
    })
}
