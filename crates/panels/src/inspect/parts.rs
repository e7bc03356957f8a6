//! Building blocks of inspections.

use serde_json::Value;
use windtunnel_engine::jetstream::raft::RaftRole;
use windtunnel_engine::kernel::{ProcId, ProcState, Span};
use windtunnel_engine::nats::Headers;
use windtunnel_engine::server::{GroupRaft, Server};
use windtunnel_engine::world::Input;
use windtunnel_engine::world::faults::{CRASH, PAUSE};
use windtunnel_model::{Action, Badge, Fact, InspectorActionKind, Row, Section, Stat, Tab, Tone};
use windtunnel_query::Entity;
use windtunnel_query::format::brief;
use windtunnel_query::names::Names;
use windtunnel_settings::is_duration;
use windtunnel_text::short;

/// The highest number of rows in a table.
pub(super) const MAX_TABLE_ROWS: usize = 60;
/// The highest number of characters of a payload in a table.
pub(super) const MAX_DATA_CHARS: usize = 80;
/// The highest number of characters of a fact or a cell: enough for any subject or description.
const MAX_VALUE_CHARS: usize = 5_000;
/// The highest number of characters of an answer of the API.
const MAX_JSON_CHARS: usize = 100_000;

pub(super) fn fact(name: &str, value: impl ToString) -> Fact {
    let value = short(&value.to_string(), MAX_VALUE_CHARS);
    Fact { name: short(name, MAX_VALUE_CHARS), value, was: None, entity: None }
}

pub(super) fn linked_fact(name: &str, value: impl ToString, entity: Entity) -> Fact {
    Fact { entity: Some(entity), ..fact(name, value) }
}

/// Returns a fact whose value is a server or an app.
pub(super) fn process_fact(names: Names<'_>, name: &str, process: ProcId) -> Fact {
    linked_fact(name, names.name(process), names.entity(process))
}

/// Returns a fact whose value is a server, or `otherwise` if there is none.
pub(super) fn server_fact(
    names: Names<'_>,
    name: &str,
    id: Option<ProcId>,
    otherwise: &str,
) -> Fact {
    id.map_or_else(|| fact(name, otherwise), |server| process_fact(names, name, server))
}

/// Formats the value of a table cell that may have none.
pub(super) fn or_dash(value: Option<impl ToString>) -> String {
    value.map_or_else(|| "–".to_owned(), |value| value.to_string())
}

pub(super) fn facts(title: &str, facts: Vec<Fact>) -> Section {
    let title = Some(title.to_owned()).filter(|title| !title.is_empty());
    Section::Facts { title, facts }
}

pub(super) fn row(cells: Vec<String>) -> Row {
    Row { cells, entity: None, tone: None, changed: false }
}

pub(super) fn table(
    title: &str,
    columns: Vec<&'static str>,
    mut rows: Vec<Row>,
    empty: &'static str,
) -> Section {
    let more = rows.len().saturating_sub(MAX_TABLE_ROWS);
    rows.truncate(MAX_TABLE_ROWS);
    for cell in rows.iter_mut().flat_map(|row| &mut row.cells) {
        *cell = short(cell, MAX_VALUE_CHARS);
    }
    Section::Table {
        title: Some(title.to_owned()).filter(|title| !title.is_empty()),
        columns,
        rows,
        truncated: (more > 0).then(|| format!("{more} more not listed")),
        empty,
    }
}

/// Returns a number with its name, which is read after it: "3 streams", "1 stream".
pub(super) fn stat(name: &'static str, value: impl ToString) -> Stat {
    let value = value.to_string();
    let name = if value == "1" { singular(name) } else { name };
    Stat { name, value, was: None }
}

/// Returns the singular of a number's name.
pub(super) fn singular(name: &str) -> &str {
    match name {
        "copies" => "copy",
        "own crashes" => "own crash",
        _ => name.strip_suffix('s').unwrap_or(name),
    }
}

pub(super) fn badge(text: impl Into<String>, tone: Tone) -> Badge {
    Badge { text: text.into(), tone }
}

/// Returns a badge with a process's state.
pub(super) fn state_badge(state: Option<ProcState>) -> Badge {
    match state {
        Some(ProcState::Up) => badge("up", Tone::Ack),
        Some(ProcState::Paused) => badge("paused", Tone::Deliver),
        Some(ProcState::Down) | None => badge("down", Tone::Fault),
    }
}

