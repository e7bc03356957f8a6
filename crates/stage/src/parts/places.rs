//! Tells the layout which streams and apps there are, how they are connected, and how much room they need.
//!
//! If only some streams are shown, the others get no place, but still count in their region's badge.

use std::sync::Arc;

use windtunnel_engine::client::Client;
use windtunnel_engine::kernel::{ProcId, Time};
use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_engine::world::{ClusterId, ConsumerView, Role, StreamName, StreamView};
use windtunnel_lesson::LookOf;
use windtunnel_model::tints::TintedSource;
use windtunnel_query::Entity;
use windtunnel_query::apps::app_streams::Uses;
use windtunnel_query::apps::holding::Holding;
use windtunnel_query::copies::feed::Feed;
use windtunnel_query::focus::in_use::last_stream;
use windtunnel_query::focus::shown::Shown;
use windtunnel_query::names::Names;
use windtunnel_query::stores::bucket::Watcher;

use super::app_words::role;
use super::consumer_words::{consumers_in_use, has_lane};
use super::context::{Attention, StreamPlace, stream_entity};
use super::copy_status::filtered_copies;
use super::lane_state::LaneState;
use crate::layout::{AppSide, CardBody, CopyEdge, FlowView, LaneSlot, Slots, StreamNeeds, Urgency};

/// The maximum number of arrow labels that get room.
const MAX_ROWS: usize = 6;
/// The number of lanes that a stream has in every form, so that none has to be preferred.
const MIN_LANES: usize = 3;
/// The minimum and maximum number of lines with values on a card.
const MIN_VALUE_LINES: usize = 2;
const MAX_VALUE_LINES: usize = 4;

/// Assigns slots to the apps and streams of a world.
#[derive(Clone, Copy)]
pub(super) struct SlotAssigner<'a> {
    pub(super) names: Names<'a>,
    pub(super) streams: &'a [StreamView<'a>],
    pub(super) consumers: &'a [ConsumerView<'a>],
    pub(super) feeds: &'a [Feed<'a>],
    pub(super) shown: Shown<'a>,
    pub(super) is_figure: bool,
}

/// An app with its slot.
pub(super) struct AppPlace {
    pub(super) process: ProcId,
    pub(super) cluster: ClusterId,
    pub(super) slot: usize,
    pub(super) uses: Uses,
    /// The stream of another region to which it has an arrow.
    pub(super) remote: Option<StreamName>,
    pub(super) holding: Option<Holding>,
}

impl AppPlace {
    /// Returns the name of the consumer through which it reads a stream, if it does.
    pub(super) fn consumer_in(&self, stream: &StreamView<'_>) -> Option<&Arc<str>> {
        let reads = self.uses.reads.as_ref()?;
        let is_same = self.cluster == stream.cluster && reads.stream == *stream.name;
        if is_same { reads.consumer.as_ref() } else { None }
    }
}

