//! The commands that the real CLI lacks: faults, links, the topology, and running until something happens.
//!
//! The command of each fault is made from its entry in the table of faults.

use windtunnel_engine::world::FAULTS;
use windtunnel_engine::world::faults::Target;

use super::{Arg, Command, Flag, Kind, Verb};

const PROCESS: Arg =
    Arg::required("process", Kind::End(&["leader"]), "A server, an app or a cluster");
const SERVER: Arg = Arg::required("server", Kind::Member(&["leader"]), "A server or a cluster");
const MACHINE: Arg = Arg::required("server", Kind::Machine, "A server or a cluster");
const MEMBER: Arg = Arg::required("server", Kind::Member(&[]), "A server");
const APP: Arg = Arg::required("app", Kind::Client, "The app");
const CLUSTER: Arg = Arg::required("cluster", Kind::Cluster, "The cluster");
const OF_STREAM: Arg =
    Arg::new("stream", Kind::Stream, "Only for this stream, not for all in the cluster");
const LED: Arg = Arg::new("stream", Kind::Led, "After leader: STREAM or CLUSTER/STREAM");
const ONE_END: Arg = Arg::required("a", Kind::End(&[]), "One end: a server, an app or a cluster");
const OTHER_END: Arg = Arg::required("b", Kind::End(&[]), "The other end");
const FROM: Arg = Arg::required("from", Kind::End(&[]), "From: a server, an app or a cluster");
const TO: Arg = Arg::required("to", Kind::End(&[]), "To: a server, an app or a cluster");
const SIDE: Arg = Arg::required("side", Kind::Side, "One side: names with commas between");
const OTHER_SIDE: Arg = Arg::required("other", Kind::Side, "The other side");
const THIRD_SIDE: Arg = Arg::new("third", Kind::Side, "A third side");
const ENDS: &str = "A cluster's name means all its servers.";

pub(super) const FAULT: Command = Command {
    subs: SUBS,
    own: true,
    ..Command::new(
        "fault",
        "Break servers, apps and links, and heal them again",
        &[
            "This sends no messages. It exists only in Windtunnel, not in the real CLI.",
            "A click on the page does the same, and appears here as a command.",
        ],
    )
};

const COUNT: usize = FAULTS.len();

/// The commands that inject a fault, then those that heal and list.
const SUBS: &[Command; COUNT + 6] = &{
    let mut all = [const { Command::new("", "", &[]) }; COUNT + 6];
    let mut n = 0;
    while n < COUNT {
        let kind = FAULTS[n];
        all[n] = Command {
            verb: Verb::Fault(kind),
            args: args(n),
            flags: if kind.value_kind.switch().is_some() { &FLAGS[n] } else { &[] },
            ..Command::new(kind.name, kind.help, kind.notes)
        };
        n += 1;
    }
    all[n] = DARK;
    all[n + 1] = RESTART;
    all[n + 2] = RESUME;
    all[n + 3] = HEAL;
    all[n + 4] = LS;
    all[n + 5] = REMOVE;
    all
};

/// Returns the arguments of the fault at this index of the table.
const fn args(n: usize) -> &'static [Arg] {
    match FAULTS[n].target {
        Target::Process => const { &[PROCESS, LED] },
        Target::Server => const { &[SERVER, LED] },
        Target::Machine => &MACHINES[n],
        Target::Member => const { &[MEMBER, OF_STREAM] },
        Target::App => const { &[APP] },
        Target::Cluster => const { &[CLUSTER, OF_STREAM] },
        Target::Link => const { &[ONE_END, OTHER_END] },
        Target::Direction => const { &[FROM, TO] },
        Target::Sides => const { &[SIDE, OTHER_SIDE, THIRD_SIDE] },
    }
}

/// The arguments of the faults of machines: the server and the value.
const MACHINES: &[[Arg; 2]; COUNT] = &{
    let mut all = [[MACHINE; 2]; COUNT];
    let mut n = 0;
    while n < COUNT {
        if let Some(dial) = FAULTS[n].value_kind.levels() {
            all[n][1] = Arg::required(dial.name, Kind::Duration, dial.help);
        }
        n += 1;
    }
    all
};

