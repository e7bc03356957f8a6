//! Applies the page's style sheets to shapes, as plain attributes: slide programs and image libraries know
//! no custom properties, no `color-mix` and no `paint-order`.
//!
//! Only CSS 2 selectors are supported, so rules for the resting look of the stage must not use `:is` or
//! `:not`. A browser test compares the result with the live stage.

use std::borrow::Cow;
use std::collections::BTreeMap;

use simplecss::{AttributeOperator, Element, PseudoClass, StyleSheet};
use windtunnel_model::Tone;

use crate::shape::Shape;

/// The CSS properties that are also attributes in SVG 1.1, and `paint-order`.
const PROPERTIES: [&str; 16] = [
    "display",
    "fill",
    "fill-opacity",
    "font-family",
    "font-size",
    "font-weight",
    "opacity",
    "paint-order",
    "stroke",
    "stroke-dasharray",
    "stroke-linecap",
    "stroke-linejoin",
    "stroke-opacity",
    "stroke-width",
    "text-decoration",
    "visibility",
];

/// The fonts of a file. The page's own lists have names such as `system-ui`, which only browsers know.
const FONTS: [(&str, &str); 2] = [
    ("var(--sans)", "Arial, Helvetica, sans-serif"),
    ("var(--mono)", "Consolas, Menlo, 'DejaVu Sans Mono', monospace"),
];

type Attributes = BTreeMap<&'static str, Cow<'static, str>>;

/// The colours of a picture.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ColorScheme {
    /// Dark on light.
    Light,
    /// Light on dark.
    Dark,
}

impl ColorScheme {
    /// Replaces the custom properties for colours and fonts with their values.
    pub fn resolve(self, css: &str) -> String {
        if !css.contains("var(") {
            return css.to_owned();
        }
        let colours = Tone::ALL.map(|token| (token.var(), self.colour(token)));
        let fonts = FONTS.map(|(name, families)| (name.to_owned(), families.to_owned()));
        let replace = |css: String, (name, value): (String, String)| css.replace(&name, &value);
        colours.into_iter().chain(fonts).fold(css.to_owned(), replace)
    }

    fn colour(self, token: Tone) -> String {
        format!("#{:06x}", if self == Self::Dark { token.dark() } else { token.light() })
    }
}

/// Gives shapes the look that the page's style sheets give them.
#[derive(Debug)]
pub struct Painter<'a> {
    sheet: StyleSheet<'a>,
    scheme: ColorScheme,
}

impl<'a> Painter<'a> {
    /// Creates a painter from the page's CSS, after [`ColorScheme::resolve`].
    pub fn new(resolved_css: &'a str, scheme: ColorScheme) -> Self {
        let mut sheet = StyleSheet::parse(resolved_css);
        sheet.rules.retain(|rule| rule.declarations.iter().any(|it| PROPERTIES.contains(&it.name)));
        Self { sheet, scheme }
    }

    /// Returns the value of a colour in its scheme.
    pub(super) fn colour(&self, token: Tone) -> String {
        self.scheme.colour(token)
    }

    /// Returns a drawing with attributes in place of its classes.
    pub(super) fn paint(&self, drawing: &Shape) -> Shape {
        let root = Node { shape: drawing, parent: None, index: 0 };
        Shape { children: self.paint_children(root), ..drawing.clone() }
    }

    fn paint_children(&self, parent: Node<'_>) -> Vec<Shape> {
        let children = parent.shape.children.iter().enumerate();
        children
            .flat_map(|(index, shape)| {
                self.paint_node(Node { shape, parent: Some(&parent), index })
            })
            .collect()
    }

    /// Returns the elements that show a shape: none if it is hidden, two if its stroke lies under its fill.
    fn paint_node(&self, node: Node<'_>) -> Vec<Shape> {
        let mut attributes = self.attributes(node);
        let has_value =
            |name: &str, value: &str| attributes.get(name).is_some_and(|own| own == value);
        if has_value("display", "none") || has_value("visibility", "hidden") {
            return Vec::new();
        }
        let has_halo = attributes.remove("paint-order").is_some_and(|order| order == "stroke");
        let element = |attributes: Attributes| Shape {
            attributes: attributes.into_iter().collect(),
            ..Shape::new(node.shape.tag).text(&node.shape.text).children(self.paint_children(node))
        };
        if !has_halo {
            return vec![element(attributes)];
        }
        let halo = element(attributes.clone());
        attributes.retain(|name, _| !name.starts_with("stroke"));
        vec![halo, element(attributes)]
    }

    /// Returns a shape's attributes with the rules applied, the most specific last.
    fn attributes(&self, node: Node<'_>) -> Attributes {
        let own = node.shape.attributes.iter().filter(|(name, _)| *name != "class");
        let mut merged: Attributes =
            own.map(|(name, value)| (*name, self.scheme.resolve(value).into())).collect();
        let rules = self.sheet.rules.iter().filter(|rule| rule.selector.matches(&node));
        for declaration in rules.flat_map(|rule| &rule.declarations) {
            if let Some(name) = PROPERTIES.into_iter().find(|name| *name == declaration.name) {
                merged.insert(name, declaration.value.to_owned().into());
            }
        }
        for (paint, opacity) in [("fill", "fill-opacity"), ("stroke", "stroke-opacity")] {
            let Some(value) = merged.get(paint).cloned() else { continue };
            if value == "transparent" {
                merged.insert(paint, "none".into());
            } else if let Some((colour, alpha)) = parse_translucent(&value) {
                merged.insert(paint, colour.to_owned().into());
                merged.insert(opacity, alpha.to_string().into());
            }
        }
        merged
    }
}

/// Reads `color-mix(in srgb, COLOUR N%, transparent)` as a colour and its opacity.
fn parse_translucent(value: &str) -> Option<(&str, f64)> {
    let mix = value.strip_prefix("color-mix(in srgb, ")?.strip_suffix("%, transparent)")?;
    let (colour, percent) = mix.split_once(' ')?;
    // Our percentages are integers, and Rust's parser for floats would add 13 kB to the download.
    Some((colour, f64::from(percent.parse::<u8>().ok()?) / 100.0))
}

/// A shape at its place in a drawing, as selectors see it.
#[derive(Clone, Copy)]
struct Node<'a> {
    shape: &'a Shape,
    parent: Option<&'a Self>,
    /// Its index among its parent's children.
    index: usize,
}

impl Element for Node<'_> {
    fn parent_element(&self) -> Option<Self> {
        self.parent.copied()
    }

    fn prev_sibling_element(&self) -> Option<Self> {
        let index = self.index.checked_sub(1)?;
        Some(Self { shape: self.parent?.shape.children.get(index)?, index, ..*self })
    }

    fn has_local_name(&self, name: &str) -> bool {
        self.shape.tag == name
    }

    fn attribute_matches(&self, name: &str, operator: AttributeOperator<'_>) -> bool {
        self.shape.attributes.iter().any(|(own, value)| *own == name && operator.matches(value))
    }

    fn pseudo_class_matches(&self, class: PseudoClass<'_>) -> bool {
        class == PseudoClass::FirstChild && self.index == 0
    }
}
