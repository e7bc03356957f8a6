//! The words at the left end of a row: for the messages that have left it, and for lost ones whose sequences
//! are in use again.

use std::ops::RangeInclusive;

use windtunnel_model::{Anchor, Label, Point, Rect, TextStyle, Tone};
use windtunnel_query::streams::stream_content::last_seq;
use windtunnel_text::grouped;

use super::pieces::{CELL_GAP, range_text};
use super::sequences::Sequences;

/// The word for stored messages that have left a row.
pub(super) const OLDER: &str = "older";
/// The most messages of a range whose reasons for removal are compared.
const MAX_REASONS_LOOKED_UP: u64 = 20;
/// The width of the plate for lost messages whose sequences are used again.
pub(super) const REUSED_WIDTH: f64 = 96.0;
/// The distance between two lines of a range's words.
const LINE_HEIGHT: f64 = 15.0;

/// Returns the words for the lost messages whose sequences the stream has given to others; none if there are
/// none.
pub(super) fn reused_labels(sequences: &Sequences<'_>, rect: Rect) -> Option<Vec<Label>> {
    let style = TextStyle::Strong;
    let range = sequences.reused().next()?..=sequences.reused().next_back()?;
    let lost = sequences.reused().count() as u64;
    let mut lines = vec![format!("{} lost", grouped(lost))];
    let former = format!("{} {}", if lost == 1 { "was" } else { "were" }, numbers(&range));
    let is_whole_range = range.end() - range.start() + 1 == lost;
    if is_whole_range && rect.h >= 2.0 * LINE_HEIGHT && style.width(&former) + 4.0 <= rect.w {
        lines.push(former);
    }
    Some(stacked(lines, rect, style, Tone::Fault))
}

/// Returns the words for sequences that have left the row; none if the stream never had them. Only beside
/// cards do removed ones have their numbers.
pub(super) fn older_labels(
    sequences: &Sequences<'_>,
    range: &RangeInclusive<u64>,
    rect: Rect,
    has_numbers: bool,
) -> Vec<Label> {
    let mut choices: Vec<Vec<String>> = Vec::new();
    let had = *range.start()..=last_seq(sequences.stream).min(*range.end());
    if sequences.has_any(range) {
        choices.push(vec![OLDER.to_owned()]);
    } else if had.is_empty() || !sequences.began_at_one() && *had.end() < sequences.first {
        return Vec::new();
    } else {
        let word = sequences.gap_word().to_owned();
        if has_numbers && rect.h >= 2.0 * LINE_HEIGHT {
            let reason = shared_reason(sequences, &had);
            choices.extend(reason.map(|reason| vec![format!("{} removed", numbers(&had)), reason]));
            choices.push(vec![numbers(&had), word.clone()]);
        }
        choices.push(vec![word]);
    }
    choices.push(vec!["…".to_owned()]);
    let style = TextStyle::Small;
    let fits = |lines: &Vec<String>| lines.iter().all(|it| style.width(it) <= rect.w + CELL_GAP);
    stacked(choices.into_iter().find(fits).unwrap_or_default(), rect, style, Tone::Muted)
}

/// Returns the reason for which all messages of a short range were removed, if they have the same.
fn shared_reason(sequences: &Sequences<'_>, range: &RangeInclusive<u64>) -> Option<String> {
    if range.end().saturating_sub(*range.start()) >= MAX_REASONS_LOOKED_UP {
        return None;
    }
    let mut reasons = range.clone().map(|seq| sequences.outline_words(seq)?.note);
    let first = reasons.next()??;
    reasons.all(|reason| reason.as_ref() == Some(&first)).then_some(first)
}

/// Returns a range as it is written: "#1–12".
pub(super) fn numbers(range: &RangeInclusive<u64>) -> String {
    format!("#{}", range_text(range))
}

/// Returns lines that are centred in a box.
fn stacked(lines: Vec<String>, rect: Rect, style: TextStyle, tone: Tone) -> Vec<Label> {
    let top = rect.centre().y + 4.0 - (lines.len() as f64 - 1.0) * LINE_HEIGHT / 2.0;
    let label = |(n, text): (usize, String)| {
        let at = Point::new(rect.centre().x, top + n as f64 * LINE_HEIGHT);
        Label::new(text, at, style, tone).anchored(Anchor::Middle)
    };
    lines.into_iter().enumerate().map(label).collect()
}
