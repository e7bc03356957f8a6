//! The controls that have a value: fields, sliders and radio buttons. A control that shows a value of the
//! world holds a draft while the user edits it, and shows the world's value again afterwards.

use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use leptos::task::spawn_local;
use windtunnel_lesson::controls::{Control, ControlState, Steps};

use super::{Block, OwnError, error_id};

/// The pause after which presses of arrow keys on a slider count as one change, in milliseconds.
const KEY_PAUSE_MS: u32 = 450;

/// The value of a field or a slider.
#[derive(Clone, Copy)]
struct Entry {
    block: Block,
    index: usize,
    /// The name under which the block keeps the value, unless the value comes from the world.
    name: StoredValue<String>,
    state: Memo<ControlState>,
    draft: RwSignal<Option<String>>,
    /// The value that is shown.
    shown: Memo<String>,
    has_actions: bool,
}

impl Entry {
    fn new(block: Block, index: usize, control: &Control) -> Self {
        let name = StoredValue::new(control.name.clone());
        let start = control.start.clone();
        let state = block.state(index);
        let draft = RwSignal::new(None);
        let shown = Memo::new(move |_| match state.get() {
            ControlState::Value(value) => draft.get().unwrap_or(value),
            _ => block.value(&name.read_value()).unwrap_or_else(|| start.clone()),
        });
        Self { block, index, name, state, draft, shown, has_actions: !control.actions.is_empty() }
    }

    fn edit(self, value: String) {
        self.block.own_error.set(Some(OwnError::Dismissed));
        match self.state.get_untracked() {
            ControlState::Value(_) => self.draft.set(Some(value)),
            _ => self.block.set_value(self.name.get_value(), value),
        }
    }

    fn apply(self) {
        self.block.press(self.index, Some(self.shown.get_untracked()));
    }

    /// Keeps the draft until the user and the command have finished. Then the control shows the world's
    /// value, which is the old one if the command failed.
    fn drop_draft_when_done(self, is_editing: impl Fn() -> bool + 'static) {
        Effect::new(move || {
            let is_running =
                self.block.view.with(|view| view.as_ref().is_some_and(|view| view.is_running));
            if !is_running && !is_editing() && self.draft.read().is_some() {
                self.draft.set(None);
            }
        });
    }

    fn input_id(self) -> String {
        format!("control-{}", self.index)
    }
}

/// Draws a field. Enter applies it, or presses the next button.
pub(super) fn field(block: Block, index: usize, control: &Control) -> AnyView {
    let entry = Entry::new(block, index, control);
    let error = block.error(index);
    // A refused text stays in the field, to be corrected, until the value in the world changes.
    Effect::watch(move || entry.state.get(), move |_, _, _| entry.draft.set(None), false);
    let submit = move |event: web_sys::SubmitEvent| {
        event.prevent_default();
        if entry.has_actions {
            return entry.apply();
        }
        let next = block.view.with_untracked(|view| {
            let mut later = view.as_ref()?.shown().skip_while(|(other, _)| *other < index);
            later.find(|(_, it)| it.kind.is_button()).map(|(button, _)| button)
        });
        if let Some(button) = next {
            block.press(button, None);
        }
    };
    let apply = entry.has_actions.then(|| {
        let name = format!("Apply: {}", control.label);
        view! { <button type="submit" class="btn" aria-label=name>"Apply"</button> }
    });
    view! {
        <label for=entry.input_id()>{block.label(control)}</label>
        <form class="control__row" on:submit=submit>
            <input
                type="text"
                id=entry.input_id()
                autocomplete="off"
                autocapitalize="off"
                spellcheck="false"
                aria-invalid=move || error.read().is_some().to_string()
                aria-describedby=move || error.read().is_some().then(|| error_id(index))
                prop:value=entry.shown
                on:input=move |event| entry.edit(event_target_value(&event))
            />
            {apply}
        </form>
    }
    .into_any()
}

/// Draws a slider. It acts when it is released, or after a pause in the presses of keys.
pub(super) fn slider(block: Block, index: usize, control: &Control, steps: &Steps) -> AnyView {
    let entry = Entry::new(block, index, control);
    let last_step = steps.all().len() - 1;
    let steps = StoredValue::new(steps.clone());
    let label = move || steps.read_value().label(&entry.shown.read());
    // True from the first movement until the change is made.
    let is_moving = RwSignal::new(false);
    let move_count = StoredValue::new(0_u32);
    let uses_keys = StoredValue::new(false);
    entry.drop_draft_when_done(move || is_moving.get());
    let finish = move || {
        if is_moving.get_untracked() {
            if entry.has_actions {
                entry.apply();
            }
            is_moving.set(false);
        }
    };
    let on_input = move |event: web_sys::Event| {
        let position = event_target_value(&event).parse().unwrap_or(0).min(last_step);
        move_count.update_value(|move_count| *move_count += 1);
        is_moving.set(true);
        entry.edit(steps.read_value().all()[position].value.clone());
    };
    let on_change = move |_| {
        if !uses_keys.get_value() {
            return finish();
        }
        let moves_before_pause = move_count.get_value();
        spawn_local(async move {
            TimeoutFuture::new(KEY_PAUSE_MS).await;
            if move_count.try_get_value() == Some(moves_before_pause) {
                finish();
            }
        });
    };
    view! {
        <label for=entry.input_id()>{block.label(control)}</label>
        <b aria-hidden="true" translate="no">{label}</b>
        <input
            type="range"
            id=entry.input_id()
            min="0"
            max=last_step
            aria-valuetext=label
            prop:value=move || steps.read_value().nearest(&entry.shown.read())
            on:pointerdown=move |_| uses_keys.set_value(false)
            on:keydown=move |_| uses_keys.set_value(true)
            on:input=on_input
            on:change=on_change
            on:blur=move |_| finish()
        />
    }
    .into_any()
}

/// Draws the steps of a slider as radio buttons. None is checked if the world has another value.
pub(super) fn radio_buttons(
    block: Block,
    index: usize,
    control: &Control,
    steps: &Steps,
) -> AnyView {
    let entry = Entry::new(block, index, control);
    entry.drop_draft_when_done(|| false);
    let all = steps.clone();
    let chosen = Memo::new(move |_| all.position(&entry.shown.read()));
    let buttons = steps.all().iter().cloned().enumerate().map(|(position, step)| {
        let choose = move |_| {
            entry.edit(step.value.clone());
            if entry.has_actions {
                entry.apply();
            }
        };
        // The browser checks a button by itself, so a refused choice has to be taken back explicitly.
        let is_checked = move || {
            entry.draft.track();
            chosen.get() == Some(position)
        };
        view! {
            <label>
                <input type="radio" name=entry.input_id() value=position prop:checked=is_checked on:change=choose/>
                {step.label}
            </label>
        }
    });
    view! {
        <span class="control__label" id=entry.input_id()>{block.label(control)}</span>
        <div class="control__choices" role="radiogroup" aria-labelledby=entry.input_id()>{buttons.collect_view()}</div>
    }
    .into_any()
}