pub(super) fn json(title: &str, text: &str) -> Section {
    let pretty = serde_json::from_str::<Value>(text)
        .map_or_else(|_| text.to_owned(), |value| format!("{value:#}"));
    Section::Code {
        title: Some(title.to_owned()),
        text: short(&pretty, MAX_JSON_CHARS),
        json: true,
    }
}

/// Returns the tab with a server's reply to an API request.
pub(super) fn api_tab(request: &str, reply: Option<String>) -> Tab {
    let section = match reply {
        Some(text) => json(&format!("$JS.API.{request}"), &text),
        None => note("No server can answer this request now."),
    };
    Tab { name: "API", sections: vec![section] }
}

pub(super) fn note(text: &str) -> Section {
    Section::Note(text.to_owned())
}

pub(super) fn headers_table(headers: Option<&Headers>) -> Section {
    let headers = headers.into_iter().flat_map(Headers::iter);
    let rows = headers.map(|(name, value)| row(vec![name.to_owned(), value.to_owned()]));
    table("Headers", vec!["Name", "Value"], rows.collect(), "No headers.")
}

/// Returns the actions for a process.
pub(super) fn process_actions(name: &str, short: &str, state: Option<ProcState>) -> Vec<Action> {
    let process = name.to_owned();
    let action = |what: &str, kind, input| Action::new(format!("{what} {short}"), kind, input);
    let kill = action("Kill", InspectorActionKind::Fault(&CRASH), CRASH.at(process.clone()));
    match state {
        Some(ProcState::Up) => {
            vec![kill, action("Pause", InspectorActionKind::Fault(&PAUSE), PAUSE.at(process))]
        }
        Some(ProcState::Paused) => {
            vec![kill, action("Resume", InspectorActionKind::Resume, Input::Resume { process })]
        }
        Some(ProcState::Down) | None => {
            vec![action("Restart", InspectorActionKind::Restart, Input::Restart { process })]
        }
    }
}

/// Returns a Raft member's role in a word.
pub(super) fn role(raft: &GroupRaft, state: Option<ProcState>) -> &'static str {
    match (state, raft.role()) {
        (Some(ProcState::Down) | None, _) => "down",
        (_, RaftRole::Leader) => "leader",
        (_, RaftRole::Candidate) => "candidate",
        (_, RaftRole::Follower) => "follower",
    }
}

/// Returns a configuration as a list of settings, with times in a readable form.
pub(super) fn settings(config: &Value) -> Section {
    let list = config.as_object().into_iter().flatten();
    let shown = |(name, value): (&String, &Value)| {
        fact(name, if is_duration(name) { times(value) } else { one_line(value) })
    };
    facts("", list.map(shown).collect())
}

fn times(value: &Value) -> String {
    match value {
        Value::Array(values) => values.iter().map(times).collect::<Vec<_>>().join(", "),
        other => match other.as_u64() {
            None | Some(0) => one_line(other),
            Some(nanos) => brief(Span(nanos)),
        },
    }
}

/// Returns a JSON value on one line, strings without quotes.
pub(super) fn one_line(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Array(values) => values.iter().map(one_line).collect::<Vec<_>>().join(", "),
        other => other.to_string(),
    }
}

/// Returns whether a server leads the meta group. A server that is down does not, although its state still
/// has its last role.
pub(super) fn is_meta_leader(server: &Server, state: Option<ProcState>) -> bool {
    state != Some(ProcState::Down) && server.meta().is_some_and(|meta| meta.is_leader())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn times_are_shown_as_people_read_them_and_the_rest_as_it_is() {
        let config = json!({
            "ack_wait": 30_000_000_000_u64,
            "backoff": [500_000_000, 60_000_000_000_u64],
            "max_age": 0,
            "max_msgs": 1_000_000_000,
            "subjects": ["orders.>"],
        });
        let Section::Facts { facts, .. } = settings(&config) else { panic!("no facts") };
        let shown: Vec<_> = facts.iter().map(|f| format!("{} {}", f.name, f.value)).collect();
        let wanted = [
            "ack_wait 30 s",
            "backoff 500 ms, 1 min",
            "max_age 0",
            "max_msgs 1000000000",
            "subjects orders.>",
        ];
        assert_eq!(shown, wanted);
    }

    #[test]
    fn one_stream_is_not_called_streams() {
        let said = |value: u32| format!("{value} {}", stat("streams", value).name);
        assert_eq!([said(0), said(1), said(2)], ["0 streams", "1 stream", "2 streams"]);
        assert_eq!(stat("copies", "1 of 3").name, "copies");
        assert_eq!(stat("copies", 1).name, "copy");
        assert_eq!(stat("own crashes", 1).name, "own crash");
    }
}
