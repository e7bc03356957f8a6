//! Saves the session or the state of the lesson whenever the page is hidden or left.

use codee::string::JsonSerdeCodec;
use leptos::ev;
use leptos::prelude::*;
use leptos_use_event_listener::use_event_listener;
use leptos_use_storage::use_session_storage;

use windtunnel_lesson::link::Link;
use windtunnel_view::SavedLesson;
use windtunnel_view::saved::SavedSession;

use super::handle::PlayerHandle;
use super::panels::Panels;
use super::session::SessionStore;
use crate::browser::url_options::{UrlOptions, is_framed, is_revisit, path_and_query};

/// The beginning of the key of a lesson's state, in the storage of the browser's tab. The address follows.
const LESSON_KEY: &str = "windtunnel.lesson";
/// The same for the two runs that are compared.
const WHAT_IF_KEY: &str = "windtunnel.what-if";

/// Saves the session of the sandbox from now on.
pub(crate) fn session(player: PlayerHandle, panels: Panels, store: SessionStore) {
    on_hidden(move || {
        if let Some((link, position)) = player.session() {
            let session =
                SavedSession::new(&link, position, panels.open(), player.selection().as_ref());
            store.save(session, !link.inputs().is_empty());
        }
    });
}

/// Saves the state of the lesson from now on. Returns the state that this tab has saved at this address
/// before.
pub(crate) fn lesson(player: PlayerHandle) -> Option<SavedLesson> {
    if is_kept_by_host() {
        return None;
    }
    let location = window().location();
    let address = path_and_query();
    let shared = location.hash().ok().filter(|hash| hash.starts_with("#s=")).unwrap_or_default();
    let (saved, save, _) =
        use_session_storage::<_, JsonSerdeCodec>(format!("{LESSON_KEY}{address}{shared}"));
    on_hidden(move || {
        if let Some(state) = player.save_lesson() {
            save.set(Some(state));
        }
    });
    saved.get_untracked()
}

/// Saves the two runs that are compared from now on. Returns the link to those to show: after a reload the
/// saved one, else the one in the address.
pub(crate) fn what_if(player: PlayerHandle, addressed: Option<&str>) -> Option<Link> {
    if is_kept_by_host() {
        return Link::decode(addressed?).ok();
    }
    let address = path_and_query();
    let fragment = window().location().hash().unwrap_or_default();
    let key = format!("{WHAT_IF_KEY}{address}{fragment}");
    let (saved, save, _) = use_session_storage::<Option<String>, JsonSerdeCodec>(key);
    // An empty text says that the comparison in the address was ended.
    on_hidden(move || {
        save.set(Some(player.pair_link().map(|link| link.encode()).unwrap_or_default()))
    });
    match saved.get_untracked().filter(|_| is_revisit()) {
        Some(text) => Link::decode_saved(&text).ok(),
        None => Link::decode(addressed?).ok(),
    }
}

/// Returns whether this is an embed. Several may have the same address, so `src/js/host.js` keeps their states.
fn is_kept_by_host() -> bool {
    is_framed() && UrlOptions::read().embed
}

/// Calls a function whenever the page is hidden or left: on a phone, a page in the background may end
/// without further notice.
fn on_hidden(save: impl Fn() + Copy + 'static) {
    let _ = use_event_listener(window(), ev::pagehide, move |_| save());
    let _ = use_event_listener(document(), ev::visibilitychange, move |_| save());
}
