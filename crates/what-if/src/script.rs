//! Analyses a run: replays it, and notes what each of its inputs meant.

use std::collections::BTreeMap;

use windtunnel_engine::client::object::OpKind;
use windtunnel_engine::client::user_program::Library;
use windtunnel_engine::client::{Call, OpId};
use windtunnel_engine::kernel::{
    InputReplayer, Link, Machine, Meter, ProcId, ProcState, Replayed, Span, Time, block_on,
};
use windtunnel_engine::world::faults::CRASH;
use windtunnel_engine::world::results::{Count, StreamAddress};
use windtunnel_engine::world::{Fault, Input, StreamView, TopologyError, World};

use super::changes::{Configured, is_lookup_call};
use super::roles::{LeaderTarget, Roles};
use super::run::RecordedRun;
use super::runner::{CallFailure, EndedCall, Leaders, Runner};
use super::setbacks::Setbacks;
use super::trigger::{Trigger, TriggerFinder};

/// The intent of an input.
#[derive(Debug)]
pub(crate) struct Action {
    pub(crate) trigger: Trigger,
    pub(crate) roles: Roles,
    /// The streams that have a replica on the one server that it hits, if it is such a fault.
    pub(crate) hit_streams: Vec<StreamAddress>,
    /// The reason why it was not possible, or changed nothing.
    pub(crate) why_idle: Option<String>,
    /// True if it healed the last broken link.
    pub(crate) heals_last_link: bool,
    /// The earlier action whose call it cancels or answers.
    pub(crate) refers_to: Option<usize>,
}

/// A call that has failed.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct FailedCall {
    /// The stream or consumer that it was to create or update.
    pub(crate) configured: Option<Configured>,
    pub(crate) failure: CallFailure,
}

/// A run, with the intent of each input.
#[derive(Debug)]
pub struct Script {
    /// The run, without the replies of programs.
    pub run: RecordedRun,
    /// The world at its beginning.
    pub start: World,
    /// The world at its end.
    pub world: World,
    /// The time from its beginning to its end.
    pub duration: Span,
    /// The majorities and replicas that its streams have lost.
    pub setbacks: Setbacks,
    /// The intent of each input.
    pub(crate) actions: Vec<Action>,
    /// What happened between the last input and the end.
    pub(crate) ending: Trigger,
    /// The calls that have ended, by the index of their action.
    pub(crate) calls: BTreeMap<usize, EndedCall>,
    pub(crate) setup_failures: Vec<FailedCall>,
    pub(crate) first_leaders: Leaders,
    /// For each input that was the retry of a publish, the index of its first try.
    pub(crate) first_tries: BTreeMap<usize, usize>,
    /// The client library with which each program was recorded.
    pub(crate) libraries: BTreeMap<String, Library>,
}

impl Script {
    /// Replays and analyses a run, and reports the part that is done, in percent.
    ///
    /// # Errors
    /// Why its world is invalid.
    pub async fn analyse(
        run: RecordedRun,
        meter: &Meter,
        report: impl Fn(u64),
    ) -> Result<Self, TopologyError> {
        let world = World::build(run.topology.clone(), meter, World::MAX_SETUP).await?;
        let mut analysis = Analysis::new(run, world);
        while analysis.advance() {
            report(analysis.percent());
            meter.pause().await;
        }
        Ok(analysis.finish())
    }

    /// Lets the run last until a time after its last step. A position cannot say that, and a changed run may
    /// have more to do by then.
    pub fn idle_until(&mut self, end: Time) {
        let last_step_at = self.world.now();
        self.world.idle_until(end);
        self.prolong(self.world.now().since(last_step_at));
    }

    /// Lets each repeat go on for longer after the last action.
    pub fn prolong(&mut self, span: Span) {
        self.duration = self.duration + span;
        self.ending.gap = self.ending.gap + span;
    }

    /// Returns the reason why an input was not possible, or has changed nothing.
    pub fn why_idle(&self, index: usize) -> Option<&str> {
        self.actions.get(index)?.why_idle.as_deref()
    }

    /// Returns an input for a reader: a fault of one server names the server's role.
    pub fn input_by_role(&self, index: usize) -> Option<Input> {
        let input = &self.run.inputs.get(index)?.input;
        let role = match LeaderTarget::from_input(input) {
            Some(target) => Some(format!("the leader of {}", target.stream)),
            None => self.actions.get(index)?.roles.describe_victim(),
        };
        Some(match (input, role) {
            (Input::Fault(fault), Some(role)) if fault.at.len() == 1 => {
                Input::Fault(Fault { at: vec![role], ..fault.clone() })
            }
            _ => input.clone(),
        })
    }

