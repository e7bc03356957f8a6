//! The details behind a count or a chart, as a table in which each row links to its moment.

use windtunnel_diagnosis::cause::state::NO_LEADER;
use windtunnel_engine::kernel::Time;
use windtunnel_engine::world::results::{
    CountedMessage, Downtime, Dropped, Period, Placement, PublishOutcome, TrackedMessage,
};
use windtunnel_query::format::clock;
use windtunnel_text::{count, escaped, grouped, list};

use super::{Figure, ResultsChart, Runs, period_length};

/// The number of messages that are listed, at most.
const MAX_LISTED: usize = 100;
/// The number of characters of a payload that are shown.
const MAX_PAYLOAD_CHARS: usize = 32;

/// A table of messages, periods or values.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Listing {
    /// The index of the run whose moments it leads to.
    pub run: usize,
    /// Its title.
    pub title: String,
    /// What it lists, in a sentence or two.
    pub note: String,
    /// The heads of the columns after the time.
    pub columns: Vec<String>,
    /// Its rows.
    pub rows: Vec<ListingRow>,
}

/// A row of a listing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListingRow {
    /// Its time, as on the playback bar.
    pub time: String,
    /// The moment it leads to.
    pub target: RowTarget,
    /// A text for each column.
    pub cells: Vec<String>,
}

/// The moment that a row links to. It is not identified by an event, because history may forget events.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RowTarget {
    /// A position in its history.
    Position(u64),
    /// A virtual time.
    Time(Time),
}

impl Runs {
    /// Returns the messages or the periods behind a figure of a run.
    pub fn list(&self, run: usize, figure: Figure) -> Option<Listing> {
        let (name, results) = self.all.get(run)?;
        let label = figure.label();
        let mut note = figure.meaning().to_owned();
        let (columns, rows) = match figure {
            Figure::Time(measure) => {
                let subject = match measure {
                    Downtime::NoLeader => "Stream",
                    Downtime::FailedPublishes => "App",
                };
                (
                    [subject, "What happened"],
                    results.periods(measure).iter().map(period_row).collect(),
                )
            }
            Figure::Count(counted) => {
                let mut entries: Vec<CountedMessage<'_>> =
                    results.entries(counted).take(MAX_LISTED).collect();
                entries.reverse();
                entries.sort_by_key(|entry| entry.moment);
                if (entries.len() as u64) < results.count(counted) {
                    let total = grouped(results.count(counted));
                    note = format!("{note} These are the last {} of {total}.", entries.len());
                }
                (["Message", "What happened"], entries.iter().map(message_row).collect())
            }
        };
        let title = if self.all.len() > 1 { format!("{label}, {name}") } else { label.to_owned() };
        Some(Listing { run, title, note, columns: columns.map(str::to_owned).to_vec(), rows })
    }

    /// Returns the values of a chart, with a row for each change.
    pub fn list_chart(&self, chart: &ResultsChart) -> Listing {
        let names = chart.lines.iter().map(|line| line.name.clone());
        let row = |(at, mut cells, faults): (Time, Vec<String>, String)| {
            cells.push(faults);
            ListingRow { time: clock(at), target: RowTarget::Time(at), cells }
        };
        let mut rows: Vec<ListingRow> = chart.intervals().map(row).collect();
        rows.dedup_by(|later, earlier| later.cells == earlier.cells);
        Listing {
            run: self.on_stage,
            title: chart.kind.title.to_owned(),
            note: format!(
                "{} Each value applies until the time of the next row.",
                chart.kind.meaning
            ),
            columns: names.chain(["Faults".to_owned()]).collect(),
            rows,
        }
    }
}

fn period_row(period: &Period) -> ListingRow {
    let length = period_length(period);
    let mut what = match (&period.client, &period.stream) {
        (None, _) => format!("It had {NO_LEADER} for {length}."),
        (Some(_), None) => format!("No stream listened on its subject for {length}."),
        (Some(_), Some(stream)) => format!("Its publishes to {} failed for {length}.", stream.name),
    };
    if period.client.is_some() && !period.is_over {
        what.push_str(" It has received no answer since.");
    }
    let time = clock(period.from.at);
    let target = RowTarget::Position(period.from.position);
    ListingRow { time, target, cells: vec![period.name().to_owned(), what] }
}

fn message_row(CountedMessage { moment, message }: &CountedMessage<'_>) -> ListingRow {
    let name = format!("{} {}", message.subject, escaped(&message.excerpt, MAX_PAYLOAD_CHARS));
    let time = clock(moment.at);
    let target = RowTarget::Position(moment.position);
    ListingRow { time, target, cells: vec![name, story(message)] }
}

/// Returns what happened to a message: "shop sent it 2 times and got an ack. ORDERS stored it as 1 and 2."
fn story(message: &TrackedMessage) -> String {
    let mut sentences = Vec::new();
    if let Some(client) = &message.client {
        let times = if message.tries > 1 {
            format!(" {}", count(message.tries.into(), "time"))
        } else {
            String::new()
        };
        let outcome = match &message.outcome {
            PublishOutcome::Sent => String::new(),
            PublishOutcome::Rejected(error) => format!(" and got the error \"{error}\""),
            PublishOutcome::Unanswered => " and got no answer".to_owned(),
            PublishOutcome::Acknowledged => " and got an ack".to_owned(),
        };
        sentences.push(match message.tries {
            0 => format!("{client} had no connection to send it on."),
            _ => format!("{client} sent it{times}{outcome}."),
        });
    }
    let mut placements: Vec<&Placement> = message.placements.iter().collect();
    placements.sort_by_key(|place| &place.stream);
    // A single copy in a mirror or an aggregate is expected, so it is left out.
    let is_worth_listing = |places: &&[&Placement]| !matches!(places, [only] if only.is_copy());
    for places in placements.chunk_by(|a, b| a.stream == b.stream).filter(is_worth_listing) {
        let seqs: Vec<String> = places.iter().map(|place| place.id.seq.to_string()).collect();
        let stream = places.first().map_or("", |place| &*place.stream.name);
        sentences.push(format!("{stream} stored it as {}.", list(&seqs)));
    }
    if let Some(Dropped { stream, id, earlier, .. }) = message.dropped() {
        sentences.push(format!(
            "{} did not store it, because its ID \"{id}\" was already that of message {}.",
            stream.name, earlier.seq
        ));
    }
    let copies: Vec<&str> = message.counted_misses().map(|miss| &*miss.copy.name).collect();
    if !copies.is_empty() {
        sentences.push(format!("{} missed it.", list(&copies)));
    }
    if message.redeliveries > 0 {
        sentences
            .push(format!("It was redelivered {}.", count(message.redeliveries.into(), "time")));
    }
    sentences.join(" ")
}
