//! A stream's mirror or sources, and the streams that mirror or source it, with their internal consumers.

use windtunnel_engine::world::StreamView;
use windtunnel_model::{Row, Section, Tone};
use windtunnel_query::copies::flow::Flow;
use windtunnel_query::names::Names;
use windtunnel_text::grouped;

use super::flow::{removed_at_origin, time_since_heard};
use super::parts::{or_dash, row, table};

/// Returns the progress of a stream's mirror or sources, and that of the streams that copy from it. Empty
/// tables are left out.
pub(super) fn sections(names: Names<'_>, view: &StreamView<'_>) -> Vec<Section> {
    let flows = Flow::all(names.world());
    let inbound: Vec<_> = flows.iter().filter(|flow| flow.has_destination(view)).collect();
    let outbound: Vec<_> = flows.iter().filter(|flow| flow.has_origin(view)).collect();
    let mut sections = Vec::new();
    if !inbound.is_empty() {
        let title =
            if inbound.iter().all(|flow| flow.is_mirror()) { "Mirror of" } else { "Sources" };
        // One table with all columns would be wider than the panel.
        let columns = vec!["Origin", "Status", "Actual lag", "Last heard"];
        let rows = inbound.iter().map(|flow| origin(flow)).collect();
        sections.push(table(title, columns, rows, ""));
        let rows = inbound.iter().map(|flow| progress(flow)).collect();
        sections.push(table(
            "Internal consumers",
            vec!["Origin", "Last sequence", "Name"],
            rows,
            "",
        ));
        sections.extend(inbound.iter().map(|flow| removed_at_origin(names, flow)).take(1));
    }
    if !outbound.is_empty() {
        let columns = vec!["Stream", "Status", "Internal consumer"];
        let rows = outbound.iter().map(|flow| follower(names, flow)).collect();
        sections.push(table("Mirrors and sources", columns, rows, ""));
    }
    sections
}

/// Returns the time since a stream last heard from its origin, from the most silent one if it has several;
/// none if it copies from nowhere.
pub(super) fn last_heard(names: Names<'_>, view: &StreamView<'_>) -> Option<String> {
    let mut inbound = Flow::all(names.world());
    inbound.retain(|flow| flow.has_destination(view));
    // A flow that has never heard from its origin counts as the longest silence.
    let longest = inbound.iter().max_by_key(|flow| flow.silent.map_or(u64::MAX, |silent| silent.0));
    longest.map(time_since_heard)
}

fn origin(flow: &Flow<'_>) -> Row {
    let takes = flow.describe_filter().map(|takes| format!(": {takes}")).unwrap_or_default();
    Row {
        entity: Some(flow.entity()),
        tone: Some(Tone::for_flow(flow.state)),
        ..row(vec![
            format!("{}{takes}", flow.origin()),
            flow.state.word().to_owned(),
            grouped(flow.behind()),
            time_since_heard(flow),
        ])
    }
}

fn progress(flow: &Flow<'_>) -> Row {
    let copied = or_dash(flow.view.as_ref().map(|view| grouped(view.seq)));
    Row { entity: Some(flow.entity()), ..row(vec![flow.origin(), copied, consumer(flow)]) }
}

/// Returns the name of the internal consumer at the origin.
fn consumer(flow: &Flow<'_>) -> String {
    let consumer = flow.view.as_ref().and_then(|view| view.consumer());
    consumer.map_or_else(|| "none".to_owned(), ToString::to_string)
}

fn follower(names: Names<'_>, flow: &Flow<'_>) -> Row {
    // A stream in another cluster is named with that cluster, as servers are.
    let name = if flow.origin_cluster == Some(flow.cluster) {
        flow.stream.to_string()
    } else {
        format!("{} {}", names.cluster(flow.cluster), flow.stream)
    };
    let mut status = format!("{}, {}", flow.word(), flow.state.word());
    if flow.behind() > 0 {
        status.push_str(&format!(", {} behind", grouped(flow.behind())));
    }
    let cells = vec![name, status, consumer(flow)];
    Row { entity: Some(flow.entity()), tone: Some(Tone::for_flow(flow.state)), ..row(cells) }
}
