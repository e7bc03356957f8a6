//! The button that starts and stops following a message. It is the same element for both, so it keeps the
//! focus.

use leptos::prelude::*;
use windtunnel_model::Following;
use windtunnel_player::PlayerCommand;
use windtunnel_query::Entity;

use crate::state::handle::PlayerHandle;
use crate::widgets::translation::phrase;

pub(crate) fn follow_button(player: PlayerHandle) -> impl IntoView {
    let is_active = Memo::new(move |_| player.model.read().following == Following::Active);
    let press = move |_| {
        player.dispatch(if is_active.get_untracked() {
            PlayerCommand::StopFollowing
        } else {
            PlayerCommand::Follow
        });
    };
    let title = move || {
        if is_active.get() {
            "Return to where you were"
        } else {
            "Step through this message's journey"
        }
    };
    view! {
        <button type="button" class="btn follow" title=title on:click=press>
            {move || phrase(if is_active.get() { "Stop following" } else { "Follow" })}
        </button>
    }
}

/// Returns words of a lesson's text as a button that starts following a message.
pub(crate) fn follow_link(player: PlayerHandle, message: Entity, text: String) -> AnyView {
    let press = move |_| {
        player.dispatch(PlayerCommand::StopFollowing);
        player.select(Some(message.clone()));
        player.dispatch(PlayerCommand::Follow);
    };
    view! { <button type="button" class="word" on:click=press>{text}</button> }.into_any()
}
