//! Key-value buckets: make, change, read, write, watch, tidy up.

use windtunnel_settings::{bucket as settings, parts, stream};

use crate::handlers::kv::{bucket, key, read};

use super::{Arg, ArgumentKind, Command, FORCE, Flag, Verb};

pub(super) const KV: Command = Command::new("kv", "Work with key-value buckets")
    .more(&[
        "The bucket NAME is the stream KV_NAME, a key is a subject, and a revision is a sequence.",
        "Each command sends the same messages as the real CLI.",
    ])
    .subs(&[
        ADD, EDIT, PUT, GET, CREATE, UPDATE, DEL, PURGE, HISTORY, REVERT, INFO, WATCH, LS, COMPACT,
    ]);

const BUCKET: Arg = Arg::required("bucket", ArgumentKind::Bucket, "The bucket");
const OPTIONAL_BUCKET: Arg = Arg::new("bucket", ArgumentKind::Bucket, "The bucket");
const KEY: Arg = Arg::required("key", ArgumentKind::Key, "The key");
const VALUE: Arg = Arg::new("value", ArgumentKind::Text, "The value");
const TTL: Flag = Flag::new("ttl", ArgumentKind::Duration, "How long the value lives");

/// The flags of `add` and `edit`.
const CONFIG: &[Flag] = &[
    Flag::of(&settings::HISTORY),
    Flag::of(&settings::TTL),
    Flag::of(&settings::MARKER_TTL),
    Flag::of(&settings::REPLICAS),
    Flag::of(&settings::MAX_VALUE_SIZE),
    Flag::of(&settings::MAX_BYTES),
    Flag::of(&settings::DESCRIPTION),
    Flag::of(&parts::TAGS),
    Flag::of(&parts::CLUSTER),
    Flag::of(&settings::COMPRESSION),
    Flag::of(&settings::METADATA),
    Flag::of(&settings::REPUBLISH_SOURCE),
    Flag::of(&parts::REPUBLISH_DESTINATION),
    Flag::of(&parts::REPUBLISH_HEADERS),
];

const ADD: Command = Command::new("add", "Create a bucket")
    .aliases(&["new"])
    .handler(bucket::add)
    .args(&[BUCKET])
    .flag_groups(&[
        CONFIG,
        &[
            Flag::of(&settings::STORAGE),
            Flag::of(&settings::MIRROR),
            Flag::from_table(settings::MIRROR_DOMAIN),
            Flag::of(&settings::SOURCES),
        ],
    ]);

const EDIT: Command = Command::new("edit", "Change the configuration of a bucket")
    .handler(bucket::edit)
    .args(&[BUCKET])
    .flag_groups(&[CONFIG, &[Flag::of(&settings::SOURCES), Flag::from_table(stream::NO_MIRROR)]]);

const PUT: Command = Command::new("put", "Set a key to a value")
    .verb(Verb::KvPut)
    .handler(key::put)
    .args(&[BUCKET, KEY, VALUE]);

const GET: Command = Command::new("get", "Show the value of a key")
    .verb(Verb::KvGet)
    .handler(read::get)
    .args(&[BUCKET, KEY])
    .flag_groups(&[&[
        Flag::new("revision", ArgumentKind::Number, "The value it had at this revision"),
        Flag::new("raw", ArgumentKind::Switch, "Print the value and nothing else"),
    ]]);

const CREATE: Command = Command::new("create", "Set a key only if it has no value yet")
    .verb(Verb::KvPut)
    .handler(key::create)
    .args(&[BUCKET, KEY, VALUE])
    .flag_groups(&[&[TTL]]);

const UPDATE: Command =
    Command::new("update", "Set a key to a value if it has not changed since a revision")
        .handler(key::update)
        .args(&[
            BUCKET,
            KEY,
            Arg::required("value", ArgumentKind::Text, "The value"),
            Arg::required(
                "revision",
                ArgumentKind::Number,
                "The revision that the key must currently have",
            ),
        ]);

const DEL: Command = Command::new("del", "Delete a key, or a bucket")
    .more(&["A deleted key keeps its history; see purge."])
    .aliases(&["rm"])
    .handler(key::del)
    .args(&[
        BUCKET,
        Arg::new("key", ArgumentKind::Key, "The key. Without it, the whole bucket is deleted"),
    ])
    .flag_groups(&[&[FORCE]]);

const PURGE: Command = Command::new("purge", "Delete a key and its history")
    .handler(key::purge)
    .args(&[BUCKET, KEY])
    .flag_groups(&[&[FORCE, TTL]]);

const HISTORY: Command = Command::new("history", "Show all stored values of a key")
    .handler(read::history)
    .args(&[BUCKET, KEY]);

const REVERT: Command = Command::new("revert", "Set a key to an earlier value")
    .handler(key::revert)
    .args(&[
        BUCKET,
        KEY,
        Arg::required("revision", ArgumentKind::Number, "The revision to go back to"),
    ])
    .flag_groups(&[&[FORCE]]);

const INFO: Command = Command::new("info", "Show a bucket's settings and state")
    .aliases(&["view", "status"])
    .handler(bucket::info)
    .args(&[OPTIONAL_BUCKET]);

const WATCH: Command = Command::new("watch", "Show the values of keys as they change")
    .handler(read::watch)
    .args(&[
        BUCKET,
        Arg::new("key", ArgumentKind::Key, "The key, or a pattern. Without it, all keys"),
    ])
    .flag_groups(&[&[
        Flag::new("history", ArgumentKind::Switch, "Start with all stored values"),
        Flag::new("deletes", ArgumentKind::Negatable, "Show deletions").default("true"),
        Flag::new("updates", ArgumentKind::Switch, "Show only new changes"),
        Flag::new("revision", ArgumentKind::Number, "Start at this revision"),
    ]]);

const LS: Command = Command::new("ls", "List the buckets, or the keys of one")
    .aliases(&["list"])
    .handler(bucket::ls)
    .args(&[
        OPTIONAL_BUCKET,
        Arg::new("key", ArgumentKind::Key, "The keys that match this pattern"),
    ])
    .flag_groups(&[&[
        Flag::new("names", ArgumentKind::Switch, "Print the names of the buckets only").short('n'),
        Flag::new("verbose", ArgumentKind::Switch, "Show details for each key").short('v'),
        Flag::new("display-value", ArgumentKind::Switch, "Show the values, too"),
    ]]);

const COMPACT: Command = Command::new("compact", "Remove the history of deleted keys")
    .more(&[
        "Delete markers newer than 30 minutes are kept, but the values before them are removed.",
    ])
    .handler(bucket::compact)
    .args(&[BUCKET])
    .flag_groups(&[&[FORCE]]);
