//! Applies changes of the meta group's list of streams and consumers to a server.

use std::sync::Arc;

use crate::jetstream::api::{ConsumerCall, Endpoint};
use crate::kernel::ProcId;
use crate::nats::api::response::SuccessResponse;
use crate::nats::api::{ApiError, StreamAdvisory};

use super::answer::{answer, paused, refusal};
use super::cluster::Asset;
use super::hosted::{ConsumerId, Effect, ReplicaRemoval};
use super::meta::{MetaCommand, MetaState, Requester};
use super::raft_member::GroupCall;
use super::{Context, Server};

impl Server {
    /// Applies a change to the list of streams and consumers, on every server of the cluster.
    pub(super) fn apply_meta(&mut self, cx: &mut Context<'_>, command: &MetaCommand) {
        let answers_deletion = self.cluster.answers_deletion(command, cx.now());
        let changed = self.cluster.assignments.apply(command);
        // A server that has lost its disk is replaying old changes. It only rebuilds the list, and reconciles
        // its replicas once it is up to date.
        if !self.is_recovering_meta {
            self.update_streams(cx, command, changed, answers_deletion);
        }
    }

    /// Updates the local replicas after a meta command. `changed`: whether it changed the list.
    /// `answers_deletion`: whether this server answers a request to delete a stream or consumer.
    fn update_streams(
        &mut self,
        cx: &mut Context<'_>,
        command: &MetaCommand,
        changed: bool,
        answers_deletion: bool,
    ) {
        let me = self.cluster.config.me;
        match command {
            MetaCommand::Create { .. } | MetaCommand::Restore { .. } | MetaCommand::Step { .. }
                if !changed => {}
            MetaCommand::Create { assignment, preferred, requester } => {
                let name: Arc<str> = assignment.config.name.as_str().into();
                self.create_replica(cx, &Asset::new(&name, None), *preferred, None);
                if let Some(stream) = self.streams.get_mut(&name) {
                    stream.created_for = Some(requester.clone());
                }
                self.answer_created(cx, &name);
            }
            MetaCommand::Restore { assignment, preferred, content, requester } => {
                self.restore_replica(cx, assignment, *preferred, content, requester);
            }
            MetaCommand::Update { config, moved, requester } => {
                let name: Arc<str> = config.name.as_str().into();
                if moved.is_some() {
                    self.reconcile(cx, &Asset::new(&name, None), me, None);
                    self.adopt_consumer_configs(cx, &name);
                }
                self.reconfigure_stream(cx, &name, config);
                self.with_led_stream(cx, &name, |led, cx, cluster, effects| {
                    led.report_update(cx.now(), cluster, Some(requester), effects);
                });
                if let Some(to) = moved {
                    self.with_group(cx, &to.group, GroupCall::LeadAlone);
                }
            }
            MetaCommand::Move { stream, consumer, to } => {
                self.follow_move(cx, &Asset::new(stream, consumer.as_ref()), me);
                self.with_group(cx, &to.group, GroupCall::LeadAlone);
            }
            MetaCommand::Step { stream, consumer, .. } => {
                self.follow_move(cx, &Asset::new(stream, consumer.as_ref()), me);
            }
            MetaCommand::Replace { stream, consumer, to, .. } => {
                self.follow_move(cx, &Asset::new(stream, consumer.as_ref()), *to);
                self.reconcile_consumers(cx, stream);
            }
            MetaCommand::Delete { stream, requester } => {
                let was_leader = self.streams.leads(stream, None);
                self.remove_stream(cx, stream, ReplicaRemoval::Deleted);
                if was_leader {
                    let deleted = Effect::AdviseStream(Arc::clone(stream), StreamAdvisory::Deleted);
                    self.execute(cx, vec![deleted]);
                }
                if answers_deletion {
                    let answer = answer(Endpoint::StreamDelete(stream), SuccessResponse::DONE);
                    self.respond(cx, requester, answer);
                }
            }
            command => self.update_consumers(cx, command, changed, answers_deletion),
        }
    }

