//! Checks whether a lesson is as true in a learner's world as in its author's. It compares the lesson's
//! conditions and answers, and the numbers and values that its text names.

use windtunnel_engine::world::World;

use crate::format::condition::facts;
use crate::format::mentions;
use crate::format::model::{Item, ItemId, Part};
use crate::format::prose::StyledText;
use crate::play::playthrough::{LessonEvent, PlayedEntry, Playthrough};

/// The numbers from 2 on, as words. "One" is left out: it is more often a pronoun than a number.
const NUMBER_WORDS: [&str; 11] =
    ["two", "three", "four", "five", "six", "seven", "eight", "nine", "ten", "eleven", "twelve"];

/// Returns the first step, starting from this number of entries in the learner's log, whose result is not the
/// author's; none if all results so far are the same.
pub fn first_difference(author: &Playthrough, learner: &Playthrough, from: usize) -> Option<usize> {
    let author_log: Vec<(usize, &PlayedEntry)> = author.log_by_step().collect();
    // Returns the author's entry for the same event, and the entry before that.
    let find_in_author_log = |step: usize, event: &LessonEvent| {
        let place =
            author_log.iter().position(|it| it.0 == step && is_same_event(&it.1.event, event))?;
        // A text is read in the world as it was before its item was passed.
        Some((author_log.get(place)?.1, author_log.get(place.saturating_sub(1))?.1))
    };
    let entries: Vec<(usize, &PlayedEntry)> = learner.log_by_step().collect();
    for (n, (step, entry)) in entries.iter().enumerate().skip(from) {
        let before = entries.get(n.saturating_sub(1)).map_or(*entry, |(_, before)| before);
        let agrees = match &entry.event {
            LessonEvent::Failed { .. } => false,
            LessonEvent::Entered(_) => true,
            LessonEvent::Answered(_, value) => find_in_author_log(*step, &entry.event).is_some_and(
                |(found, _)| matches!(&found.event, LessonEvent::Answered(_, it) if it == value),
            ),
            LessonEvent::Passed(item) => {
                find_in_author_log(*step, &entry.event).is_some_and(|(_, authors)| {
                    let item = author.lesson().item(ItemId { step: *step, item: *item });
                    item.is_none_or(|item| reads_the_same(item, &authors.world, &before.world))
                })
            }
        };
        if !agrees {
            return Some(*step);
        }
    }
    None
}

/// Returns whether two events of a log are the same, whatever their answers.
fn is_same_event(one: &LessonEvent, other: &LessonEvent) -> bool {
    match (one, other) {
        (LessonEvent::Answered(a, _), LessonEvent::Answered(b, _)) => a == b,
        _ => one == other,
    }
}

/// Returns whether the values that a text names in the author's world are the same in another world.
fn reads_the_same(item: &Item, author: &World, other: &World) -> bool {
    let texts: Vec<&[StyledText]> = match &item.part {
        Part::Goal(goal) => vec![&goal.task, goal.hint.as_deref().unwrap_or_default()],
        // A wrong choice need not be true in any world.
        Part::Ask(ask) => vec![&ask.question, &ask.expected_choice().label],
        part => mentions::shown_prose(part),
    };
    let words: Vec<_> = texts.into_iter().flatten().flat_map(|it| value_words(&it.text)).collect();
    if words.is_empty() {
        return true;
    }
    let author_facts = facts(author);
    let other_facts = facts(other);
    let mut mentioned = author_facts.iter().filter(|(_, value)| words.contains(value));
    mentioned.all(|(fact, value)| other_facts.get(fact) == Some(value))
}

/// Returns the words of a text that could be a value: numbers, and words with a digit.
fn value_words(text: &str) -> impl Iterator<Item = String> {
    let words = text.split(|c: char| !c.is_alphanumeric() && !matches!(c, '-' | '_' | '.'));
    let plain = words.map(|word| word.trim_matches('.').to_lowercase());
    plain.filter_map(|word| match (2..).zip(NUMBER_WORDS).find(|(_, name)| *name == word) {
        Some((number, _)) => Some(format!("{number}")),
        None => word.chars().any(|c| c.is_ascii_digit()).then_some(word),
    })
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::format::model::Lesson;
    use crate::play::autoplay::Autoplay;

    #[test]
    fn numbers_of_wrong_choices_need_not_be_true() {
        let with = |choices: &str| {
            let text = crate::sample::LESSON.replace("- [x] 2\n- [ ] 3\n", choices);
            let lesson = Arc::new(Lesson::parse("test.md", &text).unwrap());
            let mut author = Autoplay::new(&lesson).unwrap();
            let before = author.history().cursor().clone();
            while author.advance(&mut |_| {}) {}
            let asks = lesson.steps[0].items.iter().find(|item| matches!(item.part, Part::Ask(_)));
            reads_the_same(asks.unwrap(), author.history().cursor(), &before)
        };
        assert!(with("- [x] 2: both\n- [ ] 3: all three\n"));
        assert!(!with("- [x] 2: two of three\n- [ ] 3: all\n"));
    }
}
