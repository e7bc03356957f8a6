//! Compares the waits, latencies and downtimes of two runs. Times that differ by little are left out.

use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::results::{Count, Downtime};
use windtunnel_engine::world::what_if::{Change, kinds};
use windtunnel_view::base::format::spoken;

use super::difference::{Aspect, Difference, Direction, Gravity};
use super::judged::Sides;

/// The least difference in publish latency that is told.
const MIN_LATENCY_DIFFERENCE: Span = Span::millis(10);
/// The least difference in the longest wait of a message that is told.
const MIN_WAIT_DIFFERENCE: Span = Span::millis(500);
/// The least difference in a downtime that is told. Elections differ by less through chance alone.
const MIN_DOWNTIME_DIFFERENCE: Span = Span::secs(5);

pub(super) fn wait(sides: Sides<'_>) -> Option<Difference> {
    let [Some(before), Some(after)] = sides.map(|side| side.longest_wait) else { return None };
    let words = |time| format!("a message waits up to {time} until it is done");
    let difference = time([before, after], MIN_WAIT_DIFFERENCE, words)?;
    Some(Difference { gravity: Gravity::Wait, aspect: Aspect::Wait, ..difference })
}

pub(super) fn time_to_give_up(sides: Sides<'_>) -> Option<Difference> {
    let [before, after] = sides.map(|side| {
        side.results
            .entries(Count::GivenUp)
            .map(|it| it.moment.at.since(it.message.published.at))
            .max()
    });
    time([before?, after?], MIN_WAIT_DIFFERENCE, |time| {
        format!("a message is given up after {time}")
    })
}

pub(super) fn latency(sides: Sides<'_>) -> Option<Difference> {
    let [Some(before), Some(after)] = sides.map(|side| side.usual_latency()) else { return None };
    time([before, after], MIN_LATENCY_DIFFERENCE, |time| format!("a publish usually takes {time}"))
}

/// Compares the longest periods of a measure.
pub(super) fn downtime(measure: Downtime, sides: Sides<'_>) -> Option<Difference> {
    let [before, after] = sides.map(|side| side.results.periods(measure).first());
    // A period that may still last has no length to compare.
    if [before, after].iter().flatten().any(|it| !it.is_over) {
        return None;
    }
    let name = after.or(before)?.name();
    let least = if before.is_some() && after.is_some() {
        MIN_DOWNTIME_DIFFERENCE
    } else {
        MIN_WAIT_DIFFERENCE
    };
    time(sides.map(|side| side.results.longest(measure)), least, |time| match (measure, after) {
        (Downtime::NoLeader, Some(_)) => format!("{name} has no leader for {time}"),
        (Downtime::NoLeader, None) => format!("{name} never lacks a leader"),
        (Downtime::FailedPublishes, Some(_)) => format!("the publishes of {name} fail for {time}"),
        (Downtime::FailedPublishes, None) => format!("the publishes of {name} are not interrupted"),
    })
}

/// Returns what to say in the place of one more or one fewer timeout, if both runs have an election. Whether
/// a single publish falls into it is a matter of timing, and says nothing about the change.
pub(super) fn election_hit_by_chance(change: &Change, sides: Sides<'_>) -> Option<Difference> {
    let [before, after] = sides.map(|side| side.count(Count::Unanswered));
    let [Some(_), Some(gap)] = sides.map(|side| {
        side.results
            .periods(Downtime::NoLeader)
            .first()
            .filter(|it| it.is_over && it.length() >= Span::secs(1))
    }) else {
        return None;
    };
    let is_aimed_at_it = [&kinds::RETRIES, &kinds::TIMEOUT, &kinds::ACTION_GAP, &kinds::ACTION]
        .iter()
        .any(|kind| kind.name == change.kind);
    if before.abs_diff(after) != 1 || change.is_seed() || is_aimed_at_it {
        return None;
    }
    let clause = format!(
        "{} still has no leader for {}, so a publish can fail",
        gap.stream,
        spoken(gap.length())
    );
    Some(Difference {
        gravity: Gravity::Minor,
        direction: Direction::Worse,
        aspect: Aspect::Other,
        clause,
    })
}

pub(super) fn takeover(sides: Sides<'_>) -> Option<Difference> {
    let [before, after] = sides.map(|side| &side.elections);
    let difference = |direction, clause| Difference {
        gravity: Gravity::Rejections,
        direction,
        aspect: Aspect::Election,
        clause,
    };
    if let (None, Some(app)) = (&before.failed_renewal, &after.failed_renewal) {
        return Some(difference(
            Direction::Worse,
            format!("{app} loses its key, and learns that only when its next write is rejected"),
        ));
    }
    match (&before.takeover, &after.takeover) {
        (None, None) => None,
        (Some(old), None) => Some(difference(
            Direction::Neither,
            format!("{} has not got the key by the end", old.app),
        )),
        (None, Some(new)) => {
            Some(difference(Direction::Neither, format!("{} takes the key over", new.app)))
        }
        (Some(old), Some(new)) => {
            let words = |time| format!("{} takes the key over after {time}", new.app);
            let Difference { direction, clause, .. } =
                time([old.after, new.after], MIN_WAIT_DIFFERENCE, words)?;
            Some(difference(direction, clause))
        }
    }
}

/// Compares two times, if they differ by `least` and by a tenth. `words` makes a clause of the second.
fn time(
    [before, after]: [Span; 2],
    least: Span,
    words: impl Fn(String) -> String,
) -> Option<Difference> {
    if before.0.abs_diff(after.0) < least.0.max(before.max(after).0 / 10) {
        return None;
    }
    let mut clause = words(spoken(after));
    if before.min(after) > Span::ZERO {
        clause += &format!(", not {}", spoken(before));
    }
    let direction = Direction::between(before, after);
    Some(Difference { gravity: Gravity::Minor, direction, aspect: Aspect::Other, clause })
}
