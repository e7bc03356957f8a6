//! The steps that matter as marks on the scrubber. Pointing at one shows what happened; a click goes there.
//! The keys lead to the same steps, so the marks are only for the pointer.

use leptos::prelude::*;

use crate::view::PlayerCommand;
use crate::view::base::format::rounded;

use crate::app::erased::{Memo, on_click, reactive_view, view};
use crate::app::state::handle::Ctx;

/// The marks.
#[component]
pub(crate) fn Marks() -> impl IntoView {
    let ctx = expect_context::<Ctx>();
    let marks = Memo::new(move |_| ctx.frame.read().transport.milestones.clone());
    // The text of the mark under the pointer, and its place.
    let (told, at) = (RwSignal::new(None::<String>), RwSignal::new(String::new()));
    view! {
        <div class="marks" data-testid="marks" aria-hidden="true" on:pointerleave=move |_| told.set(None)>
            {reactive_view(move || {
                let mut all = Vec::new();
                for mark in marks.get() {
                    let left = format!("{}%", rounded(mark.place * 100.0, 2));
                    let place = left.clone();
                    all.push(view! {
                        <button
                            type="button"
                            tabindex="-1"
                            class="marks__mark"
                            class:fault=mark.fault
                            class:past=mark.past
                            style:left=left
                            on:pointerenter=move |_| {
                                at.set(place.clone());
                                told.set(ctx.story_of(mark.position));
                            }
                            on:click=on_click(move |_| ctx.send(PlayerCommand::SeekPosition(mark.position)))
                        ></button>
                    });
                }
                all
            })}
            {reactive_view(move || {
                let (text, left) = (told.get()?, at.get());
                // The text stays within the scrubber.
                let shift = format!("translateX(-{left})");
                Some(view! { <span class="marks__told" style:left=left style:transform=shift>{text}</span> })
            })}
        </div>
    }
}
