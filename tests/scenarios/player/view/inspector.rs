//! The inspector from one hop to the next.

use windtunnel_model::{LogMark, MarkState, Section};
use windtunnel_panels::inspect::{DEFAULT_ROWS, inspect};

use super::*;

fn player() -> Player {
    let mut player = open_still("one-order");
    player.publish("checkout");
    player.dispatch(PlayerCommand::StepOver);
    player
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
