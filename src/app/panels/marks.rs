//! The steps that matter as marks on the scrubber. Pointing at one shows what happened; a click goes there.
//! The keys lead to the same steps, so the marks are only for the pointer.

use leptos::prelude::*;

use crate::view::PlayerCommand;
use crate::view::base::format::rounded;

use crate::app::state::handle::PlayerHandle;

/// The marks.
#[component]
pub(crate) fn Marks() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let marks = Memo::new(move |_| player.model.read().playback.milestones.clone());
    // The text of the mark under the pointer, and its place.
    let (tooltip, at) = (RwSignal::new(None::<String>), RwSignal::new(String::new()));
    view! {
        <div class="marks" data-testid="marks" aria-hidden="true" on:pointerleave=move |_| tooltip.set(None)>
            {move || {
                marks.get().into_iter().map(|mark| {
                    let left = format!("{}%", rounded(mark.place * 100.0, 2));
                    let place = left.clone();
                    view! {
                        <button
                            type="button"
                            tabindex="-1"
                            class="marks__mark"
                            class:fault=mark.fault
                            class:past=mark.past
                            style:left=left
                            on:pointerenter=move |_| {
                                at.set(place.clone());
                                tooltip.set(player.caption_at(mark.position));
                            }
                            on:click=move |_| player.dispatch(PlayerCommand::SeekPosition(mark.position))
                        ></button>
                    }
                }).collect_view()
            }}
            {move || {
                let (text, left) = (tooltip.get()?, at.get());
                // The text stays within the scrubber.
                let shift = format!("translateX(-{left})");
                Some(view! { <span class="marks__told" style:left=left style:transform=shift>{text}</span> })
            }}
        </div>
    }
}
