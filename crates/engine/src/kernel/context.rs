//! The trait of a process, and what it may do while it handles an event.

use std::collections::BTreeSet;

use super::core::{ArmedFault, Core, Exit, QueueEntry};
use super::net::Packet;
use super::{
    ConnId, EventId, EventKind, Loss, OneShotFault, Port, ProcId, ProcState, ProcessTypes, Rng,
    Span, StimulusOf, Time, TimerId,
};

/// A simulated process: a plain struct that reacts to events. Everything it wants done goes through its
/// [`Context`]; it has no other access to time, randomness or the network.
pub trait Process: ProcessTypes {
    /// Starts the process, for the first time or again after a crash.
    fn start(&mut self, cx: &mut Context<'_, Self>);

    /// Crashes the process at `now`. It must forget the data that `loss` names.
    fn crash(&mut self, now: Time, loss: Loss);

    /// Handles an event.
    fn handle(&mut self, cx: &mut Context<'_, Self>, stimulus: StimulusOf<Self>);

    /// Handles an input at once, whatever state the process is in. Inputs to a program wait while it is
    /// frozen and are lost while it is down; inputs that change its machine or its configuration on disk
    /// are handled here.
    fn input_at_once(&mut self, input: &Self::Input, state: ProcState) {
        let _ = (input, state);
    }

    /// Returns whether the process, while it runs, accepts connections on a port. Others are refused.
    fn listens_on(&self, _port: Port) -> bool {
        true
    }
}

/// A [`Context`] as a server or a client sees it. It depends only on their own frames, timers and
/// notes, not on the type of the process they run in.
pub trait Host<Frame, Timer, Note> {
    /// Returns the virtual time.
    fn now(&self) -> Time;
    /// Returns whether any process has another event at this very moment. Only for use while a process
    /// handles a frame, a connection or a timer, not an input.
    fn has_more_events_now(&self) -> bool;
    /// Returns whether a frame that satisfies `predicate` has yet to reach this process at this very moment.
    fn is_frame_due(&self, predicate: &dyn Fn(&Frame) -> bool) -> bool;
    /// Returns the process's own random generator.
    fn rng(&mut self) -> &mut Rng;
    /// Returns the event that causes what happens now.
    fn cause(&self) -> EventId;
    /// Sets the cause of what happens from here on. Returns the previous one.
    fn because(&mut self, cause: EventId) -> EventId;
    /// Records an event of the process in the trace.
    fn note(&mut self, note: Note) -> EventId;
    /// Records an event, which becomes the cause of what happens from here on. Returns the previous cause.
    fn note_as_cause(&mut self, note: Note) -> EventId {
        let event = self.note(note);
        self.because(event)
    }
    /// Sends a frame. Returns its `Sent` event, or `None` if this process has no such open connection any
    /// more (such a frame would be lost on a real socket, too).
    fn send(&mut self, conn: ConnId, frame: Frame) -> Option<EventId>;
    /// Opens a connection. The process gets a [`super::Stimulus::Opened`] or [`super::Stimulus::Closed`] as
    /// the result, or nothing at all if the link is blocked.
    fn dial(&mut self, to: ProcId, port: Port) -> ConnId;
    /// Closes a connection. The other side learns of it after all frames that were sent before.
    fn close(&mut self, conn: ConnId);
    /// Sets a timer that fires after this span.
    fn set_timer(&mut self, after: Span, timer: Timer) -> TimerId;
    /// Cancels a timer; does nothing if it fired already.
    fn cancel_timer(&mut self, id: TimerId);
    /// Ends the process in an orderly way, as soon as it has handled the current event. What it has sent
    /// still arrives.
    fn exit(&mut self);
    /// Ends the process as [`Host::exit`] does if [`OneShotFault::Crash`] is set for it, and returns
    /// whether it was set. Call it at a crash point where the process sends no frame that could trigger the
    /// fault.
    fn crash_if_armed(&mut self) -> bool;
    /// Ends the process as [`Host::exit`] does. Its supervisor restarts it after this span, unless it was
    /// started earlier.
    fn exit_and_start_again(&mut self, after: Span);
}

/// A process's access to time, randomness, the network and the trace.
pub struct Context<'a, P: ProcessTypes> {
    pub(super) core: &'a mut Core<P>,
    pub(super) me: ProcId,
    pub(super) rng: &'a mut Rng,
    pub(super) timers: &'a mut BTreeSet<TimerId>,
    pub(super) cause: EventId,
}

impl<P: ProcessTypes> Context<'_, P> {
    fn is_open(&self, conn: ConnId) -> bool {
        self.core.net.conns.get(&conn).is_some_and(|state| state.open[state.side(self.me)])
    }

