//! Every kind of thing has an inspection, which marks changes.

use windtunnel_engine::client::{Answer, Call, Draft};
use windtunnel_engine::kernel::{EventId, ProcId};
use windtunnel_engine::world::{ClusterId, Input, World};
use windtunnel_view::base::entity::Entity;
use windtunnel_view::model::{LogMark, Section, StripState, Tab};
use windtunnel_view::model::{MarkState, TimerKind};
use windtunnel_view::panels::inspect::{DEFAULT_ROWS, inspect};

use crate::{Player, PlayerCommand};

fn player() -> Player {
    let mut player = Player::for_scene("one-order").unwrap();
    player.dispatch(PlayerCommand::SetReducedMotion(true));
    let checkout = player.world().process("checkout").unwrap();
    player.dispatch(PlayerCommand::Publish(checkout));
    player.dispatch(PlayerCommand::StepOver);
    player
}

fn one_of_each(world: &World) -> Vec<Entity> {
    let process = |name: &str| world.process(name).unwrap();
    let all = vec![
        Entity::Cluster(ClusterId(0)),
        Entity::Server(process("us-east/n1")),
        Entity::App(process("audit")),
        Entity::Stream { cluster: ClusterId(0), name: "ORDERS".into() },
        Entity::Message { cluster: ClusterId(0), stream: "ORDERS".into(), seq: 1 },
        Entity::Consumer { cluster: ClusterId(0), stream: "ORDERS".into(), name: "work".into() },
        Entity::Flow { cluster: ClusterId(0), stream: "COPY".into(), source: 0 },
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
    let subject = "$JS.API.STREAM.CREATE.COPY".to_owned();
    let body = r#"{"name":"COPY","mirror":{"name":"ORDERS"}}"#.to_owned();
    let call = Call::Api { subject, body };
    player.dispatch(PlayerCommand::ApplyInput(Input::Call { client: "cli".to_owned(), call }));
    player.dispatch(PlayerCommand::RunToIdle);
    while player.is_active() {
        player.tick(50.0);
    }
    let world = player.world();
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
fn every_event_of_a_world_can_be_inspected() {
    let player = player();
    let world = player.world();
    for event in world.sim().trace().iter() {
        assert!(inspect(world, &Entity::Event(event.id), DEFAULT_ROWS, &[]).is_some());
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
        Entity::Stream { cluster: ClusterId(0), name: "NOPE".into() },
        Entity::Consumer { cluster: ClusterId(0), stream: "ORDERS".into(), name: "NOPE".into() },
        Entity::Event(EventId(u64::MAX)),
    ] {
        assert!(inspect(world, &entity, DEFAULT_ROWS, &[]).is_none(), "{entity:?}");
    }
}

#[test]
fn a_stream_tells_what_it_was_one_hop_before() {
    let mut player = player();
    let name: std::sync::Arc<str> = "ORDERS".into();
    player.dispatch(PlayerCommand::Select(Some(Entity::Stream { cluster: ClusterId(0), name })));
    let messages = |player: &mut Player| {
        let inspection = player.view_model().inspection.unwrap();
        inspection.stats.iter().find(|stat| stat.name.starts_with("message")).cloned().unwrap()
    };
    let first = messages(&mut player);
    assert_eq!((first.value.as_str(), first.name), ("1", "message"));
    let checkout = player.world().process("checkout").unwrap();
    // After a step by one hop, an action waits for more steps.
    player.dispatch(PlayerCommand::HopForward);
    player.dispatch(PlayerCommand::Publish(checkout));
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
    player.dispatch(PlayerCommand::Select(None));
    let mut give = |client: &str, call: Call| {
        player.dispatch(PlayerCommand::ApplyInput(Input::Call { client: client.to_owned(), call }));
        player.dispatch(PlayerCommand::RunToIdle);
        while player.is_active() {
            player.tick(50.0);
        }
    };
    for n in 0..2 {
        let message =
            Draft { subject: "orders.new".into(), text: n.to_string(), ..Draft::default() };
        give("checkout", Call::JsPublish { message, count: 1, retries: 0, timeout: None });
    }
    let body = r#"{"stream_name":"ORDERS","config":{"durable_name":"work","ack_policy":"explicit",
        "ack_wait":30000000000}}"#;
    let subject = "$JS.API.CONSUMER.DURABLE.CREATE.ORDERS.work".to_owned();
    give("cli", Call::Api { subject, body: body.to_owned() });
    for answer in [Some(Answer::Ack), None] {
        let pull = r#"{"call":"next","stream":"ORDERS","consumer":"work"}"#;
        let mut pull: Call = serde_json::from_str(pull).unwrap();
        if let Call::Next { answer: answers, .. } = &mut pull {
            *answers = answer;
        }
        give("cli", pull);
    }
    player
}

