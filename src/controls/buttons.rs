//! The controls that are pressed: buttons, switches and file pickers.

use std::sync::Arc;

use leptos::prelude::*;
use leptos::task::spawn_local;
use windtunnel_lesson::controls::{Control, ControlState, Switch};

use super::{Block, OwnError, setting};
use crate::browser::read_file::{read_file, take_chosen_file};
use crate::widgets::translation::phrase;

pub(super) fn button(block: Block, index: usize, control: &Control) -> AnyView {
    let is_first = move || block.first_button.get() == Some(index);
    view! {
        <button type="button" class="btn" class:pri=is_first on:click=move |_| block.press(index, None)>
            {control.label.clone()}{setting(control)}
        </button>
    }
    .into_any()
}

/// Draws a switch: as a button that says what it will do if it has two labels, else as a checkbox.
pub(super) fn switch(block: Block, index: usize, control: &Control, switch: &Switch) -> AnyView {
    let state = block.state(index);
    let is_on = move || state.get() == ControlState::Switch(true);
    let label = control.label.clone();
    let Some(label_when_on) = switch.label_when_on.clone() else {
        // The click must not toggle the checkbox: it shows the state of the world.
        let press = move |event: web_sys::MouseEvent| {
            event.prevent_default();
            request_animation_frame(move || block.press(index, None));
        };
        return view! {
            <label class="check">
                <input type="checkbox" role="switch" prop:checked=is_on on:click=press/>
                {label}{setting(control)}
            </label>
        }
        .into_any();
    };
    let is_first = move || block.first_button.get() == Some(index);
    let label_for = move |is_on| if is_on { label_when_on.clone() } else { label.clone() };
    let other_label = label_for.clone();
    view! {
        <button
            type="button"
            class="btn"
            class:pri=is_first
            class:on=is_on
            data-other-label=move || other_label(!is_on())
            on:click=move |_| block.press(index, None)
        >
            {move || phrase(label_for(is_on()))}
            {setting(control)}
        </button>
    }
    .into_any()
}

/// Draws a file picker. The file's name becomes its value, and that of the field with the same name.
pub(super) fn file(block: Block, index: usize, control: &Control) -> AnyView {
    let name = StoredValue::new(control.name.clone());
    // The share of the file that is read, in percent.
    let progress = RwSignal::new(None::<u64>);
    let choose = move |event: web_sys::Event| {
        let Some(chosen) = take_chosen_file(&event) else { return };
        let size = (chosen.size() as u64).max(1);
        spawn_local(async move {
            // `try_set` gives the value back if the control has been removed. Reading then stops.
            let report = |done: u64| progress.try_set(Some(100 * done / size)).is_none();
            let read = read_file(&chosen, report).await;
            if progress.try_set(None).is_some() {
                return;
            }
            match read {
                Some(Ok(file)) => {
                    block.values.write().insert(name.get_value(), file.name.clone());
                    block.player.add_file(Arc::new(file));
                    block.press(index, None);
                }
                Some(Err(why)) => block.own_error.set(Some(OwnError::File(index, why))),
                None => {}
            }
        });
    };
    view! {
        <label class="btn">
            {control.label.clone()}{setting(control)}
            {move || progress.get().map(|percent| view! {
                <span translate="no">{format!(" {percent} %")}</span>
            })}
            <input type="file" class="unseen" on:change=choose/>
        </label>
    }
    .into_any()
}