    /// Sends a frame while one-shot faults are set. [`OneShotFault::Twice`] sends it twice, and
    /// [`OneShotFault::Crash`] ends the process afterwards.
    fn send_with_faults(&mut self, conn: ConnId, frame: P::Frame) -> Option<EventId> {
        if let Some(cause) =
            self.core.take_one_shot([self.me, self.me], OneShotFault::Crash, &frame)
        {
            self.core.exits.push(Exit { process: self.me, cause, restart_after: None });
        }
        let fault_event = self.core.take_one_shot([self.me, self.me], OneShotFault::Twice, &frame);
        let duplicate = fault_event.map(|event| (event, frame.clone()));
        let first = self.send_once(conn, frame);
        if let Some((fault_event, frame)) = duplicate {
            let previous_cause = std::mem::replace(&mut self.cause, fault_event);
            self.send_once(conn, frame);
            self.cause = previous_cause;
        }
        first
    }

    fn send_once(&mut self, conn: ConnId, frame: P::Frame) -> Option<EventId> {
        let state = self.core.net.conns.get(&conn)?;
        let side = state.side(self.me);
        if !state.open[side] {
            return None;
        }
        let to = state.ends[1 - side];
        let len = P::wire_len(&frame);
        let me = self.me;
        let cause = self.cause;
        let mut event = None;
        self.core.post(conn, me, len, |core, arrives, times| {
            let kind = EventKind::Sent { conn, to, frame: frame.clone(), arrives };
            let sent = core.record(me, Some(cause), kind);
            if times > 0 {
                core.record(me, Some(sent), EventKind::Retransmitted { sent, times });
            }
            event = Some(sent);
            Packet::Frame { sent, frame }
        });
        event
    }
}

impl<P: ProcessTypes, Timer, Note> Host<P::Frame, Timer, Note> for Context<'_, P>
where
    P::Timer: From<Timer>,
    P::Note: From<Note>,
{
    fn now(&self) -> Time {
        self.core.now
    }

    fn has_more_events_now(&self) -> bool {
        self.core.queue.peek().is_some_and(|(at, _)| at <= self.core.now)
    }

    fn is_frame_due(&self, predicate: &dyn Fn(&P::Frame) -> bool) -> bool {
        let Core { queue, net, now, .. } = &*self.core;
        let is_match = |entry: &QueueEntry<P>| {
            let QueueEntry::Packet { conn, from, packet: Packet::Frame { frame, .. } } = entry
            else {
                return false;
            };
            net.conns.get(conn).is_some_and(|conn| conn.peer(*from) == self.me) && predicate(frame)
        };
        queue.peek().is_some_and(|(at, _)| at <= *now) && queue.due(*now).any(is_match)
    }

    fn rng(&mut self) -> &mut Rng {
        self.rng
    }

    fn cause(&self) -> EventId {
        self.cause
    }

    fn because(&mut self, cause: EventId) -> EventId {
        std::mem::replace(&mut self.cause, cause)
    }

    fn note(&mut self, note: Note) -> EventId {
        self.core.record(self.me, Some(self.cause), EventKind::Note(note.into()))
    }

    fn send(&mut self, conn: ConnId, frame: P::Frame) -> Option<EventId> {
        if !self.core.one_shots.is_empty() && self.is_open(conn) {
            return self.send_with_faults(conn, frame);
        }
        self.send_once(conn, frame)
    }

    fn dial(&mut self, to: ProcId, port: Port) -> ConnId {
        let me = self.me;
        let cause = self.cause;
        let now = self.core.now;
        let Core { net, trace, .. } = &mut *self.core;
        let id = net.dial(me, to, port, |conn| {
            trace.push(now, me, Some(cause), EventKind::Dialled { conn, to, port })
        });
        // Links exist from their first use on, so that the page can show them.
        self.core.net.link_mut(me, to);
        if self.core.net.is_cut(me, to) {
            self.core.deliver_later(id, to, Packet::Refused);
        } else {
            self.core.deliver_later(id, me, Packet::Open);
        }
        id
    }

    fn close(&mut self, conn: ConnId) {
        self.core.close_end(conn, self.me);
    }

    fn set_timer(&mut self, after: Span, timer: Timer) -> TimerId {
        let id = self.core.set_timer(self.me, after, timer.into(), self.cause);
        self.timers.insert(id);
        id
    }

    fn cancel_timer(&mut self, id: TimerId) {
        self.timers.remove(&id);
    }

    fn exit(&mut self) {
        self.core.exits.push(Exit { process: self.me, cause: self.cause, restart_after: None });
    }

    fn crash_if_armed(&mut self) -> bool {
        let armed = &mut self.core.one_shots;
        let index =
            armed.iter().position(|it| (it.process, it.fault) == (self.me, OneShotFault::Crash));
        let Some(ArmedFault { process, cause, .. }) = index.map(|index| armed.remove(index)) else {
            return false;
        };
        self.core.exits.push(Exit { process, cause, restart_after: None });
        true
    }

    fn exit_and_start_again(&mut self, after: Span) {
        self.core.exits.push(Exit {
            process: self.me,
            cause: self.cause,
            restart_after: Some(after),
        });
    }
}
