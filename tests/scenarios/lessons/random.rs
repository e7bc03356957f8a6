//! A learner with random actions while a task or a question is open: publishes, breaks, removes, types,
//! selects, steps back, waits.

use windtunnel_engine::kernel::Rng;
use windtunnel_engine::world::faults::{CRASH, PAUSE, STOP};
use windtunnel_engine::world::{ClusterId, Input};
use windtunnel_player::{LessonCommand, PlayerCommand};
use windtunnel_query::Entity;

use super::Learner;

/// Console lines, with placeholders for names of the world: `{app}`, `{stream}`, `{subject}`.
const LINES: &[&str] = &[
    "nats stream ls",
    "nats stream info {stream}",
    "nats stream rm {stream} -f",
    "nats stream purge {stream} -f",
    "nats stream edit {stream} --max-msgs 3 -f",
    "nats consumer ls {stream}",
    "nats pub {subject} extra",
    "{app}> nats pub {subject} extra",
    "nats sub {subject} --count 1",
    "nats kv ls",
    "nats server report jetstream",
    "nats stream add EXTRA --subjects extra.* --defaults",
    "fault heal all",
    "help",
    "nats bogus",
];

/// Performs a random action.
pub(crate) fn act_randomly(learner: &mut Learner, rng: &mut Rng) {
    let world = learner.player.world();
    let Some(app) = pick(rng, world.clients().map(|(id, ..)| id)) else { return };
    let server = pick(rng, world.servers().map(|(id, ..)| id)).unwrap();
    let streams = world.streams().into_iter().map(|it| (it.cluster, it.name.clone()));
    let (cluster, stream) = pick(rng, streams).unwrap_or((ClusterId(0), "NONE".into()));
    let process = world.name(if rng.below(2) == 0 { app } else { server }).to_owned();
    let command = match rng.below(18) {
        0..=3 => PlayerCommand::Publish(app),
        4 => PlayerCommand::ApplyInput(CRASH.set(process, i64::from(rng.below(4) == 0))),
        5 => PlayerCommand::ApplyInput(STOP.at(process)),
        6 | 7 => PlayerCommand::ApplyInput(Input::Restart { process }),
        8 => PlayerCommand::ApplyInput(PAUSE.at(process)),
        9 => PlayerCommand::ApplyInput(Input::RemoveClient { client: world.name(app).to_owned() }),
        10 => PlayerCommand::HopBack,
        11 => PlayerCommand::HopForward,
        12 => PlayerCommand::Toggle,
        13 => PlayerCommand::RunToIdle,
        14 => {
            learner.dispatch(PlayerCommand::Undo);
            pick(rng, [PlayerCommand::Redo, PlayerCommand::Pause]).unwrap()
        }
        15 => PlayerCommand::Select(Some(Entity::Message { cluster, stream, seq: 1 })),
        16 => {
            use LessonCommand::{Again, Back, GoTo, Return};
            PlayerCommand::Lesson(pick(rng, [Back, GoTo(0), Again, Return]).unwrap())
        }
        _ => {
            let subject = if &*stream == "TASKS" { "tasks.extra" } else { "orders.extra" };
            let line = pick(rng, LINES).unwrap().replace("{subject}", subject);
            let line = line.replace("{stream}", &stream).replace("{app}", world.name(app));
            return learner.type_line(&line);
        }
    };
    learner.dispatch(command);
}

fn pick<T>(rng: &mut Rng, choices: impl IntoIterator<Item = T>) -> Option<T> {
    let mut choices = Vec::from_iter(choices);
    (!choices.is_empty()).then(|| choices.swap_remove(rng.below(choices.len() as u64) as usize))
}
