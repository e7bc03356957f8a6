//! Recorded links, with every kind of input: each shows the state that is written below it.

use std::sync::Arc;

use windtunnel_engine::kernel::block_on;

use super::SavedRun;
use windtunnel_console::Session;
use windtunnel_engine::client::app_config::Source;
use windtunnel_engine::client::object::Content;
use windtunnel_engine::client::{Answer, Behaviour, Call, kv, object};
use windtunnel_engine::world::faults::FAULTS;
use windtunnel_engine::world::{Growth, Input, World};
use windtunnel_testing::in_repository;
use windtunnel_what_if::{RecordedRun, Repeat, Script};

/// Returns the world that a link shows.
pub(super) fn open(link: &SavedRun) -> World {
    replay(link).1
}

fn replay(link: &SavedRun) -> (RecordedRun, World) {
    let start = World::new(link.topology().unwrap()).unwrap();
    block_on(async |meter| link.replayed(&start, meter).await)
}

/// Returns the visible state: the faults, the processes' states, and the content and leader of each stream.
fn visible_state(world: &World) -> String {
    let mut session = Session::new("cli");
    let submission = session.submit("fault ls", world).unwrap();
    let entry = &session.entries()[submission.entry.unwrap()];
    let lines =
        session.render(entry, world).lines.into_iter().map(|line| format!("  {}\n", line.text));
    let mut text: String = lines.collect();
    let clients = world.clients().map(|(id, state, _)| (id, state));
    let processes = world.servers().map(|(id, state, _)| (id, state)).chain(clients);
    let states = processes.map(|(id, state)| format!("{} {state:?}", world.name(id)));
    text.push_str(&format!("  {}\n", states.collect::<Vec<_>>().join(", ")));
    for view in world.streams() {
        let leader = view.leader().map_or("nobody", |id| world.name(id));
        let copies = view.replicas.iter().map(|copy| copy.stream.store().last_seq().to_string());
        let copies = copies.collect::<Vec<_>>().join(" ");
        text.push_str(&format!("  {}: {copies}, led by {leader}\n", view.name));
    }
    text
}

/// Returns the text of each link in the corpus, with its visible state.
fn corpus() -> impl Iterator<Item = (&'static str, String)> {
    include_str!("../../../../tests/compatibility/links.txt").split("\n\n").flat_map(|entry| {
        let state = entry.lines().filter(|line| line.starts_with(' '));
        let state: String = state.map(|line| format!("{line}\n")).collect();
        let links = entry.lines().filter(|line| line.starts_with(char::is_numeric));
        links.map(move |text| (text, state.clone()))
    })
}

#[test]
fn a_recorded_link_shows_what_it_showed_when_it_was_made() {
    let mut changed = String::new();
    for (text, state) in corpus() {
        let link = SavedRun::decode(text).expect(text);
        if let Some(place) = &link.place {
            let lesson = in_repository(format!("content/lessons/{}", place.file));
            assert!(lesson.exists(), "the link needs the lesson {}", place.file);
        }
        let world = open(&link);
        assert_eq!(visible_state(&world), state, "{text}");
        if !link.is_reproduced_by(&world) {
            let again = SavedRun::new(&link.topology().unwrap(), &link.inputs(), &world);
            let again = again.with_event_digest(&world).at_place(link.place.clone()).encode();
            changed.push_str(&format!("\nwas: {text}\nnow: {again}"));
        }
        assert_eq!(SavedRun::decode(&link.encode()), Ok(link), "it is written as it is read");
    }
    assert!(changed.is_empty(), "these links have other digests:{changed}");
}

#[test]
fn a_what_if_without_a_change_repeats_a_recorded_link_exactly() {
    for (text, _) in corpus() {
        let link = SavedRun::decode(text).unwrap();
        let (run, world) = replay(&link);
        let script = Arc::new(Script::from_run(run.clone()).unwrap());
        let repeated = Repeat::run_to_end(Arc::clone(&script), None).unwrap();
        assert_eq!(repeated.run.inputs, run.inputs, "{text}");
        assert_eq!(repeated.world.digest(), world.digest(), "{text}");
        assert_eq!(repeated.remarks, [], "{text}");
    }
}

