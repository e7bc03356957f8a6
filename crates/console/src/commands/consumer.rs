//! Consumers: create, change, look at, take messages from, remove.

use windtunnel_settings::consumer;

use crate::handlers::consumer::{change, list, state, take};

use super::stream::{ALL, CONFIG_FILE};
use super::{Arg, ArgumentKind, Command, FORCE, Flag, JSON, NO_SELECT, Verb};

pub(super) const CONSUMER: Command = Command::new("consumer", "Work with consumers")
    .aliases(&["con", "obs", "c"])
    .subs(&[
        ADD, EDIT, LS, FIND, INFO, STATE, RM, COPY, NEXT, SUB, PAUSE, UNPIN, RESUME, RESET, REPORT,
        CLUSTER,
    ])
    .flag_groups(&[&[ALL]]);

const STREAM: Arg = Arg::new("stream", ArgumentKind::Stream, "The stream's name");
const CONSUMER_NAME: Arg = Arg::new("consumer", ArgumentKind::Consumer, "The consumer's name");

/// The flags of `add`, `copy` and `edit`.
const CONFIG: &[Flag] = &[
    Flag::of(&consumer::DESCRIPTION),
    Flag::labelled(&consumer::FILTER_SUBJECTS),
    Flag::labelled(&consumer::ACK_WAIT),
    Flag::of(&consumer::MAX_DELIVER),
    Flag::labelled(&consumer::MAX_ACK_PENDING),
    Flag::of(&consumer::BACKOFF),
    Flag::from_table(consumer::BACKOFF_STEPS),
    Flag::from_table(consumer::BACKOFF_MIN),
    Flag::from_table(consumer::BACKOFF_MAX),
    Flag::of(&consumer::MAX_BATCH),
    Flag::of(&consumer::MAX_EXPIRES),
    Flag::of(&consumer::MAX_BYTES),
    Flag::of(&consumer::HEADERS_ONLY),
    Flag::of(&consumer::INACTIVE_THRESHOLD),
    Flag::of(&consumer::SAMPLE_FREQUENCY),
    Flag::of(&consumer::DELIVER_SUBJECT),
    Flag::of(&consumer::REPLICAS),
    Flag::of(&consumer::METADATA),
];

/// The flags of `add` and `copy` only.
const CREATE_ONLY: &[Flag] = &[
    Flag::from_table(consumer::PULL),
    Flag::labelled(&consumer::DELIVER_POLICY),
    Flag::of(&consumer::DELIVER_GROUP),
    Flag::labelled(&consumer::ACK_POLICY),
    Flag::labelled(&consumer::REPLAY_POLICY),
    Flag::new("ephemeral", ArgumentKind::Switch, "Remove the consumer when it is no longer used"),
    Flag::of(&consumer::FLOW_CONTROL),
    Flag::of(&consumer::HEARTBEAT),
    Flag::of(&consumer::MAX_WAITING),
    Flag::of(&consumer::RATE_LIMIT),
    Flag::of(&consumer::MEMORY_STORAGE),
    Flag::of(&consumer::PAUSE_UNTIL),
    Flag::from_table(consumer::PINNED_GROUPS),
    Flag::of(&consumer::PRIORITY_TIMEOUT),
    Flag::from_table(consumer::OVERFLOW_GROUPS),
    Flag::from_table(consumer::PRIORITIZED_GROUPS),
];

const ADD: Command = Command::new("add", "Create a consumer")
    .more(&[
        "If the name is missing, or both --pull and --target are, the console asks for them.",
        "The real CLI asks for every other setting too. Here, those keep their defaults, as with",
        "--defaults: a durable pull consumer that delivers all messages and needs an ack for",
        "each of them. With --target it is a push consumer, which needs no acks",
        "unless --ack says so.",
    ])
    .aliases(&["create", "new"])
    .handler(change::add)
    .args(&[STREAM, CONSUMER_NAME])
    .flag_groups(&[
        CONFIG,
        CREATE_ONLY,
        &[
            CONFIG_FILE,
            JSON,
            Flag::new("defaults", ArgumentKind::Switch, "Use the defaults for everything else"),
        ],
    ]);

const EDIT: Command = Command::new("edit", "Change a consumer's configuration")
    .aliases(&["update"])
    .handler(change::edit)
    .args(&[STREAM, CONSUMER_NAME])
    .flag_groups(&[
        CONFIG,
        &[
            JSON,
            CONFIG_FILE,
            FORCE,
            Flag::new("dry-run", ArgumentKind::Switch, "Show the changes without applying them"),
        ],
    ]);

const COPY: Command = Command::new("copy", "Create a consumer with the same settings")
    .aliases(&["cp"])
    .handler(change::copy)
    .args(&[
        Arg { required: true, ..STREAM },
        Arg::required("source", ArgumentKind::Consumer, "The consumer to copy"),
        Arg::required("destination", ArgumentKind::Text, "The name of the new consumer"),
    ])
    .flag_groups(&[CONFIG, CREATE_ONLY, &[JSON]]);

const LS: Command = Command::new("ls", "List a stream's consumers")
    .aliases(&["list"])
    .handler(list::ls)
    .args(&[STREAM])
    .flag_groups(&[&[
        JSON,
        Flag::new("names", ArgumentKind::Switch, "Names only").short('n'),
        NO_SELECT,
    ]]);

