//! The contents of buckets and object stores as rows: a key with its revisions, or an object with its chunks.

use windtunnel_engine::client::kv::Operation;
use windtunnel_engine::client::{Call, OpRecord, object};
use windtunnel_engine::kernel::{ProcId, ProcState, Time};
use windtunnel_engine::world::bucket::{
    Bucket, BucketKind, Key, Object, ObjectStore, SubjectKind, Upload,
};
use windtunnel_engine::world::results::PublishOutcome;
use windtunnel_engine::world::{ClusterId, StreamView, World};
use windtunnel_model::TextStyle;
use windtunnel_query::names::Names;
use windtunnel_query::stores::bucket::{self, RefusedUpdate, chunk_sequences};
use windtunnel_query::streams::stream_content::{Stream, get};

use super::cell_text::CellWords;
use super::context::StreamPlace;
use crate::layout::{Row, Slots};

/// The width that a revision needs below its message, not counting its value.
const REVISION_WIDTH: f64 = 60.0;
/// The maximum width of that value.
const MAX_VALUE_WIDTH: f64 = 100.0;
/// The length of the unique id of an upload.
const NUID_LENGTH: usize = 22;

/// What a row shows.
pub(super) enum Entry {
    Key {
        key: Key,
        /// The applications whose updates of it were refused.
        too_late: Vec<ProcId>,
    },
    Object {
        object: Box<Object>,
        /// The sequence of each chunk; none for one that is missing.
        chunks: Vec<Option<u64>>,
    },
    /// Chunks without a meta message.
    Upload { upload: Upload, state: UploadState },
}

/// The reason why some chunks have no meta message.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum UploadState {
    /// An application is still adding to them.
    Growing,
    /// A put has just replaced their meta message, and purges them next.
    Replaced,
    /// Nothing is going to complete or remove them.
    Orphaned,
}

/// The keys of a bucket or the objects of a store.
pub(super) struct Contents {
    pub(super) cluster: ClusterId,
    /// The stream's slot in its cluster.
    pub(super) slot: usize,
    pub(super) entries: Vec<Entry>,
    /// The number of keys or objects that are not among `entries`.
    pub(super) left_out: u64,
    /// The rows of the entries, and of entries that no longer exist.
    pub(super) rows: Vec<Row>,
}

impl Entry {
    /// Returns the name by which it keeps its row.
    pub(super) fn id(&self) -> &str {
        match self {
            Self::Key { key, .. } => &key.name,
            Self::Object { object, .. } => &object.name,
            Self::Upload { upload, .. } => &upload.nuid,
        }
    }

    /// Returns its priority for getting a row: the sequence of its last change. Orphaned chunks, which may
    /// have to be deleted, have the highest priority.
    pub(super) fn recency(&self) -> u64 {
        match self {
            Self::Key { key, .. } => key.last().map_or(0, |last| last.number()),
            Self::Object { object, .. } => object.meta.seq,
            Self::Upload { .. } => u64::MAX,
        }
    }

    /// Returns the sequence of its first message.
    fn first_seq(&self) -> u64 {
        match self {
            Self::Key { key, .. } => key.revisions.first().map_or(0, |first| first.number()),
            Self::Object { object, .. } => object.meta.seq,
            Self::Upload { upload, .. } => upload.chunks.first().copied().unwrap_or(0),
        }
    }
}

impl Contents {
    /// Adds to the words of a cell what only the whole bucket knows: the kind of a marker, or the position of
    /// a chunk in its object.
    pub(super) fn explain(&self, seq: u64, words: &mut CellWords) {
        if matches!(self.entries.first(), Some(Entry::Key { .. })) {
            words.min_width =
                TextStyle::SmallMono.width(&words.detail).min(MAX_VALUE_WIDTH) + REVISION_WIDTH;
        }
        for entry in &self.entries {
            match entry {
                Entry::Key { key, .. } => {
                    let marker = key
                        .revisions
                        .iter()
                        .find(|it| it.number() == seq && it.operation != Operation::Put);
                    if let Some(word) = marker.and_then(bucket::word) {
                        word.clone_into(&mut words.detail);
                    }
                }
                Entry::Object { object, chunks } => {
                    if let Some(n) = chunks.iter().position(|chunk| *chunk == Some(seq)) {
                        words.title = format!("chunk {}/{}", n + 1, object.info.chunks);
                    } else if object.meta.seq == seq && object.info.deleted {
                        words.note = Some("deleted".to_owned());
                    }
                }
                Entry::Upload { .. } => {}
            }
        }
        if self.is_orphan(seq) {
            words.note = Some("orphaned".to_owned());
        }
    }

    /// Returns whether a message is a chunk of an upload that ended without its metadata.
    pub(super) fn is_orphan(&self, seq: u64) -> bool {
        self.entries.iter().any(|entry| {
            matches!(entry, Entry::Upload { upload, state: UploadState::Orphaned }
                if upload.chunks.contains(&seq))
        })
    }
}

