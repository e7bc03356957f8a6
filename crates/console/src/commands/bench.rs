//! The load generator.

use crate::handlers::bench::js_publish::PublishMode;
use crate::handlers::bench::{core, js, js_publish};

use super::{Arg, Command, Flag, Kind};

pub(super) const BENCH: Command = Command::new("bench", "Measure the throughput")
    .more(&[
        "It runs in one client, and its times are simulated, so it measures the simulated network",
        "and servers, not your computer. You can watch every message, so there are far",
        "fewer messages than in the real CLI: 100 by default, and at most",
        "1,000.",
    ])
    .subs(&[PUB, SUB, JS]);

const SUBJECT: Arg = Arg::required("subject", Kind::Subject, "The subject to use");

/// The flags of all benchmarks.
const COMMON: &[Flag] = &[
    Flag::new("clients", Kind::Number, "Ignored: there is only one client here").default("1"),
    Flag::new("msgs", Kind::Number, "How many messages").default("100"),
    Flag::new("size", Kind::Bytes, "The size of each message").default("128"),
    Flag::new("progress", Kind::Negatable, "Show the progress").default("true"),
];

/// The flags of the benchmarks that publish.
const PUBLISH: &[Flag] = &[
    Flag::new("multisubject", Kind::Switch, "Use a different subject for each message"),
    Flag::new("multisubjectmax", Kind::Number, "Ignored: every message has its own number"),
    Flag::new("header", Kind::Header, "A message header, as name:value").short('H').many(),
];

const SLEEP: Flag =
    Flag::new("sleep", Kind::Duration, "How long to wait after each message").default("0s");

const PUB: Command = Command::new("pub", "Publish messages")
    .handler(core::publish)
    .args(&[SUBJECT])
    .flag_groups(&[COMMON, PUBLISH, &[SLEEP]]);

const SUB: Command = Command::new("sub", "Receive messages")
    .more(&["Start it, then publish from another client: 'checkout> nats bench pub orders.new'."])
    .handler(core::subscribe)
    .args(&[Arg { kind: Kind::Pattern, ..SUBJECT }])
    .flag_groups(&[
        COMMON,
        &[Flag::new("multisubject", Kind::Switch, "Receive from all subjects of --multisubject")],
    ]);

const JS: Command =
    Command::new("js", "JetStream").subs(&[JS_PUB, ORDERED, CONSUME, FETCH]).flag_groups(&[
        COMMON,
        &[Flag::new("stream", Kind::Stream, "The stream to use").default("benchstream"), SLEEP],
    ]);

const JS_PUB: Command =
    Command::new("pub", "Publish messages to a stream").subs(&[SYNC, ASYNC, BATCH_COMMAND]);

const PURGE: Flag = Flag::new("purge", Kind::Switch, "Empty the stream first");

/// The flags of the benchmarks that publish to a stream.
const JS_PUBLISH: &[Flag] = &[
    Flag::new("create", Kind::Switch, "Create the stream first"),
    Flag::new(
        "storage",
        Kind::OneOf(&["memory", "file"]),
        "Where the new stream keeps its messages",
    )
    .default("file"),
    Flag::new("replicas", Kind::Number, "How many replicas the new stream has").default("1"),
    Flag::new("maxbytes", Kind::Bytes, "The maximum size of the new stream").default("1GB"),
    Flag::new("dedup", Kind::Switch, "Give each message an ID"),
    Flag::new("dedupwindow", Kind::Duration, "How long the new stream remembers IDs").default("2m"),
    PURGE,
];

const SYNC: Command = Command::new("sync", "Wait for each acknowledgement before the next message")
    .handler(|run, invocation| js_publish::publish(run, invocation, PublishMode::Sync))
    .args(&[SUBJECT])
    .flag_groups(&[PUBLISH, JS_PUBLISH]);

const ASYNC: Command =
    Command::new("async", "Publish many messages, then wait for their acknowledgements")
        .handler(|run, invocation| js_publish::publish(run, invocation, PublishMode::Async))
        .args(&[SUBJECT])
        .flag_groups(&[PUBLISH, JS_PUBLISH, &[BATCH_SIZE]]);

const BATCH_COMMAND: Command =
    Command::new("batch", "Publish in batches. Each is stored completely or not at all")
        .more(&["The stream must allow batches: --create creates one that does."])
        .aliases(&["atomic"])
        .handler(|run, invocation| js_publish::publish(run, invocation, PublishMode::Batch))
        .args(&[SUBJECT])
        .flag_groups(&[PUBLISH, JS_PUBLISH, &[BATCH_SIZE]]);

const BATCH_SIZE: Flag =
    Flag::new("batch", Kind::Number, "How many messages may be in flight").default("500");

/// The flags of the benchmarks that read through a consumer.
const READ: &[Flag] = &[
    Flag::new("consumer", Kind::Consumer, "The consumer to create and use").default("nats-bench"),
    BATCH_SIZE,
    Flag::new("acks", Kind::OneOf(&["explicit", "none", "all"]), "How messages are acknowledged")
        .default("explicit"),
    Flag::new("filter", Kind::Pattern, "Only messages with matching subjects").many(),
    PURGE,
];

const ORDERED: Command = Command::new("ordered", "Read a stream through an ordered consumer")
    .handler(js::ordered)
    .flag_groups(&[&[
        BATCH_SIZE,
        PURGE,
        Flag::new("filter", Kind::Pattern, "Only matching subjects").many(),
    ]]);

const CONSUME: Command =
    Command::new("consume", "Read a stream through a consumer that pulls ahead")
        .handler(js::consume)
        .flag_groups(&[READ]);

const FETCH: Command = Command::new("fetch", "Read a stream through a consumer, batch after batch")
    .handler(js::fetch)
    .flag_groups(&[READ]);
