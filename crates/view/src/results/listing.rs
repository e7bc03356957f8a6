//! What is behind a count or a chart, as a table in which each row leads to its moment.

use crate::base::format::{clock, count, escaped, grouped, list};
use windtunnel_engine::kernel::Time;
use windtunnel_engine::world::results::{Count, CountedMessage, Outage, Outcome, TrackedMessage};

use super::{Chart, Runs, outage_length};

/// The number of messages that are listed, at most.
const LISTED: usize = 100;
/// The number of characters of a payload that are shown.
const PAYLOAD: usize = 32;

/// A table of messages, outages or values.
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
    pub target: Target,
    /// A text for each column.
    pub cells: Vec<String>,
}

/// A moment of a run. Its events may be forgotten, so it is not named by one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Target {
    /// A position in its history.
    Position(u64),
    /// A virtual time.
    Time(Time),
}

impl Runs {
    /// Returns the messages of a count in a run, or its outages.
    pub fn list_count(&self, run: usize, counted: Count) -> Option<Listing> {
        let (name, results) = self.all.get(run)?;
        let label = counted.label();
        let mut note = counted.meaning().to_owned();
        let (columns, rows) = if counted == Count::LongestOutage {
            if !results.leaderless.is_empty() {
                let names: Vec<String> =
                    results.leaderless.iter().map(ToString::to_string).collect();
                note = format!("Still down, without a leader: {}. {note}", list(&names));
            }
            (["Publisher", "Outage"], results.outages.iter().map(outage_row).collect())
        } else {
            let mut entries: Vec<CountedMessage<'_>> =
                results.entries(counted).take(LISTED).collect();
            entries.reverse();
            entries.sort_by_key(|entry| entry.moment);
            if (entries.len() as u64) < results.count(counted) {
                let all = grouped(results.count(counted));
                note = format!("{note} These are the last {} of {all}.", entries.len());
            }
            (["Message", "What happened"], entries.iter().map(message_row).collect())
        };
        let title = if self.all.len() > 1 { format!("{label}, {name}") } else { label.to_owned() };
        Some(Listing { run, title, note, columns: columns.map(str::to_owned).to_vec(), rows })
    }

    /// Returns the values of a chart, with a row for each change.
    pub fn list_chart(&self, chart: &Chart) -> Listing {
        let names = chart.lines.iter().map(|line| line.name.clone());
        let row = |(at, mut cells, faults): (Time, Vec<String>, String)| {
            cells.push(faults);
            ListingRow { time: clock(at), target: Target::Time(at), cells }
        };
        let mut rows: Vec<ListingRow> = chart.intervals().map(row).collect();
        rows.dedup_by(|later, earlier| later.cells == earlier.cells);
        Listing {
            run: self.on_stage,
            title: chart.kind.title.to_owned(),
            note: format!("{} A value holds until the next row.", chart.kind.meaning),
            columns: names.chain(["Faults".to_owned()]).collect(),
            rows,
        }
    }
}

fn outage_row(outage: &Outage) -> ListingRow {
    let what = format!("No answer from {} for {}.", outage.stream, outage_length(outage));
    let time = clock(outage.from.at);
    let target = Target::Position(outage.from.position);
    ListingRow { time, target, cells: vec![outage.client.to_string(), what] }
}

fn message_row(CountedMessage { moment, message }: &CountedMessage<'_>) -> ListingRow {
    let name = format!("{} {}", message.subject, escaped(&message.excerpt, PAYLOAD));
    let time = clock(moment.at);
    let target = Target::Position(moment.position);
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
            Outcome::Sent => String::new(),
            Outcome::Rejected(error) => format!(" and got the error \"{error}\""),
            Outcome::Unanswered => " and got no answer".to_owned(),
            Outcome::Acknowledged => " and got an ack".to_owned(),
        };
        sentences.push(format!("{client} sent it{times}{outcome}."));
    }
    let originals: Vec<_> = message.originals().collect();
    for places in originals.chunk_by(|a, b| a.stream == b.stream) {
        let seqs: Vec<String> = places.iter().map(|place| place.id.seq.to_string()).collect();
        let stream = places.first().map_or("", |place| &*place.stream.name);
        sentences.push(format!("{stream} stored it as {}.", list(&seqs)));
    }
    if message.redeliveries > 0 {
        sentences
            .push(format!("It was redelivered {}.", count(message.redeliveries.into(), "time")));
    }
    sentences.join(" ")
}