    /// Updates the local replica of a consumer after a meta command about it.
    fn update_consumers(
        &mut self,
        cx: &mut Context<'_>,
        command: &MetaCommand,
        changed: bool,
        answers_deletion: bool,
    ) {
        match command {
            MetaCommand::CreateConsumer { stream, consumer, preferred, requester, .. } => {
                let id = ConsumerId::new(stream, consumer);
                if self.cluster.assignments.get(stream).is_none() {
                    return self.refuse_deleted(cx, &id, requester);
                }
                if changed {
                    let asset = Asset { stream: id.stream, consumer: Some(id.name) };
                    return self.reconcile(cx, &asset, *preferred, Some(requester.clone()));
                }
                // If two clients create the same consumer at once, the second gets the one that the first
                // created.
                self.with_consumer(cx, &id, |local, cx, cluster, effects| {
                    if local.hosted.leading {
                        local.answer_info(cx, cluster, true, requester.clone(), effects);
                    } else {
                        local.hosted.created_for = Some(requester.clone());
                    }
                });
            }
            MetaCommand::UpdateConsumer { stream, consumer, config, moved, pause, requester } => {
                let id = ConsumerId::new(stream, consumer);
                if !changed {
                    return self.refuse_deleted(cx, &id, requester);
                }
                let answers_pause = *pause && self.answers_for_meta();
                if moved.is_some() {
                    let asset = Asset::new(stream, Some(consumer));
                    self.reconcile(cx, &asset, self.cluster.config.me, None);
                }
                self.reconfigure_consumer(cx, &id, config, (!pause).then_some(requester));
                if let Some(to) = moved {
                    self.with_group(cx, &to.group, GroupCall::LeadAlone);
                }
                if answers_pause {
                    let endpoint =
                        Endpoint::Consumer { stream, call: ConsumerCall::Pause(consumer) };
                    let answer = answer(endpoint, paused(config, cx.now()));
                    self.respond(cx, requester, answer);
                }
            }
            MetaCommand::DeleteConsumer { stream, consumer, requester } => {
                let id = ConsumerId::new(stream, consumer);
                self.remove_consumer(cx, &id, ReplicaRemoval::Deleted);
                self.with_led_stream(cx, stream, |led, cx, cluster, effects| {
                    led.sweep_unwanted(cx, cluster, 0, effects);
                });
                if answers_deletion && let Some(requester) = requester.as_ref() {
                    let endpoint =
                        Endpoint::Consumer { stream, call: ConsumerCall::Delete(consumer) };
                    let answer = if changed {
                        answer(endpoint, SuccessResponse::DONE)
                    } else {
                        refusal(endpoint, ApiError::CONSUMER_NOT_FOUND)
                    };
                    self.respond(cx, requester, answer);
                }
            }
            _ => {}
        }
    }

    /// Returns whether this server is the meta leader, or has no cluster.
    fn answers_for_meta(&self) -> bool {
        !self.cluster.config.is_clustered() || self.cluster.leads_meta()
    }

    /// Refuses a request about a consumer that was deleted meanwhile, or whose stream was.
    fn refuse_deleted(
        &mut self,
        cx: &mut Context<'_>,
        ConsumerId { stream, name }: &ConsumerId,
        requester: &Requester,
    ) {
        if !self.answers_for_meta() {
            return;
        }
        let call = ConsumerCall::Create { name: Some(name), filter: None };
        let error = match self.cluster.assignments.get(stream) {
            Some(_) => ApiError::CONSUMER_NOT_FOUND,
            None => ApiError::STREAM_NOT_FOUND,
        };
        self.respond(cx, requester, refusal(Endpoint::Consumer { stream, call }, error));
    }

    /// Updates the local replicas after a step of a move.
    fn follow_move(&mut self, cx: &mut Context<'_>, asset: &Asset, preferred: ProcId) {
        self.reconcile(cx, asset, preferred, None);
        if let Asset { stream, consumer: None } = asset {
            self.with_led_stream(cx, stream, |led, cx, cluster, effects| {
                led.report_update(cx.now(), cluster, None, effects);
            });
        }
    }

    /// Reconciles all local replicas with a new list of streams, when this server missed the single changes.
    pub(super) fn reconcile_all(&mut self, cx: &mut Context<'_>, before: &MetaState) {
        let assignments = self.cluster.assignments.clone();
        for (name, _) in before.streams().filter(|(name, _)| assignments.get(name).is_none()) {
            self.remove_stream(cx, name, ReplicaRemoval::Deleted);
        }
        for (name, assignment) in assignments.streams() {
            if before.get(name) == Some(assignment) {
                continue;
            }
            self.reconcile(cx, &Asset::new(name, None), assignment.peers[0], None);
            self.reconfigure_stream(cx, name, &assignment.config);
            self.reconcile_consumers(cx, name);
            let groups = assignment.consumers.values().filter_map(|known| known.group.as_ref());
            for group in groups.chain(&assignment.group) {
                self.with_group(cx, group, GroupCall::LeadAlone);
            }
        }
    }

    /// Reconciles the local replicas of a stream's consumers with their assignments.
    fn reconcile_consumers(&mut self, cx: &mut Context<'_>, name: &Arc<str>) {
        let (Some(stream), Some(assignment)) =
            (self.streams.get(name), self.cluster.assignments.get(name))
        else {
            return;
        };
        let assigned = Arc::clone(&assignment.consumers);
        let visible = stream.consumers.values().filter(|hosted| !hosted.is_hidden());
        let deleted: Vec<ConsumerId> = visible
            .map(|hosted| hosted.id())
            .filter(|id| !assigned.contains_key(&id.name))
            .collect();
        for id in deleted {
            self.remove_consumer(cx, &id, ReplicaRemoval::Deleted);
        }
        for (consumer, known) in &*assigned {
            let asset = Asset::new(name, Some(consumer));
            self.reconcile(cx, &asset, known.peers[0], None);
            self.adopt_consumer_config(cx, &ConsumerId::new(name, consumer), &known.config);
        }
    }

    /// Applies their assigned configurations to a stream's consumers, which may have fewer replicas now.
    fn adopt_consumer_configs(&mut self, cx: &mut Context<'_>, name: &Arc<str>) {
        let Some(assignment) = self.cluster.assignments.get(name) else { return };
        for (consumer, known) in &*Arc::clone(&assignment.consumers) {
            self.adopt_consumer_config(cx, &ConsumerId::new(name, consumer), &known.config);
        }
    }
}
