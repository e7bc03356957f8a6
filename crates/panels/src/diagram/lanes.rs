//! The lanes of the space-time diagram: one for each process, or one for a whole cluster if it is folded.

use std::collections::BTreeMap;
use std::ops::Range;

use windtunnel_engine::kernel::{ProcId, Time};
use windtunnel_engine::world::{ClientSpec, ClusterId, Role, World};
use windtunnel_events::step_index::StepIndex;
use windtunnel_model::{FoldHead, Label, Lane, Point, TextStyle, Tone};
use windtunnel_query::Entity;
use windtunnel_query::names::Names;
use windtunnel_stage::layout::labels::fit;
use windtunnel_text::count;

use super::axis::Axis;

/// The height of the time axis, above the first lane.
const AXIS_HEIGHT: f64 = 22.0;
/// The width of the lanes' names.
const NAMES_WIDTH: f64 = 104.0;
/// The width of the fold controls, which exist only if there are several clusters.
const FOLD_CONTROL_WIDTH: f64 = 16.0;
/// The largest distance between lanes.
const MAX_LANE_GAP: f64 = 36.0;
/// The smallest distance between lanes. If they would be closer, clusters are folded.
const MIN_LANE_GAP: f64 = 14.0;
/// Stands for the cluster of a process that has none; its lane comes last.
const NO_CLUSTER: ClusterId = ClusterId(usize::MAX);

/// The clusters that the user folded (true) or unfolded (false).
pub type Folds = BTreeMap<ClusterId, bool>;

/// The lanes, and the lane of each process.
#[derive(Debug, Clone, Default)]
pub(crate) struct Lanes {
    /// The lanes, top to bottom.
    pub(crate) lanes: Vec<Lane>,
    /// The fold controls of the clusters.
    pub(crate) heads: Vec<FoldHead>,
    index: BTreeMap<ProcId, usize>,
}

/// A group of lanes within a cluster, in order from top to bottom.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Tier {
    Sender,
    Server,
    Receiver,
}

/// The sort key of a process's lane.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct LaneOrder {
    cluster: ClusterId,
    tier: Tier,
    process: ProcId,
}

impl Lanes {
    /// Returns the left end of the lanes, right of their names.
    pub(crate) fn begin(furthest_world: &World, w: f64) -> f64 {
        let controls_width =
            if furthest_world.topology().clusters.len() > 1 { FOLD_CONTROL_WIDTH } else { 0.0 };
        (NAMES_WIDTH + controls_width).min(w * 0.24 + controls_width)
    }

    /// Creates a lane for every server and every app, cluster by cluster: publishers above, servers,
    /// receivers below. A folded cluster has one lane.
    pub(crate) fn new(furthest_world: &World, folds: &Folds, lanes_x: f64, h: f64) -> Self {
        let names = Names::new(furthest_world);
        let order = order(names);
        let room = h - AXIS_HEIGHT - 14.0;
        let clusters = furthest_world.topology().clusters.len();
        let is_too_tight = clusters > 1 && room < MIN_LANE_GAP * order.len() as f64;
        let is_folded = |cluster: ClusterId| {
            cluster != NO_CLUSTER
                && clusters > 1
                && folds.get(&cluster).copied().unwrap_or(is_too_tight)
        };
        let shares_lane =
            |a: &LaneOrder, b: &LaneOrder| a.cluster == b.cluster && is_folded(a.cluster);
        let lane_gap = (room / order.chunk_by(shares_lane).count().max(1) as f64).min(MAX_LANE_GAP);
        let y_of = |lane: usize| AXIS_HEIGHT + 12.0 + lane as f64 * lane_gap;
        let names_x = if clusters > 1 { 12.0 + FOLD_CONTROL_WIDTH } else { 12.0 };
        let mut lanes = Self::default();
        for members in order.chunk_by(|a, b| a.cluster == b.cluster) {
            let cluster = members[0].cluster;
            let folded = is_folded(cluster);
            let first = lanes.lanes.len();
            for sharing in members.chunk_by(shares_lane) {
                let index = lanes.lanes.len();
                lanes.index.extend(sharing.iter().map(|it| (it.process, index)));
                lanes.lanes.push(lane(names, sharing[0], folded, names_x..lanes_x, y_of(index)));
            }
            if clusters > 1 && cluster != NO_CLUSTER {
                let y = y_of(first) - lane_gap / 2.0;
                let h = (lanes.lanes.len() - first) as f64 * lane_gap;
                let a11y = format!(
                    "{} of {}",
                    count(members.len() as u64, "lane"),
                    names.cluster(cluster)
                );
                lanes.heads.push(FoldHead { cluster, folded, y, h, a11y });
            }
        }
        lanes
    }

