//! The words for the state of feeds with the number of messages that they lack. A stream's badge and the
//! arrows into that stream share them, so both have the same number.

use windtunnel_diagnosis::cause::state::MISSED;
use windtunnel_text::grouped;

use super::feed::{Feed, FeedState};

/// Describes the worst state of some feeds with their total lag, in texts of several lengths, the longest
/// first.
pub fn describe(feeds: &[&Feed<'_>]) -> Vec<String> {
    let worst = feeds.iter().map(|feed| feed.state).max().unwrap_or(FeedState::InStep);
    let lags = lag_texts(feeds);
    let states = match (worst, feeds.iter().filter_map(|feed| feed.retry).min()) {
        (FeedState::Waiting, Some(next)) => next.texts(),
        (FeedState::CatchingUp, _) if !lags.is_empty() => return lags,
        (
            FeedState::Resuming | FeedState::Stuck | FeedState::Stalled | FeedState::Unreachable,
            _,
        ) => vec![worst.word().to_owned()],
        _ => return vec![worst.word().to_owned()],
    };
    let longest = states.first().cloned().unwrap_or_default();
    lags.iter().map(|lag| format!("{longest} · {lag}")).chain(states).collect()
}

/// Returns "5 behind" in texts of several lengths; none if nothing is left to copy. Beside a count of missed
/// messages, the bare number would read as that of the same messages.
fn lag_texts(feeds: &[&Feed<'_>]) -> Vec<String> {
    let behind: u64 = feeds.iter().map(|feed| feed.behind()).sum();
    if behind == 0 {
        return Vec::new();
    }
    let lag = format!("{} behind", grouped(behind));
    if feeds.iter().any(|feed| feed.missed > 0) {
        return vec![format!("{lag}, besides those {MISSED}"), lag];
    }
    vec![lag]
}
