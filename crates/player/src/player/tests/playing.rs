//! Forms, scenes and questions in which a visitor once got stuck while playing.

use windtunnel_console::{CommandState, Form};
use windtunnel_engine::world::{ClusterId, scenes};
use windtunnel_lesson::condition::{Condition, Context};
use windtunnel_lesson::{Lesson, prose};
use windtunnel_view::actions::table::ACTIONS;

use super::actions::{run, watch, watch_seconds};
use super::*;

fn scene(name: &str) -> Player {
    Player::new(World::new(scenes::named(name).unwrap()).unwrap())
}

fn form(player: &Player, label: &str, stream: &str) -> Form {
    let action = *ACTIONS.iter().find(|action| action.label == label).unwrap();
    player
        .playback
        .form(action, &Entity::Stream { cluster: ClusterId(0), name: stream.into() })
        .unwrap()
}

fn set(form: &mut Form, name: &str, value: &str) {
    let index = form.fields.iter().position(|field| field.flag.name == name).unwrap();
    form.set(index, value.to_owned());
}

#[track_caller]
fn submit(player: &mut Player, form: &Form) {
    player.enter(&form.line());
    watch(player);
    let (_, output) = player.playback.console_output().pop().unwrap();
    assert_eq!(output.state, CommandState::Done, "{}: {:?}", form.line(), output.lines);
}

#[test]
fn the_form_that_puts_an_object_overwrites() {
    let mut player = scene("object-store");
    let mut form = form(&player, "Put object", "OBJ_assets");
    set(&mut form, "name", "logo.svg");
    submit(&mut player, &form);
}

#[test]
fn the_offered_transform_of_an_aggregate_follows_its_filter() {
    for (filter, renamed) in [
        ("orders.new", "us-east.orders.new"),
        ("orders.premium.>", "us-east.orders.premium.>"),
        ("*.*", "us-east.{{wildcard(1)}}.{{wildcard(2)}}"),
    ] {
        let mut player = scene("two-regions");
        let mut form = form(&player, "Use as source", "ORDERS");
        set(&mut form, "filter", "o");
        set(&mut form, "filter", filter);
        assert!(form.line().contains(&format!("\"dest\":\"{renamed}\"")), "{}", form.line());
        submit(&mut player, &form);

        set(&mut form, "transform", "mine.>");
        set(&mut form, "filter", "orders.>");
        assert!(form.line().contains("mine.>"));
    }
}

#[test]
fn the_queue_plays_on_after_its_busy_worker_is_killed() {
    let mut player = scene("work-queue");
    player.dispatch(PlayerCommand::Play);
    let is_working = |client: &Client| matches!(client.activity(), Some(Activity::Working { .. }));
    let busy = loop {
        player.tick(50.0);
        finish_work(&mut player);
        if let Some((worker, ..)) = player.world().clients().find(|(.., it)| is_working(it)) {
            break worker;
        }
    };
    // The selection holds the picture, so that the user can act on the worker in time.
    player.dispatch(PlayerCommand::Select(Some(Entity::App(busy))));
    player.enter(&format!("fault crash {}", player.world().name(busy)));
    let captions = watch_seconds(&mut player, 60);
    assert!(captions.iter().any(|(text, _)| text.contains("delivery attempt 2")), "{captions:#?}");
    assert!(player.runner.is_showing(), "{captions:#?}");
}

#[test]
fn a_condition_reads_the_results() {
    let mut player = scene("one-order");
    run(&mut player, &["nats pub -J orders.new a --count 2"]);
    let holds = |text| {
        Condition::parse(text, 1).unwrap().holds(player.world(), &Context::now(player.world()))
    };
    assert!(holds("results published == 2") && holds("results left-behind == 0"));
    assert!(Condition::parse("results lost", 1).unwrap_err().contains("acknowledged-but-lost"));
}

#[test]
fn the_choices_that_an_author_judges_show_no_value() {
    let text = "---\ntitle: T\nsummary: S\nscene: empty\n---\n## A\n```ask\nHow many?\n- [ ] 0: None\n\
                - [x] Two: one each\nanswer: author\n```";
    let lesson = Lesson::parse("a.md", text).unwrap();
    let (_, ask) = lesson.predictions().next().unwrap();
    let labels: Vec<String> =
        ask.choices.iter().map(|choice| prose::plain(&choice.label)).collect();
    assert_eq!(labels, ["None", "Two: one each"]);
}
