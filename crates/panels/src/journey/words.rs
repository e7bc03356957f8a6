//! The sentences of a journey. They are rows of a list and captions, so each calls the message "it".
//!
//! A [`Placement`] is here a sequence under which a stream has stored the message, not the setting of NATS.

use std::sync::Arc;

use windtunnel_captions::{MIN_NOTABLE_WEIGHT, Story, StoryRole, Topic};
use windtunnel_diagnosis::status::describe_removal;
use windtunnel_engine::nats::Delivery;
use windtunnel_engine::world::Event;
use windtunnel_engine::world::results::{Past, Placement, PublishOutcome, Removed, TrackedMessage};
use windtunnel_events::pulls_and_acks::{AckKind, AckMessage};
use windtunnel_model::caption_builder::CaptionBuilder;
use windtunnel_query::Entity;
use windtunnel_query::names::with_region;

/// Returns a step of a journey. All steps have the same weight: the least that counts as notable.
fn story(label: &str, sentence: CaptionBuilder) -> Story {
    Story {
        caption: sentence.build(),
        topic: Topic::JourneyStep,
        process: None,
        weight: MIN_NOTABLE_WEIGHT,
        label: label.to_owned(),
        role: StoryRole::Step,
    }
}

/// Begins a sentence with the stream of a placement.
fn stream(past: Past<'_>, placement: &Placement) -> CaptionBuilder {
    let Placement { ref stream, cluster, .. } = *placement;
    let entity = Entity::Stream { cluster, name: Arc::clone(&stream.name) };
    CaptionBuilder::default().entity(entity, &with_region(past, cluster, &stream.name))
}

/// Begins a sentence with the publisher; none if a server has made the message.
fn publisher(past: Past<'_>, tracked: &TrackedMessage) -> Option<CaptionBuilder> {
    let name = tracked.client.as_deref()?;
    Some(match past.process(name) {
        Some(app) => CaptionBuilder::default().process(past, app),
        None => CaptionBuilder::default().text(name),
    })
}

pub(super) fn published(past: Past<'_>, tracked: &TrackedMessage) -> Option<Story> {
    Some(story(
        "published",
        publisher(past, tracked)?.text(" publishes it on ").code(&tracked.subject),
    ))
}

/// Returns the story of the answer to the publisher; `None` while it waits, or if it asked for no answer.
pub(super) fn answered(
    past: Past<'_>,
    tracked: &TrackedMessage,
    outcome: &PublishOutcome,
) -> Option<Story> {
    let start = publisher(past, tracked)?;
    Some(match outcome {
        PublishOutcome::Sent => return None,
        PublishOutcome::Acknowledged if tracked.answered_tries > 1 => story(
            "ack",
            start.text(&format!(
                " gets the ack after {} attempts. Identical publishes after a failure \
                count as retries",
                tracked.answered_tries
            )),
        ),
        PublishOutcome::Acknowledged => story("ack", start.text(" gets the ack")),
        PublishOutcome::Rejected(error) => {
            story("error", start.fault().text(" gets the error ").code(error))
        }
        PublishOutcome::Unanswered => story("no ack", start.fault().text(" has received no ack")),
    })
}

/// Returns the story of a placement. `renamed` is its subject, unless that is the published one.
pub(super) fn stored(past: Past<'_>, placement: &Placement, renamed: Option<&str>) -> Story {
    let (label, verb) =
        if placement.is_copy() { ("copied", "copies") } else { ("stored", "stores") };
    let start =
        stream(past, placement).text(&format!(" {verb} it as message {}", placement.id.seq));
    match renamed {
        Some(subject) => story(label, start.text(", with the subject ").code(subject)),
        None => story(label, start),
    }
}

/// Returns the story of an arrival at an application: from a consumer, or for a plain subscription.
pub(super) fn received(past: Past<'_>, event: &Event, delivery: Option<&Delivery>) -> Story {
    let start = CaptionBuilder::default().process(past, event.place);
    let sentence = match delivery {
        None => start.text(" gets it as a plain subscriber"),
        Some(Delivery { stream, deliveries: ..=1, .. }) => {
            start.text(&format!(" gets it from {stream}"))
        }
        Some(Delivery { stream, deliveries, .. }) => {
            start.fault().text(&format!(" gets it from {stream} again: delivery {deliveries}"))
        }
    };
    story(past.short_name(event.place), sentence)
}

pub(super) fn worker_answers(past: Past<'_>, event: &Event, answer: &AckMessage) -> Story {
    let start = CaptionBuilder::default().process(past, event.place);
    match answer.kind {
        AckKind::Ack => story("done", start.text(" sends the ack")),
        AckKind::Nak => story("nak", start.fault().text(" sends a nak")),
        AckKind::Term => story("term", start.fault().text(" terminates it")),
        AckKind::InProgress => story("still working", start.text(" is still working on it")),
    }
}

/// Returns the story of a removal.
pub(super) fn removed(past: Past<'_>, placement: &Placement, removal: &Removed) -> Story {
    let why = describe_removal(past, removal).replace('`', "");
    let why = why.trim_end_matches('.');
    story("removed", stream(past, placement).text(&format!(" no longer has it. {why}")))
}
