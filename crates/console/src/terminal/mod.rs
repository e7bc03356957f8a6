//! The console as a person uses it: pasted blocks run in order, and commands ask for what they lack.
//!
//! A [`Session`] runs single, complete lines, like the CLI in a script. Lessons, forms and buttons use it.
//! A [`Terminal`] feeds a session. It sends nothing by itself either: the caller calls [`Terminal::poll`]
//! when time has passed, and [`Terminal::start_next`] when the terminal is ready. A caller that polls only at
//! the times of [`Terminal::wakes_at`] starts the lines of a block at the same simulated times in every run.

mod adapt;
mod block;
mod failures;
mod programs;
mod script;
mod shell_hints;
mod windows;

use std::collections::VecDeque;
use std::mem;
use std::sync::Arc;

use windtunnel_engine::client::object::File;
use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::world::{Input, World};
use windtunnel_samples::shell;

use super::entry::{CommandState, EarlierWork};
use super::growth::are_servers_ready;
use super::line::{Line, LineKind};
use super::parse::{Parsed, parse};
use super::question::{Purpose, Question, base_name, is_yes};
use super::session::{EntryLabel, Session, new_file};
use block::Command;
use failures::Failures;
use programs::{Plan, is_filter, plan, print};

/// The longest wait for servers, which restart one at a time.
const MAX_WAIT_FOR_SERVERS: Span = Span::secs(120);
/// The time between two checks whether a command of a block has ended. It also lets the effects of a command
/// that waits for no answer spread before the next one starts, as the start of a real CLI does.
const CHECK_INTERVAL: Span = Span::millis(20);

/// The commands that a person has typed and that have not ended.
#[derive(Debug, Clone, Default)]
pub struct Terminal {
    current: Option<(Command, Phase)>,
    waiting: VecDeque<Command>,
    /// True if the last command that ran has failed.
    has_failed: bool,
    failures: Failures,
    /// True if the last command that started runs in the background.
    is_detached: bool,
    /// The work of the current command before it asked.
    earlier: EarlierWork,
    /// The number of the session's entries when the current command began to ask.
    entries_when_asked: usize,
    /// The world's position when the current command began to ask.
    position_when_asked: u64,
    /// The time up to which the next command waits for servers that the current one starts or restarts.
    awaits_servers_until: Option<Time>,
    /// The time of the next check whether the current command has ended; `None` if no time has to pass first.
    check_at: Option<Time>,
}

/// The progress of the current command.
#[derive(Debug, Clone)]
enum Phase {
    /// The command is the session's entry with this position and text.
    Running(u64, String),
    /// It waits for the answer to the first of these.
    Asking(VecDeque<Question>),
    /// It can run again. Its entry shows this last answer.
    Answered(String),
}

impl Terminal {
    /// Returns the question that waits for an answer.
    pub fn question(&self) -> Option<&Question> {
        match &self.current {
            Some((_, Phase::Asking(questions))) => questions.front(),
            _ => None,
        }
    }

    /// Returns the open question, unless the world is at an earlier moment or other lines have run since.
    pub fn latest_question(&self, session: &Session, world: &World) -> Option<&Question> {
        let question = self.question()?;
        if world.position() < self.position_when_asked {
            return None;
        }
        let is_latest =
            session.entries().iter().skip(self.entries_when_asked).all(|entry| entry.is_answer);
        is_latest.then_some(question)
    }

    /// Returns the number of commands that have not started.
    pub fn waiting(&self) -> usize {
        self.waiting.len()
    }

    /// Returns the commands that have yet to run, including one that has stopped to ask.
    pub fn commands_to_run(&self) -> impl Iterator<Item = &str> {
        let asking = match &self.current {
            Some((command, Phase::Asking(_) | Phase::Answered(_))) => Some(command),
            Some((_, Phase::Running(..))) | None => None,
        };
        asking.into_iter().chain(&self.waiting).map(|command| command.text.as_str())
    }

    /// Returns whether a command can start.
    pub fn is_ready(&self) -> bool {
        match &self.current {
            None => !self.waiting.is_empty(),
            Some((_, phase)) => matches!(phase, Phase::Answered(_)),
        }
    }

    /// Returns whether the next command waits for servers that start. The caller must let time pass.
    pub fn awaits_servers(&self, world: &World) -> bool {
        self.current.is_some()
            && !self.waiting.is_empty()
            && self.awaits_servers_until.is_some_and(|until| world.now() < until)
    }

