//! Controls with two states: checkboxes, and buttons that unfold something.

use leptos::prelude::*;

/// Draws a checkbox for a signal, with its label.
pub(crate) fn checkbox(value: RwSignal<bool>, label: &'static str) -> AnyView {
    let on_change = move |is_checked| value.set(is_checked);
    view! { <Checkbox checked=value on_change>{label}</Checkbox> }.into_any()
}

/// A checkbox for a state that is kept elsewhere. Its children are its label.
#[component]
pub(crate) fn Checkbox(
    #[prop(into)] checked: Signal<bool>,
    on_change: impl Fn(bool) + 'static,
    children: Children,
) -> impl IntoView {
    let change = move |event| on_change(event_target_checked(&event));
    view! {
        <label class="check">
            <input type="checkbox" prop:checked=move || checked.get() on:change=change/>
            {children()}
        </label>
    }
}

/// A button that shows or hides something.
#[component]
pub(crate) fn Disclosure(
    open: RwSignal<bool>,
    #[prop(default = "btn")] class: &'static str,
    children: Children,
) -> impl IntoView {
    let toggle = move |_| open.update(|open| *open = !*open);
    view! {
        <button type="button" class=class aria-expanded=move || open.get().to_string() on:click=toggle>
            {children()}
        </button>
    }
}
