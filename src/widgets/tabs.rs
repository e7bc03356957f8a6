//! A row of tabs of which exactly one is selected.

use leptos::prelude::*;

use crate::browser::dom::focus_first;

/// Returns the id of a tab, with which its panel is labelled.
pub(crate) fn tab_id(name: &str) -> String {
    format!("tab-of-{}", name.to_lowercase())
}

/// The tabs. The arrow keys lead to their neighbours.
#[component]
pub(crate) fn Tabs(
    /// The name of the row.
    label: &'static str,
    /// The names of the tabs, one word each.
    names: &'static [&'static str],
    /// The name of the selected one.
    selected: RwSignal<&'static str>,
) -> impl IntoView {
    let tab = move |(index, &name): (usize, &&'static str)| {
        let on_key = move |event: web_sys::KeyboardEvent| {
            let offset = match event.key().as_str() {
                "ArrowRight" => 1,
                "ArrowLeft" => names.len() - 1,
                _ => return,
            };
            event.prevent_default();
            let next = names[(index + offset) % names.len()];
            selected.set(next);
            focus_first(&format!("#{}", tab_id(next)));
        };
        view! {
            <button
                type="button"
                role="tab"
                id=tab_id(name)
                aria-selected=move || (selected.get() == name).to_string()
                tabindex=move || if selected.get() == name { "0" } else { "-1" }
                on:click=move |_| selected.set(name)
                on:keydown=on_key
            >
                {name}
            </button>
        }
    };
    let tabs = names.iter().enumerate().map(tab).collect_view();
    view! { <div class="tab-row" role="tablist" aria-label=label>{tabs}</div> }
}
