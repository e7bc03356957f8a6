//! The rows for the keys for which built-in electors compete: who won, and who lost a key while it ran.

use std::collections::BTreeMap;
use std::sync::Arc;

use windtunnel_engine::client::Behaviour;
use windtunnel_engine::client::app_config::Job;
use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::nats::api::Limit;
use windtunnel_engine::world::World;
use windtunnel_engine::world::results::{
    HistoryPoint, PublishOutcome, RemovalCause, StreamAddress, TrackedMessage,
};

use super::reading::{Measured, Readings, RowSubject, RowValue, sums};
use super::times::WAIT_RESOLUTION;
use crate::settled::SettledRun;

/// The value of a lock that has had only one owner.
pub(super) const NO_TAKEOVER: &str = "no takeover";

/// The history of a key that serves as a lock.
#[derive(Debug)]
pub(super) struct Lock {
    /// The stream of its bucket.
    pub(super) stream: StreamAddress,
    pub(super) first_owner: Arc<str>,
    pub(super) last_owner: Arc<str>,
    /// The times of the last write of the first owner, and of the first write of the next.
    pub(super) takeover: Option<(Time, Time)>,
    /// The TTL after which that last write has expired, if it has.
    pub(super) expiry: Option<Span>,
    /// The TTL after which an owner's key has expired before the same app wrote it again, if that happened.
    pub(super) regained_after: Option<Span>,
}

/// A write of an elector.
struct Write<'a> {
    app: &'a Arc<str>,
    message: &'a TrackedMessage,
}

impl Write<'_> {
    /// Returns the TTL after which it has expired, if it has.
    fn expiry(&self) -> Option<Span> {
        match self.message.originals().next()?.removal.as_ref()?.cause {
            RemovalCause::Limit(Limit::Age(ttl) | Limit::Ttl(ttl)) => Some(ttl),
            _ => None,
        }
    }
}

/// The loss of a lock by an app that was trying to renew it.
struct Loss<'a> {
    app: &'a Arc<str>,
    /// False if the app believed that it still held the lock.
    is_noticed: bool,
    /// The stream of the lock's bucket.
    stream: Option<StreamAddress>,
    /// The moment at which another app got the lock meanwhile, or else at which the key was removed.
    moment: HistoryPoint,
}

/// Returns the locks that someone has owned.
pub(super) fn find(run: &SettledRun) -> Vec<Lock> {
    let mut by_key: BTreeMap<(StreamAddress, &str), Vec<Write<'_>>> = BTreeMap::new();
    for write in writes(run).into_iter().filter(|write| write.message.is_acknowledged()) {
        if let Some(place) = write.message.originals().next() {
            by_key.entry((place.stream.address(), &place.subject)).or_default().push(write);
        }
    }
    let mut locks = Vec::new();
    for ((stream, _), writes) in by_key {
        let Some((first, last)) = writes.first().zip(writes.last()) else { continue };
        let handover = writes.iter().zip(&writes[1..]).find(|(old, new)| old.app != new.app);
        let mut renewals = writes.iter().zip(&writes[1..]).filter(|(old, new)| old.app == new.app);
        locks.push(Lock {
            expiry: handover.and_then(|(old, _)| old.expiry()),
            regained_after: renewals.find_map(|(old, _)| old.expiry()),
            stream,
            first_owner: Arc::clone(first.app),
            last_owner: Arc::clone(last.app),
            takeover: handover
                .map(|(old, new)| (old.message.published.at, new.message.published.at)),
        });
    }
    locks
}

pub(super) fn first_owners(run: &SettledRun) -> Readings {
    read_locks(run, |lock| RowValue::Text(lock.first_owner.to_string()))
}

pub(super) fn last_owners(run: &SettledRun) -> Readings {
    read_locks(run, |lock| RowValue::Text(lock.last_owner.to_string()))
}

pub(super) fn takeovers(run: &SettledRun) -> Readings {
    read_locks(run, |lock| match lock.takeover {
        Some((from, to)) => RowValue::Time(Measured {
            length: to.since(from),
            from: Some(from),
            resolution: WAIT_RESOLUTION,
            is_open: false,
            at: None,
        }),
        None => RowValue::Text(NO_TAKEOVER.to_owned()),
    })
}

/// Returns the only owner that a lock has had, if that app does not run.
pub(super) fn stopped_owner(run: &SettledRun) -> Option<Arc<str>> {
    let is_stopped = |app: &str| run.world.process(app).is_some_and(|it| !run.world.is_up(it));
    let lock = find(run).into_iter().find(|it| it.takeover.is_none() && is_stopped(&it.last_owner));
    Some(lock?.last_owner)
}

