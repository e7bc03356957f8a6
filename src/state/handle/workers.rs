//! The page's side of programs: it executes the player's commands for workers, and brings back their
//! replies.

use std::collections::BTreeMap;

use leptos::prelude::*;
use leptos::task::spawn_local;
use windtunnel_engine::client::user_program::Language;
use windtunnel_engine::world::{WorkerCommand, WorkerId};
use windtunnel_player::Player;

use super::PlayerHandle;
use crate::browser::programs::{SandboxModule, Worker, WorkerEvent, load};

/// The workers of the player on the stage.
#[derive(Default)]
pub(super) struct Workers {
    /// The module that starts workers, once it has loaded.
    sandbox: Option<SandboxModule>,
    /// The commands that wait for the sandbox module to load.
    waiting: Vec<WorkerCommand>,
    running: BTreeMap<WorkerId, Worker>,
    /// The workers that are not ready yet, with the share of their files that has arrived.
    starting: BTreeMap<WorkerId, f64>,
}

impl Workers {
    /// Terminates all workers, because their player is gone.
    pub(super) fn terminate_all(&mut self) {
        for worker in self.running.values() {
            worker.terminate();
        }
        *self = Self { sandbox: self.sandbox.take(), ..Self::default() };
    }

    fn terminate(&mut self, id: WorkerId) {
        self.starting.remove(&id);
        if let Some(worker) = self.running.remove(&id) {
            worker.terminate();
        }
    }

    fn execute(&mut self, command: WorkerCommand, handle: PlayerHandle) {
        let Some(sandbox) = &self.sandbox else {
            if self.waiting.is_empty() {
                spawn_local(handle.load_sandbox());
            }
            return self.waiting.push(command);
        };
        match command {
            WorkerCommand::Spawn { worker: id, language } => {
                let worker =
                    sandbox.start(language.name(), move |event| handle.on_worker_event(id, event));
                self.terminate(id);
                self.running.insert(id, worker);
                self.starting.insert(id, 0.0);
            }
            WorkerCommand::Send { worker: id, json } => {
                if let Some(worker) = self.running.get(&id) {
                    worker.send(&json);
                }
            }
            WorkerCommand::Terminate { worker: id } => self.terminate(id),
        }
    }

    fn on_event(&mut self, id: WorkerId, event: WorkerEvent, player: &mut Player) {
        match event {
            WorkerEvent::Progress(share) => _ = self.starting.insert(id, share),
            WorkerEvent::Ready => {
                self.starting.remove(&id);
                player.worker_ready(id);
            }
            WorkerEvent::Reply(json) => player.worker_replied(id, &json),
            WorkerEvent::Error(why) => player.worker_failed(id, &why),
        }
    }
}

impl PlayerHandle {
    /// Returns the name that the next new program in a language gets.
    pub(crate) fn new_program_name(self, language: Language) -> String {
        self.state.with_value(|state| state.player.playback().new_program_name(language))
    }

    /// Executes the commands that the player has for workers.
    pub(super) fn command_workers(self) {
        let progress = self.state.try_update_value(|state| {
            for command in state.player.take_worker_commands() {
                state.workers.execute(command, self);
            }
            state.workers.starting.values().next().copied()
        });
        if let Some(progress) = progress.filter(|new| *new != self.runtime_progress.get_untracked())
        {
            self.runtime_progress.set(progress);
        }
    }

    fn on_worker_event(self, id: WorkerId, event: WorkerEvent) {
        let is_redrawn_soon = self.state.try_update_value(|state| {
            state.workers.on_event(id, event, &mut state.player);
            state.looping || state.working
        });
        // A worker can take many turns between two animation frames, so the drawing is left to the next
        // frame.
        match is_redrawn_soon {
            Some(true) => self.command_workers(),
            Some(false) => self.refresh(),
            None => {}
        }
    }

    async fn load_sandbox(self) {
        let loaded = load::<SandboxModule>("sandbox.js").await;
        self.state.update_value(|state| {
            let waiting = std::mem::take(&mut state.workers.waiting);
            match loaded {
                Ok(sandbox) => {
                    state.workers.sandbox = Some(sandbox);
                    for command in waiting {
                        state.workers.execute(command, self);
                    }
                }
                Err(why) => {
                    for command in waiting {
                        if let WorkerCommand::Spawn { worker, .. } = command {
                            state.player.worker_failed(worker, why);
                        }
                    }
                }
            }
        });
        self.refresh();
    }
}
