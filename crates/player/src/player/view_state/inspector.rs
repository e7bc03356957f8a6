//! The parts of the picture that are about the selected thing.

use std::sync::Arc;

use windtunnel_diagnosis::Diagnosis;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::World;
use windtunnel_menus::faults;
use windtunnel_model::{Faults, Inspection, JourneyRow, JourneyView, StatusLine};
use windtunnel_panels::inspect;
use windtunnel_panels::journey::{Journey, MessageKey};
use windtunnel_panels::status::status_lines;
use windtunnel_query::Entity;
use windtunnel_query::diagnosis;
use windtunnel_query::format::brief;

use super::ViewState;
use super::cache::{Cached, DrawnAt, WorldKey};
use crate::player::timeline::Timeline;

/// The virtual time after which the ages in the inspector are drawn again.
const AGE_PRECISION: Span = Span::millis(100);

/// The last parts, and the inspections from which changes are marked.
#[derive(Debug, Default)]
pub(super) struct InspectorCache {
    findings: Cached<(WorldKey, Option<Entity>), Findings>,
    inspection: Cached<InspectionKey, Option<Arc<Inspection>>>,
    journey: Cached<JourneyKey, Option<Arc<Journey>>>,
    /// The inspection of the last picture, with the number of its hop.
    last: Option<(usize, Arc<Inspection>)>,
    /// The inspection at the hop before, for "was → is".
    before: Option<Arc<Inspection>>,
}

/// The diagnosis and the status of the selected thing, and the faults that apply to it.
#[derive(Debug, Clone)]
pub(super) struct Findings {
    pub(super) diagnosis: Option<Diagnosis>,
    pub(super) status_lines: Arc<[StatusLine]>,
    pub(super) faults: Arc<Faults>,
}

#[derive(Debug, PartialEq)]
struct InspectionKey {
    world: WorldKey,
    /// The time, in units of [`AGE_PRECISION`].
    time: u64,
    entity: Entity,
    rows: usize,
    plain: Vec<Entity>,
}

#[derive(Debug, PartialEq)]
struct JourneyKey {
    /// The furthest known world. The search takes long, and finds the same until more events are known.
    known: WorldKey,
    message: MessageKey,
    is_following: bool,
}

impl ViewState {
    pub(super) fn findings(&mut self, timeline: &Timeline) -> Findings {
        let key = (self.world_key(timeline), self.focus.selection.clone());
        self.inspector.findings.get(key, timeline, |(_, selection), timeline| {
            let world = timeline.world();
            let selection = selection.as_ref();
            let diagnosis =
                selection.and_then(|it| diagnosis::diagnose_entity(world, timeline.facts(), it));
            let lines = selection.map(|it| status_lines(world, it, diagnosis.as_ref()));
            let faults = Arc::new(faults::build(world, selection));
            Findings { diagnosis, status_lines: lines.unwrap_or_default().into(), faults }
        })
    }

    /// Returns the inspector's contents, with the changes since one hop before.
    pub(super) fn inspection(&mut self, timeline: &Timeline) -> Option<Arc<Inspection>> {
        let key = InspectionKey {
            world: self.world_key(timeline),
            time: timeline.world().now().0 / AGE_PRECISION.0,
            entity: self.focus.selection.clone()?,
            rows: self.rows,
            plain: self.plain.clone(),
        };
        let cache = &mut self.inspector;
        match cache.last.take().filter(|(_, last)| last.entity == key.entity) {
            None => cache.before = None,
            Some((hop, last)) if hop != timeline.hop_number() => cache.before = Some(last),
            Some(_) => {}
        }
        let source = (timeline.world(), cache.before.as_deref());
        let inspection = cache.inspection.get(key, source, inspect_with_changes)?;
        cache.last = Some((timeline.hop_number(), Arc::clone(&inspection)));
        Some(inspection)
    }

    /// Returns the journey of the selected message.
    pub(super) fn journey(&mut self, timeline: &Timeline) -> Option<Arc<JourneyView>> {
        let message = timeline.message_key(self.focus.selection.as_ref()?)?;
        let published = timeline.tracked(&message)?.published.at;
        let here = timeline.world().position();
        let mut known = WorldKey::exact(timeline);
        known.at = DrawnAt::Position(timeline.history().furthest_state_covering(here).position());
        let key = JourneyKey {
            known: known.within(self.slice, timeline),
            message,
            is_following: timeline.is_following(),
        };
        let journey = self
            .inspector
            .journey
            .get(key, timeline, |key, timeline| timeline.journey(&key.message))?;
        let rows = journey.steps.iter().map(|step| JourneyRow {
            caption: step.story.caption.clone(),
            after: elapsed(step.moment.at.since(published)),
            is_ahead: step.moment.position > here,
        });
        Some(Arc::new(JourneyView { rows: rows.collect(), is_partial: journey.is_partial }))
    }
}

fn inspect_with_changes(
    key: &InspectionKey,
    (world, before): (&World, Option<&Inspection>),
) -> Option<Arc<Inspection>> {
    let mut now = inspect::inspect(world, &key.entity, key.rows, &key.plain)?;
    if let Some(before) = before {
        inspect::mark_changes(&mut now, before);
    }
    Some(Arc::new(now))
}

/// Formats the time since a publish. Times below a second are all in milliseconds, so that they are easy to
/// compare.
fn elapsed(span: Span) -> String {
    if span < Span::secs(1) {
        format!("{:.1} ms", span.as_nanos() as f64 / 1e6)
    } else {
        brief(span)
    }
}
