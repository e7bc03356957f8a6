//! Lessons are fair: a guess does not find the answer, a wrong answer gets no tick, and a miss gets its
//! reason.

use windtunnel_lesson::attempt::{self, Attempt};
use windtunnel_lesson::guessing::{self, GUESSES};
use windtunnel_lesson::{advice, wrong_answers};
use windtunnel_view::LessonCommand;

use super::learner::Learner;
use super::{lessons, play, published, read, ways};

/// The generated ways that really do a task: the lesson, the task, and the end of the way.
const RIGHT: &[(u32, usize, &str)] = &[
    (1, 1, "pub orders.other other"),
    (1, 2, "pub orders.other other"),
    (2, 1, "pub tasks.other other"),
    (3, 1, "pub tasks.other other"),
    // The photo is the only message.
    (4, 1, "stream purge TASKS -f"),
    (4, 1, "stream rmm TASKS 1 -f"),
    (6, 2, "fault heal all"),
    (8, 1, "kv put config db.host other"),
    (8, 2, "kv purge config db.password -f"),
    (9, 1, "kv put config db.host other"),
    (10, 1, "fault crash web-2"),
    (11, 1, "set billing-3 running=no"),
    (12, 1, "stream rmm OBJ_assets 1 -f"),
    (12, 2, "object put assets logo.png --text other -f"),
    (14, 1, "fault heal all"),
    (15, 1, "cli-eu-west> nats pub orders.other other"),
    // These commands ask for the mirror's state first, which counts as a look at it.
    (16, 1, "cli-eu-west> nats consumer add ORDERS other --pull --defaults"),
    (16, 1, "cli-eu-west> nats stream purge ORDERS -f"),
    (16, 1, "cli-eu-west> nats stream purge ORDERS --keep 1 -f"),
    (16, 1, "cli-eu-west> nats stream rmm ORDERS 1 -f"),
    (16, 1, "cli-eu-west> nats stream rmm ORDERS 3 -f"),
    (20, 1, "config db.host -f"),
    (20, 1, "kv put config db.host other"),
    (20, 2, "cli-eu-west> nats pub orders.other other"),
    (20, 2, "cli-ap-south> nats pub orders.other other"),
    (20, 3, "kv put config db.host other"),
    (22, 1, "fault heal all"),
    (23, 1, "fault heal all"),
];

#[test]
fn no_guess_does_much_better_or_worse_than_chance() {
    let all = published();
    for lesson in &all {
        assert_eq!(guessing::advice(lesson), [], "{}", lesson.file);
    }
    for guess in GUESSES {
        let mut right = 0.0_f64;
        let mut chance = 0.0;
        for (_, ask) in all.iter().flat_map(|lesson| lesson.predictions()) {
            let Some(is_right) = guess.is_right(ask) else { continue };
            right += f64::from(is_right);
            chance += 1.0 / ask.choices.len() as f64;
        }
        let name = guess.name;
        assert!(
            (right - chance).abs() <= chance / 3.0,
            "{name}: {right} right, {chance} by chance"
        );
    }
}

#[test]
fn every_task_explains_its_likely_misses() {
    for lesson in published() {
        assert_eq!(advice::for_misses(&lesson), [], "{}", lesson.file);
        for outcome in
            attempt::tasks(&play(&lesson).play).iter().flat_map(|task| task.check_misses())
        {
            assert!(outcome.is_ok, "{}:{}: {}", lesson.file, outcome.line, outcome.what);
        }
    }
}

#[test]
fn no_destructive_or_lazy_way_gets_a_tick() {
    let mut wrong = Vec::new();
    for lesson in published() {
        for (n, task) in attempt::tasks(&play(&lesson).play).iter().enumerate() {
            for (answer, attempt) in wrong_answers::play(task) {
                let is_right = RIGHT.iter().any(|(order, number, end)| {
                    (*order, *number) == (lesson.order, n + 1) && answer.ends_with(end)
                });
                match attempt {
                    Attempt::Missed(_) => {}
                    Attempt::Done if is_right => {}
                    _ => {
                        wrong.push(format!("{}:{}: {answer}: {attempt:?}", lesson.file, task.line))
                    }
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn the_page_says_why_and_leads_out_of_a_dead_end() {
    for (lesson, task, way, said, is_dead_end) in [
        (4, 1, "> nats stream rm TASKS -f", "the whole queue", true),
        (8, 2, "> nats stream purge KV_config -f", "erased other settings", true),
        (11, 1, "kill billing-3", "can't delete its key", false),
        (
            18,
            1,
            "> nats consumer add GLOBAL a --filter 'us.*' --defaults",
            "exactly one word",
            false,
        ),
    ] {
        let (name, text) = &lessons()[lesson - 1];
        let mut learner = Learner::new(&read(name, text));
        assert!(ways::go_to(&mut learner, task));
        assert_eq!(learner.panel().miss, None, "{name}");
        ways::perform(&mut learner, way);
        let miss = learner.panel().miss.unwrap_or_else(|| panic!("{name}: no reason"));
        let reason: String = miss.reason.iter().map(|words| &*words.text).collect();
        assert!(reason.contains(said) && miss.is_dead_end == is_dead_end, "{name}: {reason}");
        learner.lesson(LessonCommand::Again);
        assert_eq!(learner.panel().miss, None, "{name}");
        learner.finish();
    }
}

#[test]
fn a_short_name_does_unless_it_is_ambiguous() {
    let typed = |lesson: usize, line: &str| {
        let (name, text) = &lessons()[lesson - 1];
        let mut learner = Learner::new(&read(name, text));
        learner.type_line(line);
        let printed = format!("{:?}", learner.player.console_output().last());
        (format!("{:?}", learner.player.inputs().last()), printed)
    };
    for line in
        ["fault stop n1", "fault cut n2 n1", "fault partition n2,n1 n3", "link n1 n2 --loss 1%"]
    {
        assert!(typed(2, line).0.contains("us-east/n1"), "{line}");
        assert!(typed(15, line).1.contains("Type us-east/n"), "{line}");
    }
    let (_, printed) = typed(15, "until stream ORDERS messages > 0");
    assert!(printed.contains("Type us-east/ORDERS or eu-west/ORDERS"), "{printed}");
}
