//! The code of the last call is that of the command that was typed last, or none at all.

use std::sync::Arc;

use windtunnel_samples::{self as samples, Language};

use crate::check::{self, CheckedLesson};
use crate::format::model::Lesson;

const LESSON_HEAD: &str = "---
title: Calls
summary: Calls.
minutes: 1
topology:
  us-east: n1 n2 n3
  eu-west: n4
links:
  eu-west us-east: 45ms
apps:
  shop: us-east/n1 client
  watcher: us-east/n1 client
---

## Calls
";

/// Typed commands, each with the command that is then shown as the last call: `=` for the same one, and an
/// empty text for none.
const COMMANDS: &[(&str, &str)] = &[
    ("nats stream add ORDERS --subjects 'orders.>' --defaults", "="),
    ("nats stream edit ORDERS --max-msgs 50 --force", "="),
    ("nats stream edit ORDERS --max-msgs=-1 --force", "="),
    ("nats stream edit ORDERS --description all --force", "="),
    ("nats stream ls", "nats stream edit ORDERS --description all --force"),
    (
        "nats stream add COPY --mirror ORDERS --dupe-window 1m --defaults",
        "nats stream add COPY --mirror '{\"name\":\"ORDERS\"}' --dupe-window 1m0s --defaults",
    ),
    (
        "nats stream edit COPY --max-age 1h --force",
        "nats stream edit COPY --max-age 1h0m0s --force",
    ),
    (
        "nats consumer add ORDERS all --pull --wait 9s --defaults",
        "nats consumer add ORDERS all --pull --ack explicit --wait 9s --defaults",
    ),
    ("nats consumer edit ORDERS all --max-deliver 7 --force", "="),
    ("nats consumer add ORDERS push --target there --defaults", ""),
    // An app makes its bucket as nats-py does, which `nats kv` cannot.
    (
        "nats kv add config",
        "nats stream add KV_config --subjects '$KV.config.>' --max-msgs-per-subject 1 --discard new \
         --allow-msg-ttl --deny-delete --allow-rollup --no-allow-direct --defaults",
    ),
    (
        "nats kv edit config --history 10",
        r#"nats request '$JS.API.STREAM.UPDATE.KV_config' '{"allow_msg_ttl":true,
      "allow_rollup_hdrs":true,"deny_delete":true,
      "discard":"new","max_msgs_per_subject":10,
      "name":"KV_config","subjects":["$KV.config.>"]}'"#,
    ),
    ("nats kv update config a b 3", "="),
    ("nats kv put config a b --js-domain eu-west", "="),
    ("nats kv put config a -- -5", "="),
    ("nats object add assets", "="),
    ("nats object edit assets --ttl 2h", "nats object edit assets --ttl 2h0m0s"),
    ("nats pub -J orders.new one", "="),
    ("nats stream purge ORDERS --subject orders.new --keep 1 --force", "="),
    ("nats stream purge ORDERS --seq 2 --force", "="),
    ("nats stream purge ORDERS --force", "="),
    ("nats stream get ORDERS 1", "="),
    ("nats stream get ORDERS --last-for orders.new", "="),
    ("nats kv get config a", "="),
    ("nats kv get config a --revision 1", "="),
    ("nats kv create config c --ttl 5s x", "="),
    ("nats kv purge config c --ttl 5s --force", "="),
    ("nats kv ls config", "="),
    ("nats kv ls config 'a.*'", ""),
    (
        "nats object put assets a.txt --size 1KiB --description 'an object' -H A:b",
        "nats object put assets a.txt --description 'an object' -H A:b --force",
    ),
    ("nats consumer pause ORDERS all 1h0m0s --force", "="),
    ("nats consumer resume ORDERS all --force", "="),
    ("nats object seal assets --force", "="),
    (
        "nats kv add old",
        "nats stream add KV_old --subjects '$KV.old.>' --max-msgs-per-subject 1 --discard new \
         --allow-msg-ttl --deny-delete --allow-rollup --no-allow-direct --defaults",
    ),
    ("nats kv del old --force", "="),
    ("nats stream add SAFE --subjects safe --replicas 3 --defaults", "="),
    ("nats stream cluster step-down SAFE", ""),
    ("nats stream info ORDERS", "="),
    // These do not end.
    ("nats sub orders.new --queue w --count 1 &", "="),
    ("nats object watch assets &", "="),
    ("nats kv watch config a --history &", "="),
    ("nats kv watch config a --updates &", "="),
    ("nats kv watch config a --no-deletes --revision 2 &", "="),
];

/// Plays a lesson whose only step has these blocks.
fn play(blocks: &str) -> CheckedLesson {
    let lesson = Lesson::parse("calls.md", &(LESSON_HEAD.to_owned() + blocks)).unwrap();
    check::play(&Arc::new(lesson)).unwrap()
}

#[test]
fn the_last_command_is_shown() {
    let runs = COMMANDS.iter().map(|(typed, _)| {
        let until = if typed.ends_with('&') { "elapsed >= 1s" } else { "app shop open == 0" };
        format!("\n```run as=shop\n{typed}\n```\n\n```until\n{until}\n```\n")
    });
    let played = play(&runs.collect::<String>());
    let mut shown = Vec::new();
    // Each command has two items, `run` and `until`. The code is read after the second.
    for (.., entry) in played.play.passed_items().skip(1).step_by(2) {
        let code = samples::latest(&entry.world).map(|code| code.text_within(Language::Cli, 200));
        shown.push(code.unwrap_or_default());
    }
    assert_eq!(shown.len(), COMMANDS.len());
    for ((typed, expected), shown) in COMMANDS.iter().zip(shown) {
        let expected = if *expected == "=" { typed } else { expected };
        let expected = expected.trim_end_matches(" &");
        assert_eq!(shown.trim_end(), expected, "after {typed}");
    }
}

#[test]
fn a_call_right_after_a_subscription_is_the_last_one() {
    let runs = "
```run as=watcher
nats sub a &
```

```until
app shop open == 0
```

```run as=shop
nats pub a b
```

```until
elapsed >= 1ms
```
";
    let played = play(runs);
    let shown = samples::latest(played.history.cursor()).unwrap();
    assert_eq!(shown.text(Language::Cli), "nats pub a b\n");
}
