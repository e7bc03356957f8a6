//! Active faults, and faults that can be injected.

use windtunnel_engine::world::Input;
use windtunnel_query::Entity;

use super::inspection::{Action, InspectorActionKind};

/// The faults at a moment.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Faults {
    /// The active and the scheduled faults.
    pub active: Vec<ActiveFault>,
    /// Further actions for the selected thing: the less usual faults.
    pub more: Vec<Action>,
    /// The adjustable faults of the selected thing.
    pub levels: Vec<FaultLevels>,
    /// The servers and applications that can be on a side of a partition, by their names in inputs.
    pub parties: Vec<String>,
}

/// An active or scheduled fault.
#[derive(Debug, Clone, PartialEq)]
pub struct ActiveFault {
    /// Its description in words.
    pub text: String,
    /// The thing it affects.
    pub entity: Entity,
    /// The inputs that heal it; none for a scheduled fault, which only [`Input::HealAll`] removes.
    pub heal_inputs: Vec<Input>,
}

/// A fault that has several levels, such as the slowness of a disk or the offset of a clock.
#[derive(Debug, Clone, PartialEq)]
pub struct FaultLevels {
    /// The property it sets: "Its clock".
    pub name: &'static str,
    /// Its icon.
    pub kind: InspectorActionKind,
    /// The possible values, in order, including the current one.
    pub choices: Vec<FaultLevel>,
}

/// A level of an adjustable fault.
#[derive(Debug, Clone, PartialEq)]
pub struct FaultLevel {
    /// Its label, a word or two: "+1 h", "right".
    pub text: String,
    /// True if it is the current value.
    pub on: bool,
    /// False for the level at which nothing is wrong.
    pub fault: bool,
    /// The reason why it cannot be chosen now, if it cannot.
    pub refused: Option<String>,
    /// The input that sets it.
    pub input: Input,
}
