//! Every kind of thing has an inspection, which agrees with the stage.

use windtunnel_console::{CommandState, Session};
use windtunnel_engine::kernel::{EventId, ProcId, Span};
use windtunnel_engine::world::{ClusterId, World};
use windtunnel_model::{
    CellKind, LayoutHints, LinkLineKind, MarkState, Section, Stage, StoredEntry, StripState, Tab,
    TimerKind,
};
use windtunnel_query::Entity;
use windtunnel_stage::layout::Slots;
use windtunnel_stage::parts::countdowns::countdowns;
use windtunnel_stage::parts::{Attention, build};
use windtunnel_testing::worlds;

use super::{DEFAULT_ROWS, inspect};

const US: ClusterId = ClusterId(0);

/// Enough time for the replicas of one cluster to follow their leader.
const REPLICATION: Span = Span::millis(100);

fn stream_in(cluster: ClusterId, name: &str) -> Entity {
    Entity::Stream { cluster, name: name.into() }
}

#[track_caller]
fn assert_contains(text: &str, words: &str) {
    assert!(text.contains(words), "no {words:?} in {text:?}");
}

/// Enters a line that must succeed.
#[track_caller]
fn run(world: &mut World, line: &str) {
    let mut session = Session::new("cli");
    for input in session.enter(line, world) {
        world.try_apply_input(&input).unwrap();
    }
    session.run(world, Span::secs(20));
    let output = session.render(session.entries().last().unwrap(), world);
    assert_eq!(output.state, CommandState::Done, "{line}: {output:?}");
    world.run_until(world.now() + REPLICATION);
}

fn draw(world: &World, slots: &mut Slots, hints: LayoutHints, selection: Option<&Entity>) -> Stage {
    build(world, slots, hints, Attention { selection, ..Attention::default() })
}

