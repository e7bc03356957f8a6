//! The difference between two runs, in words.

use windtunnel_console::capitalized;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::results::{Count, Downtime};
use windtunnel_engine::world::what_if::{Change, OtherLeader, Remark, RemarkKind, Run};
use windtunnel_view::base::format::{self, grouped};
use windtunnel_view::panels::results::period_length;
use windtunnel_view::text::caption::describe_input;

use super::judged::Judged;

/// The number of differences that fit into a sentence.
const MAX_CLAUSES: usize = 2;
/// The least difference in publish latency that is told. Smaller differences only come from which server an
/// app is connected to.
const MIN_LATENCY_DIFFERENCE: Span = Span::millis(1);
/// The least difference in the duration of the runs that is told.
const MIN_DURATION_DIFFERENCE: Span = Span::millis(300);
/// The least difference in the longest downtime that is told.
const MIN_DOWNTIME_DIFFERENCE: Span = Span::millis(100);

/// A count, as the subject of a sentence.
pub(super) struct Topic {
    pub(super) count: Count,
    /// What is counted, in the singular.
    noun: &'static str,
    /// What is true of it, after "is" or "are".
    state: &'static str,
    /// The outcome of a run that has it; empty if the count is not reported as an outcome.
    pub(super) outcome: &'static str,
}

const fn topic(
    count: Count,
    noun: &'static str,
    state: &'static str,
    outcome: &'static str,
) -> Topic {
    Topic { count, noun, state, outcome }
}

/// The counts that are worth a sentence, the worst first.
pub(super) static TOPICS: [Topic; 17] = [
    topic(Count::Lost, "acknowledged message", "lost", "An acknowledged message was lost"),
    topic(
        Count::Unreachable,
        "acknowledged message",
        "only on unreachable servers",
        "A message was only on unreachable servers",
    ),
    topic(
        Count::LeftBehind,
        "acknowledged message",
        "left behind",
        "A failover left a message behind",
    ),
    topic(Count::RemovedUnread, "message", "removed unread", "A message was removed unread"),
    topic(Count::Undone, "task", "removed but not done", "A task was removed but not done"),
    topic(Count::Missed, "message", "missed by a copy", "A mirror or source missed a message"),
    topic(Count::LostUpdates, "update", "lost", "An update was lost"),
    topic(Count::Skipped, "message", "skipped by workers", "Workers skipped a message"),
    topic(Count::Repeated, "message", "repeated by workers", "Workers repeated a message"),
    topic(Count::StoredTwice, "message", "stored twice", "A message was stored twice"),
    topic(Count::DoneTwice, "message", "done twice", "A message was done twice"),
    topic(Count::GivenUp, "message", "given up", "A message was given up"),
    topic(Count::Rejected, "message", "rejected", "A message was rejected"),
    topic(Count::Unanswered, "message", "left without an answer", "A message got no answer"),
    topic(
        Count::StoredAnyway,
        "message",
        "stored without an ack",
        "A message was stored without an ack",
    ),
    topic(Count::DeliveredAgain, "message", "delivered again", "A message was delivered again"),
    topic(Count::Acknowledged, "message", "acknowledged", ""),
];

/// The original and the changed run.
type Sides<'a> = [&'a Judged; 2];

/// Returns the verdict on a changed run: what matters most about it, and what is still open.
pub(super) fn verdict(change: &Change, sides: Sides<'_>, remarks: &[Remark]) -> String {
    let [original, changed] = sides;
    let open = match [original, changed].map(Judged::describe_open_work) {
        [None, None] => String::new(),
        [_, Some(after)] if original.open == changed.open => {
            format!(" At the end of both runs, {after}.")
        }
        [None, Some(after)] => format!(" At the end, {after}."),
        [Some(before), None] => format!(" At the end of the original only, {before}."),
        [Some(before), Some(after)] => format!(" At the end, {after} (originally, {before})."),
    };
    main_difference(change, sides, remarks) + &open
}

/// Returns the sentence that says what matters most about a changed run: "With R1, …".
fn main_difference(change: &Change, sides: Sides<'_>, remarks: &[Remark]) -> String {
    let counts = TOPICS.iter().filter_map(|topic| {
        let [before, after] = sides.map(|side| side.results.count(topic.count));
        (before != after).then(|| count_clause(topic, before, after))
    });
    let mut clauses: Vec<String> = counts.collect();
    clauses.extend(failure_clause(remarks));
    let has_same_counts = clauses.is_empty();
    clauses.extend(other_clauses(sides));
    if clauses.is_empty() {
        clauses.extend(duration_clause(sides));
    }
    clauses.truncate(MAX_CLAUSES);
    // That a slow link does not slow the publishers down is an answer, too.
    let [before, after] = sides.map(|side| side.results.latency);
    let is_as_fast = before
        .zip(after)
        .is_some_and(|(before, after)| !differs([before, after], MIN_LATENCY_DIFFERENCE));
    let same = if change.kind == "latency" && is_as_fast {
        "the counts are the same, and the publish latency is about the same"
    } else {
        "the counts are the same"
    };
    let label = capitalized(&change.label());
    let text = clauses.join(", and ");
    match (has_same_counts, clauses.is_empty()) {
        (_, true) => format!("{label}, {same}."),
        (true, _) => format!("{label}, {same}, but {text}."),
        _ => format!("{label}, {text}."),
    }
}