/// Returns the contents of all buckets and stores, and assigns rows to new keys and objects.
pub(super) fn contents(
    names: Names<'_>,
    placed: &[StreamPlace<'_>],
    slots: &mut Slots,
) -> Vec<Contents> {
    let contents_of = |&StreamPlace { stream, slot }: &StreamPlace<'_>| {
        let kind = BucketKind::from_config(stream.config()?)?;
        let (mut entries, left_out) = match kind {
            BucketKind::Bucket(_) => keys(names, stream, stream.best()?.stream),
            BucketKind::Store(_) => objects(names.world(), stream, stream.best()?.stream),
        };
        entries.sort_by_key(Entry::first_seq);
        let ids: Vec<&str> = entries.iter().map(Entry::id).collect();
        // An upload has a row under its id only until its meta message names the object.
        let is_upload = |id: &str| matches!(kind, BucketKind::Store(_)) && is_nuid(id);
        let (_, place) = slots.stream(stream.cluster, stream.name)?;
        let rows = place.rows(&ids, names.trace().len(), is_upload).to_vec();
        Some(Contents { cluster: stream.cluster, slot, entries, left_out, rows })
    };
    placed.iter().filter_map(contents_of).collect()
}

/// Returns whether a row's id looks like the unique id of an upload.
fn is_nuid(id: &str) -> bool {
    id.len() == NUID_LENGTH && id.bytes().all(|letter| letter.is_ascii_alphanumeric())
}

fn keys(names: Names<'_>, owner: &StreamView<'_>, stream: &Stream) -> (Vec<Entry>, u64) {
    let bucket = Bucket::from_stream(stream);
    let losses = RefusedUpdate::all(names, owner.name, &bucket);
    let entry = |key: Key| {
        let key_losses = losses.iter().filter(|(lost_key, _)| *lost_key == key.name);
        Entry::Key { too_late: key_losses.map(|(_, loss)| loss.by).collect(), key }
    };
    (bucket.keys.into_iter().map(entry).collect(), bucket.left_out)
}

fn objects(world: &World, owner: &StreamView<'_>, stream: &Stream) -> (Vec<Entry>, u64) {
    let store = ObjectStore::from_stream(stream);
    let objects = store.objects.into_iter().map(|object| Entry::Object {
        chunks: chunk_sequences(world, owner, &object),
        object: Box::new(object),
    });
    let uploads = store.orphans.into_iter().map(|upload| {
        let state = upload_state(world, stream, &upload);
        Entry::Upload { upload, state }
    });
    (objects.chain(uploads).collect(), store.left_out)
}

fn upload_state(world: &World, stream: &Stream, upload: &Upload) -> UploadState {
    let newest = upload.chunks.last().and_then(|seq| get(stream, *seq));
    let Some((began, newest)) = running_upload_start(world).zip(newest) else {
        return UploadState::Orphaned;
    };
    // Chunks that were stored since a running upload began belong to it.
    if newest.at >= began {
        return UploadState::Growing;
    }
    let has_lost_meta = get(stream, newest.seq + 1).is_none();
    let has_new_meta = stream.store().last().is_some_and(|it| {
        it.at >= began && matches!(SubjectKind::parse(&it.subject), Some(SubjectKind::Meta { .. }))
    });
    if has_lost_meta && has_new_meta { UploadState::Replaced } else { UploadState::Orphaned }
}

/// Returns the time at which the upload began that an app is working on, if there is one.
fn running_upload_start(world: &World) -> Option<Time> {
    let running = world.clients().filter(|(process, ..)| world.is_up(*process));
    let is_open_put = |op: &OpRecord| {
        op.outcome.is_none()
            && matches!(&*op.call, Call::Object(call) if call.act == object::OpKind::Put)
    };
    let began = running.flat_map(|(.., client)| client.ops()).filter(|(_, op)| is_open_put(op));
    let programs = world
        .programs()
        .filter(|(_, state, program)| *state == ProcState::Up && program.is_running());
    let of_programs = programs.filter_map(|(process, ..)| program_upload_start(world, process));
    began.map(|(_, op)| op.started).chain(of_programs).min()
}

/// Returns when a program's current upload began, judging by its latest publishes; none if it has completed
/// another publish since its last chunk.
fn program_upload_start(world: &World, app: ProcId) -> Option<Time> {
    let is_chunk =
        |subject: &str| matches!(SubjectKind::parse(subject), Some(SubjectKind::Chunk { .. }));
    let mut latest = world.latest_messages_of(app);
    let last = latest
        .find(|message| is_chunk(&message.subject) || message.outcome != PublishOutcome::Sent)?;
    let first = latest.take_while(|message| message.subject == last.subject).last().unwrap_or(last);
    is_chunk(&last.subject).then_some(first.published.at)
}
