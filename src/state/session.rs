//! Keeps the sandbox's sessions in the browser's storage: that of this tab, and the last one of any tab.

use codee::string::JsonSerdeCodec;
use leptos::prelude::*;
use leptos_use_storage::{use_local_storage, use_session_storage};

use windtunnel_view::saved::{SavedSession, Sessions, Visit};

use crate::browser::url_options::{UrlOptions, path_and_query};

/// The key of the last session. That of a tab is followed by its address.
const KEY: &str = "windtunnel.session";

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

    fn read(self) -> Sessions {
        Sessions { of_tab: self.of_tab.get_untracked(), last: self.last.get_untracked() }
    }

    /// Returns the session that this visit continues, if any.
    pub(crate) fn to_restore(self, options: &UrlOptions, is_revisit: bool) -> Option<SavedSession> {
        let is_sandbox = !options.embed && options.lesson.is_none();
        self.read().to_restore(Visit { is_sandbox, is_revisit, resume: options.resume }).cloned()
    }

    /// Stores a session, by the rules of [`Sessions::save`].
    pub(crate) fn save(self, session: SavedSession, has_inputs: bool) {
        let mut sessions = self.read();
        sessions.save(session, has_inputs);
        // Other tabs write there, too.
        if sessions.last != self.last.get_untracked() {
            self.store_last.set(sessions.last);
        }
        self.store_of_tab.set(sessions.of_tab);
    }

    /// Returns whether there is a last session.
    pub(crate) fn has_last(self) -> bool {
        self.last.read_untracked().is_some()
    }
}
