//! The record that a world keeps for its results. It reads each event once, right after its step, so the
//! trace may forget old ones. Clones share nearly all of it.

mod consumer_work;
mod replica_keys;
mod server_notes;

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::client::user_program::ProgramNote;
use crate::client::{self, Call, OpId};
use crate::kernel::{DropReason, EventId, OneShotFault, ProcId, Time};
use crate::nats::Message;
use crate::nats::protocol::{ClientOp, ServerOp};
use crate::server::{self, Frame};
use crate::world::{Event, EventKind, Input, NodeInput, Note, World};

use super::circumstances::Circumstances;
use super::consumer_lineage::{ConsumerLineages, Work};
use super::consumer_logs::ConsumerLogs;
use super::failovers::Failovers;
use super::faults::FaultSpans;
use super::gauges::Gauges;
use super::harm::FinishedTasks;
use super::leader_gaps::LeaderGaps;
use super::losses::Losses;
use super::lost_updates::LostUpdates;
use super::messages::{MessageId, Messages};
use super::misses::Misses;
use super::placements::Placements;
use super::publishes::Publishes;
use super::series::Buckets;
use super::stream_logs::StreamLogs;
use super::traffic::AllTraffic;
use super::waits::Waits;
use super::{HistoryPoint, PublishOutcome};
use replica_keys::ReplicaKeys;

/// Everything that the results of a world are computed from.
#[derive(Debug, Clone, Default)]
pub(in crate::world) struct Record {
    pub(super) messages: Messages,
    pub(super) publishes: Publishes,
    pub(super) placements: Placements,
    pub(super) buckets: Buckets,
    pub(super) faults: FaultSpans,
    pub(super) failovers: Failovers,
    pub(super) leader_gaps: LeaderGaps,
    pub(super) traffic: AllTraffic,
    pub(super) consumer_logs: ConsumerLogs,
    pub(super) stream_logs: StreamLogs,
    pub(super) finished_tasks: FinishedTasks,
    pub(super) circumstances: Circumstances,
    /// The number of the first event of the latest step or input.
    pub(super) step_start: u64,
    lineages: ConsumerLineages,
    losses: Losses,
    lost_updates: LostUpdates,
    misses: Misses,
    replica_keys: ReplicaKeys,
    /// The messages of the calls that wait for a connection before their first try.
    unsent: BTreeMap<(ProcId, OpId), MessageId>,
    waits: Waits,
    /// True if a server has ever gone down. Until then, none can have lost a message.
    pub(super) has_crashed: bool,
    /// The number of the next event to read.
    next: u64,
    /// The time of the last change of a stream or consumer, if the gauges were not read since.
    changed_at: Option<Time>,
    /// The events that set a fault which sends a frame twice: they are the cause of the second frame.
    duplicate_faults: Vec<EventId>,
    /// True if a fault may have begun or ended in the events that were read last.
    faults_changed: bool,
}

impl Record {
    /// Starts the series, when the world is set up.
    pub(in crate::world) fn begin(&mut self, world: &World) {
        self.read(world);
        self.buckets = Buckets::starting(world.now());
        self.changed_at = Some(world.now());
    }

    /// Returns whether the gauges may have changed since they were read.
    pub(in crate::world) const fn has_outdated_gauges(&self) -> bool {
        self.changed_at.is_some()
    }

    /// Reads the gauges if they are due, before the world does something at this time.
    pub(in crate::world) fn pass_time(&mut self, world: &World, to: Time) {
        if self.changed_at.is_some_and(|changed| self.buckets.is_due(changed, to)) {
            self.read_gauges(world);
        }
    }

    /// Reads what an input may be about to change: the peak of a gauge, and the obstacles of open requests.
    pub(in crate::world) fn before_input(&mut self, world: &World, input: &Input) {
        if matches!(input, Input::Fault(_) | Input::Call { call: Call::Api { .. }, .. }) {
            self.read_gauges(world);
            self.traffic.judge_open_requests(world);
        }
        self.pass_time(world, world.now());
    }

    /// Brings everything up to the world's time, for its results.
    pub(super) fn finish(&mut self, world: &World) {
        self.read(world);
        self.waits.finish(&mut self.publishes.outages, world.now());
        self.read_gauges(world);
        self.buckets.reach(world.now());
    }

    fn read_gauges(&mut self, world: &World) {
        if let Some(at) = self.changed_at.take() {
            self.buckets.add_gauges(at, Gauges::read(world, &self.stream_logs));
        }
    }

    /// Reads the events of an input.
    pub(in crate::world) fn read_input(&mut self, world: &World, input: &Input) {
        self.faults.read_input(world, input);
        self.read(world);
        if matches!(input, Input::Fault(_)) {
            self.leader_gaps.read_fault(world, &self.publishes.subjects);
        }
    }

