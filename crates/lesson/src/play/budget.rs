//! The work that playing a lesson may cause. A lesson that never ends, or that would fill the memory of the
//! page, is stopped with a reason.
//!
//! The page plays a whole lesson at once when the learner jumps to its last step, or returns to it. So all
//! that a third-party lesson may do has to fit into about a second. The work is counted, not timed: a lesson
//! that passes on the author's computer passes everywhere.

use std::collections::BTreeMap;

use windtunnel_console::{Output, Session};
use windtunnel_engine::client::Call;
use windtunnel_engine::kernel::{EventId, EventKind, Meter, Work};
use windtunnel_engine::world::{Input, Topology, TopologyError, World};

use crate::format::condition::Extent;
use crate::format::model::{Item, ItemId, Part};
use crate::play::playthrough::Playthrough;

/// The most messages that one command of a third-party lesson may publish.
const MAX_MESSAGES: u64 = 500;
/// The most bytes that one command of a third-party lesson may publish.
const MAX_COMMAND_BYTES: u64 = 8 << 20;
/// The most servers and apps in the world of a third-party lesson.
const MAX_PROCESSES: usize = 60;
/// The most streams in the world of a third-party lesson.
const MAX_STREAMS: usize = 30;
/// The most consumers in the world of a third-party lesson.
const MAX_CONSUMERS: usize = 60;
/// The most that a third-party lesson may print, in the unit of [`Allowance::reads`]: 3,000 short lines.
const MAX_OUTPUT: u64 = 3_000 * LINE_COST;

/// The cost of running the script of a command, in the unit of [`Allowance::reads`].
const COMMAND_COST: u64 = 1_000;

/// The events that a poll counts as on a meter, for each command and each of its calls.
const POLL_EVENTS: u64 = 4;

/// The added cost of each call that a command has made.
const CALL_COST: u64 = 200;

/// The least cost of each line that a command has printed.
const LINE_COST: u64 = 200;
/// How many evaluations of all conditions of a step are reserved. The page evaluates some of them for every
/// picture.
const EVALUATIONS_PER_STEP: u64 = 10;

/// A part of a third-party lesson, with its limits.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Allowance {
    /// The name of that part, for errors.
    part: &'static str,
    /// The events, and the bytes sent over all links. The bytes of objects are also hashed, which takes 10 to
    /// 60 ms per MiB in a browser.
    work: Work,
    /// The work of conditions and commands, in the unit of [`Extent`].
    reads: u64,
}

impl Allowance {
    /// Building the world of a third-party lesson, or typing its setup. All other worlds have
    /// `World::MAX_SETUP`.
    pub(crate) const START: Self = Self {
        part: "the setup",
        work: Work { events: 20_000, bytes: 8 << 20 },
        reads: 10_000_000,
    };
    /// Playing all steps.
    pub(crate) const LESSON: Self = Self {
        part: "playing this file",
        work: Work { events: 60_000, bytes: 24 << 20 },
        reads: 30_000_000,
    };
    /// Playing the examples of all misses.
    pub(crate) const MISSES: Self = Self {
        part: "trying the misses",
        work: Work { events: 200_000, bytes: 64 << 20 },
        ..Self::LESSON
    };
    /// One test of a design, or one change of the design before it.
    pub(crate) const TEST: Self = Self { part: "the test", ..Self::LESSON };
    /// The seconds that a learner lets pass at the end of a step.
    pub(crate) const PAUSE: Self = Self {
        part: "a pause after this part",
        work: Work { events: 20_000, bytes: 16 << 20 },
        ..Self::START
    };
}

/// The most events in a lesson of this repository: far more than any of them needs.
const GENEROUS: Allowance =
    Allowance { work: Work { events: 5_000_000, bytes: u64::MAX }, ..Allowance::LESSON };

