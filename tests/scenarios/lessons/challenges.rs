//! The challenges: each fails at first and can be solved, a watched run is the one that was judged, and the
//! host page learns who has solved it.

use std::sync::Arc;

use windtunnel_authoring::pacing;
use windtunnel_engine::kernel::block_on;
use windtunnel_lesson::attempt::{self, Attempt};
use windtunnel_lesson::controls::{ControlKind, ControlState, Values};
use windtunnel_lesson::course;
use windtunnel_lesson::design::Design;
use windtunnel_lesson::{Lesson, Part, design, design_check, wrong_answers};
use windtunnel_model::lesson::{DesignView, NextStep, TestState};
use windtunnel_player::host::{HostReport, Reporter, Solved};
use windtunnel_player::{LessonCommand, PlayerCommand};
use windtunnel_testing::read_text;

use super::learner::Learner;
use super::{files_in, links, parts, play, read};

/// The console's answer to *Bill every order*.
pub(super) const BILLING: &str =
    "nats consumer edit ORDERS billing --wait 20s --max-deliver 2 --max-pending 2 -f";

pub(super) fn challenges() -> Vec<Arc<Lesson>> {
    let files = files_in("challenges");
    let mut all: Vec<_> = files.iter().map(|(name, text)| read(name, text)).collect();
    all.sort_by_key(|lesson| course::position(&lesson.file));
    all
}

pub(super) fn billing() -> Arc<Lesson> {
    super::open("challenges/bill-every-order.md")
}

pub(super) fn design_of(learner: &mut Learner) -> DesignView {
    learner.panel().design.unwrap()
}

/// Runs the tests, and returns which of them pass. The run of a failed one may still be playing.
pub(super) fn run_tests(learner: &mut Learner) -> Vec<bool> {
    learner.player.dispatch(PlayerCommand::Lesson(LessonCommand::RunTests));
    while learner.player.runner().is_working() {
        learner.player.tick(0.0);
    }
    let tests = design_of(learner).tests;
    tests.iter().map(|test| matches!(test.state, TestState::Passed(_))).collect()
}

/// Asserts that a lesson passes its checks, and returns what the check of its designs says.
pub(super) fn check_designs(lesson: &Arc<Lesson>, combinations: usize) -> Vec<String> {
    let played = play(lesson);
    let progress = design_check::CheckProgress::default();
    let outcomes = block_on(async |meter| {
        design_check::check(&played.play, combinations, &progress, meter).await
    });
    assert!(played.report.is_ok() && outcomes.iter().all(|it| it.is_ok), "{outcomes:#?}");
    outcomes.into_iter().map(|outcome| outcome.what).collect()
}

#[test]
fn the_index_of_challenges_matches_their_files() {
    super::check_index("challenges", challenges());
}

#[test]
fn each_challenge_has_a_few_tests_a_hint_and_a_question_and_takes_its_minutes() {
    for lesson in challenges() {
        let file = &lesson.file;
        let (_, goal) = lesson.goals().next().unwrap();
        assert!((3..=5).contains(&goal.tests.len()) && goal.hint.is_some(), "{file}");
        assert!(parts(&lesson).any(|part| matches!(part, Part::Ask(_))), "{file}");
        let pacing = pacing(&lesson).unwrap();
        assert!(pacing.ended && (5..=10).contains(&lesson.minutes), "{file}");
        assert_eq!(f64::from(lesson.minutes), pacing.minutes.ceil(), "{file}");
    }
}

