//! The places of saved work: a slot for each address in the tab, an entry for each piece in the browser, and
//! files. A slot that cannot be parsed counts as absent, whereas such an entry is listed.
//!
//! The entries are in IndexedDB. A frame has none, because its host can ask for its state.

mod database;
mod journal;
mod migration;
mod slot;
mod writer;

use std::cmp::Reverse;

use leptos::task::spawn_local;
use windtunnel_authoring::lesson_editor::file_stem;
use windtunnel_player::saved::{PackedWork, SavedWork, StoredEntry};

use crate::browser::download;
use crate::browser::url_options::is_framed;
pub(super) use slot::Slot;
pub(super) use writer::{Outcome, Writer};

/// The beginning of the key of a slot, and of an entry that version 2.1 or 2.2 has written.
const KEY: &str = "windtunnel.v2.work";

/// Moves the work that waits in `localStorage` to its entries. This must precede every use of an entry.
async fn catch_up() {
    if !is_framed() {
        migration::migrate().await;
        journal::recover().await;
    }
}

/// Returns all entries in this browser: the latest first, and those that cannot be parsed last.
pub(crate) async fn entries() -> Vec<StoredEntry> {
    if is_framed() {
        return Vec::new();
    }
    catch_up().await;
    let mut entries = database::entries().await.unwrap_or_default();
    let mut unmoved = migration::entries();
    unmoved.retain(|old| entries.iter().all(|entry| entry.id != old.id));
    entries.extend(unmoved);
    entries.sort_by_key(|entry| Reverse(entry.stamp().map(|stamp| stamp.changed_at)));
    entries
}

/// Returns the work in all entries that can be parsed, the latest first.
pub(crate) async fn all() -> Vec<SavedWork> {
    entries().await.into_iter().filter_map(|entry| entry.work.ok()).collect()
}

/// Gives work the contents of its files. The error is a clause.
pub(super) async fn with_contents(mut work: SavedWork) -> Result<SavedWork, &'static str> {
    if work.contents.is_empty() && !work.files.is_empty() && !is_framed() {
        let contents = database::contents(work.files.keys()).await;
        work.contents = contents.map_err(|_| "the browser cannot read its files")?;
    }
    Ok(work)
}

/// Deletes an entry, and the files that no other entry uses.
pub(crate) async fn delete(entry: &StoredEntry) {
    migration::delete(&entry.id);
    // If this fails, the list still shows the entry.
    _ = database::delete(&entry.id).await;
}

/// Makes the browser save work as a file. Returns the names of the files that it lacks, as a phrase. The
/// error is a clause.
pub(super) fn download(work: SavedWork) -> Result<Option<String>, String> {
    let PackedWork { work, omitted } = work.packed().map_err(|why| why.to_string())?;
    save_file(&work.label.title(), work.to_json());
    Ok(omitted)
}

/// Does for an entry what [`download()`] does. What this version cannot read is saved as it is.
pub(crate) async fn download_entry(entry: StoredEntry) -> Result<Option<String>, String> {
    match &entry.work {
        Ok(work) if !work.files.is_empty() && entry.problem().is_none() => {
            download(with_contents(work.clone()).await?)
        }
        _ => {
            save_file(&entry.title(), entry.text);
            Ok(None)
        }
    }
}

fn save_file(title: &str, json: String) {
    let name = format!("{}.windtunnel.json", file_stem(title));
    spawn_local(download::save(name, vec![json.into()], |_| true));
}
