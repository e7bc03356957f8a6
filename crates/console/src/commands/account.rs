//! The commands about the account, the connection and JetStream's events.

use crate::handlers::{account, events, rtt};

use super::{Arg, Command, Flag, Kind, Verb};

pub(super) const ACCOUNT: Command = Command {
    aliases: &["a"],
    subs: &[INFO],
    ..Command::new("account", "Show account information", &[])
};

const INFO: Command = Command {
    aliases: &["nfo"],
    verb: Verb::AccountInfo,
    handler: Some(account::info),
    ..Command::new(
        "info",
        "Show the connection and account usage",
        &["All clients share the account $G, which has no limits."],
    )
};

pub(super) const RTT: Command = Command {
    verb: Verb::Rtt,
    handler: Some(rtt::rtt),
    args: &[Arg::new("iterations", Kind::Number, "How many times to measure (default 5)")],
    flags: &[&[Flag::new("json", Kind::Switch, "Print JSON").short('j')]],
    ..Command::new("rtt", "Measure the round-trip time to the client's server", &[])
};

pub(super) const EVENTS: Command = Command {
    aliases: &["event", "e"],
    handler: Some(events::events),
    flags: &[&[
        Flag::new("all", Kind::Switch, "Show all events").short('a'),
        Flag::new("json", Kind::Switch, "Print JSON").short('j'),
        Flag::new("short", Kind::Switch, "Print one line for each event"),
        Flag::new("filter", Kind::Text, "Only events that contain this text"),
        Flag::new("js-metric", Kind::Negatable, "Show JetStream metrics"),
        Flag::new("js-advisory", Kind::Negatable, "Show JetStream advisories"),
        Flag::new("srv-advisory", Kind::Negatable, "Ignored: servers send no advisories here"),
        Flag::new("subjects", Kind::Pattern, "Show the messages on this subject").many(),
    ]],
    ..Command::new(
        "events",
        "Show JetStream advisories",
        &[
            "By default, the real CLI shows server advisories. These need the system",
            "account, which is not simulated, so JetStream advisories are shown instead.",
        ],
    )
};
