//! Updates the elements of the page to match the shapes.

use leptos::prelude::document;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, HtmlInputElement, Node};
use windtunnel_shapes::{SLIDE_ATTRIBUTE, Shape};

const SVG_NAMESPACE: &str = "http://www.w3.org/2000/svg";

/// An element of the page, and the shape it shows.
pub(super) struct Drawn {
    element: Element,
    /// The shape without its children: they are in `children`.
    shape: Shape,
    children: Vec<Self>,
}

/// The contents of an element of the page.
pub(crate) struct Layer {
    root: Element,
    drawn: Vec<Drawn>,
}

impl Layer {
    /// Creates an empty layer in an element.
    pub(crate) const fn new(root: Element) -> Self {
        Self { root, drawn: Vec::new() }
    }

    /// Makes the element contain exactly these shapes.
    pub(crate) fn show(&mut self, shapes: Vec<Shape>) {
        reconcile(&self.root, &mut self.drawn, shapes);
    }
}

/// Makes the children of an element show these shapes. Each call into the page is slow, so where the same
/// things stay in the same order, which is nearly everywhere, the page is not even asked.
fn reconcile(parent: &Element, drawn: &mut Vec<Drawn>, shapes: Vec<Shape>) {
    if drawn.len() != shapes.len() || !drawn.iter().zip(&shapes).all(|(old, new)| old.shows(new)) {
        *drawn = arrange(parent, std::mem::take(drawn), &shapes);
    }
    for (drawn, shape) in drawn.iter_mut().zip(shapes) {
        drawn.update(shape);
    }
}

/// Gives each shape the element that showed the same thing before, or a new one, in order. Elements that are
/// no longer shown are removed first, so that the others need not be moved: moving takes the focus away.
fn arrange(parent: &Element, before: Vec<Drawn>, shapes: &[Shape]) -> Vec<Drawn> {
    let mut before: Vec<Option<Drawn>> = before.into_iter().map(Some).collect();
    let mut next = 0;
    let find = |shape: &Shape| {
        let is_match = |old: &Option<Drawn>| old.as_ref().is_some_and(|old| old.shows(shape));
        // Nearly always it is the next one; else all are searched.
        let at = match before.get(next) {
            Some(old) if is_match(old) => next,
            _ => before.iter().position(is_match)?,
        };
        next = at + 1;
        before.get_mut(at)?.take()
    };
    let found: Vec<Option<Drawn>> = shapes.iter().map(find).collect();
    for unused in before.into_iter().flatten() {
        unused.element.remove();
    }
    let mut next_node = parent.first_child();
    let put = |(shape, old): (&Shape, Option<Drawn>)| {
        let current = old.or_else(|| create(parent, shape))?;
        let node: &Node = current.element.as_ref();
        if next_node.as_ref() == Some(node) {
            next_node = node.next_sibling();
        } else {
            let _ = parent.insert_before(node, next_node.as_ref());
        }
        Some(current)
    };
    shapes.iter().zip(found).filter_map(put).collect()
}

/// Creates an element for a shape, without attributes. Creation fails only for invalid names, which the page
/// does not use.
fn create(parent: &Element, shape: &Shape) -> Option<Drawn> {
    let namespace =
        if shape.tag == "svg" { Some(SVG_NAMESPACE.to_owned()) } else { parent.namespace_uri() };
    let element = document().create_element_ns(namespace.as_deref(), shape.tag).ok()?;
    Some(Drawn::empty(element, shape))
}

impl Drawn {
    /// Takes an empty element, which is to show this shape.
    pub(super) fn empty(element: Element, shape: &Shape) -> Self {
        let mut bare = Shape::new(shape.tag);
        bare.key.clone_from(&shape.key);
        Self { element, shape: bare, children: Vec::new() }
    }

    /// Returns whether it stands for the same thing as a shape.
    fn shows(&self, shape: &Shape) -> bool {
        self.shape.tag == shape.tag && self.shape.key == shape.key
    }

    /// Updates the element to show a shape, by changing only the differences.
    pub(super) fn update(&mut self, mut shape: Shape) {
        if self.shape.attributes != shape.attributes {
            self.update_attributes(&shape);
        }
        if self.shape.text != shape.text {
            self.element.set_text_content(Some(&shape.text));
        }
        reconcile(&self.element, &mut self.children, std::mem::take(&mut shape.children));
        self.shape = shape;
    }

    fn update_attributes(&self, shape: &Shape) {
        for (name, value) in &shape.attributes {
            let had = self.shape.attributes.iter().find(|(other, _)| other == name);
            if had.is_some_and(|(_, old)| old == value) {
                continue;
            }
            if *name == SLIDE_ATTRIBUTE {
                // An SVG element has the same property `style`.
                let style = self.element.unchecked_ref::<HtmlElement>().style();
                let _ = style.set_property("transform", value);
            } else {
                let _ = self.element.set_attribute(name, value);
            }
        }
        for (name, _) in &self.shape.attributes {
            if !shape.attributes.iter().any(|(other, _)| other == name) {
                let _ = self.element.remove_attribute(name);
            }
        }
        // Once a checkbox has been clicked, it ignores the attribute.
        if shape.tag == "input" {
            let is_checked = self.element.has_attribute("checked");
            self.element.unchecked_ref::<HtmlInputElement>().set_checked(is_checked);
        }
    }
}
