//! *What works now* for a world whose file has no status table: whether the console of each region can write
//! and read some streams, and whether the copies among them are fed.

use windtunnel_engine::nats::api::StreamSource;
use windtunnel_engine::world::{ClusterId, Role, StreamName, StreamView, World};
use windtunnel_lesson::status_table::StatusCell;
use windtunnel_text::count;

use super::probes::{self, stream_label};
use super::table::{Answer, Availability, StatusTableView};
use super::{answer, feed};

/// The most streams in a table.
const MAX_STREAMS: usize = 6;

/// A row of a derived table.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DerivedRow {
    /// The words at its beginning.
    pub label: String,
    /// The stream that it is about.
    pub stream: StreamName,
    /// The question for each region; `None` for what the design never allows.
    pub cells: Vec<Option<Question>>,
}

/// What a cell of a derived table asks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Question {
    /// Whether a request succeeds. If the region has no console yet, its app is the server to which a new one
    /// would connect.
    Call(StatusCell),
    /// Whether the stream gets the messages of these origins.
    Feed(Vec<StreamSource>),
}

/// Returns the rows for the first of some streams.
pub fn rows(world: &World, shown: &[StreamName]) -> Vec<DerivedRow> {
    let all = world.streams();
    let consoles: Vec<(ClusterId, &str)> =
        world.topology().cluster_ids().map(|region| (region, console(world, region))).collect();
    let mut rows = Vec::new();
    for name in shown.iter().take(MAX_STREAMS) {
        let Some(stream) = all.iter().find(|it| it.stream_name() == *name) else { continue };
        let label = stream_label(world, &all, stream);
        let mut add = |verb: &str, question: &dyn Fn(ClusterId, &str) -> Option<Question>| {
            let cells = consoles.iter().map(|(region, app)| question(*region, app)).collect();
            rows.push(DerivedRow { label: format!("{verb} {label}"), stream: name.clone(), cells });
        };
        add("Write", &|region, app| probes::write(world, app, region, stream).map(Question::Call));
        add("Read", &|region, app| probes::read(world, app, region, stream).map(Question::Call));
        let origins = shown_origins(world, stream, shown);
        if !origins.is_empty() {
            add("Copy to", &|region, _| {
                (region == stream.cluster).then(|| Question::Feed(origins.clone()))
            });
        }
    }
    rows
}

/// Returns the table for some streams, with its answers; `None` if there are no streams.
pub fn table(world: &World, shown: &[StreamName]) -> Option<StatusTableView> {
    let rows = rows(world, shown);
    if rows.is_empty() {
        return None;
    }
    let sourcings = world.sourcings();
    let mut view = StatusTableView {
        title: "What works now".to_owned(),
        columns: world.topology().clusters.iter().map(|it| it.name.clone()).collect(),
        is_derived: true,
        ..StatusTableView::default()
    };
    for DerivedRow { label, stream, cells } in rows {
        let mut states = Vec::new();
        for question in cells {
            let Answer { state, why } = match question {
                None => Availability::Never.into(),
                Some(Question::Call(cell)) => answer(world, &sourcings, &cell),
                Some(Question::Feed(origins)) => {
                    feed(world, &sourcings, &world.stream(stream.cluster, &stream.name)?, &origins)
                }
            };
            if let Some(why) = why
                && state == Availability::Fails
                && !view.remarks.contains(&why)
            {
                view.remarks.push(why);
            }
            states.push(state);
        }
        view.labels.push(label);
        view.rows.push(states);
    }
    if shown.len() > MAX_STREAMS {
        let more = count((shown.len() - MAX_STREAMS) as u64, "more stream");
        view.remarks.push(format!("Not listed: {more}."));
    }
    Some(view)
}

/// Returns the origins of a stream that are shown, or all if none is.
fn shown_origins(world: &World, copy: &StreamView<'_>, shown: &[StreamName]) -> Vec<StreamSource> {
    let is_shown = |source: &StreamSource| {
        let cluster = world.origin_cluster(copy.cluster, source);
        shown.iter().any(|it| Some(it.cluster) == cluster && *it.name == *source.name)
    };
    let (shown, others): (Vec<_>, Vec<_>) = copy.origins().cloned().partition(is_shown);
    if shown.is_empty() { others } else { shown }
}

/// Returns the name of a region's console. A console is added when it is first used, so until then this is
/// the name of the server to which it would connect.
fn console(world: &World, region: ClusterId) -> &str {
    let specs = world.topology().clients.iter().filter(|spec| spec.role == Role::Console);
    let mut consoles = specs.filter_map(|spec| world.process(&spec.name));
    let console = consoles.find(|it| world.cluster_of(*it) == Some(region) && world.is_up(*it));
    let server =
        || world.servers_for_new_client(region).into_iter().min_by_key(|it| !world.is_up(*it));
    console.or_else(server).map_or("", |process| world.name(process))
}
