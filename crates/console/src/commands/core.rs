//! Publish, subscribe, request, reply.

use crate::handlers::{publish, subscribe, trace};

use super::{Arg, Command, Flag, Kind, Verb};

const HEADER: Flag =
    Flag::new("header", Kind::Header, "A message header, as name:value").short('H').many();

const FORCE_STDIN: Flag = Flag::new("force-stdin", Kind::Switch, "Ignored: a pipe is always read");

const TEMPLATE_HELP_LINE_1: &str =
    "In subject, body and headers {{Count}} is the number of the message, {{ID}} a unique id,";
const TEMPLATE_HELP_LINE_2: &str = "{{Random 3 5}} 3 to 5 characters, and {{Time}}, {{TimeStamp}}, {{Unix}} and {{UnixNano}} the time.";

pub(super) const PUBLISH: Command = Command::new("pub", "Publish messages")
    .more(&[TEMPLATE_HELP_LINE_1, TEMPLATE_HELP_LINE_2])
    .aliases(&["publish"])
    .verb(Verb::Publish)
    .handler(publish::publish)
    .args(&[
        Arg::required("subject", Kind::Subject, "The subject to publish to"),
        Arg::new("body", Kind::Text, "The text of the message"),
    ])
    .flag_groups(&[&[
        Flag::new("reply", Kind::Subject, "The subject for replies"),
        HEADER,
        Flag::new("count", Kind::Number, "How many messages to publish").default("1"),
        Flag::new("sleep", Kind::Duration, "How long to wait between messages"),
        Flag::new("jetstream", Kind::Negatable, "Wait for the stream's acknowledgement").short('J'),
        Flag::new("quiet", Kind::Switch, "Print nothing").short('q'),
        FORCE_STDIN,
    ]]);

pub(super) const SUBSCRIBE: Command = Command::new("sub", "Subscribe and print the messages")
    .more(&[
        "It listens until it is interrupted (Ctrl+C) or has received --count messages. With",
        "--stream or a start flag, it reads a stream instead.",
    ])
    .aliases(&["subscribe"])
    .handler(subscribe::subscribe)
    .args(&[Arg::new("subject", Kind::Pattern, "The subject; wildcards are allowed")])
    .flag_groups(&[&[
        Flag::new(
            "queue",
            Kind::Text,
            "Share the messages with the other members of this queue group",
        ),
        Flag::new("count", Kind::Number, "Stop after this many messages"),
        Flag::new("raw", Kind::Switch, "Print the bodies only").short('r'),
        Flag::new("headers-only", Kind::Switch, "Print the headers only"),
        Flag::new("subjects-only", Kind::Switch, "Print the subjects only"),
        Flag::new("timestamp", Kind::Switch, "Print when each message arrived").short('t'),
        Flag::new("delta-time", Kind::Switch, "Print the time since the start").short('d'),
        Flag::new("stream", Kind::Stream, "Read this stream"),
        Flag::new("all", Kind::Switch, "Start at the first message of the stream"),
        Flag::new("new", Kind::Switch, "Only new messages"),
        Flag::new("last", Kind::Switch, "Start at the last message of the stream"),
        Flag::new("last-per-subject", Kind::Switch, "Start at the last message of each subject"),
        Flag::new("start-sequence", Kind::Number, "Start at this sequence of the stream"),
        Flag::new("durable", Kind::Text, "Read through this consumer of the stream"),
        Flag::new("ack", Kind::Negatable, "Ignored with --durable: the ack policy decides"),
        Flag::new("terminate-at-end", Kind::Switch, "Stop when no message is pending").short('T'),
        Flag::new("direct", Kind::Switch, "Read with direct gets, without a consumer"),
    ]]);

pub(super) const REQUEST: Command = Command::new("request", "Send a request and wait for replies")
    .more(&["--timeout is how long to wait.", TEMPLATE_HELP_LINE_1, TEMPLATE_HELP_LINE_2])
    .aliases(&["req"])
    .verb(Verb::Request)
    .handler(publish::request)
    .args(&[
        Arg::required("subject", Kind::Subject, "The subject of the request"),
        Arg::new("body", Kind::Text, "The text of the message"),
    ])
    .flag_groups(&[&[
        HEADER,
        Flag::new("count", Kind::Number, "How many requests to send, one after the other")
            .default("1"),
        Flag::new("replies", Kind::Number, "How many replies to wait for; 0 waits for the timeout")
            .default("1"),
        Flag::new("raw", Kind::Switch, "Print the replies only").short('r'),
        Flag::new("wait", Kind::Negatable, "Ignored: a request always waits").short('w'),
        FORCE_STDIN,
    ]]);

pub(super) const REPLY: Command = Command::new("reply", "Answer requests")
    .more(&["It listens until it is interrupted (Ctrl+C) or has answered --count requests."])
    .handler(subscribe::reply)
    .args(&[
        Arg::required("subject", Kind::Pattern, "The subject; wildcards are allowed"),
        Arg::new("body", Kind::Text, "The reply; {{Request}} or empty text echoes the request"),
    ])
    .flag_groups(&[&[
        Flag::new("echo", Kind::Switch, "Answer with the request itself"),
        Flag::new(
            "command",
            Kind::Text,
            "Answer with the output of 'echo …'; {{1}} is the second token",
        ),
        Flag::new("queue", Kind::Text, "The queue group").short('q').default("NATS-RPLY-22"),
        Flag::new("count", Kind::Number, "Stop after this many requests"),
    ]]);

pub(super) const TRACE: Command = Command::new("trace", "Show the path of a message")
    .more(&[
        "Each server on the path reports what it does with the message. Without --deliver, no one receives it.",
    ])
    .handler(trace::trace)
    .args(&[
        Arg::required("subject", Kind::Subject, "The subject to publish to"),
        Arg::new("payload", Kind::Text, "The text of the message"),
    ])
    .flag_groups(&[&[
        HEADER,
        Flag::new("deliver", Kind::Switch, "Deliver the message as well"),
        Flag::new("timestamp", Kind::Switch, "Print how long each step took").short('T'),
    ]]);

pub(super) const HELP: Command =
    Command::new("help", "Explain a command").verb(Verb::Help).args(&[
        Arg::new("command", Kind::Command, "The command to explain"),
        Arg::new("subcommand", Kind::Command, "Its subcommand"),
        Arg::new("subsubcommand", Kind::Command, "Its subcommand"),
        Arg::new("subsubsubcommand", Kind::Command, "The subcommand of that subcommand"),
    ]);
