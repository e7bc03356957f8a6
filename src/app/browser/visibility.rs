//! Notices that the page is hidden or left: the last moment to store something.

use leptos::prelude::window;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;

/// Calls a function whenever the page is hidden or left. On a phone, a page in the background may end without
/// further notice. When the page ends, its address may be the next one already.
pub(crate) fn each_time_hidden(does: impl FnMut() + 'static) {
    let does = Closure::<dyn FnMut()>::new(does);
    for event in ["pagehide", "visibilitychange"] {
        let listener = does.as_ref().unchecked_ref();
        let _ = window().add_event_listener_with_callback(event, listener);
    }
    does.forget();
}
