//! Every kind of thing has an inspection, which marks changes.

use windtunnel_engine::kernel::{EventId, ProcId};
use windtunnel_model::{LogMark, MarkState, Section, StripState, Tab, TimerKind};
use windtunnel_panels::inspect::{DEFAULT_ROWS, inspect};

use super::*;

fn player() -> Player {
    let mut player = open_still("one-order");
    player.publish("checkout");
    player.dispatch(PlayerCommand::StepOver);
    player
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
        Entity::Flow { cluster: US, stream: "COPY".into(), source: 0 },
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
            | Entity::Flow { .. }
            | Entity::Link(..)
            | Entity::Event(_) => {}
        }
    }
    all
}

#[test]
fn every_kind_of_thing_can_be_inspected() {
    let mut player = with_consumer();
    player.play_line("nats stream add COPY --mirror ORDERS --defaults");
    let world = player.world();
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
    let player = player();
    let world = player.world();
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
fn a_stream_tells_what_it_was_one_hop_before() {
    let mut player = player();
    player.click(stream_in(US, "ORDERS"));
    let messages = |player: &mut Player| {
        let inspection = player.view_model().inspection.unwrap();
        inspection.stats.iter().find(|stat| stat.name.starts_with("message")).cloned().unwrap()
    };
    let first = messages(&mut player);
    assert_eq!((first.value.as_str(), first.name), ("1", "message"));
    // After a step by one hop, an action waits for more steps.
    player.dispatch(PlayerCommand::HopForward);
    player.publish("checkout");
    let mut changes = 0;
    for _ in 0..30 {
        player.dispatch(PlayerCommand::HopForward);
        let stat = messages(&mut player);
        if let Some(was) = stat.was {
            assert_eq!((was.as_str(), stat.value.as_str()), ("1", "2"));
            changes += 1;
        }
    }
    assert_eq!(changes, 1, "only the hop that changed it says so");
}

/// Returns a world with a consumer whose worker took two of three messages and acknowledged one.
fn with_consumer() -> Player {
    let mut player = player();
    player.run(&[
        "checkout> nats pub -J orders.new x --count 2",
        "nats consumer add ORDERS work --pull --wait 30s --defaults",
        "nats consumer next ORDERS work",
        "nats consumer next ORDERS work --no-ack",
    ]);
    player
}

#[test]
fn a_consumer_is_seen_on_its_stream_row_and_in_its_inspection() {
    let mut player = with_consumer();
    player.dispatch(PlayerCommand::Fold(US));
    let entity = Entity::Consumer { cluster: US, stream: "ORDERS".into(), name: "work".into() };
    player.click(entity);
    let model = player.view_model();
    let row = &model.stage.stream_rows[0];
    let mark = &row.consumers[0];
    assert!(mark.selected && mark.has_leader && !mark.paused);
    assert_contains(&mark.a11y, "1 ack pending");
    let states: Vec<MarkState> =
        mark.lane.as_ref().unwrap().marks.iter().map(|it| it.state).collect();
    assert_eq!(states, [MarkState::Done, MarkState::AckPending, MarkState::Undelivered]);
    let spoken = "message 1: done; message 2: awaiting an ack; message 3: not yet delivered; message 3 is next";
    assert!(mark.a11y.ends_with(spoken), "{}", mark.a11y);
    let [wait] = model.motion.countdowns.as_slice() else { panic!("{:?}", model.motion) };
    assert_eq!((&wait.owner, wait.kind), (&row.replicas[0].cells[1].entity, TimerKind::AckWait));
    assert!(wait.filled > 0.9, "{wait:?}");
    let inspection = model.inspection.unwrap();
    let stats: Vec<&str> = inspection.stats.iter().map(|stat| stat.value.as_str()).collect();
    assert_eq!(stats, ["1", "1", "0", "0"]);
    let Section::Strip { cells, .. } = &inspection.tabs[0].sections[0] else { panic!("no strip") };
    let states: Vec<StripState> = cells.iter().map(|cell| cell.state).collect();
    assert_eq!(states, [StripState::Done, StripState::Out, StripState::Next]);
}

#[test]
fn a_hop_forward_reaches_the_end_of_a_running_ack_wait() {
    let mut player = with_consumer();
    let before = player.view_model().playback.hops;
    player.play_out(PlayerCommand::HopForward);
    assert!(player.view_model().playback.hops > before, "the ack wait ends by itself");
    let stage = player.stage();
    let lane = stage.stream_rows[0].consumers[0].lane.as_ref().unwrap();
    assert_eq!((lane.marks[1].state, lane.next), (MarkState::Redelivery, Some(2)));
}

#[test]
fn the_raft_log_is_listed_entry_by_entry_as_far_as_each_member_is() {
    let mut player = player();
    let world = player.world().clone();
    let stream = stream_in(US, "ORDERS");
    let log = |world: &World, rows: usize| {
        let inspection = inspect(world, &stream, rows, &[]).unwrap();
        let raft = inspection.tabs.into_iter().find(|tab| tab.name == "Raft").unwrap();
        let log = raft.sections.into_iter().find_map(|section| match section {
            Section::Log { members, rows, more, .. } => Some((members, rows, more)),
            _ => None,
        });
        log.unwrap()
    };
    let (members, rows, more) = log(&world, DEFAULT_ROWS);
    assert_eq!(members, ["n1", "n2", "n3"]);
    assert_eq!(more, 0);
    let texts: Vec<_> = rows.iter().map(|row| (row.index, row.what.as_str())).collect();
    assert_eq!(texts, [(2, "publish orders.new"), (1, "3 group members")]);
    assert!(rows.iter().all(|row| row.term == 1 && row.marks.len() == 3));
    assert_eq!(rows[1].marks, [Applied; 3]);
    // With one row at a time, the number of the others is given.
    let (_, rows, more) = log(&world, 1);
    assert_eq!((rows.len(), more), (1, 1));

    // While the followers write the next entry, only the leader's log has it.
    player.dispatch(PlayerCommand::HopForward);
    player.publish("checkout");
    let mut seen = Vec::new();
    for _ in 0..20 {
        player.dispatch(PlayerCommand::HopForward);
        let (_, rows, _) = log(player.world(), DEFAULT_ROWS);
        if rows[0].index == 3 && seen.last() != Some(&rows[0].marks) {
            seen.push(rows[0].marks.clone());
        }
    }
    use LogMark::{Absent, Applied, Written};
    assert_eq!(seen.first().unwrap(), &[Absent, Written, Absent], "{seen:?}");
    assert!(seen.contains(&vec![Written, Applied, Written]), "{seen:?}");
}

#[test]
fn the_largest_sequences_are_drawn_and_inspected() {
    let mut player = player();
    let stream = stream_in(US, "END");
    let create = r#"{"name":"END","subjects":["end"],"first_seq":18446744073709551613}"#;
    let create = format!("nats request '$JS.API.STREAM.CREATE.END' '{create}'");
    let setup = [create.as_str(), "nats consumer add END C --pull --defaults"];
    for line in setup.into_iter().chain(["nats request end x"; 4]) {
        player.run_ok(line);
        assert_eq!(player.stream_row("END").name.text, "END");
        let consumer = Entity::Consumer { cluster: US, stream: "END".into(), name: "C".into() };
        assert!(inspect(player.world(), &stream, DEFAULT_ROWS, &[]).is_some());
        let _ = inspect(player.world(), &consumer, DEFAULT_ROWS, &[]);
    }
}
