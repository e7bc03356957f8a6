//! A row of cards: which sequences get one, and how wide it is. The latest removed messages keep their places
//! as outlines, as long as nothing else has to leave for that.

use std::ops::RangeInclusive;

use windtunnel_engine::nats::api::Retention;
use windtunnel_model::{Rect, TextStyle};
use windtunnel_query::streams::stream_content::last_seq;

use super::cell_ranges::numbers;
use super::cell_text::CellWords;
use super::divergence;
use super::family::Family;
use super::pieces::{CELL_GAP, OlderPart, Piece, PieceKind, length, shown_from, span};
use super::sequences::Sequences;
use super::single_cell::last_flushed_seq;
use crate::layout::cells_height;

/// The room that is kept after the last cell for a remark, and the width that a row needs for that.
const REMARK_WIDTH: f64 = 190.0;
const MIN_WIDTH_FOR_REMARK: f64 = 620.0;
/// The fraction of a stream row that bare numbers may take, so that no message has to leave. It is halved for
/// cells with several lines.
const NUMBERS_SHARE: f64 = 0.3;
/// The minimum width of a cell with several lines, if there is room.
pub(super) const ROOMY_CELL_WIDTH: f64 = 124.0;
/// The width of such a cell if the row would stay half empty otherwise.
const WIDE_CELL_WIDTH: f64 = 170.0;
/// The space that keeps two strips of a picture apart, so that each is seen as a message.
const STRIP_SPACING: f64 = 12.0;
/// The width of the words for the removed messages before the first cell.
const REMOVED_WIDTH: f64 = 62.0;
/// The most outlines of removed messages before the first stored one.
const MAX_OUTLINES: u64 = 4;
/// That number for a work queue on its own, whose open tasks matter more.
const MAX_QUEUE_OUTLINES: u64 = 2;
/// The mean width that the cells of a row keep, with their gaps, if it has such outlines.
const PITCH_WITH_OUTLINES: f64 = 106.0;
/// The width below which a cell has no room for its words.
pub(super) const MIN_DETAILED_WIDTH: f64 = 80.0;
/// More stored messages than any row has cards.
const MAX_CARDS: usize = 40;

/// Divides a box among the sequences of a family. `height` is that of a cell.
pub(super) fn divide(family: &Family<'_>, rect: Rect, height: f64) -> Vec<Piece> {
    let Family { members, first, end, .. } = family;
    let stored = length(&(*first..=*end));
    if rect.h >= cells_height(2) && stored <= (rect.w / MIN_DETAILED_WIDTH) as u64 {
        let spare = ((rect.w / PITCH_WITH_OUTLINES) as u64).saturating_sub(stored);
        let has_outline = |seq: &u64| {
            members.iter().any(|it| it.outline_words(*seq).is_some())
                && members.iter().all(|it| it.harm_at(*seq).is_none())
        };
        let is_queue =
            members.iter().all(|it| it.stream.config().retention == Retention::WorkQueue);
        let most = if is_queue { MAX_QUEUE_OUTLINES } else { MAX_OUTLINES };
        let removed = (1..*first).rev().take(spare.min(most) as usize);
        for start in removed.take_while(has_outline).last().unwrap_or(*first)..=*first {
            let row = Cards { family, rect, height, outlines_from: Some(start) }.with_removed();
            if row.iter().all(|piece| *piece.seqs.end() < start || !piece.lacks_room()) {
                return row;
            }
        }
    }
    Cards { family, rect, height, outlines_from: None }.with_removed()
}

/// An attempt to divide a row.
#[derive(Clone, Copy)]
struct Cards<'a> {
    family: &'a Family<'a>,
    rect: Rect,
    /// The height of a cell.
    height: f64,
    /// The sequence from which each removed message has room for its reason.
    outlines_from: Option<u64>,
}

