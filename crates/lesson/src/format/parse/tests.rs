//! Parsing of lessons: the result of a complete one, and the errors of wrong ones.

use super::*;
use crate::format::model::{ActionKind, Part};
use crate::format::prose::{self, Block};
use windtunnel_console::{self as console, Parsed, WorldChange};
use windtunnel_engine::world::Input;

const GOOD: &str = r#"---
title: A test
summary: One sentence.
draw: keys
minutes: 2
seed: 7
topology:
  us-east: n1 n2 n3
latency:
  us-east: 1ms
  us-east apps: 2ms
apps:
  shop: us-east/n2 publisher subject=orders.new
  ear: us-east subscriber subject=orders.> queue=ears
setup:
  nats stream add ORDERS --subjects 'orders.>'
---

## First

Some **words**
about `ORDERS`.

- one
- two
  goes on

```ask
How many?
- [ ] 1
- [x] 2: two, *surely*
answer: stream us-east/ORDERS messages
```

```run as=shop
# a remark
nats pub orders.new hello
cli> nats pub orders.new hello
```

```until
stream us-east/ORDERS messages == 2
within: 5s
```

## Second

```goal
Break the leader.
when: event crashed
hint: Select it.
do: fault crash leader us-east/ORDERS
```

```check
event crashed == 1
```

```code
stream us-east/ORDERS
```
"#;

fn read(text: &str) -> Lesson {
    Lesson::parse("a.md", text).unwrap_or_else(|why| panic!("{why}"))
}

#[test]
fn a_whole_lesson_is_read() {
    let lesson = read(GOOD);
    assert_eq!((lesson.title.as_str(), lesson.minutes), ("A test", 2));
    assert_eq!(lesson.topology.seed, 7);
    assert_eq!(lesson.topology.clusters[0].route.latency.as_millis(), 1);
    assert_eq!(lesson.topology.clusters[0].access.latency.as_millis(), 2);
    let clients: Vec<&str> = lesson.topology.clients.iter().map(|c| c.name.as_str()).collect();
    assert_eq!(clients, ["shop", "ear", "cli"]);
    assert_eq!(lesson.setup.len(), 1);
    assert_eq!(lesson.steps.len(), 2);
    let first = &lesson.steps[0];
    assert_eq!((first.title.as_str(), first.line, first.items.len()), ("First", 19, 5));
    let Part::Prose(Block::Paragraph(words)) = &first.items[0].part else { panic!("prose") };
    assert_eq!(prose::plain(words), "Some words about ORDERS.");
    let Part::Prose(Block::List { points, .. }) = &first.items[1].part else { panic!("a list") };
    assert_eq!(
        points.iter().map(|p| prose::plain(p[0].texts()[0])).collect::<Vec<_>>(),
        ["one", "two goes on"]
    );
    let Part::Ask(ask) = &first.items[2].part else { panic!("a prediction") };
    assert_eq!((ask.choices.len(), ask.expected), (2, 1));
    assert_eq!(prose::plain(&ask.choices[1].label), "two, surely");
    let Part::Do(actions) = &first.items[3].part else { panic!("actions") };
    let typed = ["shop> nats pub orders.new hello", "cli> nats pub orders.new hello"]
        .map(|line| ActionKind::Type { line: line.to_owned(), is_background: false });
    assert_eq!(actions.iter().map(|action| action.kind.clone()).collect::<Vec<_>>(), typed);
    let Part::Until(until) = &first.items[4].part else { panic!("until") };
    assert_eq!((until.conditions.len(), until.within.as_millis()), (1, 5_000));
    assert_eq!(until.conditions[0].line, 42);
    let Part::Goal(goal) = &lesson.steps[1].items[0].part else { panic!("a goal") };
    assert!(goal.hint.is_some() && goal.when.len() == 1);
    assert!(matches!(goal.actions[0].kind, ActionKind::Change(WorldChange::Leader { .. })));
}

