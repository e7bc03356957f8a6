//! The stage with everything above it: the menu of a thing and notices. Work in progress is shown below it.

use leptos::html::Div;
use leptos::prelude::*;
use windtunnel_player::PlayerCommand;

use super::Stage;
use crate::actions::context_menu::ContextMenu;
use crate::actions::faults::CutHint;
use crate::actions::saved_work::SaveNotices;
use crate::state::handle::PlayerHandle;
use crate::state::opener::progress_view;
use crate::widgets::icon::{Icon, IconView};
use crate::widgets::translation::phrase;

/// The stage and its notices.
#[component]
pub(crate) fn PlayArea(
    /// Its element.
    stage: NodeRef<Div>,
    /// An error of the page itself.
    error: RwSignal<Option<String>>,
) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let notice = Memo::new(move |_| player.model.read().notice.clone());
    let busy = Memo::new(move |_| player.model.read().playback.busy.clone());
    let passing = Memo::new(move |_| player.model.read().playback.passing.clone());
    view! {
        <div class="stage" id="stage" tabindex="-1" node_ref=stage>
            <Stage files=true/>
            <CutHint/>
            <ContextMenu/>
            <div class="notices" role="alert" data-testid="notice">
                <SaveNotices/>
                {move || error.get().map(|text| note(text, move || error.set(None)))}
                {move || {
                    notice.get().map(|text| note(text, move || player.dispatch(PlayerCommand::DismissNotice)))
                }}
            </div>
            {move || {
                passing
                    .get()
                    .map(|time| view! { <p class="passing" translate="no">{Icon::Skip.view()}{time}</p> })
            }}
        </div>
        {progress_view(busy.into(), "busy", move || player.dispatch(PlayerCommand::Cancel))}
    }.into_any()
}

fn note(text: String, dismiss: impl Fn() + 'static) -> impl IntoView {
    view! {
        <p class="notice">
            {phrase(text)}
            <button type="button" class="btn ghost" on:click=move |_| dismiss()>"Dismiss"</button>
        </p>
    }
}
