//! Finds elements of the document, and the entities that they stand for.

use leptos::prelude::{document, window};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};

use windtunnel_view::Entity;

/// Returns the first element that matches a selector, if it is of this type.
pub(crate) fn query<T: JsCast>(selector: &str) -> Option<T> {
    document().query_selector(selector).ok()??.dyn_into().ok()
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

/// Asks the user before something is lost for good. Returns whether they agree.
pub(crate) fn confirm(question: &str) -> bool {
    window().confirm_with_message(question) == Ok(true)
}
