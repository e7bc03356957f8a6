//! A lesson is the same after a reload of the page.

use super::*;
use crate::LessonCommand::*;
use crate::sample_lesson::{LESSON, small_lesson};

#[test]
fn a_reload_changes_nothing_anywhere_in_a_lesson() {
    let mut player = open_lesson(&small_lesson());
    let commands = [Choose(1, Some(1)), Next, DoIt, Back, Next];
    for command in commands {
        player.play_lesson(command);
        let mut again = player.reloaded();
        assert_eq!(again.panel(), player.panel(), "after {command:?}");
        assert_eq!(again.world().digest(), player.world().digest(), "after {command:?}");
    }
    assert_eq!(player.panel().next, NextStep::End);
}

/// Looking at things is no input, so the same world cannot be made again.
#[test]
fn a_task_that_was_done_by_looking_stays_done() {
    let looks = "when: looked stream us-east/ORDERS\nhint: Press the button.\ndo: run nats stream info ORDERS\n";
    let goal = LESSON.split_once("when: stream").unwrap();
    let text = format!("{}{looks}```\n\nDone.\n", goal.0);
    let mut player = lessons::at_the_task(&text);
    player.click(stream_in(US, "ORDERS"));
    while player.tick(16.0) {}
    assert_eq!(player.panel().next, NextStep::End);
    let again = player.reloaded().panel();
    assert_eq!((again.step, again.next), (1, NextStep::End));
}

#[test]
fn work_without_a_bookmark_survives_more_or_fewer_paragraphs() {
    let with_paragraphs = |count: usize| {
        let prose = "More to read.\n\n".repeat(count);
        let text = LESSON.replacen("```ask", &format!("{prose}```ask"), 1);
        parse_lesson(&text)
    };
    let mut player = open_lesson(&with_paragraphs(2));
    player.play_line("nats kv add mine");
    let mut saved =
        serde_json::to_value(player.save(&SceneRef::default(), Limits::SAVED).unwrap()).unwrap();
    // Version 1.2 saved none.
    saved.as_object_mut().unwrap().remove("bookmark").unwrap();
    for count in [0, 4] {
        let start = LessonStart::Saved(serde_json::from_value(saved.clone()).unwrap(), 0);
        let mut again = Player::open(Source::Lesson(with_paragraphs(count), start)).unwrap();
        assert_eq!(again.view_model().notice, None, "{count}");
        assert_eq!(again.world().digest(), player.world().digest(), "{count}");
    }
}
