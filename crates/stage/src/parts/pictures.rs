//! Objects that have an icon. Each is a picture, and its chunks are strips of it: in the stream, on their
//! way, and on the card of an app that joins them.

use windtunnel_engine::kernel::Time;
use windtunnel_engine::world::StreamView;
use windtunnel_engine::world::bucket::SubjectKind;
use windtunnel_model::tints::Tints;
use windtunnel_model::{Anchor, Cell, CellKind, Chip, ChipLook, Face, Picture, Point, Rect, Tone};
use windtunnel_query::apps::holding::Holding;

use super::bucket_rows::{Contents, Entry};
use super::context::StageContext;
use super::places::AppPlace;
use super::sequences::Sequences;

/// The height of the number below a strip, and the least height of a cell that has a strip.
const NUMBER_HEIGHT: f64 = 15.0;
const MIN_CELL_HEIGHT: f64 = 32.0;

/// The place of a chunk in its picture.
#[derive(Clone, Copy)]
pub(super) struct Strip {
    picture: Picture,
    index: usize,
}

impl Strip {
    /// Returns its width on a cell of this height; none if that is too low for a strip.
    pub(super) fn width(self, cell_height: f64) -> Option<f64> {
        (cell_height >= MIN_CELL_HEIGHT)
            .then(|| self.picture.strip_width(cell_height - NUMBER_HEIGHT))
    }
}

/// Notes the pictures of the objects in stores, and of those that apps are uploading.
pub(super) fn note_all(tints: &mut Tints, contents: &[Contents], apps: &[AppPlace]) {
    for entry in contents.iter().flat_map(|it| &it.entries) {
        if let Entry::Object { object, chunks } = entry {
            tints.add_picture(&object.info.nuid, &object.name, chunks.len());
        }
    }
    for app in apps {
        if let Some(Holding::Object(transfer)) = &app.holding
            && !transfer.nuid.is_empty()
        {
            tints.add_picture(&transfer.nuid, &transfer.name, transfer.chunks.len());
        }
    }
}

/// Returns the strip of the chunk under a sequence. A removed chunk has one while its object needs it.
pub(super) fn strip_at(
    cx: StageContext<'_>,
    store: &StreamView<'_>,
    contents: &Contents,
    seq: u64,
) -> Option<Strip> {
    let was_chunk_of = |wanted: &str| {
        let tracked = cx.world().tracked_at(&store.key(), seq, Time::MAX);
        let kind = tracked.and_then(|(_, it)| SubjectKind::parse(&it.subject));
        matches!(kind, Some(SubjectKind::Chunk { nuid, .. }) if nuid == wanted)
    };
    contents.entries.iter().find_map(|entry| {
        let nuid = match entry {
            Entry::Object { object, .. } => &object.info.nuid,
            Entry::Upload { upload, .. } => &upload.nuid,
            Entry::Key { .. } => return None,
        };
        let picture = cx.tints.borrow().picture(nuid)?;
        let index = match entry {
            Entry::Object { chunks, .. } => {
                let hole = || {
                    if was_chunk_of(nuid) { chunks.iter().position(Option::is_none) } else { None }
                };
                chunks.iter().position(|it| *it == Some(seq)).or_else(hole)?
            }
            Entry::Upload { upload, .. } => upload.chunks.iter().position(|it| *it == seq)?,
            Entry::Key { .. } => return None,
        };
        Some(Strip { picture, index })
    })
}

/// Turns the cell of a chunk into its strip or its hole, above its number. Returns false if it has none.
pub(super) fn draw_strip(sequences: &Sequences<'_>, cell: &mut Cell) -> bool {
    let Some(strip) = sequences.strip_at(cell.seq).filter(|it| it.width(cell.rect.h).is_some())
    else {
        return false;
    };
    let above = Rect { h: cell.rect.h - NUMBER_HEIGHT, ..cell.rect };
    cell.label.at = Point::new(cell.rect.centre().x, cell.rect.bottom() - 3.0);
    cell.label.anchor = Anchor::Middle;
    cell.is_lit = false;
    if cell.kind.is_held() {
        cell.face = Some(strip.picture.strip(strip.index, above.centre(), above.h));
    } else {
        cell.kind = CellKind::Hole;
        cell.label.tone = Tone::Fault;
    }
    true
}

/// Returns a strip as a chip.
pub(super) fn chip(face: Face, tone: Tone) -> Chip {
    let rect = face.strip.unwrap_or_default();
    Chip { rect, label: None, face: Some(face), tone, look: ChipLook::Solid }
}

/// Returns the picture that an app has joined, with an outline for each chunk that it lacks.
pub(super) fn joined(
    picture: Picture,
    has_chunk: &[bool],
    rect: Rect,
    tone: Tone,
    lacking: Tone,
) -> Vec<Chip> {
    let width = picture.strip_width(rect.h);
    let strip = |(index, is_there): (usize, &bool)| {
        let at = Point::new(rect.x + (index as f64 + 0.5) * width, rect.centre().y);
        let whole = chip(picture.strip(index, at, rect.h), tone);
        if *is_there {
            whole
        } else {
            Chip { face: None, tone: lacking, look: ChipLook::Dashed, ..whole }
        }
    };
    has_chunk.iter().enumerate().map(strip).collect()
}
