//! A group of app cards in a folded region. They stand side by side, as large as the room allows. With less
//! room they shrink to their names, then wrap to another row, and finally the last ones are replaced by a
//! count.

use std::ops::Range;

use windtunnel_model::{Point, Rect, TextStyle};

use super::form::{CardSize, Form};
use super::slots::{AppSide, AppSlot, CardBody, ClusterSlots, Framing};

/// The height of a card with its name and one line of text.
pub(crate) const TWO_LINE_CARD_HEIGHT: f64 = 44.0;
/// The height of a card with only its name.
pub(crate) const LOW_CARD_HEIGHT: f64 = 28.0;
/// The height of a line with a value.
pub(crate) const VALUE_LINE_HEIGHT: f64 = 15.0;
/// The distance between two cards.
pub(super) const CARD_GAP: f64 = 10.0;
/// The minimum width of a card with a readable line of text.
pub(super) const MIN_CARD_WIDTH: f64 = 92.0;
/// The width of a card with one line of text in a figure.
const PLAIN_CARD_WIDTH: f64 = 160.0;
/// The width of a task's sequence beside the app's name.
const TASK_WIDTH: f64 = 32.0;
/// The width of the count of the apps without a card.
const COUNT_WIDTH: f64 = 66.0;

/// The places of a group of apps.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct CardGroup {
    /// The slots of the apps, in the order of the cards.
    pub slots: Vec<usize>,
    /// The cards. If there are fewer cards than apps, all are wide enough for any of the apps.
    pub cards: Vec<Rect>,
    /// The place of the label that counts the apps without a card.
    pub count: Option<Rect>,
}

impl CardGroup {
    /// Places the apps in `slots`, centred in `width`, with their top at y = 0.
    pub(super) fn new(cluster: &ClusterSlots, slots: Vec<usize>, width: f64, form: &Form) -> Self {
        let apps: Vec<&AppSlot> = slots.iter().map(|slot| &cluster.apps[*slot]).collect();
        let widest = apps.iter().map(|app| min_card_width(app)).fold(0.0, f64::max);
        let mut group = Self { slots, ..Self::default() };
        let is_figure = cluster.framing != Framing::Foldable;
        let size = |app: &&AppSlot| {
            let size = preferred_size(app, form.cards);
            match app.body {
                CardBody::Text if is_figure => {
                    Rect { w: size.w.min(PLAIN_CARD_WIDTH.max(min_card_width(app))), ..size }
                }
                // Without its status, the full card of a waiting worker would be an empty box.
                CardBody::Tasks if is_figure => preferred_size(app, CardSize::TwoLines),
                _ => size,
            }
        };
        let sizes: Vec<Rect> = apps.iter().map(size).collect();
        let max_width = max_card_width(&sizes, width);
        // A full card has its task below its name.
        let has_tasks =
            !is_figure && apps.iter().all(|app| app.body == CardBody::Tasks && !app.has_tokens);
        let min_width =
            widest - if has_tasks && form.cards == CardSize::Full { TASK_WIDTH } else { 0.0 };
        if form.cards != CardSize::Low && max_width >= min_width.max(MIN_CARD_WIDTH) {
            let narrowed = sizes.into_iter().map(|card| Rect { w: card.w.min(max_width), ..card });
            group.add_row(narrowed.collect(), width);
            return group;
        }
        let low_card = |w: f64| Rect::new(0.0, 0.0, w.min(width), LOW_CARD_HEIGHT);
        let rows = wrap(apps.iter().map(|app| low_card(min_card_width(app))), width);
        if rows.len() <= form.card_rows {
            for row in rows {
                group.add_row(row, width);
            }
            return group;
        }
        let cards_that_fit = |room: f64| ((room + CARD_GAP) / (widest + CARD_GAP)) as usize;
        for _ in 1..form.card_rows {
            group.add_row(vec![low_card(widest); cards_that_fit(width).max(1)], width);
        }
        let mut last_row = vec![low_card(widest); cards_that_fit(width - COUNT_WIDTH - CARD_GAP)];
        last_row.push(low_card(COUNT_WIDTH));
        group.add_row(last_row, width);
        group.count = group.cards.pop();
        group
    }

    fn add_row(&mut self, cards: Vec<Rect>, width: f64) {
        let y = if self.cards.is_empty() { 0.0 } else { self.bottom() + CARD_GAP };
        let mut x = (width - row_width(&cards)) / 2.0;
        for card in cards {
            self.cards.push(Rect { x, y, ..card });
            x += card.w + CARD_GAP;
        }
    }

