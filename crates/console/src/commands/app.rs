//! Apps and answers by hand: commands that the real CLI lacks.

use crate::handlers::answer;
use windtunnel_engine::client::Behaviour;

use super::{Arg, Command, Flag, Kind, Verb};

pub(super) const APP: Command =
    Command::new("app", "Add and configure apps").subs(&[ADD, SET, MOVE, REMOVE]).console_only();

const NAME: Arg = Arg::required("app", Kind::Client, "The app");

const ADD: Command = Command::new("add", "Add an app")
    .more(&["Without --set, the app's settings are chosen to suit the existing streams."])
    .verb(Verb::AddApp)
    .args(&[
        Arg::required("kind", Kind::OneOf(&Behaviour::KINDS), "The kind of app"),
        Arg::new(
            "name",
            Kind::Token,
            "The app's name. By default, its kind and a number, such as worker-1",
        ),
    ])
    .flag_groups(&[&[
        Flag::new("cluster", Kind::Cluster, "The cluster that the app connects to"),
        Flag::new("stream", Kind::Stream, "The stream or bucket that the app uses"),
        Flag::new("set", Kind::Pair, "A setting, as name=value").many(),
    ]]);

const SET: Command = Command::new("set", "Change an app's setting")
    .more(&["The settings that an app accepts depend on its kind."])
    .verb(Verb::SetApp)
    .args(&[
        NAME,
        Arg::required("setting", Kind::Text, "The name of the setting"),
        Arg::required("value", Kind::Text, "Its new value"),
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
    Arg::new("region", Kind::Cluster, "The cluster to move to. The app's fallbacks are removed"),
])
.flag_groups(&[&[
    Flag::new(
        "fallback",
        Kind::Cluster,
        "Another cluster to try when the app loses its connection",
    ),
    Flag::new("stream", Kind::Stream, "The stream that a worker continues with"),
    Flag::new("consumer", Kind::Consumer, "The consumer that a worker continues with"),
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
            Arg::required("answer", Kind::OneOf(&["ack", "nak", "progress", "term"]), "The answer"),
            Arg::new(
                "sequence",
                Kind::Number,
                "The message's sequence number. By default, the last message received",
            ),
        ])
        .flag_groups(&[&[
            Flag::new("stream", Kind::Stream, "The stream that the message is from"),
            Flag::new("consumer", Kind::Consumer, "The consumer that delivered it"),
            Flag::new("delay", Kind::Duration, "With nak: the redelivery delay"),
            Flag::new("reason", Kind::Text, "With term: why it can't be processed"),
        ]])
        .console_only();
