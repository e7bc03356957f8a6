//! Commands and flags of the real CLI that this console lacks, with what to use instead.

use super::real;

const ONE_BY_ONE: &str =
    "use 'nats backup stream' and 'nats backup restore stream' for each stream";
const STEP_DOWN: &str = "move one leader at a time with 'step-down --preferred SERVER'";
const SEE_RESULTS: &str = "the Results tab has charts of the run";
const NO_SYSTEM: &str = "there is no system account here; see 'nats help server'";

/// Commands of the real CLI that do not exist here, by group (the empty string is `nats` itself): their
/// names, and what to use instead.
pub(super) const NOT_SIMULATED: &[(&str, &[(&str, &str)])] = &[
    (
        "",
        &[
            ("auth", "all clients share one account here"),
            ("bench", "time is virtual here; to send many messages, use 'nats pub --count'"),
            ("cheat", "use 'nats help'"),
            ("counter", "publish with the header Nats-Incr to a stream with --allow-counter"),
            ("latency", "to set the latency of a link, use 'link A B --latency 84ms'"),
            ("service", "answer requests with 'nats reply'"),
            ("top", "use 'nats server ls'"),
        ],
    ),
    (
        "account",
        &[
            ("report", "use 'nats account info'"),
            ("backup", ONE_BY_ONE),
            ("restore", ONE_BY_ONE),
            ("tls", "there is no TLS here"),
        ],
    ),
    ("backup", &[("account", ONE_BY_ONE)]),
    ("backup restore", &[("account", ONE_BY_ONE)]),
    (
        "server",
        &[
            ("account", NO_SYSTEM),
            ("check", "use 'nats stream info' and 'nats server ls'"),
            ("config", NO_SYSTEM),
            ("graph", NO_SYSTEM),
            ("ping", "use 'nats rtt', which measures the round-trip time to the client's server"),
            ("request", NO_SYSTEM),
            ("watch", NO_SYSTEM),
        ],
    ),
    ("stream", &[("graph", SEE_RESULTS)]),
    ("stream cluster", &[("balance", STEP_DOWN)]),
    ("consumer", &[("graph", SEE_RESULTS)]),
    ("consumer cluster", &[("balance", STEP_DOWN)]),
    ("context", &[("edit", "change it with 'nats context add NAME' and flags")]),
    (
        "server report",
        &[
            ("accounts", "all clients share the account $G here"),
            ("health", "use 'nats server report jetstream'"),
            ("leafnodes", "use 'topology ls' and 'link ls'"),
            ("routes", "use 'nats server info'"),
        ],
    ),
];

/// Returns advice on what to use instead of the command `word` of the group `path`, which only the real CLI
/// has. The advice may be empty. Returns `None` if the real CLI lacks the command, too.
pub(crate) fn instead_of_command(path: &[&str], word: &str) -> Option<&'static str> {
    // Earlier versions of the CLI have this command, and many tutorials begin with it.
    if path == ["server"] && word == "run" {
        return Some("the simulated servers are already running");
    }
    let command = real::command(&[path, &[word]].concat())?;
    let group = path.join(" ");
    let mut known =
        NOT_SIMULATED.iter().filter(|(name, _)| *name == group).flat_map(|(_, names)| *names);
    let found = known.find(|(name, _)| command.names().any(|real| real == *name));
    Some(found.map_or("", |(_, instead)| instead))
}

/// Returns what to use instead of a flag of the real CLI that is missing here; it may be empty.
pub(crate) fn instead_of_flag(name: &str) -> &'static str {
    match name {
        "interactive" => "give the changes as flags",
        "translate" => "there are no other programs to run here",
        "output" => "create it, then save its settings: add '--json > FILE' to 'info'",
        "version" => "this console follows natscli 0.5",
        "atomic" | "send-on" => "publish one message at a time",
        _ if name.starts_with("schedule-") => {
            "set the headers Nats-Schedule and Nats-Schedule-Target with -H"
        }
        _ => "",
    }
}
