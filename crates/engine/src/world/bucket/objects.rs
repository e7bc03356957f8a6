//! An object store: objects with the chunks they consist of, and chunks that no object owns.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::client::Dialect;
use crate::client::object::ObjectInfo;
use crate::jetstream::store::StoredMessage;
use crate::jetstream::stream::Stream;

use super::{MAX_READ_MESSAGES, SubjectKind};

/// A store at one moment.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ObjectStore {
    /// Its objects, by name; deleted ones as well.
    pub objects: Vec<Object>,
    /// Chunks that belong to no object, by upload, oldest first.
    pub orphans: Vec<Upload>,
    /// The number of older messages that were not read.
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
    /// Reads an object store from its stream.
    pub fn from_stream(stream: &Stream) -> Self {
        let mut store = Self::default();
        let mut uploads: BTreeMap<String, Upload> = BTreeMap::new();
        let mut seen = 0;
        for message in stream.store().iter_back_from(u64::MAX).take(MAX_READ_MESSAGES) {
            seen += 1;
            match SubjectKind::parse(&message.subject) {
                Some(SubjectKind::Meta { object, .. }) => store.objects.push(Object {
                    name: object,
                    meta: Arc::clone(message),
                    info: ObjectInfo::read(&message.payload, Dialect::Python).unwrap_or_default(),
                    chunks: Vec::new(),
                }),
                Some(SubjectKind::Chunk { nuid, .. }) => {
                    let upload = uploads.entry(nuid.to_owned()).or_insert_with(|| Upload {
                        nuid: nuid.to_owned(),
                        chunks: Vec::new(),
                        bytes: 0,
                    });
                    upload.chunks.push(message.seq);
                    upload.bytes += message.payload.len() as u64;
                }
                _ => {}
            }
        }
        store.left_out = stream.store().len().saturating_sub(seen);
        for upload in uploads.values_mut() {
            upload.chunks.reverse();
        }
        for object in &mut store.objects {
            // A deleted object keeps the id of its upload, whose chunks are to be removed.
            let owned = if object.info.deleted { None } else { uploads.remove(&object.info.nuid) };
            if let Some(upload) = owned {
                object.chunks = upload.chunks;
            }
        }
        store.orphans = uploads.into_values().collect();
        store.orphans.sort_by_key(|upload| upload.chunks.first().copied());
        store.objects.sort_by(|a, b| a.name.cmp(&b.name));
        store
    }

    /// Returns the number of objects that can be listed.
    pub fn live(&self) -> usize {
        self.objects.iter().filter(|object| !object.info.deleted).count()
    }
}
