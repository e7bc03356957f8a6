//! The progress of running commands: their next inputs and their output so far.

use std::sync::Arc;

use windtunnel_engine::client::{Call, CallOutcome, Client};
use windtunnel_engine::kernel::{ProcId, Time};
use windtunnel_engine::nats::NO_RESPONDERS;
use windtunnel_engine::world::{Input, World};

use super::Session;
use crate::entry::{CommandProgress, CommandState, ConsoleEntry, EntryKind, IssuedOp, Output};
use crate::handlers::publish::MAX_LISTED_MESSAGES;
use crate::handlers::{HandlerRun, Invocation, OpView, Stop, Verb};
use crate::line::Line;
use crate::{meta_leader, world_facts};

/// The number of a command's latest operations that a poll looks at. Earlier polls have seen the older ones
/// end.
const MAX_POLLED_OPS: usize = 256;

/// Returns whether a command only prints what its subscription receives. This is checked after every step, so
/// it avoids running the handler, which would print all messages.
fn only_listens(entry: &ConsoleEntry, world: &World) -> bool {
    let EntryKind::Handler { ops, invocation, .. } = &entry.kind else { return false };
    if invocation.is_on("terminate-at-end") {
        return false;
    }
    let last = ops.last().filter(|last| last.position < world.position());
    let record = last.and_then(|last| {
        let (_, client) = world_facts::client(world, &entry.client)?;
        last.record(client)
    });
    record.is_some_and(|record| {
        // The handlers of these calls may still answer a message, so they do more than listen.
        let may_answer = matches!(*record.call, Call::Consume { .. } | Call::Next { .. });
        let is_open = record.outcome.is_none() && record.runs_until_cancelled();
        is_open && record.received_total > 0 && !may_answer
    })
}

impl Session {
    /// Runs a new command up to its first new call. Returns the operations that it reuses from before its
    /// questions, and that call.
    ///
    /// # Errors
    /// The command ends without a new call. The error is its output.
    pub(super) fn first_call(
        &self,
        invocation: &Invocation,
        process: ProcId,
        client: &Client,
        world: &World,
    ) -> Result<(Vec<IssuedOp>, Call), Box<Output>> {
        let mut ops = Vec::<IssuedOp>::new();
        let mut views = Vec::new();
        loop {
            let mut run = HandlerRun::new(invocation, &views, world.now());
            let call = match run.execute() {
                Err(Stop::Issue(call, _)) => *call,
                result => {
                    let state =
                        if result.is_ok() { CommandState::Done } else { CommandState::Failed };
                    let questions = std::mem::take(&mut run.questions);
                    return Err(Box::new(Output {
                        questions,
                        ..Output::new(run.into_lines(), state)
                    }));
                }
            };
            let known = self.earlier.iter().flat_map(|earlier| &earlier.ops).find_map(|issued| {
                let is_unused = ops.iter().all(|used| used.op != issued.op);
                let record = client.op(issued.op).filter(|record| *record.call == call)?;
                (is_unused && record.outcome.is_some()).then_some((issued, record))
            });
            let Some((issued, record)) = known else { return Ok((ops, call)) };
            views.push(world_facts::view(world, process, issued, record));
            ops.push(issued.clone());
        }
    }

    /// Returns the next inputs of running commands. Call it after each advance of the world, at the head of
    /// the branch; each input is returned once and must be given to the world.
    pub fn poll(&mut self, world: &World) -> Vec<Input> {
        let mut inputs: Vec<Input> = Vec::new();
        for index in 0..self.entries.len() {
            let entry = &self.entries[index];
            if !matches!(&entry.kind, EntryKind::Handler { finished: None, .. }) {
                continue;
            }
            let output = self.render(entry, world);
            let client = entry.client.clone();
            let ends = self.end_times(entry, world);
            let asked = match &output.next {
                Some(input @ Input::Call { call, .. }) if world.check(input).is_ok() => {
                    let ahead =
                        inputs.iter().filter(|input| is_call_by(input, &client)).count() as u64;
                    let next =
                        world_facts::client(world, &client).map(|(_, client)| client.next_op());
                    next.map(|next| IssuedOp {
                        position: world.position() + inputs.len() as u64,
                        op: self.next_op(&client, next, ahead, world.position()),
                        call: call.clone(),
                        ended: None,
                    })
                }
                _ => None,
            };
            let entry = Arc::make_mut(&mut self.entries[index]);
            let EntryKind::Handler { ops, finished, .. } = &mut entry.kind else { continue };
            for (issued, ended) in ops.iter_mut().rev().zip(ends) {
                issued.ended = ended;
            }
            if matches!(output.state, CommandState::Done | CommandState::Failed) {
                *finished = Some((world.position(), output));
                entry.noticed_end = Some(world.now());
            } else if let Some(issued) = asked {
                ops.push(issued);
                inputs.extend(output.next);
            }
        }
        inputs
    }

    /// Returns the times when the latest operations of an entry ended, as far as they have, newest first.
    fn end_times(&self, entry: &ConsoleEntry, world: &World) -> Vec<Option<Time>> {
        let found = world_facts::client(world, &entry.client);
        let end = |issued: &IssuedOp| {
            let (process, client) = found?;
            let record = issued.record(client)?;
            world_facts::view(world, process, issued, record).ended
        };
        entry.ops().iter().rev().take(MAX_POLLED_OPS).map(end).collect()
    }

    /// Returns the time at which to poll the session even if nothing happens before: a command waits for that
    /// time.
    pub fn wakes_at(&self, world: &World) -> Option<Time> {
        let active = self.unfinished().filter(|(entry, _)| !only_listens(entry, world));
        let wakes = active.filter_map(|(entry, _)| self.advance(entry, world).wakes_at);
        wakes.filter(|at| *at > world.now()).min()
    }

