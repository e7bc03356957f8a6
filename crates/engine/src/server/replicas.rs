//! The life of the replicas on a server: they are created, started, reconciled with their assignments,
//! reconfigured and removed.
//!
//! Each step may publish or subscribe, and with that change any stream or consumer. So the next step looks
//! its replica up again, and does nothing if it is gone.

use std::sync::Arc;

use crate::jetstream::backup::Backup;
use crate::jetstream::consumer::same_filters;
use crate::kernel::ProcId;
use crate::nats::api::{ConsumerConfig, Retention, StreamConfig};

use super::cluster::{Asset, ReconcileAction};
use super::hosted::{ConsumerId, Effect, Effects, ReplicaRemoval};
use super::meta::{Assignment, Requester};
use super::raft_member::GroupCall;
use super::{ConsumerNote, Context, HostedConsumer, HostedStream, Note, Server};

impl Server {
    /// Makes the replica of a stream or consumer agree with its assignment: creates, changes or removes it.
    /// `preferred`: the first leader of a new group. `created_for`: the request that created a consumer.
    pub(super) fn reconcile(
        &mut self,
        cx: &mut Context<'_>,
        asset: &Asset,
        preferred: ProcId,
        created_for: Option<Requester>,
    ) {
        let Some((created, peers, group)) = self.cluster.home_of(asset) else { return };
        let local_group = self.streams.group_of(asset);
        let action = match self.streams.created(asset) {
            None => ReconcileAction::Keep,
            // The replica is that of a deleted stream or consumer with the same name.
            Some(local_created) if local_created != created => ReconcileAction::Remove,
            Some(_) => self.cluster.reconcile_action(peers, group, local_group),
        };
        let group = group.cloned();
        let contacts = peers.iter().map(|peer| peer.0).collect();
        match (action, asset) {
            (ReconcileAction::Keep, _) => {}
            (ReconcileAction::Remove, Asset { stream, consumer: None }) => {
                self.remove_stream(cx, stream, ReplicaRemoval::Moved)
            }
            (ReconcileAction::Remove, Asset { stream, consumer: Some(name) }) => {
                self.remove_consumer(cx, &ConsumerId::new(stream, name), ReplicaRemoval::Moved);
            }
            (ReconcileAction::FoundGroup(group), _) => {
                self.streams.bootstrap_group(cx, self.cluster.config.me, asset, group);
            }
            (ReconcileAction::BecomeUnreplicated, _) => {
                self.become_unreplicated(cx, asset);
                return self.reconcile(cx, asset, preferred, created_for);
            }
        }
        self.create_replica(cx, asset, preferred, created_for);
        if let Some(group) = group {
            let removed =
                self.cluster.current_move(asset).into_iter().flat_map(|(_, to)| &to.removed);
            let removed = removed.map(|peer| peer.0).collect();
            self.with_group(cx, &group, GroupCall::Contacts { peers: contacts, removed });
        }
        self.streams.arm_moves(cx, &self.cluster);
    }

    /// Creates and starts a replica, if this server is to have one and has none.
    pub(super) fn create_replica(
        &mut self,
        cx: &mut Context<'_>,
        asset: &Asset,
        preferred: ProcId,
        created_for: Option<Requester>,
    ) {
        if !self.streams.create(cx, &self.cluster, asset, preferred, created_for) {
            return;
        }
        match asset {
            Asset { stream, consumer: None } => self.start_stream(cx, stream),
            Asset { stream, consumer: Some(name) } => {
                self.start_consumer(cx, &ConsumerId::new(stream, name), GroupCall::Start);
            }
        }
    }

    /// Adds and starts a consumer that lives in this server's memory only.
    pub(super) fn host_consumer(&mut self, cx: &mut Context<'_>, hosted: HostedConsumer) {
        let id = hosted.id();
        if self.streams.add_consumer(cx, hosted) {
            self.lead_consumer(cx, &id);
        }
    }

