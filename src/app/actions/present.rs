//! The mode for talks: stage, caption and transport fill the screen, and everything grows with it. Panels
//! open with a key each, beside the stage.

use leptos::prelude::*;

use crate::app::erased::{on_click, reactive_view, view};
use crate::app::state::handle::Ctx;
use crate::app::widgets::icon::Icon;

/// Enters the mode or leaves it. If the address or a reload began it, the screen is filled first.
pub(crate) fn toggle(ctx: Ctx) {
    if !fill(ctx) {
        present(ctx, !ctx.presenting.get_untracked());
    }
}

/// Begins or ends the mode. A reload keeps it.
pub(crate) fn present(ctx: Ctx, on: bool) {
    ctx.presenting.set(on);
    if on {
        // The inspector opens with its key.
        ctx.select(None);
    }
    ctx.filled.set(false);
    if let Ok(history) = window().history() {
        let _ = history.replace_state(&on.into(), "");
    }
    if !fill(ctx) && document().fullscreen_element().is_some() {
        document().exit_fullscreen();
    }
}

/// Fills the screen, once in each talk; returns false if that was done before. It needs a key or a click: an
/// address can only ask for the mode.
pub(crate) fn fill(ctx: Ctx) -> bool {
    if !ctx.presenting.get_untracked() || ctx.filled.get_untracked() {
        return false;
    }
    ctx.filled.set(true);
    if let Some(root) = document().document_element() {
        let _ = root.request_fullscreen();
    }
    true
}

/// The button that leaves the mode, while it is on.
#[component]
pub(crate) fn Leave() -> impl IntoView {
    let ctx = expect_context::<Ctx>();
    for name in ["click", "fullscreenchange"] {
        let listener = window_event_listener_untyped(name, move |event| {
            if event.type_() == "click" {
                fill(ctx);
            } else if document().fullscreen_element().is_none() {
                // The browser's own key leaves only the full screen.
                present(ctx, false);
            }
        });
        on_cleanup(move || listener.remove());
    }
    reactive_view(move || {
        ctx.presenting.get().then(|| {
            view! {
                <button
                    type="button"
                    class="btn ghost present__leave"
                    aria-label="Stop presenting"
                    title="Stop presenting (P)"
                    on:click=on_click(move |_| present(ctx, false))
                >
                    {Icon::Close.view()}
                </button>
            }
        })
    })
}

/// The button that enters the mode.
#[component]
pub(crate) fn Present() -> impl IntoView {
    let ctx = expect_context::<Ctx>();
    view! {
        <button
            type="button"
            class="btn ghost present__enter"
            title="Fill the screen, for a talk (P)"
            on:click=on_click(move |_| toggle(ctx))
        >
            "Present"
        </button>
    }
}
