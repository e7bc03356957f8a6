//! One fault is left out, or has another length, kind or victim. The target is the index of its input.

use std::ops::Range;

use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::faults::{CRASH, FAULTS, FaultTarget, PAUSE, WIN, WayDown};
use windtunnel_engine::world::{Cluster, Fault, Input, Topology};

use super::kind::{ChangeKind, Scope, Visitor, Wording};
use super::plan::{Plan, TimedFault};
use super::thing::Thing;
use super::value::{Value, ValueType};
use crate::roles::{Victim, is_heal};

const LENGTH: ValueType = ValueType::Time { range: Span::millis(10)..=Span::secs(600), zero: None };

/// Leaves out a fault.
pub static FAULT: ChangeKind = ChangeKind {
    name: "fault",
    title: "Fault",
    value_type: ValueType::Choice(&["left out"]),
    ready: &["left out"],
    label: Wording::Text("without that fault"),
    question: Wording::Text("{thing} had not happened"),
    note: "All other actions stay the same, even those that only made sense after this fault.",
    scope: Scope::Run { thing: Thing::Fault, visit: leave_out },
};

/// Heals a crash, a pause or a broken link after a time.
pub static FAULT_LENGTH: ChangeKind = ChangeKind {
    name: "fault_length",
    title: "Fault duration",
    value_type: LENGTH,
    ready: &["1 s", "10 s", "3 min"],
    label: Wording::Text("with the fault healed after {}"),
    question: Wording::Text("{thing} had been over after {}"),
    note: "The other actions keep their times, so the fault may now overlap different ones.",
    scope: Scope::Run { thing: Thing::Fault, visit: set_length },
};

/// Pauses a process for a time, in the place of its crash.
pub static FREEZE: ChangeKind = ChangeKind {
    name: "freeze",
    title: "Pause instead of crash",
    value_type: LENGTH,
    ready: &["1 s", "10 s", "1 min"],
    label: Wording::Text("with a pause of {} instead"),
    question: Wording::Text("{thing} had been a pause of {}"),
    note: "A paused process keeps its memory. By the time it resumes, the others may have moved on.",
    scope: Scope::Run { thing: Thing::Fault, visit: freeze },
};

/// Lets a server go down in another way.
pub static FAULT_KIND: ChangeKind = ChangeKind {
    name: "fault_kind",
    title: "Kind of failure",
    value_type: ValueType::Choice(&WAY_DOWN_NAMES),
    ready: &WAY_DOWN_NAMES,
    label: Wording::Text("with a {} instead"),
    question: Wording::Text("{thing} had been a {}"),
    note: "A shutdown flushes the files, and lets a leader hand over. Files survive a crash, a power cut \
        erases what is not flushed, and a disk loss erases everything.",
    scope: Scope::Run { thing: Thing::Fault, visit: set_kind },
};

/// Lets other servers go down. Their roles are those in the cluster's fullest stream.
pub static FAULT_VICTIM: ChangeKind = ChangeKind {
    name: "fault_victim",
    title: "Fault target",
    value_type: ValueType::Choice(&[
        "the leader",
        "a follower",
        "its whole cluster",
        "the leader and a follower",
        "two followers",
    ]),
    ready: &[
        "the leader",
        "a follower",
        "the leader and a follower",
        "two followers",
        "its whole cluster",
    ],
    label: Wording::Text("with the fault on {}"),
    question: Wording::Text("{thing} had hit {} instead"),
    note: "A stream needs an election only if its leader fails, and stops without a majority. It \
        acknowledges a message only when a majority of its replicas has it.",
    scope: Scope::Run { thing: Thing::Fault, visit: set_victim },
};

/// Lets the server of an app crash with it, as if they shared a machine.
pub static SHARED_CRASH: ChangeKind = ChangeKind {
    name: "shared_crash",
    title: "Also crash",
    value_type: ValueType::Choice(&["its server"]),
    ready: &["its server"],
    label: Wording::Text("with its server crashing too"),
    question: Wording::Text("{thing} had taken its server down too"),
    note: "The server stays down. A stream goes on if a majority of its replicas is left, and needs an \
        election only if that server was its leader.",
    scope: Scope::Run { thing: Thing::Fault, visit: crash_server_too },
};

/// The names of the ways in which a server goes down, each at its [`WayDown::index`]. A constant expression
/// has no iterators, but it lets the compiler refuse an index that is taken or leaves a gap.
static WAY_DOWN_NAMES: [&str; count_ways_down()] = {
    let mut names = [""; count_ways_down()];
    let mut kinds = FAULTS.as_slice();
    while let [kind, other_kinds @ ..] = kinds {
        let mut ways = kind.experiments.ways_down;
        while let [way, other_ways @ ..] = ways {
            assert!(names[way.index].is_empty(), "two ways down have the same index");
            names[way.index] = way.name;
            ways = other_ways;
        }
        kinds = other_kinds;
    }
    names
};

