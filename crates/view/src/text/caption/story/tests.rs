//! Plays the published lessons without a page, and checks their stories.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use windtunnel_lesson::{Lesson, LessonEvent, check};

use super::{Story, story};
use crate::base::names::Names;
use crate::events::filter::Filter;
use crate::events::step_index::StepIndex;

/// Returns the stories of a lesson: each step's heading, then its moments with their times.
fn stories_of_file(file: &Path) -> Vec<(String, Vec<(f64, Story)>)> {
    let name = file.file_name().unwrap().to_string_lossy();
    stories_of_text(&name, &fs::read_to_string(file).unwrap())
}

fn stories_of_text(name: &str, text: &str) -> Vec<(String, Vec<(f64, Story)>)> {
    let lesson = Lesson::parse(name, text);
    let lesson = Arc::new(lesson.unwrap_or_else(|why| panic!("{why}")));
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
            let at = world.now().nanos() as f64 / 1e9;
            by_step.last_mut().unwrap().1.push((at, story));
        }
    }
    by_step
}

/// Returns the file of a lesson.
fn lesson(name: &str) -> std::path::PathBuf {
    Path::new(env!("CARGO_WORKSPACE_DIR")).join(format!("lessons/{name}.md"))
}

/// Checks that a lesson tells these sentences in this order, among others.
fn assert_tells(name: &str, sentences: &[&str]) {
    assert_in_order(&stories_of_file(&lesson(name)), sentences);
}

fn assert_in_order(stories: &[(String, Vec<(f64, Story)>)], sentences: &[&str]) {
    let said: Vec<String> = stories
        .iter()
        .flat_map(|(_, stories)| stories)
        .map(|(_, story)| story.caption.text())
        .collect();
    let mut rest = said.iter();
    for sentence in sentences {
        assert!(rest.any(|said| said == sentence), "{sentence:?} is not told in time: {said:#?}");
    }
}

#[test]
fn a_task_outlives_its_worker() {
    assert_tells(
        "a-worker-dies",
        &[
            "shop publishes a task.",
            "Two of three servers have the task, so it is stored: message 1 of TASKS.",
            "shop gets the ack. The task is stored.",
            "worker-1 gets task 1.",
            "worker-1 crashes while it works on task 1.",
            "Ten seconds without an ack. Task 1 will be delivered again.",
            "worker-2 gets task 1. This is its second delivery.",
            "worker-2 finishes task 1 and sends the ack.",
            "worker-2 finishes task 2 as well, so it is done twice.",
        ],
    );
}

#[test]
fn a_leader_that_crashes_is_replaced_as_long_as_there_is_a_majority() {
    assert_tells(
        "everything-is-a-stream",
        &[
            "ORDERS is ready. Its leader is n2.",
            "checkout gets the ack. The order is stored.",
            "n2 crashes. ORDERS has no leader now.",
            "n1 leads ORDERS now.",
            "n1 crashes. ORDERS has no leader now, and no majority to elect one.",
            "n1 and n2 start again.",
        ],
    );
}

/// A lesson in which the leader crashes after the followers have received the order, but before they
/// confirm it.
const CUT_SHORT: &str = r#"---
title: A crash in the middle
summary: The leader crashes before it can send the ack.
order: 1
minutes: 2
seed: 42
topology:
  us-east: n1 n2 n3
apps:
  checkout: us-east/n1 publisher subject=orders.new
setup:
  nats stream add ORDERS --subjects 'orders.>' --replicas 3 --defaults
---

## A crash

```run as=checkout
nats pub -J orders.new '{"id":1}' &
```

```until
elapsed >= 1500us
```

```fault
crash leader us-east/ORDERS
```

```until
elapsed >= 20s
within: 30s
```

The order is stored.
"#;

#[test]
fn the_last_story_says_that_an_unacknowledged_order_is_stored() {
    let stories = stories_of_text("a-crash.md", CUT_SHORT);
    let sentences = [
        "n2 crashes. ORDERS has no leader now.",
        "checkout gives up after five seconds, and cannot tell whether the order was stored.",
    ];
    assert_in_order(&stories, &sentences);
    let last = stories[0].1.last().unwrap().1.caption.text();
    let end = "leads ORDERS now. The order is stored, although checkout never got an ack.";
    assert!(last.ends_with(end), "{last}");
}

