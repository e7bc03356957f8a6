//! Every published lesson is played to its end with all checks; broken copies of it fail.

mod after;
mod challenges;
mod compatibility;
mod designs;
mod fair;
mod learner;
mod links;
mod path;
mod random;
mod round_trips;
mod solutions;
mod talks;
mod what_if;

use std::fs;
use std::sync::Arc;

use windtunnel_authoring::{MAX_READER_WAIT_MS, pacing};
use windtunnel_engine::kernel::Rng;
use windtunnel_lesson::check::{self, CheckedLesson};
use windtunnel_lesson::condition::{Condition, SelectorKind};
use windtunnel_lesson::course;
use windtunnel_lesson::index::LessonSummary;
use windtunnel_lesson::{Lesson, Part};
use windtunnel_samples::{self as samples, Language};
use windtunnel_testing::{in_repository, read_content, read_text, seeds, sweep_size};

use learner::Learner;

/// Returns the name and the text of every lesson in a folder, sorted by name.
fn files_in(folder: &str) -> Vec<(String, String)> {
    let mut files = Vec::new();
    for path in windtunnel_testing::files_in(format!("content/{folder}"), ".md") {
        files.push((format!("{folder}/{}", path.file_name().unwrap().display()), read_text(path)));
    }
    assert!(!files.is_empty(), "there are no lessons in {folder}");
    files
}

/// Returns the name and the text of every lesson, in order.
fn lessons() -> Vec<(String, String)> {
    let mut files = files_in("lessons");
    files.sort_by_cached_key(|(name, _)| course::position(name.trim_start_matches("lessons/")));
    files
}

/// Returns the name and the text of every lesson, and of the talks that have tasks as lessons do.
fn lessons_and_long_talks() -> Vec<(String, String)> {
    let mut files = lessons();
    for name in talks::LONG {
        let file = format!("talks/{name}.md");
        let text = read_content(&file);
        files.push((file, text));
    }
    files
}

/// Returns a lesson by its name.
fn named(name: &str) -> Arc<Lesson> {
    open(&format!("lessons/{name}.md"))
}

fn open(file: &str) -> Arc<Lesson> {
    read(file, &read_content(file))
}

/// Returns all lessons and talks.
fn published() -> Vec<Arc<Lesson>> {
    lessons().into_iter().chain(files_in("talks")).map(|(name, text)| read(&name, &text)).collect()
}

fn read(name: &str, text: &str) -> Arc<Lesson> {
    Arc::new(Lesson::parse(name, text).unwrap_or_else(|why| panic!("{why}")))
}

fn play(lesson: &Arc<Lesson>) -> CheckedLesson {
    check::play(lesson).unwrap_or_else(|why| panic!("{}: {why}", lesson.file))
}

fn parts(lesson: &Lesson) -> impl Iterator<Item = &Part> {
    lesson.items().map(|(_, item)| &item.part)
}

#[test]
fn every_lesson_passes_its_own_checks_and_has_the_same_digest_each_time() {
    for (name, text) in lessons_and_long_talks() {
        let played = play(&read(&name, &text));
        let failures: Vec<_> = played.report.failures().collect();
        assert!(failures.is_empty(), "{name}: {failures:#?}");
        assert_eq!(play(played.play.lesson()).report.digest, played.report.digest, "{name}");
    }
}

