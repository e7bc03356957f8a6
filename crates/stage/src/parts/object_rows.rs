//! The row of an object: its name and size, its chunks with a gap for each that is missing, and its digest.

use windtunnel_engine::world::StreamView;
use windtunnel_engine::world::bucket::Object;
use windtunnel_model::{Anchor, CardRow, CellKind, Rect, TextStyle, Tone};
use windtunnel_query::format::size;
use windtunnel_query::stores::bucket;
use windtunnel_query::streams::stream_content::get;
use windtunnel_text::{count, escaped, short};

use super::bucket_rows::{Entry, UploadState};
use super::chunk_bar::runs;
use super::context::{StageContext, message_entity};
use super::single_cell::{add_message, plain_cell};
use crate::layout::labels::{fit, fit_name, in_row};

/// The space between two columns.
const GUTTER: f64 = 10.0;
/// The widths of the column of sizes, of a chunk, and of the cell of a meta message.
const SIZE_WIDTH: f64 = 56.0;
const MAX_CHUNK_WIDTH: f64 = 30.0;
const META_WIDTH: f64 = 36.0;
/// The minimum width of a row that has a column for sizes.
const MIN_WIDTH_FOR_SIZES: f64 = 380.0;
/// The number of characters that are shown of a digest.
const DIGEST_CHARS: usize = 6;

/// The columns of an object store, from left to right.
pub(super) struct ObjectColumns {
    name_end: f64,
    chunks: f64,
    chunks_width: f64,
    /// True if the meta messages have cells in the rows, because the stream is not shown above them.
    has_meta: bool,
}

/// The contents of a row.
struct RowContents<'a> {
    name: &'a str,
    nuid: &'a str,
    size: Option<u64>,
    chunks: Vec<Option<u64>>,
    kind: CellKind,
    note: String,
    tone: Tone,
}

impl ObjectColumns {
    /// Divides the width of a row among the columns that these objects need.
    pub(super) fn new<'a>(
        entries: impl Iterator<Item = &'a Entry>,
        row: Rect,
        has_meta: bool,
    ) -> Self {
        let names = entries.map(|entry| match entry {
            Entry::Object { object, .. } => TextStyle::Mono.width(&object.name),
            _ => TextStyle::Mono.width("no metadata"),
        });
        let name_end = row.x + names.fold(0.12 * row.w, f64::max).min(0.45 * row.w);
        let chunks = name_end
            + GUTTER
            + if row.w >= MIN_WIDTH_FOR_SIZES { SIZE_WIDTH + GUTTER } else { 0.0 };
        Self { name_end, chunks, chunks_width: 0.4 * (row.right() - chunks), has_meta }
    }

    /// Draws the row of an object or an upload.
    pub(super) fn draw(
        &self,
        cx: StageContext<'_>,
        owner: &StreamView<'_>,
        entry: &Entry,
        row: Rect,
    ) -> CardRow {
        let Some(contents) = row_contents(entry) else { return CardRow::default() };
        let style = TextStyle::Small;
        let name = fit_name(contents.name, TextStyle::Mono, self.name_end - row.x + 0.1);
        let bytes = contents.size.map(size).unwrap_or_default();
        let facts = format!("{bytes}, {}", contents.note);
        let mut drawn = CardRow {
            rect: row,
            words: vec![in_row(name, row, row.x, TextStyle::Mono, Tone::Text)],
            a11y: format!("{}: {}", contents.name, facts.trim_matches([',', ' '])),
            ..CardRow::default()
        };
        let mut note = contents.note.clone();
        if row.w >= MIN_WIDTH_FOR_SIZES {
            let label = in_row(bytes, row, self.chunks - GUTTER, style, Tone::Text);
            drawn.words.push(label.anchored(Anchor::End));
        } else if contents.tone == Tone::Muted && !bytes.is_empty() {
            note = bytes;
        }
        let h = (row.h - 3.0).min(20.0);
        let bar = Rect::new(self.chunks, row.centre().y - h / 2.0, self.chunks_width, h);
        let mut x = add_chunks(cx, owner, &contents, bar, &mut drawn);
        let mut end = row.right();
        if let Entry::Object { object, .. } = entry {
            drawn.meta = Some(message_entity(owner, object.meta.seq));
            if self.has_meta {
                let (kind, word) = if object.info.deleted {
                    (CellKind::Tombstone, "DEL")
                } else {
                    (CellKind::Old, "meta")
                };
                let mut cell =
                    plain_cell(cx, owner, object.meta.seq, kind, Rect { x, w: META_WIDTH, ..bar });
                cell.tone = cx.upload_tone(contents.nuid);
                word.clone_into(&mut cell.label.text);
                add_message(&object.meta, &mut cell);
                drawn.cells.push(cell);
                x += META_WIDTH + 3.0;
            }
            if !cx.is_presented
                && !cx.is_figure
                && let Some(digest) = digest(object)
            {
                let label = in_row(digest, row, end, TextStyle::SmallMono, Tone::Muted)
                    .anchored(Anchor::End);
                if label.rect().x > x + style.width(&note) + 2.0 * GUTTER {
                    end = label.rect().x - GUTTER;
                    drawn.words.push(label);
                }
            }
        }
        x += GUTTER / 2.0;
        drawn.words.push(in_row(fit(&note, style, end - x), row, x, style, contents.tone));
        drawn
    }
}

