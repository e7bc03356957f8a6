//! Plays the published lessons without a page, and checks their stories.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use windtunnel_events::filter::Filter;
use windtunnel_events::step_index::StepIndex;
use windtunnel_lesson::{Lesson, LessonEvent, check};
use windtunnel_query::names::Names;

use super::{Story, story};

/// Returns the heading of each step of a file in `content`, with the stories of all its hops.
fn stories_of(file: &str) -> Vec<(String, Vec<Story>)> {
    let text =
        fs::read_to_string(Path::new(env!("CARGO_WORKSPACE_DIR")).join("content").join(file))
            .unwrap();
    let lesson = Arc::new(Lesson::parse(file, &text).unwrap());
    let mut played = check::play(&lesson).unwrap();
    let end = played.history.cursor().position();
    let mut steps = played.play.log().iter().filter_map(|entry| match entry.event {
        LessonEvent::Entered(step) => Some((entry.position, step)),
        _ => None,
    });
    let (begin, _) = steps.next().unwrap();
    let mut next = steps.next();
    let history = &mut played.history;
    history.seek(begin);
    let mut step_index = StepIndex::new(history.cursor());
    let filter = Filter::for_clusters(history.cursor().topology().clusters.len());
    let mut by_step = vec![(lesson.steps[0].title.clone(), Vec::new())];
    while history.cursor().position() < end && history.forward() {
        let world = history.cursor();
        if let Some((_, step)) = next.filter(|(position, _)| *position < world.position()) {
            by_step.push((lesson.steps[step].title.clone(), Vec::new()));
            next = steps.next();
        }
        let hop = step_index.record(world, &filter);
        if let Some(story) = hop.and_then(|hop| story(Names::new(world), &hop)) {
            by_step.last_mut().unwrap().1.push(story);
        }
    }
    by_step
}

#[test]
fn repeated_key_renewals_do_not_each_get_a_story() {
    for file in ["lessons/ttl-and-service-discovery.md", "lessons/electing-a-leader.md"] {
        for (title, stories) in stories_of(file) {
            let renewed = stories.iter().filter(|story| story.label == "stored").count();
            assert!(renewed <= 4, "{title}: {stories:#?}");
        }
    }
}
