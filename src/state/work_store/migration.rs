//! Moves the entries that versions 2.1 and 2.2 kept in `localStorage` to the database. One that cannot be
//! moved stays, and is listed from there. `tests/e2e/compatibility.test.mjs` has the tests.

use windtunnel_player::saved::{Placement, SavedWork, StoredEntry};

use super::KEY;
use super::database::{self, Refused};
use crate::browser::storage::Area;

/// Returns the entries that have not been moved.
pub(super) fn entries() -> Vec<StoredEntry> {
    let read = |id: String| {
        let text = Area::Browser.read_text(&format!("{KEY}{id}"))?;
        Some(StoredEntry::new(id, text))
    };
    Area::Browser.keys_after(KEY).into_iter().filter_map(read).collect()
}

/// Deletes an entry that has not been moved.
pub(super) fn delete(id: &str) {
    Area::Browser.remove(&format!("{KEY}{id}"));
}

/// Copies each entry, and deletes it once its copy has been read back.
pub(super) async fn migrate() {
    for old in entries() {
        let is_copied = copy(&old).await.unwrap_or(false);
        // A tab with the earlier version may still be open.
        let now = Area::Browser.read_text(&format!("{KEY}{}", old.id));
        if is_copied && now.as_ref() == Some(&old.text) {
            delete(&old.id);
        }
    }
}

/// Returns whether the database has the entry and all its files afterwards.
async fn copy(old: &StoredEntry) -> Result<bool, Refused> {
    let work = old.work.clone().and_then(SavedWork::unpacked).unwrap_or_default();
    // Unless files are taken out, the text stays the same, so that even damaged work can be downloaded.
    let text = if work.files.is_empty() { old.text.clone() } else { work.to_json() };
    let placement = |found: Option<&StoredEntry>| match found {
        Some(found) if found.text != text => Placement::Elsewhere,
        _ => Placement::Here,
    };
    let id_after = |taken: &str| format!("{taken}-old");
    let Some(id) = database::put(old.id.clone(), &text, &work, placement, id_after).await? else {
        return Ok(false);
    };
    let has_text = database::entry(&id).await?.is_some_and(|copy| copy.text == text);
    let copies = database::contents(work.contents.iter().map(|file| &file.digest)).await?;
    Ok(has_text && copies.iter().map(|it| &it.bytes).eq(work.contents.iter().map(|it| &it.bytes)))
}