#[test]
fn a_consumer_is_seen_on_its_stream_row_and_in_its_inspection() {
    let mut player = with_consumer();
    let entity =
        Entity::Consumer { cluster: ClusterId(0), stream: "ORDERS".into(), name: "work".into() };
    player.dispatch(PlayerCommand::Select(Some(entity)));
    let model = player.view_model();
    let stream_row = &model.stage.stream_rows[0];
    let mark = &stream_row.consumers[0];
    assert!(mark.selected && mark.has_leader && !mark.paused);
    assert!(mark.a11y.contains("1 ack pending"), "{}", mark.a11y);
    let states: Vec<MarkState> = mark.lane.as_ref().unwrap().marks.iter().map(|it| it.state).collect();
    assert_eq!(states, [MarkState::Done, MarkState::AckPending, MarkState::Undelivered]);
    let spoken = "message 1: done; message 2: awaiting an ack; message 3: not yet delivered; message 3 is next";
    assert!(mark.a11y.ends_with(spoken), "{}", mark.a11y);
    let [wait] = model.motion.countdowns.as_slice() else { panic!("{:?}", model.motion) };
    assert_eq!(
        (&wait.owner, wait.kind),
        (&stream_row.replicas[0].cells[1].entity, TimerKind::AckWait)
    );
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
    player.dispatch(PlayerCommand::HopForward);
    while player.is_active() {
        player.tick(50.0);
    }
    assert!(player.view_model().playback.hops > before, "the ack wait ends by itself");
    let stage = player.view_model().stage;
    let lane = stage.stream_rows[0].consumers[0].lane.as_ref().unwrap();
    assert_eq!((lane.marks[1].state, lane.next), (MarkState::Redelivery, Some(2)));
}

#[test]
fn the_raft_log_is_listed_entry_by_entry_as_far_as_each_member_is() {
    let mut player = player();
    let world = player.world().clone();
    let stream = Entity::Stream { cluster: ClusterId(0), name: "ORDERS".into() };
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
    let checkout = world.process("checkout").unwrap();
    player.dispatch(PlayerCommand::HopForward);
    player.dispatch(PlayerCommand::Publish(checkout));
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
    let stream = Entity::Stream { cluster: ClusterId(0), name: "END".into() };
    let api = |subject: &str, body: &str| {
        let call = Call::Api { subject: subject.to_owned(), body: body.to_owned() };
        Input::Call { client: "cli".to_owned(), call }
    };
    let create = r#"{"name":"END","subjects":["end"],"first_seq":18446744073709551613}"#;
    let consumer =
        r#"{"stream_name":"END","config":{"name":"C","durable_name":"C","ack_policy":"explicit"}}"#;
    let all = [
        api("$JS.API.STREAM.CREATE.END", create),
        api("$JS.API.CONSUMER.CREATE.END.C", consumer),
        api("end", "1"),
        api("end", "2"),
        api("end", "3"),
        api("end", "4"),
    ];
    for input in all {
        player.dispatch(PlayerCommand::ApplyInput(input));
        player.dispatch(PlayerCommand::RunToIdle);
        while player.is_active() {
            player.tick(50.0);
        }
        assert!(
            player
                .view_model()
                .stage
                .stream_rows
                .iter()
                .any(|stream_row| stream_row.name.text == "END")
        );
        let consumer =
            Entity::Consumer { cluster: ClusterId(0), stream: "END".into(), name: "C".into() };
        assert!(inspect(player.world(), &stream, DEFAULT_ROWS, &[]).is_some());
        let _ = inspect(player.world(), &consumer, DEFAULT_ROWS, &[]);
    }
}
