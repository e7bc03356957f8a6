//! The drawer, which opens below the playback bar or beside the stage. Only its open tab exists in the
//! document, so the others cost nothing.

use leptos::html::Div;
use leptos::prelude::*;
use windtunnel_player::drawer::DrawerTab;

use super::splitter::Splitter;
use crate::browser::dom::query;
use crate::browser::screen::Screen;
use crate::panels::console::Console;
use crate::panels::diagram::Diagram;
use crate::panels::legend::Legend;
use crate::panels::program::ProgramTab;
use crate::panels::wire::Wire;
use crate::results::ResultsTab;
use crate::state::drafts::Drafts;
use crate::state::handle::PlayerHandle;
use crate::state::panels::Panels;
use crate::what_if::WhatIfSummary;
use crate::widgets::icon::{Icon, IconView};
use crate::widgets::translation::replaced;

/// The drawer's height until the user changes it, in percent of the window's.
const DEFAULT_HEIGHT: u8 = 30;
/// The default height where there is little room: in a small window, or beside a lesson.
const LOW_HEIGHT: u8 = 23;
/// The default height with the answer to a what-if above the results.
const TALL_HEIGHT: u8 = 36;
/// The default height of the tab *Program*, for code and its output.
const PROGRAM_HEIGHT: u8 = 38;

/// The row of tabs, and the contents of the open one.
#[component]
pub(super) fn Drawer(
    /// The element around the sequence diagram, which is laid out for its size.
    diagram: NodeRef<Div>,
) -> impl IntoView {
    let screen = expect_context::<Screen>();
    let player = expect_context::<PlayerHandle>();
    let panels = expect_context::<Panels>();
    let open_tab = Memo::new(move |_| panels.tab.get());
    Effect::new(move |_| {
        if player.prompt.with(Option::is_some) {
            panels.show_tab(DrawerTab::Console);
        }
    });
    let in_lesson = Memo::new(move |_| player.model.read().lesson.is_some());
    let is_about_output =
        Memo::new(move |_| player.model.read().lesson.as_ref().is_some_and(|it| it.panels.output));
    let has_answer = Memo::new(move |_| player.what_if.read().has_answer());
    let height = Memo::new(move |_| {
        let beside_task = in_lesson.get() && open_tab.get() == Some(DrawerTab::Console);
        let default_height = match open_tab.get() {
            Some(DrawerTab::Console) if is_about_output.get() && screen.is_small() => {
                DEFAULT_HEIGHT
            }
            Some(DrawerTab::Program) => PROGRAM_HEIGHT,
            _ if screen.is_small() || beside_task => LOW_HEIGHT,
            Some(DrawerTab::Results) if has_answer.get() => TALL_HEIGHT,
            _ => DEFAULT_HEIGHT,
        };
        panels.height.get().unwrap_or(default_height)
    });
    let contents = move |tab| match tab {
        DrawerTab::Results => view! { <WhatIfSummary/><ResultsTab/> }.into_any(),
        DrawerTab::Sequence => {
            view! { <div class="diagram" node_ref=diagram><Diagram/></div> }.into_any()
        }
        DrawerTab::Wire => view! { <Wire/> }.into_any(),
        DrawerTab::Console => view! { <Console/> }.into_any(),
        DrawerTab::Program => view! { <ProgramTab/> }.into_any(),
        DrawerTab::Legend => view! { <Legend/> }.into_any(),
    };
    // A task that is done at the console gets that tab, even if the host does not offer it.
    let tabs = Memo::new(move |_| {
        let needs_console =
            player.model.read().lesson.as_ref().is_some_and(|view| view.panels.console);
        let is_needed =
            |tab| open_tab.get() == Some(tab) || (needs_console && tab == DrawerTab::Console);
        DrawerTab::ALL
            .iter()
            .copied()
            .filter(|&tab| panels.offers(tab) || is_needed(tab))
            .collect::<Vec<_>>()
    });
    let is_beside = Memo::new(move |_| {
        player.presenting.get() || (screen.is_wide_and_low() && !in_lesson.get())
    });
    let is_open = Memo::new(move |_| open_tab.get().is_some());
    let close = move |_| {
        if let Some(tab) = open_tab.get_untracked() {
            focus_tab(tab);
        }
        panels.tab.set(None);
    };
    view! {
        <section class="drawer" aria-label="Drawer" hidden=move || tabs.read().is_empty()>
            {move || is_open.get().then(|| view! { <Splitter height is_beside=is_beside.get()/> })}
            <div class="drawer__row">
                <div class="drawer__tabs" role="tablist" aria-label="Drawer">
                    <For each=move || tabs.get() key=|tab| tab.name() children=move |tab| view! { <Tab tab tabs/> }/>
                </div>
                <button
                    type="button"
                    class="btn ghost"
                    aria-label="Close the drawer"
                    title="Close the drawer"
                    hidden=move || !is_open.get()
                    on:click=close
                >
                    {Icon::Close.view()}
                </button>
            </div>
            {replaced(move || {
                let tab = open_tab.get()?;
                Some(view! {
                    <div
                        class="drawer__panel"
                        translate=is_verbatim(tab).then_some("no")
                        role="tabpanel"
                        tabindex="0"
                        aria-labelledby=tab_id(tab)
                        style=("--drawer-height", move || format!("{}vh", height.get()))
                    >
                        {contents(tab)}
                    </div>
                })
            })}
        </section>
    }
    .into_any()
}

