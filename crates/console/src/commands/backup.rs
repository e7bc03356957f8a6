//! Backups of streams.

use crate::handlers::stream_backup;

use super::stream::PROGRESS;
use super::{Arg, ArgumentKind, Command, Flag, Verb};

pub(super) const BACKUP: Command =
    Command::new("backup", "Back up and restore streams").subs(&[STREAM, RESTORE]);

const RESTORE: Command = Command::new("restore", "Restore a backup").subs(&[RESTORE_STREAM]);

pub(super) const STREAM: Command = Command::new("stream", "Back up a stream over the network")
    .more(&[
        "There is no disk here. The client keeps the backup in memory, under the name of the",
        "directory, and can restore it.",
    ])
    .handler(stream_backup::backup)
    .args(&[
        Arg::required("stream", ArgumentKind::Stream, "The stream's name"),
        Arg::required("target", ArgumentKind::Text, "The directory for the backup"),
    ])
    .flag_groups(&[&[
        PROGRESS,
        Flag::new("check", ArgumentKind::Switch, "Ignored: the server always checks the data"),
        Flag::new("consumers", ArgumentKind::Negatable, "Include its consumers").default("true"),
        Flag::new("chunk-size", ArgumentKind::Bytes, "The size of each chunk"),
        Flag::new(
            "window-size",
            ArgumentKind::Bytes,
            "How much data the server sends before it waits for an ack",
        ),
    ]]);

pub(super) const RESTORE_STREAM: Command =
    Command::new("stream", "Restore a stream from a backup that this client made")
        .verb(Verb::StreamRestore)
        .handler(stream_backup::restore)
        .args(&[Arg::required(
            "file",
            ArgumentKind::Text,
            "The directory that contains the backup",
        )])
        .flag_groups(&[&[
            PROGRESS,
            Flag::new("cluster", ArgumentKind::Text, "Place it in this cluster"),
            Flag::new("tag", ArgumentKind::Text, "Place it on servers with this tag").many(),
            Flag::new("replicas", ArgumentKind::Number, "The number of replicas"),
        ]]);