#[test]
fn each_challenge_fails_at_first_and_leads_on_only_when_all_tests_pass() {
    for lesson in challenges() {
        let mut learner = Learner::new(&lesson);
        assert!(design_of(&mut learner).tests.iter().all(|test| test.state == TestState::None));
        let before = learner.player.world().digest();
        let first_failure = run_tests(&mut learner).iter().position(|has_passed| !has_passed);
        assert!(first_failure.is_some(), "{}", lesson.file);
        assert_eq!(design_of(&mut learner).watched, first_failure, "{}", lesson.file);
        learner.lesson(LessonCommand::Return);
        assert_eq!(learner.player.world().digest(), before, "tests leave the design alone");
        assert_eq!(learner.panel().next, NextStep::Do);
        learner.lesson(LessonCommand::ShowSolution);
        assert!(design_of(&mut learner).is_outdated);
        assert_eq!(learner.panel().next, NextStep::Do, "the solution is tested too");
        assert!(!run_tests(&mut learner).contains(&false), "{}", lesson.file);
        let design = design_of(&mut learner);
        assert_eq!(design.watched, Some(design.tests.len() - 1), "a run shows that it works");
        learner.finish();
    }
}

#[test]
fn a_watched_run_ends_in_the_world_that_was_judged_and_one_press_returns() {
    for lesson in challenges() {
        let mut learner = Learner::new(&lesson);
        let start = learner.player.world().clone();
        let play = learner.player.playback().playthrough().unwrap().clone();
        let untouched = block_on(async |meter| Design::new(&play, &[], &start, meter).await);
        run_tests(&mut learner);
        for (index, test) in play.goal().unwrap().tests.iter().enumerate() {
            let judged =
                block_on(async |meter| design::run_test(&play, test, &untouched, meter).await);
            learner.player.dispatch(PlayerCommand::Lesson(LessonCommand::Watch(index)));
            while learner.player.tick(200.0) {}
            assert_eq!(design_of(&mut learner).watched, Some(index));
            assert_eq!(learner.player.world().digest(), judged.digest, "{}", test.name);
            learner.lesson(LessonCommand::Return);
            assert_eq!(learner.player.world().digest(), start.digest(), "{}", test.name);
            assert!(!design_of(&mut learner).is_outdated);
        }
    }
}

#[test]
fn every_control_can_be_set_to_each_value_and_back() {
    for lesson in challenges() {
        let mut learner = Learner::new(&lesson);
        let controls = learner.player.view_model().controls.unwrap().controls.clone();
        for (index, control) in controls.all.iter().enumerate() {
            let ControlKind::Slider(steps) = &control.kind else { continue };
            let there_and_back = (0..steps.all().len()).chain((0..steps.all().len()).rev().skip(1));
            for position in there_and_back {
                let value = steps.all()[position].value.clone();
                let values = Values::from([(control.name.clone(), value)]);
                learner.dispatch(PlayerCommand::UseControl { index, values });
                let shown = learner.player.view_model().controls.unwrap();
                assert!(shown.refusal.is_none(), "{:?} after {:#?}", shown.refusal, learner.did);
                let ControlState::Value(now) = &shown.states[index] else {
                    panic!("{} shows no value", control.label)
                };
                assert_eq!(steps.position(now), Some(position), "{:#?}", learner.did);
            }
        }
    }
}

#[test]
fn a_design_from_the_console_counts_and_survives_a_reload_and_a_link() {
    let mut learner = Learner::new(&billing());
    learner.type_line(BILLING);
    let mut learner = learner.reloaded();
    assert_eq!(run_tests(&mut learner), [true; 5]);
    learner.player.dispatch(PlayerCommand::Lesson(LessonCommand::Watch(0)));
    while learner.player.tick(200.0) {}
    let player = links::open_link(&billing(), links::share(&learner));
    assert_eq!(player.world().digest(), learner.player.world().digest());
    assert_eq!(run_tests(&mut Learner { player, did: Vec::new() }), [true; 5], "in a link");
    let mut learner = learner.reloaded();
    assert_eq!(run_tests(&mut learner), [true; 5], "a watched run is no part of the design");
    learner.lesson(LessonCommand::Next);
    assert_eq!(learner.reloaded().panel().step, 1);
}

