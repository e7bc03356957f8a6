//! Plays a world with programs whose workers run elsewhere, as the page does. It reads a command from each
//! line of its input, and writes a line with the state after it. Both are JSON; `tests/programs` drives it.
//!
//! ```sh
//! echo '{"do":"new","language":"python","code":"print(1)"}' |
//!   cargo run --bin program -- one-order
//! ```
#![allow(clippy::print_stdout, reason = "examples print")]

use std::error::Error;
use std::io::stdin;
use std::path::Path;
use std::sync::Arc;

use serde::Deserialize;
use serde_json::{Value, json};
use windtunnel_engine::client::object::Content;
use windtunnel_engine::client::user_program::{Language, Stream};
use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::world::{Input, Topology, WorkerId, World};
use windtunnel_lesson::{Lesson, LessonStep};
use windtunnel_model::ProgramView;
use windtunnel_model::lesson::{TestState, WordsView};
use windtunnel_player::{LessonStart, Player, PlayerCommand, ProgramCommand, SessionSource};
use windtunnel_testing::worlds;

/// The screen time of a tick, in milliseconds.
const TICK_MS: f64 = 100.0;

#[derive(Deserialize)]
#[serde(tag = "do", rename_all = "snake_case")]
enum Command {
    /// Runs code in a new program, in the first region unless another is named.
    New { language: Language, region: Option<String>, code: String },
    /// Runs the next fragment of a program.
    Run { program: String, code: String },
    /// Runs code in the test of the lesson's exercise.
    Test { language: Language, code: String },
    /// Presses Stop.
    Stop { program: String },
    /// Gives programs a file.
    File { name: String, text: String },
    /// Passes on the reply of a worker.
    Reply { worker: WorkerId, json: String },
    /// Says that a worker has broken down.
    Fail { worker: WorkerId, why: String },
    /// Enters a line at the console, such as `fault crash n1`.
    Enter { line: String },
    /// Applies an input.
    Input { input: Input },
    /// Goes to a position.
    Seek { position: u64 },
    /// Goes to a time, in nanoseconds.
    SeekTime { at: Time },
    /// Lets virtual time pass.
    Wait { ms: u64 },
    /// Plays on for at most this many ticks, or until a worker has to reply.
    Tick { count: u32 },
    /// Presses Play.
    Play,
    /// Presses Pause.
    Pause,
    /// Adds what the page shows to the state that is printed.
    Look,
}

fn main() -> Result<(), Box<dyn Error>> {
    let name = std::env::args().nth(1).unwrap_or_else(|| "one-order".to_owned());
    let mut player = open(&name)?;
    player.view_mut().show_wire(false);
    for line in stdin().lines() {
        let command: Command = serde_json::from_str(&line?)?;
        let reports_shown = matches!(command, Command::Look);
        let mut commands = Vec::new();
        if let Command::Tick { count } = command {
            for _ in 0..count {
                let is_active = player.tick(TICK_MS);
                commands = player.take_worker_commands();
                if !is_active || !commands.is_empty() {
                    break;
                }
            }
        } else {
            execute(&mut player, command);
            commands = player.take_worker_commands();
        }
        let shown = reports_shown.then(|| look(&mut player));
        let world = player.world();
        let state = json!({
            "commands": commands,
            "playing": player.runner().is_showing(),
            "now": world.now(),
            "position": world.position(),
            "digest": format!("{:016x}", world.digest()),
            "shown": shown,
        });
        println!("{state}");
    }
    Ok(())
}

/// Opens a test world by its name, a topology in JSON, or the file of a lesson at its first exercise.
fn open(name: &str) -> Result<Player, Box<dyn Error>> {
    if Path::new(name).extension().is_none_or(|ending| ending != "md") {
        let topology = worlds::named(name).map_or_else(|| Topology::from_json(name), Ok)?;
        return Ok(Player::new(World::new(topology)?));
    }
    let lesson = Lesson::parse(name, &std::fs::read_to_string(name)?)?;
    let has_exercise =
        |step: &LessonStep| step.items.iter().any(|item| item.part.exercise().is_some());
    let step = lesson.steps.iter().position(has_exercise).ok_or("the lesson has no exercise")?;
    Ok(Player::open(SessionSource::Lesson(Arc::new(lesson), LessonStart::Step(step)))?)
}

fn execute(player: &mut Player, command: Command) {
    let command = match command {
        Command::New { language, region, code } => {
            let first = || Some(player.world().topology().clusters.first()?.name.clone());
            let region = region.or_else(first).unwrap_or_default();
            PlayerCommand::Program(ProgramCommand::New { language, region, code })
        }
        Command::Run { program, code } => {
            PlayerCommand::Program(ProgramCommand::Run { program, code })
        }
        Command::Test { language, code } => {
            PlayerCommand::Program(ProgramCommand::Test { language, code })
        }
        Command::Stop { program } => PlayerCommand::Program(ProgramCommand::Stop { program }),
        Command::File { name, text } => match &Content::file(&name, text) {
            Content::File(file) => PlayerCommand::AddFile(Arc::clone(file)),
            _ => return,
        },
        Command::Reply { worker, json } => return player.worker_replied(worker, &json),
        Command::Fail { worker, why } => return player.worker_failed(worker, &why),
        Command::Enter { line } => return player.enter(&line),
        Command::Input { input } => PlayerCommand::ApplyInput(input),
        Command::Seek { position } => PlayerCommand::SeekPosition(position),
        Command::SeekTime { at } => PlayerCommand::SeekTime(at),
        Command::Wait { ms } => PlayerCommand::SeekTime(player.world().now() + Span::millis(ms)),
        Command::Play => PlayerCommand::Play,
        Command::Pause => PlayerCommand::Pause,
        Command::Tick { .. } | Command::Look => return,
    };
    player.dispatch(command);
}

/// Returns the caption, the moments, the streams and the programs, as they are shown.
fn look(player: &mut Player) -> Value {
    let model = player.view_model();
    let world = player.world();
    let streams = world.streams().into_iter().map(|stream| {
        json!({
            "name": stream.name,
            "leader": stream.leader().map(|server| world.name(server)),
            "last": stream.best().map(|replica| replica.stream.store().last_seq()),
        })
    });
    json!({
        "caption": model.caption.text(),
        "notice": model.notice,
        "test": model.lesson.as_ref().map(|lesson| test(&lesson.test)),
        "moments": model.playback.events.iter().map(|event| &event.caption).collect::<Vec<_>>(),
        "streams": streams.collect::<Vec<_>>(),
        "programs": model.programs.all.iter().map(program).collect::<Vec<_>>(),
    })
}

fn test(state: &TestState) -> Value {
    let text = |words: &[WordsView]| words.iter().map(|one| one.text.as_str()).collect::<String>();
    match state {
        TestState::None | TestState::Running(_) => json!({}),
        TestState::Failed(why) => json!({ "failed": text(why) }),
        TestState::Passed(why) => json!({ "passed": text(why) }),
    }
}

fn program(program: &ProgramView) -> Value {
    let fragments = program.fragments.iter();
    let fragments =
        fragments.map(|one| json!({ "done": one.is_done, "error": one.error, "hint": one.hint }));
    json!({
        "name": program.name,
        "state": program.state.label(),
        "stdout": program.output.text(Stream::Stdout),
        "stderr": program.output.text(Stream::Stderr),
        "notes": program.output.text(Stream::Note),
        "waits": program.waits,
        "fragments": fragments.collect::<Vec<_>>(),
    })
}
