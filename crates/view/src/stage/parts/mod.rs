//! The stage: the current state of the world, in the places that the layout assigns.

pub mod ack_timers;
mod app_arrows;
mod apps;
mod cards;
mod cell_notes;
mod cell_row;
mod cell_text;
mod cells;
mod clusters;
mod consumers;
mod divergence;
mod fault_mark;
mod flow_status;
mod flows;
mod fullness;
mod gateways;
mod link_bundles;
mod links;
pub mod motion;
mod packet_way;
mod servers;
mod stream_health;
mod stream_line;
mod tapes;

use std::sync::Arc;

use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::world::results::{Divergence, Duplicate};
use windtunnel_engine::world::{ConsumerView, Fault, StreamView, World};

use super::layout::labels::LabelPlacer;
use super::layout::{Layout, Slots};
use crate::base::entity::Entity;
use crate::base::names::Names;
use crate::events::related::Related;
use crate::model::{LayoutHints, Legend, Point, Rect, Stage, UpState};
use crate::query::flow::Flow;
use crate::text::caption::a11y;

pub(crate) use tapes::{kind_words, tone as stream_tone};

/// The place of the page's zoom buttons, from the lower right corner.
const ZOOM_BUTTONS: Rect = Rect::new(-26.0, -90.0, 26.0, 90.0);

/// The slot that a stream has in its cluster.
struct StreamPlace {
    cluster: usize,
    name: Arc<str>,
    /// An index into the tapes of the cluster's layout.
    slot: usize,
}

/// The things that the user looks at and works with.
#[derive(Debug, Clone, Copy, Default)]
pub struct Attention<'a> {
    /// The selected thing.
    pub selection: Option<&'a Entity>,
    /// The thing under the pointer.
    pub hover: Option<&'a Entity>,
    /// The buckets and stores that are shown as plain streams.
    pub plain: &'a [Entity],
    /// The copies of the message that is selected or followed.
    pub lit: &'a [Entity],
    /// True if the user has chosen that message, and not only published it.
    pub pins_lit: bool,
    /// The app that got the last input.
    pub actor: Option<ProcId>,
}

/// The input of the stage.
#[derive(Debug, Clone, Copy)]
pub(crate) struct StageContext<'a> {
    pub(crate) names: Names<'a>,
    pub(crate) layout: &'a Layout,
    pub(crate) selected: &'a Related,
    pub(crate) pointed: &'a Related,
    attention: Attention<'a>,
    /// The consumers of all streams.
    consumers: &'a [ConsumerView<'a>],
    pub(crate) streams: &'a [StreamView<'a>],
    /// The flows between them.
    pub(crate) flows: &'a [Flow<'a>],
    /// The active faults.
    pub(crate) faults: &'a [Fault],
    /// The messages that are stored twice.
    duplicates: &'a [Duplicate],
    /// The promoted mirrors and their former origins.
    divergences: &'a [Divergence<'a>],
}

impl StageContext<'_> {
    /// Returns the sequences under which a stream has the message that the user looks at.
    fn lit_in(&self, at: usize, name: &str) -> impl Iterator<Item = u64> {
        self.attention.lit.iter().filter_map(move |copy| match copy {
            Entity::Message { cluster, stream, seq } if *cluster == at && **stream == *name => {
                Some(*seq)
            }
            _ => None,
        })
    }

    /// Returns the sequence that keeps its cell while newer messages push the others out.
    fn pinned_in(&self, stream: &StreamView<'_>) -> Option<u64> {
        self.lit_in(stream.cluster, stream.name).last().filter(|_| self.attention.pins_lit)
    }

    /// Returns whether a process belongs to a folded region.
    fn is_folded(&self, process: ProcId) -> bool {
        let cluster = self.names.world().cluster_of(process);
        cluster.and_then(|n| self.layout.clusters.get(n)).is_some_and(|cluster| cluster.folded)
    }
}

/// Removes the places of streams and apps that neither of these worlds has: they belong to another branch of
/// history.
pub fn clear(places: &mut Slots, worlds: [&World; 2]) {
    let mut streams = Vec::new();
    let mut apps = Vec::new();
    for world in worlds {
        let own = world.streams().into_iter();
        streams.extend(own.map(|stream| (stream.cluster, Arc::clone(stream.name))));
        let own = world.apps();
        apps.extend(own.filter_map(|app| Some((world.cluster_of(app)?, world.name(app).into()))));
    }
    places.retain(&streams, &apps);
}

/// Draws the stage, and assigns places to new streams and apps.
pub fn build(
    world: &World,
    places: &mut Slots,
    hints: LayoutHints,
    attention: Attention<'_>,
) -> Stage {
    places.fit(world.topology());
    let names = Names::new(world);
    let streams = world.streams();
    let flows = Flow::among(world, &streams);
    let consumers = world.consumers();
    let selection = attention.selection.map(|entity| names.placed(entity));
    let selection = selection.as_ref();
    let apps = apps::places(names, places);
    let placed = tapes::places(&streams, &flows, &consumers, places);
    let mut layout = Layout::new(places, hints);
    let cards = cards::contents(names, &streams, &placed, &layout, places);
    if cards.iter().any(|card| card.is_crowded) {
        layout = Layout::new(places, hints);
    }
    let selected = Related::new(world, selection);
    let mut pointed = Related::new(world, attention.hover);
    pointed.add_traced(names);
    let view = StageContext {
        names,
        layout: &layout,
        selected: &selected,
        pointed: &pointed,
        attention,
        consumers: &consumers,
        streams: &streams,
        flows: &flows,
        faults: &world.faults(),
        duplicates: &world.duplicates(),
        divergences: &world.divergences(),
    };

    let mut placer = LabelPlacer::new(layout.view);
    placer.take(ZOOM_BUTTONS.moved(Point::new(layout.view.w, layout.view.h)));
    let mut clusters = clusters::draw(view, &mut placer, &apps);
    let servers = servers::draw(view, &mut placer, selection);
    let apps = apps::draw(view, &mut placer, &apps);
    let tapes = tapes::draw(view, &mut placer, &placed, &cards);
    for (n, panel) in clusters.iter_mut().enumerate() {
        gateways::warn(view, n, panel, &mut placer);
        clusters::add_note(view, n, panel, &mut placer);
    }
    let joins = link_bundles::joins(view);
    let mut links = gateways::draw(view, &mut placer, &joins);
    links.extend(link_bundles::draw(view, &mut placer, &joins));
    links.extend(links::draw(view, &mut placer, &servers, &apps));
    let flows = flows::draw(view, &mut placer, &placed);
    links::label_pointed(view, &mut placer, &mut links);
    let vacant = layout.clusters.iter().filter_map(|cluster| cluster.vacant).collect();
    let mut stage = Stage {
        view: layout.view,
        window: layout.window,
        clusters,
        links,
        flows,
        servers,
        apps,
        tapes,
        vacant,
        ..Stage::default()
    };
    stage.arrows = app_arrows::draw(view, &stage);
    stage.summary = a11y::summary(names, &stage);
    stage.legend = Legend::of(&stage);
    stage
}

/// Returns a process's state as it is drawn.
pub(crate) fn up_state(state: Option<ProcState>) -> UpState {
    match state {
        Some(ProcState::Up) => UpState::Up,
        Some(ProcState::Paused) => UpState::Paused,
        Some(ProcState::Down) | None => UpState::Down,
    }
}
