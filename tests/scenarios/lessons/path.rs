//! The path that *Next* follows, and the links that leave it.

use windtunnel_lesson::course;
use windtunnel_lesson::prose::Block;
use windtunnel_lesson::{index, page, playground};

use super::{files_in, read};

#[test]
fn next_reaches_key_value_in_at_most_20_steps() {
    let files = ["lessons", "playgrounds", "challenges"].map(files_in).concat();
    let mut name = "a-first-stream";
    let mut steps = 0;
    while name != "put-get-revision" {
        let (file, text) =
            files.iter().find(|(file, _)| page::name(file) == index::path(name)).unwrap();
        steps += read(file, text).steps.len();
        name = course::after(name).unwrap();
    }
    assert!(steps <= 20, "{steps} steps");
}

#[test]
fn the_playground_of_each_topic_suggests_three_things() {
    for topic in playground::tabs() {
        let playground = read(topic.file, topic.text);
        let suggestions = playground.playground_text().suggestions;
        assert!(
            matches!(suggestions, Some(Block::List { points, .. }) if points.len() == 3),
            "{}",
            topic.file
        );
    }
}

#[test]
fn relative_links_lead_to_pages_of_the_course() {
    let names = course::names().chain(playground::ALL.map(|it| it.file));
    let pages: Vec<String> = names.map(page::for_lesson).collect();
    for (file, text) in ["lessons", "challenges"].map(files_in).concat() {
        let targets = text.split("](").skip(1).filter_map(|rest| rest.split(')').next());
        for target in targets.filter(|target| !target.contains(':')) {
            assert!(pages.iter().any(|it| it == page::for_link(target)), "{file}: {target}");
        }
    }
}