fn failure_clause(remarks: &[Remark]) -> Option<String> {
    match remarks.iter().filter(|remark| matches!(remark.kind, RemarkKind::Failed(_))).count() {
        0 => None,
        1 => Some("1 request fails".to_owned()),
        many => Some(format!("{many} requests fail")),
    }
}

fn duration_clause(sides: Sides<'_>) -> Option<String> {
    let [before, after] = sides.map(|side| side.duration);
    // A run with open work has no length to compare.
    let have_ended = sides.iter().all(|side| side.open.is_empty());
    (have_ended && differs([before, after], MIN_DURATION_DIFFERENCE))
        .then(|| format!("the run takes {after} (originally {before})"))
}

fn count_clause(Topic { noun, state, .. }: &Topic, before: u64, after: u64) -> String {
    let subject = match after {
        0 => format!("no {noun} is"),
        1 => format!("1 {noun} is"),
        _ => format!("{} are", format::count(after, noun)),
    };
    let before = if before == 0 { "none".to_owned() } else { grouped(before) };
    format!("{subject} {state} (originally {before})")
}

/// Returns the differences in times that are large enough to notice. The peaks of backlog and lag are left
/// to the charts: they are sampled, so a short one can be missed.
fn other_clauses(sides: Sides<'_>) -> impl Iterator<Item = String> {
    let [original, changed] = sides;
    let downtime = |measure| downtime_clause(sides, measure);
    let latency = original.results.latency.zip(changed.results.latency);
    let latency =
        latency.filter(|(before, after)| differs([*before, *after], MIN_LATENCY_DIFFERENCE));
    let latency = latency
        .map(|(before, after)| format!("a publish takes {after} on average (originally {before})"));
    [downtime(Downtime::FailedPublishes), latency, downtime(Downtime::NoLeader)]
        .into_iter()
        .flatten()
}

/// Compares the longest periods of a measure.
fn downtime_clause(sides: Sides<'_>, measure: Downtime) -> Option<String> {
    let periods = sides.map(|side| side.results.periods(measure).first());
    // A period that may still last has no length to compare.
    let is_ongoing = periods.iter().flatten().any(|it| !it.is_over);
    if is_ongoing
        || !differs(sides.map(|side| side.results.longest(measure)), MIN_DOWNTIME_DIFFERENCE)
    {
        return None;
    }
    let [before, after] = periods;
    let originally = before.map_or_else(|| "0 s".to_owned(), period_length);
    Some(match (measure, after.map(|after| (after.name(), period_length(after)))) {
        (Downtime::NoLeader, Some((name, after))) => {
            format!("{name} has no leader for {after} (originally {originally})")
        }
        (Downtime::NoLeader, None) => {
            format!(
                "{} does not wait for a new leader (originally for {originally})",
                before?.name()
            )
        }
        (Downtime::FailedPublishes, Some((name, after))) => {
            format!("the publishes of {name} fail for {after} (originally {originally})")
        }
        (Downtime::FailedPublishes, None) => {
            format!(
                "the publishes of {} are not interrupted (originally for {originally})",
                before?.name()
            )
        }
    })
}

/// Returns the sentence that names the streams whose first leader differs, although that was not asked for.
pub(super) fn other_leaders(others: &[OtherLeader]) -> Option<String> {
    let clause = |OtherLeader { stream, original, changed }: &OtherLeader| {
        format!("{changed} leads {stream} at first (originally {original})")
    };
    let clauses: Vec<String> = others.iter().map(clause).collect();
    (!clauses.is_empty()).then(|| format!("Also, {}.", format::list(&clauses)))
}

/// Returns the sentence about the apps that were stopped so that the runs could settle, if any were.
pub(super) fn stopped_apps(sides: Sides<'_>) -> Option<String> {
    let mut apps: Vec<String> = sides.iter().flat_map(|side| side.stopped_apps.clone()).collect();
    apps.sort();
    apps.dedup();
    let verb = match apps.len() {
        0 => return None,
        1 => "is",
        _ => "are",
    };
    Some(format!("To let both runs settle, {} {verb} stopped at the end.", format::list(&apps)))
}

/// Returns whether two times differ by at least a tenth of the longer one, and by at least `least`.
fn differs([a, b]: [Span; 2], least: Span) -> bool {
    a.0.abs_diff(b.0) >= least.0.max(a.0.max(b.0) / 10)
}

/// Returns a sentence for each action that went another way, each once. Those that did not happen come first.
pub(super) fn remarks(original: &Run, remarks: &[Remark]) -> Vec<String> {
    let mut remarks: Vec<&Remark> = remarks.iter().collect();
    remarks.sort_by_key(|remark| matches!(remark.kind, RemarkKind::Moved(_)));
    let mut sentences: Vec<String> = Vec::new();
    for remark in remarks {
        let input = remark.action.and_then(|action| original.inputs.get(action));
        let action = input.map_or_else(
            || "A request of the setup".to_owned(),
            |logged| format!("“{}”", describe_input(&logged.input)),
        );
        let sentence = match &remark.kind {
            RemarkKind::Skipped(why) => format!("{action} no longer applies: {why}."),
            RemarkKind::Failed(why) => format!("{action} fails: {why}."),
            RemarkKind::Overridden => format!("{action} no longer changes this setting."),
            RemarkKind::OtherLibrary(change) => change.to_string(),
            RemarkKind::Moved(input) => {
                format!(
                    "{action} becomes “{}”: the servers have other roles.",
                    describe_input(input)
                )
            }
        };
        if !sentences.contains(&sentence) {
            sentences.push(sentence);
        }
    }
    sentences
}
