//! The things that a what-if can change, as a table.
//!
//! Each kind of change has a function that visits all places where a run sets its value: the topology, the
//! setup and the inputs. That function is used both to list the targets and to change one. The rows in
//! `settings` share the function in `field`. To add a kind, write its row and list it in [`CHANGES`].

mod actions;
mod apps;
mod configs;
mod consumer_name;
mod faults;
mod field;
mod kind;
mod latency;
mod message_ids;
mod plan;
mod settings;
mod topology;
mod value;

use serde::{Deserialize, Serialize};

use crate::world::World;
use crate::world::results::StreamKey;

use super::run::Run;
use kind::{Scope, Visitor};
use value::ValueType;

pub use configs::Configured;
pub use field::Target;
pub use kind::ChangeKind;
pub(super) use plan::Plan;
pub use value::Value;

/// The kinds of changes.
pub mod kinds {
    pub use super::actions::{ACTION, ACTION_GAP};
    pub use super::apps::{
        BATCH, FAILURE, IN_PROGRESS, NAK_DELAY, PROCESSING, RETRIES, SERVER, TIMEOUT,
    };
    pub use super::consumer_name::CONSUMER_NAME;
    pub use super::faults::{FAULT, FAULT_KIND, FAULT_LENGTH, FAULT_VICTIM, FREEZE, SHARED_CRASH};
    pub use super::latency::LATENCY;
    pub use super::message_ids::MESSAGE_IDS;
    pub use super::settings::*;
    pub use super::topology::{SEED, SYNC_INTERVAL};
}

/// All kinds of changes, in the order of the menu.
pub static CHANGES: &[&ChangeKind] = &[
    &kinds::REPLICAS,
    &kinds::STORAGE,
    &kinds::RETENTION,
    &kinds::MAX_MSGS,
    &kinds::MAX_MSGS_PER_SUBJECT,
    &kinds::MAX_BYTES,
    &kinds::MAX_MSG_SIZE,
    &kinds::MAX_AGE,
    &kinds::DISCARD,
    &kinds::DUPLICATE_WINDOW,
    &kinds::HISTORY,
    &kinds::TTL,
    &kinds::DELIVER_POLICY,
    &kinds::FILTER,
    &kinds::ACK_POLICY,
    &kinds::ACK_WAIT,
    &kinds::MAX_DELIVER,
    &kinds::MAX_ACK_PENDING,
    &kinds::BACKOFF,
    &kinds::CONSUMER_NAME,
    &kinds::MESSAGE_IDS,
    &kinds::TIMEOUT,
    &kinds::RETRIES,
    &kinds::PROCESSING,
    &kinds::IN_PROGRESS,
    &kinds::BATCH,
    &kinds::FAILURE,
    &kinds::NAK_DELAY,
    &kinds::SERVER,
    &kinds::SYNC_INTERVAL,
    &kinds::LATENCY,
    &kinds::FAULT,
    &kinds::FAULT_LENGTH,
    &kinds::FAULT_VICTIM,
    &kinds::FAULT_KIND,
    &kinds::FREEZE,
    &kinds::SHARED_CRASH,
    &kinds::ACTION_GAP,
    &kinds::ACTION,
    &kinds::SEED,
];

/// One change: a target, such as a stream or a link, has this value throughout the run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Change {
    /// The name of its kind.
    pub kind: String,
    /// The thing that it changes, as its kind names it.
    pub target: String,
    /// The value, as its kind defines it.
    pub value: Value,
}

/// A thing of a run that can be changed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Offer {
    /// The thing, as its kind names it.
    pub target: String,
    /// The values that it has in the run, in order.
    pub values: Vec<Value>,
    /// The values for the menu: those of its kind that are possible here, and would be a change.
    pub ready: Vec<Value>,
}

impl ChangeKind {
    /// Returns the things of a run that it can change.
    pub fn offers(&self, run: &Run) -> Vec<Offer> {
        let mut visitor = Visitor::default();
        self.visit(&mut Plan::from_run(run), &mut visitor);
        let mut offers: Vec<Offer> = Vec::new();
        for found in visitor.found {
            match offers.iter_mut().find(|offer| offer.target == found.target) {
                Some(offer) if offer.values.contains(&found.value) => {}
                Some(offer) => offer.values.push(found.value),
                None => {
                    let target = found.target;
                    let values = vec![found.value];
                    let ready =
                        self.ready.iter().filter_map(|text| self.value_type.parse(text)).collect();
                    offers.push(Offer { target, values, ready });
                }
            }
        }
        for Offer { target, values, ready } in &mut offers {
            ready.retain(|value| {
                values != std::slice::from_ref(value) && self.check(run, target, value).is_ok()
            });
        }
        offers.retain(|offer| !offer.ready.is_empty() || self.takes_text());
        offers
    }

    /// Returns the change of a thing to a value.
    pub fn change(&self, target: &str, value: Value) -> Change {
        Change { kind: self.name.to_owned(), target: target.to_owned(), value }
    }

    /// Returns the change of a thing to a value that was typed.
    ///
    /// # Errors
    /// The text is not a valid value. The message names the valid values.
    pub fn read(&self, run: &Run, target: &str, text: &str) -> Result<Change, String> {
        let value =
            self.value_type.parse(text.trim()).ok_or_else(|| self.value_type.expectation())?;
        self.check(run, target, &value)?;
        Ok(self.change(target, value))
    }

    /// Returns whether the user can type other values than those of the menu.
    pub const fn takes_text(&self) -> bool {
        !self.ready.is_empty()
            && !matches!(self.value_type, ValueType::Choice(_) | ValueType::Replicas)
    }

