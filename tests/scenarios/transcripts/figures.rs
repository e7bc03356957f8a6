//! The figures of the chapters: their transcripts, and runs that use their controls in random order.
//!
//! `CASE=mirror-` tests only the figures whose names begin like that.

use std::sync::Arc;
use std::{env, fs};

use windtunnel_engine::kernel::Rng;
use windtunnel_lesson::Lesson;
use windtunnel_lesson::controls::ControlKind;
use windtunnel_lesson::third_party::{Audience, Review};
use windtunnel_player::{Player, unseen_captions};
use windtunnel_testing::{in_repository, read_content, sweep_size};

use super::script::Script;
use super::{check_playground, names_in};

/// The folder to which the random runs are written, for a person to read.
const RUNS: &str = "target/figure-runs";
/// The number of presses in a random run.
const PRESSES: usize = 8;
/// The times for which a reader may watch before the next press, in seconds.
const WATCH_SECONDS: [u32; 4] = [1, 2, 5, 15];

/// Returns the names of the figures to test.
fn names() -> Vec<String> {
    let prefix = env::var("CASE").unwrap_or_default();
    let names = names_in("content/figures", "md").into_iter();
    names.filter(|name| name.starts_with(&prefix)).collect()
}

fn file_of(name: &str) -> String {
    format!("figures/{name}.md")
}

fn pick<'a, T>(rng: &mut Rng, items: &'a [T]) -> &'a T {
    &items[rng.below(items.len() as u64) as usize]
}

/// Returns the action that uses a random one of the controls that are shown.
fn random_press(player: &mut Player, rng: &mut Rng) -> String {
    let view = player.view_model().controls.unwrap();
    let shown = view.shown().map(|(_, control)| control);
    let usable: Vec<_> = shown.filter(|it| !matches!(it.kind, ControlKind::Show(_))).collect();
    let control = *pick(rng, &usable);
    let mut values = String::new();
    for other in &usable {
        // A slider without commands holds a value for those of the others, unless it chooses what is shown.
        let is_argument = other.actions.is_empty() && !view.choices.contains_key(&other.name);
        if let ControlKind::Slider(steps) = &other.kind
            && (other.line == control.line || is_argument)
        {
            values += &format!(" {}={}", other.name, pick(rng, steps.all()).value);
        }
    }
    if control.actions.is_empty() {
        format!("choose{values}")
    } else if values.is_empty() {
        format!("use {}", control.label)
    } else {
        format!("use {} with{values}", control.label)
    }
}

/// Uses a figure at random, checks that it always has a finished sentence, and returns the transcript.
fn random_run(name: &str, seed: u64) -> String {
    let mut rng = Rng::new(seed);
    let mut script = Script::default();
    script.add(&format!("# Seed {seed}"));
    script.add(&format!("> open {} (2 s)", file_of(name)));
    for _ in 0..PRESSES {
        let press = random_press(script.player(), &mut rng);
        script.add(&format!("> {press} ({} s)", pick(&mut rng, &WATCH_SECONDS)));
        let caption = script.player().view_model().caption.text();
        assert!(caption.ends_with(['.', '?', '"', '”']), "{caption:?} in:\n{}", script.text);
    }
    script.text
}

fn write_random_runs(seeds: u64) {
    let folder = in_repository(RUNS);
    fs::create_dir_all(&folder).unwrap();
    for name in names() {
        let runs: Vec<String> = (0..seeds).map(|seed| random_run(&name, seed)).collect();
        fs::write(folder.join(format!("{name}.txt")), runs.join("\n")).unwrap();
    }
}

#[test]
fn each_figure_matches_a_transcript_that_uses_all_its_controls() {
    for name in names() {
        check_playground(&file_of(&name));
    }
}

#[test]
fn no_transcript_has_lost_its_figure() {
    assert_eq!(names_in("tests/transcripts/figures", "txt"), names_in("content/figures", "md"));
}

#[test]
fn a_copy_of_each_figure_opens_in_the_editor_without_errors() {
    for name in names() {
        let verdict = Review::new(&read_content(&file_of(&name)), Audience::Author).finish();
        assert_eq!(verdict.errors().next(), None, "{name}");
    }
}

#[test]
fn each_figure_has_a_caption_after_random_presses() {
    write_random_runs(1);
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn each_figure_has_a_caption_with_more_seeds() {
    write_random_runs(sweep_size(3));
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn each_caption_of_a_figure_appears() {
    for name in names() {
        let file = file_of(&name);
        let figure = Arc::new(Lesson::parse(&file, &read_content(&file)).unwrap());
        let unseen = unseen_captions(&figure).unwrap();
        assert!(unseen.is_empty(), "{file}: {unseen:?}");
    }
}
