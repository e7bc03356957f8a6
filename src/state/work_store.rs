//! The places of saved work: a slot for each address in the tab, an entry for each piece in the browser, and
//! files. A slot that cannot be parsed counts as absent, whereas such an entry is listed.

use std::cmp::Reverse;

use js_sys::{Date, Math};
use leptos::prelude::window;
use leptos::task::spawn_local;
use web_sys::Url;
use windtunnel_player::host::PreparedContent;
use windtunnel_player::lesson_editor::file_stem;
use windtunnel_player::saved::{
    EarlierEntries, ProgramDrafts, SaveError, SavedWork, Stamp, StoredEntry, WorkLabel,
};
use windtunnel_player::shared_link;

use crate::browser::dom::root_attribute;
use crate::browser::download;
use crate::browser::storage::{Area, request_persistence};

/// The beginning of the key of a slot or an entry.
const KEY: &str = "windtunnel.v2.work";
/// The beginning of the key of an embed's code, which is kept without its run.
const PROGRAMS_KEY: &str = "windtunnel.v2.program";

/// The place in which this tab keeps its work at one address, for a reload.
#[derive(Debug, Clone, Default)]
pub(super) struct Slot {
    key: String,
    programs_key: String,
    /// The entries of this work's other runs. They are forgotten with the runs, when the page is left.
    earlier_entries: EarlierEntries,
}

impl Slot {
    /// Returns the slot for content at a relative address, or else at that of the page.
    pub(super) fn new(address: Option<&str>, content: &PreparedContent, label: &WorkLabel) -> Self {
        let here = window().location().href().unwrap_or_default();
        let Ok(url) = Url::new_with_base(address.unwrap_or(&here), &here) else {
            return Self::default();
        };
        let page = url.pathname() + &url.search();
        let fragment = url.hash();
        let shared = if shared_link::run_in(&fragment).is_some() { fragment.as_str() } else { "" };
        let slot_key = |label_key: &String| match content {
            // A reworded text has another fragment, but the same label.
            PreparedContent::Markdown(_, step) => format!("{KEY}{page}#{label_key} {step}"),
            _ => format!("{KEY}{page}{shared}"),
        };
        // A tab may have been open since before an upgrade.
        let old_key = label.format_6_key.as_ref().map(slot_key);
        let old_key = old_key.filter(|key| Area::Tab.read_text(key).is_some());
        let key = old_key.unwrap_or_else(|| slot_key(&label.key));
        // Several embeds may have one address. `src/js/host.js` tells them apart.
        let place = root_attribute("data-state-key").unwrap_or_else(|| format!("{page}{fragment}"));
        Self { key, programs_key: format!("{PROGRAMS_KEY}{place}"), ..Self::default() }
    }

    pub(super) fn read(&self) -> Option<SavedWork> {
        Area::Tab.read(&self.key)
    }

    pub(super) fn write(&self, work: &SavedWork) -> Result<(), SaveError> {
        Area::Tab.write(&self.key, work)
    }

    pub(super) fn clear(&self) {
        Area::Tab.remove(&self.key);
    }

    pub(super) fn read_programs(&self) -> ProgramDrafts {
        Area::Tab.read(&self.programs_key).unwrap_or_default()
    }

    pub(super) fn write_programs(&self, programs: &ProgramDrafts) -> Result<(), SaveError> {
        Area::Tab.write(&self.programs_key, programs)
    }
}

/// Returns all entries in this browser: the latest first, and those that cannot be parsed last.
pub(crate) fn entries() -> Vec<StoredEntry> {
    let read = |id: String| {
        let text = Area::Browser.read_text(&format!("{KEY}{id}"))?;
        Some(StoredEntry::new(id, text))
    };
    let mut entries: Vec<_> = Area::Browser.keys_after(KEY).into_iter().filter_map(read).collect();
    entries.sort_by_key(|entry| Reverse(entry.changed_at()));
    entries
}

/// Returns the work in all entries that can be parsed, the latest first.
pub(crate) fn all() -> Vec<SavedWork> {
    entries().into_iter().filter_map(|entry| entry.work.ok()).collect()
}

/// Returns the work in the entry with this id.
pub(super) fn read(id: &str) -> Option<SavedWork> {
    Area::Browser.read(&format!("{KEY}{id}"))
}

/// Writes work to its entry if that is due, and notes it in the work.
pub(super) fn write(work: &mut SavedWork, slot: &mut Slot) -> Result<(), SaveError> {
    let now = Date::now() as u64;
    // Two tabs may save in the same millisecond.
    let id = format!("-{now:x}{:x}", (Math::random() * f64::from(u32::MAX)) as u32);
    let new = Stamp { id, changed_at: now };
    let Some(stamp) = slot.earlier_entries.next_stamp(work, read, new) else {
        return Ok(());
    };
    let id = stamp.id.clone();
    // A comparison would double the size, and is quickly made again.
    let entry =
        SavedWork { stamp: Some(stamp), has_changes: false, comparison: None, ..work.clone() };
    Area::Browser.write(&format!("{KEY}{id}"), &entry)?;
    request_persistence();
    slot.earlier_entries.remove(&id);
    work.stamp = entry.stamp;
    work.has_changes = false;
    Ok(())
}

/// Deletes an entry.
pub(crate) fn delete(entry: &StoredEntry) {
    Area::Browser.remove(&format!("{KEY}{}", entry.id));
}

/// Makes the browser save work as a file.
pub(crate) fn download(work: &SavedWork) {
    save_file(&work.label.title(), serde_json::to_string(work).unwrap_or_default());
}

/// Makes the browser save an entry as a file, with all that this version cannot read.
pub(crate) fn download_entry(entry: &StoredEntry) {
    save_file(&entry.title(), entry.text.clone());
}

fn save_file(title: &str, json: String) {
    let name = format!("{}.windtunnel.json", file_stem(title));
    spawn_local(download::save(name, vec![json.into()], |_| true));
}
