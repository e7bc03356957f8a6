//! The readings of a row in one run: a value for each stream, consumer or app that it is about.

use std::collections::BTreeMap;
use std::sync::Arc;

use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::world::results::{ConsumerKey, StreamAddress, StreamKey};
use windtunnel_engine::world::{ConsumerView, World};
use windtunnel_query::Entity;
use windtunnel_query::format::spoken;
use windtunnel_text::grouped;

/// The values of a row in one run.
pub(super) type Readings = BTreeMap<RowSubject, RowValue>;

/// The thing that a value is about. It is the same in both runs, which may create a stream at different
/// times, so a row stands for an address.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum RowSubject {
    Stream(StreamAddress),
    Consumer {
        stream: StreamAddress,
        name: Arc<str>,
    },
    App(Arc<str>),
    /// The consumer, key or object that an app has read.
    Read {
        app: Arc<str>,
        name: String,
    },
    /// The run, or that part of it for which no stream is known.
    Run,
}

/// The value of a row for one subject.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum RowValue {
    Flag(bool),
    Count(u64),
    /// A count from a record that has forgotten old messages.
    AtLeast(u64),
    /// A count with a remark: "1 (1 stored anyway)".
    Remarked(u64, String),
    Time(Measured),
    Text(String),
    /// The run has nothing to measure.
    Missing,
}

/// A length of time.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Measured {
    pub(super) length: Span,
    /// Its beginning, if it is one stretch of the run.
    pub(super) from: Option<Time>,
    /// The least difference that a user could notice. A difference below a tenth of `length` is ignored too.
    pub(super) resolution: Span,
    /// True if it may have gone on after the end of the measurement.
    pub(super) is_open: bool,
    /// The place of the measurement, if the row takes the longest of several.
    pub(super) at: Option<RowSubject>,
}

impl RowSubject {
    pub(super) fn consumer(view: &ConsumerView<'_>) -> Self {
        Self::for_consumer(&view.key())
    }

    pub(super) fn for_consumer(key: &ConsumerKey) -> Self {
        Self::Consumer { stream: key.stream.address(), name: Arc::clone(&key.name) }
    }

    /// Returns whether a value of this subject can include what has happened in a stream.
    pub(super) fn covers(&self, stream: &StreamKey) -> bool {
        match self {
            Self::Stream(address) | Self::Consumer { stream: address, .. } => stream.is_at(address),
            Self::App(_) | Self::Read { .. } | Self::Run => true,
        }
    }

    /// Returns the thing on the stage, if a world has it.
    pub(super) fn entity(&self, world: &World) -> Option<Entity> {
        match self {
            Self::Stream(key) => {
                let cluster = world.stream_at(key)?.cluster;
                Some(Entity::Stream { cluster, name: Arc::clone(&key.name) })
            }
            Self::Consumer { stream, name } => {
                let cluster = world.stream_at(stream)?.cluster;
                world.consumer(cluster, &stream.name, name)?;
                Some(Entity::consumer(cluster, &stream.name, name))
            }
            Self::App(app) | Self::Read { app, .. } => world.process(app).map(Entity::App),
            Self::Run => None,
        }
    }
}

impl Measured {
    /// Returns whether two outages were those of different apps.
    fn hits_other_app(&self, other: &Self) -> bool {
        matches!((&self.at, &other.at), (Some(RowSubject::App(a)), Some(RowSubject::App(b))) if a != b)
    }

    /// Returns whether it is certainly and noticeably longer than another time.
    pub(super) fn exceeds(&self, other: &Self) -> bool {
        let least = self.resolution.0.max(self.length.0 / 10);
        !other.is_open
            && self.length.0.saturating_sub(other.length.0) >= least
            && spoken(self.length) != spoken(other.length)
    }
}

impl RowValue {
    pub(super) const fn is_zero(&self) -> bool {
        matches!(self, Self::Flag(false) | Self::Count(0) | Self::AtLeast(0) | Self::Missing)
    }

    /// Returns its number, or zero if it is no count.
    pub(super) const fn count(&self) -> u64 {
        match self {
            Self::Count(count) | Self::AtLeast(count) | Self::Remarked(count, _) => *count,
            _ => 0,
        }
    }

    /// Returns whether someone could tell it from another value.
    pub(super) fn differs_from(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Time(a), Self::Time(b)) => a.exceeds(b) || b.exceeds(a) || a.hits_other_app(b),
            // A time that only one run has is no difference: the rows with counts already show that the other
            // run had nothing to measure.
            (Self::Time(_), Self::Missing) | (Self::Missing, Self::Time(_)) => false,
            _ => self != other && !(self.is_zero() && other.is_zero()),
        }
    }

    pub(super) const fn measured_at(&self) -> Option<&RowSubject> {
        match self {
            Self::Time(time) => time.at.as_ref(),
            _ => None,
        }
    }

    pub(super) fn format(&self) -> String {
        match self {
            Self::Flag(true) => "yes".to_owned(),
            Self::Flag(false) => "no".to_owned(),
            Self::Count(count) => grouped(*count),
            Self::AtLeast(count) => format!("at least {}", grouped(*count)),
            Self::Remarked(count, remark) => format!("{} ({remark})", grouped(*count)),
            Self::Time(time) if time.length == Span::ZERO => "0 s".to_owned(),
            Self::Time(time) if time.is_open => format!("at least {}", spoken(time.length)),
            Self::Time(time) => spoken(time.length),
            Self::Text(text) => text.clone(),
            Self::Missing => "none".to_owned(),
        }
    }
}

/// Returns the sum of the numbers for each subject.
pub(super) fn sums(numbers: impl IntoIterator<Item = (RowSubject, u64)>) -> Readings {
    let mut sums: BTreeMap<RowSubject, u64> = BTreeMap::new();
    for (subject, number) in numbers {
        let sum = sums.entry(subject).or_default();
        *sum = sum.saturating_add(number);
    }
    sums.into_iter().map(|(subject, sum)| (subject, RowValue::Count(sum))).collect()
}

/// Returns the sum of the counts of all subjects.
pub(super) fn total(readings: &Readings) -> u64 {
    readings.values().fold(0, |sum, value| sum.saturating_add(value.count()))
}

/// Returns "yes" for each subject.
pub(super) fn flags(subjects: impl IntoIterator<Item = RowSubject>) -> Readings {
    subjects.into_iter().map(|subject| (subject, RowValue::Flag(true))).collect()
}