    /// Reads the events since the last call.
    pub(in crate::world) fn read(&mut self, world: &World) {
        self.publishes.time_out(&mut self.messages, &mut self.placements, world);
        let trace = world.sim().trace();
        let first = EventId(std::mem::replace(&mut self.next, trace.len()));
        self.step_start = first.0;
        for event in trace.since(first) {
            self.read_event(world, event);
        }
        self.misses.judge_due(world, &mut self.messages, &self.placements, &mut self.stream_logs);
        self.losses.search_if_due(world, &mut self.messages, &mut self.placements, first);
        self.messages.harm_log.end_step(world, first);
        self.forget_events(world);
        // Reads each server once for a run of events at the same place.
        let mut last_place = None;
        for event in
            trace.since(first).filter(|event| last_place.replace(event.place) != Some(event.place))
        {
            self.leader_gaps.read_server(world, &self.publishes.subjects, event.place);
        }
        if std::mem::take(&mut self.faults_changed) {
            self.faults.update(world, None);
            self.leader_gaps.read_fault(world, &self.publishes.subjects);
        }
        if self.messages.forget_old() {
            self.placements.forget(&self.messages);
            self.publishes.forget(&self.messages);
        }
    }

    /// Forgets what belongs to the events that the trace has forgotten.
    pub(in crate::world) fn forget_events(&mut self, world: &World) {
        self.circumstances.forget(world);
    }

    fn read_event(&mut self, world: &World, event: &Event) {
        self.traffic.read(world, event, self.faults.is_any_active());
        self.circumstances.read(world, &self.traffic, event);
        self.misses.read_event(world, &self.stream_logs, event);
        self.losses.read_event(world, event);
        let Self { messages, publishes, placements, failovers, .. } = self;
        let place = event.place;
        let moment = HistoryPoint::now(world);
        match &event.kind {
            EventKind::Sent { frame: Frame::Client(ClientOp::Pub(message)), .. } => {
                self.read_publish(world, event, message);
            }
            EventKind::Sent { frame: Frame::Server(ServerOp::Msg { message, .. }), to, .. } => {
                self.read_message(world, event, *to, message);
            }
            EventKind::Arrived { sent, .. } => {
                if let Some((latency, acked)) = publishes
                    .on_frame_arrived(messages, placements, failovers, place, *sent, moment)
                {
                    self.buckets.add_acks(moment.at, latency, acked.len() as u64);
                    for message in acked {
                        self.losses.read_progress(message);
                    }
                }
            }
            EventKind::Dropped { sent, reason } => {
                publishes.on_frame_dropped(*sent);
                self.faults_changed |= *reason == DropReason::OneShotFault;
            }
            EventKind::Crashed { .. } | EventKind::Removed => {
                publishes.on_client_ended(messages, placements, place, moment);
                self.waits.on_client_ended(&mut publishes.outages, place, moment.at);
                self.has_crashed |= world.server(place).is_some();
                self.changed_at = Some(moment.at);
                self.faults_changed = true;
                self.end_unsent(moment, |client, _| client == place);
            }
            EventKind::OneShotSet { one_shot: OneShotFault::Twice } => {
                self.duplicate_faults.push(event.id)
            }
            EventKind::Note(Note::Server(note)) => {
                self.faults_changed |= matches!(note, server::Note::JetStreamStopped { .. });
                self.read_note(world, event, note);
            }
            EventKind::Note(Note::Client(note)) => self.read_client_note(world, place, note),
            EventKind::Input(NodeInput::Program(_)) => {
                let is_done = false;
                self.read_turn(world, place, is_done);
            }
            _ => {}
        }
    }

    /// Reads a message that an app sends.
    fn read_publish(&mut self, world: &World, event: &Event, message: &Message) {
        let Self { messages, publishes, placements, .. } = self;
        let place = event.place;
        if message.subject.starts_with("$JS.ACK.") {
            let membership = |consumer: &_| self.lineages.membership(consumer);
            return placements.read_ack(
                messages,
                &self.consumer_logs,
                world,
                place,
                message,
                membership,
            );
        }
        let is_duplicate = event.cause.is_some_and(|cause| self.duplicate_faults.contains(&cause));
        self.duplicate_faults.retain(|set| Some(*set) != event.cause);
        self.faults_changed |= is_duplicate;
        self.lost_updates.read_request(world.name(place), message);
        publishes.read_publish(world, messages, &self.failovers, event, message, is_duplicate);
        if world.program(place).is_some() {
            self.waits.read_publish(world, &publishes.subjects, place, message);
            self.read_pull(world, place, message);
        }
    }

