//! The report of a test, as plain data. It says what happened, and gives no advice.

use std::collections::BTreeMap;
use std::sync::Arc;

use windtunnel_engine::world::forecast::SETTLING_LIMIT;
use windtunnel_text::{count, grouped, list};

use super::run::{FAULT_ROUNDS, MAX_RECOVERY_ROUNDS, REPAIR_ROUND, Tally};
use super::services::{Check, Service, ServiceKind};
use crate::model::WorkProgress;
use crate::scoreboard::NewDamage;

/// The most names in the summary of a group of stops.
const MAX_NAMES: usize = 4;

/// The state of *Test this design*.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TestReport {
    /// The rows that are done.
    pub rows: Vec<Arc<TestRow>>,
    /// The work under way.
    pub progress: Option<WorkProgress>,
    /// True if the user has stopped it before its end.
    pub is_stopped: bool,
    /// The sentences about what the test has changed in its clones, or why it cannot run.
    pub notes: Vec<String>,
}

/// What one fault has done.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TestRow {
    /// The fault: "us-east goes down".
    pub label: String,
    /// What the server that it hits leads.
    pub detail: Option<String>,
    /// The things that stopped.
    pub stops: Vec<StopGroup>,
    /// The harm at the end of the run that was not there at its beginning.
    pub damage: Vec<NewDamage>,
    /// The number of acknowledged messages that only unreachable servers had just before the repair.
    pub unreachable: u64,
    /// The stream whose flow *Watch* shows first, as `REGION/STREAM`.
    pub(crate) worst_hit: Option<String>,
}

/// Things of one kind that stopped, and whose stops ended in the same way.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StopGroup {
    /// The things: "Writes to ORDERS and JOBS from eu-west".
    pub what: String,
    /// How their stops ended.
    pub ending: StopEnding,
    /// Each of them.
    pub stops: Vec<Stop>,
}

/// One thing that stopped.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Stop {
    /// The thing: "ORDERS from eu-west".
    pub what: String,
    /// The number of checks that it failed. There is one a second.
    pub seconds: u64,
    /// The reason, in the words of *Why*.
    pub why: Option<String>,
}

/// The end of a stop, from worst to best.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum StopEnding {
    /// The thing had not recovered at the end of the run.
    Never,
    /// It last failed at or after the repair.
    AfterRepair,
    /// It recovered while the fault lasted.
    ByItself,
}

impl TestReport {
    /// Returns the sentences that say how the test works.
    pub fn method() -> String {
        format!(
            "Each row is a run of its own, on a clone of your world. Once a second, every region writes to \
             each stream that it can, and reads its own. The fault is repaired after {FAULT_ROUNDS} s, and \
             the writes go on until all has recovered, for up to {MAX_RECOVERY_ROUNDS} s. Before losses are \
             counted, open work gets up to {SETTLING_LIMIT} more."
        )
    }

    /// Returns the sentences that name the rows with harm, and those in which something did not recover. In
    /// a long table, these rows would be easy to miss.
    pub fn findings(&self) -> Vec<String> {
        let sentence = |what: &str, has_it: fn(&TestRow) -> bool| {
            let labels: Vec<&str> =
                self.rows.iter().filter(|row| has_it(row)).map(|row| &*row.label).collect();
            if labels.is_empty() {
                return None;
            }
            Some(format!("{what} in {}: {}.", count(labels.len() as u64, "run"), labels.join("; ")))
        };
        let harm = sentence("Something was lost, missed or repeated", |row| !row.damage.is_empty());
        let stuck = sentence("Something did not recover", |row| {
            row.stops.iter().any(|group| group.ending == StopEnding::Never)
        });
        harm.into_iter().chain(stuck).collect()
    }
}

impl TestRow {
    /// Returns the sentence about [`Self::unreachable`], unless that is zero.
    pub fn unreachable_text(&self) -> Option<String> {
        if self.unreachable == 0 {
            return None;
        }
        let messages = count(self.unreachable, "acknowledged message");
        Some(format!(
            "Just before the repair, {messages} existed only on servers that were out of reach."
        ))
    }
}

