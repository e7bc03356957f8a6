//! The journey of a message, and following it.

use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::{ClusterId, World, scenes};
use windtunnel_lesson::link::{Link, SceneRef};
use windtunnel_view::model::Following;
use windtunnel_view::{Class, Entity};

use super::actions::{player, run, watch};
use crate::player::lesson_runner::LessonRunner;
use crate::player::playback::Playback;
use crate::player::timeline::Timeline;
use crate::{Player, PlayerCommand, Source};

fn command(player: &mut Player, command: PlayerCommand) {
    player.dispatch(command);
    while player.runner.is_showing() {
        player.tick(100.0);
    }
}

fn pass(player: &mut Player, span: Span) {
    command(player, PlayerCommand::SeekTime(player.world().now() + span));
}

fn select(player: &mut Player, stream: &str, seq: u64) {
    let message = Entity::Message { cluster: ClusterId(0), stream: stream.into(), seq };
    player.dispatch(PlayerCommand::Select(Some(message)));
}

fn journey_rows(player: &mut Player) -> Vec<String> {
    player.view_model().journey.unwrap().rows.iter().map(|row| row.caption.text()).collect()
}

fn status(player: &mut Player) -> Vec<String> {
    let lines = player.view_model().status_lines;
    lines.iter().map(|line| format!("{}: {}", line.title, line.text)).collect()
}

/// Returns the names of the streams in which a message is lit.
fn lit_streams(player: &mut Player) -> Vec<String> {
    let stage = player.view_model().stage;
    let stream_rows = stage
        .stream_rows
        .iter()
        .filter(|stream_row| stream_row.message_cells().any(|cell| cell.is_lit));
    stream_rows.map(|stream_row| stream_row.name.text.clone()).collect()
}

/// Steps forward until nothing follows, and returns all captions.
fn step_to_end(player: &mut Player) -> Vec<String> {
    let mut captions = vec![player.view_model().caption.text()];
    while !player.view_model().playback.at_rest {
        command(player, PlayerCommand::StepForward);
        captions.push(player.view_model().caption.text());
        assert!(captions.len() < 50, "{captions:#?}");
    }
    captions
}

#[test]
fn an_order_is_followed_through_all_regions_of_a_busy_world() {
    let mut player = Player::new(World::new(scenes::whole_picture()).unwrap());
    pass(&mut player, Span::secs(6));
    let store =
        player.world().stream(ClusterId(0), "ORDERS").unwrap().best().unwrap().stream.store();
    let order =
        store.iter_back_from(u64::MAX).find(|it| !it.subject.contains("premium")).unwrap().clone();
    let left = player.playback.timeline.cursor();
    select(&mut player, "ORDERS", order.seq);
    command(&mut player, PlayerCommand::Follow);
    assert_eq!(lit_streams(&mut player).len(), 0, "it is only just published");

    let captions = step_to_end(&mut player);
    assert_eq!(captions, journey_rows(&mut player));
    let renamed = format!("with the subject us.{}", order.subject);
    for words in
        ["publishes it", "gets the ack", "in eu-west copies it", "in ap-south copies it", &renamed]
    {
        assert!(captions.iter().any(|it| it.contains(words)), "no {words:?} in {captions:#?}");
    }
    assert_eq!(lit_streams(&mut player).len(), 4, "the origin, two mirrors and the aggregate");
    let missed = status(&mut player).concat();
    assert!(
        missed.contains(
            "HIGH-VALUE-ORDERS in analytics, from ORDERS-GLOBAL in analytics: Filtered out"
        ),
        "{missed}"
    );

    for caption in captions.iter().rev().skip(1) {
        command(&mut player, PlayerCommand::StepBack);
        assert_eq!(player.view_model().caption.text(), *caption);
    }
    player.dispatch(PlayerCommand::Play);
    let played: Vec<String> = watch(&mut player).into_iter().map(|(text, _)| text).collect();
    assert_eq!(played, captions);
    command(&mut player, PlayerCommand::StopFollowing);
    assert_eq!(player.playback.timeline.cursor(), left);
}

#[test]
fn a_task_has_each_delivery_and_its_removal() {
    let mut player = player();
    let setup = [
        "stream add Q --subjects q --retention work --replicas 3 --defaults",
        "consumer add Q c --pull --defaults",
    ];
    run(&mut player, &setup);
    run(
        &mut player,
        &["pub -J q one", "consumer next Q c --nak", "consumer next Q c", "pub -J q one"],
    );
    select(&mut player, "Q", 1);
    let expected = [
        "cli publishes it on q.",
        "Q stores it as message 1.",
        "cli gets the ack.",
        "cli gets it from Q.",
        "cli sends a nak.",
        "cli gets it from Q again: delivery 2.",
        "cli sends the ack.",
        "Q no longer has it. It was removed because its consumer was done with it (work queue retention).",
    ];
    assert_eq!(journey_rows(&mut player), expected);
}