#[test]
fn sliders_that_are_moved_in_quick_succession_all_count() {
    let lesson = challenges().into_iter().find(|it| it.file.contains("orders-that-last")).unwrap();
    let mut learner = Learner::new(&lesson);
    let moves = [("replicas", "3"), ("storage", "file"), ("limit", "8"), ("discard", "new")];
    for (index, (name, value)) in moves.into_iter().enumerate() {
        let values = Values::from([(name.to_owned(), value.to_owned())]);
        learner.player.dispatch(PlayerCommand::UseControl { index, values });
        learner.player.tick(100.0);
    }
    assert_eq!(run_tests(&mut learner), [true; 5]);
}

#[test]
fn a_command_that_is_typed_while_a_test_is_watched_changes_the_design() {
    let mut learner = Learner::new(&billing());
    run_tests(&mut learner);
    learner.player.dispatch(PlayerCommand::Lesson(LessonCommand::Watch(0)));
    learner.player.tick(200.0);
    let player = links::open_link(&billing(), links::share(&learner));
    let mut friend = Learner { player, did: Vec::new() };
    friend.type_line(BILLING);
    assert_eq!(run_tests(&mut friend), [true; 5]);
    learner.type_line(BILLING);
    assert_eq!(run_tests(&mut learner), [true; 5]);
    // Another change needs the tests again.
    learner.type_line("nats consumer edit ORDERS billing --wait 2s -f");
    learner.lesson(LessonCommand::Next);
    assert_eq!((learner.panel().step, learner.panel().next), (0, NextStep::Do));
}

#[test]
fn a_test_names_what_the_learner_has_deleted() {
    let mut learner = Learner::new(&billing());
    learner.type_line("nats consumer rm ORDERS billing -f");
    run_tests(&mut learner);
    let TestState::Failed(why) = design_of(&mut learner).tests.remove(3).state else { panic!() };
    assert!(why[0].text.contains("there is no consumer"), "{why:?}");
}

#[test]
fn the_homework_of_the_guide_passes_its_check() {
    let guide = read_text("docs/course.md");
    let text = guide.split("````markdown\n").nth(1).unwrap().split("````").next().unwrap();
    check_designs(&read("homework.md", text), 0);
}

#[test]
fn page_down_leaves_a_solved_challenge_as_next_does() {
    let mut learner = Learner::new(&billing());
    learner.type_line(BILLING);
    run_tests(&mut learner);
    learner.dispatch(PlayerCommand::NextPart);
    assert_eq!(learner.player.view_model().lesson.unwrap().step, 1);
}

#[test]
fn the_host_learns_whether_the_learner_has_looked_at_the_solution() {
    for (looks, solved) in [(false, 1), (true, 0)] {
        let mut learner = Learner::new(&billing());
        let mut reporter = Reporter::default();
        let mut reports = reporter.poll(&learner.player);
        if looks {
            learner.lesson(LessonCommand::ShowSolution);
            learner.lesson(LessonCommand::Again);
        }
        learner.type_line(BILLING);
        run_tests(&mut learner);
        // A look afterwards, to compare, is no help.
        learner.lesson(LessonCommand::ShowSolution);
        run_tests(&mut learner);
        while learner.go_on() {
            reports.extend(reporter.poll(&learner.player));
        }
        let Some(HostReport::Completed { tasks, tested, .. }) = reports.pop() else {
            panic!("{reports:?}")
        };
        assert_eq!([tasks, tested], [Solved { solved, of: 1 }; 2]);
    }
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn exactly_one_combination_of_the_controls_passes_each_challenge() {
    for lesson in challenges() {
        let count = check_designs(&lesson, design_check::MAX_COMBINATIONS).pop().unwrap();
        assert!(count.starts_with("of all") && count.contains(", 1 pass"), "{count}");
        assert!(!count.contains("error"), "{count}");
    }
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn a_destructive_or_lazy_answer_fails_a_challenge_with_a_reason() {
    for lesson in challenges() {
        let author = play(&lesson).play;
        for (answer, attempt) in wrong_answers::play(&attempt::tasks(&author)[0]) {
            let has_reason = matches!(&attempt, Attempt::Missed(Some(why)) if !why.text.is_empty());
            assert!(has_reason, "{}: {answer}: {attempt:?}", lesson.file);
        }
    }
}
