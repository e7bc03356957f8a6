//! Executes the effects of a reply, each at its time. A worker is not trusted: effects that make no sense do
//! nothing, and a flood of them takes many small steps and some time, as through a real socket.

use std::sync::Arc;

use crate::client::send_buffer::{BUFFER_MESSAGES, DRAIN_TIME};
use crate::client::{Context, Note};
use crate::kernel::Span;

use super::output::truncate;
use super::protocol::{Effect, EffectKind};
use super::{Failure, Hint, ProgramNote, Reply, Source, Stream, UserProgram};

/// The most bytes that are sent in one step.
const STEP_BYTES: usize = 32 << 10;
/// The most effects that are executed in one step.
const STEP_EFFECTS: usize = 256;
/// The shortest time to a timer. A timer that is always due would keep time from passing.
const MIN_TIMER_DELAY: Span = Span::micros(1);
/// The most bytes of an error or a hint.
const MAX_TEXT: usize = 32 << 10;
/// The most bytes of a host's name (RFC 1035).
const MAX_HOST: usize = 255;

impl UserProgram {
    /// Ends the turn that is due with this reply.
    pub(super) fn accept(&mut self, cx: &mut Context<'_>, reply: &Reply) {
        let memory = &mut self.memory;
        if !memory.turns.answer(reply) {
            return;
        }
        memory.until = reply.until.map(|at| at.max(cx.now() + MIN_TIMER_DELAY));
        memory.waits = reply.waits;
        memory.effects.extend(reply.effects.iter().cloned());
        if let Some(cause) = memory.cause {
            cx.because(cause);
        }
        self.perform(cx);
    }

    /// Executes the effects whose time has come, as far as they fit into one step.
    pub(super) fn perform(&mut self, cx: &mut Context<'_>) {
        let now = cx.now();
        if now < self.memory.writable_at {
            return;
        }
        let mut room = STEP_BYTES;
        let mut sent = 0;
        for _ in 0..STEP_EFFECTS {
            let effects = &mut self.memory.effects;
            let Some(mut effect) = effects.pop_front_if(|effect| effect.at <= now && room > 0)
            else {
                break;
            };
            if let EffectKind::Bytes { conn, bytes, source } = &mut effect.kind {
                // Long writes are split after `room` bytes or `2 * BUFFER_MESSAGES` lines. Each operation
                // ends a line, so that many lines fill the buffer at most twice.
                let mut line_ends =
                    bytes.windows(2).take(room).enumerate().filter(|(_, it)| *it == b"\r\n");
                let fits =
                    line_ends.nth(2 * BUFFER_MESSAGES).map_or(room, |(at, _)| room.min(at + 2));
                if bytes.len() > fits {
                    let conn = *conn;
                    let source = *source;
                    let kind = EffectKind::Bytes { conn, bytes: bytes.split_off(fits), source };
                    effects.push_front(Effect { at: now, kind });
                }
                room -= bytes.len();
            }
            sent += self.execute(cx, effect.kind);
            if sent >= BUFFER_MESSAGES && !self.memory.effects.is_empty() {
                self.memory.writable_at = now + DRAIN_TIME;
                self.memory.is_held_back = true;
                return;
            }
        }
        self.memory.is_held_back &= !self.memory.effects.is_empty();
    }

    /// Executes one effect. Returns the number of protocol operations that it has sent.
    fn execute(&mut self, cx: &mut Context<'_>, effect: EffectKind) -> usize {
        if !effect.is_waiting() {
            self.memory.active_at = cx.now();
        }
        match effect {
            EffectKind::Open { conn, host, port } => {
                if self.sockets.open(cx, conn, &host)
                    && !std::mem::replace(&mut self.knows_region, true)
                {
                    let host = truncate(&host.into(), MAX_HOST);
                    let region = &self.region;
                    self.output
                        .note(&format!("{host}:{port} leads to the simulated cluster {region}."));
                }
            }
            EffectKind::Bytes { conn, bytes, source } => {
                let before = cx.cause();
                if let Some(Source { fragment, line }) = source {
                    cx.note_as_cause(Note::Program(ProgramNote::Sends { fragment, line }));
                }
                let sent = self.sockets.send(cx, conn, &bytes);
                cx.because(before);
                return sent;
            }
            EffectKind::Close { conn } => self.sockets.close(cx, conn),
            EffectKind::Output { stream, text } => {
                self.output.push(stream, &text);
                if stream == Stream::Stdout {
                    cx.note(Note::Program(ProgramNote::Prints(text)));
                }
            }
            EffectKind::Done { fragment, error, hint } => {
                self.end_fragment(cx, fragment, error, hint);
            }
        }
        0
    }

    fn end_fragment(
        &mut self,
        cx: &mut Context<'_>,
        number: u32,
        error: Option<Failure>,
        hint: Option<Hint>,
    ) {
        let index = (number as usize).checked_sub(1).filter(|index| *index < self.memory.begun);
        let fragment = index.and_then(|index| self.fragments.get_mut(index));
        let Some(fragment) = fragment.filter(|fragment| !fragment.is_done) else { return };
        let bounded = |text: &Arc<str>| truncate(text, MAX_TEXT);
        cx.note(Note::Program(ProgramNote::Done { fragment: number, failed: error.is_some() }));
        fragment.is_done = true;
        fragment.error = error.map(|error| Failure { text: bounded(&error.text), ..error });
        // A correction that is cut short would be wrong.
        let fits = |code: &Arc<str>| code.len() <= fragment.code.len() + MAX_TEXT;
        fragment.hint = hint.map(|hint| Hint {
            text: bounded(&hint.text),
            correction: hint.correction.filter(fits),
        });
        self.begin_fragments();
    }
}
