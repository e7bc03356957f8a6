//! Files and object stores: the store and the client for an upload, the progress of transfers, the objects
//! that can be downloaded, and the files that a shared session lacks.

use bytes::Bytes;
use windtunnel_engine::client::object::{
    Content, File, MAX_SIZE, ObjectInfo, ObjectResult, Op, OpKind, name,
};
use windtunnel_engine::client::{Call, CallOutcome, Dialect, OpId};
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::nats::api::StreamConfig;
use windtunnel_engine::world::{ClusterId, Input, Role, World};

use crate::Entity;
use crate::format::size;

/// The uploads and downloads of the selected object store.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FilePanel {
    /// The store's name, without `OBJ_`.
    pub bucket: String,
    /// True if the store is sealed.
    pub sealed: bool,
    /// The application that uploads and downloads here; none if there is none.
    pub client: Option<FileClient>,
    /// The uploads and downloads under way.
    pub transfers: Vec<FileTransfer>,
    /// The objects that can be downloaded.
    pub objects: Vec<ListedObject>,
}

/// The application through which the page uploads and downloads.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FileClient {
    /// Its ID in the simulation.
    pub process: ProcId,
    /// Its name, as inputs give it.
    pub name: String,
}

/// An object that is neither deleted nor a link.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListedObject {
    /// Its name in the store.
    pub name: String,
    /// Its size, according to its meta message.
    pub bytes: u64,
    /// The same size, formatted with a unit.
    pub size: String,
}

/// An upload to an object store, or a download.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FileTransfer {
    /// The client's operation that does the transfer.
    pub op: OpId,
    /// A description: "Uploading photo.png".
    pub what: String,
    /// The number of messages acknowledged or received so far.
    pub done: u64,
    /// The number of messages in all.
    pub all: u64,
}

/// Returns the panel of the selected store, if one is selected.
pub fn panel(world: &World, selection: Option<&Entity>) -> Option<FilePanel> {
    let Entity::Stream { cluster, name } = selection? else { return None };
    let bucket = name::bucket_of(name)?;
    let view = world.stream(*cluster, name)?;
    let store = view.best()?.stream.store();
    let client = client_of(world, *cluster);
    let meta_subjects = name::metas(bucket);
    let object = |subject: &str| {
        let meta = store.last_of(subject)?;
        let info = ObjectInfo::read(&meta.payload, Dialect::Python).ok()?;
        let is_downloadable = !info.deleted && info.link().is_none();
        is_downloadable.then(|| ListedObject {
            name: info.name,
            bytes: info.size,
            size: size(info.size),
        })
    };
    let transfers = |process: ProcId| {
        let open = world.client(process)?.ops().filter(|(_, record)| record.outcome.is_none());
        let in_this_store = open.filter(|(_, record)| match &*record.call {
            Call::Object(op) => op.bucket == bucket,
            _ => false,
        });
        Some(in_this_store.filter_map(|(op, _)| transfer(world, process, op)).collect())
    };
    Some(FilePanel {
        sealed: view.config().is_some_and(|config| config.sealed),
        transfers: client.as_ref().and_then(|client| transfers(client.process)).unwrap_or_default(),
        objects: store
            .subjects(&meta_subjects)
            .filter_map(|(subject, _)| object(subject))
            .collect(),
        bucket: bucket.to_owned(),
        client,
    })
}

/// Returns the client for uploads and downloads: the console's if it exists, else any other in that cluster.
pub fn client_of(world: &World, cluster: ClusterId) -> Option<FileClient> {
    let name = &world.topology().cluster(cluster)?.name;
    let usable = world.topology().clients.iter().filter(|spec| {
        spec.cluster == *name
            && spec.role != Role::Wire
            && world.process(&spec.name).and_then(|process| world.client(process)).is_some()
    });
    // The console if there is one, otherwise the first app.
    let spec = usable.min_by_key(|spec| spec.role != Role::Console)?;
    Some(FileClient { process: world.process(&spec.name)?, name: spec.name.clone() })
}

