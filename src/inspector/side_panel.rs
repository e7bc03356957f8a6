//! The panel with the inspector or the form of an action. The style sheet puts it beside or below the stage.

use leptos::prelude::*;

use super::Inspector;
use crate::actions::form::ActionForm;
use crate::browser::dom::{closest, query, scroll_page_to};
use crate::browser::screen::Screen;
use crate::state::handle::PlayerHandle;
use crate::state::overlays::{Overlays, focus_stage};
use crate::state::panels::Panels;
use crate::widgets::icon::{Icon, IconView};

/// The inspector while something is selected, and the form while one is open.
#[component]
pub(crate) fn SidePanel(
    /// The content above the inspector and the form.
    children: Children,
) -> impl IntoView {
    let screen = expect_context::<Screen>();
    let player = expect_context::<PlayerHandle>();
    let panels = expect_context::<Panels>();
    let overlays = expect_context::<Overlays>();
    let selection = Memo::new(move |_| player.model.read().selection.clone());
    let is_shown = Memo::new(move |_| {
        player.model.read().inspection.is_some()
            && (!player.presenting.get() || panels.inspector.get())
    });
    Effect::new(move |_| {
        // A form would hide the inspector of the new selection.
        if selection.with(Option::is_some) {
            overlays.form.set(None);
            if screen.scrolls() && overlays.menu.get_untracked().is_none() {
                request_animation_frame(go_to_inspector);
            }
        }
    });
    let in_lesson = move || player.model.with_untracked(|model| model.lesson.is_some());
    // In a lesson, an action closes the panel, which would hide what the text says about the action.
    let on_click = move |event: web_sys::MouseEvent| {
        if closest(&event, "[data-acts]").is_some() && in_lesson() {
            player.select(None);
            focus_stage();
        }
    };
    // In a narrow window, the panel covers a lesson's text. It closes when the lesson has more to say.
    let covers_text = move || screen.is_narrow() && in_lesson();
    let playing = Memo::new(move |_| player.model.read().playback.playing);
    Effect::new(move |_| {
        if playing.get() && covers_text() && player.selection().is_some() {
            player.select(None);
        }
    });
    let close = move |_| {
        player.select(None);
        focus_stage();
    };
    let inspector = move || {
        view! {
            <aside class="inspector" aria-label="Inspector" tabindex="-1" on:click=on_click>
                <button type="button" class="btn ghost inspector__close" aria-label="Close" on:click=close>
                    {Icon::Close.view()}
                </button>
                <Inspector/>
            </aside>
        }
    };
    view! {
        <div class="side">
            {children()}
            {move || is_shown.get().then(inspector)}
            <ActionForm/>
        </div>
    }
    .into_any()
}

/// Scrolls to the inspector and focuses it, unless the user is busy with a menu or the host's page.
fn go_to_inspector() {
    let is_busy = query::<web_sys::Element>(".popover[open]").is_some();
    if is_busy || document().has_focus() != Ok(true) {
        return;
    }
    if let Some(inspector) = query::<web_sys::HtmlElement>(".inspector") {
        let _ = inspector.focus();
        scroll_page_to(".inspector");
    }
}