    /// Returns a value in a word or two: "R1". It is empty for a fault as it was recorded.
    pub fn format(&self, value: &Value) -> String {
        self.value_type.format(value)
    }

    /// Returns the name of its field in the JetStream API, if it is a setting of a stream or consumer.
    pub const fn api_name(&self) -> Option<&'static str> {
        match &self.scope {
            Scope::Config(field) => Some(field.key),
            Scope::Run { .. } => None,
        }
    }

    /// Returns a target in words: "between the servers of us-east".
    pub fn subject(&self, run: &Run, target: &str) -> String {
        match &self.scope {
            Scope::Config(_) => {
                Target::parse(target).map(|it| it.describe(run)).unwrap_or_default()
            }
            Scope::Run { subject, .. } => subject(run, target),
        }
    }

    /// Returns the value that a stream or consumer has in a world. Returns none if that does not exist, if
    /// this is not one of its settings, or if another setting overrides it.
    pub fn value_in(&self, world: &World, target: &str) -> Option<Value> {
        let Scope::Config(field) = &self.scope else { return None };
        field.value_in(&self.value_type, world, Target::parse(target)?)
    }

    /// Checks that a target can have a value.
    ///
    /// # Errors
    /// The value has the wrong type or is out of range. The message names the valid values.
    pub fn check(&self, run: &Run, target: &str, value: &Value) -> Result<(), String> {
        if !self.value_type.accepts(value) {
            return Err(self.value_type.expectation());
        }
        if let (ValueType::Replicas, Value::Number(replicas)) = (&self.value_type, value) {
            let name = Target::parse(target).map_or("", |target| target.cluster);
            let cluster = run.clusters().into_iter().find(|cluster| cluster.name == name);
            let servers = cluster.map_or(1, |cluster| cluster.servers.len() as u64);
            if *replicas > servers && !faults::allows_more_servers(run) {
                return Err(format!(
                    "Each replica needs a server: {name} has room for 1 to {servers}."
                ));
            }
        }
        Ok(())
    }

    fn visit(&self, plan: &mut Plan, visitor: &mut Visitor<'_>) {
        match &self.scope {
            Scope::Config(field) => field.visit(&self.value_type, plan, visitor),
            Scope::Run { visit, .. } => visit(plan, visitor),
        }
    }
}

impl Change {
    /// Returns the change to another seed.
    pub fn seed(seed: u64) -> Self {
        topology::SEED.change("", Value::Number(seed))
    }

    /// Returns whether it changes only the seed.
    pub fn is_seed(&self) -> bool {
        self.kind == topology::SEED.name
    }

    /// Returns the stream whose configuration it changes, in the world of a run.
    pub fn stream(&self, world: &World) -> Option<StreamKey> {
        self.row()?.api_name()?;
        let Target { cluster, stream, consumer: None } = Target::parse(&self.target)? else {
            return None;
        };
        let jetstream = world.topology().jetstream_of(world.cluster_id(cluster)?);
        Some(StreamKey { jetstream, name: stream.into() })
    }

    /// Returns whether it can change the servers on which its stream is placed.
    pub(super) fn affects_placement(&self) -> bool {
        [&kinds::REPLICAS, &kinds::STORAGE, &kinds::MAX_BYTES]
            .iter()
            .any(|kind| kind.name == self.kind)
    }

    /// Returns the change in a few words: "with R1".
    pub fn label(&self) -> String {
        self.row().map_or_else(String::new, |kind| (kind.label)(&kind.format(&self.value)))
    }

    /// Returns the thing that it changes, in words; empty if its label says it all.
    pub fn subject(&self, run: &Run) -> String {
        self.row().map_or_else(String::new, |kind| kind.subject(run, &self.target))
    }

    /// Returns its kind with that thing: "Replicas (ORDERS)". Empty if its label says it all.
    pub fn description(&self, run: &Run) -> String {
        let subject = self.subject(run);
        if subject.is_empty() {
            return String::new();
        }
        self.row().map_or_else(String::new, |kind| format!("{} ({subject})", kind.title))
    }

    /// Changes the plan of a run. Returns the indexes of the inputs that it overrides: those that had
    /// switched the target to another value.
    pub(super) fn apply(&self, run: &Run, plan: &mut Plan) -> Result<Vec<usize>, String> {
        let kind = self.row().ok_or("This page does not know this kind of change.")?;
        kind.check(run, &self.target, &self.value)?;
        if let (ValueType::Replicas, Value::Number(replicas)) = (&kind.value_type, &self.value)
            && let Some(target) = Target::parse(&self.target)
            && faults::allows_more_servers(run)
        {
            plan.add_servers(target.cluster, *replicas as usize);
        }
        let mut visitor = Visitor::changing(&self.target, &self.value);
        kind.visit(plan, &mut visitor);
        let mut found = visitor.found;
        found.retain(|found| found.target == self.target);
        if found.is_empty() {
            return Err("What you want to change does not exist in this run.".to_owned());
        }
        let changed = found
            .iter()
            .zip(found.iter().skip(1))
            .filter(|(before, after)| before.value != after.value);
        Ok(changed
            .filter(|(_, after)| after.value != self.value)
            .filter_map(|(_, after)| after.action)
            .collect())
    }

    /// Returns its kind; none if it comes from a later version.
    pub fn row(&self) -> Option<&'static ChangeKind> {
        CHANGES.iter().copied().find(|kind| kind.name == self.kind)
    }
}
