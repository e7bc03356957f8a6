//! Applications as the page sees them: added, watched at work, their settings changed.
#![allow(clippy::unwrap_used, reason = "what goes wrong here is to stop the test")]

use windtunnel_engine::world::faults::CRASH;
use windtunnel_engine::world::{Input, scenes};
use windtunnel_view::model::{AppPill, SettingsPanel, ViewModel};

use super::*;
use windtunnel_view::model::TimerKind;

fn player(scene: &str) -> Player {
    Player::new(World::new(scenes::named(scene).unwrap()).unwrap())
}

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
    panic!("it never came: {}", player.view_model().caption.text());
}

/// Returns the first picture after an action.
fn first_picture(player: &mut Player) -> ViewModel {
    finish_work(player);
    player.view_model()
}

fn settings(player: &mut Player) -> SettingsPanel {
    player.view_model().inspection.unwrap().settings.clone().unwrap()
}

fn pill<'a>(model: &'a ViewModel, name: &str) -> &'a AppPill {
    model.stage.apps.iter().find(|app| app.name.text == name).unwrap()
}

/// Returns the words on the first task that a worker has.
fn task(worker: &AppPill) -> &str {
    &worker.chips[0].label.as_ref().unwrap().text
}

#[test]
fn a_worker_shows_how_far_its_work_is_and_playing_goes_on() {
    let mut player = player("work-queue");
    let caption = player.view_model().caption.text();
    assert!(caption.starts_with("The apps are ready: n2 leads TASKS"), "{caption}");
    let model = play_until(&mut player, |model| {
        model.motion.countdowns.iter().any(|it| it.kind == TimerKind::Work && it.filled > 0.3)
    });
    let worker = pill(&model, "worker-1");
    assert!(task(worker).starts_with("#1 tasks."), "{worker:?}");
    assert!(worker.a11y.contains("working on 1"), "{}", worker.a11y);
    // A publisher at work is never at rest.
    play_until(&mut player, |model| {
        model
            .stage
            .stream_rows
            .iter()
            .any(|stream_row| &*stream_row.name.text == "TASKS" && stream_row.last_seq >= 8)
    });
}

#[test]
fn a_killed_worker_shows_what_it_had_in_hand() {
    let mut player = player("work-queue");
    play_until(&mut player, |model| pill(model, "worker-1").timer.is_some());
    player.dispatch(PlayerCommand::ApplyInput(CRASH.at("worker-1")));
    let model = first_picture(&mut player);
    let caption = model.caption.text();
    assert!(caption.contains("crashes while working on task 1"), "{caption}");
    let worker = pill(&model, "worker-1");
    assert_eq!(worker.activity.as_ref().unwrap().text, "Crashed before its ack");
    assert!(task(worker).starts_with("#1 tasks."), "{worker:?}");
    assert!(worker.a11y.contains("crashed while working on 1"), "{}", worker.a11y);
    // Another gets it when the ack wait is over.
    play_until(&mut player, |model| {
        let others = ["worker-2", "worker-3"];
        others.iter().any(|name| pill(model, name).a11y.contains("working on 1, delivery 2"))
    });
}

#[test]
fn a_removed_app_is_off_the_stage_and_its_work_goes_to_the_others() {
    let mut player = player("work-queue");
    play_until(&mut player, |model| pill(model, "worker-1").timer.is_some());
    let lanes = player.view_model().diagram.lanes.len();
    player
        .dispatch(PlayerCommand::ApplyInput(Input::RemoveClient { client: "worker-1".to_owned() }));
    let model = first_picture(&mut player);
    let caption = model.caption.text();
    assert_eq!(caption, "worker-1 leaves.");
    assert!(model.stage.apps.iter().all(|app| !app.a11y.contains("worker-1")));
    assert_eq!(model.diagram.lanes.len(), lanes, "what it did is still told");
    play_until(&mut player, |model| {
        let others = ["worker-2", "worker-3"];
        others.iter().any(|name| pill(model, name).a11y.contains("working on 1, delivery 2"))
    });
}

#[test]
fn an_added_app_is_selected_and_its_settings_are_inputs() {
    let mut player = player("one-order");
    player.dispatch(PlayerCommand::AddApp("worker"));
    let inspection = player.view_model().inspection.unwrap();
    assert_eq!(inspection.title, "worker-1");
    let panel = inspection.settings.clone().unwrap();
    let crash = panel.settings.iter().find(|row| row.setting.name == "crash").unwrap();
    assert_eq!((crash.value.as_str(), crash.step()), ("0%", 0));
    player.dispatch(PlayerCommand::ApplyInput(crash.input_for(&panel.client, "12%")));
    let current_settings = settings(&mut player);
    let crash = current_settings.settings.iter().find(|row| row.setting.name == "crash").unwrap();
    // Between two usual values, the slider shows the lower one.
    assert_eq!((crash.value.as_str(), crash.setting.kind.steps()[crash.step()]), ("12%", "10%"));
    // An invalid value is rejected with a notice, and changes nothing.
    player.dispatch(PlayerCommand::ApplyInput(crash.input_for("worker-1", "often")));
    let model = player.view_model();
    assert!(model.notice.as_ref().unwrap().contains("10%"), "{:?}", model.notice);
    let inputs = player.playback.timeline.history().branches()[0].inputs.len();
    assert_eq!(inputs, 2, "adding it and turning one setting");
}