    /// Returns whether the next command starts at the same moment as the last, which ended with `&`. A wait
    /// does not: it begins with the next check, like a command that follows one in the foreground.
    pub fn starts_at_once(&self) -> bool {
        self.is_detached && self.is_ready() && !self.waiting.front().is_some_and(is_wait)
    }

    /// Returns the time up to which the rest of a block waits. The caller lets time pass until then, and
    /// calls [`Self::check`].
    pub const fn wakes_at(&self) -> Option<Time> {
        self.check_at
    }

    /// Makes the rest of a block wait until a time, for `sleep`.
    pub fn sleep_until(&mut self, at: Time) {
        if !self.waiting.is_empty() {
            self.check_at = Some(at);
        }
    }

    /// Returns whether the current command no longer holds its block. If it still does, the block waits for
    /// the next check. Unlike [`Self::poll`], this may look at a world that the user has not seen yet.
    pub fn check(&mut self, session: &Session, world: &World) -> bool {
        let entry = self.running_entry(session).map(|index| &session.entries()[index]);
        if entry.is_some_and(|entry| self.holds_block(session.render(entry, world).state, world)) {
            self.check_at = Some(world.now() + CHECK_INTERVAL);
            return false;
        }
        true
    }

    /// Drops the block if the user has undone its current command, or gone to a branch without it.
    pub fn forget_undone(&mut self, session: &mut Session, world: &World) {
        let is_running = matches!(self.current, Some((_, Phase::Running(..))));
        if is_running && self.running_entry(session).is_none() {
            self.cancel(session, world);
            *self = Self::default();
        }
    }

    /// Returns the index of the session's entry for the command that runs.
    fn running_entry(&self, session: &Session) -> Option<usize> {
        let Some((_, Phase::Running(position, text))) = &self.current else { return None };
        session.entries().iter().rposition(|it| it.position == *position && it.line == *text)
    }

    /// Returns whether the next command has to wait while the current one has this state.
    fn holds_block(&self, state: CommandState, world: &World) -> bool {
        match state {
            CommandState::NotYet | CommandState::Running => true,
            CommandState::Done => self.awaits_servers(world) && !is_healthy(world),
            CommandState::Failed | CommandState::Listening => false,
        }
    }

    /// Takes a typed or pasted text: the answer to the open question, or commands. A command in place of an
    /// answer cancels the one that asks. Returns true if the text was commands.
    pub fn type_text(&mut self, text: &str, session: &mut Session, world: &World) -> bool {
        let commands = block::split(text);
        if self.question().is_some() {
            if !commands.first().is_some_and(is_clearly_a_command) {
                self.answer(text, session, world);
                return false;
            }
            self.cancel(session, world);
        }
        // New commands queue up only behind the rest of a pasted block. That block is dropped if the user has
        // gone back to before its current command.
        let is_ahead =
            matches!(self.current, Some((_, Phase::Running(at, _))) if at > world.position());
        if self.waiting.is_empty() || is_ahead {
            self.current = None;
            self.waiting.clear();
            self.failures = Failures::default();
            self.check_at = None;
        }
        self.waiting.extend(commands);
        true
    }

    /// Takes a file that the person gives to the console. If a question asks for a file of this name, this
    /// file answers it.
    pub fn give_file(&mut self, file: &File, session: &mut Session, world: &World) {
        let question = self.question().filter(|it| it.wanted_file() == Some(&file.name));
        let answer = question.map(|question| format!("{}: {}", question.text, file.name));
        session.add_file(Arc::new(file.clone()));
        match (answer, &mut self.current) {
            (Some(answer), Some((_, phase))) => *phase = Phase::Answered(answer),
            _ => {
                let name = shell::quote(&file.name);
                let example = match name.rsplit('.').next() {
                    Some("json") => format!("nats stream add NAME --config {name}"),
                    Some("sh") => format!("sh {name}"),
                    _ => format!("nats object put BUCKET {name}"),
                };
                let hint = format!(
                    "{} is now available in the console. Use it like this: `{example}`",
                    file.name
                );
                session.print(EntryLabel::Nothing, vec![Line::hint(hint)], world);
            }
        }
    }

    /// Drops the command that asks and those that wait, like Ctrl+C. Returns true if one was asking.
    pub fn cancel(&mut self, session: &mut Session, world: &World) -> bool {
        let asked = self.question().map(|question| EntryLabel::Answer(question.text.clone()));
        let was_asking = asked.is_some();
        let text = match self.waiting.len() {
            0 if !was_asking => return false,
            0 => "Cancelled.".to_owned(),
            1 => "Cancelled. One more command was not run.".to_owned(),
            more => format!("Cancelled. {more} more commands were not run."),
        };
        session.print(asked.unwrap_or(EntryLabel::Nothing), vec![Line::hint(text)], world);
        *self = Self::default();
        was_asking
    }

