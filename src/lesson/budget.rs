//! The work that playing a lesson may cause. A lesson that never ends, or that would fill the memory of the
//! page, is stopped with a reason.

use crate::client::Call;
use crate::kernel::{EventId, EventKind};
use crate::world::{Input, World};

use super::autoplay::Autoplay;
use super::play::PollResult;

/// The most messages that one command of a third-party lesson may publish.
const MAX_MESSAGES: u64 = 500;
/// The most bytes that it may publish.
const MAX_COMMAND_BYTES: u64 = 16 << 20;
/// The most bytes that such a lesson may send over all its links.
const MAX_SENT_BYTES: u64 = 200 << 20;
/// The most servers and apps in its world.
const MAX_PROCESSES: usize = 60;
/// The most streams in its world.
const MAX_STREAMS: usize = 30;

/// The work that was done, and its limit. Each error says which limit is exceeded.
#[derive(Debug, Clone)]
pub(super) struct Budget {
    max_steps: u64,
    steps: u64,
    /// The bytes sent so far; none if only steps are limited.
    sent: Option<u64>,
}

impl Budget {
    /// Returns the budget for a lesson of this repository: far more than any of them needs.
    pub(super) const fn generous() -> Self {
        Self { max_steps: 2_000_000, steps: 0, sent: None }
    }

    /// Returns the budget for a third-party lesson, with this many steps of the engine.
    pub(super) const fn strict(max_steps: u64) -> Self {
        Self { max_steps, steps: 0, sent: Some(0) }
    }

    /// Does what [`Autoplay::answer`] does, and counts the work.
    pub(super) fn answer(
        &mut self,
        autoplay: &mut Autoplay,
        wanted: PollResult,
    ) -> Result<bool, String> {
        if let PollResult::Apply(inputs) = &wanted {
            inputs.iter().try_for_each(|input| self.admit(input))?;
        }
        let before = autoplay.history().cursor().sim().trace().len();
        let goes_on = autoplay.answer(wanted);
        self.spend(autoplay.history().cursor(), before)?;
        Ok(goes_on)
    }

    /// Does what [`World::step`] does, and counts the work.
    pub(super) fn step(&mut self, world: &mut World) -> Result<bool, String> {
        let before = world.sim().trace().len();
        let has_stepped = world.step();
        self.spend(world, before)?;
        Ok(has_stepped)
    }

    /// Checks an input before it is applied: all its messages may be made in a single step.
    pub(super) fn admit(&self, input: &Input) -> Result<(), String> {
        let (Input::Call { call, .. }, Some(_)) = (input, self.sent) else { return Ok(()) };
        let (messages, bytes) = match call {
            Call::Publish { message, count }
            | Call::JsPublish { message, count, .. }
            | Call::JsPublishAll { message, count, .. } => {
                (u64::from(*count), u64::from(*count) * message.text.len() as u64)
            }
            Call::Upload(upload) => {
                let size = upload.content.size();
                (size / u64::from(upload.piece.max(1)), size)
            }
            Call::Object(op) => (1, op.content.as_ref().map_or(0, |content| content.size())),
            _ => return Ok(()),
        };
        if messages > MAX_MESSAGES {
            return Err(format!("a command can publish {MAX_MESSAGES} messages, not {messages}"));
        }
        if bytes > MAX_COMMAND_BYTES {
            return Err(format!("a command can publish at most {} MiB", MAX_COMMAND_BYTES >> 20));
        }
        Ok(())
    }

    /// Counts a step, before which the trace had this many events.
    fn spend(&mut self, world: &World, events_before: u64) -> Result<(), String> {
        self.steps += 1;
        if self.steps > self.max_steps {
            return Err(format!(
                "this does not end within {} steps of the simulator; wait for less, or slow the apps down",
                self.max_steps
            ));
        }
        let Some(sent) = &mut self.sent else { return Ok(()) };
        for event in world.sim().trace().since(EventId(events_before)) {
            if let EventKind::Sent { frame, .. } = &event.kind {
                *sent += frame.wire_len();
            }
        }
        if *sent > MAX_SENT_BYTES {
            let most = MAX_SENT_BYTES >> 20;
            return Err(format!("the lesson sends more than {most} MiB; use smaller messages"));
        }
        check_processes(world.sim().slots().len())
    }
}

/// Checks the number of servers and apps in the world of a third-party lesson.
pub(super) fn check_processes(count: usize) -> Result<(), String> {
    if count > MAX_PROCESSES {
        return Err(format!("a lesson can have {MAX_PROCESSES} servers and apps, not {count}"));
    }
    Ok(())
}

/// Checks the number of streams in it.
pub(super) fn check_streams(world: &World) -> Result<(), String> {
    match world.streams().len() {
        ..=MAX_STREAMS => Ok(()),
        count => Err(format!("a lesson can have {MAX_STREAMS} streams, not {count}")),
    }
}
