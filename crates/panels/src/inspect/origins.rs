//! A stream's mirror or sources, and the streams that mirror or source it, with their internal consumers.

use windtunnel_engine::world::StreamView;
use windtunnel_model::{Row, Section, Tone};
use windtunnel_query::copies::feed::Feed;
use windtunnel_query::names::Names;
use windtunnel_text::grouped;

use super::feed::{removed_at_origin, time_since_heard};
use super::parts::{or_dash, row, table};

/// Returns the progress of a stream's mirror or sources, and that of the streams that copy from it. Empty
/// tables are left out.
pub(super) fn sections(names: Names<'_>, view: &StreamView<'_>) -> Vec<Section> {
    let feeds = Feed::all(names.world());
    let inbound: Vec<_> = feeds.iter().filter(|feed| feed.has_destination(view)).collect();
    let outbound: Vec<_> = feeds.iter().filter(|feed| feed.has_origin(view)).collect();
    let mut sections = Vec::new();
    if !inbound.is_empty() {
        let title =
            if inbound.iter().all(|feed| feed.is_mirror()) { "Mirror of" } else { "Sources" };
        // One table with all columns would be wider than the panel.
        let columns = vec!["Origin", "Status", "Actual lag", "Last heard"];
        let rows = inbound.iter().map(|feed| origin(feed)).collect();
        sections.push(table(title, columns, rows, ""));
        let rows = inbound.iter().map(|feed| progress(feed)).collect();
        sections.push(table("Origin consumers", vec!["Origin", "Last sequence", "Name"], rows, ""));
        sections.extend(inbound.iter().map(|feed| removed_at_origin(names, feed)).take(1));
    }
    if !outbound.is_empty() {
        let columns = vec!["Stream", "Status", "Consumer"];
        let rows = outbound.iter().map(|feed| follower(names, feed)).collect();
        sections.push(table("Mirrors and sources", columns, rows, ""));
    }
    sections
}

/// Returns the time since a stream last heard from its origin, from the most silent one if it has several;
/// none if it copies from nowhere.
pub(super) fn last_heard(names: Names<'_>, view: &StreamView<'_>) -> Option<String> {
    let mut inbound = Feed::all(names.world());
    inbound.retain(|feed| feed.has_destination(view));
    // A feed that has never heard from its origin counts as the longest silence.
    let longest = inbound.iter().max_by_key(|feed| feed.silent.map_or(u64::MAX, |silent| silent.0));
    longest.map(time_since_heard)
}

fn origin(feed: &Feed<'_>) -> Row {
    let takes = feed.describe_filter().map(|takes| format!(": {takes}")).unwrap_or_default();
    Row {
        entity: Some(feed.entity()),
        tone: Some(Tone::for_feed(feed.state)),
        ..row(vec![
            format!("{}{takes}", feed.origin()),
            feed.state.word().to_owned(),
            grouped(feed.behind()),
            time_since_heard(feed),
        ])
    }
}

fn progress(feed: &Feed<'_>) -> Row {
    let copied = or_dash(feed.view.as_ref().map(|view| grouped(view.seq)));
    Row { entity: Some(feed.entity()), ..row(vec![feed.origin(), copied, consumer(feed)]) }
}

/// Returns the name of the internal consumer at the origin.
fn consumer(feed: &Feed<'_>) -> String {
    let consumer = feed.view.as_ref().and_then(|view| view.consumer());
    consumer.map_or_else(|| "none".to_owned(), ToString::to_string)
}

fn follower(names: Names<'_>, feed: &Feed<'_>) -> Row {
    // A stream in another cluster is named with that cluster, as servers are.
    let name = if feed.origin_cluster == Some(feed.cluster) {
        feed.stream.to_string()
    } else {
        format!("{} {}", names.cluster(feed.cluster), feed.stream)
    };
    let mut status = format!("{}, {}", feed.word(), feed.state.word());
    if feed.behind() > 0 {
        status.push_str(&format!(", {} behind", grouped(feed.behind())));
    }
    let cells = vec![name, status, consumer(feed)];
    Row { entity: Some(feed.entity()), tone: Some(Tone::for_feed(feed.state)), ..row(cells) }
}