    /// Creates and starts the replicas of a restored stream and its consumers, if this server is to have
    /// them.
    pub(super) fn restore_replica(
        &mut self,
        cx: &mut Context<'_>,
        assignment: &Assignment,
        preferred: ProcId,
        content: &Backup,
        requester: &Requester,
    ) {
        let me = self.cluster.config.me;
        let name: Arc<str> = assignment.config.name.as_str().into();
        let restored = self.streams.restore(cx, me, assignment, preferred, content, requester);
        let Some(note) = restored else { return };
        let before = cx.because(note);
        let consumers = self.streams.consumer_ids(&name);
        self.start_stream(cx, &name);
        for id in consumers {
            self.start_consumer(cx, &id, GroupCall::Start);
        }
        cx.because(before);
    }

    /// Starts all replicas from what is on disk, when the process starts.
    pub(super) fn restart_replicas(&mut self, cx: &mut Context<'_>) {
        for name in self.streams.keys().cloned().collect::<Vec<_>>() {
            let Some(stream) = self.streams.get_mut(&name) else { continue };
            stream.read_disk(cx);
            stream.stream.rebuild_ids(self.cluster.clock_time(cx.now()));
            let on_disk = stream.is_on_disk();
            let storage = stream.stream.config().storage;
            let consumers = stream.consumers.values();
            let consumers: Vec<_> =
                consumers.map(|hosted| (hosted.id(), hosted.is_on_disk(storage))).collect();
            if let Some((group, _)) = &stream.group {
                let group = Arc::clone(group);
                self.with_group(cx, &group, GroupCall::Restart { on_disk });
                self.offer_direct(cx, &name);
            } else {
                self.lead_stream(cx, &name);
            }
            self.arm_expiry(cx, &name);
            for (id, on_disk) in consumers {
                self.start_consumer(cx, &id, GroupCall::Restart { on_disk });
            }
        }
    }

    /// Starts the new replica of a stream: as a member of its group, or as its leader if it has none.
    fn start_stream(&mut self, cx: &mut Context<'_>, name: &Arc<str>) {
        if let Some(group) = self.streams.group_name(&Asset::new(name, None)) {
            self.offer_direct(cx, name);
            self.with_group(cx, &group, GroupCall::Start);
        } else {
            self.lead_stream(cx, name);
        }
        self.arm_expiry(cx, name);
    }

    /// Starts the replica of a consumer: with this call to its group, or as its leader if it has none.
    fn start_consumer(&mut self, cx: &mut Context<'_>, id: &ConsumerId, start: GroupCall) {
        match self.streams.group_name(&Asset::new(&id.stream, Some(&id.name))) {
            Some(group) => self.with_group(cx, &group, start),
            None => self.lead_consumer(cx, id),
        }
    }

    /// Ends the group of the only replica left, which leads from now on.
    fn become_unreplicated(&mut self, cx: &mut Context<'_>, asset: &Asset) {
        if let Some(group) = self.streams.group_name(asset) {
            self.with_group(cx, &group, GroupCall::CommitAll);
        }
        self.streams.leave_group(cx, asset);
        match asset {
            Asset { stream, consumer: name } if self.streams.leads(stream, name.as_deref()) => {}
            Asset { stream, consumer: None } => self.lead_stream(cx, stream),
            Asset { stream, consumer: Some(name) } => {
                self.lead_consumer(cx, &ConsumerId::new(stream, name))
            }
        }
    }

    /// Applies a new configuration to the replica of a stream.
    pub(super) fn reconfigure_stream(
        &mut self,
        cx: &mut Context<'_>,
        name: &Arc<str>,
        config: &Arc<StreamConfig>,
    ) {
        let Some(stream) = self.streams.get_mut(name) else { return };
        let retentions = (stream.stream.config().retention, config.retention);
        let mut effects = Effects::new();
        stream.reconfigure(cx, &self.cluster, config, &mut effects);
        let subscriptions = stream.leading.then(|| stream.subscribe());
        self.execute(cx, effects);
        if let Some(changes) = subscriptions {
            if retentions == (Retention::Limits, Retention::Interest) {
                self.with_led_stream(cx, name, |led, cx, cluster, effects| {
                    led.sweep_for_interest(cx.now(), cluster, effects);
                });
            }
            self.change_interest(cx, changes);
            self.start_sourcings(cx, name);
        }
        self.offer_direct(cx, name);
        // Messages that the new configuration lets expire are gone before anybody hears of the change.
        self.with_stream(cx, name, HostedStream::expire_at_once);
    }

