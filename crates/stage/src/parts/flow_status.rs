//! The state of a mirror or aggregate: the words for its badge, and the messages that its origin has removed.

use windtunnel_engine::world::StreamView;
use windtunnel_model::Tone;
use windtunnel_query::copies::flow::{Flow, FlowState, lag, lag_while_waiting};
use windtunnel_query::streams::stream_content::{
    StoredMessage, Stream, last_seq, last_seq_with_log,
};
use windtunnel_query::streams::stream_move::Move;
use windtunnel_text::grouped;

use super::StageContext;
use super::stream_health::problem;

/// Returns what is wrong with a stream, or else its move to another cluster or the state of its flows, in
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
    let flows: Vec<&Flow<'_>> = cx.flows_into(stream).collect();
    // Messages in the logs of its servers have arrived, and will be stored in a moment, so they do not count
    // as behind.
    let in_log = stream
        .best()
        .map_or(0, |best| last_seq_with_log(best).saturating_sub(last_seq(best.stream)));
    let behind: u64 = flows.iter().map(|flow| flow.behind()).sum();
    if behind > 0 && flows.iter().all(|flow| flow.state <= FlowState::CatchingUp) {
        let words = match behind.saturating_sub(in_log) {
            0 => "storing".to_owned(),
            behind => format!("{} behind", grouped(behind)),
        };
        return Some((vec![words], Tone::for_flow(FlowState::CatchingUp)));
    }
    if flows.is_empty() {
        return None;
    }
    // It may have missed messages of a source that it no longer has.
    let has_missed = cx.world().misses_of(&stream.key()).next().is_some();
    if has_missed && flows.iter().all(|flow| flow.state == FlowState::InStep) {
        return Some((
            vec![FlowState::Incomplete.word().to_owned()],
            Tone::for_flow(FlowState::Incomplete),
        ));
    }
    Some(common_status(&flows, cx.draw.lag))
}

/// Returns the common state of some flows in texts of several lengths, and its colour.
fn common_status(flows: &[&Flow<'_>], has_reported_lag: bool) -> (Vec<String>, Tone) {
    let worst = flows.iter().map(|flow| flow.state).max().unwrap_or(FlowState::InStep);
    let total = flows.len();
    let in_worst_state = flows.iter().filter(|flow| flow.state == worst).count();
    let words = match flows {
        [flow] if has_reported_lag => flow.lag_with_reported(),
        [flow] => flow.lag(),
        _ if worst.is_bad() && in_worst_state < total => {
            let word = worst.word();
            let origins = flows.iter().filter(|flow| flow.state == worst).map(|flow| flow.origin());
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
        _ => {
            let behind = flows.iter().map(|flow| flow.behind()).sum();
            match flows.iter().filter_map(|flow| flow.retry).min() {
                Some(next) if worst == FlowState::Waiting => lag_while_waiting(next, behind),
                _ => lag(worst, behind),
            }
        }
    };
    (words, Tone::for_flow(worst))
}

/// Returns whether a mirror or source of a stream has no contact with its origin.
pub(super) fn lacks_contact(cx: StageContext<'_>, stream: &StreamView<'_>) -> bool {
    cx.flows_into(stream).any(|flow| {
        matches!(flow.state, FlowState::Waiting | FlowState::Stalled | FlowState::Unreachable)
    })
}

/// The flows into a stream, each with a replica of its origin.
pub(super) type Origins<'a> = Vec<(&'a Flow<'a>, &'a Stream)>;

/// Returns the existing origins of a stream, to check whether they still have a message.
pub(super) fn origins<'a>(cx: StageContext<'a>, stream: &StreamView<'_>) -> Origins<'a> {
    let origin = |flow: &'a Flow<'a>| Some((flow, flow.origin_content(cx.streams)?));
    cx.flows_into(stream).filter_map(origin).collect()
}

/// Returns whether the origin of a message has removed it.
pub(super) fn is_retained(origins: &Origins<'_>, message: &StoredMessage) -> bool {
    origins.iter().any(|(flow, origin)| flow.is_gone(origin, message))
}
