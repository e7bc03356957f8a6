//! Compares the results of a world with a recount.

use std::collections::{BTreeMap, BTreeSet};

use windtunnel_engine::world::results::{Count, Results, StreamKey, TrackedMessage};
use windtunnel_engine::world::{StreamView, World};
use windtunnel_query::copies::feed::{Feed, FeedState};

use super::publishes::{Knowledge, MessageId};
use super::recount::{Place, Recount};

/// A message, and a stream that will never get a copy of it.
pub(super) type UncopiedMessage = (MessageId, StreamKey);

/// A world with its results and its recount.
pub(super) struct Comparison<'a> {
    world: &'a World,
    recount: &'a Recount,
    pub(super) results: Results,
    streams: BTreeMap<StreamKey, StreamView<'a>>,
    knowledge: BTreeMap<MessageId, Knowledge>,
}

fn describe(place: &Place) -> String {
    format!("#{} of {} ({:.20})", place.id.seq, place.stream.name, place.content.text())
}

impl<'a> Comparison<'a> {
    pub(super) fn new(world: &'a World, recount: &'a Recount) -> Self {
        Self {
            world,
            recount,
            results: world.results(),
            streams: world.streams().into_iter().map(|view| (view.key(), view)).collect(),
            knowledge: recount.publishes.knowledge(),
        }
    }

    pub(super) fn check(&self) -> Result<(), String> {
        self.check_outcomes()?;
        self.check_lost()?;
        self.check_stored_twice()?;
        self.check_counted_misses()?;
        self.check_feeds()
    }

    /// Returns the misses of the results, except of messages that their publishers may try again.
    pub(super) fn final_misses(&self) -> BTreeSet<UncopiedMessage> {
        let mut misses = BTreeSet::new();
        for place in &self.recount.places {
            if self.knowledge.get(&place.message) != Some(&Knowledge::Acknowledged) {
                continue;
            }
            let tracked = self.world.tracked_as(&place.stream, place.id);
            let missed = tracked.iter().flat_map(|it| &it.missed);
            misses.extend(missed.map(|it| (place.message, it.copy.clone())));
        }
        misses
    }

    fn recounted(&self, message: &TrackedMessage) -> Option<MessageId> {
        let placement = message.placements.first()?;
        Some(self.recount.place(&placement.stream, placement.id)?.message)
    }

    fn listed(&self, count: Count) -> BTreeSet<MessageId> {
        self.results.entries(count).filter_map(|it| self.recounted(it.message)).collect()
    }

    /// Checks that each message has exactly one outcome, and the right one.
    fn check_outcomes(&self) -> Result<(), String> {
        let count = |count| self.results.count(count);
        let sum: u64 = Count::OUTCOMES.into_iter().map(count).sum();
        let published = count(Count::Published);
        if sum != published {
            return Err(format!("{published} are published, but {sum} have an outcome"));
        }
        let mut unsent = self.recount.publishes.unsent_calls();
        for (outcome, kinds) in [
            (Count::Acknowledged, &[Knowledge::Acknowledged][..]),
            (Count::Rejected, &[Knowledge::Rejected, Knowledge::NoResponders]),
            (Count::Unanswered, &[Knowledge::Unanswered]),
            (Count::StillOpen, &[Knowledge::Open]),
            (Count::NoAckRequested, &[Knowledge::NoAckRequested]),
        ] {
            let sent = self.knowledge.values().filter(|it| kinds.contains(it)).count() as u64;
            let may_be_unsent = matches!(outcome, Count::Rejected | Count::StillOpen);
            let most = if may_be_unsent { sent + unsent } else { sent };
            let counted = count(outcome);
            if !(sent..=most).contains(&counted) {
                return Err(format!("{outcome:?} is {counted}, but the frames show {sent}"));
            }
            unsent -= counted - sent;
        }
        Ok(())
    }

    /// Returns whether the leader has a message at a place, or a server that may yet take over has it.
    fn is_held(&self, place: &Place) -> bool {
        let Some(stream) = self.streams.get(&place.stream) else { return false };
        let Some(leader) = stream.best().filter(|it| it.is_leader) else {
            // Until the next leader, the verdict under the last one stands.
            let lost = self.world.lost_messages(stream);
            return place.is_on_a_server(stream)
                && !lost.iter().any(|it| it.place() == place.id && it.holder.is_some());
        };
        let mut contenders = stream.clone();
        contenders.replicas.retain(|it| {
            let terms = it.raft.zip(leader.raft);
            it.server == leader.server
                || terms.is_none_or(|(own, leading)| own.last_term() > leading.term())
        });
        let at_leader = leader.stream.store().get(place.id.seq);
        at_leader.is_none_or(|it| it.id() == place.id) && place.is_on_a_server(&contenders)
    }

    /// Checks that each acknowledged message is on a server, was removed, or is counted as lost.
    fn check_lost(&self) -> Result<(), String> {
        let mut lost = BTreeSet::new();
        for (message, knowledge) in &self.knowledge {
            let mut places = self.recount.places_of(*message);
            let is_accounted_for =
                |place: &Place| (place.removed.is_some() && !place.is_copy) || self.is_held(place);
            if *knowledge == Knowledge::Acknowledged && !places.any(is_accounted_for) {
                lost.insert(*message);
            }
        }
        let count = self.results.count(Count::Lost);
        if lost != self.listed(Count::Lost) || lost.len() as u64 != count {
            return Err(format!("{count} are counted as lost, but {lost:?} are"));
        }
        Ok(())
    }

