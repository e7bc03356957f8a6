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
    /// Writes the file. The times of its actions are rounded to multiples of `unit`.
    pub(super) fn write(&self, unit: Span) -> TalkFile {
        let world = starting_world(&self.topology, &self.setup);
        let text = format!("{HEAD}{}{world}{FIRST_STEP}", self.draw.front_matter());
        let mut file = TalkFile { text, steps: 1, action_lines: BTreeMap::new() };
        let offset = |at: Time| (at.since(self.began).0 + unit.0 / 2) / unit.0 * unit.0;
        let cues = self.cues();
        let step_starts = step_starts(&cues);
        // The first step has no wait, which would pass before the speaker's first press.
        let (mut step_began, mut now) = (0, 0);
        for (n, cue) in cues.iter().enumerate() {
            if step_starts.contains(&n) {
                file.text += &format!("\n## {}\n", heading(&cue.action.title));
                file.steps += 1;
                step_began = now;
            }
            if offset(cue.action.at) > now {
                now = offset(cue.action.at);
                file.add_wait(Span(now - step_began));
            }
            file.add_command(cue);
            let next = cues.get(n + 1);
            if next.is_none() || step_starts.contains(&(n + 1)) {
                let step_end = offset(next.map_or(self.ended, |next| next.action.at));
                if step_end > now {
                    now = step_end;
                    file.add_wait(Span(now - step_began));
                }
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

/// Returns the heading for the title of an action. A name at its beginning keeps its case.
fn heading(title: &str) -> String {
    let begins_with_word = ["the ", "all ", "each "].iter().any(|word| title.starts_with(word));
    if begins_with_word { capitalized(title) } else { title.to_owned() }
}

impl TalkFile {
    /// Returns the index of the action whose command is in a line, counted from 1.
    pub(super) fn action_in_line(&self, line: u32) -> Option<usize> {
        self.action_lines.get(&line).copied()
    }

    fn add_command(&mut self, Cue { index, command, .. }: &Cue<'_>) {
        self.text += &format!("\n```{}\n", command.block);
        self.action_lines.insert(self.text.lines().count() as u32 + 1, *index);
        let suffix = if command.is_background { " &" } else { "" };
        self.text += &format!("{}{suffix}\n```\n", command.line);
    }

    /// Adds a wait until the step has lasted for `elapsed`.
    fn add_wait(&mut self, elapsed: Span) {
        let duration = go_duration(elapsed.as_nanos());
        let limit =
            if elapsed > DEFAULT_TIMEOUT { format!("within: {duration}\n") } else { String::new() };
        self.text += &format!("\n```until\nelapsed >= {duration}\n{limit}```\n");
    }
}