const fn count_ways_down() -> usize {
    let (mut kinds, mut count) = (FAULTS.as_slice(), 0);
    while let [kind, others @ ..] = kinds {
        count += kind.experiments.ways_down.len();
        kinds = others;
    }
    count
}

/// The victims, in the order of [`FAULT_VICTIM`]'s words. The leader comes last, because it is needed to find
/// a follower.
const VICTIMS: [&[Victim]; 5] = [
    &[Victim::Leader],
    &[Victim::Follower],
    &[Victim::All],
    &[Victim::Follower, Victim::Leader],
    &[Victim::Follower, Victim::Follower],
];

/// Visits each fault for which `value` returns its current value. Returns the inputs of the one to change,
/// and its new value.
fn visit(
    plan: &Plan,
    visitor: &mut Visitor<'_>,
    value: impl Fn(&Input) -> Option<Value>,
) -> Option<(Range<usize>, u64)> {
    let mut faults: Vec<(Range<usize>, &Input)> = (plan.faults.iter())
        .filter_map(|range| Some((range.clone(), plan.inputs[range.start].first()?)))
        .collect();
    // The choice of an election's winner only prepares the fault that a story is about.
    faults.sort_by_key(|(_, first)| matches!(first, Input::Fault(it) if *it.kind == WIN));
    faults.into_iter().find_map(|(range, first)| {
        let current = value(first)?;
        match visitor.visit_value(&range.start.to_string(), Some(range.start), &current)? {
            Value::Number(wanted) => Some((range, *wanted)),
            _ => None,
        }
    })
}

/// Visits the faults that meet a condition, as [`visit`] does.
fn visit_if(
    plan: &Plan,
    visitor: &mut Visitor<'_>,
    applies: impl Fn(&Fault) -> bool,
) -> Option<(Range<usize>, u64)> {
    visit(plan, visitor, |input| {
        matches!(input, Input::Fault(it) if applies(it)).then_some(Value::AsRecorded)
    })
}

fn leave_out(plan: &mut Plan, visitor: &mut Visitor<'_>) {
    if let Some((actions, _)) = visit(plan, visitor, |_| Some(Value::AsRecorded)) {
        plan.inputs[actions].fill(Vec::new());
    }
}

fn set_length(plan: &mut Plan, visitor: &mut Visitor<'_>) {
    if let Some((actions, nanos)) = visit_if(plan, visitor, |it| it.kind.experiments.has_length) {
        plan.timed_fault = Some(TimedFault { actions, length: Span(nanos) });
    }
}

fn freeze(plan: &mut Plan, visitor: &mut Visitor<'_>) {
    if let Some((actions, nanos)) = visit_if(plan, visitor, |fault| *fault.kind == CRASH) {
        replace(plan, actions.clone(), &PAUSE.fault(Vec::new(), Fault::NO_VALUE));
        plan.timed_fault = Some(TimedFault { actions, length: Span(nanos) });
    }
}

/// Returns a fault without a target that takes a server down in the way with this index.
fn fault_of_way_down(index: u64) -> Option<Fault> {
    FAULTS.iter().find_map(|kind| {
        let way = kind.experiments.ways_down.iter().find(|way| way.index as u64 == index)?;
        Some(kind.fault(Vec::new(), way.value))
    })
}

fn way_down(fault: &Fault) -> Option<&'static WayDown> {
    fault.kind.experiments.ways_down.iter().find(|way| way.value == fault.value)
}

/// Returns the cluster whose servers a fault hits; none if it hits an app.
fn hit_cluster<'a>(topology: &'a Topology, fault: &Fault) -> Option<&'a Cluster> {
    let name = fault.target_name().split('/').next()?;
    topology.clusters.iter().find(|cluster| cluster.name == name)
}

fn set_kind(plan: &mut Plan, visitor: &mut Visitor<'_>) {
    let current = |input: &Input| {
        let Input::Fault(fault) = input else { return None };
        hit_cluster(&plan.topology, fault)?;
        Some(Value::Number(way_down(fault)?.index as u64))
    };
    if let Some((actions, index)) = visit(plan, visitor, current)
        && let Some(model) = fault_of_way_down(index)
    {
        replace(plan, actions, &model);
    }
}

fn set_victim(plan: &mut Plan, visitor: &mut Visitor<'_>) {
    let has_others = |fault: &Fault| {
        way_down(fault).is_some()
            && hit_cluster(&plan.topology, fault).is_some_and(|it| it.servers.len() > 1)
    };
    if let Some((actions, index)) = visit_if(plan, visitor, has_others)
        && let Some(victims) = VICTIMS.get(index as usize)
    {
        plan.victims.insert(actions.start, victims);
        let fault = &mut plan.inputs[actions.start];
        *fault = fault.iter().cycle().take(victims.len()).cloned().collect();
        plan.inputs[actions.start + 1..actions.end].fill(Vec::new());
    }
}

