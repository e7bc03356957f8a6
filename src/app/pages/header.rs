//! The header of the sandbox's page.

use leptos::prelude::*;

use super::scene_menu::SceneMenu;
use crate::app::actions::present::PresentButton;
use crate::app::browser::theme::Theme;
use crate::app::state::handle::PlayerHandle;
use crate::app::state::panels::Panels;
use crate::app::widgets::icon::Icon;

/// The name, the scene, and the buttons for the whole page.
#[component]
pub(crate) fn Header(
    /// The current theme.
    theme: RwSignal<Theme>,
    /// The open panels.
    panels: Panels,
) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let title = player.scene().map_or("Custom clusters", |scene| scene.title);
    let reduced = player.reduced_motion;
    let toggle_motion = move |_| player.set_reduced_motion(!reduced.get_untracked());
    view! {
        <header class="header">
            <Brand/>
            <h1 class="crumb">
                <span class="crumb__at">"Sandbox"</span>
                <b class="unseen">{title}</b>
            </h1>
            <SceneMenu/>
            <span class="spacer"></span>
            {dialog_button(Icon::Book, "Lessons", "Lessons", panels.lessons)}
            {panel_button(Icon::Left, "Scene", "only-narrow", panels.left)}
            {panel_button(Icon::Below, "Diagram", "only-phone", panels.diagram)}
            {panel_button(Icon::Right, "Inspector", "only-narrow", panels.right)}
            <button
                type="button"
                class="btn ghost less-motion"
                aria-pressed=move || reduced.get().to_string()
                on:click=toggle_motion
            >
                "Less motion"
            </button>
            <ThemeButton theme=theme/>
            <PresentButton/>
            <button
                type="button"
                class="btn"
                aria-haspopup="dialog"
                aria-label="Keys ?"
                title="Keys and simplifications"
                on:click=move |_| panels.help.set(true)
            >
                <span class="wide-word">"Keys"</span>
                " ?"
            </button>
            {dialog_button(Icon::Share, "Share", "Share this moment", panels.share)}
        </header>
    }
    .into_any()
}

/// Returns a button that opens a dialog.
fn dialog_button(
    icon: Icon,
    name: &'static str,
    hint: &'static str,
    open: RwSignal<bool>,
) -> impl IntoView {
    view! {
        <button
            type="button"
            class="btn"
            aria-haspopup="dialog"
            aria-label=name
            title=hint
            on:click=move |_| open.set(true)
        >
            {icon.view()}
            <span class="wide-word">{name}</span>
        </button>
    }
}

/// The name, with a link to the start page.
#[component]
pub(crate) fn Brand() -> impl IntoView {
    view! {
        <a class="brand" href="./" title="All lessons and scenes">
            <svg width="24" height="24" viewBox="0 0 24 24" aria-hidden="true" class="brand__mark">
                <path class="brand__a" d="M2 7c5-3 9 3 20-1"></path>
                <path class="brand__b" d="M2 12c6-3 10 3 20 0"></path>
                <path class="brand__c" d="M2 17c5-2 9 3 20 1"></path>
            </svg>
            <span>"Windtunnel"</span>
        </a>
    }
}

/// The button for the theme: light, dark or the system's.
#[component]
pub(crate) fn ThemeButton(
    /// The current theme.
    theme: RwSignal<Theme>,
) -> impl IntoView {
    view! {
        <button
            type="button"
            class="btn ghost theme"
            aria-label=move || format!("Theme: {}. Change it.", theme.get())
            on:click=move |_| theme.update(|theme| *theme = theme.next())
        >
            {Icon::Theme.view()}
            <span class="wide-word">{move || theme.get().to_string()}</span>
        </button>
    }
}

/// Returns a button for a panel that is a sheet on narrow screens.
fn panel_button(
    icon: Icon,
    name: &'static str,
    class: &'static str,
    open: RwSignal<bool>,
) -> impl IntoView {
    view! {
        <button
            type="button"
            class=format!("btn {class}")
            aria-label=name
            title=name
            aria-pressed=move || open.get().to_string()
            on:click=move |_| open.update(|open| *open = !*open)
        >
            {icon.view()}
            <span class="wide-word">{name}</span>
        </button>
    }
}