/// Returns the progress of an upload or a download; none for other operations.
pub fn transfer(world: &World, process: ProcId, op: OpId) -> Option<FileTransfer> {
    let client = world.client(process)?;
    let Call::Object(call) = &*client.op(op)?.call else { return None };
    let mut parts = client.ops().filter(|(_, part)| part.part_of == Some(op));
    let (verb, progress) = match call.act {
        OpKind::Put => ("Uploading", parts.find_map(|(_, part)| part.upload_progress())),
        OpKind::Get => ("Downloading", parts.find_map(|(_, part)| part.read_progress())),
        _ => return None,
    };
    let (done, all) = progress.unwrap_or((0, 1));
    Some(FileTransfer { op, what: format!("{verb} {}", call.name), done, all })
}

/// Returns whether a file can be dropped on a stream: it is an object store, it is not sealed, and there is a
/// client for the upload.
pub fn takes_files(world: &World, cluster: ClusterId, config: &StreamConfig) -> bool {
    name::bucket_of(&config.name).is_some() && !config.sealed && client_of(world, cluster).is_some()
}

/// Returns the input that uploads a file, in chunks as nats-py does.
pub fn put(client: &str, bucket: &str, content: Content, file: &str) -> Input {
    let op = Op::put(bucket, file, content);
    Input::Call { client: client.to_owned(), call: Call::Object(Box::new(op)) }
}

/// Returns the input that downloads an object.
pub fn get(client: &str, bucket: &str, object: &str) -> Input {
    let op = Op::object(OpKind::Get, bucket, object);
    Input::Call { client: client.to_owned(), call: Call::Object(Box::new(op)) }
}

/// An object's name and its chunks, or the reason why there are none.
pub type DownloadChunks = Result<(String, Vec<Bytes>), String>;

/// Returns the result of a download; none while it is under way.
pub fn download(world: &World, process: ProcId, op: OpId) -> Option<DownloadChunks> {
    let record = world.client(process)?.op(op)?;
    Some(match record.outcome.as_deref()? {
        CallOutcome::Object(Ok(ObjectResult::Downloaded(got))) => {
            Ok((got.info.name.clone(), got.chunks.clone()))
        }
        CallOutcome::Object(Err(why)) => Err(why.to_string()),
        _ => Err("no answer".to_owned()),
    })
}

/// The number of bytes that are copied at a time when a file leaves the page's memory: a few milliseconds'
/// worth.
const MAX_PORTION_BYTES: usize = 2 << 20;

/// Divides the pieces of a file into portions that are small enough to be copied at once. (A piece is a
/// message of a stream, so it has at most one mebibyte.)
pub fn portions(pieces: &[Bytes]) -> Vec<&[Bytes]> {
    let mut portions = Vec::new();
    let mut from = 0;
    let mut bytes = 0;
    for (n, piece) in pieces.iter().enumerate() {
        if n > from && bytes + piece.len() > MAX_PORTION_BYTES {
            portions.push(&pieces[from..n]);
            (from, bytes) = (n, 0);
        }
        bytes += piece.len();
    }
    portions.push(&pieces[from..]);
    portions
}

/// Returns the reason why a file of this name and size is too large, if it is.
pub fn size_error(file: &str, bytes: u64) -> Option<String> {
    if bytes <= MAX_SIZE {
        return None;
    }
    let actual = size(bytes);
    let limit = size(MAX_SIZE);
    Some(format!(
        "{file} is too large ({actual}). The limit is {limit}, because files are kept in memory."
    ))
}

/// Returns a notice about files that a shared session contains by name only.
pub fn describe_missing<'a>(inputs: impl Iterator<Item = &'a Input>) -> Option<String> {
    let files = inputs.filter_map(|input| match input {
        Input::Call { call: Call::Object(op), .. } => op.content.as_ref()?.missing(),
        _ => None,
    });
    let descriptions: Vec<String> = files.map(describe_file).collect();
    if descriptions.is_empty() {
        return None;
    }
    Some(format!(
        "The content of {} was left out of this run, so random bytes take its place.",
        descriptions.join(" and ")
    ))
}

