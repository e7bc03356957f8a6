//! Replays a script in a changed world.
//!
//! Each action waits for its trigger, with a `lookahead`. With nothing to wait for, the action comes after
//! the same time as in the original.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use windtunnel_engine::client::Call;
use windtunnel_engine::client::user_program::LibraryChange;
use windtunnel_engine::kernel::{LoggedInput, Machine, Meter, ProcId, Span, Time, block_on};
use windtunnel_engine::world::results::{HistoryPoint, StreamAddress};
use windtunnel_engine::world::{Gate, Input, Workers, World};

use super::calls::Calls;
use super::changes::{self, Change, Plan};
use super::lookahead::{Lookahead, Patience, Progress};
use super::placement::Placement;
use super::remark::{Remark, RemarkKind};
use super::repeated::{Course, OtherLeader, Repeated};
use super::roles::{ServerMapping, Victim};
use super::run::RecordedRun;
use super::runner::Runner;
use super::script::{Action, Script, check_applies, setup_failures};
use super::trigger::Trigger;

/// The least time for which a run goes on after a fault of a given length, so that apps can notice its end.
const TIME_AFTER_HEAL: Span = Span::secs(10);

/// The time for which a run goes on after an added action, so that steady publishers meet its effects.
const TIME_AFTER_ADDITION: Span = Span::secs(10);

/// The longest time by which a further try postpones a fault until its stream has a leader.
const MAX_WAIT_FOR_LEADER: Span = Span::secs(60);

/// The number of hops within which all servers of a cluster act on a decision, such as an election.
const HOPS_TO_SPREAD: u64 = 6;

/// A script that is being replayed.
#[derive(Debug, Clone)]
pub struct Repeat {
    script: Arc<Script>,
    plan: Plan,
    runner: Runner,
    start: World,
    server_mapping: ServerMapping,
    inputs: Vec<LoggedInput<Input>>,
    calls: Calls,
    /// The inputs that the current action still needs to heal all links. There can be thousands.
    heals: VecDeque<Input>,
    remarks: Vec<Remark>,
    beginnings: Vec<HistoryPoint>,
    positions: BTreeMap<usize, u64>,
    deviations: BTreeSet<usize>,
    missed_triggers: BTreeSet<usize>,
    /// For a further try, the course of the first one.
    first_try: Option<Course>,
    idle: BTreeSet<usize>,
    /// The attempt whose random numbers the world gets at the first action.
    attempt: Option<u64>,
    /// The index of the next action; after the last one comes the end of the run.
    next: usize,
    /// The time of the next action if it keeps its original distance to the previous one.
    unchanged_due: Time,
    /// The time of the next action, as far as it is known.
    due: Time,
    /// The time before which the run does not end.
    earliest_end: Time,
    lookahead: Option<Lookahead>,
    is_waiting: bool,
    /// True if nothing may differ from the original, so far.
    is_exact: bool,
    placement: Option<Placement>,
    /// The memory that the run may use. The last step of the original may have exceeded the limit.
    max_memory: u64,
}

impl Repeat {
    /// Begins to repeat a run, with a change or without one.
    ///
    /// # Errors
    /// Why the change is not possible, and what would be right.
    pub async fn start(
        script: Arc<Script>,
        change: Option<&Change>,
        meter: &Meter,
    ) -> Result<Self, String> {
        let mut plan =
            changes::plan(&script.run, &script.world, script.first_tries.clone(), change)?;
        let placement = change
            .filter(|change| change.affects_placement())
            .and_then(|change| change.stream(&script.world))
            .map(|stream| Placement::new(&script, stream, &mut plan));
        let world = World::build(plan.topology.clone(), meter, World::MAX_SETUP).await;
        let world = world.map_err(|why| why.to_string())?;
        let mut failures = setup_failures(&world);
        failures.retain(|why| !script.setup_failures.contains(why));
        failures.dedup();
        let failed = failures.into_iter().map(|call| (None, RemarkKind::from(call)));
        let overridden = std::mem::take(&mut plan.overridden);
        let overridden =
            overridden.into_iter().map(|action| (Some(action), RemarkKind::Overridden));
        let start = world.now();
        let opening = std::mem::take(&mut plan.opening);
        let mut repeat = Self {
            max_memory: World::MAX_MEMORY.max(script.world.memory()),
            script,
            plan,
            start: world.clone(),
            runner: Runner::new(world),
            server_mapping: ServerMapping::default(),
            inputs: Vec::new(),
            calls: Calls::default(),
            heals: VecDeque::new(),
            remarks: failed
                .chain(overridden)
                .map(|(action, kind)| Remark { action, kind })
                .collect(),
            beginnings: Vec::new(),
            positions: BTreeMap::new(),
            deviations: BTreeSet::new(),
            missed_triggers: BTreeSet::new(),
            first_try: None,
            idle: BTreeSet::new(),
            attempt: None,
            next: 0,
            unchanged_due: start,
            due: start,
            earliest_end: start,
            lookahead: None,
            is_waiting: false,
            is_exact: change.is_none(),
            placement,
        };
        for input in opening {
            repeat.apply(input);
        }
        repeat.positions.clear();
        repeat.await_trigger();
        Ok(repeat)
    }

