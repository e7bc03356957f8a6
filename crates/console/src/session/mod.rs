//! A console: the lines typed by a client, the inputs they cause, and their output.
//!
//! A session sends nothing by itself. [`Session::submit`] returns the first inputs of a line; the caller
//! passes them to the world, lets time pass, and after each advance calls [`Session::poll`] for the next
//! inputs of the running commands. They are plain calls of a client, or the changes that Windtunnel's own
//! commands make, so the input log has them like any other input.
//!
//! Output is a pure function of an entry and a world ([`Session::render`]), so it also fits an earlier state
//! of the world. A session belongs to one branch of history: when history branches, [`Session::forget_after`]
//! removes the lines that were typed later (`submit` calls it by itself), and a clone can be kept for the old
//! branch.

use std::collections::BTreeSet;
use std::sync::Arc;

use windtunnel_engine::client::object::{Download, File, ObjectResult};
use windtunnel_engine::client::{Call, CallOutcome, Client, OpId};
use windtunnel_engine::kernel::{Rng, Work};
use windtunnel_engine::world::{ClientSpec, Input, Role, World};

mod commands;
mod context;
mod progress;
mod run;
mod settings;
mod terminal;

pub use commands::command_for;
pub use settings::SessionSettings;
pub(super) use terminal::{EntryLabel, new_file};

use super::complete::{Completion, complete};
use super::contexts::Contexts;

use super::entry::{CommandState, ConsoleEntry, EarlierWork, EntryKind, IssuedOp, Output};
use super::facts::WorldNames;
use super::handlers::{Invocation, Verb};
use super::line::Line;
use super::parse::{Parsed, parse};
use super::portable::in_real_spelling;
use super::usage::{UsageError, help};
use super::{meta_leader, random_values, regions, reports, servers, topology, world_facts};

/// A console of a world.
#[derive(Debug, Clone)]
pub struct Session {
    client: String,
    /// Clones of the session share these, because the player makes a clone for each line.
    entries: Vec<Arc<ConsoleEntry>>,
    files: Vec<Arc<File>>,
    /// The digests of the files that came from the user's disk.
    dropped: BTreeSet<String>,
    /// See [`Self::own_files`].
    own_files: BTreeSet<String>,
    /// The condition of the last `until` line, until the caller takes it.
    awaited: Option<String>,
    /// The work that the line being entered did before its earlier questions. `None` unless a person who can
    /// answer questions is entering a line.
    earlier: Option<EarlierWork>,
    contexts: Contexts,
}

/// The result of a line.
#[derive(Debug, Clone, PartialEq)]
pub struct Submission {
    /// The index of its entry; none for a blank line.
    pub entry: Option<usize>,
    /// The inputs for the world, in order, before time passes.
    pub inputs: Vec<Input>,
}

impl Session {
    /// Creates a console for a client of this name, which runs all lines that do not name another one.
    pub fn new(client: &str) -> Self {
        Self {
            client: client.to_owned(),
            entries: Vec::new(),
            files: Vec::new(),
            dropped: BTreeSet::new(),
            own_files: BTreeSet::new(),
            awaited: None,
            earlier: None,
            contexts: Contexts::default(),
        }
    }

    /// Takes the condition that a line waits for, if any. The caller knows the language of conditions, and
    /// lets time pass.
    pub fn take_wait_condition(&mut self) -> Option<String> {
        self.awaited.take()
    }

    /// Prints why the last line failed.
    pub fn fail(&mut self, why: &str) {
        if let Some(entry) = self.entries.last_mut() {
            Arc::make_mut(entry).kind = EntryKind::failed(why);
        }
    }

    /// Changes the client that runs the lines.
    pub fn set_client(&mut self, client: String) {
        self.client = client;
    }

    /// Returns the client that runs the lines.
    pub fn client(&self) -> &str {
        &self.client
    }

    /// Returns the entries, oldest first.
    pub fn entries(&self) -> &[Arc<ConsoleEntry>] {
        &self.entries
    }

    /// Returns the possible completions of a line.
    pub fn complete(&self, line: &str, world: &World) -> Completion {
        let files = self.files.iter().map(|file| file.name.clone()).collect();
        complete(line, &WorldNames { files, ..world_facts::facts(world) })
    }

