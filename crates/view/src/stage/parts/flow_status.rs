//! The state of a mirror or aggregate: a badge on its tape, and the messages that its origin has removed.

use std::sync::Arc;

use windtunnel_engine::world::StreamView;

use super::StageContext;
use super::stream_health::stream_health;
use crate::base::palette::Token;
use crate::model::{Anchor, Label, Pill, Point, Rect, TextStyle};
use crate::query::flow::{Flow, FlowState, lag};
use crate::query::stream_content::{StoredMessage, Stream};
use crate::query::stream_move::Move;

/// Returns a badge with the state of a stream's flows, above its tape at the right. The room there is taken
/// up to `taken`.
pub(super) fn badge(
    view: StageContext<'_>,
    stream: &StreamView<'_>,
    rect: Rect,
    taken: f64,
) -> Option<Pill> {
    let (words, tone) = status_texts(view, stream)?;
    let end = rect.right();
    let y = rect.y - 20.0;
    let most = rect.right() - taken - 10.0;
    let sign = match tone {
        Token::Fault => "!",
        Token::Ack => "✓",
        _ => "…",
    };
    let style = TextStyle::SmallMono;
    let width = |text: &str| style.width(text) + 12.0;
    let text = words.into_iter().chain([sign.to_owned()]).find(|text| width(text) <= most)?;
    let plate = Rect::new(end - width(&text), y, width(&text), 18.0);
    let at = Point::new(plate.centre().x, plate.y + 13.0);
    Some(Pill { rect: plate, label: Label { text, at, anchor: Anchor::Middle, style, tone } })
}

/// Returns what is wrong with a stream, or else its move to another cluster or the state of its flows, in
/// texts of several lengths; none if there is nothing to say.
pub(super) fn status_texts(
    view: StageContext<'_>,
    stream: &StreamView<'_>,
) -> Option<(Vec<String>, Token)> {
    let words = stream_health(view.names, stream).words;
    if !words.is_empty() {
        return Some((words, Token::Fault));
    }
    if let Some(Move::Cluster(to)) = Move::of(view.names.world(), stream) {
        return Some((vec![format!("moving to {to}"), "moving".to_owned()], Token::Deliver));
    }
    let flows: Vec<&Flow<'_>> = of(view, stream).collect();
    (!flows.is_empty()).then(|| common_status(&flows))
}

/// Returns the common state of some flows in texts of several lengths, and its colour.
fn common_status(flows: &[&Flow<'_>]) -> (Vec<String>, Token) {
    let worst = flows.iter().map(|flow| flow.state).max().unwrap_or(FlowState::InStep);
    let all = flows.len();
    let bad = flows.iter().filter(|flow| flow.state == worst).count();
    let words = match flows {
        [flow] => flow.lag(),
        _ if worst.is_bad() && bad < all => {
            let word = worst.word();
            let origins = flows.iter().filter(|flow| flow.state == worst).map(|flow| flow.origin());
            let named = format!("{word}: {}", origins.collect::<Vec<_>>().join(", "));
            vec![
                named,
                format!("{bad} of {all} {} {word}", if bad == 1 { "has" } else { "have" }),
                word.to_owned(),
            ]
        }
        _ => {
            let behind = flows.iter().map(|flow| flow.behind()).sum();
            let silent = flows.iter().filter_map(|flow| flow.silent).max();
            lag(worst, behind, silent)
        }
    };
    (words, worst.tone())
}

/// Returns the flows into a stream.
fn of<'a>(view: StageContext<'a>, stream: &StreamView<'_>) -> impl Iterator<Item = &'a Flow<'a>> {
    let cluster = stream.cluster;
    let name = Arc::clone(stream.name);
    view.flows.iter().filter(move |flow| flow.cluster == cluster && **flow.stream == *name)
}

/// Returns the existing origins of a stream, to check whether they still have a message.
pub(super) fn origins<'a>(
    view: StageContext<'a>,
    stream: &StreamView<'_>,
) -> Vec<(&'a Flow<'a>, &'a Stream)> {
    let origin = |flow: &'a Flow<'a>| {
        let mut all = view.streams.iter();
        let found = all.find(|origin| {
            Some(origin.cluster) == flow.origin_cluster && **origin.name == *flow.source.name
        });
        Some((flow, found?.best()?.stream))
    };
    of(view, stream).filter_map(origin).collect()
}

/// Returns whether the origin of a message has removed it.
pub(super) fn is_retained(origins: &[(&Flow<'_>, &Stream)], message: &StoredMessage) -> bool {
    origins.iter().any(|(flow, origin)| flow.is_gone(origin, message))
}
