//! The list of the lessons published with the page: `lessons/index.json`.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::nats::api::{Retention, StreamConfig};
use crate::world::{StreamView, TopologyError, World};

use super::{Lesson, check};

/// The highest place of a lesson. The places of demonstrations follow.
pub const LAST_LESSON: u32 = 100;
/// The maximum number of cells of a tape on a card.
const CELLS: u64 = 9;
/// The maximum number of tapes on a card.
const TAPES: usize = 3;

/// A lesson in the list, as described by the front matter of its file.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Entry {
    /// Its file, in the same folder.
    pub file: String,
    /// Its title.
    pub title: String,
    /// Its summary.
    pub summary: String,
    /// Its place among the lessons.
    pub order: u32,
    /// The number of minutes it takes.
    pub minutes: u32,
    /// Its streams when they hold the most messages, in the format of [`tapes`].
    pub tapes: Vec<String>,
}

/// Parses the list.
///
/// # Errors
/// Why it cannot be read.
pub fn read(text: &str) -> Result<Vec<Entry>, String> {
    let mut list: Vec<Entry> = serde_json::from_str(text).map_err(|why| why.to_string())?;
    list.sort_by_key(|entry| entry.order);
    Ok(list)
}

/// Returns the tapes of a lesson at the moment when its streams hold the most messages. Each is the stream's
/// kind, a space, and a character for each of its newest cells: `#` for one with a message and `.` for one
/// without.
///
/// # Errors
/// Why its world is invalid.
pub fn tapes(lesson: &Arc<Lesson>) -> Result<Vec<String>, TopologyError> {
    let (mut most, mut tapes) = (0, Vec::new());
    check::play_with(lesson, |world, _| {
        let now = all(world);
        let held = now.iter().map(|tape| tape.matches('#').count()).sum();
        if held >= most {
            (most, tapes) = (held, now);
        }
    })?;
    Ok(tapes)
}

fn all(world: &World) -> Vec<String> {
    world.streams().iter().take(TAPES).filter_map(tape).collect()
}

fn tape(stream: &StreamView<'_>) -> Option<String> {
    let store = stream.best()?.stream.store();
    let last = store.last_seq();
    let first = (last + 1).saturating_sub(CELLS).max(1);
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

/// The folder of the demonstrations. The names of their files begin with it.
pub const DEMOS: &str = "demos/";

/// Returns whether a name can be a lesson's file, which must be in the lessons' folder, or a demonstration's.
pub fn is_file_name(name: &str) -> bool {
    let name = name.strip_prefix(DEMOS).unwrap_or(name);
    let fine = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_');
    name.strip_suffix(".md").is_some_and(|stem| !stem.is_empty() && stem.chars().all(fine))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_stay_in_their_folder() {
        assert!(is_file_name("1-everything.md") && is_file_name("demos/split-brain.md"));
        for name in ["demos/../x.md", "../x.md", "a/b.md", "https://x.md", ".md", "a.txt", ""] {
            assert!(!is_file_name(name), "{name}");
        }
    }
}
