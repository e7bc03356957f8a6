//! The menu of scenes.

use leptos::prelude::*;
use leptos::tachys::dom::event_target_value;

use windtunnel_engine::world::scenes;
use windtunnel_lesson::page;

use crate::state::handle::PlayerHandle;

/// The menu of scenes. Another scene is another page, so the state of this one stays in the browser's
/// history.
#[component]
pub(crate) fn SceneMenu() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let here = player.scene().map_or("", |scene| scene.name);
    view! {
        <select
            class="scenes"
            aria-label="Scene"
            data-testid="scenes"
            on:change=move |event| {
                let name = event_target_value(&event);
                if scenes::find(&name).is_some() {
                    let _ = window().location().set_href(&page::of_scene(&name));
                }
            }
        >
            {here.is_empty().then(|| view! { <option value="" selected=true>"Custom clusters"</option> })}
            {scenes::ALL
                .iter()
                .map(|scene| {
                    view! { <option value=scene.name selected=scene.name == here>{scene.title}</option> }
                })
                .collect_view()}
        </select>
    }
}
