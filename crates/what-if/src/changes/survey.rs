//! Lists what the kinds of changes can change in a run.

use std::collections::{BTreeMap, BTreeSet};

use windtunnel_engine::world::World;

use super::kind::{ChangeKind, Found, Visitor};
use super::outline::Outline;
use super::plan::Plan;
use super::value::Value;
use crate::run::RecordedRun;

/// The most things that are offered for one kind of change. Of more, the first and the last half of this
/// number are offered: the first are those of the setup, and the last those that the user has in mind.
const MAX_OFFERS: usize = 100;

/// A thing of a run that can be changed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ChangeOffer {
    /// The thing, as its kind names it.
    pub target: String,
    /// The values that it has in the run, in order.
    pub values: Vec<Value>,
    /// The values for the menu: those of its kind that are possible here, and would be a change.
    pub ready: Vec<Value>,
    /// The reason why another value of its kind is not possible here.
    pub refusal: Option<String>,
}

/// The things of a run that one kind of change can change.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Offers {
    /// Those that are offered.
    pub listed: Vec<ChangeOffer>,
    /// True if the run has too many to offer them all.
    pub has_unlisted: bool,
}

/// A run that has been read once, to answer questions about any number of kinds and targets.
#[derive(Debug)]
pub struct Survey<'a> {
    outline: Outline<'a>,
    plan: Plan,
}

impl<'a> Survey<'a> {
    /// Reads a run, except for the inputs that were rejected in `world`, which is at or after its end.
    pub fn new(run: &'a RecordedRun, world: &World) -> Self {
        Self::from_outline(Outline::new(run, |position| world.has_rejected(position)))
    }

    pub(super) fn from_outline(outline: Outline<'a>) -> Self {
        Self { plan: Plan::new(&outline), outline }
    }

    /// Returns the things that a kind of change can change.
    pub fn offers(&mut self, kind: &ChangeKind) -> Offers {
        let mut visitor = Visitor::default();
        kind.visit(&mut self.plan, &mut visitor);
        let mut seen = BTreeSet::new();
        let mut targets: Vec<&str> = visitor.found.iter().map(|it| it.target.as_str()).collect();
        targets.retain(|target| seen.insert(*target));
        let has_unlisted = targets.len() > MAX_OFFERS;
        if has_unlisted {
            targets.drain(MAX_OFFERS / 2..targets.len() - MAX_OFFERS / 2);
        }
        let mut values = values_of(&targets, &visitor.found);
        let mut listed = Vec::new();
        for target in targets {
            let values = values.remove(target).unwrap_or_default();
            let mut ready: Vec<Value> =
                kind.ready.iter().filter_map(|text| kind.value_type.parse(text)).collect();
            let refusal = ready.iter().find_map(|value| self.check(kind, target, value).err());
            ready.retain(|value| {
                values != std::slice::from_ref(value) && self.check(kind, target, value).is_ok()
            });
            if !ready.is_empty() || kind.takes_text() || refusal.is_some() {
                listed.push(ChangeOffer { target: target.to_owned(), values, ready, refusal });
            }
        }
        Offers { listed, has_unlisted }
    }

    /// Returns a target in words, like [`ChangeKind::subject`].
    pub fn subject(&self, kind: &ChangeKind, target: &str) -> String {
        kind.subject_in(&self.outline, target)
    }

    /// Checks that a target can have a value.
    ///
    /// # Errors
    /// The value has the wrong type or is out of range. The message names the valid values.
    pub fn check(&self, kind: &ChangeKind, target: &str, value: &Value) -> Result<(), String> {
        kind.check(&self.outline, target, value)
    }
}

/// Returns the different values that each of some targets has, in order.
fn values_of<'a>(targets: &[&'a str], found: &[Found]) -> BTreeMap<&'a str, Vec<Value>> {
    let mut values: BTreeMap<&str, Vec<Value>> =
        targets.iter().map(|target| (*target, Vec::new())).collect();
    let mut seen = BTreeSet::new();
    for Found { target, value, .. } in found {
        if let Some(values) = values.get_mut(target.as_str())
            && seen.insert((target, value))
        {
            values.push(value.clone());
        }
    }
    values
}
