//! The learner's place in a lesson, counted without its prose. It stays right when the author rewords,
//! adds or removes paragraphs.

use serde::{Deserialize, Serialize};
use windtunnel_lesson::{ItemId, Lesson, LessonEvent, LogEntry, Playthrough, prose};

/// A place in every lesson with one outline.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Bookmark {
    /// See [`Lesson::outline`].
    pub(super) outline: u64,
    /// The number of entries of the lesson's log that the learner has passed.
    entries: usize,
    /// The number of finished items in the furthest step.
    items: usize,
    /// The index of the learner's choice for each question.
    choices: Vec<Option<usize>>,
}

impl Bookmark {
    /// Creates the bookmark of a learner who has passed so many entries of the log.
    pub(super) fn new(play: &Playthrough, entries_read: usize) -> Self {
        let lesson = play.lesson();
        let ItemId { step, item: finished } = play.place();
        Self {
            outline: lesson.outline,
            entries: count_entries(lesson, play.log().iter().take(entries_read)),
            items: (0..finished).filter(|&item| !is_prose(lesson, ItemId { step, item })).count(),
            choices: find_choices(lesson, &play.chosen_texts()),
        }
    }

    /// Creates the bookmark of a playground, which has only one place.
    pub(super) fn at_start(playground: &Lesson) -> Self {
        Self { outline: playground.outline, ..Self::default() }
    }

    /// Returns whether a lesson has been played up to here.
    pub(super) fn is_reached_by(&self, play: &Playthrough) -> bool {
        count_entries(play.lesson(), play.log()) >= self.entries
    }

    /// Returns the number of finished items in the furthest step, including the prose that it has now.
    pub(super) fn finished_items(&self, lesson: &Lesson, step: usize) -> usize {
        let count = lesson.steps.get(step).map_or(0, |step| step.items.len());
        let mut others = (0..count).filter(|&item| !is_prose(lesson, ItemId { step, item }));
        others.nth(self.items).unwrap_or(count)
    }

    /// Fills in the choices that cannot be found by their texts, because these were reworded.
    pub(super) fn complete_choices(&self, found: &mut [Option<usize>]) {
        for (choice, saved) in found.iter_mut().zip(&self.choices) {
            *choice = choice.or(*saved);
        }
    }
}

/// Returns the index of the choice that has each of these texts, question by question.
pub(super) fn find_choices(lesson: &Lesson, texts: &[String]) -> Vec<Option<usize>> {
    let indexes = lesson.predictions().zip(texts).map(|((_, ask), text)| {
        ask.choices.iter().position(|choice| prose::plain(&choice.label) == *text)
    });
    indexes.collect()
}

fn is_prose(lesson: &Lesson, id: ItemId) -> bool {
    lesson.item(id).is_some_and(|item| item.part.is_prose())
}

/// Counts the entries of a log, except those for prose.
fn count_entries<'a>(lesson: &Lesson, log: impl IntoIterator<Item = &'a LogEntry>) -> usize {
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