#[test]
fn clusters_can_be_joined() {
    let servers = "  us-east: n1 n2 n3\n  eu: n1\nlinks:\n  eu us-east: 45ms deny-exports=a.>,b";
    let lesson = read(&GOOD.replacen("  us-east: n1 n2 n3", servers, 1));
    let [link] = lesson.topology.links.as_slice() else { panic!("a link") };
    assert_eq!((link.from.as_str(), link.to.as_str()), ("eu", "us-east"));
    assert_eq!(link.link.latency.as_millis(), 45);
    assert_eq!((link.deny_exports.len(), link.deny_imports.len()), (2, 0));
    let domains: Vec<_> = lesson.topology.clusters.iter().map(|c| c.domain.as_deref()).collect();
    assert_eq!(domains, [Some("us-east"), Some("eu")]);
}

#[test]
fn an_app_can_be_removed() {
    let lesson = read(&GOOD.replacen("fault crash leader us-east/ORDERS", "fault remove shop", 1));
    let Part::Goal(goal) = &lesson.steps[1].items[0].part else { panic!("a goal") };
    let removed = Input::RemoveClient { client: "shop".to_owned() };
    assert_eq!(goal.actions[0].kind, ActionKind::Input(removed));
}

/// Lessons use the console's words for faults, but flags need no dashes.
#[test]
fn a_fault_is_what_it_is_at_the_console() {
    for (in_lesson, at_console) in [
        ("crash us-east/n1 lose-disk", "fault crash us-east/n1 --lose-disk"),
        ("crash us-east/n1", "fault crash us-east/n1"),
        ("crash leader us-east/ORDERS lose-disk", "fault crash leader us-east/ORDERS --lose-disk"),
        ("pause leader ORDERS", "fault pause leader ORDERS"),
        ("heal all", "fault heal all"),
        ("dark us-east", "fault dark us-east"),
        (
            "link shop us-east/n1 latency=84ms loss=10%",
            "link shop us-east/n1 --latency 84ms --loss 10%",
        ),
        ("link shop us-east/n1 --bandwidth 100000", "link shop us-east/n1 --bandwidth=100000"),
    ] {
        let new = format!("fault {in_lesson}");
        let lesson = read(&GOOD.replacen("fault crash leader us-east/ORDERS", &new, 1));
        let Part::Goal(goal) = &lesson.steps[1].items[0].part else { panic!("a goal") };
        let Ok(Parsed::Run(line)) = console::parse(at_console) else { panic!("{at_console}") };
        let parsed = match &goal.actions[0].kind {
            ActionKind::Input(input) => WorldChange::Input(input.clone()),
            ActionKind::Change(change) => change.clone(),
            other => panic!("{in_lesson}: {other:?}"),
        };
        assert_eq!(WorldChange::read(&line), Some(Ok(parsed)), "{in_lesson}");
    }
}

/// Replaces a line of the valid lesson and returns the error.
fn error_after_replacing(old: &str, new: &str) -> String {
    assert!(GOOD.contains(old), "{old}");
    match Lesson::parse("a.md", &GOOD.replacen(old, new, 1)) {
        Ok(_) => format!("{new:?} was read"),
        Err(why) => why.to_string(),
    }
}

