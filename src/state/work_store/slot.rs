//! The place in `sessionStorage` in which a tab keeps its work at one address, for a reload.

use leptos::prelude::window;
use serde::{Deserialize, Serialize};
use web_sys::Url;
use windtunnel_player::host::PreparedContent;
use windtunnel_player::saved::{ProgramDrafts, SaveError, SavedWork, WorkLabel};
use windtunnel_player::shared_link;

use super::{KEY, catch_up, database};
use crate::browser::dom::root_attribute;
use crate::browser::storage::Area;
use crate::browser::url_options::is_framed;

/// The beginning of the key of an embed's code, which is kept without its run.
const PROGRAMS_KEY: &str = "windtunnel.v2.program";
/// The most bytes of files that are packed for a slot. Browsers give all slots about 5 MB in total.
const MAX_PACKED_BYTES: u64 = 2_000_000;

/// The JSON in a slot.
#[derive(Serialize, Deserialize)]
#[serde(untagged)]
enum Kept {
    /// A pointer to an entry, with the part of the work that entries lack.
    Pointer { entry: String, comparison: Option<String> },
    /// The work itself, which stays as it is if another tab changes its entry.
    Work(Box<SavedWork>),
}

/// The slot of one address.
#[derive(Debug, Clone, Default)]
pub(in crate::state) struct Slot {
    key: String,
    programs_key: String,
}

impl Slot {
    /// Returns the slot for content at a relative address, or else at that of the page.
    pub(in crate::state) fn new(
        address: Option<&str>,
        content: &PreparedContent,
        label: &WorkLabel,
    ) -> Self {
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
        let mut old_keys = label.former_keys.iter().map(slot_key);
        let old_key = old_keys.find(|key| Area::Tab.read_text(key).is_some());
        let key = old_key.unwrap_or_else(|| slot_key(&label.key));
        // Several embeds may have one address. `src/js/host.js` tells them apart.
        let place = root_attribute("data-state-key").unwrap_or_else(|| format!("{page}{fragment}"));
        Self { key, programs_key: format!("{PROGRAMS_KEY}{place}") }
    }

    /// Returns its work, without the contents of the files that the database has.
    pub(in crate::state) async fn read(&self) -> Option<SavedWork> {
        let kept = Area::Tab.read(&self.key)?;
        catch_up().await;
        match kept {
            Kept::Work(work) => Some(*work),
            Kept::Pointer { .. } if is_framed() => None,
            Kept::Pointer { entry, comparison } => {
                Some(SavedWork { comparison, ..database::entry(&entry).await.ok()??.work.ok()? })
            }
        }
    }

    /// Keeps work. If its entry has all of it, the slot leaves the bulk to that entry.
    pub(in crate::state) fn write(&self, work: SavedWork) -> Result<(), SaveError> {
        let entry = if work.has_changes { None } else { work.stamp.clone() };
        let Some(entry) = entry else {
            if work.file_bytes() > MAX_PACKED_BYTES {
                return Err(SaveError::Storage);
            }
            return Area::Tab.write(&self.key, &work.packed()?.work);
        };
        if work.is_small() && Area::Tab.write(&self.key, &work).is_ok() {
            return Ok(());
        }
        let pointer = |comparison| Kept::Pointer { entry: entry.id.clone(), comparison };
        if Area::Tab.write(&self.key, &pointer(work.comparison)).is_ok() {
            return Ok(());
        }
        Area::Tab.write(&self.key, &pointer(None))?;
        Err(SaveError::WhatIf)
    }

    pub(in crate::state) fn clear(&self) {
        Area::Tab.remove(&self.key);
    }

    pub(in crate::state) fn read_programs(&self) -> ProgramDrafts {
        Area::Tab.read(&self.programs_key).unwrap_or_default()
    }

    pub(in crate::state) fn write_programs(
        &self,
        programs: &ProgramDrafts,
    ) -> Result<(), SaveError> {
        Area::Tab.write(&self.programs_key, programs)
    }
}
