//! Tests judge the design: what else the learner does makes no difference, and skipping a task is help.

use windtunnel_engine::kernel::{Rng, block_on};
use windtunnel_lesson::design::Design;
use windtunnel_lesson::design_check;
use windtunnel_player::RandomUse;
use windtunnel_player::host::{HostReport, Reporter, Solved};
use windtunnel_player::{LessonCommand, PlayerCommand};
use windtunnel_testing::seeds;

use super::challenges::{BILLING, billing, challenges, design_of, run_tests};
use super::learner::Learner;
use super::read;

/// Lines that are no part of a design. Those for another challenge fail.
const TRIALS: [&str; 9] = [
    "nats pub orders.paid trial --count 5",
    "nats pub us.orders.new trial",
    "nats kv put shared lock mine",
    "nats object put firmware fw.bin --size 20KiB",
    "nats consumer next ORDERS billing --no-ack --timeout 1s",
    "nats stream purge ORDERS -f",
    "nats stream edit ORDERS --replicas 5 -f",
    "fault crash shop",
    "until elapsed >= 12s",
];
/// Faults after which a command of the design could fail, so that they come last.
const LAST_FAULTS: [&str; 3] =
    ["fault crash us-east/n1 --lose-disk", "fault dark us-east", "app remove shop"];

/// Returns the digest of the world in which the tests of a learner's design begin.
fn tested_world(learner: &Learner) -> u64 {
    let playback = learner.player.playback();
    let play = playback.playthrough().unwrap();
    let world = learner.player.world();
    block_on(async |meter| Design::new(play, playback.inputs(), world, meter).await)
        .world()
        .digest()
}

#[test]
fn trial_messages_faults_and_time_make_no_difference_to_the_tested_world() {
    for (number, lesson) in (0..).zip(challenges()) {
        for seed in seeds::chosen_or(0..1) {
            let mut rng = Rng::new(100 * seed + number);
            let pick = |rng: &mut Rng, lines: &[&'static str]| {
                lines[rng.below(lines.len() as u64) as usize]
            };
            let [mut tidy, mut playful] = [(); 2].map(|()| Learner::new(&lesson));
            let view = tidy.player.view_model().controls.unwrap();
            for _ in 0..3 {
                playful.type_line(pick(&mut rng, &TRIALS));
                let RandomUse { index, values } = RandomUse::pick(&view, &mut rng).unwrap();
                if !view.controls.all[index].sets_value() {
                    continue;
                }
                for learner in [&mut tidy, &mut playful] {
                    learner.dispatch(PlayerCommand::UseControl { index, values: values.clone() });
                }
            }
            playful.type_line(pick(&mut rng, &LAST_FAULTS));
            assert_ne!(tidy.player.world().digest(), playful.player.world().digest());
            assert_eq!(
                tested_world(&tidy),
                tested_world(&playful),
                "{} {:#?}",
                lesson.file,
                playful.did
            );
        }
    }
}

#[test]
fn a_dead_worker_is_no_limit_and_a_command_that_has_failed_is_no_change() {
    let mut learner = Learner::new(&billing());
    learner.type_line("nats consumer edit ORDERS billing --wait 15s --max-deliver 3 -f");
    learner.type_line("fault crash worker-3");
    assert_eq!(run_tests(&mut learner), [true, true, true, false, true]);
    learner.lesson(LessonCommand::Return);

    let before = tested_world(&learner);
    learner.type_line("fault pause us-east/n1");
    learner.type_line("nats stream add OTHER --subjects other --defaults");
    assert_eq!(tested_world(&learner), before);
}

#[test]
fn a_watched_run_has_the_design_and_none_of_the_trials() {
    let mut learner = Learner::new(&billing());
    learner.type_line("nats pub orders.new trial");
    learner.type_line(BILLING);
    run_tests(&mut learner);
    learner.player.dispatch(PlayerCommand::Lesson(LessonCommand::Watch(0)));
    while learner.player.tick(200.0) {}
    let world = learner.player.world();
    assert_eq!(world.streams()[0].best().unwrap().stream.store().len(), 1);
    assert_eq!(world.consumers()[0].config().unwrap().max_deliver, 2);
    learner.lesson(LessonCommand::Return);
    assert!(!design_of(&mut learner).is_outdated);
}

#[test]
fn the_check_says_why_a_solution_that_publishes_fails() {
    let text = "---\ntitle: T\nsummary: S\ntopology:\n  east: n1\nsetup:\n  nats kv add config\n---\n\
        ## Task\n```goal\nPut it.\ndo: nats kv put config a 1\ntest: It lasts\n\
        do: fault stop {which server east/* state == up}\ndo: fault restart n1\nfor: 5s\n\
        when: key config a exists\nwhen: event started\n```\n";
    let author = super::play(&read("a.md", text)).play;
    let progress = design_check::CheckProgress::default();
    let lines = block_on(async |meter| design_check::check(&author, 0, &progress, meter).await);
    let last = lines.last().unwrap();
    assert!(!last.is_ok && last.what.contains("Remove the rest from the solution"), "{lines:#?}");
}

#[test]
fn skipping_a_task_prints_no_solution_and_stays_help_after_a_reload_and_a_restart() {
    let mut learner = Learner::new(&billing());
    learner.lesson(LessonCommand::GoTo(1));
    for mut learner in [learner.reloaded(), learner] {
        assert_eq!(learner.panel().step, 1);
        assert!(learner.player.playback().console_output().is_empty());
        let mut reporter = Reporter::default();
        let mut reports = reporter.poll(&learner.player);
        learner.lesson(LessonCommand::Back);
        learner.lesson(LessonCommand::Again);
        learner.type_line(BILLING);
        run_tests(&mut learner);
        while learner.go_on() {
            reports.extend(reporter.poll(&learner.player));
        }
        let Some(HostReport::Completed { tested, .. }) = reports.pop() else {
            panic!("{reports:?}")
        };
        assert_eq!(tested, Solved { solved: 0, of: 1 });
        assert_eq!(
            learner.player.playback().console_output().len(),
            1,
            "their own command is shown"
        );
    }
}
