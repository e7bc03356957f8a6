//! The inspector: everything about the selected thing.

pub(crate) mod app_settings;
pub(crate) mod entries;
mod journey;
pub(crate) mod raft_log;
pub(crate) mod sections;
pub(crate) mod side_panel;
mod status;

use std::sync::Arc;

use leptos::prelude::*;

use windtunnel_view::Entity;
use windtunnel_view::model::{Action, Badge, Inspection, Stat};

use super::actions::buttons::action_buttons;
use super::actions::diagnosis::diagnosis_view;
use super::actions::fault_levels::fault_levels;
use super::actions::files::Files;
use super::actions::link_sliders::LinkSliders;
use super::controls::answer_line;
use super::panels::code::CodeSection;
use super::state::handle::PlayerHandle;
use super::state::overlays::Overlays;
use super::widgets::icon::{Icon, IconView};
use crate::actions::names::named_phrase;
use crate::widgets::translation::phrase;
use app_settings::AppSettings;
use entries::view_switch;
use journey::Journey;
use sections::draw;
use status::{Status, StatusPlace};

#[component]
pub(crate) fn Inspector() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let inspection = Memo::new(move |_| player.model.read().inspection.clone());
    // The name of the tab, so that it stays when another thing of the same kind is selected.
    let tab = RwSignal::new(String::new());
    let tab_index = move |inspection: &Inspection| {
        let wanted = tab.get();
        inspection.tabs.iter().position(|tab| tab.name == wanted).unwrap_or(0)
    };
    // Each part is drawn anew only when it changes: a button must not vanish under the finger, nor a field
    // under the cursor, because a number somewhere else went up.
    fn memo_of<T: Clone + PartialEq + Send + Sync + 'static>(
        inspection: Memo<Option<Arc<Inspection>>>,
        select: impl Fn(&Inspection) -> T + Send + Sync + 'static,
    ) -> Memo<Option<T>> {
        Memo::new(move |_| inspection.with(|inspection| inspection.as_deref().map(&select)))
    }
    // Scrolls to the top when another entity is selected.
    let entity = memo_of(inspection, |it| it.entity.clone());
    Effect::new(move |_| {
        entity.with(|_| ());
        if let Ok(Some(side)) = document().query_selector(".inspector") {
            side.set_scroll_top(0);
        }
    });
    let is_message = Memo::new(move |_| matches!(entity.get(), Some(Entity::Message { .. })));
    let head = memo_of(inspection, |it| Head {
        title: it.title.clone(),
        place: it.place.clone(),
        kind: it.kind,
        badges: it.badges.clone(),
    });
    let switch = memo_of(inspection, |it| Some((it.entity.clone(), it.shown_as?)));
    let status_place = Memo::new(move |_| {
        if is_message.get() {
            StatusPlace::First
        } else if switch.get().flatten().is_some() {
            StatusPlace::BelowTabs
        } else {
            StatusPlace::AboveTabs
        }
    });
    let status_at =
        move |place| view! { <Show when=move || status_place.get() == place><Status/></Show> };
    let stats = memo_of(inspection, |it| it.stats.clone());
    let actions = memo_of(inspection, |it| it.actions.clone());
    let less_usual_faults = Memo::new(move |_| player.model.read().faults.more.clone());
    let has_more_faults = Memo::new(move |_| !less_usual_faults.with(Vec::is_empty));
    let tab_names =
        memo_of(inspection, |it| it.tabs.iter().map(|tab| tab.name).collect::<Vec<&'static str>>());
    let chosen = Memo::new(move |_| inspection.with(|it| it.as_deref().map_or(0, tab_index)));
    let sections = Memo::new(move |_| {
        inspection.with(|it| Some(it.as_ref()?.tabs.get(chosen.get())?.sections.clone()))
    });
    let entity_and_title = memo_of(inspection, |it| (it.entity.clone(), it.title.clone()));
    // The action buttons are drawn anew when one of their labels changes, not when a number does.
    let labelled_actions = Memo::new(move |_| {
        player.console_version.track();
        let (entity, mut shown) = entity_and_title.get()?;
        for (label, _) in player.menu_actions(&entity) {
            shown.push_str(&label);
        }
        Some((entity, shown))
    });
    let read_key = expect_context::<Overlays>().read_key;
    let answer = Memo::new(move |_| {
        if read_key.get()? != entity.get()? {
            return None;
        }
        player.model.track();
        player.last_answer()
    });
    view! {
        <div class="insp__top" translate="no">
            {move || head.get().map(header)}
            {move || switch.get().flatten().map(|(stream, shown)| view_switch(player, stream, shown))}
        </div>
        {move || stats.get().map(stat_list)}
        {diagnosis_view(player, Memo::new(move |_| player.model.read().diagnosis.clone()))}
        {status_at(StatusPlace::First)}
        <Journey/>
        {move || actions.get().map(|actions| action_group(player, actions))}
        {move || labelled_actions.get().map(|(entity, _)| action_buttons(player, &entity))}
        {move || answer.get().map(answer_line)}
        <AppSettings/>
        <LinkSliders/>
        <Show when=move || !is_message.get()><Files/></Show>
        {status_at(StatusPlace::AboveTabs)}
        {move || {
            tab_names
                .get()
                .map(|tab_names| {
                    let chosen = chosen.get();
                    tab_list(tab, tab_names, chosen)
                })
        }}
        {move || {
            sections
                .get()
                .map(|sections| {
                    view! {
                        <div class="insp__body" translate="no" role="tabpanel" tabindex="0">
                            {sections.into_iter().map(|section| draw(player, section)).collect_view()}
                        </div>
                    }
                })
        }}
        {status_at(StatusPlace::BelowTabs)}
        // For a message, the files come last, so that an object's metadata is read first.
        <Show when=move || is_message.get()><Files/></Show>
        {move || has_more_faults.get().then(|| more_faults(player, less_usual_faults))}
        <CodeSection/>
    }.into_any()
}

