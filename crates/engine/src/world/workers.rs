//! The workers that run the programs of a world, as the engine sees them: which to start, what to send
//! them, and what they have replied. Their owner executes the [`WorkerCommand`]s.
//!
//! A world can go back, and a worker cannot. So each worker's turns are remembered: as long as the world
//! repeats the same requests, it gets the same replies. When a request differs, the worker is replaced by a
//! new one, which first gets the world's earlier requests.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::client::user_program::{
    Language, LibraryChange, ProgramInput, Reply, Turn, UserProgram,
};
use crate::kernel::{ProcId, ProcState};

use super::{Input, NodeInput, World};

/// The message with which a program ends if a new worker replies differently than the previous one did.
const NOT_REPEATABLE: &str = "It behaved differently when it was replayed. It may have been recorded \
     with another version of this page, or it may use a clock or random numbers that the simulation does \
     not control, or a file that is now missing.";
/// The maximum number of characters of a worker's error that are shown.
const MAX_ERROR_CHARS: usize = 500;

/// The number of a worker, unique among those of one [`Workers`].
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize,
)]
pub struct WorkerId(pub u32);

/// A command for the owner of the workers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(tag = "command", rename_all = "snake_case")]
pub enum WorkerCommand {
    /// Starts a worker.
    Spawn {
        /// The new worker.
        worker: WorkerId,
        /// Selects the runtime to load.
        language: Language,
    },
    /// Sends it a request, which may have to wait until it is ready.
    Send {
        /// The ID with which it was spawned.
        worker: WorkerId,
        /// The request.
        json: String,
    },
    /// Ends it.
    Terminate {
        /// The ID with which it was spawned.
        worker: WorkerId,
    },
}

/// Whether a world with programs may continue, or must wait for a worker.
#[derive(Debug, Clone, PartialEq)]
pub enum Gate {
    /// No turn is due: the world may step, and time may pass.
    Open,
    /// This input must be applied first: it ends the turn that is due.
    Answered(Input),
    /// A worker has yet to reply; until then, nothing may happen.
    Closed,
}

/// One of the two worlds that can have workers at the same time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Side {
    /// The world that is played.
    Played,
    /// The world in which a what-if repeats a run.
    Repeated,
}

/// The work of a worker for which the world waits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AwaitedWork {
    /// It starts, and takes its first turn.
    Start,
    /// It starts, to take the program's earlier turns again.
    Restart,
    /// It takes the program's earlier turns again. The fields are the turns done, and their total.
    Rerun(usize, usize),
    /// It takes the turn that is due.
    Turn,
}

#[derive(Debug, Default)]
struct Worker {
    id: WorkerId,
    language: Language,
    /// True once it has said that its language has loaded.
    is_ready: bool,
    /// The [`Turn::lineage`] of each request that it got: a digest of that request and all turns before it.
    sent: Vec<u64>,
    replies: Vec<Arc<Reply>>,
    /// The turn that it is taking.
    current_turn: Option<Turn>,
    /// The reason why it takes no more turns.
    failure: Option<String>,
    /// Both libraries, once it has connected with another one than the recorded program did.
    library_change: Option<LibraryChange>,
}

impl Worker {
    /// Returns the message with which its program ends if it replies differently than was recorded.
    fn why_not_repeatable(&self) -> String {
        match &self.library_change {
            Some(LibraryChange { recorded, current }) => format!(
                "It was recorded with {recorded} and behaved differently when it was replayed with \
                 {current}."
            ),
            None => NOT_REPEATABLE.to_owned(),
        }
    }

    /// Returns whether its turns and those of a program are the same, as far as both go.
    fn follows(&self, program: &UserProgram) -> bool {
        // A lineage covers all earlier turns, so it is enough to compare the last turn that both have.
        let last = self.sent.len().min(program.turns().count()).checked_sub(1);
        let lineage = |index| program.turns().get(index).map(|turn| turn.lineage);
        self.language == program.language()
            && last.is_none_or(|last| self.sent.get(last).copied() == lineage(last))
    }
}

/// The workers of a world's programs.
#[derive(Debug, Default)]
pub struct Workers {
    /// The code that the user has chosen to run. No other is ever sent to a worker.
    approved: BTreeSet<Arc<str>>,
    workers: BTreeMap<(Side, ProcId), Worker>,
    spawned: u32,
    commands: Vec<WorkerCommand>,
}

impl Workers {
    /// Allows a fragment of code to run.
    pub fn approve(&mut self, code: &Arc<str>) {
        self.approved.insert(Arc::clone(code));
    }

    /// Returns whether a fragment of code may run.
    pub fn is_approved(&self, code: &str) -> bool {
        self.approved.contains(code)
    }

    /// Returns whether all code of a program may run. If not, the world does not wait for it.
    pub fn may_run(&self, program: &UserProgram) -> bool {
        program.fragments().iter().all(|fragment| self.is_approved(&fragment.code))
    }

