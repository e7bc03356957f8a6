//! The words at the left end of a row: for the messages that have left it, and for harmed ones that have no
//! sequence.

use std::ops::RangeInclusive;

use windtunnel_engine::world::results::{Count, Dropped};
use windtunnel_model::{Anchor, Label, Point, Rect, TextStyle, Tone};
use windtunnel_query::streams::stream_content::last_seq;
use windtunnel_text::grouped;

use super::pieces::{CELL_GAP, range_text};
use super::sequences::Sequences;

/// The word for stored messages that have left a row.
pub(super) const OLDER: &str = "older";
/// The most messages of a range whose reasons for removal are compared.
const MAX_REASONS_LOOKED_UP: u64 = 20;
/// The width of the plate for harmed messages that have no cell.
pub(super) const PLATE_WIDTH: f64 = 96.0;
/// The distance between two lines of a range's words.
const LINE_HEIGHT: f64 = 15.0;

/// Returns whether a row needs a plate for messages that have no cell: lost ones whose sequences are in use
/// again, or ones that were dropped for their IDs.
pub(super) fn needs_plate(sequences: &Sequences<'_>) -> bool {
    sequences.reused().next().is_some() || sequences.harm.affected(Count::DroppedAsDuplicate) > 0
}

/// Returns the words on that plate; none if this row has no such messages.
pub(super) fn plate_labels(sequences: &Sequences<'_>, rect: Rect) -> Option<Vec<Label>> {
    reused_labels(sequences, rect).or_else(|| dropped_labels(sequences, rect))
}

/// Returns the words for the messages that the stream has dropped for their IDs; none if there are none. For
/// a single one, the second line has the ID and the message that had that ID first.
fn dropped_labels(sequences: &Sequences<'_>, rect: Rect) -> Option<Vec<Label>> {
    let style = TextStyle::Strong;
    let (world, stream) = (sequences.cx.world(), sequences.owner.key());
    let harm = world
        .harms()
        .find(|it| it.kind.count == Count::DroppedAsDuplicate && it.kind.stream == stream)?;
    let mut lines = vec![format!("{} dropped", grouped(harm.messages))];
    if let Some(Dropped { id, earlier, .. }) = world.latest_harmed(harm).and_then(|it| it.dropped())
        && rect.h >= 2.0 * LINE_HEIGHT
    {
        let seq = earlier.seq;
        let texts = if harm.messages == 1 {
            vec![format!("ID {id} of #{seq}"), format!("ID of #{seq}")]
        } else {
            vec!["reused IDs".to_owned()]
        };
        lines.extend(texts.into_iter().find(|text| style.width(text) + 4.0 <= rect.w));
    }
    Some(stacked(lines, rect, style, Tone::Fault))
}

/// Returns the words for the lost messages whose sequences the stream has given to others; none if there are
/// none.
fn reused_labels(sequences: &Sequences<'_>, rect: Rect) -> Option<Vec<Label>> {
    let style = TextStyle::Strong;
    let range = sequences.reused().min()?..=sequences.reused().max()?;
    let lost = sequences.reused().count() as u64;
    // The badge counts all lost messages, so a smaller number must say that it is a part.
    let heading = match sequences.lost_count() {
        all if all == lost => format!("{} lost", grouped(lost)),
        all => format!("{} of the {} lost", grouped(lost), grouped(all)),
    };
    let fits = |text: &String| style.width(text) + 4.0 <= rect.w;
    let is_whole_range = range.end() - range.start() + 1 == lost;
    let former = format!("{} {}", if lost == 1 { "was" } else { "were" }, numbers(&range));
    let is_too_wide = lost < sequences.lost_count() && !fits(&heading);
    let heading = if is_too_wide { "some lost".to_owned() } else { heading };
    // The box stands before the oldest messages, which would seem to be the lost ones.
    let numbered = format!("old {} lost", numbers(&range));
    let lines = if is_whole_range && rect.h >= 2.0 * LINE_HEIGHT && fits(&former) {
        vec![heading, former]
    } else if is_whole_range && fits(&numbered) {
        vec![numbered]
    } else {
        vec![heading]
    };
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
