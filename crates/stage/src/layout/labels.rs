//! Places labels so that they do not overlap. The first label to ask for a place gets it.
//!
//! Labels are placed in the order of their importance; one that would cover something is left out of the
//! picture (it is still in the inspector).

use std::ops::Range;

use windtunnel_model::{Anchor, Chip, ChipLook, Label, Pill, Point, Rect, TextStyle, Tone};

/// The places taken so far.
#[derive(Debug, Clone, Default)]
pub struct LabelPlacer {
    bounds: Rect,
    taken: Vec<Rect>,
}

impl LabelPlacer {
    /// Creates a placer with everything free.
    pub fn new(bounds: Rect) -> Self {
        Self { bounds, taken: Vec::new() }
    }

    /// Reserves a place even if it is not free, for a shape that is always drawn.
    pub fn take(&mut self, rect: Rect) {
        self.taken.push(rect);
    }

    /// Marks the places of these labels as taken.
    pub(crate) fn take_labels<'a>(&mut self, labels: impl IntoIterator<Item = &'a Label>) {
        self.taken.extend(labels.into_iter().map(Label::rect));
    }

    /// Marks the places of these plates as taken.
    pub(crate) fn take_pills<'a>(&mut self, pills: impl IntoIterator<Item = &'a Pill>) {
        self.taken.extend(pills.into_iter().map(|pill| pill.rect));
    }

    pub(crate) fn is_free(&self, rect: &Rect) -> bool {
        self.bounds.contains(rect) && !self.taken.iter().any(|taken| taken.overlaps(rect))
    }

    /// Takes a place if it is free.
    pub(crate) fn try_take(&mut self, rect: Rect) -> bool {
        let free = self.is_free(&rect);
        if free {
            self.take(rect);
        }
        free
    }

    /// Returns the label if its place is free, and takes it.
    pub fn label(&mut self, label: Label) -> Option<Label> {
        self.try_take(label.rect()).then_some(label)
    }

    /// Returns a plate with a text at the first free place near a point. The order is upper right, upper
    /// left, lower right, lower left, above, below.
    pub(crate) fn plate(&mut self, at: Point, text: &str, tone: Tone) -> Option<Pill> {
        let w = TextStyle::SmallMono.width(text) + 12.0;
        let h = 18.0;
        [
            (at.x + 9.0, at.y - h - 5.0),
            (at.x - w - 9.0, at.y - h - 5.0),
            (at.x + 9.0, at.y + 5.0),
            (at.x - w - 9.0, at.y + 5.0),
            (at.x - w / 2.0, at.y - h - 12.0),
            (at.x - w / 2.0, at.y + 12.0),
        ]
        .into_iter()
        .map(|(x, y)| Rect::new(x, y, w, h))
        .find(|rect| self.try_take(*rect))
        .map(|rect| pill(rect, text, tone))
    }

    /// Returns a plate centred at a point, if the place is free.
    pub(crate) fn plate_at(&mut self, at: Point, text: &str, tone: Tone) -> Option<Pill> {
        let plate = plate(at, text, tone);
        self.try_take(plate.rect).then_some(plate)
    }
}

/// Returns a plate centred at a point, without checking for overlaps.
pub(crate) fn plate(at: Point, text: &str, tone: Tone) -> Pill {
    let w = TextStyle::SmallMono.width(text) + 14.0;
    let h = 18.0;
    pill(Rect::new(at.x - w / 2.0, at.y - h / 2.0, w, h), text, tone)
}

fn pill(rect: Rect, text: &str, tone: Tone) -> Pill {
    let at = Point::new(rect.centre().x, rect.y + 13.0);
    let style = TextStyle::SmallMono;
    Pill { rect, label: Label::new(text.to_owned(), at, style, tone).anchored(Anchor::Middle) }
}

/// Returns a label that begins at `x` and is vertically centred in `row`.
pub(crate) fn in_row(text: String, row: Rect, x: f64, style: TextStyle, tone: Tone) -> Label {
    Label::new(text, Point::new(x, row.centre().y + 4.0), style, tone)
}

/// Returns a label in the middle of a box.
pub(crate) fn centred(text: String, rect: Rect, style: TextStyle, tone: Tone) -> Label {
    in_row(text, rect, rect.centre().x, style, tone).anchored(Anchor::Middle)
}

/// Returns a chip of a height, centred at a point.
pub(crate) fn chip(at: Point, text: &str, tone: Tone, look: ChipLook, height: f64) -> Chip {
    let style = TextStyle::Mono;
    let w = style.width(text) + height / 2.0;
    let rect = Rect::new(at.x - w / 2.0, at.y - height / 2.0, w, height);
    let label = in_row(text.to_owned(), rect, at.x, style, Tone::Text).anchored(Anchor::Middle);
    Chip { rect, label: Some(label), face: None, tone, look }
}