    /// Lets a repeat that has not run yet draw other random numbers from its first action on. Its run can
    /// then only be measured, and not be replayed. The course of the `first_try` tells it what to wait for.
    #[must_use]
    pub fn reseeded(mut self, attempt: u64, first_try: Course) -> Self {
        self.is_exact = false;
        self.first_try = Some(first_try);
        if self.script.actions.is_empty() {
            self.runner.world.reseed(attempt);
            self.await_trigger();
        } else {
            self.attempt = Some(attempt);
        }
        self
    }

    /// Lets a repeat that has not run yet apply these inputs too, each at its time. A position only breaks a
    /// tie within one instant.
    #[must_use]
    pub fn adding(mut self, inputs: Vec<LoggedInput<Input>>) -> Self {
        if let Some(last) = inputs.iter().map(|logged| logged.at).max() {
            self.earliest_end = last + TIME_AFTER_ADDITION;
        }
        self.runner.additions = inputs.into();
        self.await_trigger();
        self
    }

    /// Repeats all of a run at once. Its programs do not run.
    ///
    /// # Errors
    /// Why the change is not possible, and what would be right.
    pub fn run_to_end(script: Arc<Script>, change: Option<&Change>) -> Result<Repeated, String> {
        block_on(async |meter| {
            let mut repeat = Self::start(script, change, meter).await?;
            while !repeat.run(&mut Workers::default()) {
                repeat.check_memory()?;
                meter.pause().await;
            }
            Ok(repeat.finish())
        })
    }

    /// Runs for the rest of the slice, or until one of these workers has to reply. Returns true at the end of
    /// the run.
    pub fn run(&mut self, workers: &mut Workers) -> bool {
        while self.runner.world.meter().admits_more() {
            let runner =
                self.lookahead.as_mut().map_or(&mut self.runner, |lookahead| &mut lookahead.runner);
            let gate = workers.gate_of_repeat(&runner.world);
            self.is_waiting = gate == Gate::Closed;
            runner.answer = match gate {
                Gate::Open => None,
                Gate::Answered(input) => Some(input),
                Gate::Closed => return false,
            };
            if let Some(heal) = self.heals.pop_front() {
                self.apply(heal);
                self.end_action_if_complete();
            } else if self.lookahead.is_some() {
                self.look_ahead();
            } else if !self.step_towards_action() {
                if self.next == self.script.actions.len() {
                    return true;
                }
                self.execute_action();
            }
        }
        false
    }

    /// Checks that the run may go on. A change can make it far larger than the original, so this must be
    /// called after each slice.
    ///
    /// # Errors
    /// It needs too much memory.
    pub fn check_memory(&self) -> Result<(), String> {
        if self.runner.world.memory() > self.max_memory {
            return Err(format!(
                "With this change, the run exceeds its {} MB memory limit.",
                World::MAX_MEMORY / 1_000_000
            ));
        }
        Ok(())
    }

    /// Returns whether it last stopped because a worker has to reply.
    pub const fn is_waiting(&self) -> bool {
        self.is_waiting
    }

    /// Returns the part of the run that is done, in percent; an estimate, since its length is unknown.
    pub fn percent(&self) -> u64 {
        let done = self.runner.world.now().since(self.start.now()).as_millis();
        (done * 100 / self.script.duration.as_millis().max(1)).min(99)
    }

    /// Returns the new run, after [`Self::run`] has come to its end.
    pub fn finish(&self) -> Repeated {
        let mut remarks = self.remarks.clone();
        remarks.extend(self.calls.failures(&self.script, &self.runner.ended));
        if let Some(placement) = &self.placement {
            remarks.extend(placement.remarks([&self.script.world, &self.runner.world]));
        }
        let mut inputs = [self.inputs.as_slice(), &self.runner.answers].concat();
        inputs.sort_by_key(|logged| logged.position);
        let world = self.runner.world.clone();
        let run =
            RecordedRun { topology: self.plan.topology.clone(), inputs, end: world.position() };
        for (program, current) in run.libraries() {
            if let Some(recorded) = self.script.libraries.get(&program)
                && let Some(change) = LibraryChange::between(recorded, &current)
            {
                remarks.push(Remark { action: None, kind: RemarkKind::OtherLibrary(change) });
            }
        }
        remarks.sort_by_key(|remark| remark.action);
        let other_leader = |(stream, leader): (StreamAddress, ProcId)| {
            let original =
                self.script.world.short_name(*self.script.first_leaders.get(&stream)?).to_owned();
            let changed = world.short_name(leader).to_owned();
            (original != changed).then_some(OtherLeader { stream: stream.name, original, changed })
        };
        let other_leaders =
            self.runner.first_leaders().into_iter().filter_map(other_leader).collect();
        Repeated {
            run,
            start: self.start.clone(),
            world,
            setbacks: self.runner.setbacks.clone(),
            remarks,
            operations: self.calls.operations.clone(),
            beginnings: self.beginnings.clone(),
            positions: self.positions.clone(),
            added: self.runner.added.clone(),
            course: Course {
                deviations: self.deviations.clone(),
                missed_triggers: self.missed_triggers.clone(),
            },
            idle: self.idle.clone(),
            other_leaders,
        }
    }

