//! A link: its properties, its state, and the frames in flight.

use windtunnel_engine::kernel::{EventKind, ProcId, Time};
use windtunnel_engine::world::Input;
use windtunnel_engine::world::faults::{BLOCK, CUT};

use super::parts::{badge, fact, fact_of, facts, row, stat, table};
use crate::base::entity::Entity;
use crate::base::format::loss;
use crate::base::names::Names;
use crate::base::palette::Token;
use crate::base::traffic_class::Class;
use crate::model::{Action, ActionKind, Inspection, LinkProperty, Row, Section, Tab};
use crate::text::caption;

pub(super) fn inspect(names: Names<'_>, a: ProcId, b: ProcId) -> Option<Inspection> {
    let world = names.world();
    let link = world.sim().link(a, b)?;
    let low = a.min(b);
    let high = a.max(b);
    let spec = link.spec;
    let way = |from: ProcId, to: ProcId, blocked: bool| {
        let state = match (link.cut, blocked) {
            (true, _) => "cut: its connections are closed",
            (_, true) => "blocked: packets are dropped silently",
            _ => "open",
        };
        fact(&format!("{} to {}", names.name(from), names.name(to)), state)
    };
    let mut list = vec![
        fact_of("one end", names.name(low), names.entity(low)),
        fact_of("other end", names.name(high), names.entity(high)),
        fact("latency", spec.latency),
        fact("jitter", LinkProperty::Jitter.text(&spec)),
        fact("loss", loss(&spec)),
        fact("bandwidth", LinkProperty::Bandwidth.text(&spec)),
        way(low, high, link.blocked[0]),
        way(high, low, link.blocked[1]),
    ];
    let flights = flights(names, |from, to| (from.min(to), from.max(to)) == (low, high));
    let mut badges = Vec::new();
    if link.cut {
        badges.push(badge("cut", Token::Fault));
    } else if link.is_faulty() {
        badges.push(badge("blocked", Token::Fault));
    } else {
        badges.push(badge("open", Token::Ack));
    }
    if spec.loss.numerator > 0 {
        badges.push(badge("lossy", Token::Fault));
    }
    let in_flight = flights.len();
    let mut actions = actions(world.name(low), world.name(high), link.is_faulty());
    let joined = world.cluster_link(low, high);
    if let Some(joined) = joined {
        list.insert(2, fact("leaf link", format!("{} is a leaf of {}", joined.from, joined.to)));
        let denied = |patterns: &[String], from: &str, to: &str| {
            (!patterns.is_empty())
                .then(|| fact(&format!("not sent from {from} to {to}"), patterns.join(", ")))
        };
        // Denied imports are not exported either.
        let mut out = joined.deny_exports.clone();
        out.extend(
            joined.deny_imports.iter().filter(|d| !joined.deny_exports.contains(d)).cloned(),
        );
        list.extend(denied(&out, &joined.from, &joined.to));
        list.extend(denied(&joined.deny_imports, &joined.to, &joined.from));
        actions.push(cut_or_heal(&joined.from, &joined.to, link.cut));
    }
    Some(Inspection {
        entity: Entity::link(a, b),
        kind: "link",
        title: format!("{} – {}", names.name(low), names.name(high)),
        place: String::new(),
        badges,
        shown_as: None,
        stats: vec![stat("latency", spec.latency), stat("in flight", in_flight)],
        tabs: vec![Tab {
            name: "Link",
            sections: vec![
                facts("", list),
                table(
                    "In flight",
                    vec!["Class", "What", "Arrives in"],
                    flights,
                    "Nothing is in flight.",
                ),
                Section::Note(
                    "Links behave like TCP: a lost packet is sent again after at least 200 ms, \
                     and everything behind it waits."
                        .to_owned(),
                ),
            ],
        }],
        knobs: None,
        actions,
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
        let class = Class::of(names.trace(), event)?;
        Some(Row {
            entity: Some(Entity::Event(sent)),
            tone: Some(class.token()),
            ..row(vec![
                class.label().to_owned(),
                caption::event(names, event).text(),
                match arrives {
                    Time::MAX => "when the link is healed".to_owned(),
                    at => at.since(now).to_string(),
                },
            ])
        })
    });
    flights.collect()
}

/// Returns the action for all links between two clusters: if only one is cut, the leaf node uses another.
fn cut_or_heal(leaf: &str, hub: &str, cut: bool) -> Action {
    let a = leaf.to_owned();
    let b = hub.to_owned();
    Action {
        label: format!("{} all links {leaf}–{hub}", if cut { "Heal" } else { "Cut" }),
        fault: !cut,
        kind: if cut { ActionKind::Heal } else { ActionKind::Fault(&CUT) },
        input: if cut { Input::Heal { a, b } } else { CUT.between(a, b) },
    }
}

fn actions(a: &str, b: &str, faulty: bool) -> Vec<Action> {
    let a = a.to_owned();
    let b = b.to_owned();
    if faulty {
        return vec![Action {
            label: "Heal".to_owned(),
            fault: false,
            kind: ActionKind::Heal,
            input: Input::Heal { a, b },
        }];
    }
    vec![
        Action {
            label: "Cut".to_owned(),
            fault: true,
            kind: ActionKind::Fault(&CUT),
            input: CUT.between(&a, &b),
        },
        Action {
            label: format!("Block traffic to {b}"),
            fault: true,
            kind: ActionKind::Fault(&BLOCK),
            input: BLOCK.between(a, b),
        },
    ]
}
