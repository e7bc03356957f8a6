//! Forms, worlds and questions in which a visitor once got stuck while playing.

use windtunnel_lesson::condition::{Condition, Context};
use windtunnel_lesson::prose;

use super::*;

#[test]
fn the_form_that_puts_an_object_overwrites() {
    let mut player = open_playground("objects");
    player.submit_form(&stream_in(US, "OBJ_assets"), "Put object", &[("Name", "logo.svg")]);
}

#[test]
fn the_offered_transform_of_an_aggregate_follows_its_filter() {
    for (filter, renamed) in [
        ("orders.new", "us-east.orders.new"),
        ("orders.premium.>", "us-east.orders.premium.>"),
        ("*.*", "us-east.{{wildcard(1)}}.{{wildcard(2)}}"),
    ] {
        let mut player = open_playground("mirror");
        let mut form = player.open_form(&stream_in(US, "ORDERS"), "Use as source", &[]);
        fill_in(&mut form, "Source filter", "o");
        fill_in(&mut form, "Source filter", filter);
        assert!(form.line().contains(&format!("\"dest\":\"{renamed}\"")), "{}", form.line());
        player.run_ok(&form.line());

        fill_in(&mut form, "Source transform", "mine.>");
        fill_in(&mut form, "Source filter", "orders.>");
        assert!(form.line().contains("mine.>"));
    }
}

#[test]
fn a_condition_reads_the_results() {
    let mut player = open_playground("replicas");
    player.run(&["nats pub -J orders.new a --count 2"]);
    let holds = |text| {
        Condition::parse(text, 1).unwrap().holds(player.world(), &Context::now(player.world()))
    };
    assert!(holds("results published == 4") && holds("results left-behind == 0"));
    assert!(Condition::parse("results lost", 1).unwrap_err().contains("acknowledged-but-lost"));
}

#[test]
fn the_choices_that_an_author_judges_show_no_value() {
    let text = "---\ntitle: T\nsummary: S\ntopology:\n  us-east: n1\n---\n## A\n```ask\nHow many?\n- [ ] 0: None\n\
                - [x] Two: one each\nanswer: author\n```";
    let lesson = Lesson::parse("a.md", text).unwrap();
    let (_, ask) = lesson.predictions().next().unwrap();
    let labels: Vec<String> =
        ask.choices.iter().map(|choice| prose::plain(&choice.label)).collect();
    assert_eq!(labels, ["None", "Two: one each"]);
}
