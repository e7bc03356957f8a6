//! The links between the parts of the course.

use windtunnel_lesson::course::{self, CourseTopic};
use windtunnel_lesson::prose::Block;
use windtunnel_lesson::{page, playground};

use super::{files_in, read};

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
fn each_talk_belongs_to_one_topic() {
    let mut named: Vec<String> =
        course::topics().flat_map(CourseTopic::talks).map(|name| format!("{name}.md")).collect();
    named.sort();
    let files: Vec<String> = files_in("talks").into_iter().map(|(file, _)| file).collect();
    assert_eq!(named, files);
}

#[test]
fn relative_links_lead_to_pages_of_the_course_or_to_talks() {
    let names = course::names().chain(playground::ALL.map(|it| it.file));
    let mut pages: Vec<String> = names.map(page::for_lesson).collect();
    pages.extend(files_in("talks").iter().map(|(file, _)| page::for_lesson(file)));
    pages.extend(course::topics().map(|topic| page::for_chapter(topic.name)));
    for (file, text) in ["lessons", "challenges", "talks"].map(files_in).concat() {
        let targets = text.split("](").skip(1).filter_map(|rest| rest.split(')').next());
        for target in targets.filter(|target| !target.contains(':')) {
            assert!(pages.iter().any(|it| it == page::for_link(target)), "{file}: {target}");
        }
    }
}
