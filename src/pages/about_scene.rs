//! A scene's introduction: the first thing to try, over the stage, and the rest on request.

use leptos::prelude::*;
use windtunnel_engine::world::scenes::FirstAction;
use windtunnel_player::PlayerCommand;
use windtunnel_player::drawer::DrawerTab;

use crate::actions::command_link::with_command_links;
use crate::browser::dom::closest;
use crate::state::handle::PlayerHandle;
use crate::state::lesson_loader::LessonLoader;
use crate::state::overlays::Overlays;
use crate::widgets::popover::Popover;

/// The button that opens the description of the scene and its things to try; nothing for custom clusters.
#[component]
pub(super) fn AboutScene() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let scene = player.scene()?;
    let done = Trigger::new();
    // A click on a command closes the popover, so that its effect is visible.
    let on_click = move |event: web_sys::MouseEvent| {
        if closest(&event, "[role=button]").is_some() {
            done.notify();
        }
    };
    let button = view! { "About"<span class="wide-word">" this scene"</span> };
    let item = |text: &&str| view! { <li>{with_command_links(player, text)}</li> };
    let tries = scene.tries.iter().map(item).collect_view();
    Some(view! {
        <Popover class="about" button=button.into_any() name=Some("About this scene".to_owned()) done>
            <h2>{scene.title}</h2>
            <p tabindex="0">{scene.about}</p>
            <h3 class="kick">"Things to try"</h3>
            <ol class="steps" on:click=on_click>{tries}</ol>
        </Popover>
    })
}

/// The one thing to try on arrival. It goes away for good when the user does anything.
#[component]
pub(super) fn FirstStepHint() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let overlays = expect_context::<Overlays>();
    let in_lesson = expect_context::<LessonLoader>().in_lesson;
    let first = player.scene()?.first_step;
    let has_begun = Memo::new(move |before: Option<&bool>| {
        before == Some(&true) || in_lesson.get() || overlays.form.with(Option::is_some) || {
            let model = player.model.read();
            let playback = &model.playback;
            playback.playing || playback.end > playback.start || model.selection.is_some()
        }
    });
    let run_first_step = move |_| match first.action {
        FirstAction::Play => player.dispatch(PlayerCommand::Play),
        FirstAction::Command(line) => player.enter_line(line),
        FirstAction::Publish(name) => {
            let stage = player.model.with_untracked(|model| model.stage.clone());
            if let Some(app) = stage.apps.iter().find(|app| app.name.text == name) {
                player.dispatch(PlayerCommand::Publish(app.process));
            }
        }
    };
    Some(move || {
        let is_programming = player.drawer_tab.get() == Some(DrawerTab::Program);
        (!has_begun.get() && !is_programming && !player.presenting.get()).then(|| {
            view! {
                <p class="first-step">
                    <button type="button" class="btn pri" data-testid="first-step" on:click=run_first_step>
                        {first.label}
                    </button>
                    <span>{first.hint}</span>
                </p>
            }
        })
    })
}
