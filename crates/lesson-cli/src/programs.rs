//! Writes the calls that lessons show as programs in every language, with all that a real server needs to
//! have for them. `tests/clients` runs them.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context, Result, anyhow, ensure};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};
use windtunnel_engine::nats::Headers;
use windtunnel_engine::world::World;
use windtunnel_lesson::{Lesson, Part, PlayedEntry, check};
use windtunnel_samples::{self as samples, Code, Language, NOTES};

/// The address to which a shown program connects.
const URL: &str = "\"nats://localhost:4222\"";

/// The programs so far.
#[derive(Default)]
struct Programs {
    /// The distinct calls. Each becomes the program with its index.
    codes: Vec<Code>,
    /// An entry of `snippets.json` for each place that shows a call.
    shown: Vec<Value>,
}

/// Writes the programs of these lessons into a folder, and those for the calls that the last one makes.
/// Fails if a lesson cannot be played, or if there is a call that no lesson shows.
pub(crate) fn write(folder: &Path, files: &[String]) -> Result<()> {
    let mut programs = Programs::default();
    for (n, file) in files.iter().enumerate() {
        let is_last = n + 1 == files.len();
        programs.add(file, &super::read_lesson(file)?, is_last)?;
    }
    let is_shown = |title: &&str| programs.codes.iter().any(|code| code.title() == *title);
    let missing: Vec<&str> = samples::titles().filter(|title| !is_shown(title)).collect();
    ensure!(missing.is_empty(), "no lesson shows these calls: {}", missing.join("; "));
    programs.write(folder).with_context(|| format!("cannot write to {}", folder.display()))
}

impl Programs {
    /// Adds the calls that a lesson shows. With `adds_made_calls`, also adds the new ones that it only makes.
    fn add(&mut self, file: &str, lesson: &Arc<Lesson>, adds_made_calls: bool) -> Result<()> {
        let play = check::play(lesson).map_err(|error| anyhow!("{file}: {error}"))?.play;
        let mut before_command = None;
        for (id, item, PlayedEntry { world, .. }) in play.passed_items() {
            let location = format!("{file}:{}", item.line);
            let at_step_start = play.world_at_start_of(id.step);
            if id.item == 0 {
                before_command = at_step_start;
            }
            match &item.part {
                // A command has only begun, so its effect belongs to the next item.
                Part::Do(_) => continue,
                Part::Code(shown) => {
                    for sample in shown {
                        let code = samples::code(sample, world, at_step_start);
                        self.push(&location, json!(sample), code, world, at_step_start);
                    }
                }
                _ => {}
            }
            if adds_made_calls
                && let Some(code) = samples::latest(world)
                && !self.codes.contains(&code)
            {
                let shows = json!({ "kind": "Call" });
                self.push(&location, shows, Some(code), world, before_command);
            }
            before_command = Some(world);
        }
        Ok(())
    }

    fn push(
        &mut self,
        at: &str,
        shows: Value,
        code: Option<Code>,
        world: &World,
        before: Option<&World>,
    ) {
        let known = code.as_ref().and_then(|code| self.codes.iter().position(|own| own == code));
        self.shown.push(json!({
            "at": at,
            "shows": shows,
            "title": code.as_ref().map(Code::title),
            "number": known.unwrap_or(self.codes.len()),
            "again": known.is_some(),
            "python": code.as_ref().map(|code| code.program(Language::Python)),
            "home": &world.topology().clusters[0].name,
            "streams": streams(world),
            "before": before.map(streams),
        }));
        if known.is_none() {
            self.codes.extend(code);
        }
    }

    fn write(&self, folder: &Path) -> std::io::Result<()> {
        let notes = NOTES
            .iter()
            .map(|note| json!({ "title": note.title(), "seen": note.wrong, "right": note.right }));
        let all = json!({ "snippets": self.shown, "notes": notes.collect::<Vec<_>>() });
        // Programs of an earlier run would be compiled, too.
        for old in ["go", "node"].map(|name| folder.join(name)) {
            if old.exists() {
                fs::remove_dir_all(&old)?;
            }
            fs::create_dir_all(&old)?;
        }
        fs::write(folder.join("snippets.json"), all.to_string())?;
        let mut modules = String::new();
        let mut arms = String::new();
        for (n, code) in self.codes.iter().enumerate() {
            let go = folder.join(format!("go/p{n}"));
            fs::create_dir_all(&go)?;
            // A package of another name is compiled, but not linked.
            let program = code.program(Language::Go).replace("package main", "package shown");
            fs::write(go.join("main.go"), program)?;
            let node = code.program(Language::JavaScript).replace(URL, "process.env.NATS_URL");
            fs::write(folder.join(format!("node/p{n}.mjs")), node)?;
            let rust = code.program(Language::Rust).replace(URL, "crate::url()");
            let rust = rust.replace("#[tokio::main]\nasync fn", "pub async fn");
            modules.push_str(&format!("mod p{n} {{\n{rust}}}\n"));
            arms.push_str(&format!("        {n} => Box::pin(p{n}::main()).await,\n"));
        }
        let run = format!(
            "pub async fn run(program: usize) -> Result<(), async_nats::Error> {{\n    match program \
             {{\n{arms}        _ => Err(\"no such program\".into()),\n    }}\n}}\n"
        );
        write_if_changed(&folder.join("rust.rs"), &(modules + &run))
    }
}

/// Writes a file if it has changed, so that it is not compiled again.
fn write_if_changed(path: &Path, text: &str) -> std::io::Result<()> {
    let is_same = fs::read_to_string(path).is_ok_and(|old| old == text);
    if is_same { Ok(()) } else { fs::write(path, text) }
}

/// Returns the streams of a world with their messages and consumers, as JSON.
fn streams(world: &World) -> Vec<Value> {
    let config_of = |text: Option<String>| {
        let value: Value = serde_json::from_str(&text.unwrap_or_default()).unwrap_or_default();
        value.get("config").cloned().unwrap_or_default()
    };
    let views = world.streams();
    let described = views.iter().map(|view| {
        let consumers = world.consumers_of(view.cluster, view.name);
        let configs = consumers.iter().map(|consumer| {
            config_of(world.consumer_info_json(view.cluster, view.name, consumer.name))
        });
        let messages: Vec<Value> = view
            .best()
            .into_iter()
            .flat_map(|best| best.stream.store().iter_from(0))
            .map(|message| {
                let headers = message.headers.iter().flat_map(Headers::iter);
                json!({
                    "seq": message.seq,
                    "subject": &*message.subject,
                    "headers": headers.collect::<Vec<_>>(),
                    "data": STANDARD.encode(&message.payload),
                })
            })
            .collect();
        json!({
            "cluster": &world.topology().clusters[view.cluster].name,
            "config": config_of(world.stream_info_json(view.cluster, view.name)),
            "consumers": configs.collect::<Vec<_>>(),
            "messages": messages,
        })
    });
    described.collect()
}
