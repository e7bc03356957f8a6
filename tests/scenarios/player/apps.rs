//! Applications as the page sees them: added, watched at work, their settings changed.

use windtunnel_model::{AppPill, TimerKind};

use super::*;

/// Plays until the picture meets a condition, and returns it.
fn play_until(player: &mut Player, wanted: impl Fn(&ViewModel) -> bool) -> ViewModel {
    player.dispatch(PlayerCommand::Play);
    for _ in 0..20_000 {
        for _ in 0..4 {
            player.tick(50.0);
        }
        let model = player.view_model();
        if wanted(&model) {
            return model;
        }
    }
    panic!("it never came: {}", player.caption());
}

fn pill<'a>(model: &'a ViewModel, name: &str) -> &'a AppPill {
    model.stage.apps.iter().find(|app| app.name.text == name).unwrap()
}

#[test]
fn a_worker_shows_how_far_its_work_is_and_which_task_it_crashed_in() {
    let mut player = open_world("work-queue");
    assert_contains(&player.caption(), "The apps are ready: n2 leads TASKS");
    let model = play_until(&mut player, |model| {
        model.motion.countdowns.iter().any(|it| it.kind == TimerKind::Work && it.filled > 0.3)
    });
    assert_contains(&pill(&model, "worker-1").a11y, "working on 1");
    player.complete(PlayerCommand::ApplyInput(CRASH.at("worker-1")));
    assert_contains(&pill(&player.view_model(), "worker-1").a11y, "crashed while working on 1");
}

#[test]
fn a_removed_app_is_off_the_stage_and_its_work_goes_to_another() {
    let mut player = open_playground("work-queue");
    play_until(&mut player, |model| pill(model, "worker-1").timer.is_some());
    let lanes = player.view_model().diagram.lanes.len();
    player
        .complete(PlayerCommand::ApplyInput(Input::RemoveClient { client: "worker-1".to_owned() }));
    let model = player.view_model();
    assert!(model.stage.apps.iter().all(|app| !app.a11y.contains("worker-1")));
    assert_eq!(model.diagram.lanes.len(), lanes, "what it did is still told");
    play_until(&mut player, |model| {
        pill(model, "worker-2").a11y.contains("working on 1, delivery 2")
    });
}

#[test]
fn an_added_app_is_selected_and_its_settings_are_inputs() {
    let mut player = open_world("one-order");
    player.dispatch(PlayerCommand::AddApp("worker"));
    let inspection = player.view_model().inspection.unwrap();
    assert_eq!(inspection.title, "worker-1");
    let panel = inspection.settings.clone().unwrap();
    let crash = panel.settings.iter().find(|row| row.setting.name == "crash").unwrap();
    assert_eq!((crash.value.as_str(), crash.step()), ("0%", 0));
    player.apply(crash.input_for(&panel.client, "12%"));
    let current_settings = player.view_model().inspection.unwrap().settings.clone().unwrap();
    let crash = current_settings.settings.iter().find(|row| row.setting.name == "crash").unwrap();
    // Between two usual values, the slider shows the lower one.
    assert_eq!((crash.value.as_str(), crash.setting.kind.steps()[crash.step()]), ("12%", "10%"));
    // An invalid value is rejected with a notice, and changes nothing.
    player.apply(crash.input_for("worker-1", "often"));
    let model = player.view_model();
    assert!(model.notice.as_ref().unwrap().contains("10%"), "{:?}", model.notice);
    assert_eq!(player.playback().inputs().len(), 2, "adding it and turning one setting");
}
