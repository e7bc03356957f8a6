//! A run as it is judged: continued until it has settled, with the work that is still open then.

use std::sync::Arc;

use windtunnel_engine::client::{Activity, Behaviour};
use windtunnel_engine::kernel::{Meter, ProcState, Span};
use windtunnel_engine::nats::api::{AckPolicy, Retention};
use windtunnel_engine::world::forecast::{SETTLING_LIMIT, Settled, Unfinished};
use windtunnel_engine::world::results::Results;
use windtunnel_engine::world::what_if::{Repeated, Run, Script};
use windtunnel_engine::world::{ConsumerView, Input, World};
use windtunnel_view::base::format::{brief, count, list};

/// The number of open things that a verdict names for one run.
const MAX_NAMED: usize = 2;
/// The number of deliveries from which a message counts as delivered again and again.
const MANY_DELIVERIES: u64 = 3;

/// A run that has settled.
#[derive(Debug)]
pub(super) struct Judged {
    /// The run up to the moment that is judged, with the inputs that have stopped its publishers.
    pub(super) run: Run,
    /// The results at that moment.
    pub(super) results: Results,
    /// The time until its last action had its effects.
    pub(super) duration: Span,
    /// The apps that would have written without end.
    pub(super) stopped_apps: Vec<String>,
    /// The work that is still open, the most important first.
    pub(super) open: Vec<Open>,
}

/// A repeat that has been judged.
#[derive(Debug)]
pub(super) struct Trial {
    pub(super) script: Arc<Script>,
    pub(super) repeated: Repeated,
    pub(super) changed: Judged,
    /// The original run; none if only seeds are tried.
    pub(super) original: Option<Judged>,
}

/// Work that is still open when a run is judged.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Open {
    /// A user's program is running.
    Program(String),
    /// This stream has no leader.
    Leader(String),
    /// Messages are still being redelivered at the limit.
    Redeliveries(Messages),
    /// Delivered messages have no ack.
    Acks(Messages),
    /// This publisher has a message that it has yet to publish, or that has no answer yet.
    Publisher(String),
    /// A mirror or source lacks messages.
    Copies { stream: String, is_mirror: bool, behind: u64 },
    /// Durable consumers have not delivered messages.
    Backlog(Messages),
    /// There are still effects at the limit.
    Limit,
}

/// A number of messages.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Messages {
    count: u64,
    /// The number of those that are in work queues.
    tasks: u64,
}

impl Judged {
    /// Settles the world at the end of a run. `duration` is the time that the run has taken until then.
    pub(super) async fn new(run: &Run, world: &World, duration: Span, meter: &Meter) -> Self {
        let settled = world.settled(meter).await;
        let results = settled.world.results();
        let stopped_apps = settled.inputs.iter().filter_map(|logged| match &logged.input {
            Input::SetBehaviour { client, .. } => Some(client.clone()),
            _ => None,
        });
        Self {
            run: Run {
                topology: run.topology.clone(),
                inputs: [run.inputs.as_slice(), &settled.inputs].concat(),
                end: settled.world.position(),
            },
            duration: settled.last_effect.map_or(duration, |at| at.since(results.start)),
            stopped_apps: stopped_apps.collect(),
            open: open_work(&settled),
            results,
        }
    }

    /// Returns its most important open work as part of a sentence; none if nothing is open.
    pub(super) fn describe_open_work(&self) -> Option<String> {
        let clauses: Vec<String> = self.open.iter().take(MAX_NAMED).map(Open::describe).collect();
        (!clauses.is_empty()).then(|| list(&clauses))
    }
}

