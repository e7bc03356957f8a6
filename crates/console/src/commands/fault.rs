//! The commands that the real CLI lacks: faults, links, the topology, and running until something happens.
//!
//! The command of each fault is made from its entry in the table of faults.

use windtunnel_engine::world::FAULTS;
use windtunnel_engine::world::faults::FaultTarget;

use super::{Arg, ArgumentKind, Command, Flag, Verb};

const PROCESS: Arg =
    Arg::required("process", ArgumentKind::End(&["leader"]), "A server, an app or a cluster");
const SERVER: Arg =
    Arg::required("server", ArgumentKind::Member(&["leader"]), "A server or a cluster");
const MACHINE: Arg = Arg::required("server", ArgumentKind::Machine, "A server or a cluster");
const SINGLE_SERVER: Arg = Arg::required("server", ArgumentKind::Member(&[]), "A server");
const APP: Arg = Arg::required("app", ArgumentKind::Client, "The app");
const CLUSTER: Arg = Arg::required("cluster", ArgumentKind::Cluster, "The cluster");
const OF_STREAM: Arg =
    Arg::new("stream", ArgumentKind::Stream, "Only for this stream, not for all in the cluster");
const LED_STREAM: Arg =
    Arg::new("stream", ArgumentKind::LedStream, "After leader: STREAM or CLUSTER/STREAM");
const ONE_END: Arg =
    Arg::required("a", ArgumentKind::End(&[]), "One end: a server, an app or a cluster");
const OTHER_END: Arg = Arg::required("b", ArgumentKind::End(&[]), "The other end");
const FROM: Arg =
    Arg::required("from", ArgumentKind::End(&[]), "From: a server, an app or a cluster");
const TO: Arg = Arg::required("to", ArgumentKind::End(&[]), "To: a server, an app or a cluster");
const SIDE: Arg = Arg::required("side", ArgumentKind::Side, "One side: comma-separated names");
const OTHER_SIDE: Arg = Arg::required("other", ArgumentKind::Side, "The other side");
const THIRD_SIDE: Arg = Arg::new("third", ArgumentKind::Side, "A third side");
const CLUSTER_NAME_HELP: &str = "A cluster's name means all its servers.";

pub(super) const FAULT: Command =
    Command::new("fault", "Break servers, apps and links, and heal them")
        .more(&[
            "This sends no messages. It exists only in Windtunnel, not in the real CLI.",
            "A click on the page does the same, and appears here as a command.",
        ])
        .subs(SUBS)
        .console_only();

/// Returns the fault, with its flags, that buttons and menus call by another word.
pub fn fault_for_label(word: &str) -> Option<&'static str> {
    match word {
        "kill" => Some("crash"),
        "wipe" => Some("crash --lose-disk"),
        "freeze" => Some("pause"),
        "isolate" => Some("partition"),
        "shutdown" | "shut-down" => Some("stop"),
        _ => None,
    }
}

const FAULT_COUNT: usize = FAULTS.len();
/// The number of subcommands that are not in the table of faults.
const OTHER_COUNT: usize = 6;

/// The commands that inject a fault, then those that heal and list.
const SUBS: &[Command; FAULT_COUNT + OTHER_COUNT] = &{
    let mut table = [const { Command::new("", "") }; FAULT_COUNT + OTHER_COUNT];
    let mut n = 0;
    while n < FAULT_COUNT {
        let kind = FAULTS[n];
        table[n] = Command {
            verb: Verb::Fault(kind),
            args: args(n),
            flag_groups: if kind.value_kind.switch().is_some() { &FLAG_GROUPS[n] } else { &[] },
            ..Command::new(kind.name, kind.help).more(kind.notes)
        };
        n += 1;
    }
    table[n] = DARK;
    table[n + 1] = RESTART;
    table[n + 2] = RESUME;
    table[n + 3] = HEAL;
    table[n + 4] = LS;
    table[n + 5] = REMOVE;
    table
};

/// Returns the arguments of the fault at this index of the table.
const fn args(n: usize) -> &'static [Arg] {
    match FAULTS[n].target {
        FaultTarget::Process => const { &[PROCESS, LED_STREAM] },
        FaultTarget::Server => const { &[SERVER, LED_STREAM] },
        FaultTarget::Machine => &MACHINE_ARGS[n],
        FaultTarget::SingleServer => const { &[SINGLE_SERVER, OF_STREAM] },
        FaultTarget::App => const { &[APP] },
        FaultTarget::Cluster => const { &[CLUSTER, OF_STREAM] },
        FaultTarget::Link => const { &[ONE_END, OTHER_END] },
        FaultTarget::Direction => const { &[FROM, TO] },
        FaultTarget::Sides => const { &[SIDE, OTHER_SIDE, THIRD_SIDE] },
    }
}

