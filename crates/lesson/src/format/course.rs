//! The order of the course. It is defined once: by the order of the playgrounds, and by the line `lessons:`
//! of each. Cards, tabs, the tour and *Next* all follow it.
//!
//! The path leads from a chapter to its challenge, and on to the next chapter. The lessons of a topic are
//! another way to its challenge.

use crate::format::index::{CHALLENGE_FOLDER, LessonSummary, TALK_FOLDER};
use crate::format::page;
use crate::format::playground::{self, PublishedPlayground};

/// A topic of the course: a chapter, with a playground that names its lessons, challenge and talks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CourseTopic {
    /// The name of its chapter: `work-queue`.
    pub name: &'static str,
    /// Its title on cards and links.
    pub title: &'static str,
    /// Its playground.
    pub playground: PublishedPlayground,
}

/// A place to which *Next* leads.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Next {
    /// The chapter of a topic.
    Chapter(CourseTopic),
    /// The lesson or challenge with this name.
    Lesson(&'static str),
}

/// Returns the topics in order: one for each tab, and then the one that combines them.
pub fn topics() -> impl Iterator<Item = CourseTopic> {
    let with_tabs = playground::tabs().iter().map(|playground| CourseTopic {
        name: page::name(playground.file).trim_start_matches(playground::FOLDER),
        title: playground.title(),
        playground: *playground,
    });
    let whole_picture = playground::more()[0];
    with_tabs.chain([CourseTopic { name: "regions", title: "Regions", playground: whole_picture }])
}

impl CourseTopic {
    /// Returns the topic of a playground, lesson or challenge.
    pub fn of(file: &str) -> Option<Self> {
        let name = page::name(file);
        topics().find(|topic| {
            page::name(topic.playground.file) == name
                || topic.lessons().chain(topic.challenge()).any(|it| it == name)
        })
    }

    /// Returns the names of its lessons. The first teaches the basics without the chapter.
    pub fn lessons(self) -> impl Iterator<Item = &'static str> {
        let is_lesson =
            |name: &&str| !name.starts_with(CHALLENGE_FOLDER) && !name.starts_with(TALK_FOLDER);
        self.playground.lessons().filter(is_lesson)
    }

    /// Returns the name of its challenge. The last topic has none.
    pub fn challenge(self) -> Option<&'static str> {
        self.playground.lessons().find(|name| name.starts_with(CHALLENGE_FOLDER))
    }

    /// Returns the names of its talks.
    pub fn talks(self) -> impl Iterator<Item = &'static str> {
        self.playground.lessons().filter(|name| name.starts_with(TALK_FOLDER))
    }

    /// Returns the topic after it.
    pub fn next(self) -> Option<Self> {
        topics().skip_while(|topic| topic.name != self.name).nth(1)
    }
}

/// Returns what follows a lesson or a challenge.
pub fn after(file: &str) -> Option<Next> {
    let topic = CourseTopic::of(file)?;
    let names = topic.lessons().chain(topic.challenge());
    match names.skip_while(|name| *name != page::name(file)).nth(1) {
        Some(name) => Some(Next::Lesson(name)),
        None => topic.next().map(Next::Chapter),
    }
}

/// Returns the names of all lessons and challenges, in order.
pub fn names() -> impl Iterator<Item = &'static str> {
    topics().flat_map(|topic| topic.lessons().chain(topic.challenge()))
}

/// Returns the index of a file in [`names`].
pub fn position(file: &str) -> Option<usize> {
    names().position(|name| name == page::name(file))
}

/// Returns the title of each topic with its entries, which follow each other in the list.
pub fn by_topic(entries: &[LessonSummary]) -> impl Iterator<Item = (&str, &[LessonSummary])> {
    let title =
        |entry: &LessonSummary| CourseTopic::of(&entry.file).map_or("", |topic| topic.title);
    entries.chunk_by(move |a, b| title(a) == title(b)).map(move |group| (title(&group[0]), group))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_challenge_leads_to_the_next_chapter() {
        let topics: Vec<CourseTopic> = topics().collect();
        for pair in topics.windows(2) {
            let challenge = pair[0].challenge().unwrap();
            assert_eq!(after(challenge), Some(Next::Chapter(pair[1])), "{challenge}");
        }
        assert_eq!(topics.last().unwrap().playground.title(), "The whole picture");
    }

    #[test]
    fn the_lessons_of_each_topic_lead_to_its_challenge() {
        for topic in topics() {
            let last = topic.lessons().last().unwrap();
            assert_eq!(after(last), topic.challenge().map(Next::Lesson), "{last}");
        }
        assert_eq!(after("a-first-stream.md"), names().nth(1).map(Next::Lesson));
    }
}
