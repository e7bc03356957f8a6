//! An object store: objects with the chunks they consist of, and chunks that no object owns.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::client::Dialect;
use crate::client::object::ObjectInfo;
use crate::jetstream::store::StoredMessage;
use crate::jetstream::stream::Stream;

use super::{MAX_LISTED_SUBJECTS, SubjectKind, last_messages};

/// A store at one moment.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ObjectStore {
    /// Its objects, by name; deleted ones as well.
    pub objects: Vec<Object>,
    /// Chunks that belong to no object, by upload, oldest first.
    pub orphans: Vec<Upload>,
    /// The number of objects that are not in `objects`, because others have changed more recently.
    pub left_out: u64,
}

/// An object: its meta message, and the chunks that exist.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Object {
    /// Unique in its store. The meta subject has it in base64.
    pub name: String,
    /// The meta message.
    pub meta: Arc<StoredMessage>,
    /// The content of the meta message; empty if it cannot be read.
    pub info: ObjectInfo,
    /// The sequences of its existing chunks, in order.
    pub chunks: Vec<u64>,
}

/// Chunks of one upload that belong to no object.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Upload {
    /// The ID of the upload, which is the last token of its chunks' subject.
    pub nuid: String,
    /// The sequences of its chunks, in order.
    pub chunks: Vec<u64>,
    /// Their size in bytes.
    pub bytes: u64,
}

impl Object {
    /// Returns whether chunks are missing, so that it cannot be read.
    pub fn is_broken(&self) -> bool {
        let info = &self.info;
        !info.deleted && info.link().is_none() && info.chunks != self.chunks.len() as u64
    }
}

impl ObjectStore {
    /// Reads the latest objects and orphans of a store, each with all its chunks.
    pub fn from_stream(stream: &Stream) -> Self {
        Self::read(stream, MAX_LISTED_SUBJECTS)
    }

    /// Reads all of a store, for counts. This takes too long for each picture.
    pub fn whole(stream: &Stream) -> Self {
        Self::read(stream, usize::MAX)
    }

    fn read(stream: &Stream, max_subjects: usize) -> Self {
        let mut store = Self::default();
        // The last chunk of each upload, with its rank among the subjects.
        let mut uploads: BTreeMap<&str, (usize, &StoredMessage)> = BTreeMap::new();
        for (rank, message) in last_messages(stream).into_iter().enumerate() {
            match SubjectKind::parse(&message.subject) {
                Some(SubjectKind::Meta { .. }) if rank >= max_subjects => store.left_out += 1,
                Some(SubjectKind::Meta { object, .. }) => store.objects.push(Object {
                    name: object,
                    meta: Arc::clone(message),
                    info: ObjectInfo::read(&message.payload, Dialect::Python).unwrap_or_default(),
                    chunks: Vec::new(),
                }),
                Some(SubjectKind::Chunk { nuid, .. }) => _ = uploads.insert(nuid, (rank, message)),
                _ => {}
            }
        }
        let read_upload = |nuid: &str, last: &StoredMessage| {
            let mut upload = Upload { nuid: nuid.to_owned(), chunks: Vec::new(), bytes: 0 };
            for chunk in stream.store().iter_back_of(&last.subject) {
                upload.chunks.push(chunk.seq);
                upload.bytes += chunk.payload.len() as u64;
            }
            upload.chunks.reverse();
            upload
        };
        // A deleted object keeps the id of its upload, whose chunks are to be removed.
        for object in store.objects.iter_mut().filter(|object| !object.info.deleted) {
            if let Some((_, last)) = uploads.remove(object.info.nuid.as_str()) {
                object.chunks = read_upload(&object.info.nuid, last).chunks;
            }
        }
        // A meta message follows its chunks, so only older chunks can belong to an object that is left out.
        for (nuid, (rank, last)) in uploads {
            if rank < max_subjects {
                store.orphans.push(read_upload(nuid, last));
            }
        }
        store.orphans.sort_by_key(|upload| upload.chunks.first().copied());
        store.objects.sort_by(|a, b| a.name.cmp(&b.name));
        store
    }

    /// Returns the number of objects that can be listed.
    pub fn live(&self) -> usize {
        self.objects.iter().filter(|object| !object.info.deleted).count()
    }
}
