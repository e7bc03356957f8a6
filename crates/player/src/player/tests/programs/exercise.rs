//! A lesson in which the learner repairs a program.

use std::sync::Arc;

use windtunnel_engine::client::user_program::Language;
use windtunnel_lesson::limits::Limits;
use windtunnel_lesson::link::SceneRef;
use windtunnel_lesson::{Lesson, check};
use windtunnel_view::model::lesson::{LessonView, NextStep, TestState, WordsView};

use super::fake::Page;
use crate::{LessonCommand, Player, PlayerCommand, ProgramCommand};

/// The crash makes the program begin again, so it must publish only one order by itself.
const LESSON: &str = "---
title: Orders
summary: Two orders.
topology:
  us-east: n1
setup:
  nats stream add ORDERS --subjects 'orders.>' --defaults
---

## Repair

```program python
Store two orders.
app: till
for: 3s
do: until event stored ORDERS
do: fault crash till
do: fault restart till
when: stream ORDERS messages == 2
else: It holds `{stream ORDERS messages}`, not 2.
pass: Crashes: `{event crashed}`.
--- start
connect
order
order
--- solution
connect
order
```

## After

```check
stream ORDERS messages == 0
```

The end.
";

fn lesson(text: &str) -> Arc<Lesson> {
    Arc::new(Lesson::parse("orders.md", text).unwrap())
}

fn open() -> Page {
    let mut page = Page::with_player(Player::for_lesson(lesson(LESSON)).unwrap());
    page.settle();
    page
}

fn panel(page: &mut Page) -> Arc<LessonView> {
    page.player.view_model().lesson.unwrap()
}

fn press(page: &mut Page, command: LessonCommand) {
    page.player.dispatch(PlayerCommand::Lesson(command));
    page.settle();
}

fn start(page: &mut Page, code: &str) {
    page.command(ProgramCommand::Test { language: Language::Python, code: code.to_owned() });
}

/// Runs code, and returns the result as the learner reads it.
fn test(page: &mut Page, code: &str) -> String {
    start(page, code);
    assert_eq!(panel(page).test, TestState::Running(0));
    page.settle();
    let text = |words: &[WordsView]| words.iter().map(|one| &*one.text).collect::<String>();
    match &panel(page).test {
        TestState::Passed(why) => format!("Passed. {}", text(why)),
        TestState::Failed(why) => text(why),
        other => panic!("{other:?}"),
    }
}

#[test]
fn each_run_begins_afresh_and_is_judged_under_faults() {
    let mut page = open();
    let exercise = panel(&mut page).exercise.clone().unwrap();
    assert_eq!(page.spawned, 0, "nothing runs without a press of Run");
    assert_eq!(test(&mut page, &exercise.start), "It holds 3, not 2.");
    assert_eq!(test(&mut page, "print lazy"), "It holds 0, not 2.");
    assert_eq!((panel(&mut page).next, panel(&mut page).is_free), (NextStep::Do, false));
    assert_eq!(test(&mut page, &exercise.solution), "Passed. Crashes: 1.");
    let moments = page.player.view_model().playback.events;
    let mut captions = moments.iter().filter_map(|moment| moment.caption.as_ref());
    assert!(captions.any(|caption| caption.contains("till")), "{moments:?}");
    assert_eq!(panel(&mut page).next, NextStep::Next);
    press(&mut page, LessonCommand::Next);
    let after = panel(&mut page);
    assert_eq!((after.step, after.next, &after.test), (1, NextStep::End, &TestState::None));
    assert!(after.trouble.is_empty() && after.exercise.is_none() && page.workers.is_empty());
}

#[test]
fn the_verdict_comes_before_the_run_is_shown_which_does_not_end_as_if_paused() {
    let mut page = open();
    start(&mut page, "connect\nsleep 1000\norder\nsleep 9000");
    let began = page.player.world().now();
    let mut ticks = 0;
    while let TestState::Running(_) = panel(&mut page).test {
        ticks += 1;
        assert!(ticks < 2_000, "it ends");
        page.play(1);
    }
    assert!(page.player.world().now() < began + windtunnel_engine::kernel::Span::secs(1));
    page.settle();
    assert_eq!(page.player.view_model().playback.outlook.as_deref(), Some("The test is over."));
}