    /// Notices that the current command has ended, listens or asks.
    pub fn poll(&mut self, session: &mut Session, world: &World) {
        self.forget_undone(session, world);
        let Some(index) = self.running_entry(session) else { return self.check_at = None };
        let entries = session.entries();
        let output = session.render(&entries[index], world);
        if self.holds_block(output.state, world) {
            return;
        }
        self.check_at = None;
        let Some((command, phase)) = &mut self.current else { return };
        match output.state {
            CommandState::Failed if !output.questions.is_empty() => {
                self.earlier.ops.extend_from_slice(entries[index].ops());
                self.earlier.lines.extend(output.lines);
                self.entries_when_asked = entries.len();
                self.position_when_asked = world.position();
                return *phase = Phase::Asking(output.questions.into());
            }
            CommandState::NotYet | CommandState::Running | CommandState::Failed => {}
            CommandState::Done => match &command.output {
                Some(target) => session.redirect(index, &target.path, target.appends, world),
                None => session.keep_download(index, world),
            },
            CommandState::Listening => {
                let hints = [
                    (!self.waiting.is_empty()).then_some(
                        "It keeps listening while the next commands run. Ctrl+C stops it.",
                    ),
                    command.output.as_ref().map(
                        |_| "The command runs until it is stopped, so its output is shown here.",
                    ),
                ];
                let hints: Vec<Line> = hints.into_iter().flatten().map(Line::hint).collect();
                if !hints.is_empty() {
                    session.print(EntryLabel::Nothing, hints, world);
                }
            }
        }
        self.has_failed = output.state == CommandState::Failed;
        if self.has_failed {
            self.failures.note(command, &self.waiting);
        }
        self.current = None;
        self.report_failures(session, world);
    }

    /// Names the failed commands, if the block has ended.
    fn report_failures(&mut self, session: &mut Session, world: &World) {
        if self.current.is_none()
            && self.waiting.is_empty()
            && let Some(lines) = mem::take(&mut self.failures).into_lines()
        {
            session.print(EntryLabel::Nothing, lines, world);
        }
    }

    /// Starts the next command, if it is ready. Returns the inputs for the world.
    pub fn start_next(&mut self, session: &mut Session, world: &World) -> Vec<Input> {
        if !self.is_ready() {
            return Vec::new();
        }
        let inputs = self.start_command(session, world);
        self.report_failures(session, world);
        if self.waiting.is_empty() {
            self.check_at = None;
        } else if !inputs.is_empty() {
            self.check_at = Some(world.now() + CHECK_INTERVAL);
        }
        inputs
    }

    fn start_command(&mut self, session: &mut Session, world: &World) -> Vec<Input> {
        self.is_detached = false;
        let (command, label) = match self.current.take() {
            Some((command, Phase::Answered(answer))) => (command, EntryLabel::Answer(answer)),
            _ => {
                let Some(command) = self.waiting.pop_front() else { return Vec::new() };
                let label = EntryLabel::Command(command.text.clone());
                self.earlier = EarlierWork::default();
                // `&&` after a failure, or `||` after a success.
                let is_skipped = command.needs_success == Some(self.has_failed);
                if is_skipped {
                    let result = if self.has_failed { "failed" } else { "succeeded" };
                    let hint =
                        Line::hint(format!("Not run because the previous command {result}."));
                    session.print(label, vec![hint], world);
                    return Vec::new();
                }
                (command, label)
            }
        };
        self.has_failed = false;
        match plan(&command, session) {
            Plan::Enter(line, notes) => {
                let is_first = matches!(label, EntryLabel::Command(_));
                // No one would notice a question from the background.
                let earlier = (!command.in_background).then(|| self.earlier.clone());
                let inputs = session.enter_as(label, &line, earlier, world);
                self.is_detached = command.in_background;
                let grows = inputs.iter().any(|input| matches!(input, Input::Grow(_)));
                // In a damaged world, the servers may never be ready.
                self.awaits_servers_until =
                    (grows && is_healthy(world)).then(|| world.now() + MAX_WAIT_FOR_SERVERS);
                let entry = if command.in_background { None } else { session.entries().last() };
                self.current =
                    entry.map(|it| (command, Phase::Running(it.position, it.line.clone())));
                if is_first && !notes.is_empty() {
                    session.print(EntryLabel::Nothing, notes, world);
                }
                return inputs;
            }
            Plan::Output(output) => match &command.output {
                Some(target) => {
                    session.print(label, Vec::new(), world);
                    let content = output.bytes.clone().unwrap_or_default();
                    let index = session.entries().len() - 1;
                    session.write(index, &target.path, target.appends, &content);
                }
                None => session.print(label, print(&output), world),
            },
            Plan::Print(lines) => {
                self.has_failed = lines.iter().any(|line| line.kind == LineKind::Error);
                if self.has_failed {
                    self.failures.note(&command, &self.waiting);
                }
                session.print(label, lines, world);
            }
            Plan::Script(text) => match script::missing_regions(&text, world) {
                Some(lines) => {
                    self.has_failed = true;
                    self.failures.note(&command, &self.waiting);
                    session.print(label, lines, world);
                }
                None => {
                    session.print(label, Vec::new(), world);
                    for command in script::commands(&text).into_iter().rev() {
                        self.waiting.push_front(command);
                    }
                }
            },
            Plan::Missing(path) => {
                session.print(label, Vec::new(), world);
                self.entries_when_asked = session.entries().len();
                self.position_when_asked = world.position();
                self.current = Some((command, Phase::Asking([Question::file(&path)].into())));
            }
        }
        Vec::new()
    }

