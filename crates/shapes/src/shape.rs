//! Drawings as data: elements with attributes.

use std::borrow::Cow;

use windtunnel_model::{Anchor, Label, Pill, Point, Rect, decimal, px, rounded};
use windtunnel_query::Entity;

/// The lines of the logo, 24 by 24, each with its class.
const LOGO: [(&str, &str); 3] = [
    ("brand__a", "M2 7c5-3 9 3 20-1"),
    ("brand__b", "M2 12c6-3 10 3 20 0"),
    ("brand__c", "M2 17c5-2 9 3 20 1"),
];

/// An element of a drawing, with its children.
#[derive(Debug, Clone, PartialEq)]
pub struct Shape {
    /// The element's name.
    pub tag: &'static str,
    /// A stable identity, so that the DOM element is kept when siblings are added or removed.
    pub key: Option<String>,
    /// The attributes, in the order in which they were added.
    pub attributes: Vec<(&'static str, Cow<'static, str>)>,
    /// The text in it, if it has no children.
    pub text: String,
    /// The nested elements, in drawing order.
    pub children: Vec<Self>,
}

impl Shape {
    /// Creates an element without attributes.
    pub const fn new(tag: &'static str) -> Self {
        Self { tag, key: None, attributes: Vec::new(), text: String::new(), children: Vec::new() }
    }

    /// Creates a group with a class.
    pub fn group(class: &'static str) -> Self {
        Self::new("g").attr("class", class)
    }

    /// Creates a keyed group for an entity, with the `data-entity` attribute that click handlers look for.
    pub fn entity(entity: &Entity, class: String) -> Self {
        let id = entity.id();
        Self::new("g").key(id.clone()).attr("class", class).attr("data-entity", id)
    }

    /// Creates a text on a plate with round ends.
    pub fn pill(class: &'static str, pill: &Pill) -> Self {
        let plate = Self::rect("pill", pill.rect, pill.rect.h / 2.0);
        Self::group(class).child(plate).child(Self::label(&pill.label))
    }

    /// Creates a path with a class.
    pub fn path(class: &'static str, d: impl Into<Cow<'static, str>>) -> Self {
        Self::new("path").attr("class", class).attr("d", d)
    }

    /// Creates a `<rect>`.
    pub fn rect(class: &'static str, rect: Rect, corner: f64) -> Self {
        let shape =
            Self::new("rect").attr("class", class).px_attr("x", rect.x).px_attr("y", rect.y);
        shape
            .px_attr("width", rect.w.max(0.0))
            .px_attr("height", rect.h.max(0.0))
            .px_attr("rx", corner.max(0.0))
    }

    /// Creates a `<circle>`.
    pub(crate) fn circle(centre: Point, radius: f64) -> Self {
        Self::new("circle").px_attr("cx", centre.x).px_attr("cy", centre.y).px_attr("r", radius)
    }

    /// Creates a `<line>`.
    pub fn line(class: &'static str, a: Point, b: Point) -> Self {
        let shape = Self::new("line").attr("class", class);
        shape.px_attr("x1", a.x).px_attr("y1", a.y).px_attr("x2", b.x).px_attr("y2", b.y)
    }

    /// Creates a text. Screen readers do not read it: the parts of a drawing have their own names.
    pub fn label(label: &Label) -> Self {
        let anchor = match label.anchor {
            Anchor::Start => "start",
            Anchor::Middle => "middle",
            Anchor::End => "end",
        };
        Self::new("text")
            .attr("aria-hidden", "true")
            .px_attr("x", label.at.x)
            .px_attr("y", label.at.y)
            .attr("text-anchor", anchor)
            .attr("class", if label.style.is_mono() { "mono" } else { "sans" })
            .px_attr("font-size", label.style.size())
            .attr("font-weight", label.style.weight().to_string())
            .attr("fill", label.tone.var())
            .text(label.text.clone())
    }

    /// Creates Windtunnel's logo, as a whole drawing.
    pub fn logo() -> Self {
        let lines = LOGO.map(|(class, d)| Self::path(class, d));
        Self::new("svg").attr("class", "brand__mark").attr("viewBox", "0 0 24 24").children(lines)
    }

    /// Sets the key: the element stays the same wherever it stands among its siblings.
    pub fn key(mut self, key: impl Into<String>) -> Self {
        self.key = Some(key.into());
        self
    }

    /// Adds an attribute.
    pub fn attr(mut self, name: &'static str, value: impl Into<Cow<'static, str>>) -> Self {
        self.attributes.push((name, value.into()));
        self
    }

    /// Adds an attribute if there is a value for it.
    pub(crate) fn optional_attr(mut self, name: &'static str, value: Option<&str>) -> Self {
        self.attributes.extend(value.map(|value| (name, value.to_owned().into())));
        self
    }

    /// Adds a number as an attribute, to a tenth of a pixel.
    pub fn px_attr(self, name: &'static str, value: f64) -> Self {
        self.attr(name, decimal(value, 1))
    }

    /// Adds a fraction between 0 and 1 as an attribute, with two decimals.
    pub(crate) fn fraction_attr(self, name: &'static str, value: f64) -> Self {
        self.attr(name, decimal(value, 2))
    }

    /// Sets the text.
    pub fn text(mut self, text: impl Into<String>) -> Self {
        self.text = text.into();
        self
    }

    /// Adds a tooltip.
    pub(crate) fn title(self, text: &str) -> Self {
        self.child(Self::new("title").text(text))
    }

    /// Makes it a button with its own tab stop.
    pub(crate) fn button(self, name: &str) -> Self {
        self.attr("role", "button").attr("tabindex", "0").attr("aria-label", name.to_owned())
    }

    /// Adds a child.
    pub fn child(mut self, child: Self) -> Self {
        self.children.push(child);
        self
    }

    /// Adds children.
    pub fn children(mut self, children: impl IntoIterator<Item = Self>) -> Self {
        self.children.extend(children);
        self
    }
}

/// Returns the `viewBox` of a drawing of this size.
pub fn view_box(view: Rect) -> String {
    format!("0 0 {} {}", rounded(view.w.max(1.0), 0), rounded(view.h.max(1.0), 0))
}

/// Returns the path data of a diagonal cross.
pub(crate) fn cross_path(centre: Point, size: f64) -> String {
    let [x, y] = [centre.x, centre.y].map(|it| px(it - size / 2.0));
    format!("M{x} {y}l{size} {size}m0-{size}l-{size} {size}")
}

/// Returns the path data of a box with round corners.
pub(crate) fn rounded_rect_path(rect: Rect, corner: f64) -> String {
    let corner = corner.min(rect.w / 2.0).min(rect.h / 2.0);
    let [x, y, r] = [rect.x + corner, rect.y, corner].map(px);
    let [w, h] = [rect.w, rect.h].map(|side| px(side - 2.0 * corner));
    let arc = format!("a{r} {r} 0 0 1");
    format!("M{x} {y}h{w}{arc} {r} {r}v{h}{arc}-{r} {r}h-{w}{arc}-{r}-{r}v-{h}{arc} {r}-{r}z")
}

/// Returns a `class` attribute: `base`, followed by each name in `flags` whose flag is true.
pub(crate) fn classes(base: &str, flags: &[(&str, bool)]) -> String {
    let mut attribute = base.to_owned();
    for (name, _) in flags.iter().filter(|(_, on)| *on) {
        attribute.push(' ');
        attribute.push_str(name);
    }
    attribute
}
