//! A page with workers that stand in for the real runtimes. Their language has a statement on each line:
//! `connect`, `order` (publishes, and prints whether an ack came), `listen` (subscribes, and waits for ever),
//! `send LINE|LINE`, `sleep MS`, `block MS` (like Python's `time.sleep`), `print TEXT`, `again` (goes back to
//! line 2), `spin` (never replies), `luck` (prints as often as workers were started, which is not
//! repeatable), `raise` (ends with a client error) and `version` (publishes its client library's version).

use std::collections::BTreeMap;

use serde_json::json;
use windtunnel_engine::client::user_program::protocol::{Effect, EffectKind, Event, Request};
use windtunnel_engine::client::user_program::{Failure, Language, Reply, Source, Stream};
use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::world::{Input, WorkerCommand, WorkerId};
use windtunnel_model::ProgramView;
use windtunnel_player::{Player, PlayerCommand, ProgramCommand};

use super::*;

/// The name of the first program.
pub const NAME: &str = "python-1";
/// A program that publishes twice, and ends.
pub const TWO_ORDERS: &str = "connect\norder\nsleep 500\norder\nprint end";
/// The notice for a program that was recorded with nats-py 2.16.0.
pub const OTHER_LIBRARY: &str = "The program was recorded with nats-py 2.16.0. It runs again with nats-py \
     2.17.0, which may behave differently.";
/// A program that publishes every second.
pub const FOR_EVER: &str = "connect\norder\nsleep 1000\nagain";

/// The version of the client library, unless a page has another.
const VERSION: &str = "2.17.0";
const PING_EVERY: Span = Span::secs(120);
const RECONNECT_DELAY: Span = Span::secs(2);
const ACK_TIMEOUT: Span = Span::secs(2);

#[derive(Debug, Clone, Copy, PartialEq)]
enum Wait {
    Info,
    Forever,
    Ack(Time),
    Until(Time),
}

/// A worker that runs the language of these tests.
#[derive(Debug, Default)]
pub struct Worker {
    number: u32,
    version: &'static str,
    lines: Vec<String>,
    /// The fragment that runs, and the number of its lines that have begun.
    at: Option<Source>,
    wait: Option<Wait>,
    conn: u32,
    orders: u32,
    is_connected: bool,
    ping: Option<Time>,
    reconnect_at: Option<Time>,
    now: Time,
    effects: Vec<Effect>,
}

impl Worker {
    /// Creates a worker that has run nothing.
    pub fn new(id: WorkerId) -> Self {
        Self { number: id.0, version: VERSION, ..Self::default() }
    }

    /// Returns the reply to a request; none if it computes for ever.
    pub fn turn(&mut self, json: &str) -> Option<String> {
        let request: Request = serde_json::from_str(json).unwrap();
        assert!(request.at >= self.now, "time does not go back");
        self.now = request.at;
        for event in request.events {
            self.handle(event);
        }
        if self.ping.is_some_and(|at| at <= self.now) {
            self.ping = Some(self.now + PING_EVERY);
            self.send("PING\r\n");
        }
        if self.reconnect_at.take_if(|at| *at <= self.now).is_some() {
            self.connect();
        }
        match self.wait {
            Some(Wait::Ack(at)) if at <= self.now => self.end_wait("timeout"),
            Some(Wait::Until(at)) if at <= self.now => self.wait = None,
            _ => {}
        }
        while self.wait.is_none() && self.at.is_some() {
            self.execute()?;
        }
        let timer = match self.wait {
            Some(Wait::Ack(at) | Wait::Until(at)) => Some(at),
            _ => None,
        };
        let effects = std::mem::take(&mut self.effects);
        let until = timer.into_iter().chain(self.ping).chain(self.reconnect_at).min();
        serde_json::to_string(&Reply { effects, until, waits: self.at }).ok()
    }

