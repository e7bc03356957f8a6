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
fn the_talks_that_playgrounds_name_exist() {
    let talks = files_in("talks");
    for published in playground::ALL {
        for name in &read(published.file, published.text).lessons {
            if name.starts_with(index::TALK_FOLDER) {
                assert!(talks.iter().any(|(file, _)| page::name(file) == name), "{name}");
            }
        }
    }
}

#[test]
fn relative_links_lead_to_pages_of_the_course_or_to_talks() {
    let names = course::names().chain(playground::ALL.map(|it| it.file));
    let mut pages: Vec<String> = names.map(page::for_lesson).collect();
    pages.extend(files_in("talks").iter().map(|(file, _)| page::for_lesson(file)));
    for (file, text) in ["lessons", "challenges", "talks"].map(files_in).concat() {
        let targets = text.split("](").skip(1).filter_map(|rest| rest.split(')').next());
        for target in targets.filter(|target| !target.contains(':')) {
            assert!(pages.iter().any(|it| it == page::for_link(target)), "{file}: {target}");
        }
    }
}
