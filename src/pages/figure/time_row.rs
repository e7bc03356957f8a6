//! The row below a figure's caption: back, play or pause, forward, the track, and *Skip ahead*.

use leptos::prelude::*;
use windtunnel_player::PlayerCommand;
use windtunnel_shapes::html;

use crate::playback::{SkipButton, Timeline};
use crate::state::announcer::AnnouncementPart;
use crate::state::handle::PlayerHandle;
use crate::widgets::svg::Markup;
use crate::widgets::translation::phrase;

#[component]
pub(super) fn TimeRow() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let has_past = Memo::new(move |_| player.model.read().playback.has_past());
    let skipped = Memo::new(move |_| player.model.read().playback.skipped.clone());
    player
        .announcer
        .watch(AnnouncementPart::Outlook, move || player.model.read().playback.step.clone());
    view! {
        <div class="figure__time">
            <Markup
                shape=move || html::back_button(&player.model.read().playback)
                on:click=move |_| player.dispatch(PlayerCommand::StepBack)
            />
            <Markup
                shape=move || html::play_button(&player.model.read().playback)
                on:click=move |_| player.dispatch(PlayerCommand::Toggle)
            />
            <Markup
                shape=move || html::forward_button(&player.model.read().playback)
                on:click=move |_| player.dispatch(PlayerCommand::StepForward)
            />
            <div class="figure__track">
                <Show when=move || has_past.get()><Timeline node_ref=NodeRef::new()/></Show>
                <p role="status">{move || skipped.get().map(phrase)}</p>
            </div>
            <SkipButton/>
        </div>
    }
    .into_any()
}
