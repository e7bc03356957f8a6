//! A link between two processes: its properties, its state, and the frames in flight.

use windtunnel_engine::kernel::{EventKind, LinkSpec, ProcId, Time};
use windtunnel_engine::world::Input;
use windtunnel_engine::world::faults::{BLOCK, CUT};
use windtunnel_model::traffic_class::Class;
use windtunnel_model::{
    Action, Fact, Inspection, InspectorActionKind, LinkProperty, Row, Section, Tab, Tone,
};
use windtunnel_query::Entity;
use windtunnel_query::format::loss;
use windtunnel_query::names::Names;

use super::parts::{badge, fact, facts, note, process_fact, row, stat, table};

pub(super) fn inspect(names: Names<'_>, a: ProcId, b: ProcId) -> Option<Inspection> {
    let world = names.world();
    let link = world.sim().link(a, b)?;
    let low = a.min(b);
    let high = a.max(b);
    let spec = link.spec;
    let direction = |from: ProcId, to: ProcId, blocked: bool| {
        let state = match (link.cut, blocked) {
            (true, _) => "cut: its connections are closed",
            (_, true) => "blocked: packets are dropped silently",
            _ => "open",
        };
        fact(&format!("{} to {}", names.name(from), names.name(to)), state)
    };
    let mut list =
        vec![process_fact(names, "one end", low), process_fact(names, "other end", high)];
    list.extend(properties(&spec));
    list.extend([direction(low, high, link.blocked[0]), direction(high, low, link.blocked[1])]);
    let flights = flights(names, |from, to| (from.min(to), from.max(to)) == (low, high));
    let mut badges = Vec::new();
    if link.cut {
        badges.push(badge("cut", Tone::Fault));
    } else if link.is_faulty() {
        badges.push(badge("blocked", Tone::Fault));
    } else {
        badges.push(badge("open", Tone::Ack));
    }
    if spec.loss.numerator > 0 {
        badges.push(badge("lossy", Tone::Fault));
    }
    Some(Inspection {
        badges,
        stats: vec![stat("latency", spec.latency), stat("in flight", flights.len())],
        tabs: vec![Tab {
            name: "Link",
            sections: vec![
                facts("", list),
                flights_table(flights),
                note(
                    "Links behave like TCP: a lost packet is sent again after at least 200 ms, \
                     and everything behind it waits.",
                ),
            ],
        }],
        actions: actions(world.name(low), world.name(high), link.is_faulty()),
        ..Inspection::new(
            Entity::link(a, b),
            "link",
            format!("{} – {}", names.name(low), names.name(high)),
        )
    })
}

/// Returns the frames in flight whose sender and receiver match.
pub(super) fn flights(names: Names<'_>, is_between: impl Fn(ProcId, ProcId) -> bool) -> Vec<Row> {
    let now = names.world().now();
    let flights = names.world().sim().in_flight().into_iter().filter_map(|(sent, arrives)| {
        let event = names.event(sent)?;
        let EventKind::Sent { to, .. } = event.kind else { return None };
        if !is_between(event.place, to) {
            return None;
        }
        let class = Class::from_event(names.trace(), event)?;
        Some(Row {
            entity: Some(Entity::Event(sent)),
            tone: Some(class.token()),
            ..row(vec![
                class.label().to_owned(),
                windtunnel_captions::event(names.into(), event).text(),
                match arrives {
                    Time::MAX => "when the link is healed".to_owned(),
                    at => at.since(now).to_string(),
                },
            ])
        })
    });
    flights.collect()
}

pub(super) fn flights_table(flights: Vec<Row>) -> Section {
    table("In flight", vec!["Class", "What", "Arrives in"], flights, "Nothing is in flight.")
}

/// Returns the properties that a link's sliders change.
pub(super) fn properties(spec: &LinkSpec) -> [Fact; 4] {
    [
        fact("latency", spec.latency),
        fact("jitter", LinkProperty::Jitter.text(spec)),
        fact("loss", loss(spec)),
        fact("bandwidth", LinkProperty::Bandwidth.text(spec)),
    ]
}

fn actions(a: &str, b: &str, faulty: bool) -> Vec<Action> {
    if faulty {
        return vec![heal_action(a, b)];
    }
    let label = format!("Block traffic to {b}");
    vec![
        cut_action(a, b),
        Action::new(label, InspectorActionKind::Fault(&BLOCK), BLOCK.between(a, b)),
    ]
}

pub(super) fn heal_action(a: &str, b: &str) -> Action {
    Action::new("Heal", InspectorActionKind::Heal, Input::Heal { a: a.to_owned(), b: b.to_owned() })
}

pub(super) fn cut_action(a: &str, b: &str) -> Action {
    Action::new("Cut", InspectorActionKind::Fault(&CUT), CUT.between(a, b))
}
