//! A reload, or a link that is shared in a lesson, leads to the same step and the same world.

use std::sync::Arc;

use windtunnel_lesson::Lesson;
use windtunnel_lesson::saved_run::SavedRun;
use windtunnel_player::{LessonStart, Player, SessionSource};

use super::{Learner, named, published};

/// Returns a link to the learner's place, as its recipient gets it.
pub(super) fn share(learner: &Learner) -> SavedRun {
    SavedRun::decode(&learner.player.playback().link().encode()).unwrap()
}

pub(super) fn open_link(lesson: &Arc<Lesson>, link: SavedRun) -> Player {
    Player::open(SessionSource::Lesson(Arc::clone(lesson), LessonStart::Link(link))).unwrap()
}

/// Checks that a player shows the learner's step and world.
fn check_same_place(mut opened: Player, learner: &mut Learner, how: &str) {
    let view = opened.view_model();
    let (panel, expected) = (view.lesson.unwrap(), learner.panel());
    let context = format!("{how} after {:?}", learner.did);
    assert_eq!(view.notice, None, "{context}");
    assert_eq!(panel.is_free, expected.is_free, "{context}");
    assert_eq!((panel.step, panel.next), (expected.step, expected.next), "{context}");
    assert_eq!(opened.world().digest(), learner.player.world().digest(), "{context}");
}

/// Checks that a link and a reload both lead to the learner's place.
pub(super) fn check_link_and_reload(lesson: &Arc<Lesson>, learner: &mut Learner) {
    check_same_place(open_link(lesson, share(learner)), learner, "a link");
    check_same_place(learner.reloaded().player, learner, "a reload");
}

/// Shares and opens a link wherever a lesson waits for its learner.
fn check_links(lesson: &Arc<Lesson>) {
    let mut learner = Learner::new(lesson);
    learner.did.push(lesson.file.to_string());
    while learner.go_on() {
        check_same_place(open_link(lesson, share(&learner)), &mut learner, "a link");
    }
}

#[test]
fn a_link_keeps_its_step_in_a_lesson_that_acts_after_a_timed_wait() {
    check_links(&named("a-first-stream"));
}

#[test]
fn a_link_keeps_the_marks_of_a_task_that_repeats_what_the_lesson_did() {
    let lesson = named("put-get-revision");
    let mut learner = Learner::new(&lesson);
    // Next, the question about the lesson's three puts, and the learner's own put.
    for _ in 0..3 {
        learner.go_on();
    }
    let marks = open_link(&lesson, share(&learner)).view_model().playback.events;
    let captions: Vec<_> = marks.iter().filter_map(|mark| mark.caption.as_deref()).collect();
    let stored = captions.iter().filter(|caption| caption.contains("stored as revision"));
    assert_eq!(stored.count(), 2, "{captions:#?}");
}

#[test]
fn a_link_keeps_its_step_after_a_command_that_outlasts_its_task() {
    let lesson = named("put-get-revision");
    let mut learner = Learner::new(&lesson);
    learner.go_on();
    learner.go_on();
    learner.type_line("shop> nats kv get prices mug.green");
    learner.type_line("shop> nats kv put prices mug.green 15");
    check_link_and_reload(&lesson, &mut learner);
    learner.finish();
    check_link_and_reload(&lesson, &mut learner);
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn a_link_keeps_its_step_in_every_lesson() {
    for lesson in published() {
        check_links(&lesson);
    }
}