#[test]
fn errors_name_the_file_the_line_and_the_correction() {
    for (old, new, at, says) in [
        ("---\ntitle", "title", 1, "a file begins with ---"),
        ("title: A test\n", "", 1, "no title"),
        ("title: A test", "tilte: A test", 2, "available: title, summary"),
        ("title: A test", "title: A test\ntitle: B", 3, "appears twice"),
        ("minutes: 2", "minutes: two", 5, "a number from 1 to 999"),
        ("seed: 7", "lang: German", 6, "a language tag such as de"),
        ("seed: 7", "lang: pt_BR", 6, "a language tag such as de"),
        ("seed: 7", "seed: x", 6, "seed must be a number"),
        ("us-east: n1 n2 n3", "us-east: n1 n1", 8, "used twice"),
        ("us-east: 1ms", "us-east: fast", 10, "84ms"),
        ("latency:\n", "links:\n  us-east: 4ms\nlatency:\n", 10, "LEAF HUB: 45ms"),
        ("latency:\n", "links:\n  us-east x: 4ms\nlatency:\n", 10, "there is no cluster"),
        ("us-east: 1ms", "us-west: 1ms", 10, "available: us-east"),
        ("publisher subject", "printer subject", 13, "available: publisher"),
        ("queue=ears", "crew=ears", 14, "it has running, source, subject, queue"),
        ("stream add ORDERS", "stream ad ORDERS", 16, "expected command"),
        ("add ORDERS", "add ORDERS --max-messages 3", 16, "--max-msgs"),
        ("add ORDERS", "add ORDERS --frobnicate", 16, "Console and type 'nats help stream add'"),
        ("do: fault crash leader us-east/ORDERS\n", "", 48, "Add your solution"),
        ("## First", "# First", 19, "begins with ##"),
        ("## First\n", "\n", 21, "before the first step"),
        ("Some **", "- a\n- <b>Some **", 22, "cannot contain HTML"),
        ("[x] 2", "[ ] 2", 28, "no choice marked"),
        ("- [ ] 1", "- 1", 30, "a choice is written"),
        ("answer: stream us-east/ORDERS messages\n", "", 28, "no answer"),
        (
            "answer: stream us-east/ORDERS messages",
            "answer: not event crashed",
            32,
            "without 'not'",
        ),
        ("```run as=shop", "```run by=shop", 35, "run as=APP"),
        ("nats pub orders.new hello", "nats pud orders.new", 37, "Did you mean"),
        ("messages == 2", "massages == 2", 42, "available: exists, messages"),
        ("within: 5s", "within: soon", 43, "within needs a duration"),
        ("when: event crashed\n", "", 48, "no when"),
        ("do: fault crash leader us-east/ORDERS", "do: fault explode n1", 52, "available: crash"),
        ("crash leader us-east/ORDERS", "crash leader", 52, "of which stream"),
        (
            "crash leader us-east/ORDERS",
            "restart leader ORDERS",
            52,
            "unexpected argument 'ORDERS'",
        ),
        ("crash leader us-east/ORDERS", "link shop us-east/n1", 52, "specify what to change"),
        ("crash leader us-east/ORDERS", "link shop us-east/n1 loss=200%", 52, "below 100%"),
        ("```code", "```code python", 59, "takes nothing after its name"),
        ("about `ORDERS`.", "about [it](strem:us-east/ORDERS).", 21, "available: cluster"),
    ] {
        let text = error_after_replacing(old, new);
        assert!(text.starts_with(&format!("a.md:{at}: ")), "{old} -> {new}: {text}");
        assert!(text.contains(says), "{old} -> {new}: {text}");
    }
    let open = GOOD.trim_end().trim_end_matches("```");
    let text = Lesson::parse("a.md", open).map_or_else(|why| why.to_string(), |_| String::new());
    assert!(text.contains(":59: the block is not closed"), "{text}");
}

#[test]
fn each_paragraph_and_block_has_its_own_error() {
    let mistakes = [
        ("minutes: 2", "minutes: x"),
        ("Some **", "![a *b*](c) **"),
        ("nats pub orders.new hello", "nats pud"),
        ("## Second", "# Second"),
        ("```check", "```chek"),
    ];
    let text = mistakes.iter().fold(GOOD.to_owned(), |text, (old, new)| text.replacen(old, new, 1));
    let lines = |text: &str| -> Vec<u32> {
        Lesson::parse("a.md", text).unwrap_err().errors.iter().map(|error| error.line).collect()
    };
    assert_eq!(lines(&text), [5, 21, 37, 46, 55]);
    assert_eq!(lines(&GOOD.replace("## First", "First")), [19], "one mistake is one error");
    assert_eq!(lines(&format!("{GOOD}{}", "\n<hr>\n".repeat(99))).len(), MAX_ERRORS);
}

#[test]
fn apps_can_connect_at_the_highest_latency_that_a_file_may_have() {
    let with_latency = |latency: &str| {
        let front = format!("latency:\n  us-east apps: {latency}\napps:");
        Lesson::parse(
            "a.md",
            &crate::format::playground::FIGURE_TEMPLATE.replacen("apps:", &front, 1),
        )
    };
    let world = with_latency("900ms").unwrap().initial_world().unwrap();
    assert_eq!(world.streams()[0].best().unwrap().stream.store().len(), 2);
    assert!(with_latency("1s").unwrap_err().to_string().contains("at most 900"));
}