impl Open {
    fn describe(&self) -> String {
        match self {
            Self::Program(name) => {
                format!("{name} is still running, so the counts can still change")
            }
            Self::Leader(stream) => format!("{stream} has no leader"),
            Self::Redeliveries(it) => it.clause(
                "is still delivered again and again",
                "are still delivered again and again",
            ),
            Self::Acks(it) => it.clause("still waits for its ack", "still wait for their acks"),
            Self::Publisher(name) => format!("{name} still has a message to publish"),
            Self::Copies { stream, is_mirror, behind } => {
                let kind = if *is_mirror { "the mirror " } else { "" };
                format!("{kind}{stream} still lacks {}", count(*behind, "message"))
            }
            Self::Backlog(it) => it.clause("has not been delivered", "have not been delivered"),
            Self::Limit => format!("the run has not settled within {}", brief(SETTLING_LIMIT)),
        }
    }
}

impl Messages {
    fn add(&mut self, count: u64, are_tasks: bool) {
        self.count += count;
        if are_tasks {
            self.tasks += count;
        }
    }

    fn clause(self, singular: &str, plural: &str) -> String {
        let noun = if self.tasks == self.count { "task" } else { "message" };
        format!("{} {}", count(self.count, noun), if self.count == 1 { singular } else { plural })
    }
}

fn open_work(settled: &Settled) -> Vec<Open> {
    let world = &settled.world;
    let name = |process| world.name(process).to_owned();
    let mut open = Vec::from_iter(settled.running_program.map(name).map(Open::Program));
    for work in world.unfinished() {
        if let Unfinished::Election(stream) = work {
            open.push(Open::Leader(stream.name.to_string()));
        }
    }
    let [mut repeating, mut unacked, mut backlog] = [Messages::default(); 3];
    for consumer in world.consumers().iter().filter(|consumer| !consumer.is_hidden()) {
        let stream = world.stream(consumer.cluster, consumer.stream);
        let config = stream.and_then(|stream| stream.config());
        let are_tasks = config.is_some_and(|config| config.retention == Retention::WorkQueue);
        for deliveries in unacked_deliveries(consumer) {
            if settled.has_reached_limit && deliveries >= MANY_DELIVERIES {
                repeating.add(1, are_tasks);
            } else {
                unacked.add(1, are_tasks);
            }
        }
        backlog.add(undelivered(world, consumer), are_tasks);
    }
    open.extend((repeating.count > 0).then_some(Open::Redeliveries(repeating)));
    open.extend((unacked.count > 0).then_some(Open::Acks(unacked)));
    for (app, _, client) in world.clients().filter(|(_, state, _)| *state == ProcState::Up) {
        let behaviour = client.app().map(|app| &**app.behaviour());
        let has_more = matches!(behaviour, Some(Behaviour::Publisher(_)))
            && !matches!(client.activity(), Some(Activity::Off | Activity::Done));
        if has_more {
            open.push(Open::Publisher(name(app)));
        }
    }
    for sourcing in world.sourcings().iter().filter(|sourcing| sourcing.behind > 0) {
        open.push(Open::Copies {
            stream: sourcing.stream.to_string(),
            is_mirror: sourcing.is_mirror(),
            behind: sourcing.behind,
        });
    }
    open.extend((backlog.count > 0).then_some(Open::Backlog(backlog)));
    if settled.has_reached_limit && repeating.count == 0 {
        open.insert(0, Open::Limit);
    }
    open
}

/// Returns the number of deliveries of each message whose ack a consumer still expects.
fn unacked_deliveries(view: &ConsumerView<'_>) -> Vec<u64> {
    let Some(consumer) = view.best().map(|best| best.consumer) else { return Vec::new() };
    // The consumer of a mirror or source gets reports, not acks.
    if consumer.config().ack_policy == AckPolicy::FlowControl {
        return Vec::new();
    }
    // The server notices only at the next pull that it has given a message up.
    let expected =
        consumer.pending().filter(|it| !(it.queued && consumer.is_last_delivery(it.deliveries)));
    expected.map(|it| it.deliveries).collect()
}

/// Returns the number of messages that the durable consumer of an app has yet to deliver.
fn undelivered(world: &World, view: &ConsumerView<'_>) -> u64 {
    if view.serves().is_some() || view.config().is_none_or(|config| !config.is_durable()) {
        return 0;
    }
    world.consumer_info(view.cluster, view.stream, view.name).map_or(0, |info| info.num_pending)
}