/// The flags that select consumers for `find`.
const QUERY: &[Flag] = &[
    Flag::new("pull", ArgumentKind::Switch, "Only pull consumers"),
    Flag::new("push", ArgumentKind::Switch, "Only push consumers"),
    Flag::new("bound", ArgumentKind::Switch, "Only those in use"),
    Flag::new("waiting", ArgumentKind::Number, "Only consumers with fewer waiting pulls than this"),
    Flag::new(
        "ack-pending",
        ArgumentKind::Number,
        "Only consumers with fewer pending acks than this",
    ),
    Flag::new(
        "pending",
        ArgumentKind::Number,
        "Only consumers with fewer undelivered messages than this",
    ),
    Flag::new("idle", ArgumentKind::Duration, "Only those that delivered nothing for this long"),
    Flag::new("created", ArgumentKind::Duration, "Only those older than this"),
    Flag::new("replicas", ArgumentKind::Number, "Only those with at most this many replicas"),
    Flag::new("leader", ArgumentKind::Server, "Only those that this server leads"),
    Flag::new("pinned", ArgumentKind::Switch, "Only those in which a client is pinned"),
    Flag::new("invert", ArgumentKind::Negatable, "Show those that do not match instead"),
];

const FIND: Command = Command::new("find", "List the consumers that match")
    .aliases(&["query"])
    .handler(list::find)
    .args(&[STREAM])
    .flag_groups(&[QUERY]);

const INFO: Command = Command::new("info", "Show a consumer's configuration, cluster and state")
    .aliases(&["nfo", "i"])
    .verb(Verb::ConsumerInfo)
    .handler(state::info)
    .args(&[STREAM, CONSUMER_NAME])
    .flag_groups(&[&[JSON, NO_SELECT]]);

const STATE: Command = Command::new("state", "Show a consumer's cluster and state")
    .handler(state::state)
    .args(&[STREAM, CONSUMER_NAME])
    .flag_groups(&[&[JSON, NO_SELECT]]);

const RM: Command = Command::new("rm", "Remove a consumer")
    .aliases(&["delete", "del"])
    .handler(change::rm)
    .args(&[STREAM, CONSUMER_NAME])
    .flag_groups(&[&[FORCE]]);

const NEXT: Command = Command::new("next", "Get the next messages from a pull consumer")
    .more(&["--timeout is how long a pull waits for a message."])
    .verb(Verb::ConsumerNext)
    .handler(take::next)
    .args(&[Arg { required: true, ..STREAM }, Arg { required: true, ..CONSUMER_NAME }])
    .flag_groups(&[&[
        Flag::new("ack", ArgumentKind::Negatable, "Acknowledge the messages").default("true"),
        Flag::new("nak", ArgumentKind::Switch, "Reject it: it will be redelivered"),
        Flag::new("term", ArgumentKind::Switch, "Terminate it: it will not be redelivered"),
        Flag::new("count", ArgumentKind::Number, "How many messages, one per pull").default("1"),
        Flag::new(
            "wait",
            ArgumentKind::Duration,
            "Acknowledge after a random delay of at most this time",
        ),
        Flag::new("raw", ArgumentKind::Switch, "Print the bodies only").short('r'),
    ]]);

const SUB: Command = Command::new("sub", "Receive messages from a consumer")
    .more(&[
        "From a push consumer it receives until it is interrupted (Ctrl+C); from a pull consumer",
        "it takes one message, as 'nats consumer next' does.",
    ])
    .handler(take::sub)
    .args(&[STREAM, CONSUMER_NAME])
    .flag_groups(&[&[
        Flag::new("ack", ArgumentKind::Negatable, "Acknowledge the messages").default("true"),
        Flag::new("deliver-group", ArgumentKind::Text, "Ignored: the consumer's own group is used"),
        Flag::new("raw", ArgumentKind::Switch, "Print the bodies only").short('r'),
    ]]);

const PAUSE: Command = Command::new("pause", "Pause a consumer")
    .more(&["If you give no time, it pauses for one hour. The real CLI asks."])
    .handler(state::pause)
    .args(&[
        STREAM,
        CONSUMER_NAME,
        Arg::new(
            "until",
            ArgumentKind::Text,
            "A time such as '2026-01-05 10:00:00', or a duration",
        ),
    ])
    .flag_groups(&[&[FORCE]]);

const RESUME: Command = Command::new("resume", "Resume a paused consumer")
    .handler(state::resume)
    .args(&[STREAM, CONSUMER_NAME])
    .flag_groups(&[&[FORCE]]);

const RESET: Command = Command::new("reset", "Make a consumer deliver again")
    .more(&["Without --sequence, it goes back to the first message that is not acknowledged."])
    .handler(state::reset)
    .args(&[STREAM, CONSUMER_NAME])
    .flag_groups(&[&[
        Flag::new("sequence", ArgumentKind::Number, "The sequence to deliver next"),
        FORCE,
    ]]);

const UNPIN: Command = Command::new("unpin", "Unpin the client of a priority group")
    .handler(state::unpin)
    .args(&[STREAM, CONSUMER_NAME, Arg::new("group", ArgumentKind::Text, "The priority group")])
    .flag_groups(&[&[FORCE]]);

const REPORT: Command = Command::new("report", "Compare a stream's consumers")
    .handler(list::report)
    .args(&[STREAM])
    .flag_groups(&[&[
        Flag::new("raw", ArgumentKind::Switch, "Show plain numbers").short('r'),
        Flag::new("leaders", ArgumentKind::Switch, "Count the consumers that each server leads")
            .short('l'),
    ]]);

const CLUSTER: Command =
    Command::new("cluster", "Work with a consumer's replicas").aliases(&["c"]).subs(&[STEP_DOWN]);

const STEP_DOWN: Command =
    Command::new("step-down", "Make a consumer's leader step down so that another is elected")
        .aliases(&["stepdown", "sd", "elect", "down", "d"])
        .handler(state::step_down)
        .args(&[STREAM, CONSUMER_NAME])
        .flag_groups(&[&[
            Flag::new(
                "preferred",
                ArgumentKind::Server,
                "The server that should become the leader",
            ),
            FORCE,
        ]]);
