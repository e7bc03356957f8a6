//! The menu of a thing on the stage, with its actions.

use leptos::ev;
use leptos::html::Div;
use leptos::prelude::*;
use leptos_use_event_listener::use_event_listener;
use wasm_bindgen::JsCast;

use windtunnel_view::base::format::rounded;
use windtunnel_view::model::{Action, Point};

use super::fault_levels::fault_levels;
use super::names::named_phrase;
use crate::state::handle::PlayerHandle;
use crate::state::overlays::Overlays;
use crate::widgets::icon::{Icon, IconView};

/// The index by which [`focus_item`] means the last item.
const LAST_ITEM: i32 = -1;

/// The menu, if it is open.
#[component]
pub(crate) fn ContextMenu() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let overlays = expect_context::<Overlays>();
    let node = NodeRef::<Div>::new();
    // The items do not change while the menu is open, so none moves under the finger.
    let open = Memo::new(move |_| overlays.menu.get());
    Effect::new(move |_| {
        if let (Some(menu), Some(_)) = (node.get(), open.get()) {
            focus_item(&menu, 0);
        }
    });
    let _ = use_event_listener(window(), ev::pointerdown, move |event| {
        let target = event.target().and_then(|target| target.dyn_into::<web_sys::Node>().ok());
        if node.get_untracked().is_some_and(|menu| !menu.contains(target.as_ref())) {
            overlays.menu.set(None);
        }
    });
    move || {
        let Point { x, y } = open.get()?;
        let (title, actions, more_faults) = player.model.with_untracked(|model| {
            let inspection = model.inspection.as_ref();
            let actions = inspection.map_or_else(Vec::new, |it| it.actions.clone());
            let title = inspection.map_or_else(String::new, |it| it.title.clone());
            (title, actions, model.faults.more.clone())
        });
        let name = format!("Actions for {title}");
        let selected = player.selection();
        let commands = selected.iter().flat_map(|it| player.menu_actions(it)).collect::<Vec<_>>();
        let commands = commands.into_iter().map(move |(label, action)| {
            let selected = selected.clone();
            let start = move |_| {
                if let Some(selected) = &selected {
                    overlays.start_action(player, action, selected);
                }
            };
            view! {
                <button type="button" role="menuitem" tabindex="-1" class="menu__item" on:click=start>
                    {Icon::for_offer(action.line).view()}
                    {named_phrase(player, label)}
                </button>
            }
        });
        let commands: Vec<_> = commands.collect();
        let has_items = !(actions.is_empty() && commands.is_empty() && more_faults.is_empty());
        let items = move |actions: Vec<Action>| {
            actions.into_iter().map(|action| menu_item(player, overlays, action)).collect_view()
        };
        has_items.then(|| {
            view! {
                <div
                    class="menu"
                    role="menu"
                    aria-label=name
                    node_ref=node
                    style:left=format!("clamp(8px, {}px, calc(100vw - 282px))", rounded(x, 0))
                    style:top=format!("clamp(8px, {}px, calc(var(--stage-bottom) - 492px))", rounded(y, 0))
                    on:keydown=move |event| on_key(&event, overlays, node)
                >
                    <p class="kick" aria-hidden="true" translate="no">{title}</p>
                    {items(actions)}
                    {commands}
                    {items(more_faults)}
                    {fault_levels(player, true, Callback::new(move |it| overlays.apply_input(player, it)))}
                </div>
            }
        })
    }
}

fn menu_item(player: PlayerHandle, overlays: Overlays, action: Action) -> impl IntoView {
    let Action { label, fault, kind, input } = action;
    view! {
        <button
            type="button"
            role="menuitem"
            tabindex="-1"
            class="menu__item"
            class:danger=fault
            on:click=move |_| overlays.apply_input(player, input.clone())
        >
            {Icon::for_action(kind).view()}
            {named_phrase(player, label)}
        </button>
    }
}

fn on_key(event: &web_sys::KeyboardEvent, overlays: Overlays, node: NodeRef<Div>) {
    let Some(menu) = node.get_untracked() else { return };
    match event.key().as_str() {
        "ArrowDown" | "ArrowRight" => move_focus(&menu, 1),
        "ArrowUp" | "ArrowLeft" => move_focus(&menu, -1),
        "Home" => focus_item(&menu, 0),
        "End" => focus_item(&menu, LAST_ITEM),
        "Escape" | "Tab" => {
            overlays.close_menu();
        }
        "Enter" | " " => return event.stop_propagation(),
        _ => return,
    }
    event.prevent_default();
    event.stop_propagation();
}

/// Moves the focus by this number of items, and wraps around at the ends.
fn move_focus(menu: &web_sys::Element, offset: i32) {
    let Ok(items) = menu.query_selector_all("[role^=menuitem]") else { return };
    let focused = document().active_element();
    let index = (0..items.length()).find(|n| {
        let item = items.item(*n).and_then(|item| item.dyn_into::<web_sys::Element>().ok());
        item == focused
    });
    let count = i32::try_from(items.length()).unwrap_or(0).max(1);
    let index = index.and_then(|index| i32::try_from(index).ok()).unwrap_or(0);
    focus_item(menu, (index + offset).rem_euclid(count));
}

/// Puts the focus on the item with this index, or on the last one for [`LAST_ITEM`].
fn focus_item(menu: &web_sys::Element, index: i32) {
    let Ok(items) = menu.query_selector_all("[role^=menuitem]") else { return };
    let index = u32::try_from(index).unwrap_or(items.length().saturating_sub(1));
    if let Some(item) = items.item(index).and_then(|n| n.dyn_into::<web_sys::HtmlElement>().ok()) {
        let _ = item.focus();
    }
}
