//! Contexts, and the flags that say how the real CLI connects.

use crate::handlers::ContextAction;

use super::{Arg, ArgumentKind, Command, Flag, JSON, Verb};

/// The flags for authentication and TLS. Every command takes them, and says that they have no effect.
pub(crate) const CREDENTIALS: &[Flag] = &[
    ignored("user"),
    ignored("password"),
    ignored("token"),
    ignored("creds"),
    ignored("nkey"),
    // Earlier versions of the CLI have this flag, and tutorials on accounts use it.
    ignored("nsc"),
    ignored("jwt"),
    ignored("seed"),
    ignored("tlscert"),
    ignored("tlskey"),
    ignored("tlsca"),
    Flag { kind: ArgumentKind::Negatable, ..ignored("tlsfirst") },
    Flag { kind: ArgumentKind::Negatable, ..ignored("tls-first") },
];

/// The other flags that every command takes without an effect.
pub(crate) const IGNORED_CONNECTION_FLAGS: &[Flag] = &[
    ignored("connection-name"),
    ignored("inbox-prefix"),
    ignored("socks-proxy"),
    ignored("colors"),
];

const fn ignored(name: &'static str) -> Flag {
    Flag::new(name, ArgumentKind::Text, "Ignored")
}

pub(super) const CONTEXT: Command = Command::new(
    "context",
    "Choose the region that commands connect to",
)
.more(&[
    "Each region already has a context. A new context connects to the region that its",
    "--server or name mentions, or else to the current region. It also stores a --js-domain.",
])
.aliases(&["ctx"])
.subs(&[ADD, COPY, LS, RM, SELECT, UNSELECT, PREVIOUS, INFO, VALIDATE]);

const NAME: Arg = Arg::new("name", ArgumentKind::Cluster, "The context's name");
const NEW_NAME: Arg = Arg::required("name", ArgumentKind::Text, "The name of the new context");
const CONNECT: Flag =
    Flag::new("connect", ArgumentKind::Switch, "Ignored: consoles are already connected");

/// The flags of `add` and `copy`.
const CREATE_FLAGS: &[Flag] = &[
    Flag::new("description", ArgumentKind::Text, "A description"),
    Flag::new("select", ArgumentKind::Switch, "Use it from now on"),
    Flag::new("embed", ArgumentKind::Switch, "Ignored: there are no credentials to keep"),
];

const fn command(name: &'static str, action: ContextAction, help: &'static str) -> Command {
    Command::new(name, help).verb(Verb::Context(action))
}

const ADD: Command = command("add", ContextAction::Add, "Create or change a context")
    .aliases(&["create", "save"])
    .args(&[NEW_NAME])
    .flag_groups(&[CREATE_FLAGS]);

const COPY: Command =
    command("copy", ContextAction::Copy, "Create a context with the same settings")
        .aliases(&["cp"])
        .args(&[Arg::required("source", ArgumentKind::Cluster, "The context to copy"), NEW_NAME])
        .flag_groups(&[CREATE_FLAGS]);

const LS: Command = command("ls", ContextAction::List, "List the contexts")
    .aliases(&["list", "l"])
    .flag_groups(&[&[JSON, Flag::new("names", ArgumentKind::Switch, "Names only")]]);

const RM: Command = command("rm", ContextAction::Remove, "Remove a context")
    .aliases(&["remove"])
    .args(&[Arg { required: true, ..NAME }])
    .flag_groups(&[&[
        Flag::new("force", ArgumentKind::Switch, "Ignored: it never asks").short('f')
    ]]);

const SELECT: Command = command("select", ContextAction::Select, "Use a context from now on")
    .aliases(&["switch", "set"])
    .args(&[NAME]);

const UNSELECT: Command =
    command("unselect", ContextAction::Unselect, "Go back to the first region");

const PREVIOUS: Command =
    command("previous", ContextAction::Previous, "Go back to the previous context").aliases(&["-"]);

const INFO: Command = command("info", ContextAction::Show, "Show a context")
    .aliases(&["show", "v", "view"])
    .args(&[NAME])
    .flag_groups(&[&[JSON, CONNECT]]);

const VALIDATE: Command = command("validate", ContextAction::Show, "The same as info")
    .args(&[NAME])
    .flag_groups(&[&[CONNECT]]);
