//! Panels that open at their button: the menus of header and playback bar. Escape closes them, and so does a
//! press anywhere else, or leaving them with Tab.
//!
//! They are `<details>`: an HTML `popover` stays open on Tab, and needs anchor positioning to stay at its
//! button.

use leptos::ev;
use leptos::html::Details;
use leptos::prelude::*;
use leptos_use_event_listener::use_event_listener;
use wasm_bindgen::JsCast;

use crate::browser::dom::query;

/// A button with the panel that it opens.
#[component]
pub(crate) fn Popover(
    class: &'static str,
    /// The contents of the button.
    button: AnyView,
    /// The name of the button, if it differs from its text.
    #[prop(into, default = Signal::stored(None))]
    name: Signal<Option<String>>,
    /// Closes the panel when it is notified.
    #[prop(default = Trigger::new())]
    done: Trigger,
    /// Set to true while the panel is open.
    #[prop(default = RwSignal::new(false))]
    open: RwSignal<bool>,
    /// The contents of the panel.
    children: Children,
) -> impl IntoView {
    let details = NodeRef::<Details>::new();
    let close = move || {
        let Some(details) = details.get_untracked().filter(|details| details.open()) else {
            return;
        };
        details.set_open(false);
        let button = details.query_selector("summary").ok().flatten();
        if let Some(button) = button.and_then(|b| b.dyn_into::<web_sys::HtmlElement>().ok()) {
            let _ = button.focus();
        }
    };
    Effect::new(move |before: Option<()>| {
        done.track();
        if before.is_some() {
            close();
        }
    });
    let close_if_outside = move |event: &web_sys::Event| {
        let Some(details) = details.get_untracked().filter(|details| details.open()) else {
            return;
        };
        let target = event.target().and_then(|target| target.dyn_into::<web_sys::Node>().ok());
        if !details.contains(target.as_ref()) {
            details.set_open(false);
        }
    };
    let _ = use_event_listener(window(), ev::pointerdown, move |event| close_if_outside(&event));
    let _ = use_event_listener(window(), ev::keyup, move |event| {
        if event.key() == "Tab" {
            close_if_outside(&event);
        }
    });
    view! {
        <details
            class=format!("popover {class}")
            name="popover"
            node_ref=details
            on:toggle=move |_| open.set(details.get_untracked().is_some_and(|details| details.open()))
            on:keydown=move |event| {
                if event.key() == "Escape" && details.get_untracked().is_some_and(|details| details.open()) {
                    event.prevent_default();
                    event.stop_propagation();
                    close();
                }
            }
        >
            <summary class="popover__button" aria-label=move || name.get() title=move || name.get()>
                {button}
            </summary>
            <div class="popover__panel">{children()}</div>
        </details>
    }.into_any()
}

/// Opens the popover of this class and focuses its button, or closes it. The browser closes any other one,
/// because they share a `name`.
pub(crate) fn toggle(class: &str) {
    if let Some(button) = query::<web_sys::HtmlElement>(&format!(".popover.{class} > summary")) {
        button.click();
        let _ = button.focus();
    }
}

/// Closes the popover that is open, wherever the focus is. Returns false if none is.
pub(crate) fn close() -> bool {
    let Some(button) = query::<web_sys::HtmlElement>(".popover[open] > summary") else {
        return false;
    };
    button.click();
    let _ = button.focus();
    true
}
