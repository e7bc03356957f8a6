//! The trial run finds each class of mistake in its line, and warns of nothing that a control makes work.

use std::fs;

use windtunnel_engine::kernel::{Job, block_on};
use windtunnel_lesson::third_party::{Audience, Review};
use windtunnel_testing::{in_repository, read_content};

use super::*;

const SHOP: &str = r#"---
title: T
summary: S
topology:
  us-east: n1
  eu-west: n1
links:
  eu-west us-east: 50ms
apps:
  api: us-east config bucket=config key=>
  shop: us-east publisher subject=orders.new every=2s
  packer: us-east worker stream=ORDERS-US consumer=packing create=no
setup:
  nats kv add config
  nats kv put config colour red
  nats stream add ORDERS-US --subjects 'orders.>' --defaults
  nats consumer add ORDERS-US packing --pull --defaults
  cli-eu-west> nats stream add ALL --source '{"name":"ORDERS-US","domain":"us-east"}' --defaults
---
```captions
caption: It is {key config colour value}.
when: key config size exists
```
```controls
button: Set the size
do: nats kv put config size 3
"#;
const SOURCE: &str = r#"--source '{"name":"ORDERS-US","domain":"us-east"}'"#;

/// Returns the playground with a change, and with further controls, whose lines are separated by `|`.
fn shop(old: &str, new: &str, controls: &str) -> String {
    assert!(SHOP.contains(old), "{old}");
    format!("{}\n{}\n```\n", SHOP.replacen(old, new, 1), controls.replace('|', "\n"))
}

fn outcome(text: &str) -> TrialOutcome {
    let playground = Lesson::parse("a.md", text).unwrap();
    block_on(async |meter| trial_run(&playground, meter).await).unwrap()
}

/// Checks that there is one warning, in the line that has `place`, and that it has `cause`.
#[track_caller]
fn assert_warns(text: &str, place: &str, cause: &str) {
    let TrialOutcome::Finished(warnings) = outcome(text) else { panic!("it has not finished") };
    let [Diagnostic { line, what }] = warnings.as_slice() else { panic!("{warnings:#?}") };
    assert!(text.lines().nth(*line as usize - 1).unwrap().contains(place), "{line}: {what}");
    assert!(what.contains(cause), "{what}");
}

#[track_caller]
fn assert_silent(text: &str) {
    assert_eq!(outcome(text), TrialOutcome::Finished(Vec::new()));
}

