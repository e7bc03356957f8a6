//! A speaker looks something up, or changes something, in the middle of a presentation.

use windtunnel_player::Direction;

use super::*;

const PAGE_DOWN: PlayerCommand = PlayerCommand::Presentation(Direction::Next);

/// Returns the presentation about a slow worker, at the moment when that has begun its task.
fn presentation() -> Player {
    let text = include_str!("../../../content/talks/slow-worker.md");
    let mut player = open_lesson(&parse_lesson(text));
    let hints = LayoutHints { is_presented: true, ..player.view().hints() };
    player.dispatch(PlayerCommand::SetHints(hints));
    while player.playback().inputs().is_empty() {
        player.play_out(PAGE_DOWN);
    }
    player
}

#[test]
fn a_lookup_does_not_move_the_story_and_needs_no_notice() {
    let mut player = presentation();
    let before = player.world().now();
    for line in ["nats consumer info ORDERS billing", "nats stream get ORDERS 1", "nats stream ls"]
    {
        player.play_line(line);
        assert!(player.world().now() < before + Span::millis(50), "{line}");
    }
    player.play_out(PAGE_DOWN);
    assert_eq!((player.world().now(), player.view_model().notice), (before, None));
}

#[test]
fn a_dropped_edit_is_offered_as_a_what_if_of_the_whole_story() {
    let mut player = presentation();
    player.play_line("nats consumer edit ORDERS billing --wait 20s -f");
    player.play_out(PAGE_DOWN);
    assert_eq!(player.offered_what_if().unwrap().label(), "with an ack wait of 20 s");
    assert!(player.complete_story().is_some());
    player.play_out(PAGE_DOWN);
    assert_eq!(player.offered_what_if(), None);
}

#[test]
fn a_talk_gives_the_notice_even_if_it_is_not_presented() {
    let mut player = open_lesson(&read_lesson("talks/slow-worker.md"));
    player.play_line("fault crash worker-1");
    player.play_lesson(LessonCommand::GoTo(2));
    assert!(player.view_model().notice.unwrap().contains("worker-1"));
    assert_eq!(player.offered_what_if(), None);
}