#[test]
fn every_lesson_is_short_and_has_predictions_something_broken_and_something_to_do() {
    for (name, text) in lessons_and_long_talks() {
        let lesson = read(&name, &text);
        assert!(
            lesson.predictions().all(|(_, ask)| ask.answer.is_some()),
            "{name}: the engine answers"
        );
        let is_official = |url: &String| url.starts_with("https://docs.nats.io/");
        assert!(lesson.docs.as_ref().is_some_and(is_official), "{name}: where to read on? docs: …");
        assert!((2..=6).contains(&lesson.minutes), "{name} takes {} minutes", lesson.minutes);
        assert!(!lesson.takeaway.is_empty(), "{name}: what has the reader learnt? takeaway: …");
        let count = |is: fn(&Part) -> bool| parts(&lesson).filter(|part| is(part)).count();
        assert!(count(|part| matches!(part, Part::Ask(_))) >= 2, "{name}: two predictions");
        assert!(count(|part| matches!(part, Part::Goal(_))) >= 1, "{name}: something to do");
        assert!(count(|part| matches!(part, Part::Code(_))) >= 1, "{name}: code");
        assert!(count(|part| matches!(part, Part::Check(_))) >= 1, "{name}: checks");
    }
}

/// The number of learners with random actions who play each lesson in `--full`.
const SEEDS: u64 = 3;

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn a_lesson_comes_to_its_end_whatever_its_learner_does() {
    for (name, text) in lessons_and_long_talks() {
        if std::env::var("ONLY").is_ok_and(|o| !name.contains(&o)) {
            continue;
        }
        let lesson = read(&name, &text);
        for seed in seeds::chosen_or(1..1 + sweep_size(SEEDS)) {
            let mut rng = Rng::new(seed);
            let mut learner = Learner::new(&lesson);
            learner.did.push(format!("{name}, seed {seed}"));
            for _ in 0..40 {
                for _ in 0..rng.below(4) {
                    random::act_randomly(&mut learner, &mut rng);
                }
                if !learner.go_on() {
                    break;
                }
            }
            learner.finish();
        }
    }
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn every_task_can_be_done_in_three_ways_and_the_lesson_goes_on() {
    let tasks = solutions::read(&read_text("tests/scenarios/lessons/solutions.md"));
    let mut wrong = Vec::new();
    for (name, text) in lessons_and_long_talks() {
        let lesson = read(&name, &text);
        let file = name.trim_start_matches("lessons/");
        // The ways to do an exercise need Python: see tests/programs.
        let is_task = |part: &&Part| matches!(part, Part::Goal(goal) if goal.exercise.is_none());
        let count = parts(&lesson).filter(is_task).count();
        for number in 1..=count {
            let task = tasks.iter().find(|task| task.file == file && task.number == number);
            let task = task.unwrap_or_else(|| panic!("{name}: no ways to do task {number}"));
            assert!(task.right.len() >= 3, "{name}: three ways to do task {number}");
            let right = task.right.iter().take(sweep_size(task.right.len() as u64) as usize);
            let wrong_ways = task.wrong.iter().map(|solution| (false, solution));
            for (is_right, solution) in right.map(|solution| (true, solution)).chain(wrong_ways) {
                let mut learner = Learner::new(&lesson);
                assert!(solutions::go_to(&mut learner, number), "{name}: it has no task {number}");
                let before = learner.panel();
                let step = before.step;
                let item = solutions::open_task_item(&before);
                learner.did = vec![format!("{name}, task {number}")];
                let extra = if is_right { &task.extra[..] } else { &[] };
                for step in extra.iter().chain(solution) {
                    solutions::perform(&mut learner, step);
                }
                let done = solutions::is_done(&mut learner, item, step);
                if done != is_right {
                    let printed = learner.player.playback().console_output().pop().map(|it| it.1);
                    wrong
                        .push(format!("done: {done} after {:?}; output: {printed:?}", learner.did));
                    continue;
                }
                learner.finish();
                if is_right {
                    links::check_link_and_reload(&lesson, &mut learner);
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn no_wait_is_too_long_and_the_stated_minutes_are_right() {
    let mut wrong = Vec::new();
    for (name, text) in lessons_and_long_talks() {
        let lesson = read(&name, &text);
        let pacing = pacing(&lesson).unwrap();
        assert!(pacing.ended, "{name}: it does not come to its end");
        let longest = pacing.longest().unwrap();
        assert!(longest.ms <= MAX_READER_WAIT_MS, "{name}: {longest:#?}");
        if f64::from(lesson.minutes) != pacing.minutes.ceil() {
            wrong.push(format!("{name}: a reader needs {:.2} minutes", pacing.minutes));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn going_back_to_any_moment_of_a_lesson_finds_the_same_world() {
    for (name, text) in lessons_and_long_talks() {
        let CheckedLesson { play, mut history, .. } = play(&read(&name, &text));
        let marks = play.log();
        // Backwards, then in jumps.
        let leaps = (0..marks.len()).map(|n| n * 7 % marks.len());
        for n in (0..marks.len()).rev().chain(leaps) {
            let mark = &marks[n];
            // As the player does: unlike `seek`, this takes back the time that has passed at a position.
            assert!(history.switch_at(history.current(), mark.position));
            history.idle_until(mark.at);
            assert_eq!(history.cursor().digest(), mark.world.digest(), "{name}, mark {n}");
            assert_eq!(history.cursor().now(), mark.at, "{name}, mark {n}");
        }
    }
}

/// Returns the text of a lesson with one line changed.
fn with_line(text: &str, number: usize, line: &str) -> String {
    let changed = text.lines().enumerate().map(|(n, old)| if n == number { line } else { old });
    changed.collect::<Vec<_>>().join("\n")
}

/// Returns each non-empty line with its index and the kind of its fenced block, which is empty outside
/// blocks.
fn blocks(text: &str) -> Vec<(usize, &str, &str)> {
    let mut block = "";
    let mut found = Vec::new();
    for (n, line) in text.lines().enumerate() {
        match line.strip_prefix("```") {
            Some(info) => block = info.split(' ').next().unwrap_or_default(),
            None if !line.is_empty() => found.push((n, block, line)),
            None => {}
        }
    }
    found
}

/// Returns the opposite of a condition.
fn opposite(condition: &str) -> String {
    condition.strip_prefix("not ").map_or_else(|| format!("not {condition}"), str::to_owned)
}

/// Checks that a changed copy fails.
fn assert_fails(name: &str, what: &str, text: &str) {
    if let Ok(lesson) = Lesson::parse(name, text) {
        let played = play(&Arc::new(lesson));
        assert!(!played.report.is_ok(), "{name}: {what}, and nobody noticed");
    }
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn a_lesson_with_a_negated_check_or_goal_fails() {
    for (name, text) in lessons_and_long_talks() {
        for (n, block, line) in blocks(&text) {
            let negated = match (block, line.strip_prefix("when: ")) {
                ("check", _) => opposite(line),
                ("goal", Some(condition)) => format!("when: {}", opposite(condition)),
                _ => continue,
            };
            assert_fails(&name, &negated, &with_line(&text, n, &negated));
        }
    }
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn a_lesson_with_an_altered_answer_fails() {
    for (name, text) in lessons_and_long_talks() {
        let marks = blocks(&text);
        for (n, _, line) in marks.iter().filter(|(_, _, line)| line.starts_with("- [x] ")) {
            // The mark moves to the next choice, or to the previous one.
            let other = [n + 1, n - 1].into_iter().find_map(|m| {
                let line = text.lines().nth(m)?;
                Some((m, line.strip_prefix("- [ ] ")?))
            });
            let (m, choice) = other.unwrap();
            let moved = with_line(&text, *n, &line.replacen("[x]", "[ ]", 1));
            let moved = with_line(&moved, m, &format!("- [x] {choice}"));
            assert_fails(&name, choice, &moved);
        }
    }
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn a_lesson_whose_solution_does_something_else_fails() {
    for (name, text) in lessons_and_long_talks() {
        for (_, goal) in read(&name, &text).goals().filter(|(_, goal)| goal.exercise.is_none()) {
            let mut undone = text.clone();
            for action in &goal.actions {
                undone = with_line(&undone, action.line as usize - 1, "do: run nats kv ls");
            }
            assert_fails(&name, "a goal is not done", &undone);
        }
    }
}

#[test]
fn the_conditions_in_the_guide_are_understood() {
    let guides = ["lessons", "course"];
    let guide = guides.map(|name| read_text(format!("docs/{name}.md"))).concat();
    let code = guide.lines().flat_map(|line| line.split('`').skip(1).step_by(2));
    let looks_like_condition = |text: &str| {
        let word = text.strip_prefix("not ").unwrap_or(text).split(' ').next().unwrap_or_default();
        SelectorKind::ALL.iter().any(|(noun, ..)| *noun == word)
            || ["event", "looked"].contains(&word)
    };
    // Capitals are placeholders for names.
    let is_usage = |text: &str| {
        ["CLUSTER", "NAME", "KIND", "THING", "A B", "…"].iter().any(|w| text.contains(w))
    };
    let mut parsed_count = 0;
    for text in
        code.filter(|text| text.contains(' ') && looks_like_condition(text) && !is_usage(text))
    {
        let condition = Condition::parse(text, 1);
        assert!(condition.is_ok(), "{text}: {:?}", condition.err());
        parsed_count += 1;
    }
    assert!(parsed_count > 15, "only {parsed_count} were found");
}

/// Checks that the `index.json` of a folder lists these lessons. `SNAPSHOTS=overwrite` renews it.
fn check_index(folder: &str, lessons: impl IntoIterator<Item = Arc<Lesson>>) {
    let path = in_repository("content").join(folder).join("index.json");
    let files: Vec<_> = lessons.into_iter().map(|it| LessonSummary::new(&it).unwrap()).collect();
    let listed = windtunnel_lesson::index::read(&fs::read_to_string(&path).unwrap());
    if listed.as_ref() != Ok(&files) && std::env::var("SNAPSHOTS").is_ok_and(|it| it == "overwrite")
    {
        return fs::write(path, serde_json::to_string_pretty(&files).unwrap() + "\n").unwrap();
    }
    assert_eq!(listed, Ok(files));
}

#[test]
fn the_index_of_lessons_matches_their_files() {
    check_index("lessons", lessons().iter().map(|(name, text)| read(name, text)));
}

#[test]
fn the_course_has_every_lesson_and_challenge_once() {
    let files = [files_in("challenges"), files_in("lessons")].concat();
    let place =
        |(name, _): &(String, String)| course::position(name.trim_start_matches("lessons/"));
    assert_eq!(files.iter().find(|file| place(file).is_none()).map(|(name, _)| name), None);
    assert_eq!(files.len(), course::names().count());
}

#[test]
fn the_console_parses_every_command_that_a_lesson_shows() {
    let others = ("samples.md".to_owned(), read_text("tests/clients/samples.md"));
    for (name, text) in lessons_and_long_talks().into_iter().chain([others]) {
        let play = play(&read(&name, &text)).play;
        let mut shown = 0;
        for (id, item, entry) in play.passed_items() {
            let shows = match &item.part {
                Part::Code(samples_shown) => samples_shown.as_slice(),
                _ => &[],
            };
            let codes = shows.iter().map(|sample| {
                let code = samples::code(sample, &entry.world, play.world_at_start_of(id.step));
                code.unwrap_or_else(|| panic!("{name}: {sample:?}"))
            });
            for code in codes.chain(samples::latest(&entry.world)) {
                let commands = code.text(Language::Cli).replace("\\\n", " ").replace("\n ", " ");
                for line in commands.lines().filter(|line| !line.starts_with('#')) {
                    let parsed = windtunnel_console::parse(line);
                    assert!(parsed.is_ok(), "{name}: {line}: {:?}", parsed.err());
                }
                for text in Language::ALL.map(|language| code.text(language)) {
                    for line in text.lines() {
                        assert!(line.len() <= 64, "{name}: too long to be shown: {line}");
                    }
                }
                shown += 1;
            }
        }
        assert!(shown > 0, "{name}");
    }
}
