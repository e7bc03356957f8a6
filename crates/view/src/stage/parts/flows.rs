//! The arrows from streams to their mirrors and aggregates. One with a filter or a transform runs through a
//! row of its own above the tape that it enters, so its label always has room.

use std::sync::Arc;

use super::{StageContext, StreamPlace};
use crate::base::entity::Entity;
use crate::base::palette::Token;
use crate::events::related::Related;
use crate::model::{FlowLine, Pill, Point, Rect, TextStyle, Way};
use crate::query::flow::{Flow, FlowState};
use crate::stage::layout::edges::{EdgeRouter, Endpoint, straightened};
use crate::stage::layout::labels::{LabelPlacer, fit, plate};
use crate::stage::layout::{ClusterLayout, TapePlace};

/// The number of arrows up to which all are drawn, even between streams that are lines.
const FEW: usize = 4;
/// The distance between the tips of two labelled arrows, and that of the first from the labels.
const TIPS_APART: f64 = 11.0;
/// The width of a plate beyond its text.
const PLATE: f64 = 14.0;

/// Returns the label that a flow needs a row for: its filter or transform, or that its origin is missing.
pub(super) fn label(flow: &Flow<'_>) -> Option<String> {
    match flow.takes() {
        _ if flow.state == FlowState::Orphaned => Some(format!("no stream {}", flow.origin())),
        Some(filter) if flow.source.subject_transforms.iter().all(|it| it.dest.is_empty()) => {
            Some(format!("only {filter}"))
        }
        transform => transform,
    }
}

/// A stream at an end of an arrow.
#[derive(Clone, Copy)]
struct End {
    cluster: usize,
    tape: TapePlace,
}

impl End {
    /// Returns its left and right end at a height.
    fn at(self, y: f64) -> Endpoint {
        let TapePlace { rect, beside, .. } = self.tape;
        let ends = [Point::new(rect.x - beside - 1.0, y), Point::new(rect.right() + 1.0, y)];
        Endpoint { panel: self.cluster, ends }
    }

    fn middle(self) -> Endpoint {
        self.at(self.tape.rect.centre().y)
    }
}

/// The row of a labelled arrow.
struct Inlet {
    text: String,
    y: f64,
    /// The distance of its tip from the end of the tape at which it enters.
    reach: f64,
}

/// Draws the arrows. Of many between lines, only those are drawn that the user looks at.
pub(super) fn draw(
    view: StageContext<'_>,
    placer: &mut LabelPlacer,
    placed: &[StreamPlace],
) -> Vec<FlowLine> {
    let end = |cluster: usize, stream: &str| {
        let place =
            placed.iter().find(|place| place.cluster == cluster && *place.name == *stream)?;
        Some(End { cluster, tape: *view.layout.clusters.get(cluster)?.tapes.get(place.slot)? })
    };
    let walls: Vec<Rect> = view.layout.clusters.iter().map(wall).collect();
    let router = EdgeRouter::new(view.layout.view, &walls);
    let line = |(lane, flow): (usize, &Flow<'_>)| {
        let to = end(flow.cluster, flow.stream)?;
        let from = flow.origin_cluster.and_then(|cluster| end(cluster, &flow.source.name));
        let highlighted =
            is_near(view.selected, flow) || is_near(view.pointed, flow) || carries_lit(view, flow);
        let is_crowded =
            view.flows.len() > FEW && (to.tape.is_line || from.is_some_and(|it| it.tape.is_line));
        if is_crowded && !highlighted && flow.origin_cluster != Some(flow.cluster) {
            return None;
        }
        let route = |from: End, to: Endpoint| {
            across_columns(view, from.middle(), to)
                .unwrap_or_else(|| router.between(from.middle(), to, lane))
        };
        let (way, plate) = match inlet(view, flow, to.tape) {
            Some(inlet) => {
                let entry = to.at(inlet.y);
                let before = from.map_or_else(|| vec![entry.ends[0]], |from| route(from, entry));
                let (way, plate) = enter(before, to.tape.rect, &inlet, tone(flow));
                (way, Some(plate))
            }
            None => {
                let way = Way::Legs(route(from?, to.middle()));
                let plate = free_plate(placer, &way, flow, to.tape.is_line);
                (way, plate)
            }
        };
        Some(FlowLine {
            entity: flow.entity(),
            origin: from.and(flow.origin_entity()),
            way,
            state: flow.state,
            plate,
            selected: view.selected.is_focus(&flow.entity()),
            highlighted,
            a11y: flow.a11y(view.names.world()),
        })
    };
    view.flows.iter().enumerate().filter_map(line).collect()
}