fn crash_server_too(plan: &mut Plan, visitor: &mut Visitor<'_>) {
    let crashes_app =
        |fault: &Fault| *fault.kind == CRASH && hit_cluster(&plan.topology, fault).is_none();
    if let Some((actions, _)) = visit_if(plan, visitor, crashes_app) {
        // The first of the two crashes goes to the server, while the app's connection still names it.
        plan.victims.insert(actions.start, &[Victim::AppServer]);
        plan.inputs[actions.start].extend_from_within(..);
    }
}

/// Gives some faults the kind and the value of another.
fn replace(plan: &mut Plan, actions: Range<usize>, model: &Fault) {
    for input in plan.inputs[actions].iter_mut().flatten() {
        if let Input::Fault(fault) = input {
            *fault = Fault { at: std::mem::take(&mut fault.at), ..model.clone() };
        }
    }
}

const fn breaks_links(fault: &Fault) -> bool {
    matches!(fault.kind.target, FaultTarget::Link | FaultTarget::Direction | FaultTarget::Sides)
}

/// Returns why a run would not mean the same with more servers, as a clause; none if it would.
pub(super) fn obstacle_to_more_servers(
    inputs: &[Option<&Input>],
    faults: &[Range<usize>],
) -> Option<&'static str> {
    if faults.iter().any(|inputs| inputs.len() > 1) {
        return Some("a fault of this run names every server, and a new one would escape it");
    }
    inputs.iter().flatten().find_map(|input| match input {
        Input::Fault(fault)
            if breaks_links(fault) && fault.at.iter().any(|end| end.contains('/')) =>
        {
            Some(
                "this run cuts the links between named servers, and a new one would keep its links",
            )
        }
        Input::Link { .. } => Some("this run changes the link between named servers or regions"),
        Input::Grow(_) => Some("this run changes its servers or regions itself"),
        _ => None,
    })
}

/// Returns the faults among inputs, each as the indexes of its inputs.
pub(super) fn find(topology: &Topology, inputs: &[Option<&Input>]) -> Vec<Range<usize>> {
    let mut found = Vec::new();
    let mut next = 0;
    while let Some(rest @ [first, ..]) = inputs.get(next..) {
        let count = match first {
            Some(Input::Fault(fault)) if !is_heal(fault) => {
                whole_cluster_fault(topology, fault, rest).unwrap_or(1)
            }
            Some(Input::Link { .. }) => 1,
            _ => {
                next += 1;
                continue;
            }
        };
        found.push(next..next + count);
        next += count;
    }
    found
}

/// Returns a fault in words, given its inputs.
pub(super) fn describe(inputs: &[Option<&Input>]) -> Option<String> {
    match inputs {
        [Some(Input::Link { a, b, .. })] => Some(format!("the link {a} – {b} changes")),
        [Some(Input::Fault(fault))] => Some(fault.sentence()),
        [Some(Input::Fault(first)), ..] => {
            let (cluster, _) = first.target_name().split_once('/')?;
            Some(Fault { at: vec![format!("all of {cluster}")], ..first.clone() }.sentence())
        }
        _ => None,
    }
}

/// Returns a fault as a noun phrase, given its inputs: "the crash of us-east/n2".
pub(super) fn noun_phrase(inputs: &[Option<&Input>]) -> Option<String> {
    let quoted = || Some(format!("the fault “{}”", describe(inputs)?));
    let [Some(Input::Fault(fault)), others @ ..] = inputs else { return quoted() };
    let name = fault.target_name();
    let victim = if others.is_empty() { name } else { name.split('/').next()? };
    if let Some(noun) = way_down(fault).map(|way| way.noun).or(fault.kind.experiments.noun) {
        return Some(format!("{noun} {victim}"));
    }
    if fault.kind.target == FaultTarget::Sides {
        return Some("the network split".to_owned());
    }
    if breaks_links(fault) {
        return Some(format!("the cut between {}", fault.at.join(" and ")));
    }
    quoted()
}

/// Returns the number of inputs at the front, if they give each server of a cluster the same fault as the
/// first: a region that goes dark is one fault.
fn whole_cluster_fault(
    topology: &Topology,
    first: &Fault,
    inputs: &[Option<&Input>],
) -> Option<usize> {
    let (name, _) = first.target_name().split_once('/')?;
    let servers = &topology.clusters.iter().find(|cluster| cluster.name == name)?.servers;
    let front = inputs.get(..servers.len())?;
    let hits = |input: &Input, server: &str| {
        let Input::Fault(Fault { kind, at, value, stream }) = input else { return false };
        (*kind, *value, stream) == (first.kind, first.value, &first.stream)
            && matches!(&at[..], [only] if only.split_once('/') == Some((name, server)))
    };
    let is_hit = |server: &String| front.iter().flatten().any(|input| hits(input, server));
    if servers.iter().all(is_hit) { Some(front.len().max(1)) } else { None }
}
