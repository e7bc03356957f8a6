//! Names in texts: pointing at one highlights the thing that it stands for, and a click selects it.

use leptos::prelude::*;
use windtunnel_player::PlayerCommand;
use windtunnel_query::Entity;

use crate::state::handle::PlayerHandle;

/// Returns the name of an entity as a button with these CSS classes.
pub(crate) fn entity_link(
    player: PlayerHandle,
    entity: Entity,
    text: String,
    class: String,
) -> AnyView {
    // Several words describe the thing, instead of naming it.
    let translate = (!text.contains(' ')).then_some("no");
    let pointed = entity.clone();
    let focused = entity.clone();
    let hover = move |entity| player.dispatch(PlayerCommand::Hover(entity));
    view! {
        <button
            type="button"
            class=class
            translate=translate
            on:pointerenter=move |_| hover(Some(pointed.clone()))
            on:pointerleave=move |_| hover(None)
            on:focus=move |_| hover(Some(focused.clone()))
            on:blur=move |_| hover(None)
            on:click=move |_| player.select(Some(entity.clone()))
        >
            {text}
        </button>
    }
    .into_any()
}