    fn trigger(&self) -> &Trigger {
        self.script.actions.get(self.next).map_or(&self.script.ending, |action| &action.trigger)
    }

    /// Begins to wait for the next action.
    fn await_trigger(&mut self) {
        if let Some(gap) = self.plan.gaps.get(&self.next) {
            self.due = self.runner.world.now() + *gap;
            return;
        }
        let patience = match &self.first_try {
            None => Patience::Full,
            Some(first) if first.missed_triggers.contains(&self.next) => Patience::Short,
            Some(_) => Patience::WhilePossible,
        };
        self.lookahead = Lookahead::new(&self.runner, self.trigger(), patience);
        self.unchanged_due = self.runner.world.now() + self.trigger().gap;
        self.due = self.unchanged_due;
    }

    /// Lets the lookahead take a step. Whenever a part of the trigger occurs, its world becomes the main one.
    fn look_ahead(&mut self) {
        let after_election = self.least_wait_after_election();
        let Some(lookahead) = &mut self.lookahead else { return };
        match lookahead.step(&mut self.due, after_election, self.max_memory) {
            Progress::Waiting => {}
            Progress::Occurred => {
                self.runner = lookahead.runner.clone();
                self.lookahead.take_if(|it| it.pending() == 0);
            }
            Progress::GivenUp => {
                if lookahead.misses_event() && self.next < self.script.actions.len() {
                    self.deviations.insert(self.next);
                }
                self.missed_triggers.insert(self.next);
                self.lookahead = None;
            }
        }
        if self.lookahead.is_none() && self.may_overtake_request() {
            self.due = self.due.max(self.runner.world.now() + self.time_to_spread());
        }
    }

    /// Returns whether the next action is a publish that follows another kind of request. One server answers
    /// that when it has acted on it, but a replicated stream may act just after the answer.
    fn may_overtake_request(&self) -> bool {
        let is_publish = |action: usize| {
            let input = self.script.run.inputs.get(action).map(|logged| &logged.input);
            matches!(input, Some(Input::Call { call: Call::JsPublish { .. }, .. }))
        };
        self.placement.is_some()
            && is_publish(self.next)
            && self.trigger().calls.iter().any(|it| !is_publish(*it))
    }

    /// Returns the least time between an election and the next action. In a changed run, the new leader may
    /// not be on the server of the caller, which needs a moment to learn of it.
    fn least_wait_after_election(&self) -> Span {
        let next = self.script.run.inputs.get(self.next).map(|logged| &logged.input);
        let is_exact = self.is_exact && self.runner.added.is_empty();
        if is_exact || !matches!(next, Some(Input::Call { .. })) {
            return Span::ZERO;
        }
        self.time_to_spread()
    }

    fn time_to_spread(&self) -> Span {
        let latency =
            self.plan.topology.clusters.iter().map(|it| it.route.latency).max().unwrap_or_default();
        Span(latency.0.saturating_mul(HOPS_TO_SPREAD))
    }

    /// Takes a step that comes before the next action. Returns false if the action is due.
    fn step_towards_action(&mut self) -> bool {
        // Neither the original's repair nor the end of the run cuts a fault of a given length short.
        let next_input = self.script.run.inputs.get(self.next);
        if self.runner.heals_due().is_some()
            && next_input.is_none_or(|it| self.runner.would_heal_early(&it.input))
        {
            return self.runner.step();
        }
        // The run does not end earlier than the original, or it would have fewer messages just for that.
        let is_end = self.next == self.script.actions.len();
        let due =
            if is_end { self.due.max(self.unchanged_due).max(self.earliest_end) } else { self.due };
        let due = due.max(self.runner.world.now());
        let comes_first = self.runner.has_addition_before(due)
            || self.runner.next_at().is_some_and(|next| {
                next < due || (next == due && self.runner.steps_at(due) < self.trigger().steps)
            });
        if (comes_first || self.awaits_leader()) && self.runner.step() {
            return true;
        }
        self.runner.world.idle_until(due);
        false
    }

