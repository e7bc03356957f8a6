//! Finds why a core NATS subscription gets nothing, or why a plain publish does not reach it.

use windtunnel_console::nearest;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::world::results::{OutcomeReason, PublishedMessage, Subscribed};
use windtunnel_engine::world::{StreamView, World};

use super::outage;
use crate::cause::Cause;
use crate::cause::outage::OutageCause;
use crate::cause::subscription::SubscriptionCause;
use crate::explanation::Found;

/// Returns why a plain subscription of an application gets nothing.
pub(crate) fn silence(world: &World, app: ProcId, subscribed: &Subscribed) -> Option<Found<Cause>> {
    if subscribed.subject.starts_with('$') {
        return None;
    }
    let matching = published_since(world, subscribed)
        .filter(|(_, published)| matches(&subscribed.subject, &published.subject));
    let server = world.last_server(app)?;
    for (publisher, published) in matching {
        let from = world.last_server(publisher)?;
        if let Some(fault) =
            world.outage_between(from, world.cluster_of(server)?, Some(server), None)
        {
            return Some(outage::cause_of(world, fault));
        }
        if let Some(OutcomeReason::Denied { pattern, from, to }) = published.denied.clone()
            && world.cluster_of(from) != world.cluster_of(server)
        {
            let cause = Cause::Outage(OutageCause::Denied { pattern, from, to });
            return Some(Found { cause, moment: Some(published.event) });
        }
    }
    Some(Found::in_state(Cause::Subscription(no_messages(world, app, subscribed)?)))
}

/// Returns the subscriptions of all applications.
pub(crate) fn all_subscriptions(world: &World) -> impl Iterator<Item = (ProcId, &Subscribed)> {
    let traffic = world.apps().filter_map(|app| Some((app, world.traffic_of(app)?)));
    traffic.flat_map(|(app, traffic)| traffic.subscriptions.iter().map(move |it| (app, it)))
}

/// Returns the last message of each application that has published since a subscription was made.
fn published_since<'a>(
    world: &'a World,
    subscribed: &Subscribed,
) -> impl Iterator<Item = (ProcId, &'a PublishedMessage)> {
    let latest =
        world.apps().filter_map(|app| Some((app, world.traffic_of(app)?.published.as_ref()?)));
    latest.filter(|(_, published)| published.sent > subscribed.since)
}

/// Returns the cause for a subscription without messages whose pattern nearly matches a subject: the first
/// tokens are similar.
fn near_miss(
    world: &World,
    app: ProcId,
    subscribed: &Subscribed,
    subject: &str,
) -> Option<SubscriptionCause> {
    let pattern = &*subscribed.subject;
    let [own, other] = [pattern, subject].map(|it| it.split('.').next().unwrap_or_default());
    let is_near = !matches(pattern, subject) && nearest(own, [other]).is_some();
    if !is_near || subscribed.received > 0 {
        return None;
    }
    Some(SubscriptionCause::NoMatch {
        subject: subject.to_owned(),
        app: world.name(app).to_owned(),
        pattern: pattern.to_owned(),
    })
}

/// Returns the cause for a subject that no subscription matches, if one nearly does.
pub(crate) fn unmatched(world: &World, subject: &str) -> Option<SubscriptionCause> {
    if all_subscriptions(world).any(|(_, subscribed)| matches(&subscribed.subject, subject)) {
        return None;
    }
    all_subscriptions(world)
        .find_map(|(app, subscribed)| near_miss(world, app, subscribed, subject))
}

/// Returns why a subscription of an application gets nothing, although no fault is in the way.
fn no_messages(world: &World, app: ProcId, subscribed: &Subscribed) -> Option<SubscriptionCause> {
    let subject = subscribed.subject.to_string();
    if subscribed.received > 0 {
        return Some(SubscriptionCause::NothingPublished { subject, stored_in: None });
    }
    if published_since(world, subscribed).any(|(_, it)| matches(&subject, &it.subject)) {
        let queue = subscribed.queue.as_ref()?;
        let (member, _) = all_subscriptions(world).find(|(other, it)| {
            *other != app
                && it.subject == subscribed.subject
                && it.queue.as_ref() == Some(queue)
                && it.received > 0
        })?;
        return Some(SubscriptionCause::OtherMember {
            queue: queue.to_string(),
            app: world.name(member).to_owned(),
        });
    }
    let near_miss = published_since(world, subscribed)
        .find_map(|(_, it)| near_miss(world, app, subscribed, &it.subject));
    let has_earlier = |view: &&StreamView<'_>| {
        view.best().is_some_and(|it| it.stream.store().pending(&subject, 0) > 0)
    };
    let stored_in = world.streams().iter().find(has_earlier).map(|view| view.name.to_string());
    let mut earlier = world.apps().filter_map(|app| world.traffic_of(app)?.published.as_ref());
    let earlier =
        earlier.find(|it| !it.is_request && stored_in.is_none() && matches(&subject, &it.subject));
    let came_later =
        earlier.map(|it| SubscriptionCause::CameLater { subject: it.subject.to_string() });
    partial_wildcard(&subject)
        .or(near_miss)
        .or(came_later)
        .or(Some(SubscriptionCause::NothingPublished { subject, stored_in }))
}

/// Returns the cause for a pattern with a `*` or a `>` that is only part of a token, and so is not a
/// wildcard.
pub(crate) fn partial_wildcard(pattern: &str) -> Option<SubscriptionCause> {
    let token = pattern.split('.').find(|token| token.len() > 1 && token.contains(['*', '>']))?;
    Some(SubscriptionCause::PartialWildcard { token: token.to_owned() })
}
