//! Follows the needs of mirrors, sources and apps through all visits of a trial run, each with the line of
//! the file that has caused it.

use std::collections::{BTreeMap, BTreeSet};

use windtunnel_diagnosis::{Cause, Diagnosis};
use windtunnel_engine::kernel::Meter;
use windtunnel_engine::world::World;
use windtunnel_lesson::{Diagnostic, Lesson};

use super::count_search;
use super::target::{Need, needs_in};

/// The part of the file that has acted last in a visit.
#[derive(Debug, Clone, Copy)]
pub(super) enum Actor {
    /// The front matter.
    Setup,
    /// The control in this line.
    Control(u32),
}

/// A need, and what has become of it.
#[derive(Debug)]
struct Entry {
    need: Need,
    /// The line for its warning; `None` if it gets none.
    line: Option<u32>,
    is_met: bool,
    /// True if it is the need for an origin, and that was missing at some time.
    has_lacked_origin: bool,
    cause: Option<Diagnosis>,
    /// The indices of the needs with which a control has replaced it.
    successors: BTreeSet<usize>,
}

/// All needs that a trial run has come across.
#[derive(Debug)]
pub(super) struct Needs {
    app_lines: BTreeMap<String, u32>,
    /// The needs after each line of the setup, each with the first such line.
    setup_lines: Vec<(Need, u32)>,
    entries: Vec<Entry>,
    /// The indices of the needs that the current visit has had.
    in_visit: BTreeSet<usize>,
    /// True if new needs get no warning.
    is_closed: bool,
}

impl Needs {
    pub(super) fn new(playground: &Lesson) -> Self {
        Self {
            app_lines: playground.app_lines.clone(),
            setup_lines: Vec::new(),
            entries: Vec::new(),
            in_visit: BTreeSet::new(),
            is_closed: false,
        }
    }

    /// Notes the needs that a line of the setup has caused. Without a line, the world has only its apps.
    pub(super) fn note_line(&mut self, line: Option<u32>, world: &World) {
        for need in needs_in(world) {
            if self.setup_lines.iter().all(|(known, _)| *known != need) {
                let line = line.or_else(|| self.app_lines.get(&need.owner).copied());
                self.setup_lines.push((need, line.unwrap_or(1)));
            }
        }
    }

    /// Begins a visit in the starting world.
    pub(super) fn begin_visit(&mut self, start: &World) {
        self.in_visit.clear();
        for need in needs_in(start) {
            let index = self.index_of(need, Actor::Setup);
            self.in_visit.insert(index);
        }
    }

    /// Gives no warning for needs that appear from now on: too little work may be left to see them met.
    pub(super) const fn close(&mut self) {
        self.is_closed = true;
    }

    /// Adds the needs of a world that has had time to react, and finds the causes of those that are not met.
    pub(super) fn collect(&mut self, world: &World, actor: Actor) {
        let known = self.entries.len();
        let present: BTreeSet<usize> =
            needs_in(world).into_iter().map(|need| self.index_of(need, actor)).collect();
        for &new in present.difference(&self.in_visit) {
            for &old in self.in_visit.difference(&present) {
                if self.entries[old].need.is_like(&self.entries[new].need) {
                    self.entries[old].successors.insert(new);
                }
            }
        }
        for &index in &present {
            let entry = &mut self.entries[index];
            entry.look(world);
            if entry.is_met || entry.cause.is_some() {
                continue;
            }
            let cause = entry.need.diagnose(world);
            // An outage after a press is the control's purpose, and says nothing about a mistake.
            let is_outage = cause.as_ref().is_some_and(|it| matches!(it.cause, Cause::Outage(_)));
            if !is_outage || matches!(actor, Actor::Setup) {
                entry.cause = cause;
            } else if index >= known {
                entry.line = None;
            }
        }
        self.in_visit.extend(present);
    }

    /// Notes the needs that are met in a world.
    pub(super) async fn look(&mut self, world: &World, meter: &Meter) {
        for entry in &mut self.entries {
            if !entry.is_met {
                count_search(meter).await;
                entry.look(world);
            }
        }
    }

    /// Returns a warning for each need that was never met, and never replaced by one that was.
    pub(super) fn warnings(&self) -> Vec<Diagnostic> {
        let mut warnings = Vec::new();
        for entry in &self.entries {
            let is_repaired = entry.successors.iter().any(|it| self.entries[*it].is_met);
            if !entry.is_met
                && !is_repaired
                && let Some(line) = entry.line
                && let Some(what) = entry.need.warning(entry.cause.as_ref())
            {
                warnings.push(Diagnostic { line, what });
            }
        }
        warnings
    }

    /// Returns the index of a need, which is added if it is new.
    fn index_of(&mut self, need: Need, actor: Actor) -> usize {
        if let Some(index) = self.entries.iter().position(|it| it.need == need) {
            return index;
        }
        let line = match actor {
            _ if self.is_closed => None,
            Actor::Control(line) => Some(line),
            Actor::Setup => Some(
                self.setup_lines.iter().find(|(it, _)| *it == need).map_or(1, |(_, line)| *line),
            ),
        };
        self.entries.push(Entry {
            need,
            line,
            is_met: false,
            has_lacked_origin: false,
            cause: None,
            successors: BTreeSet::new(),
        });
        self.entries.len() - 1
    }
}

impl Entry {
    fn look(&mut self, world: &World) {
        if self.is_met {
            return;
        }
        let has_origin = self.need.has_origin(world);
        // An origin that a control has created is enough: the next retry may be minutes away.
        let has_new_origin = self.has_lacked_origin && has_origin == Some(true);
        self.has_lacked_origin |= has_origin == Some(false);
        self.is_met = has_new_origin || self.need.is_met(world);
    }
}