    /// Adds a file that lines can name. It replaces one of the same name.
    pub fn add_file(&mut self, file: Arc<File>) {
        self.files.retain(|known| known.name != file.name);
        self.files.push(file);
    }

    /// Adds a file from the user's disk.
    pub fn add_dropped_file(&mut self, file: Arc<File>) {
        self.dropped.insert(file.digest.clone());
        self.note_own_file(&file.name);
        self.add_file(file);
    }

    /// Records that the run has got the content of a file from the user's disk.
    pub fn note_own_file(&mut self, name: &str) {
        self.own_files.insert(name.to_owned());
    }

    /// Returns the names of all files that came from the user's disk, even if they were replaced since.
    /// Scripts, programs and streams can carry their content into any input of the run.
    pub const fn own_files(&self) -> &BTreeSet<String> {
        &self.own_files
    }

    /// Returns whether a file, under any name, came from the user's disk.
    pub fn is_dropped(&self, file: &File) -> bool {
        self.dropped.contains(&file.digest)
    }

    /// Returns the object that a line downloaded, if any.
    pub fn download_of<'a>(&self, entry: &ConsoleEntry, world: &'a World) -> Option<&'a Download> {
        let (_, client) = world_facts::client(world, &entry.client)?;
        entry.ops().iter().rev().find_map(|issued| {
            let record = issued.record(client)?;
            match record.outcome.as_deref()? {
                CallOutcome::Object(Ok(ObjectResult::Downloaded(got))) => Some(&**got),
                _ => None,
            }
        })
    }

    /// Submits a line in this state of the world.
    ///
    /// # Errors
    /// What is wrong with the line. In this case, nothing has changed.
    pub fn submit(&mut self, line: &str, world: &World) -> Result<Submission, UsageError> {
        let client = self.client.clone();
        let kind = match parse(line)? {
            Parsed::Nothing => return Ok(Submission { entry: None, inputs: Vec::new() }),
            Parsed::Help(path) => {
                EntryKind::printed(help(&path).into_iter().map(Line::plain).collect())
            }
            Parsed::Run(invocation) => match invocation.verb {
                Verb::Until => {
                    // The condition is cut from the line, as the parsed arguments have lost their quotes.
                    let condition = line.split_once("until").map_or("", |(_, condition)| condition);
                    self.awaited = Some(condition.trim().to_owned());
                    EntryKind::printed(Vec::new())
                }
                Verb::Context(action) => self.run_context(action, &invocation, world),
                _ => return self.submit_in_context(invocation, line, world),
            },
        };
        Ok(self.push_entry(line, client, kind, Vec::new(), world))
    }

    /// Submits a command whose client and domain depend on the context.
    fn submit_in_context(
        &mut self,
        mut invocation: Invocation,
        line: &str,
        world: &World,
    ) -> Result<Submission, UsageError> {
        let mut notes = self.contexts.apply_to(&mut invocation, &self.client, world);
        let real_line = in_real_spelling(line);
        if real_line != line {
            notes.push(format!("The real CLI needs this spelling: `{real_line}`"));
        }
        if let Some(earlier) = &self.earlier {
            notes.retain(|note| earlier.lines.iter().all(|line| line.text != *note));
        }
        let mut client = self.client.clone();
        let (kind, inputs) = if invocation.verb == Verb::MetaStepDown {
            meta_leader::step_down(invocation, world)
        } else if let Some(done) = topology::run(&invocation, world) {
            done
        } else {
            client = invocation.client.clone().unwrap_or(client);
            // A region gets its console with the first line that sends something there.
            let add_console = regions::missing_console(world, &client).map(Input::AddClient);
            let world_with_console = add_console.as_ref().and_then(|input| {
                let mut world_with_console = world.clone();
                world_with_console.try_apply_input(input).is_ok().then_some(world_with_console)
            });
            let world = world_with_console.as_ref().unwrap_or(world);
            // `client` stays set only for a line that is typed for an app; see `Run::dialect`.
            let at_console = |spec: &ClientSpec| spec.name == client && spec.role == Role::Console;
            if client == self.client || world.topology().clients.iter().any(at_console) {
                invocation.client = None;
            }
            let (kind, input) = self.begin(invocation, &client, line, world)?;
            let add_console = if input.is_some() { add_console } else { None };
            (kind, add_console.into_iter().chain(input).collect())
        };
        Ok(self.push_entry(line, client, kind.with_notes(notes), inputs, world))
    }

    /// Adds a line to the entries.
    fn push_entry(
        &mut self,
        line: &str,
        client: String,
        kind: EntryKind,
        inputs: Vec<Input>,
        world: &World,
    ) -> Submission {
        // A line that only prints something does not change history, so later lines stay.
        if !inputs.is_empty() {
            self.forget_after(world.position());
        }
        self.entries.push(Arc::new(ConsoleEntry::new(line, client, kind, world)));
        Submission { entry: Some(self.entries.len() - 1), inputs }
    }

    /// Submits a line typed by a person: if it is wrong, its error is added to the entries. Returns the
    /// inputs for the world.
    pub fn enter(&mut self, line: &str, world: &World) -> Vec<Input> {
        match self.submit(line, world) {
            Ok(submission) => submission.inputs,
            Err(error) => {
                let mut lines = vec![Line::error(&error)];
                lines.extend(error.hint().map(|hint| Line::hint(hint.to_string())));
                let entry =
                    ConsoleEntry::new(line, self.client.clone(), EntryKind::printed(lines), world);
                self.entries.push(Arc::new(ConsoleEntry {
                    is_python: error == UsageError::Python,
                    ..entry
                }));
                Vec::new()
            }
        }
    }

    /// Shows something done on the page as the line that would do the same, with its output, and returns that
    /// line. Nothing is shown if there is no such line.
    pub fn echo(&mut self, input: &Input, world: &World) -> Option<String> {
        let line = command_for(input, world)?;
        self.forget_after(world.position());
        let called = match input {
            Input::Call { client, call } => self.entry_for_call(client, call, &line, world),
            _ => None,
        };
        let applied = EntryKind::Applied(Output::new(Vec::new(), CommandState::Done));
        let (client, kind) = called.unwrap_or_else(|| (self.client.clone(), applied));
        self.entries.push(Arc::new(ConsoleEntry::new(&line, client, kind, world)));
        Some(line)
    }

    /// Returns the entry that shows a client's call as a command whose first call is the same.
    fn entry_for_call(
        &self,
        client: &str,
        call: &Call,
        line: &str,
        world: &World,
    ) -> Option<(String, EntryKind)> {
        let Ok(Parsed::Run(invocation)) = parse(line) else { return None };
        let (mut kind, _) = self.begin(invocation, client, line, world).ok()?;
        let EntryKind::Handler { ops, is_echo, .. } = &mut kind else { return None };
        let issued = ops.first_mut().filter(|issued| has_same_effect(&issued.call, call))?;
        issued.call = call.clone();
        *is_echo = true;
        Some((client.to_owned(), kind))
    }

    /// Starts a command.
    fn begin(
        &self,
        mut invocation: Invocation,
        client: &str,
        line: &str,
        world: &World,
    ) -> Result<(EntryKind, Option<Input>), UsageError> {
        let Some((process, console)) = world_facts::client(world, client) else {
            let clients = world.clients().map(|(.., one)| one.name().to_string()).collect();
            let name = client.to_owned();
            return Err(if world.programs().any(|(process, ..)| world.name(process) == client) {
                UsageError::Program { name, clients }
            } else {
                UsageError::NoClient { name, clients }
            });
        };
        if let Some(kind) = server_report(&invocation, console, world) {
            return Ok((kind, None));
        }
        if let Some(lines) = world_facts::disconnected(world, process, console) {
            return Ok((EntryKind::printed(lines), None));
        }
        // The same line at the same moment gets the same IDs in every replay.
        let mut rng = Rng::new(world.position() ^ world.now().nanos()).fork(line);
        random_values::draw(&mut invocation, &mut rng);
        // Making the text is work even if the message is then refused, and never sent.
        world.meter().add(Work { events: 0, bytes: invocation.random_bytes() });
        world_facts::add_client_state(world, console, &mut invocation);
        let path = if invocation.verb == Verb::ObjectPut { invocation.arg(1) } else { None };
        let file = path.or_else(|| invocation.text("config")).and_then(|path| self.file(path));
        invocation.file = file.cloned();
        if let Some(earlier) = &self.earlier {
            invocation.circumstances.has_terminal = true;
            invocation.circumstances.is_confirmed = earlier.is_confirmed;
        }
        let (mut ops, call) = match self.first_call(&invocation, process, console, world) {
            Ok(found) => found,
            Err(output) => return Ok((EntryKind::Fixed(*output), None)),
        };
        let input = Input::Call { client: client.to_owned(), call: call.clone() };
        if let Err(why) = world.check(&input) {
            return Ok((EntryKind::failed(why), None));
        }
        let queued_before = 0;
        let op = self.next_op(client, console.next_op(), queued_before, world.position());
        ops.push(IssuedOp { position: world.position(), op, call, ended: None });
        Ok((EntryKind::started(invocation, ops), Some(input)))
    }

    /// Interrupts the latest running line, like Ctrl+C. Returns the inputs for that; a command that only
    /// waits for time to pass needs none.
    pub fn interrupt(&mut self, world: &World) -> Vec<Input> {
        for index in (0..self.entries.len()).rev() {
            let entry = &self.entries[index];
            let EntryKind::Handler { ops, finished: None, .. } = &entry.kind else { continue };
            let Some((_, client)) = world_facts::client(world, &entry.client) else { continue };
            let open = ops.iter().filter(|issued| {
                let record = issued.record(client);
                record.is_some_and(|record| record.outcome.is_none())
            });
            let cancel = |issued: &IssuedOp| Input::Call {
                client: entry.client.clone(),
                call: Call::Cancel { op: issued.op },
            };
            let inputs: Vec<Input> = open.map(cancel).collect();
            if !inputs.is_empty() {
                return inputs;
            }
            if let Some(output) = self.output_if_interrupted(entry, world)
                && let ConsoleEntry {
                    kind: EntryKind::Handler { finished, .. }, noticed_end, ..
                } = Arc::make_mut(&mut self.entries[index])
            {
                *finished = Some((world.position(), output));
                *noticed_end = Some(world.now());
                return Vec::new();
            }
        }
        Vec::new()
    }

    /// Removes the lines typed at this position or later, because history branches here.
    pub fn forget_after(&mut self, position: u64) {
        self.entries.retain(|entry| match &entry.kind {
            EntryKind::Fixed(_) => entry.position <= position,
            EntryKind::Applied(_) | EntryKind::Handler { .. } => entry.position < position,
        });
        for entry in &mut self.entries {
            // An entry that has ended by then stays as it is, and so stays shared.
            if entry.has_ended_by(position) {
                continue;
            }
            if let EntryKind::Handler { ops, finished, .. } = &mut Arc::make_mut(entry).kind {
                ops.retain(|issued| issued.position < position);
                *finished = None;
            }
        }
    }

    /// Returns the ID of a client's next operation if `ahead` others are issued first. A paused client has
    /// not started the operations it was given; they count, too.
    fn next_op(&self, client: &str, next: OpId, ahead: u64, position: u64) -> OpId {
        let handlers = self.entries.iter().filter(|entry| entry.client == client);
        let waiting = handlers
            .flat_map(|entry| entry.ops())
            .filter(|issued| issued.position < position && issued.op >= next)
            .count() as u64;
        OpId(next.0 + waiting + ahead)
    }
}

/// Returns whether two calls have the same effect. The page's buttons retry more often than the CLI.
fn has_same_effect(one: &Call, other: &Call) -> bool {
    match (one, other) {
        (
            Call::JsPublish { message, count, .. },
            Call::JsPublish { message: its_message, count: its_count, .. },
        ) => message == its_message && count == its_count,
        _ => one == other,
    }
}

/// Runs a `nats server` command that reads the simulation itself; returns `None` for other commands.
fn server_report(invocation: &Invocation, console: &Client, world: &World) -> Option<EntryKind> {
    Some(match invocation.verb {
        Verb::ServerLs => {
            EntryKind::Fixed(Output::new(servers::ls(invocation, world), CommandState::Done))
        }
        Verb::ReportJetStream => EntryKind::printed(reports::jetstream(invocation, world)),
        Verb::ReportConnections => EntryKind::printed(reports::connections(invocation, world)),
        Verb::ServerInfo => {
            let own = console.connection().connected_to().map_or("", |server| world.name(server));
            EntryKind::printed(servers::info(invocation.arg(0).unwrap_or(own), world))
        }
        _ => return None,
    })
}
