//! The icon on a message, and the strips of an object's picture.

use windtunnel_lesson::Motif;

use super::geometry::{Point, Rect};

/// The icon on a cell or a chip.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Face {
    /// The thing that it shows.
    pub motif: Motif,
    /// The centre of the whole icon.
    pub centre: Point,
    /// Its width and height.
    pub size: f64,
    /// The part of it that a chunk shows, on a solid ground.
    pub strip: Option<Rect>,
}

impl Face {
    /// Returns it moved by this much.
    pub fn moved(self, by: Point) -> Self {
        let centre = Point::new(self.centre.x + by.x, self.centre.y + by.y);
        Self { centre, strip: self.strip.map(|it| it.moved(by)), ..self }
    }

    /// Returns its strip at another height, centred at a point; none if it is a whole icon.
    pub fn strip_at(self, at: Point, height: f64) -> Option<Self> {
        let old = self.strip?;
        let factor = height / old.h;
        let w = factor * old.w;
        let strip = Rect::new(at.x - w / 2.0, at.y - height / 2.0, w, height);
        let centre = Point::new(at.x + factor * (self.centre.x - old.centre().x), at.y);
        Some(Self { centre, size: factor * self.size, strip: Some(strip), ..self })
    }
}

/// The picture of an object that has an icon. Each of its chunks is an upright strip of it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Picture {
    motif: Motif,
    chunks: usize,
}

impl Picture {
    /// The most chunks of a picture. Narrower strips would show nothing.
    const MAX_CHUNKS: usize = 8;
    /// Its width, and the size of its icon, relative to its height.
    const ASPECT: f64 = 1.4;
    const ICON_SIZE: f64 = 1.04;

    /// Creates a picture; none if the object has no chunks, or too many.
    pub fn new(motif: Motif, chunks: usize) -> Option<Self> {
        (1..=Self::MAX_CHUNKS).contains(&chunks).then_some(Self { motif, chunks })
    }

    /// Returns the width of the whole picture at a height.
    pub fn width(height: f64) -> f64 {
        Self::ASPECT * height
    }

    /// Returns the width of one strip at a height.
    pub fn strip_width(self, height: f64) -> f64 {
        Self::width(height) / self.chunks as f64
    }

    /// Returns the strip of the chunk with an index, centred at a point.
    pub fn strip(self, index: usize, at: Point, height: f64) -> Face {
        let w = self.strip_width(height);
        let strip = Rect::new(at.x - w / 2.0, at.y - height / 2.0, w, height);
        let left = strip.x - index as f64 * w;
        let centre = Point::new(left + Self::width(height) / 2.0, at.y);
        Face { motif: self.motif, centre, size: Self::ICON_SIZE * height, strip: Some(strip) }
    }
}
