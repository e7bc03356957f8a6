//! A super-cluster: one line for all gateway connections between two clusters, and a warning on the clusters
//! that have no meta leader.
//!
//! Each server dials a server of its own choice in every other cluster. A line for each connection would hide
//! the clusters, so only the packets show which servers they pass.

use std::sync::Arc;

use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world;
use windtunnel_engine::world::ClusterId;
use windtunnel_model::{ClusterPanel, LinkLine, LinkLineKind, LinkState, Point, Tone};
use windtunnel_query::format::link_properties;
use windtunnel_text::count;

use super::StageContext;
use super::clusters::on_lower_edge;
use super::link_bundles::{Join, bundled_line, describe_link};
use super::links::{beside_band, between_regions};
use crate::layout::labels::{LabelPlacer, plate};

/// The positions on a line, from 0 to 1, at which its label may stand, the best first.
const LABEL_POSITIONS: [f64; 9] = [0.5, 0.38, 0.62, 0.28, 0.72, 0.2, 0.8, 0.12, 0.88];
/// The distance from a line to the text of its fault, whose sign is on the line.
const FAULT_LABEL_DISTANCE: f64 = 16.0;

/// The length from which a horizontal line has room for the word "gateway".
const MIN_NAMED_LENGTH: f64 = 110.0;

/// Draws all gateways.
pub(super) fn draw(
    cx: StageContext<'_>,
    placer: &mut LabelPlacer,
    joins: &[Join<'_>],
) -> Vec<LinkLine> {
    let draw_with_prefix = |placer: &mut LabelPlacer, prefix: &str| -> Vec<LinkLine> {
        let gateways = joins.iter().filter(|join| join.link.kind == world::LinkKind::Gateway);
        gateways.filter_map(|join| gateway(cx, placer, join, prefix)).collect()
    };
    // The word "gateway" must not take the room that another line needs for its latency.
    let has_room_for_prefix =
        draw_with_prefix(&mut placer.clone(), "gateway ").iter().all(|line| line.pill.is_some());
    draw_with_prefix(placer, if has_room_for_prefix { "gateway " } else { "" })
}

fn gateway(
    cx: StageContext<'_>,
    placer: &mut LabelPlacer,
    join: &Join<'_>,
    prefix: &str,
) -> Option<LinkLine> {
    let world = cx.world();
    let link = join.link;
    let pairs = join.pairs(world);
    let (line, remark) = bundled_line(cx, &pairs, join)?;
    let has_dialled = |[a, b]: &[ProcId; 2]| {
        let mut its_gateways =
            world.server(*a).into_iter().flat_map(|server| server.router().gateways());
        !world.is_down(*a)
            && !world.is_down(*b)
            && its_gateways.any(|gateway| gateway.is_outbound && gateway.peer == *b)
    };
    let connections = pairs.iter().flat_map(|&[a, b]| [[a, b], [b, a]]).filter(has_dialled).count();
    let specs = pairs.iter().filter_map(|[a, b]| Some(world.sim().link(*a, *b)?.spec));
    let slowest = specs.max_by_key(|spec| spec.latency).unwrap_or(link.link);
    let is_slow = slowest.latency > link.link.latency;
    let state_text = match remark.as_deref().or(line.state.fault_word()) {
        Some(text) => text.to_owned(),
        _ if is_slow => format!("slow: {}", link_properties(&slowest)),
        _ => link_properties(&slowest),
    };
    let tone = if is_slow && line.retry.is_none() { Tone::Fault } else { line.tone() };
    let has_sign = !matches!(line.state, LinkState::Ok | LinkState::Lossy);
    let sides = if has_sign {
        [-FAULT_LABEL_DISTANCE, FAULT_LABEL_DISTANCE]
    } else {
        [0.0, -FAULT_LABEL_DISTANCE]
    };
    // Between neighbours, a longer plate would reach their servers.
    let is_short =
        !line.is_band && line.path.point(0.0).distance(line.path.point(1.0)) < MIN_NAMED_LENGTH;
    let prefix = if is_short && line.path.direction(0.5).y == 0.0 { "" } else { prefix };
    let with_ends = between_regions(cx, placer, &line, &state_text, tone);
    let place = |text: &String| {
        if line.is_band {
            return beside_band(placer, &line, text, tone);
        }
        let mut places =
            sides.into_iter().flat_map(|by| LABEL_POSITIONS.map(|t| line.path.beside(t, by)));
        let on_line = places.find_map(|at| placer.plate_at(at, text, tone));
        // A line in the stage's margin has room only at one side.
        on_line.or_else(|| {
            LABEL_POSITIONS.iter().find_map(|t| placer.plate(line.path.point(*t), text, tone))
        })
    };
    let pill =
        with_ends.or_else(|| [format!("{prefix}{state_text}"), state_text].iter().find_map(place));
    let [a, b] = join.clusters.map(|cluster| cx.names.cluster(cluster));
    let spoken_state = remark.unwrap_or_else(|| describe_link(line.state, Some(slowest)));
    Some(LinkLine {
        kind: LinkLineKind::Gateway,
        // Faults are aimed at the clusters, because two servers would just dial others.
        names: [a, b].map(Arc::from),
        connected: connections > 0,
        pill,
        a11y: format!(
            "gateway between {a} and {b}, {}: {spoken_state}",
            count(connections as u64, "connection")
        ),
        ..line
    })
}

/// Adds a warning to a cluster that runs, belongs to a super-cluster, and has no meta leader.
pub(super) fn add_meta_leader_warning(
    cx: StageContext<'_>,
    cluster: ClusterId,
    panel: &mut ClusterPanel,
    placer: &mut LabelPlacer,
) {
    let world = cx.world();
    let runs = world.processes_of(cluster).any(|id| world.is_up(id));
    if !runs || !world.is_in_super_cluster(cluster) {
        return;
    }
    let Some(meta) = world.meta_group(cluster).filter(|meta| meta.leader.is_none()) else { return };
    let short = "no meta leader";
    let up = format!("{} of {}", meta.running, meta.servers);
    let on_edge = |text: &str| plate(Point::default(), text, Tone::Fault);
    let long = Some(on_edge(&format!("{short}: {up} up")));
    let long = long.filter(|long| !meta.has_quorum() && long.rect.w < panel.rect.w);
    let warning = long.unwrap_or_else(|| on_edge(short));
    panel.warning = Some(on_lower_edge(panel.rect, &warning, placer));
    panel.a11y.push_str(&format!(", {short}: {up} servers of the super-cluster are up"));
}
