//! Lessons are fair: a guess does not find the answer, a wrong answer gets no tick, and a miss gets its
//! reason.

use windtunnel_lesson::attempt::{self, Attempt};
use windtunnel_lesson::guessing::{self, GUESSES};
use windtunnel_lesson::{advice, index, wrong_answers};
use windtunnel_player::LessonCommand;

use super::learner::Learner;
use super::{named, play, published, solutions};

/// The generated "wrong" answers that really do solve a task: the lesson, the number of the task, and the end
/// of the answer.
const ACCEPTED_ANSWERS: &[(&str, usize, &str)] = &[
    ("a-first-stream", 1, "pub orders.other other"),
    ("everything-is-a-stream", 1, "pub orders.other other"),
    ("everything-is-a-stream", 2, "fault heal all"),
    ("a-worker-dies", 1, "pub tasks.other other"),
    // The photo is the only message.
    ("a-poison-task", 1, "stream purge TASKS -f"),
    ("a-poison-task", 1, "stream rmm TASKS 1 -f"),
    ("ttl-and-service-discovery", 1, "fault crash web-2"),
    ("electing-a-leader", 1, "set billing-3 running=no"),
    ("chunks-and-a-digest", 1, "stream rmm OBJ_media 1 -f"),
    ("chunks-and-a-digest", 2, "object put media logo.png --text other -f"),
    ("a-mirror-across-the-ocean", 1, "cli-eu-west> nats stream rmm ORDERS 1 -f"),
    ("a-mirror-across-the-ocean", 1, "cli-eu-west> nats stream purge ORDERS --keep 1 -f"),
    ("putting-it-all-together", 1, "cli-eu-west> nats pub orders.other other"),
    ("putting-it-all-together", 1, "cli-ap-south> nats pub orders.other other"),
    ("putting-it-all-together", 2, "kv put config db.host other"),
    ("talks/leaf-links-or-gateways", 1, "fault heal all"),
    ("talks/a-rolling-upgrade", 1, "fault heal all"),
    ("two-replicas", 1, "fault heal all"),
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
#[ignore = "a sweep: run it with --ignored"]
fn no_destructive_or_lazy_way_gets_a_tick() {
    let mut wrong = Vec::new();
    for lesson in published() {
        for (n, task) in attempt::tasks(&play(&lesson).play).iter().enumerate() {
            for (answer, attempt) in wrong_answers::play(task) {
                let is_right = ACCEPTED_ANSWERS.iter().any(|(name, number, end)| {
                    *lesson.file == index::path(&format!("{name}.md"))
                        && *number == n + 1
                        && answer.ends_with(end)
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
    for (name, task, solution, expected, is_dead_end) in [
        ("a-poison-task", 1, "> nats stream rm TASKS -f", "the whole queue", true),
        ("chunks-and-a-digest", 1, "> nats stream rmm OBJ_media 4 -f", "the metadata", true),
        ("electing-a-leader", 1, "kill billing-3", "can't delete its key", false),
        (
            "a-worker-dies",
            2,
            "> nats consumer edit TASKS task-consumer --wait 15s -f",
            "no time",
            false,
        ),
    ] {
        let mut learner = Learner::new(&named(name));
        assert!(solutions::go_to(&mut learner, task));
        assert_eq!(learner.panel().miss, None, "{name}");
        solutions::perform(&mut learner, solution);
        let miss = learner.panel().miss.unwrap_or_else(|| panic!("{name}: no reason"));
        let reason: String = miss.reason.iter().map(|words| &*words.text).collect();
        assert!(reason.contains(expected) && miss.is_dead_end == is_dead_end, "{name}: {reason}");
        learner.lesson(LessonCommand::Again);
        assert_eq!(learner.panel().miss, None, "{name}");
        learner.finish();
    }
}

#[test]
fn a_short_name_is_accepted_unless_it_is_ambiguous() {
    let typed = |name: &str, line: &str| {
        let mut learner = Learner::new(&named(name));
        learner.type_line(line);
        let printed = format!("{:?}", learner.player.playback().console_output().last());
        (format!("{:?}", learner.player.playback().inputs().last()), printed)
    };
    for line in
        ["fault stop n1", "fault cut n2 n1", "fault partition n2,n1 n3", "link n1 n2 --loss 1%"]
    {
        assert!(typed("a-worker-dies", line).0.contains("us-east/n1"), "{line}");
        assert!(typed("putting-it-all-together", line).1.contains("Type us-east/n"), "{line}");
    }
    let (_, printed) = typed("putting-it-all-together", "until stream ORDERS messages > 0");
    assert!(printed.contains("Type us-east/ORDERS or eu-west/ORDERS"), "{printed}");
}
