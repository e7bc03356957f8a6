//! Checks whether a lesson is as true in a learner's world as in its author's. It compares the lesson's
//! conditions and answers, and the numbers and values that its text names.

use std::collections::BTreeMap;

use windtunnel_engine::world::World;

use super::condition::facts;
use super::model::{Goal, Item, ItemId, Part};
use super::play::{LessonEvent, LogEntry, Playthrough};
use super::prose::StyledText;

/// Numbers that lessons write as words. "One" is left out: it is more often a pronoun than a number.
const NUMBER_WORDS: [(&str, &str); 11] = [
    ("two", "2"),
    ("three", "3"),
    ("four", "4"),
    ("five", "5"),
    ("six", "6"),
    ("seven", "7"),
    ("eight", "8"),
    ("nine", "9"),
    ("ten", "10"),
    ("eleven", "11"),
    ("twelve", "12"),
];

/// Returns the first step, starting from this number of entries in the learner's log, whose result is not the
/// author's; none if all results so far are the same.
pub fn first_difference(author: &Playthrough, learner: &Playthrough, from: usize) -> Option<usize> {
    let author_log: Vec<(usize, &LogEntry)> = author.log_by_step().collect();
    // Returns the author's entry for the same event, and the entry before that.
    let find_in_author_log = |step: usize, event: &LessonEvent| {
        let same =
            |entry: &&(usize, &LogEntry)| entry.0 == step && is_same_event(&entry.1.event, event);
        let place = author_log.iter().position(|entry| same(&entry))?;
        // A text is read in the world as it was before its item was passed.
        Some((author_log.get(place)?.1, author_log.get(place.saturating_sub(1))?.1))
    };
    let entries: Vec<(usize, &LogEntry)> = learner.log_by_step().collect();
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
    let mut words: Vec<String> = Vec::new();
    let mut read =
        |text: &[StyledText]| words.extend(text.iter().flat_map(|part| value_words(&part.text)));
    match &item.part {
        Part::Prose(block) => {
            for text in block.texts() {
                read(text);
            }
        }
        Part::Goal(Goal { task, hint, .. }) => {
            read(task);
            if let Some(hint) = hint {
                read(hint);
            }
        }
        Part::Ask(ask) => {
            read(&ask.question);
            // A wrong choice need not be true in any world.
            if let Some(choice) = ask.choices.get(ask.expected) {
                read(&choice.label);
            }
        }
        Part::Do(_)
        | Part::Until(_)
        | Part::Check(_)
        | Part::Code(_)
        | Part::Controls(_)
        | Part::Status(_) => {
            return true;
        }
    }
    if words.is_empty() {
        return true;
    }
    let author_facts: BTreeMap<String, String> = facts(author);
    let other_facts = facts(other);
    let mut mentioned = author_facts.iter().filter(|(_, value)| words.contains(value));
    mentioned.all(|(fact, value)| other_facts.get(fact) == Some(value))
}

/// Returns the words of a text that could be a value: numbers, and words with a digit.
fn value_words(text: &str) -> impl Iterator<Item = String> {
    let words = text.split(|c: char| !c.is_alphanumeric() && !matches!(c, '-' | '_' | '.'));
    let plain = words.map(|word| word.trim_matches('.').to_lowercase());
    plain.filter_map(|word| {
        let number = NUMBER_WORDS.iter().find(|(name, _)| *name == word);
        match number {
            Some((_, digits)) => Some((*digits).to_owned()),
            None => word.chars().any(|c| c.is_ascii_digit()).then_some(word),
        }
    })
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::{Autoplay, Lesson};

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
