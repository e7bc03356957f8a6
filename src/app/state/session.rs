//! The session of a sandbox as this browser stores it: a reload changes nothing, and the start page can lead
//! back to it another day. An address that names a scene or a link begins anew.

use leptos::prelude::window;

use crate::lesson::link::Link;
use crate::view::Entity;

use super::progress::is_again;
use crate::app::browser::theme::storage;
use crate::app::browser::url_options::{UrlOptions, is_framed};

/// Its key in the storages of the browser.
const KEY: &str = "windtunnel.session";

/// A session that was kept.
pub(crate) struct Kept {
    /// Its scene and inputs, and the position of its end.
    pub(crate) link: Link,
    /// The position that was shown.
    pub(crate) position: u64,
    /// The open panels: a `1` for each.
    pub(crate) panels: String,
    /// The selected thing.
    pub(crate) selection: Option<Entity>,
}

impl Kept {
    /// Returns the text of the session to show at this address: after a reload that of the tab, and if the
    /// address says so the last one of any tab.
    pub(crate) fn find(options: &UrlOptions) -> Option<String> {
        if is_framed() || options.embed || options.lesson.is_some() {
            return None;
        }
        let of_tab =
            || window().session_storage().ok()??.get_item(&(KEY.to_owned() + &address())).ok()?;
        let text = if is_again() { of_tab() } else { None };
        text.or_else(|| Self::last().filter(|_| options.resume))
    }

    /// Reads the text of a session.
    pub(crate) fn read(text: &str) -> Option<Self> {
        let mut parts = text.splitn(4, '\n');
        let link = Link::decode_own(parts.next()?).ok()?;
        let (position, panels) = (parts.next()?.parse().ok()?, parts.next()?.to_owned());
        Some(Self { link, position, panels, selection: Entity::from_id(parts.next()?) })
    }

    /// Stores it for a reload of this tab, and as the last one of any tab. `address` is that of its page.
    pub(crate) fn keep(&self, address: &str) {
        let selection = self.selection.as_ref().map(Entity::id).unwrap_or_default();
        let (link, position) = (self.link.encode(), self.position.to_string());
        let text = [&link, &position, &self.panels, &selection].map(String::as_str).join("\n");
        if let Ok(Some(of_tab)) = window().session_storage() {
            let _ = of_tab.set_item(&(KEY.to_owned() + address), &text);
        }
        // Only looking at a scene does not replace the last session.
        if let Some(last) = storage().filter(|_| !self.link.inputs().is_empty()) {
            let _ = last.set_item(KEY, &text);
        }
    }

    /// Returns the text of the last session of any tab.
    fn last() -> Option<String> {
        storage()?.get_item(KEY).ok()?
    }

    /// Returns whether there is one.
    pub(crate) fn is_any() -> bool {
        Self::last().is_some()
    }
}

/// Returns the options in the address of this page.
pub(crate) fn address() -> String {
    let location = window().location();
    [location.search(), location.hash()].map(Result::unwrap_or_default).concat()
}
