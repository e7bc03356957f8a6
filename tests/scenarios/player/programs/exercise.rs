//! A lesson in which the learner repairs a program.

use windtunnel_engine::client::user_program::Language;
use windtunnel_lesson::check;
use windtunnel_model::lesson::{TestState, WordsView};

use super::*;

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
else: It holds {stream ORDERS messages}, not 2.
pass: Crashes: {event crashed}.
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

fn open() -> Page {
    let mut page = Page::with_player(open_lesson(&parse_lesson(LESSON)));
    page.settle();
    page
}

fn start(page: &mut Page, code: &str) {
    page.command(ProgramCommand::Test { language: Language::Python, code: code.to_owned() });
}

/// Runs code, and returns the result as the learner reads it.
fn test(page: &mut Page, code: &str) -> String {
    start(page, code);
    assert_eq!(page.player.panel().test, TestState::Running(0));
    page.settle();
    let text = |words: &[WordsView]| words.iter().map(|one| &*one.text).collect::<String>();
    match &page.player.panel().test {
        TestState::Passed(why) => format!("Passed. {}", text(why)),
        TestState::Failed(why) => text(why),
        other => panic!("{other:?}"),
    }
}

#[test]
fn each_run_begins_afresh_and_is_judged_under_faults() {
    let mut page = open();
    let exercise = page.player.panel().exercise.clone().unwrap();
    assert_eq!(page.spawned, 0, "nothing runs without a press of Run");
    assert_eq!(test(&mut page, &exercise.start), "It holds 3, not 2.");
    assert_eq!(test(&mut page, "print lazy"), "It holds 0, not 2.");
    assert_eq!((page.player.panel().next, page.player.panel().is_free), (NextStep::Do, false));
    assert_eq!(test(&mut page, &exercise.solution), "Passed. Crashes: 1.");
    let moments = page.player.view_model().playback.events;
    let mut captions = moments.iter().filter_map(|moment| moment.caption.as_ref());
    assert!(captions.any(|caption| caption.contains("till")), "{moments:?}");
    assert_eq!(page.player.panel().next, NextStep::Next);
    page.dispatch(PlayerCommand::Lesson(LessonCommand::Next));
    let after = page.player.panel();
    assert_eq!((after.step, after.next, &after.test), (1, NextStep::End, &TestState::None));
    assert!(after.trouble.is_empty() && after.exercise.is_none() && page.workers.is_empty());
}

#[test]
fn the_verdict_comes_before_the_run_is_shown_which_does_not_end_as_if_paused() {
    let mut page = open();
    start(&mut page, "connect\nsleep 1000\norder\nsleep 9000");
    let began = page.player.world().now();
    let mut ticks = 0;
    while let TestState::Running(_) = page.player.panel().test {
        ticks += 1;
        assert!(ticks < 2_000, "it ends");
        page.play(1);
    }
    assert!(page.player.world().now() < began + Span::secs(1));
    page.settle();
    assert_eq!(page.player.view_model().playback.outlook.as_deref(), Some("The test is over."));
}

#[test]
fn an_exercise_that_was_skipped_can_be_done_later() {
    let mut page = open();
    for command in [LessonCommand::DoIt, LessonCommand::Next, LessonCommand::Back] {
        page.dispatch(PlayerCommand::Lesson(command));
    }
    assert_eq!(page.spawned, 0);
    assert_eq!(test(&mut page, "connect\norder"), "Passed. Crashes: 1.");
    page.dispatch(PlayerCommand::Lesson(LessonCommand::Next));
    assert_eq!((page.player.panel().step, page.player.panel().next), (1, NextStep::End));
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
        assert_eq!(page.player.panel().test, TestState::None);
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
        let mut page = Page::with_player(page.player.reloaded());
        page.settle();
        assert_eq!(page.spawned, 0);
        page
    };
    let mut page = open();
    test(&mut page, "connect\norder\norder");
    let mut page = reload(&page);
    assert_eq!(page.player.panel().next, NextStep::Do);
    assert_eq!(test(&mut page, "connect\norder"), "Passed. Crashes: 1.");
    assert_eq!(reload(&page).player.panel().next, NextStep::Next, "the pass is kept at once");
    page.dispatch(PlayerCommand::Lesson(LessonCommand::Next));
    let after = reload(&page).player.panel();
    assert_eq!((after.step, after.next), (1, NextStep::End));
}

#[test]
fn the_check_finds_a_test_that_is_wrong() {
    let failures = |text: &str| {
        let report = check::play(&parse_lesson(text)).unwrap().report;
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
