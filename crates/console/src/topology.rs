//! `fault`, `link`, `app`, `region` and `topology`: the commands that the real CLI lacks. They change the
//! world directly, or show its topology; no client sends anything.

use windtunnel_engine::kernel::{Link, LinkSpec, ProcId, ProcState, Ratio};
use windtunnel_engine::nats::time::go_duration;
use windtunnel_engine::world::{Growth, Input, LinkKind, World};

use super::change::Change;
use super::echo::echo;
use super::format::ibytes;
use super::growth;
use super::handlers::{Invocation, Verb};
use super::line::Line;
use super::table::Table;

/// The result of a `fault`, `link`, `app`, `region` or `topology` command.
pub(super) struct CommandResult {
    pub(super) lines: Vec<Line>,
    /// False if it failed.
    pub(super) is_ok: bool,
    /// The inputs for the world.
    pub(super) inputs: Vec<Input>,
}

impl CommandResult {
    fn success(lines: Vec<Line>) -> Self {
        Self { lines, is_ok: true, inputs: Vec::new() }
    }
    fn failure(why: impl std::fmt::Display) -> Self {
        Self { is_ok: false, ..Self::success(vec![Line::error(why)]) }
    }
}

/// Runs a `fault`, `link`, `app`, `region` or `topology` command; returns `None` for all others.
pub(super) fn run(invocation: &Invocation, world: &World) -> Option<CommandResult> {
    let shown = |lines| Some(CommandResult::success(lines));
    match (invocation.verb, invocation.arg(0)) {
        (Verb::Topology, Some("show")) => {
            let text = serde_json::to_string_pretty(world.topology()).unwrap_or_default();
            return shown(text.lines().map(Line::plain).collect());
        }
        (Verb::Topology, _) => return shown(topology(world)),
        (Verb::FaultLs, _) => return shown(faults(world)),
        (Verb::Link, Some("ls")) => {
            return match invocation.arg(1).map(|end| world.full_name(end)).transpose() {
                Ok(end) => shown(links(world, end.as_deref())),
                Err(why) => Some(CommandResult::failure(why)),
            };
        }
        _ => {}
    }
    if let Some(growth) = growth::read(invocation, world) {
        return Some(growth.map_or_else(CommandResult::failure, |growth| {
            grow(growth, invocation.is_on("force"), world)
        }));
    }
    let change = Change::read(invocation)?;
    Some(match change.and_then(|change| Ok((change.inputs(world)?, change))) {
        Err(why) => CommandResult::failure(why),
        Ok((inputs, change)) => {
            let lines = side_effects(&change, &inputs);
            CommandResult { inputs, ..CommandResult::success(lines) }
        }
    })
}

/// Grows the world, and says what follows from that. A loss of data must be confirmed.
fn grow(growth: Growth, is_confirmed: bool, world: &World) -> CommandResult {
    let consequences = world.consequences(&growth);
    if let Some(loss) = consequences.iter().find(|one| one.loses_data && !is_confirmed) {
        return CommandResult::failure(format!("{} To do it anyway, add --force.", loss.text));
    }
    let lines = consequences.into_iter().map(|one| Line::hint(one.text)).collect();
    CommandResult { inputs: vec![Input::Grow(growth)], ..CommandResult::success(lines) }
}

/// Returns the effects of a change that the line itself does not name.
fn side_effects(change: &Change, inputs: &[Input]) -> Vec<Line> {
    match change {
        Change::Input(_) | Change::Link { .. } | Change::MoveApp(_) => Vec::new(),
        Change::Dark { cluster, .. } if inputs.is_empty() => {
            vec![Line::hint(format!("All servers in {cluster} are already down."))]
        }
        Change::Dark { .. } | Change::Leader { .. } | Change::AddApp(_) => {
            inputs.iter().filter_map(echo).map(Line::hint).collect()
        }
    }
}

