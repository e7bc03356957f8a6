//! The story of a publish that gets "no responders", with the reason that was recorded for its request.

use windtunnel_engine::world::results::Reason;
use windtunnel_engine::world::{Group, Obstacle, Outage, StreamName};

use super::Context;
use super::Topic::NoResponders;
use super::template::{Template, tell};
use super::words::Word;

/// Returns the story of such a publish to a subject. It names no cause that is not known.
pub(super) fn publish<'a>(cx: &Context<'a>, subject: &'a str) -> Option<Template<'a>> {
    with_cause(cx, subject)
        .or_else(|| tell!(NoResponders, "{} gets an error at once: no responders", Word::Me))
}

fn with_cause<'a>(cx: &Context<'a>, subject: &'a str) -> Option<Template<'a>> {
    let world = cx.names().world();
    let me = Word::Me;
    let mut requests = world.traffic_of(cx.event.place)?.requests.iter();
    let request = requests.rfind(|request| !request.is_open())?;
    let Some(Reason::Obstacle(obstacle)) = &request.reason else { return None };
    let stream = |it: &'a StreamName| Word::Stream(it.cluster, &it.name);
    match obstacle {
        Obstacle::NoStreamForSubject => tell!(
            NoResponders,
            "No stream listens for {}, so {} gets an error at once: no responders",
            Word::The(subject),
            me
        ),
        Obstacle::Outage(
            Outage::NoQuorum { group: Group::Stream(name), .. }
            | Outage::Electing { group: Group::Stream(name) },
        ) => tell!(
            NoResponders,
            "{} has no leader, so {} gets an error at once: no responders",
            stream(name),
            me
        ),
        Obstacle::Outage(
            Outage::LinkDown { affected: Some(name), .. }
            | Outage::RegionsApart { affected: Some(name), .. }
            | Outage::RegionDown { affected: Some(name), .. },
        ) => tell!(
            NoResponders,
            "{} cannot reach the leader of {}, so {} gets an error at once: no responders",
            Word::Who(world.connected_to(cx.event.place)?),
            stream(name),
            me
        ),
        _ => None,
    }
}
