//! A world that is stepped through a run, with the bookkeeping that the analysis and the repeat share.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use windtunnel_engine::client::kv::KvError;
use windtunnel_engine::client::object::ObjectError;
use windtunnel_engine::client::{self, Call, CallOutcome, OpId};
use windtunnel_engine::kernel::{EventId, LoggedInput, Machine, ProcId, Span, Time};
use windtunnel_engine::nats::api::ApiError;
use windtunnel_engine::world::results::StreamAddress;
use windtunnel_engine::world::{Event, EventKind, Fault, Input, Note, World};

use crate::setbacks::Setbacks;

/// The end of a call that an action has made.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct EndedCall {
    /// True if it was a publish, and all its messages got their acks.
    pub(crate) is_acknowledged: bool,
    /// True if it was a publish that a stream answered with an error.
    pub(crate) is_rejected: bool,
    /// The reason why it failed. A publish has none: the results count those.
    pub(crate) failure: Option<CallFailure>,
}

/// A call that has not ended.
#[derive(Debug, Clone, Copy)]
struct OpenCall {
    /// The index of the action that has made it.
    action: usize,
    is_publish: bool,
}

/// The servers that lead streams.
pub(crate) type Leaders = BTreeMap<StreamAddress, ProcId>;

/// A world, and the state of the calls that were made in it.
///
/// A repeat clones it for nearly every action. So its owner takes `ended` and `answers` out of it, which
/// would otherwise grow with the run.
#[derive(Debug, Clone)]
pub(crate) struct Runner {
    pub(crate) world: World,
    /// The calls that have ended, by the index of their action.
    pub(crate) ended: BTreeMap<usize, EndedCall>,
    /// The actions whose calls have not ended.
    open_actions: BTreeSet<usize>,
    /// The calls that have not ended, by client and operation.
    open: BTreeMap<(ProcId, OpId), OpenCall>,
    /// The time of the last step.
    last_step_at: Time,
    /// The number of steps at that time since the last action.
    steps: u64,
    /// The first event of the last step or input.
    first_event: EventId,
    /// The input that ends the turn of a program, if one is due. It is the next step.
    pub(crate) answer: Option<Input>,
    /// The inputs that heal a fault of a given length, each of which is a step.
    heals: VecDeque<Input>,
    /// The time of those inputs.
    heals_at: Time,
    /// The inputs that the user has added to the run and that are still to come, each of which is a step.
    pub(crate) additions: VecDeque<LoggedInput<Input>>,
    /// The positions at which the others were applied.
    pub(crate) added: Vec<u64>,
    /// The replies of programs, the heals and the additions that were applied.
    pub(crate) answers: Vec<LoggedInput<Input>>,
    /// For each stream, the server that led it when an action first found it with a leader.
    first_leaders: Arc<Leaders>,
    pub(crate) setbacks: Setbacks,
}

impl Runner {
    pub(crate) fn new(world: World) -> Self {
        Self {
            ended: BTreeMap::new(),
            open_actions: BTreeSet::new(),
            open: BTreeMap::new(),
            last_step_at: world.now(),
            steps: 0,
            first_event: EventId(world.sim().trace().len()),
            answer: None,
            heals: VecDeque::new(),
            heals_at: Time::ZERO,
            additions: VecDeque::new(),
            added: Vec::new(),
            answers: Vec::new(),
            first_leaders: Arc::default(),
            setbacks: Setbacks::default(),
            world,
        }
    }

    /// Returns the time of the next step, if there is one.
    pub(crate) fn next_at(&mut self) -> Option<Time> {
        if self.answer.is_some() {
            return Some(self.world.now());
        }
        let addition = self.additions.front().map(|it| it.at.max(self.world.now()));
        self.world.next_at().into_iter().chain(self.heals_due()).chain(addition).min()
    }

    /// Returns whether the next addition comes before whatever else happens at a time.
    pub(crate) fn has_addition_before(&self, at: Time) -> bool {
        let now = (at, self.world.position());
        self.additions.front().is_some_and(|it| (it.at, it.position) <= now)
    }

    /// Returns the next addition, unless a step of the world comes first.
    fn take_addition(&mut self, at: Time) -> Option<Input> {
        let due = self.additions.front()?.at;
        let ends_instant = due <= at && self.world.next_at().is_none_or(|next| next > at);
        if !ends_instant && !self.has_addition_before(at) {
            return None;
        }
        self.added.push(self.world.position());
        self.additions.pop_front().map(|logged| logged.input)
    }

    /// Heals the faults that were not among these earlier ones, after a time.
    pub(crate) fn heal_after(&mut self, length: Span, earlier: &[Fault]) {
        let earlier: BTreeSet<_> = earlier.iter().map(sort_key).collect();
        for fault in self.world.faults() {
            if !earlier.contains(&sort_key(&fault)) {
                self.heals.extend(fault.heal());
            }
        }
        self.heals_at = self.world.now() + length;
    }

    /// Returns the time of the heals that are still to come, if there are any.
    pub(crate) fn heals_due(&self) -> Option<Time> {
        if self.heals.is_empty() { None } else { Some(self.heals_at) }
    }

