//! After *Undo*, neither playing on nor a reload repeats the action. *Redo* does.

use windtunnel_engine::kernel::BranchId;
use windtunnel_player::PlayerCommand::{First, Last, Play, Redo, SwitchBranch, Undo};
use windtunnel_player::saved::Capture;

use super::*;

fn has_bucket(player: &Player, name: &str) -> bool {
    player.world().stream(US, &format!("KV_{name}")).is_some()
}

/// Returns which of the buckets `a`, `b` and `c` exist after playing on, and checks that a reload agrees.
fn buckets_after_playing(player: &mut Player) -> String {
    let mut reloaded = player.reloaded();
    let [here, there] = [player, &mut reloaded].map(|player| {
        player.dispatch(Play);
        player.watch_seconds(3);
        player.complete(Last);
        ["a", "b", "c"].into_iter().filter(|name| has_bucket(player, name)).collect::<String>()
    });
    assert_eq!(here, there, "after a reload");
    here
}

#[test]
fn undone_commands_stay_undone_until_they_are_redone() {
    let mut player = open_playground("empty");
    player.run(&["nats kv add a", "nats kv add b"]);
    for (command, buckets) in [(Undo, "a"), (Undo, ""), (Redo, "a"), (Redo, "ab"), (Undo, "a")] {
        player.complete(command.clone());
        assert_eq!(buckets_after_playing(&mut player), buckets, "{command:?}");
    }
}

#[test]
fn an_undone_fault_stays_undone_while_apps_go_on() {
    let mut player = open_playground("streams");
    player.apply(CRASH.at("us-east/n1"));
    player.watch_seconds(1);
    let crashed = player.world().digest();
    player.complete(Undo);
    player.dispatch(Play);
    player.watch_seconds(5);
    assert!(player.world().faults().is_empty());
    assert!(player.reloaded().playback().inputs().is_empty());
    player.complete(Redo);
    assert_eq!(player.world().digest(), crashed);
    assert!(!player.view_model().playback.can_redo);
}

#[test]
fn an_action_of_restored_work_can_be_undone() {
    let mut player = open_playground("empty");
    player.run(&["nats kv add a"]);
    player.wait(1);
    player.run(&["nats kv add b"]);
    let mut player = player.reloaded();
    player.complete(Undo);
    assert_eq!(buckets_after_playing(&mut player), "a");
}

#[test]
fn a_new_action_ends_redo_but_the_menu_keeps_the_first_run() {
    let mut player = open_playground("empty");
    player.run(&["nats kv add a", "nats kv add b"]);
    player.complete(Undo);
    player.complete(Undo);
    player.run(&["nats kv add c"]);
    let bar = player.view_model().playback;
    assert_eq!((bar.can_redo, bar.branches.len()), (false, 2));
    player.complete(Redo);
    assert_eq!(buckets_after_playing(&mut player), "c");
    player.complete(SwitchBranch(BranchId(0)));
    assert_eq!(buckets_after_playing(&mut player), "ab");
}

#[test]
fn an_earlier_undo_does_not_lead_back_to_an_undone_action() {
    let mut player = open_playground("empty");
    player.run(&["nats kv add a"]);
    player.complete(First);
    player.run(&["nats kv add b"]);
    player.complete(SwitchBranch(BranchId(0)));
    player.complete(Last);
    player.run(&["nats kv add c"]);
    for buckets in ["a", "b", "a", ""] {
        player.complete(Undo);
        assert_eq!(buckets_after_playing(&mut player), buckets);
    }
}

#[test]
fn redo_keeps_a_file_that_was_written_after_the_undo() {
    let mut player = open_playground("empty");
    player.run(&["nats kv add a"]);
    player.complete(Undo);
    player.type_text("echo hello > note.txt");
    player.complete(Redo);
    assert!(has_bucket(&player, "a"));
    assert_eq!(Capture::new(&player).unwrap().work.files.len(), 1);
}

#[test]
fn undoing_the_action_that_solved_a_task_opens_the_task_again() {
    let mut player = at_the_task(LESSON);
    let before = player.playback().inputs().len();
    player.publish("shop");
    while player.tick(100.0) {}
    assert_eq!(player.panel().next, NextStep::End);
    player.play_out(Undo);
    player.play_out(Play);
    for player in [&mut player.reloaded(), &mut player] {
        assert_eq!((player.panel().next, player.playback().inputs().len()), (NextStep::Do, before));
    }
    player.play_out(Redo);
    assert_eq!(player.panel().next, NextStep::End);
}
