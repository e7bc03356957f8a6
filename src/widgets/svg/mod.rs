//! Drawings with stable elements: a drawing is computed from data at each moment, and only the differences
//! are changed in the page. An element that stands for the same thing stays the same element, so that it
//! keeps the focus, the pointer and the attention of a screen reader, and small changes are cheap. Leptos
//! views made from lists set every attribute again each time, which loses the focus.

mod layer;
mod markup;

use leptos::prelude::*;
use leptos::svg::G;
use windtunnel_shapes::Shape;

use layer::Layer;
pub(crate) use markup::{Markup, fixed_markup, optional_markup};

/// A group that always shows these shapes.
#[component]
pub(crate) fn Drawing(
    /// Returns the shapes; runs again when a signal it reads changes.
    shapes: impl Fn() -> Vec<Shape> + 'static,
    #[prop(default = "")] class: &'static str,
) -> impl IntoView {
    let group = NodeRef::<G>::new();
    Effect::new(move |layer: Option<Option<Layer>>| {
        let root = group.get();
        let mut layer = layer.flatten().or_else(|| Some(Layer::new(root?.into())))?;
        layer.show(shapes());
        Some(layer)
    });
    view! { <g class=class node_ref=group></g> }
}
