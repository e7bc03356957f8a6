//! The learner's progress in each lesson, kept in the browser's local storage if there is one.

use leptos::prelude::window;
use web_sys::PerformanceNavigation;

use crate::app::browser::theme::storage;

const KEY: &str = "windtunnel.done";
/// The beginning of the key of a lesson's state, in the storage of the browser's tab. The address follows.
const HERE: &str = "windtunnel.lesson";

/// The highest number of a lesson; demonstrations have higher ones.
const LESSONS: u32 = 100;

/// The progress in a lesson.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Progress {
    /// Reached this step, of this many.
    Step(usize, usize),
    /// Finished.
    Done,
}

/// Returns the stored entries: `3` for a finished lesson, `4:2/5` for one that was left in its second step of
/// five, with commas between them.
fn all() -> Vec<String> {
    let text = storage().and_then(|storage| storage.get_item(KEY).ok()?).unwrap_or_default();
    text.split(',').filter(|entry| !entry.is_empty()).map(str::to_owned).collect()
}

fn keep(entries: &[String]) {
    if let Some(storage) = storage() {
        let _ = storage.set_item(KEY, &entries.join(","));
    }
}

fn read(entry: &str) -> Option<(u32, Progress)> {
    let Some((order, place)) = entry.split_once(':') else {
        return Some((entry.parse().ok()?, Progress::Done));
    };
    let (step, of) = place.split_once('/')?;
    Some((order.parse().ok()?, Progress::Step(step.parse().ok()?, of.parse().ok()?)))
}

/// Returns the progress in a lesson that was begun.
pub(crate) fn progress(order: u32) -> Option<Progress> {
    let all = all();
    let mut known = all.iter().filter_map(|entry| read(entry));
    known.find(|(of, _)| *of == order).map(|(_, progress)| progress)
}

/// Stores the progress in a lesson; it never goes back. Demonstrations always begin at their beginning.
pub(crate) fn remember(order: u32, progress: Progress) {
    if order > LESSONS {
        return;
    }
    let text = match (progress, self::progress(order)) {
        (_, Some(Progress::Done)) => return,
        (Progress::Step(step, _), Some(Progress::Step(before, _))) if step <= before => return,
        // Every lesson begins with the first step, so it is not stored.
        (Progress::Step(..=1, _), _) => return,
        (Progress::Step(step, of), _) => format!("{order}:{step}/{of}"),
        (Progress::Done, _) => order.to_string(),
    };
    let mut entries = all();
    entries.retain(|entry| read(entry).is_some_and(|(of, _)| of != order));
    entries.push(text);
    keep(&entries);
}

/// Returns whether any progress is stored.
pub(crate) fn is_any() -> bool {
    !all().is_empty()
}

/// Clears the stored progress.
pub(crate) fn forget() {
    if let Some(storage) = storage() {
        let _ = storage.remove_item(KEY);
    }
}

/// Returns the key of the state of the lesson at this address. A shared session is in the fragment.
pub(crate) fn key_here() -> String {
    let location = window().location();
    let shared = location.hash().ok().filter(|hash| hash.starts_with("#s=")).unwrap_or_default();
    [HERE.to_owned(), location.search().unwrap_or_default(), shared].concat()
}

/// Stores the state of a lesson.
pub(crate) fn keep_state(key: &str, state: &str) {
    if let Ok(Some(storage)) = window().session_storage() {
        let _ = storage.set_item(key, state);
    }
}

/// Returns the stored state if this page was reloaded or returned to, or if the lesson was left in the
/// middle. A link to a finished lesson leads to its beginning.
pub(crate) fn kept_state(order: u32) -> Option<String> {
    let goes_on = is_again() || matches!(progress(order), Some(Progress::Step(..)));
    window().session_storage().ok()??.get_item(&key_here()).ok()?.filter(|_| goes_on)
}

/// Returns whether this page was reloaded or returned to.
pub(crate) fn is_again() -> bool {
    let kind = window().performance().map(|of| of.navigation().type_());
    kind == Some(PerformanceNavigation::TYPE_RELOAD)
        || kind == Some(PerformanceNavigation::TYPE_BACK_FORWARD)
}