    /// Reads a message that a server sends to an app: a delivery has a reply subject, and an answer has none.
    fn read_message(&mut self, world: &World, event: &Event, to: ProcId, message: &Message) {
        let Self { messages, placements, consumer_logs, .. } = self;
        if message.reply.is_some() {
            let jetstream = world.jetstream_of(event.place);
            let moment = HistoryPoint::now(world);
            placements.read_delivery(messages, consumer_logs, jetstream, message, moment);
            consumer_logs.read_receiver(world, event.id, to);
        } else {
            self.publishes.read_answer(world, event.id, message);
            self.lost_updates.read_answer(message);
        }
    }

    fn read_client_note(&mut self, world: &World, place: ProcId, note: &client::Note) {
        let Publishes { subjects, outages, .. } = &mut self.publishes;
        self.waits.read_note(world, subjects, outages, place, note);
        self.read_call(world, place, note);
        self.read_work(world, place, note);
        self.read_finish(world, place, note);
        if matches!(note, client::Note::Program(ProgramNote::Done { .. })) {
            let is_done = true;
            self.read_turn(world, place, is_done);
        }
    }

    /// Reads a note of a client, in case a publish begins or ends without a connection.
    fn read_call(&mut self, world: &World, client: ProcId, note: &client::Note) {
        match note {
            client::Note::OpStarted { op, .. } => {
                let message = world.client(client).and_then(|it| it.unsent_message(*op));
                let id = message.and_then(|it| {
                    self.publishes.read_unsent(
                        world,
                        &mut self.messages,
                        &self.failovers,
                        client,
                        &it,
                    )
                });
                self.unsent.extend(id.map(|id| ((client, *op), id)));
            }
            client::Note::OpEnded { op, .. } => {
                self.end_unsent(HistoryPoint::now(world), |by, other| (by, other) == (client, *op));
            }
            _ => {}
        }
    }

    /// Ends calls that had to wait for a connection. A message that has not left its client is not stored.
    fn end_unsent(&mut self, moment: HistoryPoint, should_end: impl Fn(ProcId, OpId) -> bool) {
        for (_, id) in self.unsent.extract_if(.., |(client, op), _| should_end(*client, *op)) {
            self.messages.update(id, |message| {
                if message.tries == 0 {
                    message.add_outcome(PublishOutcome::Rejected("no connection".into()), moment);
                }
            });
        }
    }

    /// Reads a program's state after an input or the end of a fragment, in case it has stopped waiting.
    fn read_turn(&mut self, world: &World, process: ProcId, is_done: bool) {
        let Self { messages, publishes, placements, waits, .. } = self;
        let Some(program) = world.program(process) else { return };
        let moment = HistoryPoint::now(world);
        if program.is_busy(moment.at) {
            return;
        }
        waits.on_program_idle(&mut publishes.outages, process, moment.at);
        if program.has_ended() {
            publishes.on_client_ended(messages, placements, process, moment);
        } else if is_done || program.turns().ends_with_timer() {
            publishes.on_program_idle(messages, placements, process, moment);
        }
    }

    /// Reads a message of a program, in case it is a pull request to a consumer.
    fn read_pull(&mut self, world: &World, program: ProcId, message: &Message) {
        let names = message.subject.strip_prefix("$JS.API.CONSUMER.MSG.NEXT.");
        let Some((stream, consumer)) = names.and_then(|names| names.split_once('.')) else {
            return;
        };
        let (stream, consumer) = (stream.into(), consumer.into());
        self.add_work(world, Work { worker: program, stream, consumer, seq: None });
    }

    /// Reads a note of a client, in case it is a worker that pulls from its consumer or starts a task.
    fn read_work(&mut self, world: &World, client: ProcId, note: &client::Note) {
        let is_own = |op| world.client(client).and_then(|one| one.op(op)).is_some_and(|op| op.own);
        let (stream, consumer, seq): (Arc<str>, Arc<str>, _) = match note {
            client::Note::WorkStarted { task, .. } => {
                (Arc::clone(&task.stream), Arc::clone(&task.consumer), Some(task.seq))
            }
            client::Note::OpStarted { op, call } => match &**call {
                Call::Next { stream, consumer, .. } if is_own(*op) => {
                    (stream.as_str().into(), consumer.as_str().into(), None)
                }
                _ => return,
            },
            _ => return,
        };
        self.add_work(world, Work { worker: client, stream, consumer, seq });
    }

    fn add_work(&mut self, world: &World, work: Work) {
        self.lineages.read_work(world, &mut self.messages, &self.placements, &self.failovers, work);
    }
}
