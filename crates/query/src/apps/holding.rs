//! The data that an application holds: a worker's tasks, a watcher's values, or the chunks of an object that
//! a client puts or gets.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use windtunnel_engine::client::app_config::Job;
use windtunnel_engine::client::kv::Operation;
use windtunnel_engine::client::object::{self, ObjectError, ObjectResult};
use windtunnel_engine::client::{
    Activity, Behaviour, Call, CallOutcome, Client, OpId, OpRecord, Task,
};
use windtunnel_engine::kernel::{ProcId, Time};
use windtunnel_engine::world::World;
use windtunnel_engine::world::bucket::{ObjectStore, SubjectKind};
use windtunnel_text::escaped;

use crate::stores::bucket::chunk_sequences;

/// The number of characters that are read of a value.
const MAX_VALUE_CHARS: usize = 40;
/// The number of an application's latest calls among which a running transfer or watch is searched.
const MAX_CALLS_SEARCHED: usize = 12;

/// The data that an application holds.
pub enum Holding {
    /// The messages of a worker, the one that it works on first.
    Tasks {
        /// The messages that it holds; after a crash, those that it held then.
        tasks: Vec<Arc<Task>>,
        /// The start and the end of that work.
        work: Option<Range<Time>>,
    },
    /// The values of a watcher, by key.
    Values {
        /// The keys that it watches, with wildcards: `db.*`. Several filters are joined by commas.
        pattern: String,
        /// The latest value that it has received for each key. Deleted keys are left out.
        values: BTreeMap<String, String>,
    },
    /// The object that its latest call puts or gets.
    Object(ObjectTransfer),
}

/// The put or get of an object.
pub struct ObjectTransfer {
    /// The object's name in its store.
    pub name: String,
    /// The id of the upload; empty while it is not known.
    pub nuid: String,
    /// The size of the object in bytes.
    pub size: u64,
    /// For each chunk, whether the application has it, or the ack for it.
    pub chunks: Vec<bool>,
    /// The call's progress, or its outcome.
    pub progress: TransferProgress,
}

/// The progress of a transfer.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum TransferProgress {
    /// A put has no outcome yet.
    Sending,
    /// A put has stored the object.
    Sent,
    /// A put has failed, possibly after some chunks were stored.
    NotSent,
    /// This many bytes have arrived.
    Receiving(u64),
    /// A get has received the whole object, intact.
    DigestMatches,
    /// A get has ended with bytes that do not have the object's digest.
    DigestDiffers,
    /// A get has failed for another reason than the digest.
    NotReceived,
}

impl Holding {
    /// Returns the data that an application holds; `None` if it is no worker or watcher, and transfers no
    /// object.
    pub fn from_app(world: &World, app: ProcId) -> Option<Self> {
        let client = world.client(app)?;
        let Some(running) = client.app() else {
            let calls =
                client.ops().rev().filter(|(_, op)| op.part_of.is_none()).take(MAX_CALLS_SEARCHED);
            return calls.enumerate().find_map(|(later_calls, (id, op))| {
                // A watch goes on beside later calls, but a transfer is over.
                let is_over = later_calls > 0 && op.outcome.is_some();
                if is_over { None } else { Self::for_call(world, app, id, op) }
            });
        };
        match &**running.behaviour() {
            Behaviour::Worker(_) => Some(match client.activity()? {
                Activity::Crashed { tasks } => Self::Tasks { tasks, work: None },
                Activity::Working { since, until, .. } => {
                    Self::Tasks { tasks: running.held_tasks(), work: Some(since..until) }
                }
                _ => Self::Tasks { tasks: running.held_tasks(), work: None },
            }),
            Behaviour::Kv(settings) if settings.job == Job::Config => Some(Self::Values {
                pattern: settings.key.clone(),
                values: running.kv_data()?.values.clone(),
            }),
            _ => None,
        }
    }

    fn for_call(world: &World, app: ProcId, id: OpId, op: &OpRecord) -> Option<Self> {
        let client = world.client(app)?;
        match &*op.call {
            Call::Kv(watch) if watch.runs_until_cancelled() && op.outcome.is_none() => {
                let pattern =
                    if watch.keys.is_empty() { ">".to_owned() } else { watch.keys.join(", ") };
                let values = watched_values(reader(client, id).unwrap_or(op));
                Some(Self::Values { pattern, values })
            }
            Call::Object(put) if put.act == object::OpKind::Put => {
                Some(Self::Object(upload(client, id, op, put)))
            }
            Call::Object(get) if get.act == object::OpKind::Get => {
                Some(Self::Object(download(world, app, reader(client, id), op, get)))
            }
            _ => None,
        }
    }
}

