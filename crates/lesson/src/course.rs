//! The order of the published lessons and challenges. It is defined once: by the order of the playgrounds,
//! and by the line `lessons:` of each. Cards, tabs, menus and *Next* all follow it.
//!
//! In that line, the lessons before the challenge are on the path, and those after it are optional.

use crate::index::{CHALLENGE_FOLDER, LessonSummary, TALK_FOLDER};
use crate::page;
use crate::playground::{self, Published};

/// The lesson that ends the path.
const FINALE: &str = "putting-it-all-together";
/// The heading of the lessons that belong to no topic.
const NO_TOPIC: &str = "More";

/// Returns the names on the path: each topic's first lessons, playground and challenge, and then the finale.
pub fn path() -> Vec<&'static str> {
    let mut names = Vec::new();
    for topic in playground::tabs() {
        names.extend(topic.lessons().take_while(|name| !is_challenge(name)));
        names.push(page::name(topic.file));
        names.extend(challenge(topic.file));
    }
    names.push(FINALE);
    names
}

/// Returns the name of what follows a file on the path. An optional lesson leads to the next topic.
pub fn after(file: &str) -> Option<&'static str> {
    let from = if is_optional(file) { challenge(file)? } else { page::name(file) };
    path().into_iter().skip_while(|name| *name != from).nth(1)
}

/// Returns the names of all lessons and challenges, including the optional ones, in order. A playground may
/// also link to talks, which are not part of the course.
pub fn names() -> impl Iterator<Item = &'static str> {
    playground::ALL
        .into_iter()
        .flat_map(Published::lessons)
        .filter(|name| !name.starts_with(TALK_FOLDER))
}

/// Returns the index of a file in [`names`].
pub fn position(file: &str) -> Option<usize> {
    names().position(|name| name == page::name(file))
}

/// Returns whether a file is a published lesson that is not on the path.
pub fn is_optional(file: &str) -> bool {
    position(file).is_some() && !path().contains(&page::name(file))
}

/// Returns the optional lessons to offer at the end of a file: none until the path has finished its topic.
pub fn optional_after(file: &str) -> Vec<&'static str> {
    let current = page::name(file);
    let ends_topic = is_challenge(current) || is_optional(current);
    if !ends_topic {
        return Vec::new();
    }
    names()
        .filter(|name| *name != current && topic(name) == topic(file) && is_optional(name))
        .collect()
}

/// Returns the name of the challenge in a file's topic.
pub fn challenge(file: &str) -> Option<&'static str> {
    topic_playground(file)?.lessons().find(|name| is_challenge(name))
}

fn is_challenge(name: &str) -> bool {
    name.starts_with(CHALLENGE_FOLDER)
}

fn topic_playground(file: &str) -> Option<&'static Published> {
    let name = page::name(file);
    playground::tabs()
        .iter()
        .find(|topic| page::name(topic.file) == name || topic.lessons().any(|it| it == name))
}

/// Returns the heading under which a lesson or a challenge is listed.
pub fn topic(file: &str) -> &'static str {
    topic_playground(file).map_or(NO_TOPIC, |topic| topic.title())
}

/// Returns each topic with its lessons, which follow each other in the list.
pub fn by_topic(entries: &[LessonSummary]) -> impl Iterator<Item = (&str, &[LessonSummary])> {
    entries
        .chunk_by(|a, b| topic(&a.file) == topic(&b.file))
        .map(|group| (topic(&group[0].file), group))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_topic_leads_through_two_lessons_at_most_to_its_playground_and_challenge() {
        let after = |name| after(name).unwrap();
        let mut name = "a-first-stream";
        for topic in playground::tabs() {
            assert_eq!(Some(name), topic.lessons().next());
            let playground = page::name(topic.file);
            assert!([after(name), after(after(name))].contains(&playground), "{playground}");
            assert!(is_challenge(after(playground)), "{playground}");
            name = after(after(playground));
        }
        assert_eq!((name, super::after(name)), (FINALE, None));
    }

    #[test]
    fn the_path_offers_each_optional_lesson_once() {
        let offered: Vec<_> = path().into_iter().flat_map(optional_after).collect();
        assert_eq!(offered, names().filter(|name| is_optional(name)).collect::<Vec<_>>());
        assert!(optional_after(FINALE).is_empty());
    }

    #[test]
    fn an_optional_lesson_leads_to_the_next_topic() {
        assert_eq!(after("a-poison-task.md"), Some("a-mirror-across-the-ocean"));
    }
}
