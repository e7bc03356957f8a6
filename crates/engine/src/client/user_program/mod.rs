//! A user's program, in Python or JavaScript, as a process of the simulation.
//!
//! Its code runs outside, in a worker. The process collects what reaches it and then asks for a turn; the
//! worker's reply comes back as an input (see [`protocol`]). So the process has all that can be seen of the
//! program: its code, connections and output.

mod effects;
mod input;
mod library;
mod output;
pub mod protocol;
mod sockets;
mod turns;

use std::collections::VecDeque;
use std::sync::Arc;

use crate::kernel::{CloseReason, ConnId, EventId, ProcId, Span, Time, TimerId};
use crate::nats::protocol::ServerOp;

use super::object::Content;
use super::{Context, Disconnect, Timer};
use protocol::{Effect, Event, Request};
use sockets::Sockets;

pub use super::note::ProgramNote;
pub use input::ProgramInput;
pub use library::{Library, LibraryChange};
pub use output::{Output, Piece};
pub use protocol::{Failure, Hint, Language, Reply, Source, Stream};
pub use turns::{Turn, Turns};

/// The time for which a program's effects are attributed to the user's last input.
const MAX_FRESH_TIME: Span = Span::secs(3);
/// The most turns for which a program's effects are attributed to the user's last input.
const MAX_FRESH_TURNS: usize = 300;
/// The most turns in one chain of causes. Otherwise a program that talks to a server for ever would make an
/// endless chain.
const MAX_CHAIN_TURNS: usize = 24;
/// The time after its last activity within which a timer shows that a program is at work. The pings of a
/// client library are further apart (nats-py and nats.js: 2 minutes).
const BUSY_WINDOW: Span = Span::secs(60);
/// The time after its last activity within which a timer shows that a program works in the background,
/// once its fragments have ended.
const BACKGROUND_BUSY_WINDOW: Span = Span::secs(15);

/// A piece of code that was run in a program.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fragment {
    /// Source text in the program's language.
    pub code: Arc<str>,
    /// True once it has ended.
    pub is_done: bool,
    /// The error with which it ended.
    pub error: Option<Failure>,
    /// Advice about it.
    pub hint: Option<Hint>,
    /// The files that came with it.
    pub files: Arc<[Content]>,
    /// True if it begins only when the earlier ones have ended.
    is_queued: bool,
}

/// The state that a program loses when it ends.
#[derive(Debug, Clone, Default)]
struct VolatileState {
    turns: Turns,
    /// The user's events that the worker has not got yet.
    events: Vec<Event>,
    /// The number of fragments that have begun.
    begun: usize,
    /// The effects whose time has not come yet.
    effects: VecDeque<Effect>,
    /// The time until which the buffer of its sockets is full.
    writable_at: Time,
    /// True while effects wait because the buffer of its sockets is full.
    is_held_back: bool,
    /// The time of the program's next timer, from its last reply.
    until: Option<Time>,
    /// The line at which the program waits, from its last reply.
    waits: Option<Source>,
    /// The timer that is set, and its time.
    alarm: Option<(TimerId, Time)>,
    /// The first event since the last turn began.
    woken_by: Option<EventId>,
    /// The event that caused the last turn.
    cause: Option<EventId>,
    /// The user's last input: its event, its time, and the number of turns before it.
    user_input: Option<(EventId, Time, usize)>,
    /// The time of its last activity: a user's input, a message for it, or an effect other than waiting.
    active_at: Time,
    is_interrupted: bool,
}

/// A user's program.
#[derive(Debug, Clone)]
pub struct UserProgram {
    language: Language,
    region: Arc<str>,
    /// The number of its process. Programs that have the same name in turn must not share a seed.
    process: ProcId,
    fragments: Vec<Fragment>,
    output: Output,
    sockets: Sockets,
    memory: VolatileState,
    has_ended: bool,
    /// True once its output has explained that an unknown address leads to the program's region.
    knows_region: bool,
}