    /// Returns whether a further try has no leader yet for a fault that has hit one in the first try. Without
    /// the fault, it would be discarded for a slow election.
    fn awaits_leader(&self) -> bool {
        let Some(action) = self.script.actions.get(self.next) else { return false };
        let world = &self.runner.world;
        self.first_try.as_ref().is_some_and(|it| !it.deviations.contains(&self.next))
            && action.trigger.gap > Span::ZERO
            && world.now() < self.due + MAX_WAIT_FOR_LEADER
            && action.roles.leader_target().is_some_and(|it| it.find(world).is_none())
    }

    /// Does the next action, as far as it applies.
    fn execute_action(&mut self) {
        self.calls.add_ended(&self.script, std::mem::take(&mut self.runner.ended));
        self.inputs.append(&mut self.runner.answers);
        if let Some(attempt) = self.attempt.take() {
            self.runner.world.reseed(attempt);
        }
        let world = &self.runner.world;
        self.beginnings.push(HistoryPoint { at: world.now(), position: world.position() });
        let script = Arc::clone(&self.script);
        let planned = self.plan.inputs.get_mut(self.next).map(std::mem::take).unwrap_or_default();
        if self.calls.is_needless_retry(&script, self.next) {
            self.remark(RemarkKind::NeedlessRetry);
        } else if let Some((action, original)) =
            script.actions.get(self.next).zip(script.run.inputs.get(self.next))
        {
            if planned.is_empty() {
                self.server_mapping.leave_out(&original.input, &action.roles);
            }
            let mut victims =
                self.plan.victims.remove(&self.next).unwrap_or_default().iter().copied();
            for input in planned {
                self.execute_input(action, &input, victims.next());
            }
            if action.heals_last_link {
                self.heals = heals_of_links(&self.runner.world);
            }
        }
        self.end_action_if_complete();
    }

    /// Applies one input of the next action to the servers that it means in this run, or to a `victim`.
    fn execute_input(&mut self, action: &Action, input: &Input, victim: Option<Victim>) {
        let world = &self.runner.world;
        let is_simultaneous = self.next > 0 && action.trigger.gap == Span::ZERO;
        let translated = match (input, victim) {
            (Input::Fault(fault), Some(victim)) => {
                self.server_mapping.redirect(world, fault, victim)
            }
            _ => self.server_mapping.translate(world, input, &action.roles, is_simultaneous),
        };
        let translated = match translated {
            Ok(translated) => translated,
            Err(why) => return self.skip(why),
        };
        if let Err(why) = check_applies(world, &translated) {
            if action.why_idle.is_none() {
                return self.skip(why);
            }
            // An input without effect in the original is still repeated, because the digest includes it.
            self.idle.insert(self.next);
        }
        if let Some(placement) = &mut self.placement {
            placement.watch(world, self.next, &translated, &action.hit_streams);
        }
        if let (Input::Fault(fault), Some(_)) = (&translated, victim) {
            self.remark(RemarkKind::Redirected(fault.target_name().to_owned()));
        } else if translated != *input {
            self.remark(RemarkKind::Moved(translated.clone()));
        }
        self.apply(self.calls.with_translated_op(translated, action.refers_to));
    }

    fn skip(&mut self, why: String) {
        self.deviations.insert(self.next);
        self.remark(RemarkKind::Skipped(why));
    }

    fn end_action_if_complete(&mut self) {
        if !self.heals.is_empty() {
            return;
        }
        self.runner.end_action();
        self.next += 1;
        self.await_trigger();
    }

    fn apply(&mut self, input: Input) {
        let position = self.runner.world.position();
        let at = self.runner.world.now();
        self.positions.entry(self.next).or_insert(position);
        let timed = self.plan.timed_fault.as_ref().filter(|it| it.actions.contains(&self.next));
        let earlier_faults = timed.map(|_| self.runner.world.faults()).unwrap_or_default();
        if let Some(op) = self.runner.apply(self.next, &input) {
            self.calls.operations.insert(self.next, op);
        }
        if let Some(timed) = timed {
            self.runner.heal_after(timed.length, &earlier_faults);
            self.earliest_end = self.earliest_end.max(at + timed.length + TIME_AFTER_HEAL);
        }
        self.inputs.push(LoggedInput { position, at, input });
    }

    fn remark(&mut self, kind: RemarkKind) {
        self.remarks.push(Remark { action: Some(self.next), kind });
    }
}

/// Returns the inputs that heal all broken links: a partition with other sides has other links.
fn heals_of_links(world: &World) -> VecDeque<Input> {
    let broken = world.sim().links().filter(|(_, link)| link.is_faulty());
    let name = |process| world.name(process).to_owned();
    broken.map(|((a, b), _)| Input::Heal { a: name(a), b: name(b) }).collect()
}