    /// Returns whether a command waits for an answer or for time to pass. Those that listen do not count.
    pub fn is_running(&self, world: &World) -> bool {
        let position = world.position();
        self.entries.iter().any(|entry| match &entry.kind {
            EntryKind::Fixed(_) | EntryKind::Applied(_) => false,
            EntryKind::Handler { .. } if entry.has_ended_by(position) => false,
            // No one waits for its output.
            EntryKind::Handler { is_echo: true, .. } => false,
            EntryKind::Handler { .. } if only_listens(entry, world) => false,
            EntryKind::Handler { .. } => self.render(entry, world).state == CommandState::Running,
        })
    }

    /// Returns the commands that have not ended, each with the number of its calls so far. Every poll runs
    /// their handlers again from the beginning.
    pub fn unfinished(&self) -> impl Iterator<Item = (&ConsoleEntry, usize)> {
        self.entries.iter().filter_map(|entry| match &entry.kind {
            EntryKind::Handler { ops, finished: None, .. } => Some((&**entry, ops.len())),
            _ => None,
        })
    }

    /// Returns the output of an entry in this state of the world.
    pub fn render(&self, entry: &ConsoleEntry, world: &World) -> Output {
        // `World::try_apply_input` keeps the position if an input has no effect, as in a needless heal.
        let is_applied =
            matches!(entry.kind, EntryKind::Applied(_)) && entry.position == world.position();
        if !is_applied && !entry.is_visible_at(world.position()) {
            return Output::new(Vec::new(), CommandState::NotYet);
        }
        match &entry.kind {
            EntryKind::Fixed(output) | EntryKind::Applied(output) => output.clone(),
            EntryKind::Handler { finished: Some((position, output)), .. }
                if *position <= world.position() =>
            {
                output.clone()
            }
            EntryKind::Handler { .. } => self.advance(entry, world).output,
        }
    }

    /// Returns the output of an entry that waits for time to pass, as if it ended now; nothing if it does not
    /// wait.
    pub(super) fn output_if_interrupted(
        &self,
        entry: &ConsoleEntry,
        world: &World,
    ) -> Option<Output> {
        if !entry.is_visible_at(world.position()) {
            return None;
        }
        let CommandProgress { output, wakes_at } = self.advance(entry, world);
        wakes_at.map(|_| Output { state: CommandState::Done, next: None, ..output })
    }

    /// Runs the handler of an entry as far as possible.
    fn advance(&self, entry: &ConsoleEntry, world: &World) -> CommandProgress {
        let EntryKind::Handler { invocation, ops, is_echo, .. } = &entry.kind else {
            return CommandProgress { output: self.render(entry, world), wakes_at: None };
        };
        if let Some(old_leader) = &invocation.circumstances.old_meta_leader {
            return meta_leader::progress(invocation, old_leader, entry.at, world);
        }
        // A client forgets old operations, and `pub` needs only those for which it prints a line.
        let issued = ops.partition_point(|issued| issued.position < world.position());
        let skipped = if invocation.verb == Verb::Publish {
            issued.saturating_sub(MAX_LISTED_MESSAGES as usize)
        } else {
            0
        };
        let ops = &ops[skipped..];
        let found = world_facts::client(world, &entry.client);
        let is_disconnected =
            found.is_some_and(|(_, client)| client.connection().connected_to().is_none());
        let mut views: Vec<OpView<'_>> = Vec::new();
        let mut is_op_forgotten = false;
        let mut is_lasting = false;
        if let Some((process, client)) = found {
            for issued in ops {
                let Some(record) = issued.record(client) else {
                    is_op_forgotten = issued.op < client.next_op();
                    break;
                };
                is_lasting = record.runs_until_cancelled();
                views.push(world_facts::view(world, process, issued, record));
            }
        }
        let mut run = HandlerRun::new(invocation, &views, entry.at);
        run.skipped = skipped;
        let result = run.execute();
        let all_used = run.used == ops.len();
        is_lasting = run.listens.unwrap_or(is_lasting);
        let questions = std::mem::take(&mut run.questions);
        let mut lines = run.into_lines();
        let waiting_state =
            if is_lasting { CommandState::Listening } else { CommandState::Running };
        let mut wakes_at = None;
        let (state, next) = match result {
            Ok(()) => (CommandState::Done, None),
            Err(Stop::Failed) => (CommandState::Failed, None),
            Err(Stop::Issue(..)) if is_op_forgotten => {
                lines.push(Line::hint("The result is no longer available."));
                (CommandState::Done, None)
            }
            Err(Stop::Issue(..)) if all_used && *is_echo => (CommandState::Done, None),
            Err(Stop::Issue(call, at)) if all_used => {
                wakes_at = Some(at);
                let input = Input::Call { client: entry.client.clone(), call: *call };
                (waiting_state, (at <= world.now()).then_some(input))
            }
            Err(Stop::Waiting | Stop::Issue(..)) => (waiting_state, None),
        };
        if is_disconnected && matches!(state, CommandState::Running | CommandState::Listening) {
            let who = &entry.client;
            lines.push(Line::hint(format!(
                "{who} is reconnecting. The command continues as soon as it is connected."
            )));
        }
        let failed = if state == CommandState::Failed { views.last() } else { None };
        let err_code = failed.and_then(|op| match op.outcome? {
            CallOutcome::NoResponders => Some(NO_RESPONDERS),
            other => Some(other.error()?.err_code),
        });
        CommandProgress { output: Output { lines, state, err_code, next, questions }, wakes_at }
    }
}

fn is_call_by(input: &Input, name: &str) -> bool {
    matches!(input, Input::Call { client, .. } if client == name)
}
