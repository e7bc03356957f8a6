//! The flow on the stage is the one that the controls or the lesson's step name, however one gets there.

use std::sync::Arc;

use windtunnel_lesson::Lesson;
use windtunnel_lesson::limits::Limits;
use windtunnel_lesson::link::{Link, SceneRef};

use super::actions::watch;
use super::playgrounds::{choose, lesson, open, press};
use super::*;
use crate::LessonCommand;

/// Returns the sorted names of the streams on the stage.
fn streams(player: &mut Player) -> Vec<String> {
    let mut names = Vec::new();
    for row in &player.view_model().stage.stream_rows {
        if let Entity::Stream { name, .. } = &row.entity {
            names.push(name.to_string());
        }
    }
    names.sort();
    names
}

#[test]
fn a_choice_only_changes_the_view_and_survives_undo_a_link_and_a_reload() {
    let mut player = open("whole-picture");
    let start = player.world().now();
    watch(&mut player);
    assert!(player.world().now().since(start) < Span::secs(1), "it opens at rest");
    press(&mut player, "Publish an order", &[]);
    watch(&mut player);
    let state = |it: &Player| (it.world().now(), it.world().digest(), it.playback.revision());
    let before = state(&player);
    let publish = player.view_model().controls.unwrap().first_button().unwrap();
    choose(&mut player, "from", "eu-west");
    assert_eq!(player.view_model().controls.unwrap().shown_copy(publish), Some(publish + 1));
    watch(&mut player);
    assert_eq!(state(&player), before);

    let scene = SceneRef::Own(Box::new(player.world().topology().clone()));
    let saved = LessonStart::Saved(player.save(&scene, Limits::SAVED).unwrap(), 0);
    let link = LessonStart::Link(Link::decode(&player.playback.link(scene).encode()).unwrap());
    let reopen = |start| Player::open(Source::Lesson(lesson("whole-picture"), start)).unwrap();
    player.dispatch(PlayerCommand::Undo);
    finish_work(&mut player);
    for mut player in [player, reopen(saved), reopen(link)] {
        assert_eq!(player.view_model().controls.unwrap().choices["from"], "eu-west");
        let expected = ["HIGH-VALUE-ORDERS", "ORDERS", "ORDERS-EU", "ORDERS-EU", "ORDERS-GLOBAL"];
        assert_eq!(streams(&mut player), expected);
    }
}

#[test]
fn a_link_from_before_the_admin_apps_has_a_true_table_and_no_control_that_needs_them() {
    let old = Player::for_scene("whole-picture").unwrap();
    let link = old.playback.link(SceneRef::Named("whole-picture".to_owned()));
    let mut player =
        Player::open(Source::Lesson(lesson("whole-picture"), LessonStart::Link(link))).unwrap();
    assert!(player.notice.as_ref().unwrap().contains("earlier version"));
    choose(&mut player, "flow", "Assets");
    let model = player.view_model();
    assert!(model.controls.unwrap().shown().all(|(_, it)| it.label != "Upload a logo"));
    assert!(model.status_table.unwrap().rows.iter().flatten().all(|it| it.name() == "works"));
}

const FINALE: &str = include_str!("../../../../../lessons/putting-it-all-together.md");

#[test]
fn going_back_in_a_lesson_shows_the_streams_of_that_step() {
    let lesson = Arc::new(Lesson::parse("a.md", FINALE).unwrap());
    let mut player = Player::open(Source::Lesson(lesson, LessonStart::Step(1))).unwrap();
    watch(&mut player);
    assert_eq!(streams(&mut player), ["KV_config"; 3]);
    player.dispatch(PlayerCommand::Lesson(LessonCommand::GoTo(0)));
    finish_work(&mut player);
    assert_eq!(streams(&mut player), ["ORDERS", "ORDERS-GLOBAL", "ORDERS-US", "ORDERS-US"]);
}