/// Picks the `places` most urgent items. Each keeps its original index if that is below `places`, and the
/// others fill the remaining positions.
pub(crate) fn pick_most_urgent<T, K: Ord>(
    items: &[T],
    places: usize,
    urgency: impl Fn(&T) -> K,
) -> Vec<&T> {
    let mut chosen: Vec<usize> = (0..items.len()).collect();
    chosen.sort_by_key(|n| std::cmp::Reverse(urgency(&items[*n])));
    chosen.truncate(places);
    chosen.sort_unstable();
    let mut later = chosen.iter().copied().filter(|n| *n >= places);
    let place = |n: usize| if chosen.contains(&n) { Some(n) } else { later.next() };
    (0..places).filter_map(place).map(|n| &items[n]).collect()
}

/// Returns as much of a text as fits into a width, with an ellipsis if something is missing.
pub fn fit(text: &str, style: TextStyle, width: f64) -> String {
    let head: Vec<char> = text.chars().take(too_many_chars(style, width)).collect();
    if style.width(&String::from_iter(&head)) <= width {
        return text.to_owned();
    }
    longest_fitting(0..head.len(), style, width, |kept| {
        format!("{}…", String::from_iter(&head[..kept]).trim_end())
    })
}

/// Shortens a name in the middle, because its beginning and end say most.
pub(crate) fn fit_name(name: &str, style: TextStyle, width: f64) -> String {
    let head: Vec<char> = name.chars().take(too_many_chars(style, width)).collect();
    if style.width(&String::from_iter(&head)) <= width {
        return name.to_owned();
    }
    let reversed_tail: Vec<char> = name.chars().rev().take(head.len()).collect();
    longest_fitting(1..head.len(), style, width, |kept| {
        let tail = reversed_tail[..kept / 2].iter().rev();
        head[..kept.div_ceil(2)].iter().chain(&['…']).chain(tail).collect()
    })
}

/// Returns a number of characters that never fits into a width, so that no more of a text need be read.
fn too_many_chars(style: TextStyle, width: f64) -> usize {
    let narrowest = style.width("i");
    (width / narrowest + 2.0) as usize
}

/// Returns the text for the greatest length that fits, or an empty one. Texts must widen with their length.
fn longest_fitting(
    lengths: Range<usize>,
    style: TextStyle,
    width: f64,
    shortened_to: impl Fn(usize) -> String,
) -> String {
    let lengths: Vec<usize> = lengths.collect();
    let fitting = lengths.partition_point(|kept| style.width(&shortened_to(*kept)) <= width);
    lengths[..fitting].last().copied().map(shortened_to).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_label_that_would_overlap_an_earlier_one_is_left_out() {
        let mut placer = LabelPlacer::new(Rect::new(0.0, 0.0, 200.0, 100.0));
        let at = |x| Label::new("ORDERS".into(), Point::new(x, 50.0), TextStyle::Mono, Tone::Text);
        assert!(placer.label(at(10.0)).is_some());
        assert!(placer.label(at(20.0)).is_none());
        assert!(placer.label(at(100.0)).is_some());
        assert!(placer.label(at(190.0)).is_none(), "it would leave the view");
    }

    #[test]
    fn a_plate_goes_where_there_is_room() {
        let mut placer = LabelPlacer::new(Rect::new(0.0, 0.0, 100.0, 100.0));
        let first = placer.plate(Point::new(90.0, 50.0), "seq 5", Tone::Text);
        assert!(first.is_some_and(|pill| pill.rect.right() < 90.0), "left of it");
        let mut tiny = LabelPlacer::new(Rect::new(0.0, 0.0, 20.0, 20.0));
        assert!(tiny.plate(Point::new(10.0, 10.0), "orders.new", Tone::Text).is_none());
    }

    #[test]
    fn a_text_is_cut_to_its_room() {
        assert_eq!(fit("ORDERS", TextStyle::Mono, 100.0), "ORDERS");
        // Each of these letters needs a whole em.
        assert_eq!(fit("订单已经发货", TextStyle::Mono, 5.0 * TextStyle::Mono.size()), "订单已…");
        let cut = fit("orders.new.and.more", TextStyle::Mono, 60.0);
        assert!(cut.ends_with('…') && TextStyle::Mono.width(&cut) <= 60.0, "{cut}");
        let cut = fit_name("HIGH-VALUE-ORDERS", TextStyle::Mono, 80.0);
        assert!(cut.starts_with("HIGH-") && cut.ends_with("DERS"), "{cut}");
        assert!(TextStyle::Mono.width(&cut) <= 80.0 && cut.contains('…'), "{cut}");
        assert_eq!(fit_name("ORDERS", TextStyle::Mono, 100.0), "ORDERS");
    }
}
