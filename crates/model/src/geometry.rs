//! Points, boxes and labels. A unit is a CSS pixel at the drawing's natural size.

use unicode_width::UnicodeWidthChar;

use crate::Tone;

/// A position or a direction in SVG user units.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Point {
    /// The distance from the left.
    pub x: f64,
    /// The distance from the top.
    pub y: f64,
}

/// An axis-aligned rectangle.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Rect {
    /// Left edge.
    pub x: f64,
    /// Upper edge.
    pub y: f64,
    /// The width, in SVG user units.
    pub w: f64,
    /// The height, in SVG user units.
    pub h: f64,
}

/// The point of a label that its position refers to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Anchor {
    /// `text-anchor: start`.
    Start,
    /// `text-anchor: middle`.
    Middle,
    /// `text-anchor: end`.
    End,
}

/// The type style of a label.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TextStyle {
    /// A short payload on a slide: 20 px, bold.
    Large,
    /// A cluster's name, or the number of a large token: 13 px, bold.
    Title,
    /// The name of an app, a stream or a consumer: 12 px, semi-bold.
    Name,
    /// A server's or key's name, or a sequence: 11 px, fixed width, semi-bold.
    Mono,
    /// A state, or a revision: 11 px, semi-bold.
    Strong,
    /// A remark: 11 px.
    Small,
    /// A remark in fixed width: 11 px.
    SmallMono,
}

/// A piece of text. A label that would overlap a more important one is left out of the picture.
#[derive(Debug, Clone, PartialEq)]
pub struct Label {
    /// One line of plain text.
    pub text: String,
    /// Its position: on the base line, at the point that `anchor` names.
    pub at: Point,
    /// The point of the text at that position.
    pub anchor: Anchor,
    /// Its type style.
    pub style: TextStyle,
    /// Its colour.
    pub tone: Tone,
}

/// A label on a rounded plate.
#[derive(Debug, Clone, PartialEq)]
pub struct Pill {
    /// The rounded background.
    pub rect: Rect,
    /// The words on it.
    pub label: Label,
}

impl Pill {
    /// Returns it moved by this much.
    pub fn moved(&self, by: Point) -> Self {
        Self { rect: self.rect.moved(by), label: self.label.moved(by) }
    }
}

impl Point {
    /// Creates a point.
    pub const fn new(x: f64, y: f64) -> Self {
        Self { x, y }
    }

    /// Returns the distance to another point.
    pub fn distance(self, other: Self) -> f64 {
        Self::new(self.x - other.x, self.y - other.y).length()
    }

    /// Returns the distance from the origin.
    pub fn length(self) -> f64 {
        (self.x * self.x + self.y * self.y).sqrt()
    }

    /// Returns the unit vector in this direction; `(1, 0)` for the zero vector.
    pub fn unit(self) -> Self {
        let length = self.length();
        if length > 0.0 { Self::new(self.x / length, self.y / length) } else { Self::new(1.0, 0.0) }
    }

    /// Returns the point at the distance `by` from this one, towards `other` and not beyond it.
    pub fn towards(self, other: Self, by: f64) -> Self {
        self.lerp(other, (by / self.distance(other).max(0.001)).min(1.0))
    }

    /// Returns the point between this (0) and another (1).
    pub fn lerp(self, other: Self, t: f64) -> Self {
        Self::new(self.x + (other.x - self.x) * t, self.y + (other.y - self.y) * t)
    }
}

impl Rect {
    /// Creates a box from its upper left corner and its size.
    pub const fn new(x: f64, y: f64, w: f64, h: f64) -> Self {
        Self { x, y, w, h }
    }

    /// Creates a square centred at `at`, with sides of twice `by`.
    pub fn around(at: Point, by: f64) -> Self {
        Self::new(at.x, at.y, 0.0, 0.0).grow(by)
    }

    /// Creates the box that has these two corners.
    pub fn between(a: Point, b: Point) -> Self {
        Self::around(a, 0.0).union(&Self::around(b, 0.0))
    }

    /// Returns the box moved by this much.
    pub fn moved(&self, by: Point) -> Self {
        Self { x: self.x + by.x, y: self.y + by.y, ..*self }
    }

    /// Returns the box with x and y exchanged.
    pub const fn transposed(&self) -> Self {
        Self::new(self.y, self.x, self.h, self.w)
    }

    /// Returns its right edge.
    pub fn right(&self) -> f64 {
        self.x + self.w
    }

    /// Returns its lower edge.
    pub fn bottom(&self) -> f64 {
        self.y + self.h
    }

    /// Returns its centre.
    pub fn centre(&self) -> Point {
        Point::new(self.x + self.w / 2.0, self.y + self.h / 2.0)
    }

    /// Returns the box enlarged by this much on every side.
    pub fn grow(&self, by: f64) -> Self {
        Self::new(self.x - by, self.y - by, self.w + 2.0 * by, self.h + 2.0 * by)
    }

