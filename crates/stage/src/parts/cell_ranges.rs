//! The sequences of a stream that have no cell of their own: the words for a range of them, and the harmed
//! messages that stay in view after the stream has removed them.

use std::ops::RangeInclusive;

use windtunnel_engine::world::results::Count;
use windtunnel_model::{Anchor, Label, Point, Rect, TextStyle, Tone};
use windtunnel_query::streams::stream_content::last_seq;
use windtunnel_text::grouped;

use super::cell_row::{CELL_GAP, Piece, range_text};
use super::harm::Tally;
use super::sequences::{MAX_SCANNED, SequenceContent, Sequences};
use crate::layout::labels::centred;

/// The most messages of a range whose reasons for removal are compared.
const MAX_REASONS_LOOKED_UP: u64 = 20;
/// The width of the words for a range of removed messages.
pub(super) const RANGE_WIDTH: f64 = 62.0;
/// The width of a range with harm, at which its longest words fit.
const HARM_RANGE_WIDTH: f64 = 150.0;
/// The least width of such a range, at which the words for a mixture of harm fit.
const MIN_HARM_RANGE_WIDTH: f64 = 84.0;
/// The width of the plate for lost messages whose sequences are used again.
pub(super) const REUSED_WIDTH: f64 = 96.0;
/// The most harmed messages that keep a cell each after their removal. More become a range.
const MAX_REMOVED_CELLS: usize = 6;
/// The label of a range that has no room for its numbers.
const ELLIPSIS: &str = "…";
/// The distance between two lines of a range's words.
const LINE_HEIGHT: f64 = 15.0;