#[test]
fn a_message_has_a_status_for_each_consumer() {
    let mut player = player();
    run(&mut player, &["pub -J orders.a x --count 2"]);
    for settings in ["a", "b --filter orders.b", "c --deliver new", "d --max-pending 1", "e"] {
        run(&mut player, &[&format!("consumer add ORDERS {settings} --pull --defaults")]);
    }
    run(&mut player, &["consumer next ORDERS e --count 2", "consumer next ORDERS d --no-ack"]);
    select(&mut player, "ORDERS", 2);
    let expected = [
        "Stored: With `retention: limits`, it stays",
        "a: Waiting because the consumer has no open pull request.",
        "b: Filtered out: its subject `orders.a` does not match `orders.b`.",
        "c: Before the start position: the consumer was created with `deliver_policy: new`.",
        "d: Waiting because the consumer has reached its `max_ack_pending` limit of 1.",
        "e: Acknowledged by cli.",
    ];
    let lines = status(&mut player);
    assert_eq!(lines.len(), expected.len(), "{lines:#?}");
    assert!(lines.iter().zip(expected).all(|(is, words)| is.contains(words)), "{lines:#?}");
}

#[test]
fn a_single_publish_lights_up_and_the_next_action_ends_following() {
    let mut player = player();
    run(
        &mut player,
        &["stream add COPY --mirror ORDERS --defaults", "pub -J orders.a x --count 2"],
    );
    assert_eq!(player.view_model().following, Following::Unavailable);
    run(&mut player, &["pub -J orders.a x"]);
    assert_eq!(lit_streams(&mut player).len(), 2);
    command(&mut player, PlayerCommand::Follow);
    let captions = step_to_end(&mut player);
    assert_eq!(
        captions.iter().filter(|it| it.starts_with("audit gets it")).count(),
        1,
        "{captions:#?}"
    );
    assert_eq!(player.view_model().selection, None);
    run(&mut player, &["stream info ORDERS"]);
    assert_eq!(player.view_model().following, Following::Unavailable);
}

#[test]
fn a_forgotten_journey_is_computed_again() {
    let timeline = Timeline::with_interval(World::new(scenes::one_order()).unwrap(), 10);
    let mut player = Player::with_playback(Playback::new(timeline, LessonRunner::default()));
    run(&mut player, &["pub -J orders.a x"]);
    select(&mut player, "ORDERS", 1);
    let whole = journey_rows(&mut player);
    pass(&mut player, Span::secs(600));
    assert!(
        player.view_model().journey.unwrap().is_partial
            && journey_rows(&mut player).len() < whole.len()
    );
    command(&mut player, PlayerCommand::Follow);
    assert_eq!(step_to_end(&mut player), whole);
}

#[test]
fn a_link_follows_the_same_message_at_the_same_moment() {
    let mut player = Player::new(World::new(scenes::whole_picture()).unwrap());
    pass(&mut player, Span::secs(6));
    select(&mut player, "ORDERS", 2);
    command(&mut player, PlayerCommand::Follow);
    command(&mut player, PlayerCommand::StepForward);
    let text = player.playback.link(SceneRef::Named("whole-picture".to_owned())).encode();
    let mut opened = Player::open(Source::Link(Link::decode(&text).unwrap())).unwrap();
    assert_eq!(opened.view_model().notice, None);
    assert_eq!(journey_rows(&mut opened), journey_rows(&mut player));
    assert_eq!(step_to_end(&mut opened), step_to_end(&mut player));
}

#[test]
fn only_the_packets_of_the_followed_message_are_drawn() {
    let mut player = Player::new(World::new(scenes::named("whole-picture").unwrap()).unwrap());
    pass(&mut player, Span::secs(2));
    select(&mut player, "ORDERS", 1);
    command(&mut player, PlayerCommand::Follow);
    let packets = |player: &mut Player| -> Vec<Class> {
        player.view_model().motion.packets.iter().map(|it| it.class).collect()
    };
    assert_eq!(packets(&mut player), [Class::Publish], "five other apps publish at the same time");
    command(&mut player, PlayerCommand::StepForward);
    command(&mut player, PlayerCommand::StepForward);
    assert_eq!(packets(&mut player), [Class::Mirror; 3], "two mirrors and the aggregate");
}
