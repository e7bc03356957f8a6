//! Text that can change while a browser translates the page.
//!
//! A translator replaces the text nodes that it has translated, so Leptos would update nodes that are no
//! longer in the page. Changing text is therefore either replaced together with its element, by the
//! functions here, or inside an element with `translate="no"`.

use leptos::either::Either;
use leptos::prelude::*;
use leptos::tachys::view::keyed::keyed;

/// Draws a text in a `<span>`, which is replaced when the text changes. The element around it stays, and
/// keeps the focus.
pub(crate) fn phrase(text: impl Into<String>) -> AnyView {
    phrase_with(text.into(), |text| text.into_any())
}

/// Draws a text like [`phrase`], with the content that `draw` makes of it.
pub(crate) fn phrase_with(
    text: String,
    draw: impl Fn(String) -> AnyView + Send + 'static,
) -> AnyView {
    let span = move |_, text| (|_| (), view! { <span>{draw(text)}</span> });
    keyed([text], String::clone, span).into_any()
}

/// Draws a view with new elements each time a signal that it reads changes. The view must have no text
/// outside its elements.
pub(crate) fn replaced<V: IntoView + 'static>(draw: impl Fn() -> V + Send + 'static) -> AnyView {
    alternate(Box::new(move || draw().into_any()))
}

/// The closure is boxed, so that Leptos' effect is compiled once, and not for each caller.
fn alternate(draw: Box<dyn Fn() -> AnyView + Send>) -> AnyView {
    // Leptos updates a view in place unless its variant changes.
    let mut is_left = false;
    let either = move || {
        is_left = !is_left;
        let view = draw();
        if is_left { Either::Left(view) } else { Either::Right(view) }
    };
    either.into_any()
}