    /// Returns its lower edge; 0 if it is empty.
    pub(super) fn bottom(&self) -> f64 {
        self.cards.iter().chain(&self.count).map(Rect::bottom).fold(0.0, f64::max)
    }

    pub(super) fn is_one_row(&self) -> bool {
        self.count.is_none() && self.cards.array_windows().all(|[a, b]| a.y == b.y)
    }

    /// Returns it moved by this much.
    pub(super) fn moved(mut self, by: Point) -> Self {
        for card in self.cards.iter_mut().chain(&mut self.count) {
            *card = card.moved(by);
        }
        self
    }

    /// Moves each card of a single row as near to its entry in `centres` as `range` allows, without changing
    /// their order. Cards with the same centre are centred on it as a group.
    pub(super) fn pull_towards(&mut self, centres: &[f64], range: Range<f64>) {
        let mut rest = self.cards.as_mut_slice();
        let mut free_from = range.start;
        for equal_centres in centres.chunk_by(|a, b| a == b) {
            let (cards, later) = rest.split_at_mut(equal_centres.len());
            free_from = free_from.max(equal_centres[0] - row_width(cards) / 2.0);
            for card in cards {
                card.x = free_from;
                free_from += card.w + CARD_GAP;
            }
            rest = later;
        }
        let mut free_to = range.end;
        for card in self.cards.iter_mut().rev() {
            card.x = card.x.min(free_to - card.w);
            free_to = card.x - CARD_GAP;
        }
    }
}

/// Returns the maximum card width at which all cards fit side by side; infinite if they fit as they are.
fn max_card_width(cards: &[Rect], width: f64) -> f64 {
    let mut widths: Vec<f64> = cards.iter().map(|card| card.w + CARD_GAP).collect();
    widths.sort_by(f64::total_cmp);
    let mut remaining = width + CARD_GAP;
    for (n, own) in widths.iter().enumerate() {
        let share = remaining / (widths.len() - n) as f64;
        if share < *own {
            return share - CARD_GAP;
        }
        remaining -= own;
    }
    f64::INFINITY
}

/// Returns the width of cards side by side.
pub(super) fn row_width(cards: &[Rect]) -> f64 {
    cards.iter().map(|card| card.w + CARD_GAP).sum::<f64>() - CARD_GAP
}

/// The room that a card's button needs beside the name.
const BUTTON_WIDTH: f64 = 32.0;

/// Returns the width of a low card: its name, and its button or the number of its task.
pub(super) fn min_card_width(app: &AppSlot) -> f64 {
    let extra = if app.has_button {
        BUTTON_WIDTH
    } else if app.body == CardBody::Tasks {
        TASK_WIDTH
    } else {
        0.0
    };
    TextStyle::Name.width(&app.name) + 18.0 + extra
}

/// Returns the size that a card has if there is room.
pub(super) fn preferred_size(app: &AppSlot, cards: CardSize) -> Rect {
    let (w, h) = match app.body {
        CardBody::Tasks if app.has_tokens => (176.0, TWO_LINE_CARD_HEIGHT),
        // A console has only a short text.
        CardBody::Text if app.side == AppSide::Any => (96.0, TWO_LINE_CARD_HEIGHT),
        CardBody::Text => (200.0, TWO_LINE_CARD_HEIGHT),
        CardBody::Values(_) if cards != CardSize::Full => (260.0, TWO_LINE_CARD_HEIGHT),
        _ if cards != CardSize::Full => (230.0, TWO_LINE_CARD_HEIGHT),
        CardBody::Chunks => (330.0, 72.0),
        CardBody::Values(lines) => (260.0, 32.0 + lines as f64 * VALUE_LINE_HEIGHT),
        CardBody::Tasks => (240.0, 74.0),
    };
    Rect::new(0.0, 0.0, f64::max(w, min_card_width(app) + 30.0), h)
}

/// Breaks cards into rows.
fn wrap(cards: impl Iterator<Item = Rect>, width: f64) -> Vec<Vec<Rect>> {
    let mut rows: Vec<Vec<Rect>> = Vec::new();
    for card in cards {
        match rows.last_mut() {
            Some(row) if row_width(row) + CARD_GAP + card.w <= width => row.push(card),
            _ => rows.push(vec![card]),
        }
    }
    rows
}

/// Returns a key that sorts names as people do: `worker-2` before `worker-10`.
pub(super) fn name_order(name: &str) -> (&str, usize, &str) {
    let stem = name.trim_end_matches(|letter: char| letter.is_ascii_digit());
    (stem, name.len(), name)
}
