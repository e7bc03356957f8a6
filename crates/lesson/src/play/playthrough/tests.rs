//! Playing a lesson: waiting, going back, and acting differently.
#![allow(clippy::unwrap_used, reason = "what goes wrong here is to stop the test")]

use super::*;
use crate::sample::{LESSON, small_lesson};
use windtunnel_engine::client::{Call, Draft};
use windtunnel_engine::world::{ClusterId, History, KEYFRAME_INTERVAL};

struct Fixture {
    play: Playthrough,
    history: History,
}

impl Fixture {
    fn new() -> Self {
        let lesson = small_lesson();
        let world = lesson.initial_world().unwrap();
        let play = Playthrough::new(lesson, &world);
        Self { play, history: History::new(world, KEYFRAME_INTERVAL) }
    }

    /// Plays until the lesson waits for the learner.
    fn run(&mut self) -> WaitReason {
        for _ in 0..10_000 {
            match self.play.poll(self.history.cursor()) {
                PollResult::Apply(inputs) => {
                    for input in inputs {
                        self.history.apply_input(input);
                    }
                }
                PollResult::Wait(WaitReason::Engine) => assert!(self.history.forward()),
                PollResult::Wait(waiting) => return waiting,
            }
        }
        WaitReason::Stuck
    }

    fn messages(&self) -> u64 {
        let view = self.history.cursor().stream(ClusterId(0), "ORDERS").unwrap();
        view.best().unwrap().stream.store().state().messages
    }

    fn seek_to(&mut self, entry: &PlayedEntry) {
        self.history.seek(entry.position);
        self.history.idle_until(entry.at);
    }

    fn items(&self) -> Vec<usize> {
        self.play.items().into_iter().map(|(item, _)| item).collect()
    }
}

fn publish(text: &str) -> Input {
    let message =
        Draft { subject: "orders.new".to_owned(), text: text.to_owned(), ..Default::default() };
    let call = Call::JsPublish { message, count: 1, retries: 0, timeout: None };
    Input::Call { client: "shop".to_owned(), call }
}

#[test]
fn a_lesson_waits_for_the_reader_the_engine_and_the_learner() {
    let mut fixture = Fixture::new();
    assert_eq!(fixture.run(), WaitReason::Choice(1));
    assert_eq!((fixture.messages(), fixture.items()), (0, vec![0, 1]));
    assert!(fixture.play.choose(1, Some(1)));
    assert_eq!(
        fixture.play.prediction_state(1),
        PredictionState { chosen: Some(Some(1)), answer: None }
    );
    assert_eq!(fixture.run(), WaitReason::Next);
    assert_eq!((fixture.messages(), fixture.items()), (2, vec![0, 1, 2, 3, 4]));
    let answer = Some(EngineAnswer { value: ConditionValue::Number(2), choice: Some(0) });
    assert_eq!(fixture.play.prediction_state(1), PredictionState { chosen: Some(Some(1)), answer });
    assert!(!fixture.play.choose(1, Some(0)), "it is answered already");
    assert!(fixture.play.next(fixture.history.cursor()).is_some());
    assert_eq!(fixture.run(), WaitReason::Goal(0));
    assert!(fixture.play.next(fixture.history.cursor()).is_none(), "the goal is not reached");
    assert!(fixture.play.allows_input_at(fixture.history.cursor().position(), false));
    fixture.history.apply_input(publish("by hand"));
    while fixture.messages() < 3 && fixture.history.forward() {}
    assert_eq!(fixture.run(), WaitReason::End);
    assert_eq!(fixture.play.failures().count(), 0);
}

#[test]
fn going_back_restores_text_and_world_and_gives_nothing_twice() {
    let mut fixture = Fixture::new();
    fixture.run();
    fixture.play.choose(1, None);
    fixture.run();
    fixture.play.next(fixture.history.cursor());
    fixture.run();
    fixture.play.solve_goal(fixture.history.cursor());
    assert_eq!(fixture.run(), WaitReason::End);
    let digest = fixture.history.cursor().digest();
    let entries = fixture.play.log().len();
    let entry = fixture.play.go_to(0).unwrap();
    fixture.seek_to(&entry);
    assert_eq!((fixture.messages(), fixture.play.step()), (2, 0));
    assert_eq!(fixture.items(), [0, 1, 2, 3, 4], "the step is there as it was left");
    assert!(!fixture.play.is_at_end());
    // Forward again, through the same history.
    while !fixture.history.at_head() && fixture.history.forward() {
        fixture.play.follow_history(fixture.history.cursor().position());
    }
    assert_eq!((fixture.messages(), fixture.play.step()), (3, 1));
    assert!(fixture.play.is_at_end());
    assert_eq!(fixture.play.log().len(), entries);
    assert_eq!(fixture.history.cursor().digest(), digest);
}

#[test]
fn a_goal_can_be_reached_in_another_way() {
    let mut fixture = Fixture::new();
    fixture.run();
    fixture.play.choose(1, Some(0));
    fixture.run();
    fixture.play.next(fixture.history.cursor());
    fixture.run();
    assert!(fixture.play.solve_goal(fixture.history.cursor()));
    assert!(!fixture.play.solve_goal(fixture.history.cursor()), "it is being done");
    assert_eq!(fixture.run(), WaitReason::End);
    let first = fixture.history.current();
    let entered = fixture.play.log().iter().find(|entry| entry.event == LessonEvent::Entered(1));
    let entry = entered.unwrap().clone();
    fixture.seek_to(&entry);
    assert!(
        !fixture.play.allows_input_at(entry.position, false),
        "what was seen to be done is done"
    );
    assert!(fixture.play.allows_input_at(entry.position, true));
    let branch = fixture.history.apply_input(publish("otherwise"));
    assert_ne!(branch, first);
    fixture.play.forget_after(entry.position);
    assert_eq!(fixture.run(), WaitReason::Goal(0));
    while fixture.messages() < 3 && fixture.history.forward() {}
    assert_eq!(fixture.run(), WaitReason::End);
    assert_eq!(fixture.play.step(), 1);
}

#[test]
fn a_condition_that_never_holds_fails_after_a_timeout() {
    let text = LESSON.replacen("After.", "```until\napp shop received > 0\nwithin: 5s\n```", 1);
    let played = crate::sample::play(&text);
    let failures: Vec<_> = played.report.failures().collect();
    assert_eq!(failures.len(), 1);
    assert!(failures[0].1.contains("app shop received is 0, after 5 s"), "{failures:?}");
    assert_eq!(played.play.waiting(), Some(WaitReason::Stuck));
}
