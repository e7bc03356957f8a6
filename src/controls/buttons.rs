//! The controls that are pressed: buttons, switches and file pickers.

use std::sync::Arc;

use leptos::prelude::*;
use leptos::task::spawn_local;
use web_sys::{Element, MouseEvent};
use windtunnel_lesson::controls::Control;
use windtunnel_shapes::{Shape, html};

use super::{Block, OwnError, setting};
use crate::browser::read_file::{read_file, take_chosen_file};
use crate::widgets::svg::Markup;

/// Draws a button or a switch.
pub(super) fn button(block: Block, index: usize) -> AnyView {
    let shape = move || {
        let button = block.view.with(|view| html::button(view.as_ref()?, index));
        button.unwrap_or_else(|| Shape::new("button"))
    };
    let press = move |event: MouseEvent| {
        let target: Element = event_target(&event);
        if target.local_name() == "input" {
            // The click must not toggle the checkbox: it shows the state of the world.
            event.prevent_default();
            request_animation_frame(move || block.press(index, None));
        } else if let Ok(Some(button)) = target.closest("button") {
            // The second click of a double click is not meant for a button that the first has brought.
            let label = button.text_content();
            if event.detail() <= 1 || block.clicked_label.get_value() == label {
                block.clicked_label.set_value(label);
                block.press(index, None);
            }
        }
    };
    view! { <Markup shape on:click=press/> }.into_any()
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
