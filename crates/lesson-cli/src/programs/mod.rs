//! Writes the calls that lessons and chapters show as programs in every language, with what a real server
//! needs to have for them, and what it must have afterwards. `tests/clients` runs them.

mod coverage;
mod expected;
mod sources;

use std::fs;
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context, Result, anyhow, ensure};
use serde_json::{Map, Value, json};
use windtunnel_console::Session;
use windtunnel_engine::client::Behaviour;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::World;
use windtunnel_lesson::{Lesson, Part, PlayedEntry, check, parse_snippet};
use windtunnel_samples::{self as samples, Code, Language, NOTES, Snippet};

/// The folder of the files that exist only to make calls. All their calls are run.
const TEST_FOLDER: &str = "clients";
/// The simulated time that a command in a `code` block may take, and the time for its effects.
const COMMAND_TIMEOUT: Span = Span::secs(60);
const SETTLING_TIME: Span = Span::millis(100);
/// The time for which a publisher waits for an ack that never comes. Its own would slow the test.
const SHORT_TIMEOUT: Span = Span::millis(300);

/// The programs so far.
#[derive(Default)]
struct Programs {
    /// The distinct calls. Each becomes the program with its index.
    codes: Vec<Code>,
    /// An entry of `snippets.json` for each place that shows a call.
    shown: Vec<Value>,
}

/// Writes the programs of these lessons and chapters into a folder. Fails if one cannot be played, or if a
/// call or a setting is in no program.
pub(crate) fn write(folder: &Path, files: &[String]) -> Result<()> {
    let mut programs = Programs::default();
    for file in files {
        let text = fs::read_to_string(file).with_context(|| format!("cannot read {file}"))?;
        let is_test = Path::new(file).parent().is_some_and(|it| it.ends_with(TEST_FOLDER));
        if text.starts_with("---") {
            programs.add_lesson(file, &super::read_lesson(file)?, is_test)?;
        } else {
            programs.add_chapter(file, &text)?;
        }
    }
    let notes = NOTES
        .iter()
        .map(|note| json!({ "title": note.title(), "seen": note.wrong, "right": note.right }));
    let all = json!({ "snippets": programs.shown, "notes": notes.collect::<Vec<_>>() });
    sources::write(folder, &programs.codes)
        .and_then(|()| fs::write(folder.join("snippets.json"), all.to_string()))
        .with_context(|| format!("cannot write to {}", folder.display()))?;
    coverage::check(&programs.codes, &programs.shown)
}

impl Programs {
    /// Adds the calls that a lesson shows. With `adds_made_calls`, also adds the new ones that it only makes.
    fn add_lesson(
        &mut self,
        file: &str,
        lesson: &Arc<Lesson>,
        adds_made_calls: bool,
    ) -> Result<()> {
        let play = check::play(lesson).map_err(|error| anyhow!("{file}: {error}"))?.play;
        let mut before_command = None;
        for (id, item, PlayedEntry { world, .. }) in play.passed_items() {
            let at = format!("{file}:{}", item.line);
            let at_step_start = play.world_at_start_of(id.step);
            if id.item == 0 {
                before_command = at_step_start;
            }
            match &item.part {
                // A command has only begun, so its effect belongs to the next item.
                Part::Do(_) => continue,
                Part::Code(shown) => {
                    for snippet in shown {
                        self.add_snippet(&at, snippet, world, at_step_start)?;
                    }
                }
                _ => {}
            }
            if adds_made_calls && let Some(before) = before_command {
                self.add_made_call(&at, world, before);
            }
            before_command = Some(world);
        }
        Ok(())
    }

    /// Adds the calls in the `code` blocks of a chapter. A block begins with the world of the figure above
    /// it, and a line finds what the earlier ones have done.
    fn add_chapter(&mut self, file: &str, text: &str) -> Result<()> {
        let mut figure = String::new();
        let mut block: Option<(World, Session)> = None;
        for (n, line) in text.lines().enumerate() {
            let at = format!("{file}:{}", n + 1);
            if line.starts_with("![")
                && let Some((_, path)) = line.rsplit_once("](")
            {
                let path = Path::new(file).with_file_name(path.trim_end_matches(')'));
                figure = path.to_string_lossy().into_owned();
            } else if line == "```code" {
                block = Some((super::read_lesson(&figure)?.initial_world()?, Session::new("cli")));
            } else if line == "```" {
                block = None;
            } else if let Some((world, console)) = &mut block {
                self.add_line(&at, line, world, console).with_context(|| at.clone())?;
            }
        }
        Ok(())
    }

