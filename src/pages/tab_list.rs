//! The rows of tabs in the drawer and in the column of a playground. One panel is open at a time. The tab
//! `None` is *Controls*, which the column shows while it has no open panel.

use leptos::prelude::*;
use windtunnel_player::drawer::DrawerTab;

use crate::browser::dom::focus_first;
use crate::browser::screen::Screen;
use crate::state::drafts::Drafts;
use crate::state::handle::PlayerHandle;
use crate::state::panels::Panels;

/// Returns the tabs of the page. A task at the console gets that tab, even if the host does not offer it.
pub(super) fn offered_tabs(player: PlayerHandle, panels: Panels) -> Vec<DrawerTab> {
    let needs_console = player.model.read().lesson.as_ref().is_some_and(|view| view.panels.console);
    let is_needed =
        |tab| panels.tab.get() == Some(tab) || (needs_console && tab == DrawerTab::Console);
    DrawerTab::ALL.iter().copied().filter(|&tab| panels.offers(tab) || is_needed(tab)).collect()
}

pub(super) fn tab_id(tab: Option<DrawerTab>) -> String {
    format!("tab-{}", tab.map_or_else(|| "controls".to_owned(), DrawerTab::id))
}

pub(super) fn focus_tab(tab: Option<DrawerTab>) {
    focus_first(&format!("#{}", tab_id(tab)));
}

/// A row of tabs. A press opens a tab, or closes the drawer; the arrow keys lead to its neighbours.
#[component]
pub(super) fn TabList(
    /// Its accessible name.
    name: &'static str,
    tabs: Memo<Vec<Option<DrawerTab>>>,
    /// The one of its tabs that is open.
    open: Memo<Option<DrawerTab>>,
) -> impl IntoView {
    view! {
        <div class="drawer__tabs" role="tablist" aria-label=name>
            <For each=move || tabs.get() key=|tab| tab_id(*tab) let:tab><Tab tab tabs open/></For>
        </div>
    }
}

#[component]
fn Tab(
    tab: Option<DrawerTab>,
    tabs: Memo<Vec<Option<DrawerTab>>>,
    open: Memo<Option<DrawerTab>>,
) -> impl IntoView {
    let screen = expect_context::<Screen>();
    let player = expect_context::<PlayerHandle>();
    let panels = expect_context::<Panels>();
    let drafts = expect_context::<Drafts>();
    let is_tab_stop = move || open.get().or_else(|| *tabs.read().first()?) == tab;
    let press = move |_| {
        let is_in_drawer = !tabs.read_untracked().contains(&None);
        match tab {
            Some(tab) if is_in_drawer => panels.toggle_tab(tab),
            _ => panels.tab.set(tab),
        }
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
        if let Some(index) = tabs.iter().position(|other| *other == tab) {
            focus_tab(tabs[(index + offset) % tabs.len()]);
        }
    };
    view! {
        <button
            type="button"
            role="tab"
            id=tab_id(tab)
            aria-selected=move || (open.get() == tab).to_string()
            tabindex=move || if is_tab_stop() { "0" } else { "-1" }
            on:click=press
            on:keydown=on_key
        >
            {tab.map_or("Controls", DrawerTab::name)}
        </button>
    }
}
