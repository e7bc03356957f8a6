//! Files in the formats of 2.0 and 2.1 still play. They are frozen, unlike our own, which may change.

use windtunnel_engine::kernel::block_on;
use windtunnel_lesson::third_party::{Audience, Review};
use windtunnel_lesson::{Autoplay, what_if_check};
use windtunnel_testing::{files_in, read_text};

use super::challenges::check_designs;
use super::read;

const FOLDER: &str = "tests/compatibility/format";

#[test]
fn each_frozen_file_opens_in_the_editor_without_errors() {
    let paths = files_in(FOLDER, ".md");
    assert!(!paths.is_empty());
    for path in paths {
        let verdict = Review::new(&read_text(&path), Audience::Author).finish();
        assert_eq!(verdict.errors().next(), None, "{}", path.display());
    }
}

/// A learner's saved place in an author's own file holds its outline, and is refused if that differs. That of
/// format 6 hashes the JSON of the topology, so a new or moved field there needs a migration.
#[test]
fn the_frozen_files_have_the_outlines_that_version_2_1_saved() {
    for (file, outline) in [
        ("lesson.md", 8_896_153_883_491_063_931),
        ("challenge.md", 15_158_548_204_434_534_353),
        ("playground.md", 18_329_179_113_375_404_428),
    ] {
        let verdict =
            Review::new(&read_text(format!("{FOLDER}/{file}")), Audience::Learner).finish();
        assert_eq!(verdict.lesson.unwrap().format_6_outline, outline, "{file}");
    }
}

#[test]
fn the_solution_of_the_frozen_challenge_passes_its_tests() {
    let text = read_text(format!("{FOLDER}/challenge.md"));
    check_designs(&read("challenges/frozen.md", &text), 0);
}

#[test]
fn the_what_ifs_of_the_frozen_talks_are_true() {
    check_what_ifs("talk.md", 2);
    check_what_ifs("talk-with-freeze.md", 3);
}

fn check_what_ifs(file: &str, count: usize) {
    let lesson = read("talks/frozen.md", &read_text(format!("{FOLDER}/{file}")));
    assert_eq!(lesson.what_ifs.len(), count);
    let mut talk = Autoplay::new(&lesson).unwrap();
    while talk.advance(&mut |_| {}) {}
    let mut outcomes = block_on(async |meter| what_if_check::check(&talk, meter).await);
    outcomes.retain(|outcome| !outcome.is_ok);
    assert_eq!(outcomes, []);
}
