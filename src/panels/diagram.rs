//! The sequence diagram, locked to the same moment as the stage.

use std::sync::Arc;

use leptos::prelude::*;
use windtunnel_model::{Diagram as Picture, FoldHead, rounded};
use windtunnel_player::PlayerCommand;
use windtunnel_query::Entity;
use windtunnel_shapes::{diagram, view_box};

use crate::browser::dom::{closest, entity_of};
use crate::state::handle::PlayerHandle;
use crate::widgets::svg::Drawing;

#[component]
pub(crate) fn Diagram() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let picture = Memo::new(move |_| player.model.read().diagram.clone());
    let entity_at = |event: &web_sys::Event| entity_of(&closest(event, "[data-entity]")?);
    view! {
        <svg
            class="diagram__svg"
            role="img"
            aria-label=move || {
                picture.with(|picture| match picture.a11y.as_str() {
                    // A hidden diagram is not laid out, and has no description.
                    "" => "Sequence diagram".to_owned(),
                    description => description.to_owned(),
                })
            }
            viewBox=move || picture.with(|picture| view_box(picture.view))
            on:click=move |event| {
                if let Some(entity) = entity_at(&event) {
                    if let Entity::Event(id) = entity {
                        player.dispatch(PlayerCommand::SeekEvent(id));
                    }
                    player.select(Some(entity));
                }
            }
            on:pointerover=move |event| player.dispatch(PlayerCommand::Hover(entity_at(&event)))
            on:pointerleave=move |_| player.dispatch(PlayerCommand::Hover(None))
        >
            <Drawing shapes=move || picture.with(|picture| diagram(picture))/>
        </svg>
        {fold_buttons(player, picture)}
        {move || {
            picture.with(|p| p.truncated.clone()).map(|text| view! { <p class="diagram__left-out">{text}</p> })
        }}
    }
}

/// Returns the buttons that fold the lanes of clusters. The drawing is one picture to a screen reader, so
/// they are beside it.
fn fold_buttons(player: PlayerHandle, picture: Memo<Arc<Picture>>) -> impl IntoView {
    let heads = Memo::new(move |_| picture.with(|picture| picture.folds.clone()));
    let cluster_count = Memo::new(move |_| heads.with(Vec::len));
    let fold_button = move |n: usize| {
        let head = Memo::new(move |_| heads.with(|heads| heads.get(n).cloned()));
        let folded = Memo::new(move |_| head.get().is_some_and(|head| head.folded));
        let pixels = move |field: fn(&FoldHead) -> f64| {
            head.get().map(|head| format!("{}px", rounded(field(&head), 0))).unwrap_or_default()
        };
        view! {
            <button
                type="button"
                class="lanes-fold"
                aria-expanded=move || (!folded.get()).to_string()
                aria-label=move || head.get().map(|head| head.a11y).unwrap_or_default()
                title=move || if folded.get() { "Show all lanes" } else { "Fold into one lane" }
                style:top=move || pixels(|head| head.y)
                style:height=move || pixels(|head| head.h)
                on:click=move |_| {
                    if let Some(head) = head.get_untracked() {
                        player.dispatch(PlayerCommand::FoldLanes(head.cluster, !head.folded));
                    }
                }
            ></button>
        }
    };
    view! {
        <div class="lanes-folds" role="group" aria-label="Lanes by cluster" data-testid="folds">
            {move || (0..cluster_count.get()).map(fold_button).collect_view()}
        </div>
    }
}