/// Returns whether a tab shows code or traffic, which a browser must not translate.
const fn is_verbatim(tab: DrawerTab) -> bool {
    matches!(tab, DrawerTab::Program | DrawerTab::Sequence | DrawerTab::Wire)
}

fn tab_id(tab: DrawerTab) -> String {
    format!("tab-{}", tab.id())
}

fn focus_tab(tab: DrawerTab) {
    if let Some(button) = query::<web_sys::HtmlElement>(&format!("#{}", tab_id(tab))) {
        let _ = button.focus();
    }
}

/// A tab. A press opens it, or closes the drawer; the arrow keys lead to its neighbours.
#[component]
fn Tab(tab: DrawerTab, tabs: Memo<Vec<DrawerTab>>) -> impl IntoView {
    let screen = expect_context::<Screen>();
    let player = expect_context::<PlayerHandle>();
    let panels = expect_context::<Panels>();
    let drafts = expect_context::<Drafts>();
    let is_tab_stop =
        move || panels.tab.get().or_else(|| tabs.read().first().copied()) == Some(tab);
    let press = move |_| {
        panels.toggle_tab(tab);
        // On a phone, the keyboard would cover the output.
        if screen.is_phone() {
            return;
        }
        // The text field takes the focus, because anywhere else letters are shortcuts.
        match panels.tab.get_untracked() {
            Some(DrawerTab::Console) => player.prompt.set(Some(String::new())),
            Some(DrawerTab::Program) => drafts.wants_focus.set(true),
            _ => {}
        }
    };
    let on_key = move |event: web_sys::KeyboardEvent| {
        let tabs = tabs.get_untracked();
        let offset = match event.key().as_str() {
            "ArrowRight" => 1,
            "ArrowLeft" => tabs.len() - 1,
            _ => return,
        };
        event.prevent_default();
        let from_here = tabs.iter().cycle().skip_while(|other| **other != tab);
        if let Some(next) = from_here.copied().nth(offset) {
            focus_tab(next);
        }
    };
    view! {
        <button
            type="button"
            role="tab"
            id=tab_id(tab)
            aria-selected=move || (panels.tab.get() == Some(tab)).to_string()
            tabindex=move || if is_tab_stop() { "0" } else { "-1" }
            on:click=press
            on:keydown=on_key
        >
            {tab.name()}
        </button>
    }
}