/// Draws an object or an upload in a narrow row: its name, and below that its chunks.
pub(super) fn in_two_lines(
    cx: StageContext<'_>,
    owner: &StreamView<'_>,
    entry: &Entry,
    row: Rect,
) -> CardRow {
    const NAME_HEIGHT: f64 = 14.0;
    let columns = ObjectColumns {
        name_end: row.right(),
        chunks: row.x,
        chunks_width: 0.4 * row.w,
        has_meta: false,
    };
    let lower = Rect { y: row.y + NAME_HEIGHT, h: row.h - NAME_HEIGHT, ..row };
    let mut drawn = CardRow { rect: row, ..columns.draw(cx, owner, entry, lower) };
    if let Some(name) = drawn.words.first_mut() {
        name.at.y -= NAME_HEIGHT + 1.0;
    }
    drawn
}

fn row_contents(entry: &Entry) -> Option<RowContents<'_>> {
    Some(match entry {
        Entry::Key { .. } => return None,
        Entry::Object { object, chunks } => {
            let info = &object.info;
            let missing = info.chunks.saturating_sub(object.chunks.len() as u64);
            let (note, tone) = match info.link() {
                _ if info.deleted => ("deleted".to_owned(), Tone::Muted),
                Some(to) => (format!("→ {}", bucket::link(to)), Tone::Muted),
                None if missing > 0 => {
                    (format!("{} missing", count(missing, "chunk")), Tone::Fault)
                }
                None if object.is_broken() => ("damaged".to_owned(), Tone::Fault),
                None => (chunks_and_metadata(object), Tone::Muted),
            };
            let size = (!info.deleted && info.link().is_none()).then_some(info.size);
            let (name, chunks) = (&object.name, chunks.clone());
            RowContents { name, nuid: &info.nuid, size, chunks, kind: CellKind::Live, note, tone }
        }
        Entry::Upload { upload, state } => {
            let chunks = count(upload.chunks.len() as u64, "chunk");
            let (name, kind, note, tone) = match state {
                UploadState::Growing => {
                    ("upload", CellKind::Live, format!("{chunks} so far"), Tone::Text)
                }
                UploadState::Replaced => ("old version", CellKind::Live, chunks, Tone::Muted),
                UploadState::Orphaned => {
                    ("no metadata", CellKind::Orphan, format!("{chunks}, orphaned"), Tone::Fault)
                }
            };
            let chunks = upload.chunks.iter().copied().map(Some).collect();
            let size = Some(upload.bytes);
            RowContents { name, nuid: &upload.nuid, size, chunks, kind, note, tone }
        }
    })
}

/// Adds the chunks to a row, and returns the x after them.
fn add_chunks(
    cx: StageContext<'_>,
    owner: &StreamView<'_>,
    contents: &RowContents<'_>,
    bar: Rect,
    row: &mut CardRow,
) -> f64 {
    let is_present: Vec<bool> = contents.chunks.iter().map(Option::is_some).collect();
    let mut end = bar.x;
    for run in runs(&is_present, bar, MAX_CHUNK_WIDTH) {
        end = run.rect.right() + 3.0;
        let seqs = &contents.chunks[run.chunks.clone()];
        let (Some(Some(first)), Some(Some(last))) = (seqs.first(), seqs.last()) else {
            row.gaps.push(run.rect);
            continue;
        };
        let mut cell = plain_cell(cx, owner, *first, contents.kind, run.rect);
        let text = if first == last { format!("#{first}") } else { format!("#{first}–{last}") };
        let fits = TextStyle::Small.width(&text) + 2.0 <= run.rect.w;
        cell.label.text = if fits { text } else { String::new() };
        cell.label.style = TextStyle::Small;
        cell.is_lit &= first == last;
        if let Some(chunk) = owner.best().and_then(|best| get(best.stream, *first)) {
            add_message(chunk, &mut cell);
        }
        cell.facts.last_seq = (first != last).then_some(*last);
        if contents.kind == CellKind::Orphan {
            cell.tone = Tone::Fault;
        } else {
            cell.tone = cx.upload_tone(contents.nuid);
        }
        row.cells.push(cell);
    }
    end
}

/// Returns an object's note: "4 chunks · owner=ana".
fn chunks_and_metadata(object: &Object) -> String {
    let pair = |(name, value)| escaped(format!("{name}={value}").as_bytes(), 60);
    let pairs = bucket::metadata(&object.info).into_iter().map(pair);
    std::iter::once(count(object.info.chunks, "chunk")).chain(pairs).collect::<Vec<_>>().join(" · ")
}

/// Returns the beginning of an object's digest: "SHA-256 7fKa2…".
fn digest(object: &Object) -> Option<String> {
    let (algorithm, hash) = object.info.digest.as_deref()?.split_once('=')?;
    Some(format!("{} {}", short(algorithm, DIGEST_CHARS + 2), short(hash, DIGEST_CHARS)))
}
