//! No label covers another, and nothing covers a label: in a world and in lessons, on large and small stages.

use super::*;

#[test]
fn no_label_runs_over_another_at_any_hop_and_size() {
    for (width, height) in [(792.0, 500.0), (820.0, 360.0), (360.0, 420.0), (1280.0, 640.0)] {
        let mut player = open_still_playground("replicas");
        player.resize(width, height);
        player.publish_order();
        for hop in 0..40 {
            let model = player.view_model();
            let case = format!("{width} x {height}, hop {hop}");
            assert_eq!(model.stage.bounds, model.stage.window, "{case}");
            assert_legible(&model, &case);
            player.play_out(PlayerCommand::HopForward);
        }
    }
}

#[test]
fn the_rows_show_the_stream_of_the_last_action_or_the_selected_one() {
    let mut player = open_still_playground("replicas");
    let in_rows = |player: &mut Player| {
        let model = player.view_model();
        assert_legible(&model, "with rows");
        let stream = model.stage.stream_rows.iter().find(|it| !it.replicas.is_empty()).unwrap();
        let crowned = model.stage.servers.iter().find(|hex| hex.crowned).unwrap();
        assert_eq!(Some(crowned.process), stream.leader);
        stream.stream_name().to_owned()
    };
    assert_eq!(in_rows(&mut player), "ORDERS");
    player.play_line("nats stream add PARCELS");
    for (width, height) in [(792.0, 500.0), (820.0, 360.0), (360.0, 420.0), (1280.0, 640.0)] {
        player.resize(width, height);
        assert_eq!(in_rows(&mut player), "PARCELS", "{width} x {height}");
    }
    player.click(stream_in(US, "ORDERS"));
    assert_eq!(in_rows(&mut player), "ORDERS");
}

fn assert_legible(model: &ViewModel, case: &str) {
    assert_eq!(legibility::illegible(model), [""; 0], "{case}");
}

/// The size of a lesson's stage in a frame of 358 by 640.
const PHONE: (f64, f64) = (358.0, 236.0);

#[test]
fn no_label_is_covered_in_lessons_on_a_phone() {
    for file in ["lessons/a-worker-dies.md", "lessons/ttl-and-service-discovery.md"] {
        let mut player = open_lesson(&read_lesson(file));
        player.resize(PHONE.0, PHONE.1);
        let mut marks = 0;
        loop {
            while player.tick(250.0) {
                let model = player.view_model();
                let case = format!("{:?}: {}", player.world().now(), model.caption.text());
                assert_legible(&model, &case);
                marks += check_marks_uncovered(&model.stage, &case);
            }
            let Some(command) = next_command(&player) else { break };
            player.dispatch(PlayerCommand::Lesson(command));
        }
        assert!(marks > 0, "an app was down");
    }
}

/// Checks that no app covers the plate of another one. Returns the number of plates.
fn check_marks_uncovered(stage: &Stage, case: &str) -> usize {
    for app in &stage.apps {
        let Some(mark) = &app.mark else { continue };
        let mut others = stage.apps.iter().filter(|other| other.process != app.process);
        assert_eq!(others.find(|other| mark.rect.overlaps(&other.rect)), None, "{case}");
        assert!(stage.bounds.contains(&mark.rect), "{case}: {:?}", mark.rect);
    }
    stage.apps.iter().flat_map(|app| &app.mark).count()
}