/// Returns the tables of clusters, servers, apps and links.
fn topology(world: &World) -> Vec<Line> {
    let mut lines = Vec::new();
    let topology = world.topology();
    let mut table = Table::new("Clusters", &["Cluster", "Domain", "Servers"]);
    for cluster in &topology.clusters {
        table.row(vec![
            cluster.name.as_str().into(),
            cluster.domain.as_deref().unwrap_or_default().into(),
            cluster.servers.join(", ").into(),
        ]);
    }
    push_table(&mut lines, &table);
    let mut table = Table::new("Servers", &["Server", "State", "Streams", "Clients"]);
    for (process, state, server) in world.servers() {
        let streams: Vec<&str> = server.streams().map(|(name, _)| &**name).collect();
        table.row(vec![
            world.name(process).into(),
            state_name(state).into(),
            streams.join(", ").into(),
            (server.router().clients().len() as u64).into(),
        ]);
    }
    push_table(&mut lines, &table);
    let mut table = Table::new("Apps", &["App", "Kind", "Cluster", "State", "Connected to"]);
    for process in world.apps() {
        let known = world.client_spec(process).zip(world.sim().state(process));
        let Some((spec, state)) = known else { continue };
        table.row(vec![
            world.name(process).into(),
            spec.shown_role().to_string().into(),
            spec.cluster.as_str().into(),
            state_name(state).into(),
            world.connected_to(process).map_or("", |server| world.name(server)).into(),
        ]);
    }
    push_table(&mut lines, &table);
    let (gateways, leafs): (Vec<_>, Vec<_>) =
        topology.links.iter().partition(|link| link.kind == LinkKind::Gateway);
    if !gateways.is_empty() {
        let mut table = Table::new("Gateways", &["Between", "And"]);
        for link in gateways {
            table.row(vec![link.from.as_str().into(), link.to.as_str().into()]);
        }
        push_table(&mut lines, &table);
    }
    if !leafs.is_empty() {
        let mut table = Table::new("Links", &["Leaf", "Hub", "Denied in", "Denied out"]);
        for link in leafs {
            table.row(vec![
                link.from.as_str().into(),
                link.to.as_str().into(),
                link.deny_imports.join(", ").into(),
                link.deny_exports.join(", ").into(),
            ]);
        }
        push_table(&mut lines, &table);
    }
    lines.push(Line::hint("'link ls' shows the current state of each link."));
    lines
}

/// Lists the active faults.
fn faults(world: &World) -> Vec<Line> {
    let faults = world.faults();
    if faults.is_empty() {
        return vec![Line::hint("Nothing is broken.".to_owned())];
    }
    let mut lines: Vec<Line> = faults.iter().map(|fault| Line::plain(fault.state())).collect();
    lines.push(Line::hint("'fault heal all' heals everything."));
    lines
}

/// Lists the current state of all links, or of those of one end.
fn links(world: &World, end: Option<&str>) -> Vec<Line> {
    let belongs = |process: ProcId, end: &str| {
        let cluster = world.cluster_of(process).and_then(|at| world.topology().cluster(at));
        let of_cluster = cluster.is_some_and(|cluster| cluster.name == end);
        world.name(process) == end || of_cluster && world.server(process).is_some()
    };
    let headers = ["A", "B", "Latency", "Jitter", "Loss", "Bandwidth", "Fault"];
    let mut table = Table::new("Links", &headers);
    let mut has_rows = false;
    for ((a, b), link) in world.sim().links() {
        let shown = end.is_none_or(|end| belongs(a, end) || belongs(b, end));
        if !shown || world.is_removed(a) || world.is_removed(b) {
            continue;
        }
        has_rows = true;
        let LinkSpec { latency, jitter, loss, bandwidth } = link.spec;
        table.row(vec![
            world.name(a).into(),
            world.name(b).into(),
            go_duration(latency.as_nanos()).into(),
            go_duration(jitter.as_nanos()).into(),
            percent(loss).into(),
            if bandwidth == 0 { "no limit".to_owned() } else { format!("{}/s", ibytes(bandwidth)) }
                .into(),
            link_fault(world, a, b, link).into(),
        ]);
    }
    match end {
        Some(end) if !has_rows => vec![Line::hint(format!("{end:?} has no links."))],
        _ => table.lines().into_iter().map(Line::plain).collect(),
    }
}

fn push_table(lines: &mut Vec<Line>, table: &Table) {
    lines.extend(table.lines().into_iter().map(Line::plain));
    lines.push(Line::plain(""));
}

const fn state_name(state: ProcState) -> &'static str {
    match state {
        ProcState::Up => "up",
        ProcState::Paused => "paused",
        ProcState::Down => "down",
    }
}

/// Formats a ratio as a percentage, with at most one decimal.
fn percent(ratio: Ratio) -> String {
    let tenths = u64::from(ratio.numerator) * 1_000 / u64::from(ratio.denominator.max(1));
    match tenths % 10 {
        0 => format!("{}%", tenths / 10),
        tenth => format!("{}.{tenth}%", tenths / 10),
    }
}

/// Describes the fault of a link; empty if it has none.
fn link_fault(world: &World, a: ProcId, b: ProcId, link: &Link) -> String {
    let a = world.name(a);
    let b = world.name(b);
    match (link.cut, link.blocked) {
        (true, _) => "cut".to_owned(),
        (_, [true, true]) => "blocked".to_owned(),
        (_, [true, false]) => format!("blocked from {a} to {b}"),
        (_, [false, true]) => format!("blocked from {b} to {a}"),
        (_, [false, false]) => String::new(),
    }
}