    /// Returns the program whose turn the world must wait for.
    pub fn due<'a>(&self, world: &'a World) -> Option<(ProcId, &'a UserProgram)> {
        if self.approved.is_empty() {
            return None;
        }
        // After a pause, the answer may still wait in the process's backlog. Then it is not asked for again.
        let is_answer = |input: &NodeInput| {
            matches!(input, NodeInput::Program(ProgramInput::Reply(_) | ProgramInput::End { .. }))
        };
        world.programs().find_map(|(process, state, program)| {
            let is_due = state == ProcState::Up
                && program.turns().due().is_some()
                && self.may_run(program)
                && !world.sim().has_queued_input(process, is_answer);
            is_due.then_some((process, program))
        })
    }

    /// Returns what must happen next in a world. If a reply is missing, asks a worker for it.
    pub fn gate(&mut self, world: &World) -> Gate {
        self.gate_of(Side::Played, world)
    }

    /// Returns what must happen next in the world of a what-if, which has workers of its own.
    pub fn gate_of_repeat(&mut self, world: &World) -> Gate {
        self.gate_of(Side::Repeated, world)
    }

    /// Ends the workers of a what-if.
    pub fn end_repeat(&mut self) {
        self.terminate_where(|(side, _)| side == Side::Repeated);
    }

    fn gate_of(&mut self, side: Side, world: &World) -> Gate {
        let Some((process, program)) = self.due(world) else { return Gate::Open };
        let key = (side, process);
        if self.workers.get(&key).is_none_or(|worker| !worker.follows(program)) {
            self.spawn(key, program.language());
        }
        let Some(worker) = self.workers.get_mut(&key) else { return Gate::Closed };
        let answer =
            |does| Gate::Answered(Input::Program { client: world.name(process).into(), does });
        if let Some(reply) = worker.replies.get(program.turns().count().saturating_sub(1)) {
            return answer(ProgramInput::Reply(Arc::clone(reply)));
        }
        if let Some(why) = &worker.failure {
            return answer(ProgramInput::End {
                why: format!("The program has ended. {why}").into(),
            });
        }
        if worker.current_turn.is_none()
            && let Some(turn) = program.turns().get(worker.sent.len())
        {
            let json = serde_json::to_string(&turn.request).unwrap_or_default();
            self.commands.push(WorkerCommand::Send { worker: worker.id, json });
            worker.sent.push(turn.lineage);
            worker.current_turn = Some(turn.clone());
        }
        Gate::Closed
    }

    /// Returns the program for whose worker a world waits, and what that worker is doing.
    pub fn awaited(&self, world: &World) -> Option<(ProcId, AwaitedWork)> {
        let (process, program) = self.due(world)?;
        let worker = self
            .workers
            .get(&(Side::Played, process))
            .filter(|worker| worker.current_turn.is_some())?;
        let turns_done = worker.replies.len();
        let turns_total = program.turns().count();
        let awaited = match (turns_done, turns_total) {
            (done, total) if done >= total => return None,
            (0, 1) if !worker.is_ready => AwaitedWork::Start,
            (0, _) if !worker.is_ready => AwaitedWork::Restart,
            (done, total) if done + 1 < total => AwaitedWork::Rerun(done, total),
            _ => AwaitedWork::Turn,
        };
        Some((process, awaited))
    }

    /// Notes that a worker has loaded: from now on, a missing reply means that its program computes.
    pub fn ready(&mut self, id: WorkerId) {
        if let Some(worker) = self.workers.values_mut().find(|worker| worker.id == id) {
            worker.is_ready = true;
        }
    }

    /// Records the reply of a worker. A reply that was not asked for is ignored. Returns both libraries if
    /// the reply connects with another one than the recorded program did.
    pub fn replied(&mut self, id: WorkerId, json: &str) -> Option<LibraryChange> {
        let worker = self.workers.values_mut().find(|worker| worker.id == id)?;
        let turn = worker.current_turn.take()?;
        let reply = match Reply::parse(json) {
            Ok(reply) => reply,
            Err(why) => {
                self.failed(id, &why);
                return None;
            }
        };
        let change = turn.library_change(&reply);
        if change.is_some() {
            worker.library_change.clone_from(&change);
        }
        if turn.allows(&reply) {
            worker.replies.push(Arc::new(reply));
        } else {
            let why = worker.why_not_repeatable();
            self.failed(id, &why);
        }
        change
    }

    /// Terminates a worker that has failed. Its program ends at its next turn, with this reason.
    pub fn failed(&mut self, id: WorkerId, why: &str) {
        let mut working = self.workers.values_mut().filter(|worker| worker.failure.is_none());
        if let Some(worker) = working.find(|worker| worker.id == id) {
            worker.current_turn = None;
            worker.failure = Some(why.chars().take(MAX_ERROR_CHARS).collect());
            self.commands.push(WorkerCommand::Terminate { worker: id });
        }
    }

    /// Ends the workers whose programs are not alive in this world, which is the furthest of its branch.
    pub fn retire(&mut self, world: &World) {
        let is_alive = |process: ProcId| {
            world.sim().state(process).is_some_and(|state| state != ProcState::Down)
                && world.program(process).is_some_and(|program| !program.has_ended())
        };
        self.terminate_where(|(side, process)| side == Side::Played && !is_alive(process));
    }

    /// Takes the commands that have to be executed, in order.
    pub fn take_commands(&mut self) -> Vec<WorkerCommand> {
        std::mem::take(&mut self.commands)
    }

    fn spawn(&mut self, key: (Side, ProcId), language: Language) {
        self.terminate_where(|other| other == key);
        let id = WorkerId(self.spawned);
        self.spawned += 1;
        self.workers.insert(key, Worker { id, language, ..Worker::default() });
        self.commands.push(WorkerCommand::Spawn { worker: id, language });
    }

    fn terminate_where(&mut self, is_gone: impl Fn((Side, ProcId)) -> bool) {
        let gone = self.workers.extract_if(.., |key, _| is_gone(*key)).map(|(_, worker)| worker);
        let running = gone.filter(|worker| worker.failure.is_none());
        self.commands.extend(running.map(|worker| WorkerCommand::Terminate { worker: worker.id }));
    }
}
