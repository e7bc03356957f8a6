//! A sandboxed frame may be unable to open a tab or to save a file. Then a dialog says so, with an address
//! at which it works.

use leptos::ev;
use leptos::prelude::*;
use leptos_use_event_listener::use_event_listener;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Event, HtmlAnchorElement};
use windtunnel_player::PlayerCommand;

use super::share;
use crate::browser::dom::closest;
use crate::browser::download::MAY_BE_BLOCKED;
use crate::browser::url_options::is_package;
use crate::state::handle::PlayerHandle;
use crate::widgets::copy_field::CopyField;
use crate::widgets::dialog::Dialog;
use crate::widgets::translation::phrase;

const NO_TABS: &str =
    "This embed is not allowed to open tabs. Copy this address and open it yourself.";
const NO_DOWNLOADS: &str = "If no file was saved, the host page blocks downloads. Copy this address, \
     open it, and save the file there.";
const NO_DOWNLOADS_OR_LINK: &str = "If no file was saved, the host page blocks downloads.";
const NO_DOWNLOADS_IN_PACKAGE: &str =
    "If no file was saved, your learning platform blocks downloads.";

/// The dialog that opens when the frame could not open a tab, or may have been unable to save a file.
#[component]
pub(crate) fn BlockedDialog() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let open = RwSignal::new(false);
    let reason = RwSignal::new("");
    let address = RwSignal::new(String::new());
    let show = move |why, url| {
        reason.set(why);
        address.set(url);
        open.set(true);
    };
    // A link does not tell whether its tab has opened, but `window.open` does.
    let _ = use_event_listener(window(), ev::click, move |event| {
        let link = closest(&event, "a[target=_blank]");
        let Some(link) = link.and_then(|link| link.dyn_into::<HtmlAnchorElement>().ok()) else {
            return;
        };
        if event.default_prevented() {
            return;
        }
        event.prevent_default();
        match window().open_with_url_and_target(&link.href(), "_blank") {
            Ok(Some(tab)) => _ = tab.set_opener(&JsValue::NULL),
            _ => show(NO_TABS, link.href()),
        }
    });
    let _ = use_event_listener(window(), ev::Custom::<Event>::new(MAY_BE_BLOCKED), move |_| {
        if is_package() {
            // A package opens no links, so there is no address to offer.
            return player.dispatch(PlayerCommand::ShowNotice(NO_DOWNLOADS_IN_PACKAGE.to_owned()));
        }
        match share::moment_address(player) {
            Some(address) => show(NO_DOWNLOADS, address),
            None => player.dispatch(PlayerCommand::ShowNotice(NO_DOWNLOADS_OR_LINK.to_owned())),
        }
    });
    let text: Signal<String> = address.into();
    view! {
        <Dialog open id="blocked-title" title="Open it in a new tab" class="help share">
            <p>{move || phrase(reason.get())}</p>
            {move || open.get().then(|| view! { <CopyField text label="The address"/> })}
        </Dialog>
    }
}