/// Accessors.
impl UserProgram {
    /// Returns the language in which its code was last run.
    pub const fn language(&self) -> Language {
        self.language
    }
    /// Returns its fragments, in order.
    pub fn fragments(&self) -> &[Fragment] {
        &self.fragments
    }
    /// Returns the number of the latest fragment that has begun, from 1.
    pub const fn latest_fragment(&self) -> u32 {
        self.memory.begun as u32
    }
    /// Returns what it has printed.
    pub const fn output(&self) -> &Output {
        &self.output
    }
    /// Returns its turns since it last started.
    pub const fn turns(&self) -> &Turns {
        &self.memory.turns
    }
    /// Returns the line of the user's code at which the program waits.
    pub const fn waiting_line(&self) -> Option<Source> {
        self.memory.waits
    }
    /// Returns the servers it is connected to, one for each connection.
    pub fn servers(&self) -> impl Iterator<Item = ProcId> {
        self.sockets.servers()
    }
    /// Returns the server of its first connection, or else of the last one that it had.
    pub fn last_server(&self) -> Option<ProcId> {
        self.sockets.last_server()
    }
    /// Returns the servers of its region.
    pub fn known_servers(&self) -> &[ProcId] {
        self.sockets.home()
    }
    /// Returns the time of its next timer. None of its timeouts ends before.
    pub const fn next_timer(&self) -> Option<Time> {
        self.memory.until
    }
    /// Returns whether it was ended by [`ProgramInput::End`].
    pub const fn has_ended(&self) -> bool {
        self.has_ended
    }
    /// Returns whether it was interrupted since its last fragment was run.
    pub const fn is_interrupted(&self) -> bool {
        self.memory.is_interrupted
    }
    /// Returns whether it has written more than its sockets have taken so far.
    pub const fn is_held_back(&self) -> bool {
        self.memory.is_held_back
    }
    /// Returns whether a fragment has yet to end.
    pub fn is_running(&self) -> bool {
        !self.has_ended && self.fragments.iter().any(|fragment| !fragment.is_done)
    }

    /// Returns whether time has passed without the reply that is due: no worker runs it.
    pub fn is_stalled(&self, now: Time) -> bool {
        self.turns().due().is_some_and(|turn| turn.request.at < now)
    }

    /// Returns whether it has a turn before any time passes.
    pub fn is_awake(&self, now: Time) -> bool {
        match self.turns().due() {
            Some(turn) => turn.request.at >= now,
            None => self.memory.alarm.is_some_and(|(_, at)| at <= now),
        }
    }

    /// Returns whether the program continues by itself soon. A program that only waits for messages does not,
    /// even if it pings, polls a consumer, or sleeps in a loop.
    pub fn is_busy(&self, now: Time) -> bool {
        let VolatileState { until, active_at, effects, .. } = &self.memory;
        let quiet_at =
            *active_at + if self.is_running() { BUSY_WINDOW } else { BACKGROUND_BUSY_WINDOW };
        let goes_on = until.is_some_and(|at| at <= quiet_at) || !effects.is_empty();
        let reacts = self.is_running() && self.is_awake(now) && now <= quiet_at;
        !self.is_stalled(now) && (goes_on || reacts || self.is_fresh(now))
    }

    /// Returns whether its effects are still attributed to the user's last input.
    pub fn is_fresh(&self, now: Time) -> bool {
        let is_recent = |(_, at, turns): (EventId, Time, usize)| {
            now < at + MAX_FRESH_TIME && self.turns().count() < turns + MAX_FRESH_TURNS
        };
        self.is_running() && !self.is_stalled(now) && self.memory.user_input.is_some_and(is_recent)
    }
}

/// Reacting to events.
impl UserProgram {
    /// Creates a program without code. The servers of its region accept payloads of this many bytes.
    pub fn new(process: ProcId, region: &str, servers: Vec<ProcId>, max_payload: usize) -> Self {
        Self {
            language: Language::default(),
            region: region.into(),
            process,
            fragments: Vec::new(),
            output: Output::default(),
            sockets: Sockets::new(servers, max_payload),
            memory: VolatileState::default(),
            has_ended: false,
            knows_region: false,
        }
    }

    /// Starts it with its process. After a crash, its fragments run again from the first.
    pub fn start(&mut self, cx: &mut Context<'_>) {
        if self.fragments.is_empty() || self.has_ended {
            return;
        }
        self.output.note("The program starts again from its beginning.");
        for fragment in &mut self.fragments {
            fragment.is_done = false;
            fragment.error = None;
            fragment.hint = None;
        }
        self.record_user_input(cx);
        self.begin_fragments();
        self.set_alarm(cx);
    }

    /// Forgets everything but its code and output when its process crashes.
    pub fn crash(&mut self) {
        self.sockets.forget();
        self.memory = VolatileState::default();
    }

    /// Handles a connection that has opened.
    pub fn opened(&mut self, cx: &mut Context<'_>, conn: ConnId) {
        self.sockets.opened(cx, conn);
        self.wake(cx);
    }

    /// Handles a connection that was closed or refused.
    pub fn closed(&mut self, cx: &mut Context<'_>, conn: ConnId, why: CloseReason) {
        self.memory.active_at = cx.now();
        self.sockets.closed(cx, conn, Disconnect::Closed(why));
        self.wake(cx);
    }

    /// Handles an operation of a server.
    pub fn on_server_op(&mut self, cx: &mut Context<'_>, conn: ConnId, op: ServerOp) {
        // A status does not count as activity: it only says that there is no message.
        if matches!(&op, ServerOp::Msg { message, .. } if message.status().is_none()) {
            self.memory.active_at = cx.now();
        }
        self.sockets.on_server_op(cx, conn, op);
        self.wake(cx);
    }