#[test]
fn an_exercise_that_was_skipped_can_be_done_later() {
    let mut page = open();
    for command in [LessonCommand::DoIt, LessonCommand::Next, LessonCommand::Back] {
        press(&mut page, command);
    }
    assert_eq!(page.spawned, 0);
    assert_eq!(test(&mut page, "connect\norder"), "Passed. Crashes: 1.");
    press(&mut page, LessonCommand::Next);
    assert_eq!((panel(&mut page).step, panel(&mut page).next), (1, NextStep::End));
}

#[test]
fn a_test_has_no_result_after_an_interference() {
    let interferences: [fn(&mut Page); 3] = [
        |page| page.player.enter("nats pub -J orders.new help"),
        |page| page.command(ProgramCommand::Stop { program: "till".to_owned() }),
        |page| page.player.dispatch(PlayerCommand::Cancel),
    ];
    for interfere in interferences {
        let mut page = open();
        start(&mut page, "spin");
        assert!(!page.play(20));
        interfere(&mut page);
        page.play(20);
        assert_eq!(panel(&mut page).test, TestState::None);
        assert_eq!(test(&mut page, "connect\norder"), "Passed. Crashes: 1.");
    }
}

#[test]
fn a_program_that_never_rests_fails() {
    assert!(test(&mut open(), "print x\nsleep 1\nagain").contains("woke up more than"));
}

#[test]
fn a_reload_keeps_the_place_and_runs_nothing() {
    let reload = |page: &Page| {
        let saved = page.player.save(&SceneRef::default(), Limits::SAVED).unwrap();
        let mut page = Page::with_player(
            Player::open(crate::Source::Lesson(
                lesson(LESSON),
                crate::LessonStart::Saved(saved, 0),
            ))
            .unwrap(),
        );
        page.settle();
        assert_eq!(page.spawned, 0);
        page
    };
    let mut page = open();
    test(&mut page, "connect\norder\norder");
    let mut page = reload(&page);
    assert_eq!(panel(&mut page).next, NextStep::Do);
    assert_eq!(test(&mut page, "connect\norder"), "Passed. Crashes: 1.");
    assert_eq!(panel(&mut reload(&page)).next, NextStep::Next, "the pass is kept at once");
    press(&mut page, LessonCommand::Next);
    let after = panel(&mut reload(&page));
    assert_eq!((after.step, after.next), (1, NextStep::End));
}

#[test]
fn the_check_finds_a_test_that_is_wrong() {
    let failures = |text: &str| {
        let report = check::play(&lesson(text)).unwrap().report;
        report.failures().map(|(_, what)| what.to_owned()).collect::<String>()
    };
    assert_eq!(failures(LESSON), "");
    let unconditional = LESSON.replace("do: until event stored ORDERS\n", "");
    assert!(failures(&unconditional.replace("== 2", "<= 2")).contains("does nothing passes"));
    assert!(failures(&unconditional.replace("crash till", "crash tilt")).contains("tilt"));
    assert!(failures(&LESSON.replace("app: till", "app: cli")).contains("cli"));
}

#[test]
fn a_wrong_block_says_what_would_be_right() {
    for (old, new, error) in [
        ("program python", "program go", "available: python, javascript"),
        ("--- solution\n", "", "--- solution"),
        ("for: 3s", "for: 2m", "at most"),
        ("app: till\n", "", "no app line"),
        ("when: stream ORDERS messages == 2\n", "", "follows a when"),
        ("{event crashed}", "{event crashed > 1}", "a comparison or *"),
        ("## After\n", "", "ends its step"),
    ] {
        let why = Lesson::parse("a.md", &LESSON.replace(old, new)).unwrap_err().to_string();
        assert!(why.contains(error), "{why}");
    }
}
