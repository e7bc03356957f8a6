//! The entries of the table of faults.

use std::fmt;

use crate::kernel::{EventId, Span};
use crate::world::{Input, InputError, World};

use super::{Experiments, Fault, FaultTarget, MachineCondition};

/// A kind of fault: an entry of the table.
pub struct FaultKind {
    /// Its keyword at the console and in lessons.
    pub name: &'static str,
    /// Its name in share links.
    pub(super) tag: &'static str,
    /// The kind of its target.
    pub target: FaultTarget,
    /// How [`Fault::value`] is read.
    pub value_kind: ValueKind,
    /// Its help, in one line.
    pub help: &'static str,
    /// More lines of help.
    pub notes: &'static [&'static str],
    /// The picture beside its name in menus.
    pub icon: FaultIcon,
    /// The sentence when it is injected. `{}` stands for a name, `{value}` for the value, `{of}` for the
    /// affected stream or cluster, `{sides}` for the sides of a partition.
    pub(super) sentence: &'static str,
    /// The sentence while it is active, if that differs.
    pub(super) state: &'static str,
    /// The sentence when its value becomes neutral.
    pub(super) healed: &'static str,
    /// One or two words that are shown on its target while it is active. Empty for none.
    pub badge: &'static str,
    /// The menus that offer it.
    pub menu_entries: &'static [MenuEntry],
    /// Its part in what-ifs and in the test of a design.
    pub experiments: Experiments,
    /// Examples for tests, in the test world `one-order`.
    pub examples: &'static [Example],
    /// Its getter and setter, if it is a condition of a server's machine.
    pub(super) machine: Option<MachineCondition>,
    /// Checks that a fault of this kind is possible, once its target is known to exist.
    pub(super) limit: fn(&World, &Fault) -> Result<(), InputError>,
    /// Applies it.
    pub(super) apply: fn(&mut World, &Fault) -> Result<EventId, InputError>,
    /// Returns the active faults of its kind.
    pub(super) active: fn(&'static Self, &World) -> Vec<Fault>,
    /// Returns the input that heals it.
    pub(super) heal: fn(&Fault) -> Option<Input>,
}

/// The name of a fault's icon. The crate `shapes` has the drawings.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FaultIcon {
    /// An arrow to the right.
    Arrow,
    /// A circle with a slash.
    Ban,
    /// A bolt of lightning.
    Bolt,
    /// A clock.
    Clock,
    /// A crown.
    Crown,
    /// A disk with a crack.
    DamagedDisk,
    /// A disk.
    Disk,
    /// An arrow out of a door.
    Exit,
    /// An envelope with a cross.
    LostMail,
    /// Two bars.
    Pause,
    /// A power button.
    Power,
    /// Scissors.
    Scissors,
    /// A square.
    Stop,
}

/// One fault in each of its notations.
#[derive(Debug, Clone, Copy)]
pub struct Example {
    /// The console command that injects it, without `fault`.
    pub command: &'static str,
    /// Its form in share links.
    pub json: &'static str,
    /// The sentence while it is active; empty if it never is.
    pub state: &'static str,
}

/// The kind of a fault's value.
#[derive(Debug, Clone, Copy)]
pub enum ValueKind {
    /// The fault has no value.
    None,
    /// An option that is on or off.
    Switch(FaultOption),
    /// A duration, in nanoseconds.
    Duration(Levels),
    /// A signed duration, in nanoseconds. At the console, the switch makes it negative.
    Offset(Levels, FaultOption),
    /// The affected stream: one, or all that the target has.
    Stream,
}

/// An option of a fault.
#[derive(Debug, Clone, Copy)]
pub struct FaultOption {
    /// Its name at the console and in lessons.
    pub name: &'static str,
    /// Its name in share links.
    pub(super) field: &'static str,
    /// Its description in the console's help.
    pub help: &'static str,
    /// The words that it adds to the sentence.
    pub(super) adds: &'static str,
}

/// The description and the usual steps of a fault's numeric value.
#[derive(Debug, Clone, Copy)]
pub struct Levels {
    /// Its name at the console.
    pub name: &'static str,
    /// Its name in share links.
    pub(super) field: &'static str,
    /// Its description in the console's help.
    pub help: &'static str,
    /// Its label on the page, before the value.
    pub label: &'static str,
    /// The usual values in nanoseconds, smallest first. Zero, the neutral one, is among them.
    pub steps: &'static [i64],
    /// The neutral value in words.
    pub neutral: &'static str,
}