/// Asserts that each pattern matches one of the values. Does not compile unless the patterns are exhaustive,
/// so a new variant needs a new link in the corpus.
macro_rules! assert_covered {
    ($values:expr => $($pattern:pat_param)|+) => {
        let values: Vec<_> = $values.collect();
        for $($pattern)|+ in values.iter().copied() {}
        $(assert!(
            values.iter().any(|value| matches!(value, $pattern)),
            "no link has {}", stringify!($pattern)
        );)+
    };
}

/// Returns an iterator over one part of those values that match a pattern.
macro_rules! select {
    ($values:expr, $pattern:pat => $part:expr) => {
        $values.iter().filter_map(|value| if let $pattern = value { Some($part) } else { None })
    };
}

#[test]
fn the_recorded_links_have_every_kind_of_input() {
    let links: Vec<SavedRun> = corpus().map(|(text, _)| SavedRun::decode(text).unwrap()).collect();
    assert!(links.iter().any(|link| link.place.is_some()));

    let inputs: Vec<_> =
        links.iter().flat_map(SavedRun::inputs).map(|logged| logged.input).collect();
    assert_covered!(inputs.iter() =>
        Input::Call { .. } | Input::AddClient(_) | Input::RemoveClient { .. } | Input::Fault(_)
        | Input::SetBehaviour { .. } | Input::ChangeSetting { .. } | Input::Bytes { .. } | Input::HealAll
        | Input::Read { .. } | Input::Restart { .. } | Input::Resume { .. } | Input::Heal { .. }
        | Input::MoveClient { .. } | Input::Link { .. } | Input::Grow(_) | Input::Program { .. });
    for kind in FAULTS {
        let mut faults = select!(inputs, Input::Fault(fault) => fault);
        assert!(faults.any(|fault| fault.kind == kind), "no link has {kind:?}");
    }
    let mut growths = select!(inputs, Input::Grow(growth) => growth);
    assert!(growths.any(|growth| matches!(growth, Growth::RemoveLink { .. })));

    let calls: Vec<_> = select!(inputs, Input::Call { call, .. } => call).collect();
    assert_covered!(calls.iter() =>
        Call::Publish { .. } | Call::JsPublish { .. } | Call::Flush
        | Call::Request { .. } | Call::Api { .. } | Call::Subscribe { .. } | Call::Reply { .. }
        | Call::Next { .. } | Call::Consume { .. } | Call::Ordered { .. } | Call::Backup { .. }
        | Call::Restore { .. } | Call::Kv(_) | Call::Object(_) | Call::Upload(_)
        | Call::Answer { .. } | Call::Cancel { .. });
    assert_covered!(select!(calls, Call::Answer { answer, .. } => answer) =>
        Answer::Ack | Answer::Nak { .. } | Answer::Term { .. } | Answer::InProgress);
    {
        use kv::OpKind::*;
        assert_covered!(select!(calls, Call::Kv(op) => op.act) =>
            Add | Edit | Remove | Status | Buckets | Put | Get | Create | Update | Delete | Purge
            | PurgeDeletes | Keys | Entries | History | Watch);
    }
    {
        use object::OpKind::*;
        assert_covered!(select!(calls, Call::Object(op) => op.act) =>
            Add | Remove | Status | Seal | Put | Get | Info | List | Watch | Delete | Update | Link);
    }
    assert_covered!(select!(calls, Call::Object(op) => &op.content).flatten() =>
        Content::Text(_) | Content::Generated { .. } | Content::File(_));

    let apps: Vec<_> =
        select!(inputs, Input::SetBehaviour { behaviour, .. } => behaviour).collect();
    assert_covered!(select!(apps, Behaviour::Subscriber(app) => &app.source) =>
        Source::Core { .. } | Source::Ordered { .. } | Source::Ephemeral { .. });
    for kind in Behaviour::KINDS {
        let app = apps.iter().find(|app| app.kind() == kind).expect(kind);
        for wanted in app.settings() {
            let mut settings = select!(inputs, Input::ChangeSetting { setting, .. } => setting);
            assert!(settings.any(|setting| wanted.name == setting), "no link sets {}", wanted.name);
        }
    }
}
