//! No label covers another, and nothing covers a label: in a scene and in lessons, on large and small stages.

use std::sync::Arc;

use windtunnel_engine::world::ClusterId;
use windtunnel_lesson::Lesson;
use windtunnel_view::LayoutHints;
use windtunnel_view::model::lesson::{LessonItem, NextStep};
use windtunnel_view::model::{AppPill, Pill, Stage};

use super::*;
use crate::LessonCommand;

#[test]
fn no_label_runs_over_another_at_any_hop_and_size() {
    for (width, height) in [(792.0, 500.0), (820.0, 360.0), (360.0, 420.0), (1280.0, 640.0)] {
        let mut player = Player::for_scene("one-order").unwrap();
        player.dispatch(PlayerCommand::SetReducedMotion(true));
        let hints = LayoutHints { width, height, ..LayoutHints::default() };
        player.dispatch(PlayerCommand::SetHints(hints));
        let checkout = player.world().process("checkout").unwrap();
        player.dispatch(PlayerCommand::Publish(checkout));
        for hop in 0..40 {
            let model = player.view_model();
            let case = format!("{width} x {height}, hop {hop}");
            assert_eq!(model.stage.bounds, model.stage.window, "{case}");
            assert_legible(&model, &case);
            player.dispatch(PlayerCommand::HopForward);
            while matches!(player.runner.mode, Mode::Run(_)) {
                player.tick(16.0);
            }
        }
    }
}

#[test]
fn the_rows_show_the_stream_of_the_last_action_or_the_selected_one() {
    let mut player = Player::for_scene("one-order").unwrap();
    player.dispatch(PlayerCommand::SetReducedMotion(true));
    let in_rows = |player: &mut Player| {
        let model = player.view_model();
        assert_legible(&model, "with rows");
        let stream = model.stage.stream_rows.iter().find(|it| !it.replicas.is_empty()).unwrap();
        let crowned = model.stage.servers.iter().find(|hex| hex.crowned).unwrap();
        assert_eq!(Some(crowned.process), stream.leader);
        stream.stream_name().to_owned()
    };
    assert_eq!(in_rows(&mut player), "ORDERS");
    player.enter("nats stream add PARCELS");
    while player.tick(250.0) {}
    for (width, height) in [(792.0, 500.0), (820.0, 360.0), (360.0, 420.0), (1280.0, 640.0)] {
        let hints = LayoutHints { width, height, ..LayoutHints::default() };
        player.dispatch(PlayerCommand::SetHints(hints));
        assert_eq!(in_rows(&mut player), "PARCELS", "{width} x {height}");
    }
    let stream = Entity::Stream { cluster: ClusterId(0), name: "ORDERS".into() };
    player.dispatch(PlayerCommand::Select(Some(stream)));
    assert_eq!(in_rows(&mut player), "ORDERS");
}

fn assert_legible(model: &ViewModel, case: &str) {
    assert_eq!(legibility::illegible(model), [""; 0], "{case}");
}

/// The size of a lesson's stage in a frame of 358 by 640.
const PHONE: (f64, f64) = (358.0, 236.0);

#[test]
fn no_label_is_covered_in_lessons_on_a_phone() {
    for text in [
        include_str!("../../../../../lessons/a-worker-dies.md"),
        include_str!("../../../../../lessons/ttl-and-service-discovery.md"),
    ] {
        let lesson = Arc::new(Lesson::parse("test.md", text).unwrap());
        let mut player = Player::for_lesson(lesson).unwrap();
        let (width, height) = PHONE;
        let hints = LayoutHints { width, height, ..LayoutHints::default() };
        player.dispatch(PlayerCommand::SetHints(hints));
        let mut marks = 0;
        loop {
            while player.tick(250.0) {
                let model = player.view_model();
                let case = format!("{:?}: {}", player.world().now(), model.caption.text());
                assert_legible(&model, &case);
                marks += check_marks_uncovered(&model.stage, &case);
            }
            let panel = player.view_model().lesson.unwrap();
            let question = panel.items.iter().rev().find_map(|item| match item {
                LessonItem::Ask(ask) => Some(ask.item),
                _ => None,
            });
            let command = match panel.next {
                NextStep::Choose => LessonCommand::Choose(question.unwrap(), Some(0)),
                NextStep::Do => LessonCommand::DoIt,
                NextStep::Next => LessonCommand::Next,
                NextStep::End => break,
                NextStep::Engine => panic!("it rests without a reason"),
            };
            player.dispatch(PlayerCommand::Lesson(command));
        }
        assert!(marks > 0, "an app was down");
    }
}

/// Checks that no app covers the plate of another one. Returns the number of plates.
fn check_marks_uncovered(stage: &Stage, case: &str) -> usize {
    let marked = stage.apps.iter().filter_map(|app| Some((app, app.mark.as_ref()?)));
    let check = |(app, mark): (&AppPill, &Pill)| {
        for other in stage.apps.iter().filter(|other| other.process != app.process) {
            assert!(
                !mark.rect.overlaps(&other.rect),
                "{case}: {} over {}",
                other.name.text,
                mark.label.text
            );
        }
        assert!(stage.bounds.contains(&mark.rect), "{case}: {:?}", mark.rect);
    };
    marked.map(check).count()
}
