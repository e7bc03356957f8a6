//! Collects what a screen reader should say, for the page's live region (`stage/live_region.rs`).
//!
//! Orca reads the elements that appear in a live region in no particular order, and some of them twice. So
//! what happens together is announced as one text.

use std::collections::BTreeMap;
use std::time::Duration;

use leptos::prelude::*;

use crate::browser::url_options::is_framed;

/// The time for which texts are collected. It also lets the focus move first, which would interrupt speech.
const DELAY: Duration = Duration::from_millis(500);

/// The parts of an announcement, in the order in which they are spoken.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum AnnouncementPart {
    Playback,
    /// The one of two compared runs that is on the stage.
    ShownRun,
    /// The text with which a lesson's step begins.
    NewStep,
    /// Harm that has begun in a figure while its captions were silent.
    Harm,
    Caption,
    Outlook,
    Answer,
    StatusTable,
    Console,
    Diagnosis,
    /// The question or the answer of a what-if.
    WhatIf,
    /// The text that follows what has happened on the stage.
    Lesson,
    /// A hint, or the result of an attempt.
    Task,
    NextLesson,
}

/// The content of the live region.
#[derive(Clone, Default)]
pub(crate) struct Announcement {
    /// The number of announcements so far.
    pub(crate) number: usize,
    pub(crate) text: String,
    /// True if it has words of a lesson, which may be in another language.
    pub(crate) quotes_lesson: bool,
}

#[derive(Clone, Copy, Default)]
pub(crate) struct Announcer {
    pub(crate) latest: RwSignal<Announcement>,
    pending: StoredValue<BTreeMap<AnnouncementPart, String>>,
    /// The only topic that is spoken, while the others are about a part of the page that is covered.
    pub(crate) only_topic: StoredValue<Option<AnnouncementPart>>,
}

impl Announcer {
    /// Announces a text in place of the pending one of its topic. An empty text only withdraws that.
    pub(crate) fn say(self, topic: AnnouncementPart, text: &str) {
        if self.pending.read_value().is_empty() {
            set_timeout(move || self.flush(), DELAY);
        }
        self.pending.write_value().insert(topic, text.to_owned());
    }

    /// Announces a text after the pending one of its topic.
    pub(crate) fn append(self, topic: AnnouncementPart, text: &str) {
        let before = self.pending.read_value().get(&topic).cloned().unwrap_or_default();
        self.say(topic, &format!("{before}\n{text}"));
    }

    /// Announces a text now and whenever it changes, for as long as the calling component lives.
    pub(crate) fn watch(
        self,
        topic: AnnouncementPart,
        text: impl Fn() -> Option<String> + Send + Sync + 'static,
    ) {
        let text = Memo::new(move |_| text().unwrap_or_default());
        Effect::new(move || self.say(topic, &text.read()));
    }

    pub(crate) fn is_pending(self, topic: AnnouncementPart) -> bool {
        self.pending.read_value().contains_key(&topic)
    }

    fn flush(self) {
        let mut pending = self.pending.try_update_value(std::mem::take).unwrap_or_default();
        pending.retain(|_, text| !text.trim().is_empty());
        if let Some(only) = self.only_topic.get_value() {
            pending.retain(|topic, _| *topic == only);
        }
        let is_reader_elsewhere = is_framed() && document().has_focus() == Ok(false);
        if pending.is_empty() || is_reader_elsewhere {
            return;
        }
        let lines = pending.values().flat_map(|text| text.lines());
        let mut text = lines.filter_map(sentence).collect::<Vec<_>>().join(" ");
        // Orca ignores a text that equals the one before.
        if text == self.latest.read_untracked().text {
            text.push('\u{a0}');
        }
        let quotes_lesson = pending.keys().any(|it| {
            matches!(
                it,
                AnnouncementPart::NewStep | AnnouncementPart::Lesson | AnnouncementPart::Task
            )
        });
        let number = self.latest.read_untracked().number + 1;
        self.latest.set(Announcement { number, text, quotes_lesson });
    }
}

/// Returns a line as it should be spoken: without the borders of a table, and with a pause at its end.
fn sentence(line: &str) -> Option<String> {
    let is_box_drawing = |letter| ('\u{2500}'..='\u{257f}').contains(&letter);
    // Orca speaks a live region without its punctuation, which would drop this wildcard.
    let line = line.replace(".>", " dot greater-than").replace(" > ", " greater-than ");
    let cells = line.split(is_box_drawing).map(str::trim).filter(|cell| !cell.is_empty());
    let mut text = cells.collect::<Vec<_>>().join(", ");
    if !matches!(text.chars().last()?, '.' | ',' | ':' | '?' | '!') {
        text.push('.');
    }
    Some(text)
}