    fn handle(&mut self, event: Event) {
        match event {
            Event::Run { fragment, code } => {
                self.lines = code.lines().map(str::to_owned).collect();
                self.at = Some(Source { fragment, line: 0 });
            }
            Event::Interrupt => {
                self.end_wait("interrupted");
                self.lines.clear();
            }
            Event::File { name, .. } => self.print(&name),
            Event::Closed { .. } if std::mem::take(&mut self.is_connected) => self.connect(),
            Event::Closed { .. } => self.reconnect_at = Some(self.now + RECONNECT_DELAY),
            Event::Bytes { bytes, .. } if bytes.starts_with(b"INFO") => {
                let options =
                    json!({ "verbose": false, "lang": "python3", "version": self.version });
                self.send(&format!("CONNECT {options}\r\nSUB _INBOX.a.* 1\r\n"));
                self.ping = Some(self.now + PING_EVERY);
                self.is_connected = true;
                self.wait.take_if(|wait| *wait == Wait::Info);
            }
            Event::Bytes { bytes, .. } if bytes.starts_with(b"PING") => self.send("PONG\r\n"),
            Event::Bytes { bytes, .. } if bytes.starts_with(b"MSG") => self.end_wait("ack"),
            _ => {}
        }
    }

    /// Executes the next statement. Returns none if it never ends.
    fn execute(&mut self) -> Option<()> {
        let at = self.at.as_mut()?;
        let Some(line) = self.lines.get(at.line as usize).cloned() else {
            let fragment = self.at.take()?.fragment;
            self.emit(EffectKind::Done { fragment, error: None, hint: None });
            return Some(());
        };
        at.line += 1;
        let (word, rest) = line.split_once(' ').unwrap_or((&line, ""));
        let span = Span::millis(rest.parse().unwrap_or(0));
        match word {
            "again" => at.line = 1,
            "connect" => {
                self.connect();
                self.wait = Some(Wait::Info);
            }
            "order" => {
                self.orders += 1;
                self.send(&format!("PUB orders.new _INBOX.a.{} 2\r\nhi\r\n", self.orders));
                self.wait = Some(Wait::Ack(self.now + ACK_TIMEOUT));
            }
            "listen" => {
                self.send("SUB news 2\r\n");
                self.wait = Some(Wait::Forever);
            }
            "send" => self.send(&format!("{}\r\n", rest.replace('|', "\r\n"))),
            "sleep" => self.wait = Some(Wait::Until(self.now + span)),
            "raise" => {
                let fragment = self.at.take()?.fragment;
                let error = Failure { text: "Error".into(), line: None, is_from_client: true };
                self.emit(EffectKind::Done { fragment, error: Some(error), hint: None });
            }
            "block" => self.now += span,
            "print" => self.print(rest),
            "version" => self.send(&format!("PUB version.{} 0\r\n\r\n", self.version)),
            "luck" => {
                for _ in 0..=self.number {
                    self.print("luck");
                }
            }
            _ => return None,
        }
        Some(())
    }

    fn connect(&mut self) {
        self.conn += 1;
        self.emit(EffectKind::Open { conn: self.conn, host: "localhost".to_owned(), port: 4222 });
    }

    fn end_wait(&mut self, text: &str) {
        self.wait = None;
        self.print(text);
    }

    fn print(&mut self, text: &str) {
        self.emit(EffectKind::Output { stream: Stream::Stdout, text: format!("{text}\n").into() });
    }

    fn send(&mut self, text: &str) {
        self.emit(EffectKind::Bytes {
            conn: self.conn,
            bytes: text.to_owned().into(),
            source: self.at,
        });
    }

    fn emit(&mut self, kind: EffectKind) {
        self.effects.push(Effect { at: self.now, kind });
    }
}

/// A player with its workers.
pub struct Page {
    /// The player on the stage.
    pub player: Player,
    /// The workers that are alive.
    pub workers: BTreeMap<WorkerId, Worker>,
    /// The number of workers that were started.
    pub spawned: usize,
    /// The version of the client library in new workers.
    pub version: &'static str,
}

impl Default for Page {
    fn default() -> Self {
        Self::new()
    }
}

impl Page {
    /// Creates a page with a test world.
    pub fn new() -> Self {
        Self::with_player(open_world("one-order"))
    }

