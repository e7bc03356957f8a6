//! Finds elements of the document, and the entities that they stand for.

use leptos::prelude::{document, window};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};
use windtunnel_query::Entity;

/// Returns the first element that matches a selector, if it is of this type.
pub(crate) fn query<T: JsCast>(selector: &str) -> Option<T> {
    document().query_selector(selector).ok()??.dyn_into().ok()
}

/// Returns all elements that match a selector.
pub(crate) fn query_all(selector: &str) -> Vec<Element> {
    let Ok(found) = document().query_selector_all(selector) else { return Vec::new() };
    (0..found.length()).filter_map(|index| found.get(index)?.dyn_into().ok()).collect()
}

/// Puts the focus on the first element that matches a selector.
pub(crate) fn focus_first(selector: &str) {
    if let Some(element) = query::<web_sys::HtmlElement>(selector) {
        let _ = element.focus();
    } else if let Some(element) = query::<web_sys::SvgElement>(selector) {
        let _ = element.focus();
    }
}

/// Captures the pointer for the element that handles an event, so that a drag goes on beyond its edge.
pub(crate) fn capture_pointer(event: &web_sys::PointerEvent) {
    if let Some(element) = event.current_target().and_then(|it| it.dyn_into::<Element>().ok()) {
        let _ = element.set_pointer_capture(event.pointer_id());
    }
}

/// Returns the target of an event if it matches a selector, else its nearest ancestor that does.
pub(crate) fn closest(event: &Event, selector: &str) -> Option<Element> {
    event.target()?.dyn_into::<Element>().ok()?.closest(selector).ok()?
}

/// Returns the thing that an element of a drawing stands for.
pub(crate) fn entity_of(element: &Element) -> Option<Entity> {
    Entity::from_id(&element.get_attribute("data-entity")?)
}

/// Returns an attribute of `<html>`, by which the static page and its scripts tell the engine something.
pub(crate) fn root_attribute(name: &str) -> Option<String> {
    document().document_element()?.get_attribute(name)
}

/// Scrolls the page, if it is longer than its window, to the first element that matches a selector. Unlike
/// `scrollIntoView`, this leaves the page of a host where it is.
pub(crate) fn scroll_page_to(selector: &str) {
    if let Some(element) = query::<Element>(selector) {
        window().scroll_by_with_x_and_y(0.0, element.get_bounding_client_rect().top());
    }
}

/// Asks the user before something is lost for good. Returns whether they agree.
pub(crate) fn confirm(question: &str) -> bool {
    window().confirm_with_message(question) == Ok(true)
}