/// An entry of a menu that offers a fault.
#[derive(Debug, Clone, Copy)]
pub struct MenuEntry {
    /// The kind of thing whose menu has the entry.
    pub on: FaultMenuTarget,
    /// The label of the entry. `{}` stands for the name of the target.
    pub label: &'static str,
    /// The value that it sets.
    pub value: i64,
}

/// The things that have a menu with faults.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FaultMenuTarget {
    /// A server that is not down.
    Server,
    /// A server of a cluster of several.
    Member,
    /// A running server that follows a meta leader.
    MetaFollower,
    /// A server that leads a replicated stream.
    Leader,
    /// An app.
    App,
    /// A stream with several replicas.
    Stream,
    /// A cluster with a server that is not down.
    Cluster,
    /// A cluster of several servers.
    Voters,
    /// A link, once for both directions.
    Link,
    /// A link, once for each direction.
    Direction,
}

impl FaultMenuTarget {
    /// Returns an entry of this menu that injects a fault without a value.
    pub(super) const fn entry(self, label: &'static str) -> MenuEntry {
        MenuEntry { on: self, label, value: Fault::NO_VALUE }
    }
}

impl FaultKind {
    /// Returns a kind of fault without a value, which is never active.
    pub(super) const fn new(
        name: &'static str,
        tag: &'static str,
        target: FaultTarget,
        help: &'static str,
        experiments: Experiments,
        apply: fn(&mut World, &Fault) -> Result<EventId, InputError>,
    ) -> Self {
        Self {
            name,
            tag,
            target,
            value_kind: ValueKind::None,
            help,
            notes: &[],
            icon: FaultIcon::Bolt,
            sentence: "",
            state: "",
            healed: "",
            badge: "",
            menu_entries: &[],
            experiments,
            examples: &[],
            machine: None,
            limit: |_, _| Ok(()),
            apply,
            active: |_, _| Vec::new(),
            heal: |_| None,
        }
    }

    /// Returns a fault of this kind.
    pub const fn fault(&'static self, at: Vec<String>, value: i64) -> Fault {
        Fault { kind: self, at, value, stream: None }
    }

    /// Returns the input that injects this fault into a process, an app or a cluster.
    pub fn at(&'static self, target: impl Into<String>) -> Input {
        self.set(target, Fault::NO_VALUE)
    }

    /// Returns the input that injects this fault with a value.
    pub fn set(&'static self, target: impl Into<String>, value: i64) -> Input {
        Input::Fault(self.fault(vec![target.into()], value))
    }

    /// Returns the input that injects this fault with a duration as its value.
    pub fn with_duration(&'static self, target: impl Into<String>, time: Span) -> Input {
        self.set(target, time.0.try_into().unwrap_or(i64::MAX))
    }

    /// Returns the input that injects this fault into a link.
    pub fn between(&'static self, a: impl Into<String>, b: impl Into<String>) -> Input {
        Input::Fault(self.fault(vec![a.into(), b.into()], Fault::NO_VALUE))
    }

    /// Returns the input that injects this fault into one stream of the target or, with `None`, into all
    /// groups.
    pub fn for_stream(&'static self, target: impl Into<String>, stream: Option<String>) -> Input {
        Input::Fault(Fault { stream, ..self.fault(vec![target.into()], Fault::NO_VALUE) })
    }
}

impl ValueKind {
    /// Returns its levels, if it has any.
    pub const fn levels(&self) -> Option<&Levels> {
        match self {
            Self::Duration(levels) | Self::Offset(levels, _) => Some(levels),
            _ => None,
        }
    }

    /// Returns its switch, if it has one.
    pub const fn switch(&self) -> Option<&FaultOption> {
        match self {
            Self::Switch(switch) | Self::Offset(_, switch) => Some(switch),
            _ => None,
        }
    }
}

/// Entries of the table are equal if they have the same name.
impl PartialEq for FaultKind {
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
    }
}

impl Eq for FaultKind {}

impl fmt::Debug for FaultKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)
    }
}
