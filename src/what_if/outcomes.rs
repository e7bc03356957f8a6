//! The two settled outcomes of a comparison, side by side in the place of the stage.

use std::sync::Arc;

use leptos::prelude::*;
use windtunnel_player::what_if::{PairModel, Still};
use windtunnel_shapes::{background, motion, topology, view_box};

use crate::browser::focus;
use crate::state::handle::PlayerHandle;
use crate::widgets::svg::Drawing;

/// Both outcomes, each with its setting and a button that plays its run.
#[component]
pub(crate) fn Outcomes() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    view! {
        <div class="outcomes" data-testid="outcomes">
            {outcome(player, false)}
            {outcome(player, true)}
        </div>
    }
    .into_any()
}

fn outcome(player: PlayerHandle, is_changed: bool) -> AnyView {
    let index = usize::from(is_changed);
    let title = PairModel::TITLES[index];
    let still: Memo<Option<Arc<Still>>> =
        Memo::new(move |_| Some(Arc::clone(&player.outcomes.read().as_ref()?[index])));
    let setting = move || Some(player.what_if.read().pair.as_ref()?.settings[index].clone());
    let play = move |_| {
        player.command_what_if(|what_if, stage| what_if.play_one(stage, is_changed));
        focus::move_to_stage();
    };
    view! {
        <section class="outcome" class=("outcome--changed", is_changed) aria-label=title>
            <header>
                <h2>{title}</h2>
                <code translate="no" title=setting>{setting}</code>
                <button type="button" class="btn ghost" on:click=play>"Play this run"</button>
            </header>
            {picture(still)}
        </section>
    }
    .into_any()
}

/// Draws a run at one moment.
pub(super) fn picture(still: Memo<Option<Arc<Still>>>) -> impl IntoView {
    let shapes = move || still.get().map(|it| topology(&it.stage, "", "")).unwrap_or_default();
    let countdowns = move || still.get().map(|it| motion(&it.motion)).unwrap_or_default();
    view! {
        <div class="outcome__picture" role="img" aria-label=move || Some(still.get()?.stage.summary.clone())>
            <div inert translate="no">
                <svg class="stage__svg" viewBox=move || Some(view_box(still.get()?.stage.bounds))>
                    <Drawing shapes=background/>
                    <Drawing shapes=shapes/>
                    <Drawing class="motion" shapes=countdowns/>
                </svg>
            </div>
        </div>
    }
}
