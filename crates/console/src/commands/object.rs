//! Object stores and their objects.

use windtunnel_settings::{parts, store};

use crate::handlers::object::{bucket, change, list, transfer};

use super::{Arg, ArgumentKind, Command, FORCE, Flag, Verb};

pub(super) const OBJECT: Command = Command::new("object", "Work with object stores")
    .more(&[
        "The bucket NAME is the stream OBJ_NAME. An object consists of chunks, and a final message",
        "that describes them.",
    ])
    .aliases(&["obj"])
    .subs(&[ADD, EDIT, PUT, GET, DEL, INFO, LS, SEAL, WATCH, META, RENAME, LINK]);

const BUCKET: Arg = Arg::required("bucket", ArgumentKind::Store, "The bucket");
const OPTIONAL_BUCKET: Arg = Arg { required: false, ..BUCKET };
const OBJECT_NAME: Arg = Arg::required("file", ArgumentKind::Object, "The object");
const OPTIONAL_NAME: Arg = Arg { required: false, ..OBJECT_NAME };
const PROGRESS: Flag =
    Flag::new("progress", ArgumentKind::Negatable, "Ignored: the page shows the progress")
        .default("true");

const DESCRIPTION: Flag = Flag::new("description", ArgumentKind::Text, "A description");
const HEADER: Flag =
    Flag::new("header", ArgumentKind::Header, "A header, as name:value").short('H').many();
/// The note on commands that Go's client can do but the real CLI cannot.
const GO_ONLY_HELP: &str =
    "The real CLI has no such command. It does the same as this Go client call:";

/// The flags of `add` and `edit`.
const CONFIG: &[Flag] = &[
    Flag::of(&store::TTL),
    Flag::of(&store::REPLICAS),
    Flag::of(&store::MAX_BYTES),
    Flag::of(&store::DESCRIPTION),
    Flag::of(&parts::TAGS),
    Flag::of(&parts::CLUSTER),
    Flag::of(&store::METADATA),
    Flag::of(&store::COMPRESSION),
];

const ADD: Command = Command::new("add", "Create an object store")
    .handler(bucket::add)
    .args(&[Arg::required("bucket", ArgumentKind::Text, "The bucket")])
    .flag_groups(&[CONFIG, &[Flag::of(&store::STORAGE)]]);

const EDIT: Command = Command::new("edit", "Change the configuration of an object store")
    .handler(bucket::edit)
    .args(&[BUCKET])
    .flag_groups(&[CONFIG]);

const OBJECT_METADATA: Flag = Flag::new(
    "metadata",
    ArgumentKind::Pair,
    "Metadata, as name=value (the real CLI has no such flag)",
)
.many();

const PUT: Command = Command::new("put", "Put an object")
    .more(&[
        "The real CLI reads a file or its standard input. Here, drop the file on the console, or",
        "give the content with --text, or its size with --size.",
    ])
    .verb(Verb::ObjectPut)
    .handler(transfer::put)
    .args(&[
        BUCKET,
        Arg::new(
            "file",
            ArgumentKind::File,
            "The name of a file. If the console does not have the file, it asks for it",
        ),
    ])
    .flag_groups(&[&[
        Flag::new("name", ArgumentKind::Text, "The name of the object, if it is not the file's"),
        DESCRIPTION,
        HEADER,
        Flag::new("chunk-size", ArgumentKind::Bytes, "The size of its chunks").default("128KiB"),
        PROGRESS,
        FORCE,
        Flag::new("text", ArgumentKind::Text, "Use this text as content"),
        Flag::new(
            "size",
            ArgumentKind::Bytes,
            "This many random bytes, not a file (the real CLI has no such flag)",
        ),
        Flag::new("seed", ArgumentKind::Number, "Choose different random bytes").default("0"),
        OBJECT_METADATA,
    ]]);

const GET: Command = Command::new("get", "Get an object and check its digest")
    .more(&["The real CLI writes a file. Here, you can download it from the page."])
    .handler(transfer::get)
    .args(&[BUCKET, OBJECT_NAME])
    .flag_groups(&[&[
        Flag::new("output", ArgumentKind::Text, "The name of the file").short('O'),
        PROGRESS,
        FORCE,
    ]]);

const DEL: Command = Command::new("del", "Delete an object, or a whole bucket")
    .aliases(&["rm"])
    .handler(transfer::del)
    .args(&[BUCKET, OPTIONAL_NAME])
    .flag_groups(&[&[FORCE]]);

const INFO: Command = Command::new("info", "Show a bucket or an object")
    .aliases(&["show", "i"])
    .handler(list::info)
    .args(&[OPTIONAL_BUCKET, OPTIONAL_NAME]);

const LS: Command = Command::new("ls", "List the buckets, or the objects of one")
    .handler(list::ls)
    .args(&[OPTIONAL_BUCKET])
    .flag_groups(&[&[Flag::new("names", ArgumentKind::Switch, "Names only").short('n')]]);

const SEAL: Command = Command::new("seal", "Make a bucket read-only, forever")
    .handler(bucket::seal)
    .args(&[BUCKET])
    .flag_groups(&[&[FORCE]]);

const WATCH: Command = Command::new("watch", "Show all objects, then every change")
    .handler(list::watch)
    .args(&[BUCKET]);

const META: Command = Command::new("meta", "Change an object's description, headers and metadata")
    .more(&[GO_ONLY_HELP, "store.UpdateMeta(…). It replaces all of them; the chunks stay."])
    .handler(change::meta)
    .args(&[BUCKET, OBJECT_NAME])
    .flag_groups(&[&[DESCRIPTION, HEADER, OBJECT_METADATA]]);

const RENAME: Command = Command::new("rename", "Rename an object")
    .more(&[
        GO_ONLY_HELP,
        "store.UpdateMeta(…) with another name. Links to the old name stop working.",
    ])
    .handler(change::rename)
    .args(&[BUCKET, OBJECT_NAME, Arg::required("name", ArgumentKind::Text, "Its new name")]);

const LINK: Command = Command::new("link", "Create a link to another object or bucket")
    .more(&[GO_ONLY_HELP, "store.AddLink(…) or store.AddBucketLink(…)."])
    .handler(change::link)
    .args(&[
        BUCKET,
        Arg::required("name", ArgumentKind::Text, "The name of the link"),
        Arg::required("to", ArgumentKind::Store, "The bucket it points to"),
        Arg::new(
            "object",
            ArgumentKind::Text,
            "The object it points to. Without it, the whole bucket",
        ),
    ]);