impl<'a> SlotAssigner<'a> {
    /// Assigns slots to the apps that are shown.
    pub(super) fn place_apps(self, slots: &mut Slots, attention: Attention<'_>) -> Vec<AppPlace> {
        let world = self.names.world();
        slots.mark_gone_apps(|cluster, name| {
            // A removed app has given up its name.
            let mut all = (0..world.sim().slots().len() as u32).map(ProcId);
            let app = world.process(name).or_else(|| all.find(|it| world.name(*it) == name));
            app.is_some_and(|app| world.is_removed(app) || world.cluster_of(app) != Some(cluster))
        });
        let has_tokens = slots.draw.tokens;
        let is_one_flow = slots.flow_view == FlowView::One;
        let is_only_app = world.apps().nth(1).is_none();
        // In a plain figure, a console only carries out the controls, unless no other app could.
        let hides_consoles = attention.omits_consoles
            || (self.is_figure
                && !slots.draw.api
                && world.apps().any(|app| role(self.names, app) != Role::Console));
        let place = |process: ProcId| {
            let cluster = world.cluster_of(process)?;
            let spec = self.names.spec(process);
            let role = role(self.names, process);
            let side = match role {
                Role::Publisher | Role::Program => AppSide::Writer,
                Role::Subscriber | Role::Worker => AppSide::Reader,
                Role::Wire | Role::Console => AppSide::Any,
            };
            let (index, slot) = slots.app(cluster, world.name(process), side)?;
            let has_open_ops = |client: &Client| client.open_ops() > 0;
            let is_in_use = is_only_app
                || attention.actor == Some(process)
                || world.client(process).is_some_and(has_open_ops);
            slot.is_unused &=
                role == Role::Console && world.is_up(process) && (hides_consoles || !is_in_use);
            let mut place = AppPlace {
                process,
                cluster,
                slot: index,
                uses: Uses::default(),
                remote: None,
                holding: None,
            };
            if slot.is_unused {
                return Some(place);
            }
            if slot.server.is_none() {
                let server = world.last_server(process);
                slot.server = world.processes_of(cluster).position(|it| Some(it) == server);
            }
            place.uses = Uses::new(self.names, process, self.streams, self.consumers);
            if is_one_flow {
                let mut remote = place.uses.remote(self.names, process, self.streams);
                remote.retain(|it| !self.shown.hides_stream(it.cluster, it.name));
                place.remote = remote
                    .first()
                    .map(|it| StreamName { cluster: it.cluster, name: Arc::clone(it.name) });
            }
            slot.is_remote = place.remote.is_some();
            if !slot.is_remote && self.shown.hides_app(process, &place.uses) {
                slot.is_gone = true;
                return None;
            }
            // An app that writes only when a control is pressed has its arrow from the start.
            let offered = Uses::offered(self.names, process, self.streams, attention.offered);
            if !slot.is_below && place.uses.reads.is_none() {
                place.uses.add_writes(offered.writes);
            }
            // A figure cannot grow, so a reader has its place before its first fetch.
            if self.is_figure && slot.reads.is_none() {
                slot.reads = offered.reads;
            }
            place.holding = Holding::from_app(world, process);
            let publishes = spec.is_some_and(|spec| spec.publishes.is_some());
            slot.has_button = publishes && !self.is_figure;
            slot.has_tokens = has_tokens;
            slot.body = slot.body.max(body(place.holding.as_ref()));
            // A figure cannot grow, so it keeps room for the next download.
            if self.is_figure
                && let Some(reads) = place.uses.reads.as_ref().or(slot.reads.as_ref())
                && let Some(BucketKind::Store(_)) = BucketKind::from_stream_name(&reads.stream)
            {
                slot.body = slot.body.max(CardBody::Chunks);
            }
            // An app that writes several streams stands above the middle one.
            if slot.writes.is_none() {
                slot.writes = place.uses.writes.get(place.uses.writes.len() / 2).cloned();
            }
            match &place.uses.reads {
                Some(reads) => slot.reads = Some(reads.clone()),
                // Between two pull requests, nothing shows that a program reads.
                None if role == Role::Program => place.uses.reads.clone_from(&slot.reads),
                None => {}
            }
            let has_only_read = slot.reads.is_some() && slot.writes.is_none() && !publishes;
            slot.is_below = side == AppSide::Reader || (role == Role::Publisher && has_only_read);
            // In one flow, the room below a stream is for the arrows to its copies, and for workers.
            if !attention.shown.is_empty() {
                slot.is_below &=
                    !slot.is_remote && slot.reads.as_ref().is_some_and(|it| it.consumer.is_some());
            }
            Some(place)
        };
        world.apps().filter_map(place).collect()
    }

