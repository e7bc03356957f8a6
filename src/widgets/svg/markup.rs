//! A shape as an element of its own: HTML that the static pages have too, or an icon.

use leptos::html::{ElementType, custom};
use leptos::prelude::*;
use leptos::svg::svg;
use leptos::tachys::html::node_ref::NodeRefContainer;
use web_sys::Element;
use windtunnel_shapes::Shape;

use super::layer::Drawn;

/// An element that always shows a shape. Listeners can be added with `on:`.
#[component]
pub(crate) fn Markup(
    /// Returns the shape, always with the same tag; runs again when a signal it reads changes.
    shape: impl Fn() -> Shape + Send + Sync + 'static,
) -> impl IntoView {
    root(Memo::new(move |_| shape()))
}

/// Draws a shape that never changes.
pub(crate) fn fixed_markup(shape: Shape) -> AnyView {
    root(Memo::new(move |_| shape.clone()))
}

/// Draws a shape like [`Markup`], while there is one.
pub(crate) fn optional_markup(
    shape: impl Fn() -> Option<Shape> + Send + Sync + 'static,
) -> AnyView {
    let current = Memo::new(move |_| shape());
    let exists = Memo::new(move |_| current.read().is_some());
    let draw = move || {
        if !exists.get() {
            return None;
        }
        let first = current.get_untracked()?;
        // The element may be updated once more before it is removed.
        Some(root(Memo::new(move |_| current.get().unwrap_or_else(|| first.clone()))))
    };
    draw.into_any()
}

fn root(shape: Memo<Shape>) -> AnyView {
    let root = Root { shape, drawn: StoredValue::new_local(None) };
    Effect::new(move || {
        let shape = shape.get();
        if let Some(drawn) = root.drawn.write_value().as_mut() {
            drawn.update(shape);
        }
    });
    match shape.read_untracked().tag {
        "svg" => svg().node_ref(root).into_any(),
        tag => custom(tag).node_ref(root).into_any(),
    }
}

/// A node reference that fills its element at once. With an effect alone, code that measures or focuses the
/// element right after it is mounted would find it empty.
#[derive(Clone, Copy)]
struct Root {
    shape: Memo<Shape>,
    drawn: StoredValue<Option<Drawn>, LocalStorage>,
}

impl<E: ElementType> NodeRefContainer<E> for Root {
    fn load(self, element: &Element) {
        // Leptos reuses the element of the view that was here before.
        element.set_text_content(None);
        let shape = self.shape.get_untracked();
        let mut drawn = Drawn::empty(element.clone(), &shape);
        drawn.update(shape);
        self.drawn.set_value(Some(drawn));
    }
}
