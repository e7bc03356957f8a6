//! The parts of the picture that show single frames: the diagram, the wire view and the exact sentence.

use std::sync::Arc;

use windtunnel_events::filter::Appearance;
use windtunnel_events::related::Related;
use windtunnel_events::wire;
use windtunnel_model::traffic_class::Class;
use windtunnel_model::{Caption, Diagram, LayoutHints, WireLine};
use windtunnel_panels::diagram::lanes::Folds;
use windtunnel_panels::diagram::{self, DiagramInput};
use windtunnel_query::names::Names;

use super::ViewState;
use super::cache::{Cached, Focus, WorldKey};
use crate::player::timeline::{Cursor, Timeline};

/// The number of lines in the wire view.
const WIRE_LINES: usize = 40;

/// The last parts.
#[derive(Debug, Default)]
pub(super) struct TrafficCache {
    classes: Cached<WorldKey, Vec<(Class, bool)>>,
    details: Cached<WorldKey, Option<Caption>>,
    diagram: Cached<DiagramKey, Arc<Diagram>>,
    wire: Cached<(WorldKey, Focus), Arc<Vec<WireLine>>>,
}

#[derive(Debug, PartialEq)]
struct DiagramKey {
    world: WorldKey,
    /// The cursor and the end of the branch; none while the clock runs fast.
    extent: Option<[Cursor; 2]>,
    focus: Focus,
    hints: LayoutHints,
    folds: Folds,
}

impl ViewState {
    /// Returns the classes of traffic that can occur in this world, each with whether it is shown.
    pub(super) fn classes(&mut self, timeline: &Timeline) -> Vec<(Class, bool)> {
        self.traffic.classes.get(self.world_key(timeline), timeline, |_, timeline| {
            let streams = timeline.world().streams();
            let mut configs = streams.iter().filter_map(|stream| stream.config());
            let has_copies = configs.any(|it| it.mirror.is_some() || !it.sources.is_empty());
            let possible =
                Class::ALL.iter().copied().filter(|class| *class != Class::Mirror || has_copies);
            possible.map(|class| (class, timeline.filter().shows(class))).collect()
        })
    }

    /// Returns the exact sentence for the latest hop.
    pub(super) fn details(&mut self, timeline: &Timeline) -> Option<Caption> {
        self.traffic.details.get(WorldKey::exact(timeline), timeline, |_, timeline| {
            Some(windtunnel_captions::hop(timeline.world().past(), &timeline.hop()?))
        })
    }

    pub(super) fn diagram(&mut self, timeline: &Timeline) -> Arc<Diagram> {
        let key = DiagramKey {
            world: self.world_key(timeline),
            extent: if self.slice.is_some() {
                None
            } else {
                Some([timeline.cursor(), timeline.end()])
            },
            focus: self.focus.clone(),
            hints: self.hints,
            folds: self.folds.clone(),
        };
        self.traffic.diagram.get(key, timeline, |key, timeline| {
            let world = timeline.world();
            let head = timeline.history().furthest_state_covering(world.position());
            Arc::new(diagram::build(DiagramInput {
                world,
                head,
                step_index: timeline.index(),
                hints: key.hints,
                folds: &key.folds,
                selected: &Related::new(head, &key.focus.selection),
                pointed: &Related::new(head, &key.focus.hover),
            }))
        })
    }

    /// Returns the last shown frames as protocol lines.
    pub(super) fn wire(&mut self, timeline: &Timeline) -> Arc<Vec<WireLine>> {
        let key = (self.world_key(timeline), self.focus.clone());
        self.traffic.wire.get(key, timeline, |(_, focus), it| Arc::new(wire_lines(it, focus)))
    }
}

fn wire_lines(timeline: &Timeline, focus: &Focus) -> Vec<WireLine> {
    let world = timeline.world();
    let names = Names::new(world);
    let current_hop = timeline.exact_hop();
    let related = [&focus.selection, &focus.hover].map(|entity| Related::new(world, entity));
    let visible_count = timeline.index().count_visible(world.sim().trace().len());
    let sent = timeline.index().items().iter().take(visible_count).rev();
    let sent = sent.filter(|item| matches!(item.appearance, Appearance::Leaves(_)));
    let mut lines: Vec<WireLine> = sent
        .take(WIRE_LINES)
        .filter_map(|item| {
            let event = names.event(item.event)?;
            let line =
                wire::line(names, event, related.iter().any(|it| it.event(names, event.id)))?;
            let now = current_hop.is_some_and(|hop| hop.first <= event.id && event.id < hop.end);
            Some(WireLine { now, ..line })
        })
        .collect();
    lines.reverse();
    lines
}
