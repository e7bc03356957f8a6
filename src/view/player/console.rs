//! The console of the current branch. Commands are answered at any pace: time runs until the answer is
//! there, and is shown as a film of two seconds at most.

use std::sync::Arc;

use crate::client::object::{Download, File};
use crate::console::{Completion, Entry, Output, Session, TRACES};
use crate::kernel::{EventId, EventKind};
use crate::lesson::Playthrough;
use crate::world::{Input, Note, Role, Topology};

use super::Player;
use super::lookahead::Until;
use super::playback::Playback;
use super::timeline::Timeline;

/// The most operations of a command that can begin at the same moment.
const AT_ONCE: u32 = 8;

impl Player {
    /// Enters a line in the console. Returns the topology of a new world, if the line asks for one.
    pub fn enter(&mut self, line: &str) -> Option<Topology> {
        self.finish();
        self.playback.timeline.lines.push(line);
        // Only a line that does something may start a new branch.
        let mut console = self.playback.timeline.strand().console.clone();
        let inputs = console.enter(line, self.world());
        let (topology, awaited) = (console.take_beginning(), console.take_awaited());
        if inputs.is_empty() {
            self.playback.timeline.set_console(console);
        } else {
            self.playback.begin_to_act();
            self.unfold(Until::Answer, |player| {
                player.playback.timeline.set_console(console);
                inputs.into_iter().for_each(|input| player.give_checked(input));
                player.playback.follow_console();
            });
        }
        if let Some(condition) = awaited {
            self.run_until(&condition);
        }
        self.after_command();
        topology
    }

    /// Interrupts the console's latest line.
    pub fn interrupt(&mut self) {
        self.finish();
        let mut console = self.playback.timeline.strand().console.clone();
        let inputs = console.interrupt(self.world());
        if !inputs.is_empty() {
            self.playback.begin_to_act();
        }
        self.playback.timeline.set_console(console);
        self.unfold(Until::Answer, |player| {
            inputs.into_iter().for_each(|input| player.give_checked(input));
        });
        self.after_command();
    }

    /// Returns the console's lines and their output at this moment: those of the lesson and of the
    /// learner, in the order of typing.
    pub fn printed(&self) -> Vec<(Entry, Output)> {
        let (timeline, lesson) = (&self.playback.timeline, &self.playback.lesson);
        let world = timeline.world();
        // A branch beside the lesson has only the lesson's lines from before it left.
        let on_course = lesson.is_on_course(timeline);
        let until = if on_course { u64::MAX } else { lesson.left_course_at(timeline) };
        let lesson = lesson.play().map(Playthrough::session).into_iter();
        let lesson = lesson.flat_map(|own| own.entries().iter().map(move |entry| (own, entry)));
        let lesson = lesson.filter(|(_, entry)| entry.position < until);
        let own = &timeline.strand().console;
        let typed = own.entries().iter().map(|entry| (own, entry));
        let mut printed: Vec<(Entry, Output)> = lesson
            .chain(typed)
            .filter(|(_, entry)| entry.is_visible_at(world.position()))
            .map(|(session, entry)| (entry.clone(), session.render(entry, world)))
            .collect();
        printed.sort_by_key(|(entry, _)| entry.position);
        printed
    }
}

impl Timeline {
    /// Returns the next inputs of the console's running commands.
    fn poll_console(&mut self) -> Vec<Input> {
        let strand = self.strands.get_mut(self.history.current().0);
        strand.map_or_else(Vec::new, |strand| strand.console.poll(self.history.cursor()))
    }

    /// Writes the equivalent command line of a click into the console.
    pub(super) fn echo(&mut self, input: &Input) {
        let Some(strand) = self.strands.get_mut(self.history.current().0) else { return };
        if let Some(line) = strand.console.echo(input, self.history.cursor()) {
            self.lines.push(&line);
        }
    }

    fn set_console(&mut self, console: Session) {
        if let Some(strand) = self.strand_mut() {
            strand.console = console;
        }
    }

    /// Returns whether an operation that a command may wait for ended with the last step.
    pub(super) fn console_is_stirred(&self, events_before: u64) -> bool {
        let trace = self.world().sim().trace();
        let mut new = trace.since(EventId(events_before));
        new.any(|event| {
            let EventKind::Note(Note::Client(note)) = &event.kind else { return false };
            match note {
                crate::client::Note::OpEnded { .. } => true,
                crate::client::Note::Received { subject, .. } => subject.starts_with(TRACES),
                _ => false,
            }
        })
    }

    /// Returns the possible completions of a line.
    pub fn complete(&self, line: &str) -> Completion {
        self.strand().console.complete(line, self.world())
    }

    /// Returns the client whose connection the console uses by default.
    pub fn console_client(&self) -> &str {
        self.strand().console.client()
    }

    /// Makes a client the one for the lines typed from now on, if it is a console.
    pub(super) fn type_as(&mut self, name: String) {
        let clients = &self.world().topology().clients;
        if !clients.iter().any(|spec| spec.name == name && spec.role == Role::Console) {
            return;
        }
        if let Some(strand) = self.strand_mut() {
            strand.console.type_as(name);
        }
    }

    /// Returns the line before or after the one shown.
    pub fn recall(&mut self, current: &str, older: bool) -> Option<String> {
        let found = if older { self.lines.up(current) } else { self.lines.down() };
        found.map(str::to_owned)
    }

    /// Gives the console a file that its lines can name.
    pub fn offer(&mut self, file: &Arc<File>) {
        for strand in &mut self.strands {
            strand.console.offer(Arc::clone(file));
        }
    }

    /// Returns the object that the line typed at this position downloaded.
    pub fn got_by(&self, position: u64) -> Option<&Download> {
        // A line with an error may have the same position.
        let console = &self.strand().console;
        let mut here = console.entries().iter().filter(|entry| entry.position == position);
        here.find_map(|entry| console.got(entry, self.world()))
    }
}

impl Playback {
    /// Gives the world the next inputs of the console's running commands.
    pub(super) fn follow_console(&mut self) {
        if !self.timeline.history.at_head() {
            return;
        }
        // An operation may end at once, or go on while the next one begins.
        for _ in 0..AT_ONCE {
            let inputs = self.timeline.poll_console();
            self.expected = self.timeline.strand().console.wakes_at(self.timeline.world());
            if inputs.is_empty() {
                return;
            }
            for input in inputs {
                self.give(input);
            }
        }
    }
}