/// The work that was done, and its limits. Each error says which limit is exceeded.
#[derive(Debug, Clone)]
pub struct Budget {
    limits: Allowance,
    /// False for a lesson of this repository, in which only events are limited.
    is_strict: bool,
    /// The total of the world's meter at which the run stops, for runs that share a limit.
    meter_limit: Option<Work>,
    events: u64,
    sent_bytes: u64,
    /// The bytes that commands have published. An app that is cut off keeps them, but sends nothing.
    published_bytes: u64,
    reads: u64,
    /// For each step, the most that all its conditions have cost together. One poll may evaluate them all.
    reserved: BTreeMap<usize, u64>,
}

impl Budget {
    /// The most events in all steps of a third-party lesson.
    pub const MAX_LESSON_EVENTS: u64 = Allowance::LESSON.work.events;

    /// Returns the budget for a lesson of this repository.
    pub(crate) fn generous() -> Self {
        Self { is_strict: false, ..Self::strict(GENEROUS) }
    }

    /// Returns a budget that ends when the world's meter passes `total`. Polls count as work there too.
    pub fn until_meter(total: Work) -> Self {
        Self { meter_limit: Some(total), ..Self::generous() }
    }

    /// Returns the budget for a part of a third-party lesson.
    pub(crate) const fn strict(limits: Allowance) -> Self {
        Self {
            limits,
            is_strict: true,
            meter_limit: None,
            events: 0,
            sent_bytes: 0,
            published_bytes: 0,
            reads: 0,
            reserved: BTreeMap::new(),
        }
    }

    /// Builds a world within the limits, and counts the work.
    pub(crate) async fn build(
        &mut self,
        topology: Topology,
        meter: &Meter,
    ) -> Result<World, TopologyError> {
        let world = World::build(topology, meter, self.limits.work).await?;
        self.events += world.sim().work().events;
        self.sent_bytes += world.sim().work().bytes;
        Ok(world)
    }

    /// Checks an input before it is applied: all its messages may be made in a single step.
    pub(crate) fn admit(&mut self, input: &Input) -> Result<(), String> {
        let (Input::Call { call, .. }, true) = (input, self.is_strict) else { return Ok(()) };
        let (messages, bytes) = match call {
            Call::Publish { message, count } | Call::JsPublish { message, count, .. } => {
                (u64::from(*count), u64::from(*count).saturating_mul(message.size()))
            }
            Call::Upload(upload) => {
                let size = upload.content.size();
                (size / u64::from(upload.piece.max(1)), size)
            }
            Call::Object(op) => {
                let size = op.content.as_ref().map_or(0, |content| content.size());
                (size / u64::from(op.chunk_size().max(1)), size)
            }
            _ => return Ok(()),
        };
        if bytes > MAX_COMMAND_BYTES {
            return Err(format!("a command can publish at most {} MiB", MAX_COMMAND_BYTES >> 20));
        }
        if messages > MAX_MESSAGES {
            return Err(format!(
                "a command can publish at most {MAX_MESSAGES} messages, not {messages}"
            ));
        }
        self.published_bytes += bytes;
        Ok(())
    }

    /// Counts the work of the next poll of a lesson, before it is done.
    pub(crate) fn admit_poll(&mut self, play: &Playthrough, world: &World) -> Result<(), String> {
        if !self.is_strict || play.unchanged_wait_reason(world).is_some() {
            return Ok(());
        }
        let ItemId { step, item } = play.place();
        let items = play.lesson().steps.get(step).map_or(&[][..], |step| &step.items);
        let extent = Extent::measure(world, play.world_at_step_start().unwrap_or(world));
        let item_cost = |item: &Item| match &item.part {
            Part::Ask(ask) => ask.answer.as_ref().map_or(0, |query| query.cost(extent)),
            part => part.all_conditions().map(|condition| condition.cost(extent)).sum(),
        };
        let reserved = self.reserved.entry(step).or_default();
        *reserved =
            (*reserved).max(EVALUATIONS_PER_STEP * items.iter().map(item_cost).sum::<u64>());
        let awaited = items.get(item).into_iter().flat_map(|item| item.part.awaited());
        self.reads += awaited.map(|condition| condition.cost(extent)).sum::<u64>();
        if self.exceeds_read_limit() {
            return Err("the conditions here take too long to check; use fewer of them, \
                        fewer *, or fewer messages"
                .to_owned());
        }
        self.admit_commands(play.session(), world)
    }