/// For each fault, its arguments if it hits a machine: the server and the value.
const MACHINE_ARGS: &[[Arg; 2]; FAULT_COUNT] = &{
    let mut table = [[MACHINE; 2]; FAULT_COUNT];
    let mut n = 0;
    while n < FAULT_COUNT {
        if let Some(dial) = FAULTS[n].value_kind.levels() {
            table[n][1] = Arg::required(dial.name, ArgumentKind::Duration, dial.help);
        }
        n += 1;
    }
    table
};

/// For each fault, [`SWITCHES`] in the nested form that `Command::flag_groups` has.
const FLAG_GROUPS: &[[&[Flag]; 1]; FAULT_COUNT] = &{
    let mut table: [[&[Flag]; 1]; FAULT_COUNT] = [[&[]]; FAULT_COUNT];
    let mut n = 0;
    while n < FAULT_COUNT {
        table[n] = [&SWITCHES[n]];
        n += 1;
    }
    table
};

/// For each fault, its switch. A fault without one has an unused dummy here.
const SWITCHES: &[[Flag; 1]; FAULT_COUNT] = &{
    let mut table = [[Flag::new("", ArgumentKind::Switch, "")]; FAULT_COUNT];
    let mut n = 0;
    while n < FAULT_COUNT {
        if let Some(switch) = FAULTS[n].value_kind.switch() {
            table[n] = [Flag::new(switch.name, ArgumentKind::Switch, switch.help)];
        }
        n += 1;
    }
    table
};

const LS: Command = Command::new("ls", "List all active faults").verb(Verb::FaultLs);

const RESTART: Command = Command::new("restart", "Restart a server or an app")
    .verb(Verb::Restart)
    .args(&[Arg { kind: ArgumentKind::End(&[]), ..PROCESS }]);

const RESUME: Command = Command::new("resume", "Resume a paused server or app")
    .verb(Verb::Resume)
    .args(&[Arg { kind: ArgumentKind::End(&[]), ..PROCESS }]);

const DARK: Command = Command::new("dark", "Kill all servers of a cluster at once")
    .more(&["Its apps keep running. 'app move' takes them to another region."])
    .verb(Verb::Dark)
    .args(&[CLUSTER])
    .flag_groups(&[&[Flag::new("lose-disk", ArgumentKind::Switch, "Wipe its disk as well")]]);

const HEAL: Command = Command::new("heal", "Heal a link, or everything with 'heal all'")
    .more(&[
        "'heal all' also restarts and resumes servers and apps, repairs disks and clocks, and",
        "clears the faults that have not happened yet.",
        CLUSTER_NAME_HELP,
    ])
    .verb(Verb::Heal)
    .args(&[
        Arg::required("a", ArgumentKind::End(&["all"]), "One end, or all"),
        Arg::new("b", ArgumentKind::End(&[]), "The other end"),
    ]);

const REMOVE: Command = Command::new("remove", "Remove an app").verb(Verb::RemoveApp).args(&[APP]);

pub(super) const LINK: Command =
    Command::new("link", "Change a link, or list all links with 'link ls'")
        .more(&[
            "Settings that you omit are unchanged. 'link ls END' lists the links of one end.",
            CLUSTER_NAME_HELP,
        ])
        .verb(Verb::Link)
        .args(&[
            Arg::required("a", ArgumentKind::End(&["ls"]), "One end, or ls"),
            Arg::new("b", ArgumentKind::End(&[]), "The other end"),
        ])
        .flag_groups(&[&[
            Flag::new("latency", ArgumentKind::Duration, "How long a packet takes"),
            Flag::new("jitter", ArgumentKind::Duration, "The maximum random extra delay"),
            Flag::new(
                "loss",
                ArgumentKind::Percent,
                "The share of packets that are lost and resent",
            ),
            Flag::new("bandwidth", ArgumentKind::Bytes, "Bytes per second; 0: no limit"),
        ]])
        .console_only();

pub(super) const UNTIL: Command = Command::new("until", "Run until something happens")
    .more(&[
        "Conditions are written as in lessons: 'until event redelivered',",
        "'until stream us-east/ORDERS leader != none', 'until app worker-1 finished >= 3'.",
    ])
    .verb(Verb::Until)
    .args(&[Arg::required("condition", ArgumentKind::Condition, "The condition")])
    .console_only();

pub(super) const TOPOLOGY: Command =
    Command::new("topology", "Show the clusters, servers, apps and links")
        .more(&["To add more, see 'help region'."])
        .aliases(&["topo"])
        .verb(Verb::Topology)
        .args(&[Arg::new("what", ArgumentKind::OneOf(&["ls", "show"]), "ls: tables; show: JSON")])
        .console_only();