/// Returns the pieces for the sequences before `first`, if a stream of the family has harm among them: a
/// cell of `cell_width` for each harmed message if they fit into `room`, and otherwise one range.
pub(super) fn removed_harm(
    family: &[&Sequences<'_>],
    first: u64,
    room: f64,
    cell_width: impl Fn(u64) -> f64,
) -> Vec<Piece> {
    let removed = 1..=first.saturating_sub(1);
    let marked = family.iter().flat_map(|it| it.harm.first_within(&removed, MAX_REMOVED_CELLS + 1));
    let mut marked: Vec<u64> = marked.collect();
    marked.sort_unstable();
    marked.dedup();
    let Some(&first_marked) = marked.first() else { return Vec::new() };
    let start = if family.iter().any(|it| it.began_at_one()) { 1 } else { first_marked };
    let range = |range: RangeInclusive<u64>| {
        let width = RANGE_WIDTH.max(TextStyle::Small.width(&numbers(&range)) + 12.0);
        (!range.is_empty()).then_some(Piece::Range { range, width })
    };
    let mut pieces = Vec::new();
    let mut next = start;
    for &seq in &marked {
        pieces.extend(range(next..=seq - 1));
        let width = cell_width(seq);
        pieces.push(Piece::Cell { seq, width, is_detailed: true, is_shortened: false });
        next = seq + 1;
    }
    pieces.extend(range(next..=*removed.end()));
    if marked.len() <= MAX_REMOVED_CELLS && pieces.iter().map(Piece::span).sum::<f64>() <= room {
        return pieces;
    }
    // One harmed message says more with its own cell than with the numbers of the earlier ones.
    if marked.len() == 1
        && start < first_marked
        && pieces[1..].iter().map(Piece::span).sum::<f64>() <= room
    {
        return pieces.split_off(1);
    }
    let width = HARM_RANGE_WIDTH.min(room - CELL_GAP);
    vec![Piece::Range { range: start..=*removed.end(), width }]
}

/// Returns the width that a range among some sequences needs for the words of their harm.
pub(super) fn harm_width(family: &[&Sequences<'_>], seqs: &RangeInclusive<u64>) -> f64 {
    let tallies = family.iter().flat_map(|it| it.harm_within(seqs));
    let widths = tallies.map(|tally| TextStyle::Strong.width(&describe(&tally)) + 12.0);
    widths.fold(MIN_HARM_RANGE_WIDTH, f64::max).min(HARM_RANGE_WIDTH)
}

fn describe(tally: &Tally) -> String {
    match tally.count {
        // Each copy has a mark, so their number would contradict the badge, which counts a message once.
        Count::StoredTwice => format!("some {}", tally.count.state()),
        _ => tally.text(),
    }
}

/// Returns the words for a range that has harm, in as many lines as fit; none if it has no harm.
pub(super) fn harm_labels(
    sequences: &Sequences<'_>,
    range: &RangeInclusive<u64>,
    rect: Rect,
) -> Option<Vec<Label>> {
    let style = TextStyle::Strong;
    let tallies = sequences.harm_within(range);
    let total: u64 = tallies.iter().map(|it| it.messages).sum();
    if total == 0 {
        return None;
    }
    let room_for_lines = ((rect.h / LINE_HEIGHT) as usize).max(1);
    let fits = |lines: &Vec<String>| {
        lines.len() <= room_for_lines && lines.iter().all(|it| style.width(it) + 4.0 <= rect.w)
    };
    let kinds: Vec<String> = tallies.iter().map(describe).collect();
    let harmed = vec![format!("{} affected", grouped(total))];
    // A dashed box would otherwise say that the stored messages in it are gone too.
    let heading = match sequences.stored_among_gone(range) {
        0 => numbers(range),
        MAX_SCANNED.. => format!("{} · many kept", numbers(range)),
        stored => format!("{} · {stored} kept", numbers(range)),
    };
    let with_numbers = |lines: &[String]| [std::slice::from_ref(&heading), lines].concat();
    // "2 removed", "unread"
    let wrapped = match kinds.as_slice() {
        [only] if let Some((first, last)) = only.rsplit_once(' ') => {
            vec![first.to_owned(), last.to_owned()]
        }
        _ => harmed.clone(),
    };
    let candidates = [with_numbers(&kinds), with_numbers(&wrapped), kinds, wrapped, harmed];
    let lines = candidates.into_iter().find(fits).unwrap_or_else(|| vec!["!".to_owned()]);
    Some(stacked(lines, rect, style, Tone::Fault))
}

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

/// Returns the label of a range in a row of one line: the numbers of the part that the stream has reached.
pub(super) fn low_label(
    sequences: &Sequences<'_>,
    range: &RangeInclusive<u64>,
    rect: Rect,
) -> Option<Label> {
    let style = TextStyle::SmallMono;
    let had = *range.start()..=last_seq(sequences.stream).min(*range.end());
    let is_in_log = sequences.leading_log_entries(range) > 0;
    let text = match range_text(&had) {
        _ if is_in_log => ELLIPSIS.to_owned(),
        _ if had.is_empty() => return None,
        text if style.width(&text) > rect.w => ELLIPSIS.to_owned(),
        text => text,
    };
    Some(centred(text, rect, style, Tone::Muted))
}

/// Returns the words for a range without harm. `end` is the last sequence of the row, and `follows_cell` is
/// true if a cell stands before the range.
pub(super) fn labels(
    sequences: &Sequences<'_>,
    range: &RangeInclusive<u64>,
    rect: Rect,
    end: u64,
    follows_cell: bool,
) -> Vec<Label> {
    let last = last_seq(sequences.stream);
    let is_ahead = *range.start() > last;
    let in_log = sequences.leading_log_entries(range);
    if in_log > 0 {
        // Log entries have no sequences yet.
        let place = if sequences.replica.is_some() { "in its log" } else { "in a log" };
        return small_lines([format!("{} more", grouped(in_log)), place.to_owned()], rect);
    }
    if let Some(reason) = shared_reason(sequences, range) {
        let lines = [format!("{} removed", numbers(range)), reason];
        if lines.iter().all(|line| TextStyle::Small.width(line) <= rect.w) {
            return small_lines(lines, rect);
        }
    }
    if !is_ahead && *range.end() > last && sequences.has_any(range) {
        // Only the part that it has reached is named, so that a reader sees where it stops.
        let reached = *range.start()..=last;
        let word = if sequences.is_mirror_with_gap(&reached) { "with gaps" } else { "its latest" };
        return small_lines([numbers(&reached), word.to_owned()], rect);
    }
    let word = match sequences.at(*range.end()) {
        SequenceContent::Missing if is_ahead => "missing",
        // The origin may have removed the first ones, which are then never copied.
        SequenceContent::Expected { .. } if is_ahead => match sequences.at(*range.start()) {
            SequenceContent::Expected { .. } => "to copy",
            _ => "not copied",
        },
        SequenceContent::Missed if is_ahead => "not copied",
        SequenceContent::Removed | SequenceContent::Missed if !sequences.has_any(range) => {
            sequences.gap_word()
        }
        // Only a relative has these sequences.
        SequenceContent::Nothing if !sequences.has_any(range) => return Vec::new(),
        _ if *range.end() > last && !is_ahead => "not here",
        _ if sequences.is_mirror_with_gap(range) => "with gaps",
        _ if *range.end() == end => "newer",
        _ if follows_cell => "more",
        _ => "older",
    };
    small_lines([numbers(range), word.to_owned()], rect)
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

/// Returns two lines in a box, or an ellipsis if the box is far too narrow for them.
fn small_lines(lines: [String; 2], rect: Rect) -> Vec<Label> {
    let style = TextStyle::Small;
    let fits = lines.iter().all(|line| style.width(line) <= rect.w + 2.0 * CELL_GAP);
    stacked(if fits { lines.into() } else { vec![ELLIPSIS.to_owned()] }, rect, style, Tone::Muted)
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