impl StopGroup {
    /// Returns the shortest and the longest of its stops: "4–7 s".
    pub fn length(&self) -> String {
        let seconds = self.stops.iter().map(|stop| stop.seconds);
        match (seconds.clone().min().unwrap_or(0), seconds.max().unwrap_or(0)) {
            (least, most) if least == most => format!("{} s", grouped(most)),
            (least, most) => format!("{}–{} s", grouped(least), grouped(most)),
        }
    }
}

impl StopEnding {
    /// Returns it in words.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Never => "did not recover",
            Self::AfterRepair => "recovered after the repair",
            Self::ByItself => "recovered by itself",
        }
    }

    const fn of(tally: &Tally) -> Self {
        if tally.is_given_up {
            Self::Never
        } else if tally.last_failure >= REPAIR_ROUND {
            Self::AfterRepair
        } else {
            Self::ByItself
        }
    }
}

/// Returns the region from which a service writes.
fn writer(service: &Service) -> Option<&str> {
    match &service.check {
        Check::Call { from, .. } if service.kind == ServiceKind::Write => Some(from),
        _ => None,
    }
}

/// Returns the stream with most of the first kind of damage, or else the one with the longest stop.
pub(super) fn worst_hit(
    services: &[Service],
    tallies: &[Tally],
    damage: &[NewDamage],
) -> Option<String> {
    let damaged = damage.iter().find_map(|it| it.worst_stream.as_ref());
    let of_streams = services.iter().zip(tallies).filter_map(|(service, tally)| {
        let (key, path) = service.stream.as_ref()?;
        Some(((Some(key) == damaged, tally.failures, service.kind), path))
    });
    of_streams.max_by_key(|(rank, _)| *rank).map(|(_, path)| path.clone())
}

/// Groups the services that have failed.
pub(super) fn stops(services: &[Service], tallies: &[Tally], regions: usize) -> Vec<StopGroup> {
    let failed = services.iter().zip(tallies).filter(|(_, tally)| tally.failures > 0);
    let mut by_name: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (service, tally) in failed {
        let key = (StopEnding::of(tally), service.kind, service.name.as_str());
        by_name.entry(key).or_default().push((service, tally));
    }
    let mut groups: BTreeMap<_, (Vec<&str>, Vec<Stop>)> = BTreeMap::new();
    for ((ending, kind, name), members) in by_name {
        // The writers are named unless all of a stream's have failed alike.
        let all = services.iter().filter(|it| it.kind == kind && it.name == name).count();
        let mut writers: Vec<&str> = members.iter().filter_map(|(it, _)| writer(it)).collect();
        if writers.len() == all {
            writers.clear();
        }
        let (names, stops) = groups.entry((ending, kind, writers)).or_default();
        names.push(name);
        for (service, tally) in members {
            let what = match writer(service) {
                Some(region) if regions > 1 => format!("{name} from {region}"),
                _ => name.to_owned(),
            };
            let why = tally.why.as_ref().or(tally.why_interrupted.as_ref()).cloned();
            stops.push(Stop { what, seconds: tally.failures, why });
        }
    }
    let group = |((ending, kind, writers), (names, stops)): ((_, _, Vec<&str>), (Vec<&str>, _))| {
        StopGroup { what: summary(kind, &names, &writers), ending, stops }
    };
    groups.into_iter().map(group).collect()
}

fn summary(kind: ServiceKind, names: &[&str], writers: &[&str]) -> String {
    let is_one = names.len() == 1;
    let names = if names.len() > MAX_NAMES {
        let named = MAX_NAMES - 1;
        format!("{} and {} more", names[..named].join(", "), names.len() - named)
    } else {
        list(names)
    };
    match kind {
        ServiceKind::Write if writers.is_empty() => format!("Writes to {names}"),
        ServiceKind::Write => format!("Writes from {} to {names}", list(writers)),
        ServiceKind::Read => format!("Reads of {names}"),
        ServiceKind::Copy => format!("Copying to {names}"),
        ServiceKind::Consumer if is_one => format!("The consumer {names}"),
        ServiceKind::Consumer => format!("The consumers {names}"),
        ServiceKind::Management => format!("Creating streams and consumers in {names}"),
    }
}