    /// Analyses a run like [`Self::analyse`], but without yielding.
    ///
    /// # Errors
    /// Why its world is invalid.
    pub fn from_run(run: RecordedRun) -> Result<Self, TopologyError> {
        block_on(async |meter| Self::analyse(run, meter, |_| {}).await)
    }
}

/// A run that is being analysed.
#[derive(Debug)]
struct Analysis {
    run: RecordedRun,
    /// The inputs that are still to come, with the replies of programs.
    replayer: InputReplayer<Input>,
    runner: Runner,
    start: World,
    finder: TriggerFinder,
    actions: Vec<Action>,
    calls: BTreeMap<usize, EndedCall>,
    /// For each client and operation, the last action that has begun it.
    operations: BTreeMap<(String, OpId), usize>,
    setup_failures: Vec<FailedCall>,
    libraries: BTreeMap<String, Library>,
}

impl Analysis {
    /// Begins to analyse a run in its first world.
    fn new(run: RecordedRun, world: World) -> Self {
        let runner = Runner::new(world);
        Self {
            start: runner.world.clone(),
            finder: TriggerFinder::new(&runner),
            actions: Vec::new(),
            calls: BTreeMap::new(),
            operations: BTreeMap::new(),
            setup_failures: setup_failures(&runner.world),
            libraries: run.libraries(),
            run: run.without_replies(),
            replayer: InputReplayer::new(run.inputs, run.end),
            runner,
        }
    }

    /// Replays a step or an input. Returns false at the end of the run.
    fn advance(&mut self) -> bool {
        let runner = &mut self.runner;
        let (position, next_at) = (runner.world.position(), runner.world.next_at());
        match self.replayer.advance_with(position, next_at, || runner.step()) {
            Replayed::Step => self.finder.watch(runner),
            Replayed::Input(logged) if logged.input.is_reply() => {
                runner.world.idle_until(logged.at);
                runner.answer = Some(logged.input);
                runner.step();
                self.finder.watch(runner);
            }
            Replayed::Input(logged) => {
                runner.world.idle_until(logged.at);
                self.analyse(&logged.input);
            }
            Replayed::End => return false,
        }
        true
    }

    /// Returns the part of the run that is done, in percent.
    fn percent(&self) -> u64 {
        let done = self.runner.world.position().saturating_sub(self.start.position());
        (done * 100 / self.run.end.saturating_sub(self.start.position()).max(1)).min(100)
    }

    fn finish(mut self) -> Script {
        let ending = self.finder.finish(&self.runner);
        self.calls.extend(std::mem::take(&mut self.runner.ended));
        Script {
            ending,
            duration: self.runner.world.now().since(self.start.now()),
            start: self.start,
            first_leaders: self.runner.first_leaders(),
            first_tries: first_tries(&self.run, &self.runner.world, &self.calls),
            run: self.run,
            world: self.runner.world,
            actions: self.actions,
            calls: self.calls,
            setbacks: self.runner.setbacks,
            setup_failures: self.setup_failures,
            libraries: self.libraries,
        }
    }

    fn analyse(&mut self, input: &Input) {
        let finder = std::mem::replace(&mut self.finder, TriggerFinder::new(&self.runner));
        let trigger = finder.finish(&self.runner);
        let world = &self.runner.world;
        let action = self.actions.len();
        // A link may claim a position that the run has passed.
        self.run.inputs[action].position = world.position();
        let roles =
            if world.check(input).is_ok() { Roles::new(world, input) } else { Roles::default() };
        let why_idle = check_applies(world, input).err();
        let hit_streams = hit_server(world, input).map(|it| streams_on(world, it));
        let refers_to = match input {
            Input::Call { client, call: Call::Cancel { op } | Call::Answer { op, .. } } => {
                self.operations.get(&(client.clone(), *op)).copied()
            }
            _ => None,
        };
        if let Some(op) = self.runner.apply(action, input)
            && let Input::Call { client, .. } = input
        {
            self.operations.insert((client.clone(), op), action);
        }
        self.calls.extend(std::mem::take(&mut self.runner.ended));
        self.runner.end_action();
        let heals_last_link = matches!(input, Input::Heal { .. })
            && !self.runner.world.sim().links().any(|(_, link)| link.is_faulty());
        self.actions.push(Action {
            trigger,
            roles,
            hit_streams: hit_streams.unwrap_or_default(),
            why_idle,
            heals_last_link,
            refers_to,
        });
        self.finder = TriggerFinder::new(&self.runner);
    }
}

