//! Writes the file of a talk from its starting world and its actions.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::nats::time::go_duration;
use windtunnel_engine::world::Topology;
use windtunnel_export::starting_world;
use windtunnel_lesson::DrawOptions;
use windtunnel_lesson::model::DEFAULT_TIMEOUT;
use windtunnel_lesson::third_party::MAX_LESSON_STEPS;
use windtunnel_text::capitalized;

use super::commands::{Action, Command};

const HEAD: &str = "---\ntitle: My talk\nsummary: Say here what the talk is about.\n\
                    takeaway: Say here what the audience should remember.\n";
const FIRST_STEP: &str = "---\n\n## The beginning\n\nSay here what the audience sees.\n";
const PARAGRAPH: &str = "\nSay here what has happened.\n";

/// The ways to write the waits, the most readable first. A wait ends with the first event of its last
/// instant, whereas a user mostly acts after all of them; padding makes up for that.
pub(super) const TIMINGS: [Timing; 4] = [
    Timing { unit: Span::millis(100), is_padded: false },
    Timing { unit: Span::millis(100), is_padded: true },
    Timing { unit: Span::nanos(1), is_padded: false },
    Timing { unit: Span::nanos(1), is_padded: true },
];

/// A way to write the waits.
#[derive(Clone, Copy)]
pub(super) struct Timing {
    /// The times of actions are rounded to multiples of this.
    unit: Span,
    /// True if each wait is one `unit` longer.
    is_padded: bool,
}

/// The contents of a talk.
pub(super) struct Outline {
    /// The world before `setup`.
    pub(super) topology: Topology,
    pub(super) setup: Vec<String>,
    pub(super) draw: DrawOptions,
    pub(super) began: Time,
    pub(super) actions: Vec<Action>,
    pub(super) ended: Time,
}

/// A written talk.
pub(super) struct TalkFile {
    pub(super) text: String,
    pub(super) steps: usize,
    /// The sum of the waits in the last step.
    elapsed: Span,
    /// The index of the action in each line that has a command.
    action_lines: BTreeMap<u32, usize>,
}

/// An action that has a command.
struct Cue<'a> {
    index: usize,
    action: &'a Action,
    command: &'a Command,
}

impl Outline {
    pub(super) fn write(&self, Timing { unit, is_padded }: Timing) -> TalkFile {
        let world = starting_world(&self.topology, &self.setup);
        let text = format!("{HEAD}{}{world}{FIRST_STEP}", self.draw.front_matter());
        let mut file =
            TalkFile { text, steps: 1, elapsed: Span::ZERO, action_lines: BTreeMap::new() };
        let rounded = |at: Time| (at.since(self.began).0 + unit.0 / 2) / unit.0 * unit.0;
        let wait = |from: Time, to: Time| {
            let padding = if is_padded && from < to { unit.0 } else { 0 };
            Span(rounded(to).saturating_sub(rounded(from)) + padding)
        };
        let cues = self.cues();
        let step_starts = step_starts(&cues);
        for (n, cue) in cues.iter().enumerate() {
            if step_starts.contains(&n) {
                file.begin_step(&cue.action.title);
            }
            // A wait in the opening step would pass before the speaker's first press.
            if n == 0 {
                file.add_wait(wait(self.began, cue.action.at));
            }
            file.add_command(cue);
            let next = cues.get(n + 1);
            file.add_wait(wait(cue.action.at, next.map_or(self.ended, |next| next.action.at)));
            if next.is_none() || step_starts.contains(&(n + 1)) {
                file.text += PARAGRAPH;
            }
        }
        file
    }

    /// Takes their commands from the actions with these indices. Returns false if there is no index.
    pub(super) fn omit(&mut self, indices: impl Iterator<Item = usize>) -> bool {
        let mut has_omitted = false;
        for index in indices {
            self.actions[index].command = None;
            has_omitted = true;
        }
        has_omitted
    }

    fn cues(&self) -> Vec<Cue<'_>> {
        let actions = self.actions.iter().enumerate();
        let cues = actions.filter_map(|(index, action)| {
            Some(Cue { index, action, command: action.command.as_ref()? })
        });
        cues.collect()
    }
}

/// Returns the indices of the cues that begin a step. Cues of the same instant share a step. If there would
/// be too many steps, so do those with the shortest gaps between them.
fn step_starts(cues: &[Cue<'_>]) -> BTreeSet<usize> {
    let gap = |n: usize| cues[n].action.at.since(cues[n - 1].action.at);
    let mut starts: Vec<usize> = (1..cues.len()).filter(|n| gap(*n) > Span::ZERO).collect();
    starts.sort_by_key(|n| Reverse(gap(*n)));
    // The opening step and that of the first cue count too.
    starts.into_iter().take(MAX_LESSON_STEPS - 2).chain([0]).collect()
}

impl TalkFile {
    /// Returns the index of the action whose command is in a line, counted from 1.
    pub(super) fn action_in_line(&self, line: u32) -> Option<usize> {
        self.action_lines.get(&line).copied()
    }

    fn begin_step(&mut self, title: &str) {
        // A name at the beginning keeps its case.
        let begins_with_word = ["the ", "all ", "each "].iter().any(|word| title.starts_with(word));
        let heading = if begins_with_word { capitalized(title) } else { title.to_owned() };
        self.text += &format!("\n## {heading}\n");
        self.steps += 1;
        self.elapsed = Span::ZERO;
    }

    fn add_command(&mut self, Cue { index, command, .. }: &Cue<'_>) {
        self.text += &format!("\n```{}\n", command.block);
        self.action_lines.insert(self.text.lines().count() as u32 + 1, *index);
        let suffix = if command.is_background { " &" } else { "" };
        self.text += &format!("{}{suffix}\n```\n", command.line);
    }

    fn add_wait(&mut self, wait: Span) {
        if wait == Span::ZERO {
            return;
        }
        self.elapsed = self.elapsed + wait;
        self.text += &format!("\n```until\nelapsed >= {}\n", go_duration(self.elapsed.as_nanos()));
        if wait > DEFAULT_TIMEOUT {
            self.text += &format!("within: {}\n", go_duration(wait.as_nanos()));
        }
        self.text += "```\n";
    }
}
