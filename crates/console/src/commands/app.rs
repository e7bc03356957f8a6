//! Apps and answers by hand: commands that the real CLI lacks.

use crate::handlers::answer;
use windtunnel_engine::client::Behaviour;

use super::{Arg, ArgumentKind, Command, Flag, Verb};

pub(super) const APP: Command =
    Command::new("app", "Add and configure apps").subs(&[ADD, SET, MOVE, REMOVE]).console_only();

const NAME: Arg = Arg::required("app", ArgumentKind::Client, "The app");

const ADD: Command = Command::new("add", "Add an app")
    .more(&["Without --set, the app's settings are chosen to suit the existing streams."])
    .verb(Verb::AddApp)
    .args(&[
        Arg::required("kind", ArgumentKind::OneOf(&Behaviour::KINDS), "The kind of app"),
        Arg::new(
            "name",
            ArgumentKind::Token,
            "The app's name. By default, its kind and a number, such as worker-1",
        ),
    ])
    .flag_groups(&[&[
        Flag::new("cluster", ArgumentKind::Cluster, "The cluster that the app connects to"),
        Flag::new("stream", ArgumentKind::Stream, "The stream or bucket that the app uses"),
        Flag::new("set", ArgumentKind::Pair, "A setting, as name=value").many(),
    ]]);

const SET: Command = Command::new("set", "Change an app's setting")
    .more(&["The settings that an app accepts depend on its kind."])
    .verb(Verb::SetApp)
    .args(&[
        NAME,
        Arg::required("setting", ArgumentKind::Text, "The name of the setting"),
        Arg::required("value", ArgumentKind::Text, "Its new value"),
    ]);

const MOVE: Command = Command::new(
    "move",
    "Move an app to another region, or give it a fallback region",
)
.more(&[
    "Like a real client, the app stays on a working server. It does not switch back automatically.",
])
.verb(Verb::MoveApp)
.args(&[
    NAME,
    Arg::new(
        "region",
        ArgumentKind::Cluster,
        "The cluster to move to. The app's fallbacks are removed",
    ),
])
.flag_groups(&[&[
    Flag::new(
        "fallback",
        ArgumentKind::Cluster,
        "Another cluster to try when the app loses its connection",
    ),
    Flag::new("stream", ArgumentKind::Stream, "The stream that a worker continues with"),
    Flag::new("consumer", ArgumentKind::Consumer, "The consumer that a worker continues with"),
]]);

const REMOVE: Command = Command::new("remove", "Remove an app").verb(Verb::RemoveApp).args(&[NAME]);

pub(super) const ANSWER: Command =
    Command::new("answer", "Respond to a message that has not been acknowledged")
        .more(&[
            "Use ack if the message was processed, or nak to have it redelivered.",
            "Use progress to restart the ack wait, and term to stop all further deliveries.",
            "To receive a message without an ack: nats consumer next STREAM CONSUMER --no-ack",
        ])
        .verb(Verb::Answer)
        .handler(answer::answer)
        .args(&[
            Arg::required(
                "answer",
                ArgumentKind::OneOf(&["ack", "nak", "progress", "term"]),
                "The answer",
            ),
            Arg::new(
                "sequence",
                ArgumentKind::Number,
                "The message's sequence number. By default, the last message received",
            ),
        ])
        .flag_groups(&[&[
            Flag::new("stream", ArgumentKind::Stream, "The stream that the message is from"),
            Flag::new("consumer", ArgumentKind::Consumer, "The consumer that delivered it"),
            Flag::new("delay", ArgumentKind::Duration, "With nak: the redelivery delay"),
            Flag::new("reason", ArgumentKind::Text, "With term: why it can't be processed"),
        ]])
        .console_only();