fn describe_file(file: &File) -> String {
    let File { name, size: bytes, digest, .. } = file;
    format!("{name} ({}, {digest})", size(*bytes))
}

#[cfg(test)]
mod tests {
    use windtunnel_engine::kernel::Span;
    use windtunnel_testing::worlds;

    use super::*;

    #[test]
    fn a_file_goes_into_the_store_that_is_selected_and_comes_out_again() {
        let mut world = World::new(worlds::object_store()).expect("a valid world");
        assert!(world.run_idle(Span::secs(60)));
        let store = Entity::Stream { cluster: ClusterId(0), name: "OBJ_assets".into() };
        let before = panel(&world, Some(&store)).expect("a store");
        assert_eq!(before.bucket, "assets");
        assert!(panel(&world, None).is_none());
        let FileClient { process, name: client } = before.client.expect("a client");
        let content = Content::file("photo.png", vec![9u8; 400_000]);
        world.try_apply_input(&put(&client, "assets", content, "photo.png")).expect("a good input");
        let mut seen = Vec::new();
        while world.open_ops() > 0 && world.step() {
            let now = panel(&world, Some(&store)).expect("a store");
            seen.extend(now.transfers.first().map(|it| (it.done, it.all)));
        }
        seen.dedup();
        assert!(seen.ends_with(&[(1, 4), (2, 4), (3, 4)]) || seen.contains(&(3, 4)), "{seen:?}");
        let after = panel(&world, Some(&store)).expect("a store");
        assert!(after.transfers.is_empty());
        assert!(after.objects.contains(&ListedObject {
            name: "photo.png".to_owned(),
            bytes: 400_000,
            size: size(400_000)
        }));
        let op = world.client(process).expect("a client").next_op();
        world.try_apply_input(&get(&client, "assets", "photo.png")).expect("a good input");
        assert!(download(&world, process, op).is_none());
        let mut seen = Vec::new();
        while world.open_ops() > 0 && world.step() {
            let now = panel(&world, Some(&store)).expect("a store");
            seen.extend(now.transfers.first().map(|it| (it.what.clone(), it.done, it.all)));
        }
        seen.dedup();
        let progress = |done, all| ("Downloading photo.png".to_owned(), done, all);
        assert_eq!(seen, [progress(0, 1), progress(1, 4), progress(2, 4), progress(3, 4)]);
        let (name, chunks) = download(&world, process, op).expect("an outcome").expect("an object");
        assert_eq!((name.as_str(), chunks.concat()), ("photo.png", vec![9u8; 400_000]));
    }

    #[test]
    fn portions_are_small_and_keep_every_byte_in_order() {
        for (piece, count) in [(128 << 10, 512), (1 << 20, 64), (1, 3), (700_000, 90), (0, 0)] {
            let pieces: Vec<Bytes> = (0..count).map(|n| vec![n as u8; piece].into()).collect();
            let portions = portions(&pieces);
            assert_eq!(portions.concat(), pieces);
            let bytes = |portion: &[Bytes]| portion.iter().map(Bytes::len).sum::<usize>();
            assert!(portions.iter().all(|portion| bytes(portion) <= MAX_PORTION_BYTES), "{piece}");
            assert!(portions.len() <= 1 + 2 * count * piece / MAX_PORTION_BYTES, "{piece}");
        }
    }

    #[test]
    fn a_file_over_the_size_limit_is_refused_with_a_reason() {
        assert_eq!(size_error("a", MAX_SIZE), None);
        assert!(
            size_error("a.iso", MAX_SIZE + 1)
                .is_some_and(|message| message.contains("a.iso is too large (64"))
        );
    }

    #[test]
    fn a_shared_session_names_the_files_that_it_lacks() {
        let here = put("cli", "b", Content::file("a.txt", "hello"), "a.txt");
        assert_eq!(describe_missing([&here].into_iter()), None);
        let text = serde_json::to_string(&here).unwrap();
        let there: Input = serde_json::from_str(&text).expect("readable");
        let message = describe_missing([&there].into_iter()).expect("told");
        assert!(message.contains("a.txt (5 B, SHA-256=LPJNul"), "{message}");
    }
}
