//! The controls of a playground or of a lesson's step. They are drawn from their data; none has code of its
//! own.

mod buttons;
mod chart;
mod inputs;
mod last_call;
mod status_table;

use std::collections::BTreeSet;
use std::sync::Arc;

use leptos::prelude::*;
use web_sys::HtmlElement;
use windtunnel_lesson::controls::{Control, ControlKind, ControlState, Controls, Values};
use windtunnel_model::controls::ControlsView;
use windtunnel_panels::lesson_panel::TermMarker;
use windtunnel_player::PlayerCommand;
use windtunnel_shapes::html;

use crate::actions::names::named_phrase;
use crate::browser::dom::query;
use crate::browser::focus::{is_focused, move_to_stage};
use crate::state::handle::PlayerHandle;
use crate::widgets::definition;
use crate::widgets::svg::fixed_markup;
use crate::widgets::translation::replaced;

pub(crate) use chart::LiveChart;
use last_call::AnswerLine;
pub(crate) use last_call::{LastCallCard, answer_line};
pub(crate) use status_table::StatusTable;

/// The state that the controls of a block share.
#[derive(Clone, Copy)]
struct Block {
    player: PlayerHandle,
    controls: StoredValue<Arc<Controls>>,
    view: Memo<Option<Arc<ControlsView>>>,
    /// The states in `view`. They change far less often, so a frame does not wake every control.
    states: Memo<Vec<ControlState>>,
    busy: Memo<BTreeSet<usize>>,
    /// The values of the sliders that are not bound to a value in the world. The player keeps and saves them.
    choices: Memo<Values>,
    /// The values of the fields that are not bound to one either.
    values: RwSignal<Values>,
    /// An error of the page itself, or none if the player's is shown.
    own_error: RwSignal<Option<OwnError>>,
    /// True once one of its controls was used.
    is_used: RwSignal<bool>,
    /// The words on the button that was clicked last.
    clicked_label: StoredValue<Option<String>>,
    /// Marks the terms of the glossary in labels; none in a figure, or if the labels are not in English.
    terms: StoredValue<Option<TermMarker>>,
    /// True in a figure, where a hidden control keeps its room.
    is_figure: bool,
}

/// Something that takes the place of the player's error.
#[derive(Clone, PartialEq)]
enum OwnError {
    /// The user has begun to correct the value.
    Dismissed,
    /// The file of the control with this index cannot be used, for this reason.
    File(usize, String),
}

impl Block {
    /// Uses the control with this index. `new_value` is its new value, if it has one.
    fn press(self, index: usize, new_value: Option<String>) {
        // The static page hands on a press together with choices, which may have hidden that control.
        let shown = self.view.with_untracked(|view| view.as_ref()?.shown_copy(index));
        let Some(index) = shown else { return };
        let mut values = self.values.get_untracked();
        values.extend(self.choices.get_untracked());
        let name = self.controls.with_value(|controls| Some(controls.all.get(index)?.name.clone()));
        values.extend(name.zip(new_value));
        self.own_error.set(None);
        self.is_used.set(true);
        self.player.dispatch(PlayerCommand::UseControl { index, values });
    }

    /// Returns what the user has chosen or entered in the control with this name.
    fn value(self, name: &str) -> Option<String> {
        let chosen = self.choices.read().get(name).cloned();
        chosen.or_else(|| self.values.read().get(name).cloned())
    }

    fn set_value(self, name: String, value: String) {
        if self.choices.with_untracked(|choices| choices.contains_key(&name)) {
            self.player.dispatch(PlayerCommand::Choose { name, value });
        } else {
            self.values.write().insert(name, value);
        }
    }

    /// Draws the label of a field or a slider, in which terms explain themselves.
    fn label(self, control: &Control) -> AnyView {
        let words = match self.terms.write_value().as_mut() {
            Some(terms) => definition::with_terms(&control.label, terms),
            None => control.label.clone().into_any(),
        };
        (words, setting(control)).into_any()
    }

    /// Returns the state of a control in the world.
    fn state(self, index: usize) -> Memo<ControlState> {
        Memo::new(move |_| self.states.read().get(index).cloned().unwrap_or(ControlState::Local))
    }

    /// Returns the error to show at a control.
    fn error(self, index: usize) -> Memo<Option<String>> {
        Memo::new(move |_| match self.own_error.get() {
            Some(OwnError::File(control, why)) if control == index => Some(why),
            Some(_) => None,
            None if !self.is_used.get() => None,
            None => {
                let refusal = self.view.with(|view| view.as_ref()?.refusal.clone())?;
                (refusal.control == Some(index)).then_some(refusal.why)
            }
        })
    }
}