#[test]
fn a_copy_that_never_reaches_its_origin_is_warned_of() {
    assert_warns(&shop(SOURCE, "--source ORDERS-US", ""), "add ALL", "domain us-east");
    assert_warns(&shop(SOURCE, "--mirror ORDERS-US", ""), "add ALL", "its origin ORDERS-US");
    assert_warns(&shop(r#":"us-east""#, r#":"us-est""#, ""), "add ALL", "Known domains");
    let add = "button: Copy|do: nats stream add COPY --mirror ORDER-US --defaults";
    assert_warns(&shop("", "", add), "button: Copy", "ORDERS-US in us-east has a similar name");
}

#[test]
fn a_command_with_a_name_that_never_exists_is_warned_of() {
    let button = |command: &str| shop("", "", &format!("button: Try|do: nats {command}"));
    assert_warns(&button("kv put confg size 4"), "button: Try", "config in us-east had a similar");
    assert_warns(&button("kv get config colur"), "button: Try", "colur");
    assert_warns(&button("consumer next ORDERS-US packng"), "button: Try", "packng");
    // Another control puts this key, and an author may want a command to be refused.
    assert_silent(&button("kv get config size"));
    assert_silent(&button("kv create config colour blue"));
}

#[test]
fn a_publish_that_nothing_ever_takes_is_warned_of() {
    let button = |command: &str| shop("", "", &format!("button: Try|do: nats pub {command}"));
    assert_warns(&button("-J order.new x"), "button: Try", "orders.>");
    assert_warns(&button("order.new x"), "button: Try", "never reached a stream");
    assert_silent(&button("orders.new x"));
    let add = "||button: Add|do: nats stream add LATER --subjects later --defaults";
    assert_silent(&button(&format!("-J later 'n {{results published + 1}}'{add}")));
    assert_silent(
        &button("news x").replace("apps:", "apps:\n  reader: us-east subscriber subject=news"),
    );
    assert_silent(&button("-J news x").replace("key config size exists", "results rejected"));
}

#[test]
fn deleting_a_broken_copy_does_not_repair_it() {
    let delete = "button: Delete|do: cli-eu-west> nats stream rm ALL --force";
    assert_warns(&shop(SOURCE, "--source ORDERS-US", delete), "add ALL", "domain us-east");
}

#[test]
fn an_app_that_never_finds_what_it_uses_is_warned_of() {
    assert_warns(
        &shop("bucket=config", "bucket=configs", ""),
        "api:",
        "config in us-east has a similar",
    );
    assert_warns(&shop("stream=ORDERS-US", "stream=ORDER-US", ""), "packer:", "its stream");
    assert_warns(&shop("consumer=packing", "consumer=packng", ""), "packer:", "packing");
    assert_warns(&shop("packer: us-east", "packer: eu-west", ""), "packer:", "domain us-east");
    assert_warns(&shop("subject=orders.new", "subject=order.new", ""), "shop:", "orders.>");
}

#[test]
fn a_query_that_never_has_a_value_is_warned_of() {
    assert_warns(&shop("colour value", "color value", ""), "caption:", "mean colour?");
    assert_warns(&shop("size exists", "sise exists", ""), "when:", "mean size?");
    assert_warns(&shop("key config size", "key confg size", ""), "when:", "mean config?");
    assert_warns(&shop("key config size", "consumer ORDER-US/*", ""), "when:", "mean ORDERS-US?");
    let copy = "button: Copy|do: nats kv put config old {key config color value}";
    assert_warns(&shop("", "", copy), "config old", "mean colour?");
}

#[test]
fn the_name_of_a_bucket_in_place_of_its_stream_gets_a_hint() {
    let text = shop("{key config colour value}", "{stream config max-age}", "");
    assert_warns(&text, "max-age", "Did you mean KV_config?");
    let slider =
        "|slider ttl: TTL, 1s 2s|value: stream config max-age|do: nats kv edit config --ttl {ttl}";
    let verdict = Review::new(&shop("", "", slider), Audience::Author).finish();
    assert!(verdict.errors().any(|it| it.what.ends_with("is KV_config")), "{:?}", verdict.findings);
}

#[test]
fn a_warning_without_a_known_cause_says_only_what_was_observed() {
    let text = shop("key config colour value", "stream ORDERS-US lag", "");
    assert_warns(&text, "caption:", "never had a value in a trial run.");
}

#[test]
fn a_condition_may_ask_for_the_absence_of_a_value() {
    assert_silent(&shop("key config size exists", "app api error == none", ""));
    assert_silent(&shop("key config size exists", "not app api error", ""));
    assert_warns(
        &shop("key config size exists", "app apj error == none", ""),
        "when:",
        "mean api?",
    );
}

#[test]
fn what_a_control_creates_is_not_warned_of() {
    assert_silent(&shop("", "", ""));
    assert_silent(&shop("bucket=config", "bucket=later", "button: Add|do: nats kv add later"));
    let origin = "button: Add|do: cli-eu-west> nats stream add ORDERS-US --subjects eu --defaults";
    assert_silent(&shop(SOURCE, "--source ORDERS-US", origin));
    let by_choice = "slider name: Name, a b c||button: Put|do: nats kv put config {name} 1";
    assert_silent(&shop("size exists", "c exists", by_choice));
    let when_off = "switch: Pause|value: app shop state == down|on: fault crash shop|\
                    off: fault restart shop|off: nats kv put config back 1";
    assert_silent(&shop("size exists", "back exists", when_off));
}

#[test]
fn what_two_controls_create_in_either_order_is_not_warned_of() {
    let add = "button: Add|do: nats kv add later";
    let put = "button: Put|do: nats kv put later size 1";
    for controls in [format!("{add}||{put}"), format!("{put}||{add}")] {
        assert_silent(&shop("key config size", "key later size", &controls));
    }
}

#[test]
fn what_a_control_repairs_is_not_warned_of() {
    let edit = format!("button: Repair|do: cli-eu-west> nats stream edit ALL {SOURCE} --force");
    assert_silent(&shop(SOURCE, "--source ORDERS-US", &edit));
    let set = "button: Repair|do: app set shop subject orders.new";
    assert_silent(&shop("subject=orders.new", "subject=order.new", set));
}

#[test]
fn a_busy_playground_is_played_in_slices_and_within_the_limit() {
    let flood = "button: Flood|do: nats pub orders.new x --count 10000||".repeat(12);
    let playground =
        Lesson::parse("a.md", &shop("bucket=config", "bucket=configs", &flood)).unwrap();
    let mut job =
        Job::new(Meter::default(), async move |meter| trial_run(&playground, meter).await);
    let outcome = loop {
        let before = job.meter().total();
        let outcome = job.run_slice();
        assert!(!(job.meter().total() - before).exceeds(Work::SLICE + Work::STEP + Work::STEP));
        if let Some(outcome) = outcome {
            break outcome.unwrap();
        }
    };
    assert_eq!(outcome, TrialOutcome::TooMuchWork);
    assert!(job.meter().total().events < MAX_FIRST_WORK.events + 2 * Work::SLICE.events);
}

#[test]
fn none_of_our_files_gets_a_warning() {
    let mut wrong = Vec::new();
    for folder in ["figures", "playgrounds", "templates"] {
        for entry in fs::read_dir(in_repository(format!("content/{folder}"))).unwrap() {
            let file = format!("{folder}/{}", entry.unwrap().file_name().display());
            if !file.ends_with(".md") {
                continue;
            }
            let outcome = outcome(&read_content(&file));
            if outcome != TrialOutcome::Finished(Vec::new()) {
                wrong.push(format!("{file}: {outcome:?}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
