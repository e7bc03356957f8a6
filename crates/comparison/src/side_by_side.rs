//! The two pictures of a comparison. The ordinary stage draws them, plain like a figure and enlarged for an
//! audience.

use windtunnel_engine::world::{ClusterId, World};
use windtunnel_lesson::ShownNames;
use windtunnel_model::{LayoutHints, Motion, Rect, Stage};
use windtunnel_player::ViewState;
use windtunnel_query::Entity;
use windtunnel_stage::parts::countdowns::countdowns;

use crate::answer::Answer;

/// The largest factor by which a picture is enlarged, with one region and with several.
const MAX_SCALE: f64 = 1.45;
const MAX_SCALE_OF_REGIONS: f64 = 1.15;
/// The width that an enlarged picture keeps, in its own units.
const MIN_PICTURE_WIDTH: f64 = 400.0;
/// The multiples of a picture's height that are tried for a world of which only some regions are shown.
const HEIGHTS_BEFORE_CROPPING: [f64; 3] = [1.5, 2.0, 3.0];
/// The margin around those regions, which has room for the plates on their edges.
const CROP_MARGIN: f64 = 14.0;
/// The distance between a marked thing and its ring.
const RING_MARGIN: f64 = 5.0;

/// The picture of a run at one moment.
#[derive(Debug, PartialEq)]
pub struct Still {
    /// Its topology.
    pub stage: Stage,
    /// The countdowns above that, which also label the marks of messages that wait for an ack.
    pub motion: Motion,
    /// The ring around the thing at which the difference between the runs can be seen.
    pub ring: Option<Rect>,
}

impl Still {
    fn new(stage: Stage, world: &World, marked: Option<&Entity>) -> Self {
        let reduced_motion = true;
        let countdowns = countdowns(world.now(), &stage, reduced_motion);
        let ring = marked.and_then(|it| marked_area(&stage, it)).map(|it| it.grow(RING_MARGIN));
        Self { stage, motion: Motion { countdowns, ..Motion::default() }, ring }
    }
}

/// Returns the area of a thing. That of a stream includes its lanes and servers, whose labels and signs a
/// ring would otherwise cross.
fn marked_area(stage: &Stage, entity: &Entity) -> Option<Rect> {
    let mut area = stage.place_of(entity)?;
    if let Some(row) = stage.stream_rows.iter().find(|row| row.entity == *entity) {
        let lanes = row.consumers.iter().filter_map(|it| Some(it.lane.as_ref()?.rect));
        let servers =
            row.replicas.iter().filter_map(|it| stage.place_of(&Entity::Server(it.server)));
        area = lanes.chain(servers).fold(area, |all, part| all.union(&part));
    }
    for cluster in &stage.clusters {
        let badges = cluster.harm.iter().map(|badge| badge.pill.rect);
        for plate in cluster.warning.iter().map(|warning| warning.rect).chain(badges) {
            if area.grow(RING_MARGIN).overlaps(&plate) {
                area = area.union(&plate);
            }
        }
    }
    Some(area)
}

/// Returns both pictures of an answer, each for a room of this size in pixels.
pub(crate) fn draw(
    answer: &Answer,
    view: &ViewState,
    shown: Option<&ShownNames>,
    width: f64,
    height: f64,
) -> [Still; 2] {
    let worlds = answer.worlds.each_ref();
    let has_regions = worlds[0].topology().clusters.len() > 1;
    let largest = if has_regions { MAX_SCALE_OF_REGIONS } else { MAX_SCALE };
    let scale = (width / MIN_PICTURE_WIDTH).clamp(1.0, largest);
    let room = Rect::new(0.0, 0.0, width / scale, height / scale);
    let lay_out = |height| {
        let hints = LayoutHints {
            width: room.w,
            height,
            is_figure: true,
            is_presented: true,
            ..LayoutHints::default()
        };
        view.stills(worlds, hints, shown)
    };
    let cropped = |factor: &f64| {
        let mut stages = lay_out(room.h * factor);
        for (stage, world) in stages.iter_mut().zip(worlds) {
            crop(stage, world, &answer.hidden_regions, room);
        }
        stages
    };
    let shrinkage =
        |[stage, _]: &[Stage; 2]| (stage.bounds.w / room.w).max(stage.bounds.h / room.h);
    let heights: &[f64] =
        if answer.hidden_regions.is_empty() { &[] } else { &HEIGHTS_BEFORE_CROPPING };
    let best = heights.iter().map(cropped).min_by(|a, b| shrinkage(a).total_cmp(&shrinkage(b)));
    let [original, changed] = best.unwrap_or_else(|| lay_out(room.h));
    [
        Still::new(original, worlds[0], answer.marked[0].as_ref()),
        Still::new(changed, worlds[1], answer.marked[1].as_ref()),
    ]
}

/// Removes some regions from a picture, and centres the rest in bounds that are at least as large as `room`.
fn crop(stage: &mut Stage, world: &World, hidden: &[ClusterId], room: Rect) {
    let is_hidden = |entity: &Entity| {
        let region = match entity {
            Entity::Cluster(cluster) => Some(*cluster),
            Entity::Server(process) | Entity::App(process) => world.cluster_of(*process),
            _ => entity.stream().map(|(cluster, _)| cluster),
        };
        region.is_some_and(|region| hidden.contains(&region))
    };
    let is_hidden_end = |name: &str| {
        let region = name.split('/').next().and_then(|region| world.cluster_id(region));
        region.is_some_and(|region| hidden.contains(&region))
    };
    stage.clusters.retain(|it| !is_hidden(&it.entity));
    stage.servers.retain(|it| !is_hidden(&it.entity));
    stage.apps.retain(|it| !is_hidden(&it.entity));
    stage.stream_rows.retain(|it| !is_hidden(&it.entity));
    stage.arrows.retain(|it| !is_hidden(&it.stream));
    stage.feeds.retain(|it| !is_hidden(&it.entity));
    stage.links.retain(|it| !it.names.iter().any(|name| is_hidden_end(name)));
    let panels = stage.clusters.iter().map(|cluster| cluster.rect.grow(CROP_MARGIN));
    let Some(kept) = panels.reduce(|all, panel| all.union(&panel)) else { return };
    stage.lost_streams.retain(|pill| kept.contains(&pill.rect));
    let (w, h) = (kept.w.max(room.w), kept.h.max(room.h));
    stage.bounds = Rect::new(kept.centre().x - w / 2.0, kept.centre().y - h / 2.0, w, h);
}