/// Returns, for each input that is the retry of a publish, the index of its first try. That is what the
/// results count as a retry, and the same single message again after a stream has rejected it. `world` is the
/// one at the end of the run.
fn first_tries(
    run: &RecordedRun,
    world: &World,
    calls: &BTreeMap<usize, EndedCall>,
) -> BTreeMap<usize, usize> {
    let results = world.results();
    let messages = results.entries(Count::Published);
    let tries: BTreeMap<_, _> = messages.map(|it| (it.moment.position, it.message.tries)).collect();
    let mut retried = BTreeMap::new();
    let mut rejected = BTreeMap::new();
    let mut first_tries = BTreeMap::new();
    for (action, logged) in run.inputs.iter().enumerate() {
        let Input::Call { client, call: Call::JsPublish { message, count, .. } } = &logged.input
        else {
            continue;
        };
        let key = (client, message);
        let first_try = match tries.get(&(logged.position + 1)) {
            // It has begun no new message.
            None => retried.get(&key).copied(),
            Some(_) => rejected.remove(&key),
        };
        first_tries.extend(first_try.map(|first| (action, first)));
        let first_try = first_try.unwrap_or(action);
        retried.insert(key, first_try);
        if *count == 1 && calls.get(&action).is_some_and(|call| call.is_rejected) {
            rejected.insert(key, first_try);
        }
    }
    first_tries
}

/// Returns the server that an input hits, if it is a fault of exactly one server.
pub(crate) fn hit_server(world: &World, input: &Input) -> Option<ProcId> {
    let Input::Fault(fault) = input else { return None };
    let [name] = &fault.at[..] else { return None };
    world.process(name).filter(|process| world.server(*process).is_some())
}

/// Returns the streams that have a replica on a server.
pub(crate) fn streams_on(world: &World, server: ProcId) -> Vec<StreamAddress> {
    let mut streams = world.streams();
    streams.retain(|stream| stream.replicas.iter().any(|replica| replica.server == server));
    streams.iter().map(StreamView::address).collect()
}

/// Checks that an input is possible, and would have an effect.
pub(crate) fn check_applies(world: &World, input: &Input) -> Result<(), String> {
    if let Some(target) = LeaderTarget::from_input(input) {
        return Err(format!("{} has no leader", target.stream));
    }
    world.check(input).map_err(|why| why.to_string())?;
    let state = |process| world.sim().state(process);
    let processes = |name: &str| world.find_all(name).into_iter().flatten();
    let is_stopping = |id| world.server(id).is_some_and(|server| server.router().is_stopping);
    let is_broken = |(a, b)| world.sim().link(a, b).is_some_and(Link::is_faulty);
    let has_effect = match input {
        Input::Fault(fault) if *fault.kind == CRASH && fault.value == 0 => {
            let name = fault.target_name();
            let is_down = processes(name).all(|id| state(id) == Some(ProcState::Down));
            return if is_down { Err(format!("{name} is already down")) } else { Ok(()) };
        }
        Input::Restart { process } => {
            processes(process).any(|id| state(id) != Some(ProcState::Up) || is_stopping(id))
        }
        Input::Resume { process } => {
            processes(process).any(|id| state(id) == Some(ProcState::Paused))
        }
        Input::Heal { a, b } => world.between(a, b).into_iter().flatten().any(is_broken),
        Input::HealAll => !world.faults().is_empty(),
        _ => true,
    };
    if has_effect { Ok(()) } else { Err("there is nothing to heal".to_owned()) }
}

/// A request of the user that has failed.
#[derive(Debug)]
pub struct FailedRequest {
    /// The app that has made it.
    pub app: ProcId,
    /// The time at which it was made.
    pub at: Time,
    /// The words of its error.
    pub error: String,
}

/// Returns the requests of the user that have failed. Publishes are left out, because the results count
/// those. So are the lookups with which a command checks that a name is free.
pub fn failed_requests(world: &World) -> Vec<FailedRequest> {
    let mut failed = Vec::new();
    for (app, _, client) in world.clients() {
        for (_, op) in client.ops().filter(|(_, op)| !op.own && op.part_of.is_none()) {
            let failure = op.outcome.as_deref().and_then(CallFailure::from_outcome);
            match (&*op.call, failure) {
                (_, None) | (Call::JsPublish { .. }, _) => {}
                (call, Some(CallFailure::Api(error)))
                    if error.code == 404 && is_lookup_call(call) => {}
                (Call::Object(object), _) if object.act == OpKind::Info => {}
                (_, Some(failure)) => {
                    failed.push(FailedRequest { app, at: op.started, error: failure.to_string() })
                }
            }
        }
    }
    failed
}

/// Returns the calls that failed while a new world was set up.
pub(crate) fn setup_failures(world: &World) -> Vec<FailedCall> {
    let ops = world.clients().flat_map(|(_, _, client)| client.ops());
    let setup_calls = ops.filter(|(_, record)| !record.own && record.part_of.is_none());
    setup_calls
        .filter_map(|(_, record)| {
            let failure = CallFailure::from_outcome(record.outcome.as_deref()?)?;
            Some(FailedCall { configured: Configured::from_call(&record.call), failure })
        })
        .collect()
}