    /// Returns the number of a process's lane and its vertical position.
    pub(crate) fn position(&self, process: ProcId) -> Option<(usize, f64)> {
        let n = *self.index.get(&process)?;
        Some((n, self.lanes.get(n)?.y))
    }

    /// Highlights the lanes of the processes for which `is_highlighted` returns true, and marks the times
    /// during which a process was down.
    pub(crate) fn mark(
        &mut self,
        is_highlighted: impl Fn(ProcId) -> bool,
        step_index: &StepIndex,
        axis: &Axis,
    ) {
        let mut downs = downtimes(step_index, axis);
        for (process, n) in self.index.iter() {
            let Some(lane) = self.lanes.get_mut(*n) else { continue };
            lane.highlighted |= is_highlighted(*process);
            lane.down.extend(downs.remove(process).unwrap_or_default());
        }
    }
}

/// Returns the lane of a process, or that of its cluster if that is folded.
fn lane(names: Names<'_>, owner: LaneOrder, is_folded: bool, for_name: Range<f64>, y: f64) -> Lane {
    let LaneOrder { cluster, process, .. } = owner;
    let (entity, name, style, tone) = if is_folded {
        (Entity::Cluster(cluster), names.cluster(cluster).to_owned(), TextStyle::Mono, Tone::Text)
    } else {
        (names.entity(process), names.name(process), TextStyle::SmallMono, Tone::Muted)
    };
    let name = fit(&name, style, for_name.end - for_name.start - 6.0);
    Lane {
        entity,
        process: (!is_folded).then_some(process),
        cluster: (cluster != NO_CLUSTER).then_some(cluster),
        y,
        name: Label::new(name, Point::new(for_name.start, y + 4.0), style, tone),
        down: Vec::new(),
        highlighted: false,
    }
}

/// Returns all processes in the order of their lanes.
fn order(names: Names<'_>) -> Vec<LaneOrder> {
    let world = names.world();
    let mut order: Vec<LaneOrder> = Vec::new();
    for n in 0..world.sim().slots().len() {
        let process = ProcId(u32::try_from(n).unwrap_or(u32::MAX));
        let cluster = world.cluster_of(process).unwrap_or(NO_CLUSTER);
        let tier = match names.spec(process).map(ClientSpec::shown_role) {
            _ if names.is_server(process) => Tier::Server,
            Some(Role::Subscriber | Role::Worker) => Tier::Receiver,
            _ => Tier::Sender,
        };
        order.push(LaneOrder { cluster, tier, process });
    }
    order.sort_by(Ord::cmp);
    order
}

/// Returns the times within the window in which processes were down.
fn downtimes(step_index: &StepIndex, axis: &Axis) -> BTreeMap<ProcId, Vec<Range<f64>>> {
    let mut downs: BTreeMap<ProcId, Vec<Range<f64>>> = BTreeMap::new();
    let (from, to) = axis.window();
    let mut down_since: BTreeMap<ProcId, Time> = BTreeMap::new();
    let mut close = |process, start: Time, end: Time| {
        if end >= from && start <= to {
            downs.entry(process).or_default().push(axis.x(start.max(from))..axis.x(end.min(to)));
        }
    };
    for change in step_index.lifecycle() {
        if !change.up {
            down_since.entry(change.process).or_insert(change.at);
        } else if let Some(start) = down_since.remove(&change.process) {
            close(change.process, start, change.at);
        }
    }
    for (process, start) in down_since {
        close(process, start, to);
    }
    downs
}