    /// Returns whether an input would come before one of those heals, and do its work.
    pub(crate) fn would_heal_early(&self, input: &Input) -> bool {
        self.heals.iter().any(|heal| match (heal, input) {
            (_, Input::HealAll) | (Input::Heal { .. }, Input::Heal { .. }) => true,
            (
                Input::Restart { process: hit } | Input::Resume { process: hit },
                Input::Restart { process } | Input::Resume { process },
            ) => hit == process || hit.split('/').next() == Some(process),
            _ => false,
        })
    }

    /// Takes a step. Returns false if there is none.
    pub(crate) fn step(&mut self) -> bool {
        let Some(at) = self.next_at() else { return false };
        self.world.forget_if_due();
        self.steps = self.steps_at(at) + 1;
        self.last_step_at = at;
        self.first_event = EventId(self.world.sim().trace().len());
        let input = self.answer.take().or_else(|| self.take_addition(at));
        let due_heal = || if at >= self.heals_at { self.heals.pop_front() } else { None };
        if let Some(input) = input.or_else(due_heal) {
            self.world.idle_until(at);
            let position = self.world.position();
            self.world.apply_input(&input);
            self.answers.push(LoggedInput { position, at, input });
            return true;
        }
        let has_stepped = self.world.step();
        self.note_ended_calls();
        has_stepped
    }

    /// Applies an input of the action with this index. If it is a call, returns the ID of its operation.
    pub(crate) fn apply(&mut self, action: usize, input: &Input) -> Option<OpId> {
        self.first_leaders = Arc::new(self.first_leaders());
        let mut begun = None;
        if let Input::Call { client, call } = input
            && self.world.check(input).is_ok()
            && let Some(process) = self.world.process(client)
            && let Some(op) = self.world.client(process).map(client::Client::next_op)
        {
            let is_publish = matches!(call, Call::JsPublish { .. });
            self.open.insert((process, op), OpenCall { action, is_publish });
            self.open_actions.insert(action);
            begun = Some(op);
        }
        self.first_event = EventId(self.world.sim().trace().len());
        self.setbacks.apply(&mut self.world, input);
        self.note_ended_calls();
        begun
    }

    /// Returns for each stream the server that led it before any action could change that.
    pub(crate) fn first_leaders(&self) -> Leaders {
        let mut leaders = Leaders::clone(&self.first_leaders);
        for stream in self.world.streams() {
            if let Some(leader) = stream.leader() {
                leaders.entry(stream.address()).or_insert(leader);
            }
        }
        leaders
    }

    /// Ends an action: steps are counted from here.
    pub(crate) fn end_action(&mut self) {
        self.steps = 0;
    }

    /// Returns the number of steps that were taken at this time since the last action.
    pub(crate) fn steps_at(&self, at: Time) -> u64 {
        if self.last_step_at == at { self.steps } else { 0 }
    }

    /// Returns the events of the last step or input.
    pub(crate) fn events(&self) -> impl Iterator<Item = &Event> {
        self.world.sim().trace().since(self.first_event)
    }

    /// Returns whether an action has made a call that has not ended.
    pub(crate) fn is_open(&self, action: usize) -> bool {
        self.open_actions.contains(&action)
    }

    fn note_ended_calls(&mut self) {
        if self.open.is_empty() {
            return;
        }
        for event in self.world.sim().trace().since(self.first_event) {
            if let EventKind::Note(Note::Client(client::Note::OpEnded { op, outcome })) =
                &event.kind
                && let Some(OpenCall { action, is_publish }) = self.open.remove(&(event.place, *op))
            {
                let is_acknowledged =
                    matches!(**outcome, CallOutcome::Acked { .. }) && outcome.error().is_none();
                let failure = if is_publish { None } else { CallFailure::from_outcome(outcome) };
                let is_rejected = is_publish && outcome.error().is_some();
                self.open_actions.remove(&action);
                self.ended.insert(action, EndedCall { is_acknowledged, is_rejected, failure });
            }
        }
    }
}

/// Returns a key by which different faults have an order.
fn sort_key(fault: &Fault) -> (&str, &[String], i64, Option<&str>) {
    (fault.kind.name, &fault.at, fault.value, fault.stream.as_deref())
}

/// The reason why a call failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum CallFailure {
    #[error("{}", .0.description)]
    Api(ApiError),
    #[error("no responders")]
    NoResponders,
    #[error("no answer")]
    NoAnswer,
    #[error("{0}")]
    Kv(KvError),
    #[error("{0}")]
    Object(ObjectError),
}

impl CallFailure {
    /// Returns `None` if the call succeeded.
    pub(crate) fn from_outcome(outcome: &CallOutcome) -> Option<Self> {
        if let Some(error) = outcome.error() {
            return Some(Self::Api(error));
        }
        match outcome {
            CallOutcome::NoResponders => Some(Self::NoResponders),
            CallOutcome::TimedOut { .. } | CallOutcome::ConnectionLost => Some(Self::NoAnswer),
            CallOutcome::Kv(Err(error)) => Some(Self::Kv(error.clone())),
            CallOutcome::Object(Err(error)) => Some(Self::Object(error.clone())),
            _ => None,
        }
    }
}
