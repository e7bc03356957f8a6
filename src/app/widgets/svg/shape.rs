//! Drawings as data: elements with attributes.

use std::borrow::Cow;

use crate::view::base::format::{px, rounded};
use crate::view::model::{Anchor, Label, Point, Rect};

/// An element of a drawing, with its children.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Shape {
    /// The element's name.
    pub(super) tag: &'static str,
    /// The thing it stands for, if it must stay the same element when others before it come and go.
    pub(super) key: Option<String>,
    /// The attributes, in the order in which they were added.
    pub(super) attributes: Vec<(&'static str, Cow<'static, str>)>,
    /// The text in it, if it has no children.
    pub(super) text: String,
    /// Its children.
    pub(super) children: Vec<Self>,
}

impl Shape {
    /// Creates an element without attributes.
    pub(crate) const fn new(tag: &'static str) -> Self {
        Self { tag, key: None, attributes: Vec::new(), text: String::new(), children: Vec::new() }
    }

    /// Creates a group with a class.
    pub(crate) fn group(class: &'static str) -> Self {
        Self::new("g").with("class", class)
    }

    /// Creates a path with a class.
    pub(crate) fn path(class: &'static str, d: impl Into<Cow<'static, str>>) -> Self {
        Self::new("path").with("class", class).with("d", d)
    }

    /// Creates a rectangle.
    pub(crate) fn rect(class: &'static str, rect: Rect, corner: f64) -> Self {
        let shape = Self::new("rect").with("class", class).at("x", rect.x).at("y", rect.y);
        shape.at("width", rect.w.max(0.0)).at("height", rect.h.max(0.0)).at("rx", corner)
    }

    /// Creates a circle.
    pub(crate) fn circle(centre: Point, radius: f64) -> Self {
        Self::new("circle").at("cx", centre.x).at("cy", centre.y).at("r", radius)
    }

    /// Creates a line.
    pub(crate) fn line(class: &'static str, a: Point, b: Point) -> Self {
        let shape = Self::new("line").with("class", class);
        shape.at("x1", a.x).at("y1", a.y).at("x2", b.x).at("y2", b.y)
    }

    /// Creates a text. Screen readers do not read it: the parts of a drawing have their own names.
    pub(crate) fn label(label: &Label) -> Self {
        let anchor = match label.anchor {
            Anchor::Start => "start",
            Anchor::Middle => "middle",
            Anchor::End => "end",
        };
        Self::new("text")
            .with("aria-hidden", "true")
            .at("x", label.at.x)
            .at("y", label.at.y)
            .with("text-anchor", anchor)
            .with("class", if label.style.is_mono() { "mono" } else { "sans" })
            .at("font-size", label.style.size())
            .with("font-weight", label.style.weight().to_string())
            .with("fill", label.tone.var())
            .says(label.text.clone())
    }

    /// Sets the key: the element stays the same wherever it stands among its siblings.
    pub(crate) fn keyed(mut self, key: impl Into<String>) -> Self {
        self.key = Some(key.into());
        self
    }

    /// Adds an attribute.
    pub(crate) fn with(mut self, name: &'static str, value: impl Into<Cow<'static, str>>) -> Self {
        self.attributes.push((name, value.into()));
        self
    }

    /// Adds a number as an attribute, to a tenth of a pixel.
    pub(crate) fn at(self, name: &'static str, value: f64) -> Self {
        self.with(name, px(value).to_string())
    }

    /// Adds a part between 0 and 1 as an attribute.
    pub(crate) fn share(self, name: &'static str, value: f64) -> Self {
        self.with(name, rounded(value, 2).to_string())
    }

    /// Sets the text.
    pub(crate) fn says(mut self, text: impl Into<String>) -> Self {
        self.text = text.into();
        self
    }

    /// Adds a child.
    pub(crate) fn holds(mut self, child: Self) -> Self {
        self.children.push(child);
        self
    }

    /// Adds children.
    pub(crate) fn holds_all(mut self, children: impl IntoIterator<Item = Self>) -> Self {
        self.children.extend(children);
        self
    }
}

/// Returns the class `always` and those that are true, in one text.
pub(crate) fn classes(always: &str, some: &[(&str, bool)]) -> String {
    let mut all = always.to_owned();
    for (name, _) in some.iter().filter(|(_, on)| *on) {
        all.push(' ');
        all.push_str(name);
    }
    all
}
