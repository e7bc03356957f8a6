//! The legend: the meaning of shapes and colours on the stage, and the traffic that is shown.

use leptos::prelude::*;
use windtunnel_model::{Class, Legend as LegendModel, Sign};
use windtunnel_player::PlayerCommand;
use windtunnel_shapes::{sign_path, symbol_path};

use crate::state::handle::PlayerHandle;
use crate::widgets::toggles::Checkbox;
use crate::widgets::translation::replaced;

/// The legend and the traffic filter.
#[component]
pub(crate) fn Legend() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let shown = Memo::new(move |_| player.model.read().classes.clone());
    // The checkboxes stay when one is ticked, so that it keeps the focus.
    let classes =
        Memo::new(move |_| shown.get().into_iter().map(|(class, _)| class).collect::<Vec<_>>());
    let model: Memo<LegendModel> = Memo::new(move |_| player.model.read().stage.legend.clone());
    let shows_inner_traffic = Memo::new(move |_| player.model.read().inner);
    let class_row = move |class: Class| {
        let checked = Signal::derive(move || shown.read().contains(&(class, true)));
        let on_change = move |on| player.dispatch(PlayerCommand::ShowClass(class, on));
        view! {
            <Checkbox checked on_change>
                {class_sample(class)}
                {class.label()}
                <small>{class.meaning()}</small>
            </Checkbox>
        }
    };
    view! {
        <div class="legend">
            <fieldset class="legend__part">
                <legend class="kick">"Traffic to show"</legend>
                <label class="check">
                    <input
                        type="checkbox"
                        role="switch"
                        prop:checked=move || shows_inner_traffic.get()
                        on:change=move |_| player.dispatch(PlayerCommand::ToggleInner)
                    />
                    <b>"Raft and heartbeats"</b>
                </label>
                {replaced(move || classes.get().into_iter().map(class_row).collect_view())}
            </fieldset>
            <div class="legend__part">
                <p class="kick">"Symbols"</p>
                {replaced(move || {
                    model.with(|model| model.signs.iter().map(|kind| sign_row(*kind)).collect_view())
                })}
                {move || model.with(|model| (!model.subjects.is_empty()).then(|| subjects(model)))}
            </div>
        </div>
    }
    .into_any()
}

/// Returns a sign with its name and its meaning.
fn sign_row(kind: Sign) -> impl IntoView {
    let (name, means) = kind.name_and_meaning();
    let (d, class) = sign_path(kind);
    let sign = sample(view! { <path class=class d=d></path> });
    view! { <p class="check">{sign}{name}<small>{means}</small></p> }
}

/// Returns the colours of messages in streams.
fn subjects(model: &LegendModel) -> impl IntoView + use<> {
    let rows = model.subjects.iter().map(|(tone, subjects)| {
        let square = sample(view! { <path d="M-5-5h10V5H-5z" fill=tone.var()></path> });
        view! { <p class="check mono" translate="no">{square}{subjects.clone()}</p> }
    });
    view! {
        <p class="kick">"Message colours"</p>
        {rows.collect_view()}
    }
}

/// Returns a small picture of a class's shape.
fn class_sample(class: Class) -> impl IntoView {
    let tone = class.token().var();
    let (d, is_filled) = symbol_path(class.shape(), 4.5);
    let fill = if is_filled { tone.clone() } else { "none".to_owned() };
    sample(view! { <path d=d fill=fill stroke=tone></path> })
}

fn sample(path: impl IntoView + 'static) -> impl IntoView {
    view! { <svg class="sample" viewBox="-7 -7 14 14" width="12" height="12" aria-hidden="true">{path}</svg> }
}
