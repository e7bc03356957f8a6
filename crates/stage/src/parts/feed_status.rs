//! The state of a mirror or aggregate: the words for its badge, and the messages that its origin has removed.

use windtunnel_engine::world::StreamView;
use windtunnel_model::Tone;
use windtunnel_query::copies::feed::{Feed, FeedState};
use windtunnel_query::copies::lag;
use windtunnel_query::streams::stream_content::{StoredMessage, Stream};
use windtunnel_query::streams::stream_move::Move;

use super::StageContext;
use super::stream_health::problem;

/// Returns what is wrong with a stream, or else its move to another cluster or the state of its feeds, in
/// texts of several lengths; none if there is nothing to say.
pub(super) fn status_texts(
    cx: StageContext<'_>,
    stream: &StreamView<'_>,
) -> Option<(Vec<String>, Tone)> {
    let words = problem(cx.names, stream);
    if !words.is_empty() {
        return Some((words, Tone::Fault));
    }
    if let Some(Move::Cluster(to)) = Move::from_stream(cx.world(), stream) {
        return Some((vec![format!("moving to {to}"), "moving".to_owned()], Tone::Muted));
    }
    let feeds: Vec<&Feed<'_>> = cx.feeds_into(stream).collect();
    if feeds.is_empty() {
        return None;
    }
    // It may have missed messages of a source that it no longer has.
    let has_missed = cx.world().misses_of(&stream.key()).next().is_some();
    if has_missed && feeds.iter().all(|feed| feed.state == FeedState::InStep) {
        return Some((
            vec![FeedState::Incomplete.word().to_owned()],
            Tone::for_feed(FeedState::Incomplete),
        ));
    }
    Some(common_status(&feeds, cx.draw.lag))
}

/// Returns the common state of some feeds in texts of several lengths, and its colour.
fn common_status(feeds: &[&Feed<'_>], has_reported_lag: bool) -> (Vec<String>, Tone) {
    let worst = feeds.iter().map(|feed| feed.state).max().unwrap_or(FeedState::InStep);
    let total = feeds.len();
    let in_worst_state = feeds.iter().filter(|feed| feed.state == worst).count();
    let words = match feeds {
        [feed] if has_reported_lag => feed.lag_with_reported(),
        _ if worst.is_bad() && in_worst_state < total => {
            let word = worst.word();
            let origins = feeds.iter().filter(|feed| feed.state == worst).map(|feed| feed.origin());
            let named = format!("{word}: {}", origins.collect::<Vec<_>>().join(", "));
            let share = format!("{in_worst_state} of {total}");
            let has = if in_worst_state == 1 { "has" } else { "have" };
            vec![
                named,
                format!("{share} {has} {word}"),
                format!("{word}: {share}"),
                word.to_owned(),
            ]
        }
        _ => lag::describe(feeds),
    };
    (words, Tone::for_feed(worst))
}

/// Returns whether a mirror or source of a stream has no contact with its origin.
pub(super) fn lacks_contact(cx: StageContext<'_>, stream: &StreamView<'_>) -> bool {
    cx.feeds_into(stream).any(|feed| {
        matches!(feed.state, FeedState::Waiting | FeedState::Stalled | FeedState::Unreachable)
    })
}

/// The feeds into a stream, each with a replica of its origin.
pub(super) type Origins<'a> = Vec<(&'a Feed<'a>, &'a Stream)>;

/// Returns the existing origins of a stream, to check whether they still have a message.
pub(super) fn origins<'a>(cx: StageContext<'a>, stream: &StreamView<'_>) -> Origins<'a> {
    let origin = |feed: &'a Feed<'a>| Some((feed, feed.origin_content(cx.streams)?));
    cx.feeds_into(stream).filter_map(origin).collect()
}

/// Returns whether the origin of a message has removed it.
pub(super) fn is_retained(origins: &Origins<'_>, message: &StoredMessage) -> bool {
    origins.iter().any(|(feed, origin)| feed.is_gone(origin, message))
}