/// The widths that a message's cell can have.
#[derive(Clone, Copy)]
struct Widths {
    /// The width with only its number.
    bare: f64,
    /// The width with its subject and payload; none if there are none to show.
    detailed: Option<f64>,
}

impl Widths {
    fn piece(self, seq: u64, has_room: bool) -> Piece {
        match self.detailed {
            Some(width) if has_room => Piece::single(seq, width, PieceKind::Card),
            Some(_) => Piece::single(seq, self.bare, PieceKind::ShortenedCard),
            None => Piece::single(seq, self.bare, PieceKind::Token),
        }
    }
}

impl Cards<'_> {
    fn seqs(self) -> RangeInclusive<u64> {
        let start = self.family.first_with_content();
        self.outlines_from.map_or(start, |from| from.min(start))..=self.family.end
    }

    /// Returns the row, after the words for the removed messages before it if there is room for them.
    fn with_removed(self) -> Vec<Piece> {
        let Self { family, rect, .. } = self;
        let leaves_out = |row: &[Piece]| row.iter().any(|piece| piece.kind == PieceKind::Older);
        let row = self.pieces();
        let before = family.members.iter().find_map(|it| removed_before(it, *self.seqs().start()));
        let Some(seqs) = before else { return row };
        if rect.h < cells_height(2) || leaves_out(&row) {
            return row;
        }
        let width = REMOVED_WIDTH.max(TextStyle::Name.width(&numbers(&seqs)) + 12.0);
        let removed = Piece { seqs, width, kind: PieceKind::Older };
        // Outlines alone would look like all that the stream has had.
        let is_empty = family.first > family.end;
        // With a message limit, the cells get the whole row, so that a full stream looks full.
        let has_limit = family.members.iter().any(|it| it.stream.config().max_msgs > 0);
        let is_wanted =
            is_empty && !row.is_empty() || !has_limit && (is_empty || rect.w >= 6.0 * width);
        let narrower = Self { rect: Rect { w: rect.w - removed.span(), ..rect }, ..self };
        if is_wanted
            && let narrower = narrower.pieces()
            && !leaves_out(&narrower)
        {
            return [vec![removed], narrower].concat();
        }
        // Otherwise a remark after the newest cell names them, where a reader looks for the next message.
        let fits = span(&row) + removed.span() + CELL_GAP <= rect.w;
        if family.cx.is_figure && !row.is_empty() && fits {
            return [vec![removed], row].concat();
        }
        row
    }

    /// Returns the width of a cell with only its number.
    fn number_width(self) -> f64 {
        (TextStyle::Mono.width(&self.family.end.to_string()) + 8.0).max(22.0)
    }

    /// Returns the widths of a cell, which is at least `roomy` wide if it has words, and `at_limit` wide if
    /// they fit into that.
    fn widths(self, seq: u64, roomy: f64, at_limit: f64) -> Widths {
        let members = &self.family.members;
        if let Some(width) = members.iter().find_map(|it| it.strip_width(seq, self.height)) {
            return Widths { bare: width.max(self.number_width()) + STRIP_SPACING, detailed: None };
        }
        let widest = |words: &dyn Fn(&Sequences<'_>) -> Option<CellWords>| {
            let widths = members.iter().filter_map(|it| words(it)).map(|it| it.width(self.height));
            widths.reduce(f64::max).map(|width| width.min(self.rect.w - 2.0 * CELL_GAP))
        };
        let bare = widest(&|it| it.trouble_words(seq)).unwrap_or(0.0).max(self.number_width());
        let has_outline = self.outlines_from.is_some_and(|from| from <= seq);
        let detailed = widest(&|it| match it.words(seq, self.rect.h >= cells_height(1)) {
            None if has_outline => it.outline_words(seq),
            words => words,
        });
        match detailed {
            Some(width) if at_limit >= width => Widths { bare: at_limit, detailed: Some(at_limit) },
            None if at_limit >= bare => Widths { bare: at_limit, detailed },
            _ => Widths { bare, detailed: detailed.map(|width| width.max(roomy)) },
        }
    }

    /// Returns the runs of removed messages that are one narrow gap each.
    fn gaps(self) -> Vec<RangeInclusive<u64>> {
        let nth_newest = |it: &&Sequences<'_>| {
            it.stream.store().iter_back_from(u64::MAX).nth(MAX_CARDS).map(|message| message.seq)
        };
        let from = self.family.members.iter().filter_map(nth_newest).max();
        let mut gaps = self.family.gaps(from.unwrap_or(*self.seqs().start()));
        if let Some(outlines_from) = self.outlines_from {
            gaps = gaps.iter().map(|it| *it.start()..=(outlines_from - 1).min(*it.end())).collect();
            gaps.retain(|gap| length(gap) > 1);
        }
        gaps
    }

    fn pieces(self) -> Vec<Piece> {
        let Self { family, rect, .. } = self;
        let seqs = self.seqs();
        if seqs.is_empty() {
            return Vec::new();
        }
        let gaps = self.gaps();
        let is_tall = rect.h >= cells_height(2);
        let total = length(&seqs) - gaps.iter().map(length).sum::<u64>();
        let for_gaps = gaps.len() as f64 * Piece::gap(seqs.clone()).span();
        let width_for =
            |cells: f64, room: f64| (room - for_gaps - CELL_GAP) / cells - CELL_GAP - 0.01;
        // With a message limit, exactly that many cells fill the row, so that a full stream looks full.
        let limits = family.members.iter().map(|it| it.stream.config().max_msgs);
        let limit = limits.max().and_then(|limit| u64::try_from(limit).ok()).filter(|it| *it > 0);
        let at_limit = limit.map_or(0.0, |limit| width_for(limit.max(total) as f64, rect.w));
        let has_remark = self.has_remark();
        let keeps_room =
            has_remark && at_limit < self.number_width() && rect.w >= MIN_WIDTH_FOR_REMARK;
        let room = if keeps_room { rect.w - REMARK_WIDTH } else { rect.w };
        // Wide cells leave room for the next message to land in.
        let wide = width_for(total.saturating_add(1).max(3) as f64, room).min(WIDE_CELL_WIDTH);
        let roomy = ROOMY_CELL_WIDTH.min(width_for(total as f64, room)).max(wide);
        let roomy = if is_tall { roomy } else { 0.0 };
        let newest = |width: f64, bare: BareCells, roomy: f64, at_limit: f64| {
            self.newest(width, bare, &gaps, &|seq| self.widths(seq, roomy, at_limit))
        };
        let is_whole = |row: &[Piece]| shown_from(row) == Some(*seqs.start());
        let is_detailed = |row: &Vec<Piece>| is_whole(row) && !row.iter().any(Piece::lacks_room);
        // With a remark, the signs on older cells matter more than the words on newer ones.
        let share = match (has_remark, is_tall) {
            (true, _) => 1.0,
            (false, true) => NUMBERS_SHARE / 2.0,
            (false, false) => NUMBERS_SHARE,
        };
        let mut row = newest(room - CELL_GAP, BareCells::Within(share * room), roomy, at_limit);
        if is_detailed(&row) {
            return row;
        }
        // Cells of equal width may not fit, although all do at their own.
        let at_own_width = |least| newest(room - CELL_GAP, BareCells::None, least, 0.0);
        if let Some(tight) =
            [MIN_DETAILED_WIDTH, 0.0].into_iter().map(at_own_width).find(is_detailed)
        {
            row = tight;
        } else if !is_whole(&row) {
            let has_room = rect.w >= MIN_WIDTH_FOR_REMARK / 2.0;
            let kept = family.kept.iter().map(|seq| {
                let widths = self.widths(*seq, 0.0, 0.0);
                widths.piece(*seq, has_room && widths.detailed <= Some(WIDE_CELL_WIDTH))
            });
            let older = OlderPart { seqs: family.oldest..=family.end, kept: &Vec::from_iter(kept) };
            let bare = if is_tall { BareCells::None } else { BareCells::Within(0.0) };
            row = older.before(room - CELL_GAP, |width| newest(width, bare, roomy, at_limit));
            // If "older" leaves no card its words, the numbers of all messages say more.
            if row.last().is_some_and(|piece| piece.kind == PieceKind::ShortenedCard) {
                let numbers = self.newest(room - CELL_GAP, BareCells::Within(0.0), &gaps, &|seq| {
                    let widths = self.widths(seq, 0.0, 0.0);
                    Widths { detailed: widths.detailed.map(|_| f64::INFINITY), ..widths }
                });
                if is_whole(&numbers) {
                    row = numbers;
                }
            }
        }
        widen(&mut row, room);
        row
    }

    fn has_remark(self) -> bool {
        let Family { cx, members, .. } = self.family;
        members.iter().all(|it| it.replica.is_none())
            && members.iter().any(|it| {
                last_flushed_seq(*cx, it).is_some_and(|seq| seq < last_seq(it.stream))
                    || !divergence::notes(*cx, it.owner).is_empty()
            })
    }

    /// Returns the newest cells that fit into a width.
    fn newest(
        self,
        width: f64,
        bare: BareCells,
        gaps: &[RangeInclusive<u64>],
        widths: &dyn Fn(u64) -> Widths,
    ) -> Vec<Piece> {
        let first = *self.seqs().start();
        let mut row: Vec<Piece> = Vec::new();
        let mut remaining = width;
        let mut has_details = true;
        let mut seq = self.family.end;
        while seq >= first {
            let piece = if let Some(gap) = gaps.iter().find(|gap| *gap.end() == seq) {
                Piece::gap(gap.clone())
            } else {
                let own = widths(seq);
                let in_gaps = gaps.iter().filter(|it| *it.end() < seq).map(|it| length(it) - 1);
                let older = seq - first - in_gaps.sum::<u64>();
                // A message that is kept may have a word for its harm.
                let kept = self.family.kept.iter().filter(|it| (first..seq).contains(it));
                let for_words: f64 = kept.map(|it| widths(*it).bare - self.number_width()).sum();
                let for_older = older as f64 * (self.number_width() + CELL_GAP) + for_words;
                let reserved = match bare {
                    BareCells::Within(most) if for_older <= most && !row.is_empty() => for_older,
                    _ => 0.0,
                };
                has_details &= own.detailed.is_none_or(|it| it + CELL_GAP + reserved <= remaining);
                own.piece(seq, has_details)
            };
            let is_left_over = !has_details && matches!(bare, BareCells::None) && !row.is_empty();
            if is_left_over || piece.span() > remaining {
                break;
            }
            remaining -= piece.span();
            seq = piece.seqs.start() - 1;
            row.push(piece);
        }
        row.reverse();
        row
    }
}

/// The way to draw the messages before the oldest card that has room for its words.
#[derive(Clone, Copy)]
enum BareCells {
    /// They leave.
    None,
    /// They have only their numbers. Cards give way if all of them then fit into this width.
    Within(f64),
}

/// Shares the spare width of a row among its cards.
fn widen(row: &mut [Piece], width: f64) {
    let spare = (width - CELL_GAP - span(row)).max(0.0);
    let cards = row.iter().filter(|piece| piece.kind == PieceKind::Card).count();
    for piece in row.iter_mut().filter(|piece| piece.kind == PieceKind::Card) {
        piece.width += (spare / cards as f64).min(WIDE_CELL_WIDTH / 2.0);
    }
}

/// Returns the sequences before `first`, unless the stream may never have had them.
pub(super) fn removed_before(sequences: &Sequences<'_>, first: u64) -> Option<RangeInclusive<u64>> {
    (first > 1 && sequences.began_at_one()).then(|| 1..=first - 1)
}