    /// Handles its timer: goes on with its effects, or asks for a turn.
    pub fn on_timer(&mut self, cx: &mut Context<'_>) {
        if let Some((timer, _)) = self.memory.alarm.take() {
            // A timer that has waited while the process was frozen may not be the current one.
            cx.cancel_timer(timer);
        }
        if !self.memory.effects.is_empty() {
            self.perform(cx);
        } else if self.next_alarm(cx.now()).is_some_and(|at| at <= cx.now()) {
            self.begin_turn(cx);
        }
        self.set_alarm(cx);
    }

    /// Handles an input.
    pub fn input(&mut self, cx: &mut Context<'_>, input: ProgramInput) {
        if self.has_ended {
            return;
        }
        match input {
            ProgramInput::Run { language, code, files, queued } => {
                // When the program starts again, this fragment must not overtake one that had ended before it
                // was run.
                let is_queued = queued || !self.is_running();
                self.fragments.push(Fragment {
                    code,
                    is_done: false,
                    error: None,
                    hint: None,
                    files: files.into(),
                    is_queued,
                });
                self.language = language;
                self.memory.is_interrupted = false;
                self.record_user_input(cx);
                self.begin_fragments();
            }
            ProgramInput::Interrupt => {
                self.memory.is_interrupted = true;
                self.memory.events.push(Event::Interrupt);
                self.record_user_input(cx);
            }
            ProgramInput::End { why } => {
                self.output.note(&why);
                self.sockets.close_all(cx);
                self.memory =
                    VolatileState { alarm: self.memory.alarm, ..VolatileState::default() };
                self.has_ended = true;
            }
            ProgramInput::Reply(reply) => self.accept(cx, &reply),
        }
        self.set_alarm(cx);
    }

    fn record_user_input(&mut self, cx: &Context<'_>) {
        self.memory.user_input = Some((cx.cause(), cx.now(), self.turns().count()));
        self.memory.active_at = cx.now();
    }

    /// Begins the fragments that need not wait any more.
    fn begin_fragments(&mut self) {
        let VolatileState { begun, events, .. } = &mut self.memory;
        while let Some((earlier, [next, ..])) = self.fragments.split_at_checked(*begun)
            && (!next.is_queued || earlier.iter().all(|fragment| fragment.is_done))
        {
            events.extend(next.files.iter().filter_map(|content| {
                let Content::File(file) = content else { return None };
                Some(Event::File { name: file.name.clone(), bytes: file.bytes.clone()? })
            }));
            *begun += 1;
            self.output.begin(*begun as u32);
            events.push(Event::Run { fragment: *begun as u32, code: Arc::clone(&next.code) });
        }
    }

    /// Prepares a turn for the current event. Other events of the same moment are handled first, and share
    /// that turn.
    fn wake(&mut self, cx: &mut Context<'_>) {
        self.memory.woken_by.get_or_insert(cx.cause());
        self.set_alarm(cx);
    }

    /// Returns the time at which it acts or asks for a turn next.
    fn next_alarm(&self, now: Time) -> Option<Time> {
        let VolatileState { turns, effects, events, until, .. } = &self.memory;
        if turns.due().is_some() {
            return None;
        }
        match effects.front() {
            Some(effect) => Some(effect.at.max(now).max(self.memory.writable_at)),
            None if !events.is_empty() || self.sockets.has_events() => Some(now),
            None => until.map(|at| at.max(now)),
        }
    }

    fn set_alarm(&mut self, cx: &mut Context<'_>) {
        let next = self.next_alarm(cx.now());
        if next == self.memory.alarm.map(|(_, at)| at) {
            return;
        }
        if let Some((timer, _)) = self.memory.alarm {
            cx.cancel_timer(timer);
        }
        self.memory.alarm = next.map(|at| (cx.set_timer(at.since(cx.now()), Timer::Turn), at));
    }

    /// Begins a turn.
    fn begin_turn(&mut self, cx: &mut Context<'_>) {
        let count = self.turns().count();
        let is_fresh = self.is_fresh(cx.now());
        let mut events = Vec::new();
        if count == 0 {
            let seed = cx.rng().next_u64() as u32 ^ self.process.0;
            let unix_ms = Time::UNIX_NS / 1_000_000;
            events.push(Event::Start { seed, unix_ms, region: Arc::clone(&self.region) });
        }
        let memory = &mut self.memory;
        events.append(&mut self.sockets.take_events());
        events.append(&mut memory.events);
        let woken_by = memory.woken_by.take();
        let starts_new_chain = count.is_multiple_of(MAX_CHAIN_TURNS);
        let woken_by = if starts_new_chain { None } else { woken_by };
        let user_input = if is_fresh { memory.user_input.map(|(event, ..)| event) } else { None };
        memory.cause = user_input.or(woken_by).or(Some(cx.cause()));
        memory.turns.ask(Request { at: cx.now(), events });
    }
}
