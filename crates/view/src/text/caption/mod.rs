//! Captions: one plain sentence in the present tense for each event, with names and reasons.
//!
//! [`event`] describes a single event; `hop` picks the most important event of a step and describes it
//! together with the others.
//!
//! In all files of this folder, `out` is the sentence so far, to which a function adds its words, and `me` is
//! the process at which the event happens.

pub(crate) mod a11y;
mod api_name;
mod bucket;
pub(crate) mod cause_chain;
mod client_note;
pub(crate) mod consumer;
mod frames;
mod input;
mod input_summary;
pub(crate) mod kv;
mod note;
pub(crate) mod object;
mod pulls_and_acks;
mod reply;
pub(crate) mod sourcing;
mod story;
#[cfg(test)]
mod tests;
mod traffic;

use windtunnel_engine::client::{Activity, Client};
use windtunnel_engine::kernel::{EventId, EventKind};
use windtunnel_engine::server;
use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_engine::world::{Event, Note};

use crate::base::names::Names;
use crate::events::kinds;
use crate::events::step_index::Hop;
use crate::model::Caption;
use crate::model::caption_builder::CaptionBuilder;
use crate::query::busy::busy_apps;

pub(crate) use api_name::api_name;
pub(crate) use input::describe_call;
pub use input_summary::describe_input;
pub(crate) use pulls_and_acks::{AckKind, AckMessage, Pull};
pub use story::topic::{
    MIN_NEWS_WEIGHT, MIN_NOTABLE_WEIGHT, MIN_SHOWN_WEIGHT, PLAIN_ACK_WEIGHT, Role, Topic,
};
pub use story::{Story, StoryKind, story};

/// The number of earlier events that are searched for a similar one.
const MAX_EVENTS_SEARCHED: usize = 20_000;

/// Returns the recent events before this one, the newest first.
fn before(names: Names<'_>, event: EventId) -> impl Iterator<Item = &Event> {
    names.trace().iter().rev().skip_while(move |other| other.id >= event).take(MAX_EVENTS_SEARCHED)
}

/// The events of one step.
#[derive(Debug, Clone, Copy)]
struct HopEvents<'a> {
    names: Names<'a>,
    first: EventId,
    end: EventId,
}

impl<'a> HopEvents<'a> {
    fn events(self) -> impl Iterator<Item = &'a Event> {
        let end = self.end;
        self.names.trace().since(self.first).take(end.0.saturating_sub(self.first.0) as usize)
    }

    /// Returns the first `Some` that `fits` returns for a server note of the step.
    fn server_note<T>(self, fits: impl Fn(&'a server::Note) -> Option<T>) -> Option<T> {
        self.events().find_map(|event| match &event.kind {
            EventKind::Note(Note::Server(note)) => fits(note),
            _ => None,
        })
    }
}

/// Returns the caption for a hop.
pub fn hop(names: Names<'_>, hop: &Hop) -> Caption {
    let step = HopEvents { names, first: hop.first, end: hop.end };
    let mut best: Option<(u8, &Event)> = None;
    for event in step.events() {
        let weight = kinds::kind_info(event).weight;
        // Among equal weights the first event wins, because the later ones follow from it.
        if weight > best.map_or(0, |(weight, _)| weight) {
            best = Some((weight, event));
        }
    }
    let Some((_, event)) = best else { return Caption::default() };
    let caption = match &event.kind {
        EventKind::Note(Note::Server(note)) => note::server(step, event, note),
        EventKind::Note(Note::Client(note)) => client_note::caption(names, event, note),
        EventKind::Arrived { sent, .. } => traffic::arrived(step, event, *sent),
        _ => self::event(names, event),
    };
    Caption { class: caption.class.or(hop.class), ..caption }
}

/// Returns the caption for a single event.
pub fn event(names: Names<'_>, event: &Event) -> Caption {
    let step = HopEvents { names, first: event.id, end: EventId(event.id.0 + 1) };
    match &event.kind {
        EventKind::Sent { .. } => traffic::sent(names, event),
        EventKind::Arrived { sent, .. } => traffic::arrives(names, event, *sent),
        EventKind::Dropped { sent, reason } => traffic::lost(names, event, *sent, *reason),
        EventKind::Retransmitted { times, .. } => traffic::retransmission(names, event, *times),
        EventKind::Note(Note::Server(note)) => note::server(step, event, note),
        EventKind::Note(Note::Client(note)) => client_note::caption(names, event, note),
        _ => input::fault_or_input(names, event),
    }
}

/// Returns the caption for steady traffic; none if no app runs by itself.
pub fn steady_traffic(names: Names<'_>) -> Option<Caption> {
    let apps: Vec<_> = busy_apps(names.world()).collect();
    let verb = match apps.len() {
        0 => return None,
        1 => " keeps running",
        _ => " keep running",
    };
    let caption = CaptionBuilder::about(EventId(0)).processes(names, &apps).text(verb).build();
    Some(Caption { event: None, ..caption })
}

/// Returns the caption that is shown before anything has happened. With `invites`, it also suggests what to
/// do next.
pub fn beginning(names: Names<'_>, invites: bool) -> Caption {
    let streams = names.world().streams();
    let Some(stream) = streams.first() else {
        let text = if invites {
            "Nothing is happening. Create a stream to begin."
        } else {
            "There is no stream yet."
        };
        return Caption { event: None, ..CaptionBuilder::about(EventId(0)).text(text).build() };
    };
    let is_working = |client: &Client| {
        use Activity::{Preparing, Publishing, Working};
        matches!(client.activity(), Some(Preparing { .. } | Publishing { .. } | Working { .. }))
    };
    let has_working_apps = names.world().clients().any(|(_, _, client)| is_working(client));
    let (opening, closing) = if !has_working_apps && !invites {
        // The user's first command may be on its way.
        ("", "")
    } else if !has_working_apps {
        let invitation = match BucketKind::from_stream_name(stream.name) {
            Some(BucketKind::Bucket(_)) => ". Put a value and follow it.",
            Some(BucketKind::Store(_)) => ". Put an object and follow it.",
            None => ". Publish a message and follow it.",
        };
        ("Nothing is happening: ", invitation)
    } else if invites {
        ("The apps are ready: ", ". Time stands still until you start them.")
    } else {
        ("The apps are running: ", "")
    };
    let out = CaptionBuilder::about(EventId(0)).text(opening);
    let out = match stream.leader() {
        Some(leader) => {
            out.process(names, leader).text(" leads ").stream(stream.cluster, stream.name)
        }
        None => out.stream(stream.cluster, stream.name).text(" has no leader"),
    };
    Caption { event: None, ..out.text(if invites { closing } else { "" }).build() }
}