    /// Returns the smallest box around this one and another.
    pub fn union(&self, other: &Self) -> Self {
        let x = self.x.min(other.x);
        let y = self.y.min(other.y);
        Self::new(x, y, self.right().max(other.right()) - x, self.bottom().max(other.bottom()) - y)
    }

    /// Returns whether two boxes overlap; touching is not enough.
    pub fn overlaps(&self, other: &Self) -> bool {
        self.x < other.right()
            && other.x < self.right()
            && self.y < other.bottom()
            && other.y < self.bottom()
    }

    /// Returns whether another box lies within this one.
    pub fn contains(&self, other: &Self) -> bool {
        self.x <= other.x
            && self.y <= other.y
            && self.right() >= other.right()
            && self.bottom() >= other.bottom()
    }
}

impl TextStyle {
    /// Returns the type size in pixels, at least 11.
    pub const fn size(self) -> f64 {
        match self {
            Self::Large => 20.0,
            Self::Title => 13.0,
            Self::Name => 12.0,
            Self::Mono | Self::Strong | Self::Small | Self::SmallMono => 11.0,
        }
    }

    /// Returns the type weight.
    pub const fn weight(self) -> u16 {
        match self {
            Self::Large | Self::Title => 650,
            Self::Name | Self::Mono | Self::Strong => 600,
            Self::Small | Self::SmallMono => 450,
        }
    }

    /// Returns whether it uses the fixed-width face.
    pub const fn is_mono(self) -> bool {
        matches!(self, Self::Mono | Self::SmallMono)
    }

    /// Returns the estimated width of a text; it errs on the wide side.
    pub fn width(self, text: &str) -> f64 {
        let ems = match self {
            Self::Mono | Self::SmallMono => text.chars().map(mono_width).sum(),
            Self::Small => text.chars().map(letter_width).sum(),
            Self::Large | Self::Title | Self::Name | Self::Strong => {
                1.05 * text.chars().map(letter_width).sum::<f64>()
            }
        };
        ems * self.size()
    }
}

/// Returns the width of a letter of the proportional face, in ems.
fn letter_width(letter: char) -> f64 {
    match letter {
        'i' | 'j' | 'l' | 'I' | ' ' | '.' | ',' | ':' | '\'' | '·' => 0.3,
        'f' | 'r' | 't' | '/' => 0.4,
        '-' | '_' | '1' => 0.48,
        'm' | 'w' | 'M' | 'W' | '%' | '…' | '→' => 0.93,
        'a'..='z' => 0.6,
        'A'..='Z' => 0.72,
        _ if is_wide(letter) => WIDE_LETTER_EMS,
        _ => 0.66,
    }
}

/// The width of a Chinese, Japanese or Korean letter, or of an emoji, which is the widest of these.
const WIDE_LETTER_EMS: f64 = 1.25;

fn mono_width(letter: char) -> f64 {
    if is_wide(letter) { WIDE_LETTER_EMS } else { 0.61 }
}

fn is_wide(letter: char) -> bool {
    !letter.is_ascii() && letter.width() == Some(2)
}

impl Label {
    /// Creates a label that starts at `at`.
    pub const fn new(text: String, at: Point, style: TextStyle, tone: Tone) -> Self {
        Self { text, at, anchor: Anchor::Start, style, tone }
    }

    /// Returns it with another of its points at its position.
    pub fn anchored(self, anchor: Anchor) -> Self {
        Self { anchor, ..self }
    }

    /// Returns it moved by this much.
    pub fn moved(&self, by: Point) -> Self {
        Self { at: Point::new(self.at.x + by.x, self.at.y + by.y), ..self.clone() }
    }

    /// Returns the box the text fills.
    pub fn rect(&self) -> Rect {
        let w = self.style.width(&self.text);
        let size = self.style.size();
        let x = match self.anchor {
            Anchor::Start => self.at.x,
            Anchor::Middle => self.at.x - w / 2.0,
            Anchor::End => self.at.x - w,
        };
        Rect::new(x, self.at.y - size * 0.8, w, size)
    }
}

/// The space to draw in, in CSS pixels.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct LayoutHints {
    /// Width of the stage.
    pub width: f64,
    /// Height of the stage.
    pub height: f64,
    /// Width of the space-time diagram; 0 if it is not shown (then it is not computed).
    pub diagram_width: f64,
    /// Height of the space-time diagram.
    pub diagram_height: f64,
    /// Width of the timeline in the playback bar.
    pub timeline_width: f64,
    /// True if an audience must be able to read the stage: it is drawn large first, and then with as many
    /// details as fit. Its size is that in a window of 1280 by 720.
    pub is_presented: bool,
    /// True for a figure in an article: the picture always fits the stage, and has nothing to click.
    pub is_figure: bool,
}

impl Default for LayoutHints {
    fn default() -> Self {
        Self {
            width: 792.0,
            height: 500.0,
            diagram_width: 792.0,
            diagram_height: 224.0,
            timeline_width: 362.0,
            is_presented: false,
            is_figure: false,
        }
    }
}