    /// Adds an answer to the command's line. After a wrong one, the question stays.
    fn answer(&mut self, typed: &str, session: &mut Session, world: &World) {
        let Some((command, phase)) = &mut self.current else { return };
        let Phase::Asking(questions) = phase else { return };
        let asking_program = command.programs.iter_mut().rfind(|program| !is_filter(program));
        let (Some(question), Some(line)) = (questions.front(), asking_program) else { return };
        let show = |answer: &str| format!("{}: {answer}", question.text);
        let mut reject =
            |why| session.print(EntryLabel::Answer(show(typed.trim())), vec![why], world);
        let answer = match question.read(typed) {
            Ok(answer) => answer,
            Err(why) => return reject(Line::hint(why)),
        };
        let words = match &question.purpose {
            Purpose::Argument => shell::quote(&answer),
            Purpose::Flag(_) if answer.is_empty() => String::new(),
            Purpose::Flag(flag) => format!("--{flag}={}", shell::quote(&answer)),
            Purpose::Confirmation => "--force".to_owned(),
            Purpose::Defaults => "--defaults".to_owned(),
            Purpose::File { instead: Some(words), .. } if typed.trim().is_empty() => {
                (*words).to_owned()
            }
            Purpose::File { .. } => String::new(),
        };
        let completed = format!("{line} {words}");
        if !words.is_empty()
            && let Err(why) = parse(completed.strip_prefix("./").unwrap_or(&completed))
        {
            return reject(Line::error(why));
        }
        *line = completed;
        let mut shown = show(&answer);
        match &question.purpose {
            Purpose::Confirmation if !is_yes(&answer) => {
                session.print(
                    EntryLabel::Answer(shown),
                    vec![Line::hint("Nothing was done.")],
                    world,
                );
                return self.current = None;
            }
            Purpose::Confirmation => self.earlier.is_confirmed = true,
            Purpose::Defaults if is_yes(&answer) => questions.clear(),
            Purpose::File { path, .. } if words.is_empty() => {
                shown = show(&format!("{} bytes", answer.len()));
                session.add_file(new_file(base_name(path), answer));
            }
            _ => {}
        }
        questions.pop_front();
        if questions.is_empty() {
            *phase = Phase::Answered(shown);
        } else {
            session.print(EntryLabel::Answer(shown), Vec::new(), world);
        }
    }
}

/// Returns whether a command cannot be meant as an answer. A single word can be one: `events` may be the name
/// of a stream.
fn is_clearly_a_command(command: &Command) -> bool {
    command.programs.iter().any(|line| {
        let is_valid = || matches!(parse(line), Ok(Parsed::Run(_) | Parsed::Help(_)));
        line.starts_with("nats ") || line.contains(' ') && is_valid()
    })
}

/// Returns whether a command only lets time pass.
fn is_wait(command: &Command) -> bool {
    command.programs.iter().any(|line| matches!(line.split(' ').next(), Some("sleep" | "until")))
}

/// Returns whether all servers run, and are ready.
fn is_healthy(world: &World) -> bool {
    world.servers().all(|(server, ..)| world.is_up(server)) && are_servers_ready(world)
}