/// Returns the latest step of a call that reads a stream in order.
fn reader(client: &Client, call: OpId) -> Option<&OpRecord> {
    steps(client, call).find(|op| matches!(&*op.call, Call::Ordered { .. }))
}

/// Returns the steps of a call, the latest first.
fn steps(client: &Client, call: OpId) -> impl Iterator<Item = &OpRecord> {
    let later = client.ops().rev().take_while(move |(id, _)| *id != call);
    later.map(|(_, op)| op).filter(move |op| op.part_of == Some(call))
}

/// Returns the last value of each key among the messages that a watch has kept.
fn watched_values(watch: &OpRecord) -> BTreeMap<String, String> {
    let mut values = BTreeMap::new();
    for (_, message) in &watch.received {
        let Some(SubjectKind::Key { key, .. }) = SubjectKind::parse(&message.subject) else {
            continue;
        };
        match Operation::read(message.header("KV-Operation"), message.header("Nats-Marker-Reason"))
        {
            Operation::Put => {
                values.insert(key.to_owned(), escaped(&message.payload, MAX_VALUE_CHARS))
            }
            Operation::Delete | Operation::Purge => values.remove(key),
        };
    }
    values
}

fn upload(client: &Client, id: OpId, op: &OpRecord, put: &object::Op) -> ObjectTransfer {
    let size = put.content.as_ref().map_or(0, object::Content::size);
    let chunks = size.div_ceil(u64::from(put.chunk_size().max(1)));
    let upload_id = |step: &OpRecord| match &*step.call {
        Call::Upload(upload) => upload.subject.rsplit('.').next().map(str::to_owned),
        _ => None,
    };
    let (nuid, progress) = match op.outcome.as_deref() {
        Some(CallOutcome::Object(Ok(ObjectResult::Stored(info)))) => {
            (Some(info.nuid.clone()), TransferProgress::Sent)
        }
        Some(_) => (steps(client, id).find_map(upload_id), TransferProgress::NotSent),
        None => (steps(client, id).find_map(upload_id), TransferProgress::Sending),
    };
    let mut chunks = all_chunks(chunks);
    if progress != TransferProgress::Sent {
        let upload = steps(client, id).find(|step| matches!(*step.call, Call::Upload(_)));
        let acks = upload.map(OpRecord::upload_acks).unwrap_or_default();
        for (index, is_there) in chunks.iter_mut().enumerate() {
            *is_there = acks.get(index) == Some(&true);
        }
    }
    ObjectTransfer {
        name: put.name.clone(),
        nuid: nuid.unwrap_or_default(),
        size,
        chunks,
        progress,
    }
}

fn download(
    world: &World,
    app: ProcId,
    reader: Option<&OpRecord>,
    op: &OpRecord,
    get: &object::Op,
) -> ObjectTransfer {
    let name = get.name.clone();
    let progress = match op.outcome.as_deref() {
        Some(CallOutcome::Object(Ok(ObjectResult::Downloaded(got)))) => {
            let object::ObjectInfo { nuid, size, chunks, .. } = &got.info;
            let progress = TransferProgress::DigestMatches;
            let chunks = all_chunks(*chunks);
            return ObjectTransfer { name, nuid: nuid.clone(), size: *size, chunks, progress };
        }
        Some(CallOutcome::Object(Err(ObjectError::DigestMismatch { .. }))) => {
            TransferProgress::DigestDiffers
        }
        Some(_) => TransferProgress::NotReceived,
        None => TransferProgress::Receiving(reader.map_or(0, |reader| reader.received_bytes)),
    };
    let mut transfer =
        ObjectTransfer { name, nuid: String::new(), size: 0, chunks: Vec::new(), progress };
    let stream =
        world.cluster_of(app).and_then(|at| world.stream(at, &format!("OBJ_{}", get.bucket)));
    let Some((view, best)) = stream.as_ref().and_then(|view| Some((view, view.best()?))) else {
        return transfer;
    };
    // The object may have been replaced since.
    let mut objects = ObjectStore::from_stream(best.stream).objects.into_iter();
    if let Some(object) = objects.find(|it| it.name == get.name && it.meta.at <= op.started) {
        let mut received = reader.map_or(0, |reader| reader.received_total);
        for chunk in chunk_sequences(world, view, &object) {
            let has_it = chunk.is_some() && received > 0;
            received -= u64::from(has_it);
            transfer.chunks.push(has_it);
        }
        transfer.size = object.info.size;
        transfer.nuid = object.info.nuid;
    }
    transfer
}

/// Returns `count` flags that mark chunks as present. They are capped, because a meta message can claim any
/// number.
fn all_chunks(count: u64) -> Vec<bool> {
    const MAX_CHUNKS: u64 = 100_000;
    vec![true; count.min(MAX_CHUNKS) as usize]
}