    /// Counts the work of the next poll of a console.
    pub(crate) fn admit_commands(
        &mut self,
        session: &Session,
        world: &World,
    ) -> Result<(), String> {
        if self.meter_limit.is_some() {
            let commands: usize = session.unfinished().map(|(_, calls)| 1 + calls).sum();
            world.meter().add(Work { events: POLL_EVENTS * commands as u64, bytes: 0 });
        }
        if self.is_strict {
            for (entry, calls) in session.unfinished() {
                self.reads += COMMAND_COST
                    + CALL_COST * calls as u64
                    + output_cost(&session.render(entry, world));
            }
        }
        if self.exceeds_read_limit() {
            return Err(
                "the commands take too long; run fewer of them at once, and make them send or \
                print less"
                    .to_owned(),
            );
        }
        Ok(())
    }

    fn exceeds_read_limit(&self) -> bool {
        self.reads + self.reserved.values().sum::<u64>() > self.limits.reads
    }

    /// Counts the work of an engine step or an input, before which the trace had `events_before` events.
    pub(crate) fn spend(&mut self, world: &World, events_before: u64) -> Result<(), String> {
        let Allowance { part, work: Work { events, bytes: sent_bytes }, .. } = self.limits;
        let trace = world.sim().trace();
        // A step without an event counts too, so that every loop ends.
        self.events += (trace.len() - events_before).max(1);
        if self.events > events {
            return Err(format!(
                "{part} does not finish within {events} simulator events; shorten the wait, or use fewer \
                 or slower apps"
            ));
        }
        if self.meter_limit.is_some_and(|limit| world.meter().total().exceeds(limit)) {
            return Err(format!("{part} needs too much work"));
        }
        if !self.is_strict {
            return Ok(());
        }
        for event in trace.since(EventId(events_before)) {
            if let EventKind::Sent { frame, .. } = &event.kind {
                self.sent_bytes += frame.wire_len();
            }
        }
        if self.sent_bytes.max(self.published_bytes) > sent_bytes {
            return Err(format!(
                "{part} sends more than {} MiB; use smaller messages",
                sent_bytes >> 20
            ));
        }
        check_processes(world.sim().slots().len())
    }
}

/// Returns the cost of printing an output.
fn output_cost(output: &Output) -> u64 {
    output.lines.iter().map(|line| LINE_COST.max(line.text.len() as u64)).sum()
}

/// Checks the number of servers and apps in the world of a third-party lesson.
pub(crate) fn check_processes(count: usize) -> Result<(), String> {
    check_at_most(MAX_PROCESSES, "servers and apps", count)
}

/// Checks the numbers of streams and consumers in the world of a third-party lesson.
pub(crate) fn check_assets(world: &World) -> Result<(), String> {
    check_at_most(MAX_STREAMS, "streams", world.streams().len())?;
    check_at_most(MAX_CONSUMERS, "consumers", world.consumers().len())
}

/// Checks the size of the output of a third-party lesson's commands, all of which the page shows.
pub(crate) fn check_output(session: &Session, world: &World) -> Result<(), String> {
    let outputs = session.entries().iter().map(|entry| output_cost(&session.render(entry, world)));
    if outputs.sum::<u64>() > MAX_OUTPUT {
        let lines = MAX_OUTPUT / LINE_COST;
        let kilobytes = MAX_OUTPUT / 1_000;
        return Err(format!(
            "a file's commands can print at most {lines} lines, or {kilobytes} kB"
        ));
    }
    Ok(())
}

fn check_at_most(limit: usize, what: &str, count: usize) -> Result<(), String> {
    if count > limit {
        return Err(format!("a file can have at most {limit} {what}, not {count}"));
    }
    Ok(())
}