/// Returns an app that is no elector, and has written to the key of a lock.
pub(super) fn intruder(run: &SettledRun) -> Option<&Arc<str>> {
    let (writes, electors) = (writes(run), electors(&run.world));
    let is_lock =
        |message: &&TrackedMessage| writes.iter().any(|it| it.message.subject == message.subject);
    let stored = run.messages().filter(|it| it.originals().next().is_some()).filter(is_lock);
    stored.filter_map(|it| it.client.as_ref()).find(|app| !electors.contains(&&***app))
}

/// Counts the losses of each app that it has noticed, or the others.
pub(super) fn losses_by_app(run: &SettledRun, is_noticed: bool) -> Readings {
    sums(losses(run, is_noticed).map(|loss| (RowSubject::App(Arc::clone(loss.app)), 1)))
}

/// Counts the unnoticed losses in each bucket.
pub(super) fn unnoticed_losses_by_bucket(run: &SettledRun) -> Readings {
    sums(losses(run, false).filter_map(|loss| Some((RowSubject::Stream(loss.stream?), 1))))
}

pub(super) fn last_loss(run: &SettledRun, is_noticed: bool) -> Option<HistoryPoint> {
    losses(run, is_noticed).map(|loss| loss.moment).max()
}

/// Returns a loss for each key that was removed although its app tried to renew it. The app has not noticed
/// that if a renewal was rejected because the key was gone.
fn losses(run: &SettledRun, is_noticed: bool) -> impl Iterator<Item = Loss<'_>> {
    let writes = writes(run);
    // By the index of the write that was not renewed.
    let mut losses: BTreeMap<usize, Loss<'_>> = BTreeMap::new();
    let mut last_stored: BTreeMap<&str, usize> = BTreeMap::new();
    for (index, Write { app, message }) in writes.iter().enumerate() {
        if message.originals().next().is_some() {
            last_stored.insert(app, index);
            continue;
        }
        let Some(&own_index) = last_stored.get(&***app) else { continue };
        let own = writes[own_index].message;
        // An app that has crashed or stepped down knows that it does not lead, and tries a create.
        let mut renewed =
            own.originals().filter(|it| message.expected_subject_seq == Some(it.id.seq));
        let Some(removed) = renewed.find_map(|place| Some(place.removal.as_ref()?.moment)) else {
            continue;
        };
        let mut rivals = writes[own_index + 1..index].iter().map(|write| write.message);
        let takeover = rivals.find(|it| it.subject == own.subject && it.is_acknowledged());
        let is_surprised =
            matches!(message.outcome, PublishOutcome::Rejected(_)) && removed < message.answered;
        let loss = Loss {
            app,
            is_noticed: !is_surprised,
            stream: own.originals().next().map(|place| place.stream.address()),
            moment: takeover.map_or(removed, |it| it.answered),
        };
        // A later renewal that was stored after all has only replaced the key.
        let is_replaced = writes[index + 1..].iter().any(|later| {
            later.message.expected_subject_seq == message.expected_subject_seq
                && later.message.subject == own.subject
                && later.message.originals().next().is_some()
        });
        if own.is_acknowledged() && !is_replaced {
            losses.insert(own_index, loss);
        }
    }
    losses.into_values().filter(move |loss| loss.is_noticed == is_noticed)
}

/// Returns a value for each bucket with a lock. Of several locks in a bucket, it describes the last.
fn read_locks(run: &SettledRun, value: impl Fn(&Lock) -> RowValue) -> Readings {
    find(run).iter().map(|lock| (RowSubject::Stream(lock.stream.clone()), value(lock))).collect()
}

/// Returns the writes of all electors, oldest first.
fn writes(run: &SettledRun) -> Vec<Write<'_>> {
    let electors = electors(&run.world);
    let mut writes = Vec::new();
    for message in run.messages() {
        if let Some(app) = message.client.as_ref().filter(|app| electors.contains(&&***app)) {
            writes.push(Write { app, message });
        }
    }
    writes.reverse();
    writes
}

fn electors(world: &World) -> Vec<&str> {
    let mut electors = Vec::new();
    for (process, _, client) in world.clients() {
        if let Some(Behaviour::Kv(settings)) = client.app().map(|app| &**app.behaviour())
            && settings.job == Job::Elector
        {
            electors.push(world.name(process));
        }
    }
    electors
}
