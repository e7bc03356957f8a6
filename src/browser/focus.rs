//! Returns the focus to the stage after a click on a control with the mouse, so that the arrow keys and `.`
//! step again. For keyboard users, the focus stays where it is, unless the control is gone.

use leptos::ev;
use leptos::prelude::*;
use leptos_use_event_listener::use_event_listener;

use super::dom::query;

/// The selector of the containers whose controls keep the focus after a click, because they are still in use.
const KEEPS_FOCUS: &str = "dialog, [role=menu], details.popover[open], .start";
/// The selector of the controls that give the focus back after a click.
const CONTROLS: &str = "button, summary, a, select, [type=range], [type=checkbox]";
/// The selector of the heading of a lesson's step.
pub(crate) const STEP_HEADING: &str = ".read > h2";

/// Watches clicks on the whole page.
pub(crate) fn watch() {
    let by_mouse = StoredValue::new(false);
    let _ = use_event_listener(window(), ev::pointerdown, move |event| {
        by_mouse.set_value(event.pointer_type() == "mouse");
    });
    let _ = use_event_listener(window(), ev::keydown, move |_| by_mouse.set_value(false));
    // A click only opens a `<select>`, which gives the focus back on `change` instead. A click that a key has
    // caused has a `detail` of 0.
    let _ = use_event_listener(window(), ev::click, move |event| {
        if by_mouse.get_value() && event.detail() > 0 && !is_focused("select") {
            return_focus();
        }
        let recover = if event.detail() == 0 { move_to_content } else { move_to_stage };
        request_animation_frame(move || {
            if is_focused("body") {
                recover();
            }
        });
    });
    let _ = use_event_listener(window(), ev::change, move |_| {
        if by_mouse.get_value() {
            return_focus();
        }
    });
}

/// Returns whether the focused element matches a selector.
pub(crate) fn is_focused(selector: &str) -> bool {
    document().active_element().is_some_and(|active| active.matches(selector).unwrap_or(false))
}

/// Moves the focus to the stage once the page has reacted to the click: it may have opened or closed a panel.
fn return_focus() {
    request_animation_frame(|| {
        let Some(active) = document().active_element() else { return };
        if is_focused(CONTROLS) && active.closest(KEEPS_FOCUS).is_ok_and(|found| found.is_none()) {
            move_to_stage();
        }
    });
}

/// Puts the focus on the heading of the lesson's step if that is shown, or else on the stage.
pub(crate) fn move_to_content() {
    move_to(STEP_HEADING);
    if !is_focused(STEP_HEADING) {
        move_to_stage();
    }
}

/// Puts the focus on the stage as a whole.
pub(crate) fn move_to_stage() {
    move_to("#stage");
}

/// Puts the focus on the first element that matches a selector. The page does not scroll there.
fn move_to(selector: &str) {
    if let Some(element) = query::<web_sys::HtmlElement>(selector) {
        let options = web_sys::FocusOptions::new();
        options.set_prevent_scroll(true);
        let _ = element.focus_with_options(&options);
    }
}
