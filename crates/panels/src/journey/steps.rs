//! Finds the steps of a journey: in the record those of the publisher and the streams, and in the trace those
//! of the receivers.

use windtunnel_captions::Story;
use windtunnel_engine::kernel::{EventId, Time};
use windtunnel_engine::nats::protocol::{ClientOp, ServerOp};
use windtunnel_engine::nats::{Delivery, Message};
use windtunnel_engine::server::Frame;
use windtunnel_engine::world::results::{HistoryPoint, Past, TrackedMessage};
use windtunnel_engine::world::{Event, EventKind, World};
use windtunnel_events::pulls_and_acks::AckMessage;
use windtunnel_events::step_index::StepIndex;
use windtunnel_query::events::causes::causes;
use windtunnel_query::names::SentFrame;

use super::words;

/// The maximum number of steps taken from the trace. A message without an ack can be redelivered for ever.
const MAX_STEPS: usize = 100;

/// All that happens to a message on a branch.
#[derive(Debug, Clone)]
pub struct Journey {
    /// The steps in order of time. The first is the publish, if a client has published the message.
    pub steps: Vec<TracedStep>,
    /// True if steps from the trace may be missing.
    pub is_partial: bool,
}

/// One event in a message's journey.
#[derive(Debug, Clone)]
pub struct TracedStep {
    pub moment: HistoryPoint,
    pub story: Story,
}

impl Journey {
    /// Finds the journey of a message that is `tracked` at the `end` of a branch. `known` is the world of
    /// that branch whose trace is searched, and `index` has the positions of its events.
    pub fn new(tracked: &TrackedMessage, end: &World, known: &World, index: &StepIndex) -> Self {
        let trace = known.sim().trace();
        let published = tracked.published.at;
        let mut search = Search { past: known.past(), tracked, publish: None };
        let events = trace.since(first_event_at(known, published));
        let found = events.filter_map(|event| {
            let story = search.read(event, index)?;
            Some(TracedStep {
                moment: HistoryPoint { at: event.at, position: index.position_of(event.id) },
                story,
            })
        });
        let from_trace: Vec<TracedStep> = found.take(MAX_STEPS).collect();
        let is_partial = from_trace.len() == MAX_STEPS
            || known.position() < end.position()
            || trace.iter().next().is_some_and(|oldest| oldest.at > published);

        let mut steps = from_record(end.past(), tracked);
        steps.extend(from_trace);
        steps.sort_by_key(|step| step.moment);
        Self { steps, is_partial }
    }
}

/// Returns the first event of the trace at or after a time.
fn first_event_at(world: &World, at: Time) -> EventId {
    let trace = world.sim().trace();
    trace
        .iter()
        .rev()
        .take_while(|event| event.at >= at)
        .last()
        .map_or(EventId(trace.len()), |event| event.id)
}

/// Returns the publish, the answer to it, and the steps at each place where the message is stored.
fn from_record(past: Past<'_>, tracked: &TrackedMessage) -> Vec<TracedStep> {
    let mut steps = Vec::new();
    let mut add = |moment, story: Option<Story>| {
        steps.extend(story.map(|story| TracedStep { moment, story }))
    };
    add(tracked.published, words::published(past, tracked));
    for placement in tracked.earlier_placements.iter().chain(&tracked.placements) {
        let renamed = (placement.subject != tracked.subject).then_some(&*placement.subject);
        add(placement.moment, Some(words::stored(past, placement, renamed)));
        if let Some(removal) = &placement.removal {
            add(removal.moment, Some(words::removed(past, placement, removal)));
        }
    }
    for earlier in &tracked.earlier_outcomes {
        add(earlier.moment, words::answered(past, tracked, &earlier.outcome));
    }
    add(tracked.answered, words::answered(past, tracked, &tracked.outcome));
    steps
}

/// A search through the events since the publish.
struct Search<'a> {
    past: Past<'a>,
    tracked: &'a TrackedMessage,
    /// The event in which its publisher has first sent it.
    publish: Option<EventId>,
}

impl Search<'_> {
    /// Returns the story of an event, if it is a step.
    fn read(&mut self, event: &Event, index: &StepIndex) -> Option<Story> {
        match &event.kind {
            EventKind::Sent { frame: Frame::Client(ClientOp::Pub(message)), .. } => {
                if self.is_publish(event, message, index) {
                    self.publish = Some(event.id);
                }
                let answer = AckMessage::from_message(message)
                    .filter(|it| self.is_delivery(&it.delivery))?;
                Some(words::worker_answers(self.past, event, &answer))
            }
            EventKind::Arrived { sent, .. } => match SentFrame::from_event(self.past, *sent)?.frame
            {
                Frame::Server(ServerOp::Msg { message, .. }) => self.received(event, message),
                _ => None,
            },
            _ => None,
        }
    }

    fn is_publish(&self, event: &Event, message: &Message, index: &StepIndex) -> bool {
        let TrackedMessage { subject, excerpt, published, .. } = self.tracked;
        // Equal messages of one burst cannot be told apart, so the first one that fits is taken.
        self.publish.is_none()
            && event.at == published.at
            && message.subject == *subject
            && message.payload.starts_with(excerpt)
            && index.position_of(event.id) >= published.position
    }

    fn is_delivery(&self, delivery: &Delivery) -> bool {
        self.tracked.placements.iter().chain(&self.tracked.earlier_placements).any(|it| {
            it.stream.name == delivery.stream
                && it.id.seq == delivery.stream_seq
                && it.id.at == delivery.stored
        })
    }

    fn received(&self, event: &Event, message: &Message) -> Option<Story> {
        let delivery = Delivery::from_message(message);
        let is_this_message = match &delivery {
            Some(delivery) => self.is_delivery(delivery),
            None => message.subject == self.tracked.subject && self.follows_publish(event),
        };
        is_this_message.then(|| words::received(self.past, event, delivery.as_ref()))
    }

    /// Returns whether the last frame from a client among the causes of an event is the publish.
    fn follows_publish(&self, event: &Event) -> bool {
        let sent = causes(self.past, event.id)
            .find(|cause| matches!(cause.kind, EventKind::Sent { frame: Frame::Client(_), .. }));
        sent.is_some_and(|sent| self.publish == Some(sent.id))
    }
}
