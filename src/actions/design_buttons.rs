//! The buttons for a design as a whole: *Test this design* and *Export*.

use leptos::prelude::*;

use crate::browser::url_options::UrlOptions;
use crate::state::loader::Loader;
use crate::state::panels::Panels;

/// Both buttons, side by side.
#[component]
pub(crate) fn DesignButtons() -> impl IntoView {
    let export = expect_context::<Panels>().export;
    view! { <div class="design-buttons"><TestDesignButton/>{dialog_button("Export", export, None)}</div> }
}

/// The button *Test this design*.
#[component]
pub(crate) fn TestDesignButton(
    /// Notified first, to close the menu that has the button.
    #[prop(optional)]
    done: Option<Trigger>,
) -> impl IntoView {
    dialog_button("Test this design", expect_context::<Panels>().design_test, done)
}

/// Returns a button that opens a dialog. A lesson has tests of its own, and an embed has no dialogs.
fn dialog_button(label: &'static str, open: RwSignal<bool>, done: Option<Trigger>) -> AnyView {
    let in_lesson = expect_context::<Loader>().in_lesson;
    let is_embed = UrlOptions::read().embed;
    let show = move |_| {
        if let Some(done) = done {
            done.notify();
        }
        // The menu's button has the focus before the dialog opens, and gets the focus back afterwards.
        request_animation_frame(move || open.set(true));
    };
    view! {
        <Show when=move || !is_embed && !in_lesson.get()>
            <button type="button" class="btn" aria-haspopup="dialog" on:click=show>{label}</button>
        </Show>
    }
    .into_any()
}