/// Returns the row of a flow, if it has a label and its stream has room for it.
fn inlet(view: StageContext<'_>, flow: &Flow<'_>, tape: TapePlace) -> Option<Inlet> {
    let own = view.flows.iter().filter(|it| (it.cluster, it.stream) == (flow.cluster, flow.stream));
    let labelled: Vec<(usize, String)> =
        own.filter_map(|it| Some((it.number, label(it)?))).take(tape.rows.inlets).collect();
    let row = labelled.iter().position(|(number, _)| *number == flow.number)?;
    let room = tape.rect.w - labelled.len() as f64 * TIPS_APART - PLATE - 4.0;
    let longest =
        labelled.iter().map(|(_, text)| TextStyle::SmallMono.width(text)).fold(0.0, f64::max);
    Some(Inlet {
        text: fit(&label(flow)?, TextStyle::SmallMono, room),
        y: tape.inlet(row),
        // An upper arrow turns down beyond the labels below it.
        reach: longest.min(room) + PLATE + (labelled.len() - row) as f64 * TIPS_APART,
    })
}

/// Leads an arrow that has come to an end of its row on, through its label and down into the tape.
fn enter(mut points: Vec<Point>, tape: Rect, inlet: &Inlet, tone: Token) -> (Way, Pill) {
    let is_left = points.last().is_none_or(|entry| entry.x < tape.centre().x);
    let inwards =
        |by: f64| Point::new(if is_left { tape.x + by } else { tape.right() - by }, inlet.y);
    let turn = inwards(inlet.reach);
    points.extend([turn, Point::new(turn.x, tape.y)]);
    let middle = inwards((TextStyle::SmallMono.width(&inlet.text) + PLATE) / 2.0);
    (Way::Legs(straightened(&points)), plate(middle, &inlet.text, tone))
}

/// Returns a plate at a free place of an arrow that has no row, on its longest leg first.
/// A line says by itself that it is a mirror.
fn free_plate(placer: &mut LabelPlacer, way: &Way, flow: &Flow<'_>, to_line: bool) -> Option<Pill> {
    let mut legs: Vec<[Point; 2]> = way.legs().collect();
    legs.sort_by_key(|[a, b]| -(a.distance(*b) as i64));
    let mut places =
        legs.iter().flat_map(|[a, b]| [0.5, 0.6, 0.4, 0.7, 0.3].map(|t| a.lerp(*b, t)));
    match label(flow) {
        Some(text) => places.find_map(|at| {
            placer.plate_at(at, &text, tone(flow)).or_else(|| placer.plate(at, &text, tone(flow)))
        }),
        None if to_line => None,
        None => places.find_map(|at| placer.plate_at(at, flow.word(), tone(flow))),
    }
}

const fn tone(flow: &Flow<'_>) -> Token {
    if flow.state.is_bad() { Token::Fault } else { Token::Text }
}

/// Returns the rectangle around a panel and the apps above it.
fn wall(cluster: &ClusterLayout) -> Rect {
    let above = cluster.apps.iter().flatten().filter(|_| !cluster.folded);
    above.fold(cluster.panel, |wall, app| wall.union(app))
}

/// Returns the line between streams in different columns of one panel, which passes above the streams; none
/// for other streams.
fn across_columns(view: StageContext<'_>, from: Endpoint, to: Endpoint) -> Option<Vec<Point>> {
    let a = from.ends[1];
    let b = to.ends[1];
    if from.panel != to.panel || (a.x - b.x).abs() < 1.0 {
        return None;
    }
    let top = view.layout.clusters.get(from.panel)?.tapes.first()?.with_inlets().y - 24.0;
    let beside = |end: Point, y: f64| Point::new(end.x + 13.0, y);
    Some(vec![a, beside(a, a.y), beside(a, top), beside(b, top), beside(b, b.y), b])
}

/// Returns whether a flow, or the stream at one of its ends, is one of those things.
fn is_near(things: &Related, flow: &Flow<'_>) -> bool {
    let stream = Entity::Stream { cluster: flow.cluster, name: Arc::clone(flow.stream) };
    [Some(flow.entity()), Some(stream), flow.origin_entity()]
        .iter()
        .flatten()
        .any(|end| things.is_focus(end))
}

/// Returns whether a flow's origin has a copy of the message that the user looks at.
fn carries_lit(view: StageContext<'_>, flow: &Flow<'_>) -> bool {
    flow.origin_cluster
        .is_some_and(|cluster| view.lit_in(cluster, &flow.source.name).next().is_some())
}
