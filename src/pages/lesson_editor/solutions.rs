//! Runs the solutions of a draft against their tests, with workers of its own for those that are programs.

use std::collections::BTreeMap;
use std::sync::Arc;

use leptos::prelude::*;
use windtunnel_engine::kernel::Meter;
use windtunnel_engine::world::{WorkerCommand, WorkerId, Workers};
use windtunnel_lesson::Lesson;
use windtunnel_lesson::solutions::{Progress, SolutionCheck};
use windtunnel_lesson::third_party::Finding;

use crate::browser::programs::{SandboxModule, Worker, WorkerEvent, load};
use crate::state::slices::{now_ms, pause, work_briefly};

/// Returns the errors of a lesson's solutions. `goes_on` is asked after each turn of the browser; once it
/// returns false, there is no result.
pub(super) async fn run(lesson: Arc<Lesson>, goes_on: impl Fn() -> bool) -> Option<Vec<Finding>> {
    let meter = Meter::default();
    meter.set_clock(|| now_ms() as u64);
    let mut check = SolutionCheck::new(lesson, meter);
    let workers = StoredValue::new_local(Workers::default());
    let mut running = BTreeMap::new();
    let mut errors = None;
    while errors.is_none() && goes_on() {
        let Some((progress, commands)) = workers.try_update_value(|workers| {
            let step = || Some(check.advance(workers)).filter(|it| *it != Progress::Working);
            (work_briefly(step), workers.take_commands())
        }) else {
            break;
        };
        if let Some(Progress::Done(found)) = progress {
            errors = Some(found);
        }
        for command in commands {
            execute(command, &mut running, workers).await;
        }
        pause().await;
    }
    for worker in running.values() {
        worker.terminate();
    }
    workers.dispose();
    errors
}

async fn execute(
    command: WorkerCommand,
    running: &mut BTreeMap<WorkerId, Worker>,
    workers: StoredValue<Workers, LocalStorage>,
) {
    match command {
        WorkerCommand::Spawn { worker: id, language } => {
            let listen = move |event| {
                workers.try_update_value(|workers| match event {
                    WorkerEvent::Progress(_) => {}
                    WorkerEvent::Ready => workers.ready(id),
                    WorkerEvent::Reply(json) => _ = workers.replied(id, &json),
                    WorkerEvent::Error(why) => workers.failed(id, &why),
                });
            };
            match load::<SandboxModule>("sandbox.js").await {
                Ok(sandbox) => _ = running.insert(id, sandbox.start(language.name(), listen)),
                Err(why) => listen(WorkerEvent::Error(why.to_owned())),
            }
        }
        WorkerCommand::Send { worker: id, json } => {
            if let Some(worker) = running.get(&id) {
                worker.send(&json);
            }
        }
        WorkerCommand::Terminate { worker: id } => {
            if let Some(worker) = running.remove(&id) {
                worker.terminate();
            }
        }
    }
}
