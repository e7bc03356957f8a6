//! Plays a lesson to make its entry in the list of lessons, whose card shows its streams.

use std::sync::Arc;

use windtunnel_engine::nats::api::{Retention, StreamConfig};
use windtunnel_engine::world::{StreamView, TopologyError};

use super::lesson::play;
use crate::format::index::LessonSummary;
use crate::format::model::Lesson;

/// The maximum number of cells of a stream row on a card.
const MAX_CELLS: u64 = 9;
/// The maximum number of stream rows on a card.
const MAX_STREAM_ROWS: usize = 3;

impl LessonSummary {
    /// Returns the entry for a lesson.
    ///
    /// # Errors
    /// Why its world is invalid.
    pub fn new(lesson: &Arc<Lesson>) -> Result<Self, TopologyError> {
        Ok(Self {
            file: lesson.file.trim_start_matches("lessons/").to_owned(),
            title: lesson.title.clone(),
            summary: lesson.summary.clone(),
            minutes: lesson.minutes,
            stream_rows: stream_rows(lesson)?,
        })
    }
}

/// Returns the rows of a lesson at the moment when its streams hold the most messages.
fn stream_rows(lesson: &Arc<Lesson>) -> Result<Vec<String>, TopologyError> {
    let mut most_held = 0;
    let mut stream_rows = Vec::new();
    for entry in play(lesson)?.play.log() {
        let streams = entry.world.streams();
        let current: Vec<_> = streams.iter().take(MAX_STREAM_ROWS).filter_map(stream_row).collect();
        let held = current.iter().map(|stream_row| stream_row.matches('#').count()).sum();
        if held >= most_held {
            most_held = held;
            stream_rows = current;
        }
    }
    Ok(stream_rows)
}

fn stream_row(stream: &StreamView<'_>) -> Option<String> {
    let store = stream.best()?.stream.store();
    let last = store.last_seq();
    let first = (last + 1).saturating_sub(MAX_CELLS).max(1);
    let cells = (first..=last).map(|seq| if store.get(seq).is_some() { '#' } else { '.' });
    Some(format!("{} {}", kind(stream.config()?), cells.collect::<String>()))
}

/// Returns the kind of a stream in a word.
fn kind(config: &StreamConfig) -> &'static str {
    if config.name.starts_with("KV_") {
        "kv"
    } else if config.name.starts_with("OBJ_") {
        "object"
    } else if config.mirror.is_some() || !config.sources.is_empty() {
        "mirror"
    } else if config.retention == Retention::WorkQueue {
        "queue"
    } else {
        "stream"
    }
}