/// The flag of each fault that has one.
const FLAGS: &[[&[Flag]; 1]; COUNT] = &{
    let mut all: [[&[Flag]; 1]; COUNT] = [[&[]]; COUNT];
    let mut n = 0;
    while n < COUNT {
        all[n] = [&SWITCHES[n]];
        n += 1;
    }
    all
};

const SWITCHES: &[[Flag; 1]; COUNT] = &{
    let mut all = [[Flag::new("", Kind::Switch, "")]; COUNT];
    let mut n = 0;
    while n < COUNT {
        if let Some(switch) = FAULTS[n].value_kind.switch() {
            all[n] = [Flag::new(switch.name, Kind::Switch, switch.help)];
        }
        n += 1;
    }
    all
};

const LS: Command =
    Command { verb: Verb::FaultLs, ..Command::new("ls", "List all active faults", &[]) };

const RESTART: Command = Command {
    verb: Verb::Restart,
    args: &[Arg::required("process", Kind::End(&[]), "A server, an app or a cluster")],
    ..Command::new("restart", "Restart a server or an app", &[])
};

const RESUME: Command = Command {
    verb: Verb::Resume,
    args: &[Arg::required("process", Kind::End(&[]), "A server, an app or a cluster")],
    ..Command::new("resume", "Resume a paused server or app", &[])
};

const DARK: Command = Command {
    verb: Verb::Dark,
    args: &[CLUSTER],
    flags: &[&[Flag::new("lose-disk", Kind::Switch, "Wipe its disk as well")]],
    ..Command::new(
        "dark",
        "Kill all servers of a cluster at once",
        &["Its apps keep running. 'app move' takes them to another region."],
    )
};

const HEAL: Command = Command {
    verb: Verb::Heal,
    args: &[
        Arg::required("a", Kind::End(&["all"]), "One end, or all"),
        Arg::new("b", Kind::End(&[]), "The other end"),
    ],
    ..Command::new(
        "heal",
        "Heal a link, or everything with 'heal all'",
        &[
            "'heal all' also restarts and resumes servers and apps, repairs disks and clocks, and",
            "clears the faults that have not happened yet.",
            ENDS,
        ],
    )
};

const REMOVE: Command =
    Command { verb: Verb::RemoveApp, args: &[APP], ..Command::new("remove", "Remove an app", &[]) };

pub(super) const LINK: Command = Command {
    verb: Verb::Link,
    args: &[
        Arg::required("a", Kind::End(&["ls"]), "One end, or ls"),
        Arg::new("b", Kind::End(&[]), "The other end"),
    ],
    flags: &[&[
        Flag::new("latency", Kind::Duration, "How long a packet takes"),
        Flag::new("jitter", Kind::Duration, "Random extra time, at most"),
        Flag::new("loss", Kind::Percent, "The share of packets that get lost (and are sent again)"),
        Flag::new("bandwidth", Kind::Bytes, "Bytes per second; 0: no limit"),
    ]],
    own: true,
    ..Command::new(
        "link",
        "Change a link, or list all links with 'link ls'",
        &[
            "Settings that you do not give stay as they are. 'link ls END' lists the links of one end.",
            ENDS,
        ],
    )
};

pub(super) const UNTIL: Command = Command {
    verb: Verb::Until,
    args: &[Arg::required("condition", Kind::Condition, "The condition")],
    own: true,
    ..Command::new(
        "until",
        "Run until something happens",
        &[
            "The conditions are those of lessons: 'until event redelivered',",
            "'until stream us-east/ORDERS leader != none', 'until app worker-1 finished >= 3'.",
        ],
    )
};

pub(super) const TOPOLOGY: Command = Command {
    aliases: &["topo"],
    verb: Verb::Topology,
    args: &[Arg::new("what", Kind::OneOf(&["ls", "show"]), "ls: tables; show: JSON")],
    own: true,
    ..Command::new(
        "topology",
        "Show the clusters, servers, apps and links",
        &["To add more, see 'help region'."],
    )
};