    /// Adds the sample of a line. A test's line can have several commands with ` ; ` between them, among them
    /// `sleep SECONDS`. Its sample is the app that it switches on, or else the call of the last command.
    fn add_line(
        &mut self,
        at: &str,
        line: &str,
        world: &mut World,
        console: &mut Session,
    ) -> Result<()> {
        if !line.contains("nats ") && !line.starts_with("app ") {
            let snippet = parse_snippet(line).map_err(|why| anyhow!(why))?;
            return self.add_snippet(at, &snippet, world, None);
        }
        let before = world.clone();
        let mut before_call = world.clone();
        for command in line.split(" ; ") {
            if let Some(seconds) = command.strip_prefix("sleep ") {
                world.run_until(world.now() + Span::secs(seconds.parse()?));
                continue;
            }
            before_call = world.clone();
            for input in console.submit(command, world)?.inputs {
                world.try_apply_input(&input)?;
            }
            console.run(world, COMMAND_TIMEOUT);
            world.run_until(world.now() + SETTLING_TIME);
        }
        if !self.add_started_app(at, world, &before) && !line.starts_with("app ") {
            ensure!(samples::latest(world).is_some(), "there is no sample for this call");
            self.add_made_call(at, world, &before_call);
        }
        Ok(())
    }

    fn add_snippet(
        &mut self,
        at: &str,
        snippet: &Snippet,
        world: &World,
        before: Option<&World>,
    ) -> Result<()> {
        let code = samples::code(snippet, world, before);
        let code =
            code.with_context(|| format!("{at}: there is nothing to show at this moment"))?;
        let snippet = snippet.located(world).unwrap_or_else(|_| snippet.clone());
        let mut later = world.clone();
        // The message may still be on its way to the stream.
        if matches!(snippet, Snippet::Publish { .. }) {
            later.run_until(world.now() + Span::secs(1));
        }
        self.push(at, json!(snippet), code, [&later, before.unwrap_or(world)], Value::Null);
        Ok(())
    }

    /// Adds the last call that a person has made, if it is a new one.
    fn add_made_call(&mut self, at: &str, world: &World, before: &World) {
        if let Some(call) = samples::latest_call(world)
            && call.record.started >= before.now()
            && !self.codes.contains(&call.code)
        {
            let answer = expected::answer(call.record);
            self.push(at, json!({ "kind": "Call" }), call.code, [world, before], answer);
        }
    }

    /// Adds the program of an app that has been switched on. Returns whether there is one.
    fn add_started_app(&mut self, at: &str, world: &World, before: &World) -> bool {
        for (process, _, client) in world.clients() {
            let was_running = before
                .client(process)
                .and_then(|it| it.app())
                .is_some_and(|it| it.behaviour().is_running());
            let Some(app) = client.app().filter(|it| it.behaviour().is_running() && !was_running)
            else {
                continue;
            };
            let mut behaviour = Behaviour::clone(app.behaviour());
            if let Behaviour::Publisher(publisher) = &mut behaviour
                && client.ops().any(|(_, op)| expected::has_timed_out(op))
            {
                publisher.timeout = Some(SHORT_TIMEOUT);
            }
            let Some(code) = samples::of_behaviour(client.name(), &behaviour) else { continue };
            let answer = expected::answer_of_app(client, app);
            self.push(at, json!({ "kind": "App" }), code, [world, before], answer);
            return true;
        }
        false
    }

    fn push(
        &mut self,
        at: &str,
        mut shows: Value,
        code: Code,
        [world, before]: [&World; 2],
        answer: Value,
    ) {
        let known = self.codes.iter().position(|own| *own == code);
        if let Some(region) = code.region() {
            shows["cluster"] = region.into();
        }
        let calls = Language::ALL.into_iter().filter_map(|language| {
            Some((sources::name(language).to_owned(), code.title_in(language)?.into()))
        });
        let [streams, before] = expected::streams(&code, &shows, [world, before]);
        self.shown.push(json!({
            "at": at,
            "shows": shows,
            "title": code.title(),
            "calls": calls.collect::<Map<_, _>>(),
            "number": known.unwrap_or(self.codes.len()),
            "again": known.is_some(),
            "python": code.program(Language::Python),
            "cli": code.program(Language::Cli),
            "home": &world.topology().clusters[0].name,
            "streams": streams,
            "before": before,
            "answer": answer,
        }));
        if known.is_none() {
            self.codes.push(code);
        }
    }
}