/// Returns the controls that the page currently shows, with their states.
pub(crate) fn current(player: PlayerHandle) -> Memo<Option<Arc<ControlsView>>> {
    Memo::new(move |_| player.model.read().controls.clone())
}

/// Returns a part of the controls' view, or its default while there are no controls.
fn part_of<T>(view: Memo<Option<Arc<ControlsView>>>, part: fn(&ControlsView) -> T) -> Memo<T>
where
    T: Default + PartialEq + Send + Sync + 'static,
{
    Memo::new(move |_| view.with(|view| view.as_deref().map(part).unwrap_or_default()))
}

/// The controls that are in view. They keep what the user has entered until another block takes their place.
#[component]
pub(crate) fn ControlList(
    /// True if the answer to their last call follows them.
    #[prop(optional)]
    shows_answer: bool,
    /// True for only those of a figure.
    #[prop(optional)]
    is_figure: bool,
) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let view = current(player);
    let controls = Memo::new(move |_| view.with(|view| Some(Arc::clone(&view.as_ref()?.controls))));
    let lang = player.lesson_lang();
    replaced(move || {
        let controls = controls.get()?;
        let terms = TermMarker::for_language(lang.get_untracked().as_deref());
        let block = Block {
            player,
            controls: StoredValue::new(Arc::clone(&controls)),
            view,
            states: part_of(view, |view| view.states.clone()),
            busy: part_of(view, |view| view.busy.clone()),
            choices: part_of(view, |view| view.choices.clone()),
            values: RwSignal::default(),
            own_error: RwSignal::new(None),
            is_used: RwSignal::new(false),
            clicked_label: StoredValue::new(None),
            terms: StoredValue::new(if is_figure { None } else { terms }),
            is_figure,
        };
        let draw = |index: usize| control(block, index, &controls.all[index]);
        let draw_place = |place: Vec<usize>| {
            let stacked = place.into_iter().map(draw).collect_view();
            view! { <div class="figure__place">{stacked}</div> }.into_any()
        };
        let drawn: Vec<AnyView> = if is_figure {
            controls.figure_places().into_iter().map(draw_place).collect()
        } else {
            (0..controls.all.len()).map(draw).collect()
        };
        Some(view! {
            <div class="controls" role="group" aria-label="Controls" lang=lang>{drawn}</div>
            <Show when=move || shows_answer && block.is_used.get()><AnswerLine/></Show>
        })
    })
}

/// Draws a control, and its error after it.
fn control(block: Block, index: usize, control: &Control) -> AnyView {
    let error = block.error(index);
    let drawn = match &control.kind {
        ControlKind::Show(_) => return ().into_any(),
        ControlKind::Heading => return fixed_markup(html::heading(control)),
        ControlKind::Button | ControlKind::Switch(_) => buttons::button(block, index),
        ControlKind::File => buttons::file(block, index, control),
        ControlKind::Field => inputs::field(block, index, control),
        ControlKind::Slider(steps) if steps.has_quantities() => {
            inputs::slider(block, index, control, steps)
        }
        ControlKind::Slider(steps) => inputs::radio_buttons(block, index, control, steps),
    };
    let state = block.state(index);
    let control = control.clone();
    let class = move || {
        let mut class = html::control_class(&control, &state.read(), block.is_figure);
        // In a small window, a control stays in view with its error.
        if error.read().is_some() {
            class.push_str(" main");
        }
        if block.busy.read().contains(&index) {
            class.push_str(" control--busy");
        }
        class
    };
    let is_hidden = move || {
        let is_hidden = state.get() == ControlState::Hidden;
        // A hidden element loses the focus, and the keyboard would begin again at the top of the page.
        if is_hidden && is_focused(&format!("[data-control='{index}'] *")) {
            request_animation_frame(move || focus_replacement(index));
        }
        is_hidden
    };
    view! {
        <div class=class data-control=index hidden=move || is_hidden() && !block.is_figure>{drawn}</div>
        {move || error.get().map(|why| view! {
            <p class="controls__error" id=error_id(index) role="alert">{named_phrase(block.player, why)}</p>
        })}
    }
    .into_any()
}

/// Moves the focus from a hidden control to the button that has taken its place, or else to the stage.
fn focus_replacement(index: usize) {
    let in_place = format!(".figure__place:has([data-control='{index}']) > :not(.absent) button");
    match query::<HtmlElement>(&in_place) {
        Some(button) => _ = button.focus(),
        None => move_to_stage(),
    }
}

/// Draws the name that NATS has for the setting of a control, if it has one.
fn setting(control: &Control) -> Option<AnyView> {
    html::setting(control).map(fixed_markup)
}

/// Returns the ID of the element with the error of a control.
fn error_id(index: usize) -> String {
    format!("control-{index}-error")
}