    /// Applies a configuration to the replica of a consumer, if it differs from the current one.
    pub(super) fn adopt_consumer_config(
        &mut self,
        cx: &mut Context<'_>,
        id: &ConsumerId,
        config: &Arc<ConsumerConfig>,
    ) {
        if self.streams.consumer(id).is_some_and(|local| local.hosted.consumer.config() != config) {
            self.reconfigure_consumer(cx, id, config, None);
        }
    }

    /// Applies a new configuration to the replica of a consumer. If it is led here, answers the request.
    pub(super) fn reconfigure_consumer(
        &mut self,
        cx: &mut Context<'_>,
        id: &ConsumerId,
        config: &Arc<ConsumerConfig>,
        requester: Option<&Requester>,
    ) {
        let Some(mut local) = self.streams.consumer(id) else { return };
        let leading = local.hosted.leading;
        let old = local.hosted.consumer.config();
        let has_other_filters = !same_filters(old, config);
        let note = (old != config).then(|| local.hosted.note(ConsumerNote::Updated));
        let ack_floor = local.hosted.consumer.ack_floor().sseq;
        let (info, outputs) = local
            .call(cx, &self.cluster, |consumer, cx| consumer.reconfigure(cx, Arc::clone(config)));
        let mut effects = Effects::new();
        if leading && let Some(requester) = requester {
            effects.push(local.hosted.answer_created(cx.now(), &self.cluster, info, requester));
            // A single server handles an update like a creation.
            if !self.cluster.config.is_clustered() {
                local.hosted.advise_if_paused(cx.now(), &mut effects);
            }
        }
        effects.push(Effect::Outputs(id.clone(), outputs));
        let subscriptions = leading.then(|| local.hosted.subscribe(&self.cluster));
        self.caused_by(cx, note, |server, cx| {
            server.execute(cx, effects);
            if let Some(changes) = subscriptions {
                server.change_interest(cx, changes);
                server.notify_interest(cx, id);
            }
            if has_other_filters {
                server.with_led_stream(cx, &id.stream, |led, cx, cluster, effects| {
                    led.sweep_unwanted(cx, cluster, ack_floor, effects);
                });
            }
        });
    }

    /// Removes the replica of a stream, after those of its consumers.
    pub(super) fn remove_stream(
        &mut self,
        cx: &mut Context<'_>,
        name: &Arc<str>,
        reason: ReplicaRemoval,
    ) {
        for id in self.streams.consumer_ids(name) {
            self.remove_consumer(cx, &id, reason);
        }
        let Some(mut hosted) = self.streams.remove(name) else { return };
        let mut effects = Effects::new();
        hosted.end(cx, reason == ReplicaRemoval::Deleted, &mut effects);
        self.execute(cx, effects);
        let stream = Arc::clone(name);
        cx.note(match reason {
            ReplicaRemoval::Deleted => {
                let messages = hosted.stream.store().iter_from(0).map(|message| message.id());
                Note::StreamDeleted { stream, messages: messages.collect() }
            }
            ReplicaRemoval::Moved => Note::CopyRemoved { stream },
        });
    }

    /// Removes the replica of a consumer. A deleted consumer answers its waiting requests first.
    pub(super) fn remove_consumer(
        &mut self,
        cx: &mut Context<'_>,
        id: &ConsumerId,
        reason: ReplicaRemoval,
    ) {
        if reason == ReplicaRemoval::Deleted {
            self.call_consumer(cx, id, |consumer, cx| consumer.deleted(cx));
        }
        let Some(mut hosted) = self.streams.take_consumer(cx, id) else { return };
        let changes = hosted.stop_leading(cx);
        self.change_interest(cx, changes);
        cx.note(hosted.note(match reason {
            ReplicaRemoval::Deleted => ConsumerNote::Deleted,
            ReplicaRemoval::Moved => ConsumerNote::CopyRemoved,
        }));
    }
}
