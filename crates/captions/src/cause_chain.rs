//! The reasons for an event: the chain of causes back to an input, a timer or a fault, in sentences.

use windtunnel_engine::kernel::{EventId, EventKind};
use windtunnel_engine::world::results::Past;
use windtunnel_engine::world::{Event, Note};
use windtunnel_model::CauseStep;
use windtunnel_model::traffic_class::Class;
use windtunnel_query::Entity;
use windtunnel_query::events::causes::causes;
use windtunnel_query::format::seconds;
use windtunnel_text::count;

/// The highest number of causes in a chain.
const MAX_CAUSES: usize = 40;

/// Returns the chain of causes of an event, the event itself first. An arrival and its sending are listed
/// once, as the sending, except at the very beginning of the chain.
pub fn why(past: Past<'_>, event: EventId) -> Vec<CauseStep> {
    let mut events = causes(past, event).filter(|it| it.id == event || !is_redundant(it));
    let mut reasons: Vec<_> = events.by_ref().take(MAX_CAUSES).map(|it| reason(past, it)).collect();
    let left_out = events.count();
    if left_out > 0
        && let Some(last) = reasons.last_mut()
    {
        last.text.push_str(&format!(" ({} not listed)", count(left_out as u64, "earlier cause")));
    }
    reasons
}

/// Returns whether an event only repeats what the next cause says.
fn is_redundant(event: &Event) -> bool {
    matches!(event.kind, EventKind::Arrived { .. })
        // An input is followed by a sentence such as "checkout publishes …", which says the same.
        || matches!(event.kind, EventKind::Input(_))
        || matches!(
            &event.kind,
            EventKind::Note(Note::Server(windtunnel_engine::server::Note::ApiHandled { .. }))
        )
}

fn reason(past: Past<'_>, event: &Event) -> CauseStep {
    let caption = crate::event(past, event);
    CauseStep {
        entity: Entity::Event(event.id),
        at: seconds(event.at, true),
        text: caption.text(),
        class: caption.class.or_else(|| Class::from_event(past.trace(), event)),
    }
}
