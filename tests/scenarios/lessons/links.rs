//! A link that is shared in a lesson leads to the same step and the same world.

use std::sync::Arc;

use windtunnel_lesson::Lesson;
use windtunnel_lesson::link::{Link, SceneRef};
use windtunnel_player::{LessonStart, Player, Source};

use super::{Learner, named, published};

/// Shares a link to the learner's place, and opens it.
fn open_link(lesson: &Arc<Lesson>, learner: &Learner) -> Player {
    let scene = SceneRef::Own(Box::new(lesson.initial_world().unwrap().topology().clone()));
    let text = learner.player.playback().link(scene).encode();
    let start = LessonStart::Link(Link::decode(&text).unwrap());
    Player::open(Source::Lesson(Arc::clone(lesson), start)).unwrap()
}

/// Shares and opens a link wherever a lesson waits for its learner.
fn check_links(lesson: &Arc<Lesson>) {
    let mut learner = Learner::new(lesson);
    while learner.go_on() {
        let mut opened = open_link(lesson, &learner);
        let panel = opened.view_model().lesson.unwrap();
        let context = format!("{} after {:?}", lesson.file, learner.did);
        assert!(!panel.is_free, "{context}");
        assert_eq!(panel.step, learner.panel().step, "{context}");
        assert_eq!(opened.world().digest(), learner.player.world().digest(), "{context}");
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
    let marks = open_link(&lesson, &learner).view_model().playback.events;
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
    learner.type_line("web> nats kv put config motd hello");
    let mut opened = open_link(&lesson, &learner);
    assert_eq!(opened.view_model().lesson.unwrap().step, learner.panel().step);
    assert_eq!(opened.world().digest(), learner.player.world().digest());
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn a_link_keeps_its_step_in_every_lesson() {
    for lesson in published() {
        check_links(&lesson);
    }
}
