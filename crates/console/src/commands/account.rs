//! The commands about the account, the connection and JetStream's events.

use crate::handlers::{account, events, rtt};

use super::{Arg, ArgumentKind, Command, Flag, JSON, Verb};

pub(super) const ACCOUNT: Command =
    Command::new("account", "Show account information").aliases(&["a"]).subs(&[INFO]);

const INFO: Command = Command::new("info", "Show the connection and account usage")
    .more(&["All clients share the account $G, which has no limits."])
    .aliases(&["nfo"])
    .verb(Verb::AccountInfo)
    .handler(account::info);

pub(super) const RTT: Command =
    Command::new("rtt", "Measure the round-trip time to the client's server")
        .verb(Verb::Rtt)
        .handler(rtt::rtt)
        .args(&[Arg::new(
            "iterations",
            ArgumentKind::Number,
            "How many times to measure (default 5)",
        )])
        .flag_groups(&[&[JSON]]);

pub(super) const EVENTS: Command = Command::new("events", "Show JetStream advisories")
    .more(&[
        "By default, the real CLI shows server advisories. These need the system",
        "account, which is not simulated, so JetStream advisories are shown instead.",
    ])
    .aliases(&["event", "e"])
    .handler(events::events)
    .flag_groups(&[&[
        Flag::new("all", ArgumentKind::Switch, "Show all events").short('a'),
        JSON,
        Flag::new("short", ArgumentKind::Switch, "Print one line for each event"),
        Flag::new("filter", ArgumentKind::Text, "Only events that contain this text"),
        Flag::new("js-metric", ArgumentKind::Negatable, "Show JetStream metrics"),
        Flag::new("js-advisory", ArgumentKind::Negatable, "Show JetStream advisories"),
        Flag::new(
            "srv-advisory",
            ArgumentKind::Negatable,
            "Ignored: servers send no advisories here",
        ),
        Flag::new("subjects", ArgumentKind::Pattern, "Show the messages on this subject").many(),
    ]]);
