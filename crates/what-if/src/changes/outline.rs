//! What the kinds of changes need to know about a run as a whole. It is found once, so that no question about
//! one target has to read all inputs again.

use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::ops::Range;

use windtunnel_engine::world::Input;

use super::regions::Regions;
use super::{actions, faults};
use crate::run::RecordedRun;

/// The facts about a run that concern more than one input.
#[derive(Debug)]
pub(super) struct Outline<'a> {
    pub(super) run: &'a RecordedRun,
    /// Its inputs, with `None` for each that the world has rejected.
    pub(super) inputs: Vec<Option<&'a Input>>,
    pub(super) regions: Regions,
    /// The indexes of the inputs of each fault.
    pub(super) faults: Vec<Range<usize>>,
    /// The reason why the run would not mean the same with more servers, if there is one.
    pub(super) obstacle_to_more_servers: Option<&'static str>,
    fault_labels: OnceCell<Labels>,
    action_labels: OnceCell<Labels>,
}

impl<'a> Outline<'a> {
    /// Reads a run, except for the inputs at those positions for which `is_rejected` returns true.
    pub(super) fn new(run: &'a RecordedRun, is_rejected: impl Fn(u64) -> bool) -> Self {
        let RecordedRun { topology, inputs, .. } = run;
        let inputs: Vec<Option<&Input>> = inputs
            .iter()
            .map(|logged| if is_rejected(logged.position) { None } else { Some(&logged.input) })
            .collect();
        let faults = faults::find(topology, &inputs);
        Self {
            run,
            regions: Regions::new(topology, inputs.iter().flatten().copied()),
            obstacle_to_more_servers: faults::obstacle_to_more_servers(&inputs, &faults),
            faults,
            inputs,
            fault_labels: OnceCell::new(),
            action_labels: OnceCell::new(),
        }
    }

    /// Returns a fault in words, given the index of its first input as a target.
    pub(super) fn fault_label(&self, target: &str) -> String {
        let describe = |fault: &Range<usize>| {
            Some((fault.start, faults::describe(self.inputs.get(fault.clone())?)?))
        };
        let find_all = || Labels::new(self.faults.iter().filter_map(describe));
        self.fault_labels.get_or_init(find_all).get(target)
    }

    /// Returns a fault as a noun phrase, given the index of its first input as a target.
    pub(super) fn fault_noun(&self, target: &str) -> String {
        let name = |fault: &Range<usize>| {
            Some((fault.start, faults::noun_phrase(self.inputs.get(fault.clone())?)?))
        };
        Labels::new(self.faults.iter().filter_map(name)).get(target)
    }

    /// Returns an action in words, given the index of its input as a target.
    pub(super) fn action_label(&self, target: &str) -> String {
        self.action_labels().get(target)
    }

    fn action_labels(&self) -> &Labels {
        let describe = |action: usize| Some((action, actions::describe(self.inputs[action]?)?));
        let find_all = || Labels::new((0..self.inputs.len()).filter_map(describe));
        self.action_labels.get_or_init(find_all)
    }

    /// Returns the place of a fault among those of the run, counted from 1.
    pub(super) fn fault_number(&self, target: &str) -> Option<usize> {
        let first_input: usize = target.parse().ok()?;
        Some(self.faults.binary_search_by_key(&first_input, |fault| fault.start).ok()? + 1)
    }

    /// Returns the place of an action among those that have words, counted from 1.
    pub(super) fn action_number(&self, target: &str) -> Option<usize> {
        let input: usize = target.parse().ok()?;
        Some(self.action_labels().0.keys().position(|action| *action == input)? + 1)
    }
}

/// The texts of some inputs, by their indexes.
#[derive(Debug)]
struct Labels(BTreeMap<usize, String>);

impl Labels {
    /// Numbers the texts that occur more than once: "n1 is killed (2 of 3)".
    fn new(texts: impl Iterator<Item = (usize, String)>) -> Self {
        let mut by_text: BTreeMap<String, Vec<usize>> = BTreeMap::new();
        for (action, text) in texts {
            by_text.entry(text).or_default().push(action);
        }
        let mut labels = BTreeMap::new();
        for (text, actions) in by_text {
            if let [only] = actions[..] {
                labels.insert(only, text);
                continue;
            }
            for (index, action) in actions.iter().enumerate() {
                labels.insert(*action, format!("{text} ({} of {})", index + 1, actions.len()));
            }
        }
        Self(labels)
    }

    fn get(&self, target: &str) -> String {
        target.parse().ok().and_then(|action| self.0.get(&action)).cloned().unwrap_or_default()
    }
}