    /// Assigns slots to the streams that are shown, and returns them in the order of their slots.
    pub(super) fn place_streams(
        self,
        slots: &mut Slots,
        apps: &[AppPlace],
        attention: Attention<'_>,
    ) -> Vec<StreamPlace<'a>> {
        for cluster in self.names.world().topology().cluster_ids() {
            let own = self.streams.iter().filter(|stream| stream.cluster == cluster);
            let mut names: Vec<&Arc<str>> = own.map(|stream| stream.name).collect();
            let is_hidden = |name: &Arc<str>| self.shown.hides_stream(cluster, name);
            let hidden = names.extract_if(.., |name| is_hidden(name)).count();
            slots.hide_streams(cluster, hidden, is_hidden);
            names.sort_by_key(|name| BucketKind::from_stream_name(name).is_some());
            slots.place_streams(cluster, &names);
        }
        let may_unfold = slots.may_unfold();
        if may_unfold {
            let topics = if self.streams.len() > 1 { self.topics(attention) } else { Vec::new() };
            self.choose_streams_in_rows(slots, &topics, attention);
        }
        let has_tokens = slots.draw.tokens;
        let is_guided = slots.is_guided;
        let has_ids = slots.draw.ids;
        let one_flow = if slots.flow_view == FlowView::One { attention.shown } else { &[] };
        let has_pictures = slots.draw.looks.has_any(LookOf::Object);
        let mut placed = Vec::new();
        for stream in self.streams {
            let Some((index, slot)) = slots.stream(stream.cluster, stream.name) else { continue };
            let entering = self.feeds.iter().filter(|feed| feed.has_destination(stream));
            let consumers = consumers_in_use(self.consumers, stream);
            let leaving = self.feeds.iter().filter(|feed| feed.has_origin(stream));
            if may_unfold {
                let shown =
                    consumers.iter().filter(|it| !has_lane(it) && !self.is_of_ended_watch(it));
                slot.lanes.set_internal(shown.map(|it| Arc::clone(it.name)).collect());
            }
            // The point of a bucket is its keys and values, for which a token has no room.
            let bucket = BucketKind::from_stream_name(stream.name);
            slot.has_tokens = has_tokens && bucket.is_none();
            slot.has_ids = has_ids && bucket.is_none();
            slot.has_pictures = has_pictures && matches!(bucket, Some(BucketKind::Store(_)));
            slot.lands_at_right = slot.has_tokens && !is_guided;
            let store = stream.best().map(|best| best.stream.store());
            slot.reserve(StreamNeeds {
                is_copy: entering.clone().next().is_some(),
                has_remote_origin: entering
                    .clone()
                    .any(|feed| feed.origin_cluster != Some(stream.cluster)),
                labels: entering.clone().filter_map(Feed::label).count().min(MAX_ROWS),
                is_origin: leaving.clone().next().is_some(),
                uses_link: entering
                    .clone()
                    .chain(leaving)
                    .any(|feed| feed.origin_cluster != Some(feed.cluster))
                    || apps
                        .iter()
                        .flat_map(|app| &app.remote)
                        .any(|it| it.cluster == stream.cluster && it.name == *stream.name),
                statuses: filtered_copies(self.feeds, self.streams, stream).count(),
                cells: store.map_or(0, |it| {
                    it.last_seq().saturating_add(1).saturating_sub(it.first_seq().max(1))
                }),
                keys: 0,
            });
            let entity = stream_entity(stream);
            slot.place_in_flow =
                one_flow.iter().position(|it| *it == entity).unwrap_or(one_flow.len());
            let is_mirror = stream.mirror().is_some();
            let origin = entering.clone().find_map(Feed::origin_entity);
            let original = if is_mirror { origin } else { Some(entity) };
            // A promoted mirror keeps its row.
            slot.original = slot.original.take().or_else(|| stream_of(&original?));
            let local = entering.filter(|feed| feed.origin_cluster == Some(stream.cluster));
            let origins: Vec<Arc<str>> =
                local.map(|feed| feed.source.name.as_str().into()).collect();
            if !origins.is_empty() {
                slot.origins = origins;
            }
            slot.created = stream.best().map_or(slot.created, |best| best.stream.created());
            slot.lanes.set_named(self.lanes(stream, consumers, apps, attention));
            placed.push(StreamPlace { stream, slot: index });
        }
        slots.rank_streams();
        slots.rank_regions(between_regions(self.feeds));
        placed.sort_by_key(|place| (place.stream.cluster, place.slot));
        placed
    }

    /// Returns the consumers of a stream that can have a lane, in the order of their creation. A worker's
    /// consumer has one even while it does not exist.
    fn lanes(
        self,
        stream: &StreamView<'a>,
        mut consumers: Vec<&'a ConsumerView<'a>>,
        apps: &[AppPlace],
        attention: Attention<'_>,
    ) -> Vec<LaneSlot> {
        let world = self.names.world();
        let statuses = world.statuses();
        consumers.retain(|it| has_lane(it));
        consumers.sort_by_key(|it| it.best().map_or(Time::MAX, |best| best.consumer.created()));
        let urgency = |consumer: &ConsumerView<'a>| {
            let entity = Entity::consumer(stream.cluster, stream.name, consumer.name);
            let mut own_apps =
                apps.iter().filter(|app| app.consumer_in(stream) == Some(consumer.name));
            let has_harm = || {
                LaneState::new(world, &statuses, stream, consumer).is_some_and(|it| it.has_harm())
            };
            if attention.selection == Some(&entity)
                || attention.topics.contains(&entity)
                || own_apps.clone().any(|app| attention.actor == Some(app.process))
            {
                Urgency::InUse
            } else if consumer.leader().is_none() || (consumers.len() > MIN_LANES && has_harm()) {
                Urgency::Troubled
            } else if own_apps.next().is_some() {
                Urgency::HasApp
            } else {
                Urgency::Idle
            }
        };
        let mut lanes: Vec<LaneSlot> = consumers
            .iter()
            .map(|it| LaneSlot { name: Arc::clone(it.name), urgency: urgency(it) })
            .collect();
        let workers = apps.iter().filter(|app| matches!(app.holding, Some(Holding::Tasks { .. })));
        for name in workers.filter_map(|app| app.consumer_in(stream)) {
            if lanes.iter().all(|lane| lane.name != *name) {
                lanes.push(LaneSlot { name: Arc::clone(name), urgency: Urgency::HasApp });
            }
        }
        lanes
    }

    /// Returns whether a consumer was made for a watch that has ended. It stays for a while.
    fn is_of_ended_watch(self, consumer: &ConsumerView<'_>) -> bool {
        BucketKind::from_stream_name(consumer.stream).is_some()
            && Watcher::from_consumer(self.names, consumer).is_some_and(|it| it.app.is_none())
    }

    /// Chooses for each region the stream whose replicas it shows: the selected one, or else a topic, or else
    /// the one that it has shown so far.
    fn choose_streams_in_rows(
        self,
        slots: &mut Slots,
        topics: &[(ClusterId, Arc<str>)],
        attention: Attention<'_>,
    ) {
        let selected = attention.selection.and_then(stream_of);
        for cluster in self.names.world().topology().cluster_ids() {
            let own = self.streams.iter().filter(|it| it.cluster == cluster).map(|it| it.name);
            let own: Vec<&Arc<str>> = own.collect();
            slots.show_in_rows(cluster, &own);
            for wanted in [topics, selected.as_slice()] {
                let here = wanted.iter().filter(|(at, name)| *at == cluster && own.contains(&name));
                slots.show_in_rows(cluster, &here.map(|(_, name)| name).collect::<Vec<_>>());
            }
        }
        if let Some((cluster, _)) = topics.first() {
            slots.topic_region = Some(*cluster);
        }
    }

    /// Returns the streams that the lesson's step is about, or else the stream of the last action.
    fn topics(self, attention: Attention<'_>) -> Vec<(ClusterId, Arc<str>)> {
        let of_step: Vec<_> = attention.topics.iter().filter_map(stream_of).collect();
        if !of_step.is_empty() {
            return of_step;
        }
        let used = attention.actor.and_then(|app| last_stream(self.names.world(), app));
        used.iter().filter_map(stream_of).collect()
    }

    /// Returns the origins of the streams that have several.
    pub(super) fn origins(self) -> Vec<TintedSource> {
        let mut origins: Vec<TintedSource> = Vec::new();
        for stream in self.streams {
            let sources = self.feeds.iter().filter(|feed| feed.has_destination(stream));
            let sourced =
                self.streams.iter().filter(|it| sources.clone().any(|feed| feed.has_origin(it)));
            if sources.clone().nth(1).is_none() || sourced.clone().nth(1).is_none() {
                continue;
            }
            for origin in sourced {
                let name = format!("{} in {}", origin.name, self.names.cluster(origin.cluster));
                let origin = TintedSource { stream: origin.address(), name: name.into() };
                if !origins.contains(&origin) {
                    origins.push(origin);
                }
            }
        }
        origins
    }
}

/// Returns the edges from the regions of origins to those of their copies.
pub(super) fn between_regions(feeds: &[Feed<'_>]) -> Vec<CopyEdge> {
    let edge = |feed: &Feed<'_>| {
        let from = feed.origin_cluster.filter(|from| *from != feed.cluster)?;
        Some(CopyEdge { from: from.0, to: feed.cluster.0 })
    };
    feeds.iter().filter_map(edge).collect()
}

/// Returns the stream that an entity is, or is a part of.
fn stream_of(entity: &Entity) -> Option<(ClusterId, Arc<str>)> {
    entity.stream().map(|(cluster, name)| (cluster, Arc::clone(name)))
}

/// Returns the kind of body that the card of an app with these contents needs.
fn body(holding: Option<&Holding>) -> CardBody {
    match holding {
        None => CardBody::Text,
        Some(Holding::Tasks { .. }) => CardBody::Tasks,
        Some(Holding::Values { values, .. }) => {
            CardBody::Values(values.len().clamp(MIN_VALUE_LINES, MAX_VALUE_LINES))
        }
        Some(Holding::Object(_)) => CardBody::Chunks,
    }
}
