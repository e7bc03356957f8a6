//! A speaker looks something up, or changes something, in the middle of a talk.

use std::sync::Arc;

use windtunnel_engine::kernel::Span;
use windtunnel_lesson::Lesson;
use windtunnel_view::LayoutHints;

use crate::{Direction, LessonCommand, Player, PlayerCommand};

/// Returns the talk about a slow worker, at the moment when that has begun its task.
fn talk() -> Player {
    let text = include_str!("../../../../../demos/slow-worker.md");
    let mut player =
        Player::for_lesson(Arc::new(Lesson::parse("my-talk.md", text).unwrap())).unwrap();
    player
        .dispatch(PlayerCommand::SetHints(LayoutHints { is_talk: true, ..LayoutHints::default() }));
    while player.playback().inputs().is_empty() {
        page_down(&mut player);
    }
    player
}

fn page_down(player: &mut Player) {
    player.dispatch(PlayerCommand::Talk(Direction::Next));
    while player.tick(100.0) {}
}

fn enter(player: &mut Player, line: &str) {
    player.type_text(line);
    while player.tick(100.0) {}
}

#[test]
fn a_lookup_does_not_move_the_story_and_needs_no_notice() {
    let mut player = talk();
    let before = player.world().now();
    for line in ["nats consumer info ORDERS billing", "nats stream get ORDERS 1", "nats stream ls"]
    {
        enter(&mut player, line);
        assert!(player.world().now() < before + Span::millis(50), "{line}");
    }
    page_down(&mut player);
    assert_eq!((player.world().now(), player.view_model().notice), (before, None));
}

#[test]
fn a_dropped_edit_is_offered_as_a_what_if_of_the_whole_story() {
    let mut player = talk();
    enter(&mut player, "nats consumer edit ORDERS billing --wait 20s -f");
    page_down(&mut player);
    assert_eq!(player.offered_what_if().unwrap().label(), "with an ack wait of 20 s");
    assert!(player.complete_story().is_some());
    page_down(&mut player);
    assert_eq!(player.offered_what_if(), None);
}

#[test]
fn a_dropped_fault_gets_a_notice() {
    let mut player = talk();
    enter(&mut player, "fault crash worker-1");
    page_down(&mut player);
    assert!(player.view_model().notice.unwrap().contains("worker-1"));
    assert_eq!(player.offered_what_if(), None);
}

#[test]
fn a_demonstration_gives_the_notice_even_if_it_is_not_presented() {
    let text = include_str!("../../../../../demos/slow-worker.md");
    let lesson = Lesson::parse("demos/slow-worker.md", text).unwrap();
    let mut player = Player::for_lesson(Arc::new(lesson)).unwrap();
    enter(&mut player, "fault crash worker-1");
    player.dispatch(PlayerCommand::Lesson(LessonCommand::GoTo(2)));
    while player.tick(100.0) {}
    assert!(player.view_model().notice.unwrap().contains("worker-1"));
}
