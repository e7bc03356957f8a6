//! The part that a kind of fault has in what-ifs and in the test of a design. Each row of the table must
//! state it, so that neither of them can omit a new fault by accident.

/// How what-ifs and the test of a design use a kind of fault.
#[derive(Debug, Clone, Copy)]
pub struct Experiments {
    /// The words before its target in a what-if's question, such as "the pause of". Without them, the
    /// question takes the noun of its [`WayDown`], names the ends of a link, or quotes its sentence.
    pub noun: Option<&'static str>,
    /// True if a what-if can heal it after a chosen time.
    pub has_length: bool,
    /// The choices that it adds to the what-if *Kind of failure*.
    pub ways_down: &'static [WayDown],
    /// The rows that it adds to the test of a design.
    pub design_tests: &'static [DesignTestRows],
}

impl Experiments {
    /// A what-if can only leave the fault out, and no design is tested with it.
    pub(super) const NONE: Self =
        Self { noun: None, has_length: false, ways_down: &[], design_tests: &[] };

    /// A what-if can also heal the fault after a chosen time.
    pub(super) const WITH_LENGTH: Self = Self { has_length: true, ..Self::NONE };
}

/// A way in which a server goes down. A what-if can exchange it for any other.
#[derive(Debug, Clone, Copy)]
pub struct WayDown {
    /// Its place among the ways of all faults, counted from 0. Links store it, so a new way comes last.
    pub index: usize,
    /// Its name in the menu and in a talk's file.
    pub name: &'static str,
    /// The words before its target in a what-if's question.
    pub noun: &'static str,
    /// The [value](super::Fault::value) of the fault.
    pub value: i64,
}

/// Rows of the test of a design: one for each target of a kind.
#[derive(Debug, Clone, Copy)]
pub struct DesignTestRows {
    /// Rows with a lower rank come first.
    pub rank: u8,
    /// The things that get the fault in turn.
    pub targets: DesignTestTargets,
    /// The label of a row. `{}` stands for the name of the target.
    pub label: &'static str,
}

/// The things that the test of a design hits with a fault.
#[derive(Debug, Clone, Copy)]
pub enum DesignTestTargets {
    /// Each region, with all its servers.
    Regions,
    /// Each link between regions.
    Links,
    /// Each server that leads something, and is not alone in its region.
    Leaders,
}
