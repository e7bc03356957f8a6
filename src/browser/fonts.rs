//! Text is shown before the page's fonts arrive, so whatever measures text has to do so again afterwards.

use js_sys::Reflect;
use leptos::ev;
use leptos::prelude::document;
use leptos_use_event_listener::use_event_listener;
use wasm_bindgen::JsCast;
use web_sys::{Event, EventTarget};

/// Calls a function whenever fonts have loaded, for as long as the current component lives.
pub(crate) fn on_loaded(callback: impl Fn() + 'static) {
    let fonts = Reflect::get(&document(), &"fonts".into());
    let Ok(fonts) = fonts.and_then(JsCast::dyn_into::<EventTarget>) else { return };
    let _ = use_event_listener(fonts, ev::Custom::<Event>::new("loadingdone"), move |_| callback());
}