#[test]
fn a_rejected_update_names_the_earlier_writer_even_if_it_is_the_same_client() {
    let stories = stories_of_file(&lesson("update-and-who-loses"))
        .into_iter()
        .flat_map(|(_, stories)| stories);
    let stories: Vec<String> = stories.map(|(_, story)| story.caption.text()).collect();
    let tells = |begin: &str, end: &str| {
        let found = stories.iter().any(|said| said.starts_with(begin) && said.ends_with(end));
        assert!(found, "{begin} … {end}: {stories:#?}");
    };
    tells("alice changed ", "so bob's update of revision 3 is rejected.");
    tells(
        "alice gives up after five seconds, and cannot tell",
        "whether the change was stored. In fact, it was.",
    );
    tells("alice changed ", "The update expected revision 5 but found 6, so it is rejected.");
}

#[test]
fn repeated_key_renewals_do_not_each_get_a_story() {
    for name in ["ttl-and-service-discovery", "electing-a-leader"] {
        for (title, stories) in stories_of_file(&lesson(name)) {
            let renewed = stories.iter().filter(|(_, story)| story.label == "stored").count();
            assert!(renewed <= 4, "{title}: {stories:#?}");
        }
    }
}

#[test]
fn a_marker_is_removed_but_a_value_expires() {
    let text = fs::read_to_string(lesson("ttl-and-service-discovery")).unwrap();
    let text = format!("{text}\n```until\nelapsed >= 60s\nwithin: 90s\n```\n");
    assert_in_order(
        &stories_of_text("10.md", &text),
        &[
            "svc.web-2 has not been written for six seconds, so it expires. This bucket stores no marker, \
             so watchers are not notified.",
            "svc.web-2 has expired, and services stores a marker in its place.",
            "The marker of svc.web-2 is removed after five seconds.",
        ],
    );
}

/// A key whose newest value has a TTL, and whose older one has none.
const OLDER_VALUE: &str = r#"---
title: An older value
summary: It is current again.
order: 1
minutes: 2
topology:
  us-east: n1
setup:
  nats kv add config --history 5 --marker-ttl 1s
---

## One

```run
nats kv put config mode old
nats pub -J '$KV.config.mode' new -H Nats-TTL:2s
```

```until
elapsed >= 5s
```

The old value is back.
"#;

#[test]
fn a_key_does_not_expire_while_it_has_an_older_value() {
    assert_in_order(
        &stories_of_text("older.md", OLDER_VALUE),
        &[
            "The newest value of mode expires after two seconds, so an older revision is current again.",
        ],
    );
}

/// A stream that is not full, and a leader that gives up its place.
const NOT_FULL: &str = r#"---
title: One message of each subject
summary: The stream keeps the newest one.
order: 1
minutes: 2
seed: 42
topology:
  us-east: n1 n2 n3
setup:
  nats stream add ORDERS --subjects 'orders.>' --max-msgs-per-subject 1 --replicas 3 --defaults
---

## One

```run
nats pub -J orders.new a --count 2
nats stream cluster step-down ORDERS
```

```until
elapsed >= 5s
```

The first message is gone.
"#;

#[test]
fn stories_name_the_actual_reason_for_a_removal_and_an_election() {
    let stories = stories_of_text("a-limit.md", NOT_FULL);
    assert_in_order(
        &stories,
        &["ORDERS keeps only the newest message of orders.new, so it deletes message 1."],
    );
    let said =
        stories.iter().flat_map(|(_, stories)| stories).map(|(_, story)| story.caption.text());
    let votes: Vec<String> = said.filter(|said| said.ends_with("asks for votes.")).collect();
    assert!(votes.last().unwrap().starts_with("ORDERS needs a new leader"), "{votes:?}");
}

#[test]
fn after_a_failover_only_the_same_message_is_repeated() {
    let stories = stories_of_file(&lesson("fail-over-and-back"));
    let (_, stories) = stories.iter().find(|(title, _)| title == "The worker follows").unwrap();
    let finished = stories.iter().filter(|(_, story)| story.caption.text().contains(" finishes "));
    let labels: Vec<&str> = finished.map(|(_, story)| &*story.label).collect();
    assert_eq!(labels, ["repeated", "repeated", "repeated", "done"]);
}
