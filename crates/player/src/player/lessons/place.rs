//! Translates between a lesson that is being played and its saved [`Place`], which counts no prose.

use windtunnel_lesson::place::{Place, SavedChoice};
use windtunnel_lesson::{ItemId, Lesson, LessonEvent, PlayedEntry, Playthrough, prose};

/// Returns the place of a learner who has passed so many entries of the log, including those for prose.
pub(crate) fn place_after(play: &Playthrough, entries_read: usize) -> Place {
    let lesson = play.lesson();
    let ItemId { step: furthest, item: finished } = play.place();
    let items = (0..finished).map(|item| ItemId { step: furthest, item });
    Place {
        step: play.step(),
        furthest,
        items: items.filter(|id| !is_prose(lesson, *id)).count(),
        entries: count_entries(lesson, play.log().iter().take(entries_read)),
        designs: play.accepted_designs(),
        decisions: play.decisions().collect(),
        ..lesson.first_place()
    }
}

/// Returns whether a lesson has been played up to a place.
pub(crate) fn has_reached(play: &Playthrough, place: &Place) -> bool {
    count_entries(play.lesson(), play.log()) >= place.entries
}

/// Returns the last event before a place: the end of its last finished item, or else the beginning of its
/// furthest step.
pub(crate) fn last_event(lesson: &Lesson, place: &Place) -> LessonEvent {
    let step = place.furthest;
    let count = lesson.steps.get(step).map_or(0, |step| step.items.len());
    let mut others = (0..count).filter(|&item| !is_prose(lesson, ItemId { step, item }));
    let finished = others.nth(place.items).unwrap_or(count);
    finished.checked_sub(1).map_or(LessonEvent::Entered(step), LessonEvent::Passed)
}

/// Returns the index that each of the learner's choices has in a lesson now, question by question.
pub(crate) fn find_choices(lesson: &Lesson, place: &Place) -> Vec<Option<usize>> {
    let mut found = Vec::new();
    for ((_, ask), saved) in lesson.predictions().zip(&place.record.choices) {
        let Some(SavedChoice { text, index }) = saved else {
            found.push(None);
            continue;
        };
        let by_text = ask.choices.iter().position(|choice| prose::plain(&choice.label) == *text);
        // With another outline, this may be another question.
        let by_index = if lesson.has_outline_of(place) { Some(*index) } else { None };
        found.push(by_text.or(by_index));
    }
    found
}

fn is_prose(lesson: &Lesson, id: ItemId) -> bool {
    lesson.item(id).is_some_and(|item| item.part.is_prose())
}

/// Counts the entries of a log, except those for prose.
fn count_entries<'a>(lesson: &Lesson, log: impl IntoIterator<Item = &'a PlayedEntry>) -> usize {
    let mut step = 0;
    let mut count = 0;
    for entry in log {
        match entry.event {
            LessonEvent::Entered(entered) => step = entered,
            LessonEvent::Passed(item) if is_prose(lesson, ItemId { step, item }) => continue,
            _ => {}
        }
        count += 1;
    }
    count
}
