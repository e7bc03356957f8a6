//! The record of writes that the database has yet to confirm. A transaction may not finish while a tab
//! closes, but a write to `localStorage` does. The next page then repeats what is recorded.

use windtunnel_player::saved::EntryWrite;

use super::writer::store;
use crate::browser::storage::Area;

/// The beginning of the key of a record.
const KEY: &str = "windtunnel.v2.pending";

/// Each tab has one record for each entry, with its latest write.
fn key(write: &EntryWrite) -> String {
    format!("{KEY}{} {}", write.stamp.id, write.origin)
}

/// Records a write without the contents of its files. Returns false if there is no room for it.
pub(super) fn record(write: &EntryWrite) -> bool {
    write.work.is_small() && Area::Browser.write(&key(write), write).is_ok()
}

/// Deletes the record of this write, or of an earlier one to its entry.
pub(super) fn forget(write: &EntryWrite) {
    Area::Browser.remove(&key(write));
}

/// Repeats the writes that are recorded. A record stays until that succeeds.
pub(super) async fn recover() {
    for rest in Area::Browser.keys_after(KEY) {
        let read = || Area::Browser.read::<EntryWrite>(&format!("{KEY}{rest}"));
        let Some(write) = read() else { continue };
        // The tab that has made the record may be open, and may have replaced it meanwhile.
        if store(&write).await.is_ok() && read().as_ref() == Some(&write) {
            forget(&write);
        }
    }
}