/// Returns a world whose stream has one message.
fn with_order() -> World {
    let mut world = World::new(worlds::one_order()).unwrap();
    run(&mut world, r#"checkout> nats pub -J orders.new '{"id":1}'"#);
    world
}

/// Returns a world with a consumer whose worker took two of three messages and acknowledged one.
fn with_consumer() -> World {
    let mut world = with_order();
    run(&mut world, "checkout> nats pub -J orders.new x --count 2");
    run(&mut world, "nats consumer add ORDERS work --pull --wait 30s --defaults");
    run(&mut world, "nats consumer next ORDERS work");
    run(&mut world, "nats consumer next ORDERS work --no-ack");
    world
}

fn one_of_each(world: &World) -> Vec<Entity> {
    let process = |name: &str| world.process(name).unwrap();
    let all = vec![
        Entity::Cluster(ClusterId(0)),
        Entity::Server(process("us-east/n1")),
        Entity::App(process("audit")),
        stream_in(US, "ORDERS"),
        Entity::Message { cluster: US, stream: "ORDERS".into(), seq: 1 },
        Entity::Consumer { cluster: US, stream: "ORDERS".into(), name: "work".into() },
        Entity::Feed { cluster: US, stream: "COPY".into(), source: 0 },
        Entity::link(process("us-east/n1"), process("us-east/n2")),
        Entity::Event(EventId(0)),
    ];
    // A new kind must be added above as well: without it, this does not compile.
    for entity in &all {
        match entity {
            Entity::Cluster(_)
            | Entity::Server(_)
            | Entity::App(_)
            | Entity::Stream { .. }
            | Entity::Message { .. }
            | Entity::Consumer { .. }
            | Entity::Feed { .. }
            | Entity::Link(..)
            | Entity::Event(_) => {}
        }
    }
    all
}

#[test]
fn every_kind_of_thing_can_be_inspected() {
    let world = &mut with_consumer();
    run(world, "nats stream add COPY --mirror ORDERS --defaults");
    // The mirror creates its consumer after a short delay.
    world.run_until(world.now() + Span::secs(2));
    let origin = inspect(world, &stream_in(US, "ORDERS"), DEFAULT_ROWS, &[]);
    assert_contains(&format!("{origin:?}"), "internal, for mirror COPY");
    let mirror = format!("{:?}", inspect(world, &stream_in(US, "COPY"), DEFAULT_ROWS, &[]));
    assert_contains(&mirror, "Mirror of");
    assert_contains(&mirror, "JS_MIRROR_");
    for entity in one_of_each(world) {
        let inspection = inspect(world, &entity, DEFAULT_ROWS, &[])
            .unwrap_or_else(|| panic!("{entity:?} has none"));
        assert_eq!(inspection.entity, entity);
        assert!(!inspection.title.is_empty() && !inspection.tabs.is_empty(), "{entity:?}");
        for Tab { name, sections } in &inspection.tabs {
            assert!(!sections.is_empty(), "{entity:?}: {name} is empty");
            for section in sections {
                if let Section::Table { columns, rows, .. } = section {
                    assert!(rows.iter().all(|row| row.cells.len() == columns.len()), "{name}");
                }
            }
        }
        assert!(inspection.stats.len() <= 4);
    }
}

#[test]
fn what_is_not_there_has_no_inspection() {
    let world = &with_order();
    for entity in [
        Entity::Cluster(ClusterId(5)),
        Entity::Server(ProcId(99)),
        Entity::App(ProcId(0)),
        stream_in(US, "NOPE"),
        Entity::Consumer { cluster: US, stream: "ORDERS".into(), name: "NOPE".into() },
        Entity::Event(EventId(u64::MAX)),
    ] {
        assert!(inspect(world, &entity, DEFAULT_ROWS, &[]).is_none(), "{entity:?}");
    }
}

#[test]
fn a_consumer_is_seen_on_its_stream_row_and_in_its_inspection() {
    let world = with_consumer();
    let entity = Entity::Consumer { cluster: US, stream: "ORDERS".into(), name: "work".into() };
    let mut slots = Slots::default();
    slots.fit(world.topology());
    slots.fold(US, false);
    let stage = draw(&world, &mut slots, LayoutHints::default(), Some(&entity));
    let row = &stage.stream_rows[0];
    let mark = &row.consumers[0];
    assert!(mark.selected && mark.has_leader && !mark.paused);
    assert_contains(&mark.a11y, "1 ack pending");
    let states: Vec<MarkState> =
        mark.lane.as_ref().unwrap().marks.iter().map(|it| it.state).collect();
    assert_eq!(states, [MarkState::Done, MarkState::AckPending, MarkState::Undelivered]);
    let spoken = "message 1: acknowledged; message 2: awaiting an ack; message 3: waiting; message 3 is next";
    assert!(mark.a11y.ends_with(spoken), "{}", mark.a11y);
    let timers = countdowns(world.now(), &stage, true);
    let [wait] = timers.as_slice() else { panic!("{timers:?}") };
    assert_eq!((&wait.owner, wait.kind), (&row.replicas[0].cells[1].entity, TimerKind::AckWait));
    assert!(wait.filled > 0.9, "{wait:?}");
    let inspection = inspect(&world, &entity, DEFAULT_ROWS, &[]).unwrap();
    let stats: Vec<&str> = inspection.stats.iter().map(|stat| stat.value.as_str()).collect();
    assert_eq!(stats, ["1", "1", "0", "0"]);
    let Section::Strip { cells, .. } = &inspection.tabs[0].sections[0] else { panic!("no strip") };
    let states: Vec<StripState> = cells.iter().map(|cell| cell.state).collect();
    assert_eq!(states, [StripState::Done, StripState::Out, StripState::Next]);
}

#[test]
fn the_largest_sequences_are_drawn_and_inspected() {
    let mut world = with_order();
    let mut slots = Slots::default();
    let stream = stream_in(US, "END");
    let create = r#"{"name":"END","subjects":["end"],"first_seq":18446744073709551613}"#;
    let create = format!("nats request '$JS.API.STREAM.CREATE.END' '{create}'");
    let setup = [create.as_str(), "nats consumer add END C --pull --defaults"];
    for line in setup.into_iter().chain(["nats request end x"; 4]) {
        run(&mut world, line);
        let rows = draw(&world, &mut slots, LayoutHints::default(), None).stream_rows;
        assert_eq!(rows.iter().find(|row| row.stream_name() == "END").unwrap().name.text, "END");
        let consumer = Entity::Consumer { cluster: US, stream: "END".into(), name: "C".into() };
        assert!(inspect(&world, &stream, DEFAULT_ROWS, &[]).is_some());
        let _ = inspect(&world, &consumer, DEFAULT_ROWS, &[]);
    }
}

#[test]
fn the_inspector_lists_keys_with_their_cells_and_objects_with_their_copies() {
    let holdings = |world: &World, name: &str| -> Vec<StoredEntry> {
        let inspection = inspect(world, &stream_in(US, name), DEFAULT_ROWS, &[]).unwrap();
        match &inspection.tabs[0].sections[0] {
            Section::Entries { rows, .. } => rows.clone(),
            other => panic!("{other:?}"),
        }
    };
    let bucket = World::new(worlds::config_bucket()).unwrap();
    let rows = holdings(&bucket, "KV_config");
    let host = &rows[0];
    assert_eq!(host.name, "db.host");
    assert_eq!(host.value.as_deref(), Some("db-1.internal"));
    let cells: Vec<_> = host.cells.iter().map(|cell| (cell.text.as_str(), cell.kind)).collect();
    assert_eq!(cells, [("1", CellKind::Old), ("3", CellKind::Live)]);
    let store = World::new(worlds::object_store()).unwrap();
    let rows = holdings(&store, "OBJ_assets");
    let names: Vec<_> = rows.iter().map(|row| row.name.as_str()).collect();
    assert_eq!(names, ["logo.svg", "motd.txt", "no meta message"]);
    let servers: Vec<_> =
        rows[0].copies.iter().map(|copy| (&copy.server[..], copy.has.len())).collect();
    assert_eq!(servers, [("n1", 4), ("n2", 4), ("n3", 4)]);
    assert!(rows[0].copies.iter().all(|copy| copy.has.iter().all(|has| *has)));
}

#[test]
fn two_clusters_stand_apart_and_are_joined_by_the_links_in_use() {
    for (width, height) in [(1440.0, 700.0), (820.0, 420.0), (390.0, 500.0)] {
        let world = &World::new(worlds::two_regions()).unwrap();
        let mut slots = Slots::default();
        let hints = LayoutHints { width, height, ..LayoutHints::default() };
        assert_eq!(
            draw(world, &mut slots, hints, None).links.len(),
            1,
            "one line while they are folded"
        );
        for cluster in [0, 1].map(ClusterId) {
            slots.fold(cluster, false);
        }
        let stage = draw(world, &mut slots, hints, None);
        let leafs: Vec<_> = stage.links.iter().filter(|l| l.kind == LinkLineKind::Leaf).collect();
        assert_eq!(leafs.len(), 1, "one line stands for the connections of all servers");
        assert!(leafs.iter().all(|link| link.connected));
        let unfolded = stage.clusters.iter().filter(|cluster| !cluster.fold.folded).count();
        assert!(unfolded > 0);
        assert_eq!(
            stage.links.iter().filter(|l| l.kind == LinkLineKind::Route).count(),
            3 * unfolded
        );
        let [a, b] = leafs[0].ends;
        for entity in [Entity::link(a, b), Entity::Server(a), Entity::Server(b)] {
            assert!(inspect(world, &entity, 50, &[]).is_some());
        }
        for (n, one) in stage.servers.iter().enumerate() {
            for other in stage.servers.iter().skip(n + 1) {
                let apart = one.centre.distance(other.centre);
                assert!(apart > one.radius + other.radius, "{width}x{height}: servers overlap");
            }
        }
    }
}
