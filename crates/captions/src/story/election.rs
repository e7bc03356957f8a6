//! Stories about the leader of a stream: its election, and the end of its leadership.

use std::sync::Arc;

use windtunnel_engine::server::{META, Note};

use super::template::{Template, tell};
use super::words::Word;
use super::{Context, Topic, gateway, unanswered};

/// Returns the story of an election, or of lost leadership.
pub(super) fn election_story<'a>(cx: &Context<'a>, note: &'a Note) -> Option<Template<'a>> {
    if **note.group()? == *META {
        return gateway::meta_election(cx, note);
    }
    let name = stream_of(cx, note.group()?)?;
    let stream = Word::Plain(cx.cluster(), name);
    match note {
        Note::Campaigned { term: 1, .. } => None,
        Note::Campaigned { .. } => {
            tell!(Topic::Campaign, "{me} asks for votes to become the leader of {}", stream)
        }
        Note::Elected { term: 1, .. } => {
            tell!(Topic::FirstLeader, "{} is ready. Its leader is {me}", stream)
        }
        Note::Elected { .. } => takes_over(cx, stream),
        // A server may notice the outage only after its repair.
        Note::QuorumLost { .. } if cx.world().faults().is_empty() => None,
        Note::LostLeadership { .. } => {
            tell!(Topic::LeaderStepsDown, "{me} no longer leads {}", stream)
        }
        _ => tell!(
            Topic::NoMajority,
            "{me} cannot reach a majority of the servers that hold {}",
            stream
        ),
    }
}

/// Returns the story of a new leader, with the fate of a publish that the old one left unanswered.
fn takes_over<'a>(cx: &Context<'a>, stream: Word<'a>) -> Option<Template<'a>> {
    // Only the latest publish is mentioned: after a later one, the reader would take "the order" to mean
    // that.
    let found = unanswered::unanswered(cx);
    let Some(unanswered::StoredWithoutAck { message, by, .. }) =
        found.filter(|found| unanswered::is_latest(cx, found.by, found.message))
    else {
        return tell!(Topic::NewLeader, "{me} now leads {}", stream);
    };
    tell!(
        Topic::NewLeader,
        "{me} now leads {}. {} is stored, although {} has not received an ack",
        stream,
        Word::The(&message.subject),
        Word::Who(by)
    )
}

/// Returns the stream of a Raft group.
pub(super) fn stream_of<'a>(cx: &Context<'a>, group: &str) -> Option<&'a Arc<str>> {
    let jetstream = cx.jetstream();
    let streams = cx.world().streams();
    let found = streams
        .iter()
        .find(|view| view.jetstream == jetstream && view.group.is_some_and(|of| **of == *group));
    Some(found?.name)
}
