//! Writes the entries of this page one after the other, and knows whether leaving now would lose an action.

use std::collections::{BTreeSet, VecDeque};

use leptos::prelude::*;
use leptos::task::spawn_local;
use windtunnel_player::saved::EntryWrite;

use super::database::{self, Refused};
use super::journal;
use crate::browser::storage::request_persistence;
use crate::state::slices::pause;

/// The end of a write.
pub(in crate::state) enum Outcome {
    /// The browser has stored it under this key.
    Stored(String),
    /// There was no need to store it.
    Skipped,
    /// The browser has refused it.
    Refused,
}

#[derive(Clone)]
struct Pending {
    write: EntryWrite,
    /// True if the next page could complete it.
    is_recoverable: bool,
}

/// The queue of writes.
#[derive(Clone, Copy, Default)]
pub(in crate::state) struct Writer {
    /// The write that is under way comes first.
    queue: StoredValue<VecDeque<Pending>>,
    /// The digests of the files in the latest write that was stored.
    stored_files: StoredValue<BTreeSet<String>>,
}

impl Writer {
    /// Notes that the database has the files with these digests.
    pub(in crate::state) fn set_stored_files<'a>(self, digests: impl Iterator<Item = &'a String>) {
        self.stored_files.set_value(digests.cloned().collect());
    }

    /// Starts a write. `on_end` hears of each write until the queue is empty, so it must not depend on this
    /// one.
    pub(in crate::state) fn push(
        self,
        write: EntryWrite,
        on_end: impl Fn(&EntryWrite, Outcome) + 'static,
    ) {
        let has_new_file =
            write.work.files.keys().any(|digest| !self.stored_files.read_value().contains(digest));
        let is_recoverable = journal::record(&write) && !has_new_file;
        let mut queue = self.queue.write_value();
        let is_idle = queue.is_empty();
        if queue.len() > 1 {
            queue.pop_back_if(|waiting| has_same_target(&waiting.write, &write));
        }
        queue.push_back(Pending { write, is_recoverable });
        if is_idle {
            mark_saving(true);
            spawn_local(self.work(on_end));
        }
    }

    async fn work(self, on_end: impl Fn(&EntryWrite, Outcome)) {
        while let Some(Pending { write, .. }) = self.queue.with_value(|it| it.front().cloned()) {
            let outcome = match store(&write).await {
                Ok(Some(id)) => {
                    self.set_stored_files(write.work.files.keys());
                    request_persistence();
                    Outcome::Stored(id)
                }
                Ok(None) => Outcome::Skipped,
                Err(Refused) => Outcome::Refused,
            };
            // The write stays in the queue meanwhile, so that `on_end` starts no second worker.
            on_end(&write, outcome);
            let mut queue = self.queue.write_value();
            queue.pop_front();
            if !queue.iter().any(|later| has_same_target(&later.write, &write)) {
                journal::forget(&write);
            }
        }
        mark_saving(false);
    }

    /// Waits until all writes have ended.
    pub(in crate::state) async fn flush(self) {
        while !self.queue.read_value().is_empty() {
            pause().await;
        }
    }

    /// Returns whether an action would be lost if the page ended now.
    pub(in crate::state) fn is_at_risk(self) -> bool {
        self.queue.read_value().iter().any(|it| it.write.has_action() && !it.is_recoverable)
    }
}

fn has_same_target(one: &EntryWrite, other: &EntryWrite) -> bool {
    one.stamp.id == other.stamp.id && one.origin == other.origin
}

/// Executes a write. Returns the key under which it was stored, if it was.
pub(super) async fn store(write: &EntryWrite) -> Result<Option<String>, Refused> {
    let EntryWrite { stamp, work, .. } = write;
    let text = work.to_json();
    database::put(stamp.id.clone(), &text, work, |it| write.placement(it), |id| write.id_after(id))
        .await
}

/// Shows whether a write is pending, so that a browser test can wait for its end.
fn mark_saving(is_saving: bool) {
    if let Some(root) = document().document_element() {
        let _ = root.toggle_attribute_with_force("data-saving", is_saving);
    }
}
