//! Publish, subscribe, request, reply.

use crate::handlers::{publish, subscribe, trace};

use super::{Arg, ArgumentKind, Command, Flag, Verb};

const HEADER: Flag =
    Flag::new("header", ArgumentKind::Header, "A message header, as name:value").short('H').many();

const FORCE_STDIN: Flag =
    Flag::new("force-stdin", ArgumentKind::Switch, "Ignored: a pipe is always read");

const TEMPLATE_HELP_LINE_1: &str =
    "In subject, body and headers {{Count}} is the number of the message, {{ID}} a unique id,";
const TEMPLATE_HELP_LINE_2: &str = "{{Random 3 5}} 3 to 5 characters, and {{Time}}, {{TimeStamp}}, {{Unix}} and {{UnixNano}} the time.";

pub(super) const PUBLISH: Command = Command::new("pub", "Publish messages")
    .more(&[TEMPLATE_HELP_LINE_1, TEMPLATE_HELP_LINE_2])
    .aliases(&["publish"])
    .verb(Verb::Publish)
    .handler(publish::publish)
    .args(&[
        Arg::required("subject", ArgumentKind::SubjectTemplate, "The subject to publish to"),
        Arg::new("body", ArgumentKind::Text, "The text of the message"),
    ])
    .flag_groups(&[&[
        Flag::new("reply", ArgumentKind::Subject, "The subject for replies"),
        HEADER,
        Flag::new("count", ArgumentKind::Number, "How many messages to publish").default("1"),
        Flag::new("sleep", ArgumentKind::Duration, "How long to wait between messages"),
        Flag::new("jetstream", ArgumentKind::Negatable, "Wait for the stream's acknowledgement")
            .short('J'),
        Flag::new("quiet", ArgumentKind::Switch, "Print nothing").short('q'),
        FORCE_STDIN,
    ]]);

pub(super) const SUBSCRIBE: Command = Command::new("sub", "Subscribe and print the messages")
    .more(&[
        "It listens until it is interrupted (Ctrl+C) or has received --count messages. With",
        "--stream or a start flag, it reads a stream instead.",
    ])
    .aliases(&["subscribe"])
    .handler(subscribe::subscribe)
    .args(&[Arg::new("subject", ArgumentKind::Pattern, "The subject; wildcards are allowed")])
    .flag_groups(&[&[
        Flag::new(
            "queue",
            ArgumentKind::Text,
            "Share the messages with the other members of this queue group",
        ),
        Flag::new("count", ArgumentKind::Number, "Stop after this many messages"),
        Flag::new("raw", ArgumentKind::Switch, "Print the bodies only").short('r'),
        Flag::new("headers-only", ArgumentKind::Switch, "Print the headers only"),
        Flag::new("subjects-only", ArgumentKind::Switch, "Print the subjects only"),
        Flag::new("timestamp", ArgumentKind::Switch, "Print when each message arrived").short('t'),
        Flag::new("delta-time", ArgumentKind::Switch, "Print the time since the start").short('d'),
        Flag::new("stream", ArgumentKind::Stream, "Read this stream"),
        Flag::new("all", ArgumentKind::Switch, "Start at the first message of the stream"),
        Flag::new("new", ArgumentKind::Switch, "Only new messages"),
        Flag::new("last", ArgumentKind::Switch, "Start at the last message of the stream"),
        Flag::new(
            "last-per-subject",
            ArgumentKind::Switch,
            "Start at the last message of each subject",
        ),
        Flag::new("start-sequence", ArgumentKind::Number, "Start at this sequence of the stream"),
        Flag::new("durable", ArgumentKind::Text, "Read through this consumer of the stream"),
        Flag::new("ack", ArgumentKind::Negatable, "Ignored with --durable: the ack policy decides"),
        Flag::new("terminate-at-end", ArgumentKind::Switch, "Stop when no message is pending")
            .short('T'),
        Flag::new("direct", ArgumentKind::Switch, "Read with direct gets, without a consumer"),
    ]]);

pub(super) const REQUEST: Command = Command::new("request", "Send a request and wait for replies")
    .more(&["--timeout is how long to wait.", TEMPLATE_HELP_LINE_1, TEMPLATE_HELP_LINE_2])
    .aliases(&["req"])
    .verb(Verb::Request)
    .handler(publish::request)
    .args(&[
        Arg::required("subject", ArgumentKind::SubjectTemplate, "The subject of the request"),
        Arg::new("body", ArgumentKind::Text, "The text of the message"),
    ])
    .flag_groups(&[&[
        HEADER,
        Flag::new("count", ArgumentKind::Number, "How many requests to send, one after the other")
            .default("1"),
        Flag::new(
            "replies",
            ArgumentKind::Number,
            "How many replies to wait for; 0 waits for the timeout",
        )
        .default("1"),
        Flag::new("raw", ArgumentKind::Switch, "Print the replies only").short('r'),
        Flag::new("wait", ArgumentKind::Negatable, "Ignored: a request always waits").short('w'),
        FORCE_STDIN,
    ]]);

pub(super) const REPLY: Command = Command::new("reply", "Answer requests")
    .more(&["It listens until it is interrupted (Ctrl+C) or has answered --count requests."])
    .handler(subscribe::reply)
    .args(&[
        Arg::required("subject", ArgumentKind::Pattern, "The subject; wildcards are allowed"),
        Arg::new(
            "body",
            ArgumentKind::Text,
            "The reply; {{Request}} or empty text echoes the request",
        ),
    ])
    .flag_groups(&[&[
        Flag::new("echo", ArgumentKind::Switch, "Answer with the request itself"),
        Flag::new(
            "command",
            ArgumentKind::Text,
            "Answer with the output of 'echo …'; {{1}} is the second token",
        ),
        Flag::new("queue", ArgumentKind::Text, "The queue group")
            .short('q')
            .default("NATS-RPLY-22"),
        Flag::new("count", ArgumentKind::Number, "Stop after this many requests"),
    ]]);

pub(super) const TRACE: Command = Command::new("trace", "Show the path of a message")
    .more(&[
        "Each server on the path reports what it does with the message. Without --deliver, no one receives it.",
    ])
    .handler(trace::trace)
    .args(&[
        Arg::required("subject", ArgumentKind::Subject, "The subject to publish to"),
        Arg::new("payload", ArgumentKind::Text, "The text of the message"),
    ])
    .flag_groups(&[&[
        HEADER,
        Flag::new("deliver", ArgumentKind::Switch, "Deliver the message as well"),
        Flag::new("timestamp", ArgumentKind::Switch, "Print how long each step took").short('T'),
    ]]);

pub(super) const HELP: Command =
    Command::new("help", "Explain a command").verb(Verb::Help).args(&[
        Arg::new("command", ArgumentKind::Command, "The command to explain"),
        Arg::new("subcommand", ArgumentKind::Command, "Its subcommand"),
        Arg::new("subsubcommand", ArgumentKind::Command, "Its subcommand"),
        Arg::new("subsubsubcommand", ArgumentKind::Command, "The subcommand of that subcommand"),
    ]);
