//! The story of a publish that gets "no responders", with the cause that its diagnosis finds.

use windtunnel_diagnosis::outage::Outage;
use windtunnel_diagnosis::publish::Publish;
use windtunnel_diagnosis::{Cause, Ending, of_call};

use super::Context;
use super::template::{Template, tell};
use super::topic::NO_RESPONDERS;
use super::words::Word;
use crate::base::entity::Entity;
use crate::query::diagnosis::EVER;

/// Returns the story of such a publish to a subject. It names no cause that is not known.
pub(super) fn publish<'a>(cx: &Context<'a>, subject: &'a str) -> Option<Template<'a>> {
    with_cause(cx, subject)
        .or_else(|| tell!(NO_RESPONDERS, "{} gets an error at once: no responders", Word::Me))
}

fn with_cause<'a>(cx: &Context<'a>, subject: &'a str) -> Option<Template<'a>> {
    let world = cx.names().world();
    let me = Word::Me;
    let server = world.connected_to(cx.event.place)?;
    let stream = || match cx.names().stream_for(server, subject)? {
        (Entity::Stream { cluster, name }, _) => {
            Some(Word::Stream(cluster, world.stream(cluster, &name)?.name))
        }
        _ => None,
    };
    match of_call(world, cx.event.place, EVER, Ending::Failed)?.cause {
        Cause::Publish(Publish::NoTaker { .. }) => tell!(
            NO_RESPONDERS,
            "No one takes {}, so {} gets an error at once: no responders",
            Word::The(subject),
            me
        ),
        Cause::Outage(Outage::NoQuorum { .. } | Outage::Electing { .. }) => tell!(
            NO_RESPONDERS,
            "{} has no leader, so {} gets an error at once: no responders",
            stream()?,
            me
        ),
        Cause::Outage(
            Outage::LinkDown { .. } | Outage::RegionDown { .. } | Outage::NotLinked { .. },
        ) => tell!(
            NO_RESPONDERS,
            "{} cannot reach the leader of {}, so {} gets an error at once: no responders",
            Word::Who(server),
            stream()?,
            me
        ),
        _ => None,
    }
}