    /// Creates a page without workers.
    pub const fn with_player(player: Player) -> Self {
        Self { player, workers: BTreeMap::new(), spawned: 0, version: VERSION }
    }

    /// Runs code in a new program.
    pub fn start(&mut self, code: &str) {
        self.command(ProgramCommand::New {
            language: Language::Python,
            region: "us-east".to_owned(),
            code: code.to_owned(),
        });
    }

    /// Gives the player a command for a program, without waiting for its effects.
    pub fn command(&mut self, command: ProgramCommand) {
        self.player.dispatch(PlayerCommand::Program(command));
    }

    /// Carries out the commands for workers. Returns false if there were none.
    pub fn serve(&mut self) -> bool {
        let commands = self.player.take_worker_commands();
        for command in &commands {
            match command {
                WorkerCommand::Spawn { worker, .. } => {
                    self.spawned += 1;
                    let started = Worker { version: self.version, ..Worker::new(*worker) };
                    self.workers.insert(*worker, started);
                }
                WorkerCommand::Send { worker, json } => {
                    if let Some(reply) = self.workers.get_mut(worker).unwrap().turn(json) {
                        self.player.worker_replied(*worker, &reply);
                    }
                }
                WorkerCommand::Terminate { worker } => drop(self.workers.remove(worker).unwrap()),
            }
        }
        !commands.is_empty()
    }

    /// Plays for at most this many ticks. Returns whether it has come to rest.
    pub fn play(&mut self, ticks: usize) -> bool {
        for _ in 0..ticks {
            while self.serve() {}
            if !self.player.runner().is_showing() {
                return true;
            }
            self.player.tick(100.0);
        }
        false
    }

    /// Plays until the page rests.
    pub fn settle(&mut self) {
        assert!(self.play(2_000), "it comes to rest");
    }

    /// Executes a command, and plays until it has come to rest, as the following methods do too.
    pub fn dispatch(&mut self, command: PlayerCommand) {
        self.player.dispatch(command);
        self.settle();
    }

    /// Seeks a time, and waits until the page rests.
    pub fn go_to(&mut self, at: Time) {
        self.dispatch(PlayerCommand::SeekTime(at));
    }

    /// Applies an input, and waits until the page rests.
    pub fn apply(&mut self, input: Input) {
        self.dispatch(PlayerCommand::ApplyInput(input));
    }

    /// Enters a line, and waits until the page rests.
    pub fn enter(&mut self, line: &str) {
        self.player.enter(line);
        self.settle();
    }

    /// Starts a program, and waits until the page rests.
    pub fn run_new(&mut self, code: &str) {
        self.start(code);
        self.settle();
    }

    /// Runs code as the next fragment of the first program.
    pub fn run(&mut self, code: &str) {
        self.command(ProgramCommand::Run { program: NAME.to_owned(), code: code.to_owned() });
        self.settle();
    }

    /// Returns the first program, as it is shown.
    pub fn program(&mut self) -> ProgramView {
        self.player.view_model().programs.all[0].clone()
    }

    /// Returns the output of the first program.
    pub fn printed(&mut self) -> String {
        self.program().output.text(Stream::Stdout)
    }
}

/// Returns a page on which a new program has run this code and come to rest.
pub fn ran(code: &str) -> Page {
    let mut page = Page::new();
    page.run_new(code);
    page
}

/// Presses *Stop* for the first program.
pub fn stop(page: &mut Page) {
    page.command(ProgramCommand::Stop { program: NAME.to_owned() });
}

/// Returns a page that has opened the saved work of a page on which this version has run the code.
pub fn restored(version: &'static str, code: &str) -> Page {
    let mut old = Page { version, ..Page::new() };
    old.start(code);
    old.settle();
    let saved = old.player.save(Limits::SAVED);
    let player = Player::open(SessionSource::from_saved(saved, None)).unwrap();
    let mut page = Page::with_player(player);
    assert_eq!(page.player.view_model().notice, None, "the replay needs no library");
    page
}