/// The title and the badges of the thing.
#[derive(Clone, PartialEq)]
struct Head {
    title: String,
    place: String,
    kind: &'static str,
    badges: Vec<Badge>,
}

fn header(head: Head) -> impl IntoView {
    view! {
        <div class="insp__head" data-testid="inspector">
            <h2>
                {head.title}
                <span class="insp__place">{format!(" {}", head.place)}</span>
            </h2>
            <p class="unseen">{head.kind}</p>
            <div class="badges">
                {head
                    .badges
                    .into_iter()
                    .map(|badge| view! { <span class="badge" style:color=badge.tone.var()>{badge.text}</span> })
                    .collect_view()}
            </div>
        </div>
    }
}

fn stat_list(stats: Vec<Stat>) -> impl IntoView {
    view! {
        <dl class="stats" translate="no">
            {stats
                .into_iter()
                .map(|stat| {
                    let changed = stat.was.is_some();
                    view! {
                        <div class:changed=changed>
                            <dt>{stat.name}</dt>
                            <dd>{stat.value}</dd>
                            <dd class="stats__was">{stat.was.map(|was| format!("was {was}"))}</dd>
                        </div>
                    }
                })
                .collect_view()}
        </dl>
    }
}

fn action_group(player: PlayerHandle, actions: Vec<Action>) -> impl IntoView {
    view! {
        <div class="insp__actions" role="group" aria-label="Actions">
            {buttons(player, actions)}
        </div>
    }
}

/// Returns the less usual actions.
fn more_faults(player: PlayerHandle, actions: Memo<Vec<Action>>) -> impl IntoView {
    view! {
        <details class="insp__more">
            <summary>"More faults"</summary>
            <div class="insp__faults" role="group" aria-label="More faults">
                {move || buttons(player, actions.get())}
            </div>
            {fault_levels(player, false, Callback::new(move |input| player.apply_input(input)))}
        </details>
    }
}

fn buttons(player: PlayerHandle, actions: Vec<Action>) -> impl IntoView {
    actions
        .into_iter()
        .map(|action| {
            let icon = Icon::for_action(action.kind);
            let input = action.input;
            view! {
                <button
                    type="button"
                    class="btn"
                    class:danger=action.fault
                    data-acts=""
                    on:click=move |_| player.apply_input(input.clone())
                >
                    {icon.view()}
                    {named_phrase(player, action.label)}
                </button>
            }
        })
        .collect_view()
}

fn tab_list(tab: RwSignal<String>, names: Vec<&'static str>, chosen: usize) -> impl IntoView {
    view! {
        <div class="tabs" role="tablist" aria-label="Inspector">
            {names
                .into_iter()
                .enumerate()
                .map(|(n, name)| {
                    let is_selected = n == chosen;
                    view! {
                        <button
                            type="button"
                            role="tab"
                            class:on=is_selected
                            aria-selected=is_selected.to_string()
                            tabindex=if is_selected { "0" } else { "-1" }
                            on:click=move |_| tab.set(name.to_owned())
                            on:keydown=move |event| move_tab(&event)
                        >
                            {phrase(name)}
                        </button>
                    }
                })
                .collect_view()}
        </div>
    }
}

/// Moves between tabs with the arrow keys.
fn move_tab(event: &web_sys::KeyboardEvent) {
    use wasm_bindgen::JsCast;
    let Some(tab) = event.target().and_then(|t| t.dyn_into::<web_sys::HtmlElement>().ok()) else {
        return;
    };
    let next = match event.key().as_str() {
        "ArrowRight" => tab.next_element_sibling(),
        "ArrowLeft" => tab.previous_element_sibling(),
        _ => return,
    };
    event.prevent_default();
    event.stop_propagation();
    if let Some(next) = next.and_then(|next| next.dyn_into::<web_sys::HtmlElement>().ok()) {
        next.click();
        let _ = next.focus();
    }
}
