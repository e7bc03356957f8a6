//! The arrows of a folded region: from writers down to the cell that is being written, and from a stream down
//! to its consumers and readers. Collapsed streams have no room for them.

use windtunnel_engine::kernel::{Link, ProcId};
use windtunnel_engine::world::StreamView;

use super::consumer_words::{consumers_in_use, has_bar};
use super::consumers;
use super::context::StageContext;
use super::flows::{entry_ports, exit_ports};
use super::places::AppPlace;
use crate::model::{AppArrow, AppPill, ConsumerForm, Path, Point, Rect, Stage, StreamRow, UpState};
use crate::query::bucket::Watcher;
use crate::stage::layout::StreamRowPlace;
use crate::stage::layout::routing::{Port, Router};

/// The horizontal distance up to which an arrow is drawn straight, without a sideways leg.
const MAX_STRAIGHT_OFFSET: f64 = 18.0;
/// The distance from its app at which a message appears, so that it does not cover the app's text.
const START_OFFSET: f64 = 8.0;
/// The depth to which a message sinks into the frame when it lands at its cell.
const LANDING_DEPTH: f64 = 14.0;
/// The cost of leaving a card at its side and not below it, as a detour in pixels.
const SIDE_EXIT_COST: f64 = 20.0;

/// Adds the arrows of all apps and consumers to the stage.
pub(super) fn draw(
    cx: StageContext<'_>,
    router: &mut Router,
    places: &[AppPlace],
    stage: &mut Stage,
) {
    for (stream_row, placed) in stage.stream_rows.iter_mut().zip(cx.placed) {
        let stream = placed.stream;
        let layout = &cx.layout.clusters[stream.cluster];
        let place = &layout.stream_rows[placed.slot];
        if !layout.folded || place.is_line {
            continue;
        }
        let mut to_bars = Vec::new();
        for mark in &stream_row.consumers {
            let ConsumerForm::Bar(bar) = mark.form else { continue };
            let path = arrow_straight_down(router, stream_row.rect, bar).unwrap_or_else(|| {
                router.around(&exit_ports(place, bar.centre().x), &Port::at_sides(bar, 0.0), &[])
            });
            stage.arrows.push(AppArrow {
                stream: stream_row.entity.clone(),
                app: None,
                message_path: path.clone(),
                path: path.clone(),
                is_idle: false,
            });
            to_bars.push((bar, path));
        }
        for app in places.iter().filter(|app| app.cluster == stream.cluster) {
            let Some(card) = stage.apps.iter().find(|card| card.process == app.process) else {
                continue;
            };
            let reads = app.uses.reads.as_ref().filter(|reads| reads.stream == *stream.name);
            let paths = if card.rect.y > stream_row.rect.y && reads.is_some() {
                let consumer = reads.and_then(|reads| reads.consumer.as_ref());
                let bar = place.bars.iter().find(|bar| Some(&bar.name) == consumer);
                match bar {
                    Some(bar) => {
                        to_bars.iter().find(|(it, _)| *it == bar.rect).and_then(|(bar, to_bar)| {
                            arrow_through_bar(router, to_bar, *bar, card.rect)
                        })
                    }
                    None => arrow_straight_down(router, stream_row.rect, card.rect).map(|path| {
                        add_consumer(cx, stream, card, path.point(0.0), stream_row);
                        (path.clone(), path.reversed())
                    }),
                }
            } else if app.uses.writes.contains(stream.name) || reads.is_some() {
                let (path, message_path) = arrow_from_above(router, card.rect, place, stream_row);
                let only_reads = !app.uses.writes.contains(stream.name);
                Some((if only_reads { path.reversed() } else { path }, message_path))
            } else {
                None
            };
            stage.arrows.extend(paths.map(|(path, message_path)| AppArrow {
                stream: stream_row.entity.clone(),
                app: Some(app.process),
                path,
                message_path,
                is_idle: card.is_off || card.state != UpState::Up || is_cut_off(cx, app.process),
            }));
        }
    }
}

/// Returns whether the link between an app and the server of its last connection is broken.
fn is_cut_off(cx: StageContext<'_>, app: ProcId) -> bool {
    let world = cx.names.world();
    world
        .last_server(app)
        .and_then(|server| world.sim().link(app, server))
        .is_some_and(Link::is_faulty)
}

/// Returns the arrow from one box straight down to the middle of another, if nothing is between them.
fn arrow_straight_down(router: &mut Router, from: Rect, to: Rect) -> Option<Path> {
    let x = router
        .straight(from, to.y, to.centre().x, &[])
        .filter(|x| (to.x..to.right()).contains(x))?;
    Some(router.add(&[Point::new(x, from.bottom()), Point::new(x, to.y)]))
}

/// Returns the arrow from a consumer's bar to an app, and the whole path from that app up to the stream.
fn arrow_through_bar(
    router: &mut Router,
    to_bar: &Path,
    bar: Rect,
    card: Rect,
) -> Option<(Path, Path)> {
    let path = arrow_straight_down(router, bar, card)?;
    let within = [to_bar.point(1.0), path.point(0.0)].map(|end| Point::new(end.x, bar.centre().y));
    let message_path = [to_bar.points(), &within, path.points()].concat();
    Some((path, Path::Legs(message_path).reversed()))
}

/// Returns the arrow from an app to the cell that is being written, and the path of a message along it into
/// that cell.
fn arrow_from_above(
    router: &mut Router,
    card: Rect,
    place: &StreamRowPlace,
    stream_row: &StreamRow,
) -> (Path, Path) {
    let ports = entry_ports(place, stream_row);
    let x = card.centre().x;
    let x = if (ports[0].at.x - x).abs() < MAX_STRAIGHT_OFFSET { ports[0].at.x } else { x };
    let path = router.down(card, x, ports[0], &[]).unwrap_or_else(|| {
        let [left, right] = Port::at_sides(card, SIDE_EXIT_COST);
        router.around(&[Port::below(card, x, 0.0), left, right], &ports, &[])
    });
    let message_path = path.advanced(START_OFFSET, LANDING_DEPTH);
    (path, message_path)
}

/// Adds the consumer that a client library has created for an app: a dot at the start of its arrow.
fn add_consumer(
    cx: StageContext<'_>,
    stream: &StreamView<'_>,
    app: &AppPill,
    at: Point,
    stream_row: &mut StreamRow,
) {
    let mut without_bar =
        consumers_in_use(cx.consumers, stream).into_iter().filter(|it| !has_bar(it));
    let apps_consumer = without_bar.find(|it| {
        Watcher::from_consumer(cx.names, it).is_some_and(|it| it.app == Some(app.process))
    });
    stream_row
        .consumers
        .extend(apps_consumer.map(|it| consumers::mark(cx, stream, it, at, ConsumerForm::Dot).0));
}
