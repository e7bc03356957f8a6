//! The lanes of a stream's consumers, at the bottom of its frame. Each has its name at the left of its marks
//! or, with little width, on a line above them.

use std::sync::Arc;

use windtunnel_model::{Rect, TextStyle};

use super::form::Form;
use super::slots::StreamSlot;

/// The limits of the width of the names at the left of the marks.
const MIN_NAMES_WIDTH: f64 = 112.0;
const MAX_NAMES_WIDTH: f64 = 150.0;
/// The minimum beside tokens in a single lane, where each column counts. It fits "12 to deliver".
const MIN_NAMES_WIDTH_BESIDE_TOKENS: f64 = 84.0;
/// The space around such a name.
const NAME_PADDING: f64 = 12.0;
/// The height of a line with a name: above the marks, or without marks.
pub(super) const NAME_LINE_HEIGHT: f64 = 20.0;
/// The maximum height of a mark.
const MARK_HEIGHT: f64 = 22.0;
/// The minimum space above and below a mark.
const MARK_MARGIN: f64 = 3.0;

/// The place of the names of a stream's lanes.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum LaneNames {
    /// In a column of this width, at the left of the marks.
    Beside(f64),
    /// On a line of this height, above the marks.
    Above(f64),
}

impl LaneNames {
    /// Returns a column that fits the names of a stream's consumers.
    pub(super) fn beside(stream: &StreamSlot) -> Self {
        let widths =
            stream.lanes.named.iter().map(|it| TextStyle::Name.width(&it.name) + NAME_PADDING);
        let is_narrow = stream.has_tokens && stream.lanes.named.len() == 1;
        let least = if is_narrow { MIN_NAMES_WIDTH_BESIDE_TOKENS } else { MIN_NAMES_WIDTH };
        Self::Beside(widths.fold(least, f64::max).min(MAX_NAMES_WIDTH))
    }
}

/// The place of a consumer.
#[derive(Debug, Clone, PartialEq)]
pub struct LanePlace {
    /// The consumer's name.
    pub name: Arc<str>,
    /// The whole lane.
    pub rect: Rect,
    /// The room for its name and its settings.
    pub heading: Rect,
    /// The room for its marks; none for the consumer of a watch, a mirror or a source.
    pub marks: Option<Rect>,
}

/// The places of the consumers of a stream.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct LanePlaces {
    /// The box around all of them; it has no height if there are none.
    pub rect: Rect,
    /// The lanes, from top to bottom.
    pub all: Vec<LanePlace>,
    /// The line that counts the consumers without a lane.
    pub more: Option<Rect>,
}

impl LanePlaces {
    /// Places the lanes of the named consumers below a box. `min_height` tells how much the apps at the end
    /// of a consumer's lane need.
    pub(super) fn below(
        above: Rect,
        stream: &StreamSlot,
        names: LaneNames,
        form: &Form,
        min_height: impl Fn(&str) -> f64,
    ) -> Self {
        let mut lanes =
            Self { rect: Rect { y: above.bottom(), h: 0.0, ..above }, ..Self::default() };
        let mark_height = MARK_HEIGHT.min(form.lane - 2.0 * MARK_MARGIN);
        for slot in stream.lanes.most_urgent(form.max_lanes) {
            let name = Arc::clone(&slot.name);
            let (rect, heading, marks) = match names {
                LaneNames::Beside(width) => {
                    let rect = lanes.add_row(form.lane.max(min_height(&name)));
                    let y = rect.centre().y - mark_height / 2.0;
                    let marks = Rect::new(rect.x + width, y, rect.w - width, mark_height);
                    (rect, Rect { w: width, ..rect }, marks)
                }
                LaneNames::Above(height) => {
                    let rect = lanes.add_row(height + mark_height + MARK_MARGIN);
                    let marks = Rect { y: rect.y + height, h: mark_height, ..rect };
                    (rect, Rect { h: height, ..rect }, marks)
                }
            };
            lanes.all.push(LanePlace { name, rect, heading, marks: Some(marks) });
        }
        if stream.lanes.named.len() > form.max_lanes {
            lanes.more = Some(lanes.add_row(NAME_LINE_HEIGHT));
        }
        lanes
    }

    /// Adds a line for each consumer of a watch, a mirror or a source, as far as the form has room.
    pub(super) fn add_internal(&mut self, stream: &StreamSlot, form: &Form) {
        let room = form.max_lanes - self.all.len();
        for index in 0..stream.lanes.internal_room.min(room) {
            let rect = self.add_row(NAME_LINE_HEIGHT);
            if let Some(name) = stream.lanes.internal.get(index).cloned() {
                self.all.push(LanePlace { name, rect, heading: rect, marks: None });
            }
        }
        if stream.lanes.internal_room > room && self.more.is_none() {
            self.more = Some(self.add_row(NAME_LINE_HEIGHT));
        }
    }

    /// Returns the lane of a consumer.
    pub(crate) fn named(&self, name: &str) -> Option<&LanePlace> {
        self.all.iter().find(|lane| *lane.name == *name)
    }

    fn add_row(&mut self, h: f64) -> Rect {
        let row = Rect { y: self.rect.bottom(), h, ..self.rect };
        self.rect.h += h;
        row
    }
}
