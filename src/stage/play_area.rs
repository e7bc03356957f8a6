//! The stage with everything above it: the menu of a thing and notices. Work in progress is shown below it.

use leptos::html::Div;
use leptos::prelude::*;
use windtunnel_model::Busy;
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
    let comparing = Memo::new(move |_| {
        let progress = player.what_if.read().progress.clone()?;
        Some(Busy { what: progress.what, done: Some(progress.percent as f64 / 100.0) })
    });
    let stop_comparing = move || _ = player.command_what_if(|what_if, _| what_if.stop());
    let dismiss = move || player.dispatch(PlayerCommand::DismissNotice);
    view! {
        <div class="stage" id="stage" role="group" aria-label="Stage" tabindex="-1" node_ref=stage>
            <Stage/>
            <CutHint/>
            <ContextMenu/>
            <div class="notices" role="alert" data-testid="notice">
                <SaveNotices/>
                {move || error.get().map(|text| note(text, None, move || error.set(None)))}
                {move || notice.get().map(|text| note(text, offer(player), dismiss))}
            </div>
            {move || passing.get().map(|time| view! {
                <p class="passing" translate="no">{Icon::Skip.view()}{time}</p>
            })}
        </div>
        {progress_view(busy.into(), "busy", move || player.dispatch(PlayerCommand::Cancel))}
        {progress_view(comparing.into(), "busy", stop_comparing)}
    }
    .into_any()
}

/// Returns the button for the what-if that the notice offers.
fn offer(player: PlayerHandle) -> Option<AnyView> {
    let change = player.query(|player| player.offered_what_if().cloned())?;
    let label = format!("What if it ran {}?", change.label());
    let choose =
        move |_| _ = player.command_what_if(|what_if, stage| what_if.choose(stage, change.clone()));
    Some(
        view! { <button type="button" class="btn pri" on:click=choose>{phrase(label)}</button> }
            .into_any(),
    )
}

fn note(text: String, action: Option<AnyView>, dismiss: impl Fn() + 'static) -> impl IntoView {
    view! {
        <p class="notice">
            {phrase(text)}
            {action}
            <button type="button" class="btn ghost" on:click=move |_| dismiss()>"Dismiss"</button>
        </p>
    }
}
