//! The session of a sandbox as this browser stores it: a reload changes nothing, and the start page can lead
//! back to it another day. An address that names a scene or a link begins anew.

use codee::string::JsonSerdeCodec;
use leptos::prelude::*;
use leptos_use_storage::{use_local_storage, use_session_storage};
use serde::{Deserialize, Serialize};

use windtunnel_lesson::link::Link;
use windtunnel_view::Entity;

use super::panels::OpenPanels;
use crate::browser::url_options::{UrlOptions, path_and_query};

/// The key of the last session. That of a tab is followed by its address.
const KEY: &str = "windtunnel.session";

/// A session as it is stored, in JSON.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SavedSession {
    /// The text of a link with its scene, its inputs, and the position of its end.
    link: String,
    /// The position that was shown.
    pub(crate) position: u64,
    /// The open panels.
    pub(crate) panels: OpenPanels,
    /// The id of the selected thing.
    selection: Option<String>,
}

impl SavedSession {
    /// Creates the stored form of a session.
    pub(crate) fn new(
        link: &Link,
        position: u64,
        panels: OpenPanels,
        selection: Option<&Entity>,
    ) -> Self {
        Self { link: link.encode(), position, panels, selection: selection.map(Entity::id) }
    }

    /// Returns its scene and inputs; none if they are damaged.
    pub(crate) fn link(&self) -> Option<Link> {
        Link::decode_saved(&self.link).ok()
    }

    /// Returns the selected thing.
    pub(crate) fn selection(&self) -> Option<Entity> {
        Entity::from_id(self.selection.as_deref()?)
    }
}

/// The stored sessions. Whatever else is under their keys counts as no session.
#[derive(Clone, Copy)]
pub(crate) struct SessionStore {
    of_tab: Signal<Option<SavedSession>>,
    store_of_tab: WriteSignal<Option<SavedSession>>,
    last: Signal<Option<SavedSession>>,
    store_last: WriteSignal<Option<SavedSession>>,
}

impl SessionStore {
    /// Reads the session of this tab at this address, and the last one of any tab.
    pub(crate) fn new() -> Self {
        let address = path_and_query();
        let fragment = window().location().hash().unwrap_or_default();
        let (of_tab, store_of_tab, _) =
            use_session_storage::<_, JsonSerdeCodec>(format!("{KEY}{address}{fragment}"));
        let (last, store_last, _) = use_local_storage::<_, JsonSerdeCodec>(KEY);
        Self { of_tab, store_of_tab, last, store_last }
    }

    /// Returns the session to show: on a revisit that of the tab, and if the address says so the last one.
    pub(crate) fn to_restore(self, options: &UrlOptions, is_revisit: bool) -> Option<SavedSession> {
        if options.embed || options.lesson.is_some() {
            return None;
        }
        let of_tab = self.of_tab.get_untracked().filter(|_| is_revisit);
        of_tab.or_else(|| self.last.get_untracked().filter(|_| options.resume))
    }

    /// Stores a session for a reload of this tab. If something was done in it, it also becomes the last one.
    pub(crate) fn save(self, session: SavedSession, has_inputs: bool) {
        if has_inputs {
            self.store_last.set(Some(session.clone()));
        }
        self.store_of_tab.set(Some(session));
    }

    /// Returns whether there is a last session.
    pub(crate) fn has_last(self) -> bool {
        self.last.read_untracked().is_some()
    }
}

#[cfg(test)]
mod tests {
    use codee::{Decoder, Encoder};

    use super::*;
    use crate::state::panels::DrawerTab;
    use windtunnel_lesson::link::SceneRef;

    fn link() -> Link {
        Link::up_to(SceneRef::Named("one-order".to_owned()), &[], 40)
    }

    fn session(position: u64) -> SavedSession {
        let panels = OpenPanels { tab: Some(DrawerTab::Wire), height: Some(40) };
        SavedSession::new(&link(), position, panels, Some(&Entity::Cluster(1)))
    }

    fn read(stored: &str) -> Option<SavedSession> {
        JsonSerdeCodec::decode(stored).ok()
    }

    #[test]
    fn a_stored_session_is_read_as_it_was() {
        let read = read(&JsonSerdeCodec::encode(&session(7)).unwrap()).unwrap();
        assert_eq!(read, session(7));
        assert_eq!(read.link(), Some(link()));
        assert_eq!(read.selection(), Some(Entity::Cluster(1)));
    }

    #[test]
    fn damaged_sessions_and_those_of_earlier_versions_are_not_restored() {
        assert_eq!(read(&format!("{}\n7\n0100\nc:1", link().encode())), None);
        let damaged = read(r#"{"link":"?","position":7,"panels":{},"selection":"?"}"#).unwrap();
        assert_eq!((damaged.link(), damaged.selection()), (None, None));
    }

    #[test]
    fn the_address_and_the_kind_of_visit_choose_the_session() {
        let ((of_tab, store_of_tab), (last, store_last)) = (signal(None), signal(None));
        let store =
            SessionStore { of_tab: of_tab.into(), store_of_tab, last: last.into(), store_last };
        store.save(session(1), true);
        // Only looking at a scene does not replace the last session.
        store.save(session(2), false);
        let restored = |options: &UrlOptions, is_revisit| {
            store.to_restore(options, is_revisit).map(|saved| saved.position)
        };
        let plain = UrlOptions::default();
        let resume = UrlOptions { resume: true, ..UrlOptions::default() };
        assert_eq!(restored(&plain, false), None);
        assert_eq!(restored(&plain, true), Some(2));
        assert_eq!(restored(&resume, false), Some(1));
        assert_eq!(restored(&resume, true), Some(2));
        assert_eq!(restored(&UrlOptions { embed: true, ..resume }, true), None);
    }
}