    /// Checks that a message is marked and counted if a stream holds it twice, and only if one has.
    fn check_stored_twice(&self) -> Result<(), String> {
        let listed = self.listed(Count::StoredTwice);
        for place in &self.recount.places {
            let Some(best) = self.streams.get(&place.stream).and_then(StreamView::best) else {
                continue;
            };
            if !place.is_in(best) {
                continue;
            }
            let places = self.recount.places_of(place.message);
            let mut others = places.filter(|it| it.stream == place.stream && it.id != place.id);
            let is_marked = self.world.harm_in(&place.stream).has(Count::StoredTwice, place.id.seq);
            if is_marked && others.clone().next().is_none() {
                return Err(format!("{} is marked as stored twice", describe(place)));
            }
            if others.any(|it| it.is_in(best)) && !(is_marked && listed.contains(&place.message)) {
                return Err(format!("{} is stored twice, unmarked", describe(place)));
            }
        }
        Ok(())
    }

    /// Checks that each message that is counted as missed is one that a copy should have, and lacks.
    fn check_counted_misses(&self) -> Result<(), String> {
        for entry in self.results.entries(Count::Missed) {
            let places = self.recount.places_of(self.recounted(entry.message).unwrap());
            let is_missed_by = |copy: &StreamKey| {
                let created = self.recount.created[copy];
                let is_due = |it: &Place| {
                    it.stream != *copy
                        && !it.is_superseded
                        && it.removed.is_none_or(|it| it > created)
                };
                let has_it = |it: &Place| it.stream == *copy && self.is_held(it);
                places.clone().any(is_due) && !places.clone().any(has_it)
            };
            if !entry.message.missed.iter().any(|it| is_missed_by(&it.copy)) {
                return Err(format!("{:?} is counted as missed", entry.message));
            }
        }
        Ok(())
    }

    /// Checks that each message that a mirror or source lacks can still be copied or is missed, and that a
    /// feed is up to date only if it lacks none.
    fn check_feeds(&self) -> Result<(), String> {
        // A message that is gone counts once, under the most severe of these.
        let gone = [Count::Lost, Count::RemovedUnread, Count::Undone, Count::Missed];
        let counted: BTreeSet<MessageId> =
            gone.into_iter().flat_map(|it| self.listed(it)).collect();
        let mut feeds = Feed::all(self.world).into_iter();
        for copy in self.world.streams() {
            let config = copy.config().unwrap();
            for source in config.mirror.iter().chain(&config.sources) {
                let state = feeds.next().unwrap().state;
                let Some(jetstream) = self.world.origin_jetstream(copy.cluster, source) else {
                    continue;
                };
                let origin = StreamKey { jetstream, name: source.name.as_str().into() };
                for message in self.recount.uncopied(&copy, source, &origin) {
                    let places = self.recount.places_of(message).filter(|it| it.stream == origin);
                    let places: Vec<&Place> = places.collect();
                    let result =
                        self.check_uncopied(&places, &copy, state, counted.contains(&message));
                    result.map_err(|why| {
                        format!("{} lacks {}, {why}", copy.name, describe(places[0]))
                    })?;
                }
            }
        }
        Ok(())
    }

    /// Returns whether a stream has lost a copy, or has gone back to before it, and so asks for it again.
    fn is_fetched_again(&self, place: &Place) -> bool {
        let Some(stream) = self.streams.get(&place.stream) else {
            return place.is_copy && place.removed.is_none();
        };
        let is_reused = |other: &Place| {
            other.stream == place.stream
                && other.id.seq == place.id.seq
                && other.stored > place.stored
        };
        let has_gone_back =
            stream.replicas.iter().all(|it| it.stream.store().last_seq() < place.id.seq)
                || self.recount.places.iter().any(is_reused);
        place.is_copy && (has_gone_back || (place.removed.is_none() && !self.is_held(place)))
    }

    /// Checks a message that a copy lacks. `places` are those in its origin.
    fn check_uncopied(
        &self,
        places: &[&Place],
        copy: &StreamView<'_>,
        state: FeedState,
        is_counted: bool,
    ) -> Result<(), &'static str> {
        let Place { stream, id, message, .. } = places[0];
        if places
            .iter()
            .any(|it| it.may_be_on_its_way(self.world, copy) || self.is_fetched_again(it))
        {
            return Ok(());
        }
        let origin = self.streams.get(stream);
        let is_in_origin =
            origin.is_some_and(|origin| places.iter().any(|it| it.is_on_a_server(origin)));
        let is_promised = self.knowledge.get(message) == Some(&Knowledge::Acknowledged);
        if !is_in_origin {
            if self.world.tracked_as(stream, *id).unwrap().missed_by(&copy.key()).is_none() {
                return Err("which nothing can supply, but it is not missed");
            }
            if is_promised && !is_counted {
                return Err("which is missed, but in no count");
            }
        }
        let is_at_leader = origin
            .and_then(StreamView::best)
            .is_some_and(|best| places.iter().any(|it| it.is_in(best)));
        if state == FeedState::InStep && (is_at_leader || !is_in_origin) {
            return Err("but is up to date");
        }
        Ok(())
    }
}
