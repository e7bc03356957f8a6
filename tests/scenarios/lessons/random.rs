//! A learner with random actions while a task or a question is open: publishes, breaks, removes, types,
//! selects, steps back, waits.

use windtunnel_engine::kernel::Rng;
use windtunnel_engine::world::faults::{CRASH, PAUSE, STOP};
use windtunnel_engine::world::{ClusterId, Input};
use windtunnel_player::{LessonCommand, PlayerCommand};
use windtunnel_view::Entity;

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
    let pick = |rng: &mut Rng, names: Vec<String>| {
        let count = names.len() as u64;
        (count > 0).then(|| names[rng.below(count) as usize].clone())
    };
    let apps: Vec<_> = world.clients().map(|(id, ..)| id).collect();
    let app = (!apps.is_empty()).then(|| apps[rng.below(apps.len() as u64) as usize]);
    let servers = world.servers().map(|(id, ..)| world.name(id).to_owned()).collect();
    let server = pick(rng, servers).unwrap_or_default();
    let streams: Vec<_> = world.streams().iter().map(|s| (s.cluster, s.name.clone())).collect();
    let stream =
        (!streams.is_empty()).then(|| streams[rng.below(streams.len() as u64) as usize].clone());
    let process = match (rng.below(2), app) {
        (0, Some(app)) => world.name(app).to_owned(),
        _ => server,
    };
    let command = match rng.below(18) {
        0..=3 => match app {
            Some(app) => PlayerCommand::Publish(app),
            None => PlayerCommand::HopBack,
        },
        4 => PlayerCommand::ApplyInput(CRASH.set(process, i64::from(rng.below(4) == 0))),
        5 => PlayerCommand::ApplyInput(STOP.at(process)),
        6 | 7 => PlayerCommand::ApplyInput(Input::Restart { process }),
        8 => PlayerCommand::ApplyInput(PAUSE.at(process)),
        9 => match app {
            Some(app) => PlayerCommand::ApplyInput(Input::RemoveClient {
                client: world.name(app).to_owned(),
            }),
            None => PlayerCommand::Toggle,
        },
        10 => PlayerCommand::HopBack,
        11 => PlayerCommand::HopForward,
        12 => PlayerCommand::Toggle,
        13 => PlayerCommand::RunToIdle,
        14 => PlayerCommand::Undo,
        15 => {
            let (cluster, name) = stream.unwrap_or_else(|| (ClusterId(0), "NONE".into()));
            PlayerCommand::Select(Some(Entity::Message { cluster, stream: name, seq: 1 }))
        }
        16 => {
            let commands = [
                LessonCommand::Back,
                LessonCommand::GoTo(0),
                LessonCommand::Again,
                LessonCommand::Return,
            ];
            PlayerCommand::Lesson(commands[rng.below(commands.len() as u64) as usize])
        }
        _ => {
            let line = LINES[rng.below(LINES.len() as u64) as usize];
            let name = stream.map_or_else(|| "NONE".to_owned(), |(_, name)| name.to_string());
            let app = app.map_or_else(|| "cli".to_owned(), |app| world.name(app).to_owned());
            let subject = subject_of(&name);
            let line = line.replace("{stream}", &name).replace("{app}", &app);
            return learner.type_line(&line.replace("{subject}", &subject));
        }
    };
    learner.dispatch(command);
}

/// Returns a subject of a lesson's stream with this name.
fn subject_of(stream: &str) -> String {
    match stream {
        "TASKS" => "tasks.extra".to_owned(),
        _ => "orders.extra".to_owned(),
    }
}
