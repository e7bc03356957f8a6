//! A learner's place and first tries without their run, as a state of a few characters:
//! `p.STEP.FURTHEST.ITEMS.QUESTIONS.TASKS`. A SCORM record has room for one for each lesson of a course.
//!
//! Each question and task has a character: `-` without a try, `Y` if it was solved, and otherwise `N` or the
//! index of the wrong choice in base 36.

use windtunnel_lesson::Lesson;
use windtunnel_lesson::place::{LearnerRecord, Place, SavedChoice, SavedTries};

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
    format!("{PREFIX}{step}.{furthest}.{items}.{questions}.{tasks}")
}

/// Returns the place that a state has in a lesson; none if the state is damaged.
pub(super) fn decode(lesson: &Lesson, text: &str) -> Option<Place> {
    let parts: Vec<&str> = text.strip_prefix(PREFIX)?.split('.').collect();
    let [step, furthest, items, questions, tasks] = parts[..] else { return None };
    let outcomes = |marks: &str| marks.chars().map(|it| (it != '-').then_some(it == 'Y')).collect();
    let mut choices = Vec::new();
    if questions.len() == lesson.predictions().count() {
        for ((_, ask), mark) in lesson.predictions().zip(questions.chars()) {
            // The author may have reordered the choices, so an index is trusted only to be a wrong one.
            let index = match mark {
                'Y' => Some(ask.expected),
                'N' => None,
                _ => mark.to_digit(RADIX).map(|it| it as usize).filter(|it| *it != ask.expected),
            };
            choices.push(index.map(|index| SavedChoice { text: String::new(), index }));
        }
    }
    let tries =
        SavedTries { answers: outcomes(questions), tasks: outcomes(tasks), is_from_link: false };
    Some(Place {
        step: step.parse().ok()?,
        furthest: furthest.parse().ok()?,
        items: items.parse().ok()?,
        record: LearnerRecord { choices, first_tries: Some(tries), ..LearnerRecord::default() },
        ..lesson.first_place()
    })
}
