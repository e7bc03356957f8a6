//! Alters a saved run, as if an engine that takes other steps had saved it.

use serde_json::{Value, json};
use windtunnel_engine::world::ClientSpec;
use windtunnel_lesson::saved_run;

use super::*;

/// The name of the app that takes steps and affects nothing else.
pub const IDLE_APP: &str = "idler";

/// Returns a run with its counts of steps scaled, as an engine with more or fewer steps would have saved it.
pub fn with_scaled_steps(run: &SavedRun, percent: u64) -> SavedRun {
    let inputs: Vec<u64> = run.inputs().iter().map(|logged| logged.position).collect();
    // An input itself always takes one position.
    let scale = |position: u64| {
        let earlier = inputs.partition_point(|input| *input < position) as u64;
        (position - earlier) * percent / 100 + earlier
    };
    let mut json = serde_json::to_value(run).unwrap();
    let mut previous = 0;
    for (row, position) in json["i"].as_array_mut().into_iter().flatten().zip(&inputs) {
        row[0] = json!(scale(*position) - previous);
        previous = scale(*position);
    }
    let decisions = (0..run.place.as_ref().map_or(0, |place| place.decisions.len()))
        .map(|index| format!("/l/decisions/{index}/p"));
    let moments =
        ["/p/p", "/o/p", "/l/left/p", "/f/shown/p", "/w/p/p", "/e/0/p"].map(str::to_owned);
    for pointer in decisions.chain(moments) {
        if let Some(position) = json.pointer_mut(&pointer) {
            *position = json!(scale(position.as_u64().unwrap()));
        }
    }
    from_json(&json)
}

/// Returns an app for a run's world that publishes, without an ack, where nothing listens.
pub fn idle_app(run: &SavedRun) -> ClientSpec {
    let file = format!(
        "---\ntitle: Idle\nsummary: Idle.\nminutes: 1\ntopology:\n  idle: n1\napps:\n  \
         {IDLE_APP}: idle publisher subject=idle every=130ms ack=no\n---\n\n## Idle\n\nIdle.\n"
    );
    let apps = &parse_lesson(&file).topology.clients;
    let app = apps.iter().find(|app| app.name == IDLE_APP).unwrap().clone();
    ClientSpec { cluster: run.topology().unwrap().clusters[0].name.clone(), ..app }
}

/// Returns a run that adds the idle app just before its first input.
pub fn with_idle_steps(run: &SavedRun) -> SavedRun {
    with_idle_steps_from(0, run)
}

/// Returns a run that adds the idle app just before the input with this index.
pub fn with_idle_steps_from(index: usize, run: &SavedRun) -> SavedRun {
    let mut json = serde_json::to_value(run).unwrap();
    let rows = json["i"].as_array_mut().unwrap();
    let (steps, nanos) = (rows[index][0].as_u64().unwrap(), rows[index][1].clone());
    (rows[index][0], rows[index][1]) = (json!(1), json!(0));
    rows.insert(index, json!([steps - 1, nanos, Input::AddClient(idle_app(run)), true]));
    from_json(&json)
}

/// Returns a run whose digest at a JSON pointer is another outcome's.
pub fn with_other_digest(run: &SavedRun, pointer: &str) -> SavedRun {
    let mut json = serde_json::to_value(run).unwrap();
    *json.pointer_mut(pointer).expect(pointer) = json!("0");
    from_json(&json)
}

/// Returns the run that has this JSON.
pub fn from_json(json: &Value) -> SavedRun {
    let text = saved_run::to_text(json, Limits::SAVED).unwrap();
    SavedRun::decode_within(&text, Limits::SAVED).unwrap()
}
