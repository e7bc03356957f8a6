//! Object stores and their objects.

use crate::handlers::object::{bucket, change, list, transfer};

use super::{Arg, Command, Flag, Kind, Verb};

pub(super) const OBJECT: Command = Command {
    aliases: &["obj"],
    subs: &[ADD, EDIT, PUT, GET, DEL, INFO, LS, SEAL, WATCH, META, RENAME, LINK],
    ..Command::new(
        "object",
        "Work with object stores",
        &[
            "The bucket NAME is the stream OBJ_NAME. An object consists of chunks, and a final message",
            "that describes them.",
        ],
    )
};

const BUCKET: Arg = Arg::new("bucket", Kind::Store, "The bucket");
const OBJECT_NAME: Arg = Arg::new("file", Kind::Object, "The object");
const FORCE: Flag = Flag::new("force", Kind::Switch, "Do not ask for confirmation").short('f');
const PROGRESS: Flag =
    Flag::new("progress", Kind::Negatable, "Ignored: the page shows the progress").default("true");

const DESCRIPTION: Flag = Flag::new("description", Kind::Text, "A description");
const HEADER: Flag = Flag::new("header", Kind::Header, "A header, as name:value").short('H').many();
/// The note on commands that Go's client can do but the real CLI cannot.
const GO_ONLY_HELP: &str =
    "The real CLI has no such command. It does the same as this Go client call:";

/// The flags of `add` and `edit`.
const CONFIG: &[Flag] = &[
    Flag::new("ttl", Kind::Duration, "How long objects are kept"),
    Flag::new("replicas", Kind::Number, "The number of replicas").default("1"),
    Flag::new("max-bucket-size", Kind::Bytes, "The maximum size; -1: no limit"),
    Flag::new("description", Kind::Text, "A description"),
    Flag::new("tags", Kind::Text, "Place it on servers with this tag").many(),
    Flag::new("cluster", Kind::Text, "Place it in this cluster"),
    Flag::new("metadata", Kind::Pair, "Your own metadata, as name=value").many(),
    Flag::new("compress", Kind::Negatable, "Compress its file"),
];

const ADD: Command = Command {
    handler: Some(bucket::add),
    args: &[Arg::required("bucket", Kind::Text, "The bucket")],
    flags: &[
        CONFIG,
        &[Flag::new("storage", Kind::OneOf(&["file", "f", "memory", "m"]), "Where it is kept")],
    ],
    ..Command::new("add", "Create an object store", &[])
};

const EDIT: Command = Command {
    handler: Some(bucket::edit),
    args: &[Arg { required: true, ..BUCKET }],
    flags: &[CONFIG],
    ..Command::new("edit", "Change the configuration of an object store", &[])
};

const OBJECT_METADATA: Flag =
    Flag::new("metadata", Kind::Pair, "Metadata, as name=value (the real CLI has no such flag)")
        .many();

const PUT: Command = Command {
    verb: Verb::ObjectPut,
    handler: Some(transfer::put),
    args: &[
        Arg { required: true, ..BUCKET },
        Arg::new(
            "file",
            Kind::File,
            "The name of a file. If the console does not have the file, it asks for it",
        ),
    ],
    flags: &[&[
        Flag::new("name", Kind::Text, "The name of the object, if it is not the file's"),
        DESCRIPTION,
        HEADER,
        Flag::new("chunk-size", Kind::Bytes, "The size of its chunks").default("128KiB"),
        PROGRESS,
        FORCE,
        Flag::new("text", Kind::Text, "Use this text as content"),
        Flag::new(
            "size",
            Kind::Bytes,
            "This many random bytes, not a file (the real CLI has no such flag)",
        ),
        Flag::new("seed", Kind::Number, "Choose different random bytes").default("0"),
        OBJECT_METADATA,
    ]],
    ..Command::new(
        "put",
        "Put an object",
        &[
            "The real CLI reads a file or its standard input. Here, drop the file on the console, or",
            "give the content with --text, or its size with --size.",
        ],
    )
};

const GET: Command = Command {
    handler: Some(transfer::get),
    args: &[Arg { required: true, ..BUCKET }, Arg { required: true, ..OBJECT_NAME }],
    flags: &[&[
        Flag::new("output", Kind::Text, "The name of the file").short('O'),
        PROGRESS,
        FORCE,
    ]],
    ..Command::new(
        "get",
        "Get an object and check its digest",
        &["The real CLI writes a file. Here, you can download it from the page."],
    )
};

const DEL: Command = Command {
    aliases: &["rm"],
    handler: Some(transfer::del),
    args: &[Arg { required: true, ..BUCKET }, OBJECT_NAME],
    flags: &[&[FORCE]],
    ..Command::new("del", "Delete an object, or a whole bucket", &[])
};

const INFO: Command = Command {
    aliases: &["show", "i"],
    handler: Some(list::info),
    args: &[BUCKET, OBJECT_NAME],
    ..Command::new("info", "Show a bucket or an object", &[])
};

const LS: Command = Command {
    handler: Some(list::ls),
    args: &[BUCKET],
    flags: &[&[Flag::new("names", Kind::Switch, "Names only").short('n')]],
    ..Command::new("ls", "List the buckets, or the objects of one", &[])
};

const SEAL: Command = Command {
    handler: Some(bucket::seal),
    args: &[Arg { required: true, ..BUCKET }],
    flags: &[&[FORCE]],
    ..Command::new("seal", "Make a bucket read-only, forever", &[])
};

const WATCH: Command = Command {
    handler: Some(list::watch),
    args: &[Arg { required: true, ..BUCKET }],
    ..Command::new("watch", "Show all objects, then every change", &[])
};

const META: Command = Command {
    handler: Some(change::meta),
    args: &[Arg { required: true, ..BUCKET }, Arg { required: true, ..OBJECT_NAME }],
    flags: &[&[DESCRIPTION, HEADER, OBJECT_METADATA]],
    ..Command::new(
        "meta",
        "Change an object's description, headers and metadata",
        &[GO_ONLY_HELP, "store.UpdateMeta(…). It replaces all of them; the chunks stay."],
    )
};

const RENAME: Command = Command {
    handler: Some(change::rename),
    args: &[
        Arg { required: true, ..BUCKET },
        Arg { required: true, ..OBJECT_NAME },
        Arg::required("name", Kind::Text, "Its new name"),
    ],
    ..Command::new(
        "rename",
        "Rename an object",
        &[
            GO_ONLY_HELP,
            "store.UpdateMeta(…) with another name. Links to the old name stop working.",
        ],
    )
};

const LINK: Command = Command {
    handler: Some(change::link),
    args: &[
        Arg { required: true, ..BUCKET },
        Arg::required("name", Kind::Text, "The name of the link"),
        Arg::required("to", Kind::Store, "The bucket it points to"),
        Arg::new("object", Kind::Text, "The object it points to. Without it, the whole bucket"),
    ],
    ..Command::new(
        "link",
        "Create a link to another object or bucket",
        &[GO_ONLY_HELP, "store.AddLink(…) or store.AddBucketLink(…)."],
    )
};
