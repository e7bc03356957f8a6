//! The legend: the meaning of shapes and colours on the stage, and the traffic that is shown.

use leptos::prelude::*;
use windtunnel_player::PlayerCommand;
use windtunnel_view::Class;
use windtunnel_view::model::{Legend as LegendModel, Sign};
use windtunnel_view::shapes::{sign_path, symbol_path};

use crate::state::handle::PlayerHandle;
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
        let show = move |event: web_sys::Event| {
            player.dispatch(PlayerCommand::ShowClass(class, event_target_checked(&event)));
        };
        view! {
            <label class="check">
                <input type="checkbox" prop:checked=move || shown.read().contains(&(class, true)) on:change=show/>
                {sample(class)}
                {class.label()}
                <small>{class.meaning()}</small>
            </label>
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
                        data-testid="inner"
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
    let (name, means) = kind.words();
    view! { <p class="check">{sign(kind)}{name}<small>{means}</small></p> }
}

/// Returns the colours of messages in streams.
fn subjects(model: &LegendModel) -> impl IntoView + use<> {
    let rows = model.subjects.iter().map(|(tone, subjects)| {
        let square = view! {
            <svg class="sample" viewBox="-7 -7 14 14" width="12" height="12" aria-hidden="true">
                <path d="M-5-5h10V5H-5z" fill=tone.var()></path>
            </svg>
        };
        view! { <p class="check mono" translate="no">{square}{subjects.clone()}</p> }
    });
    view! {
        <p class="kick">"Message colours"</p>
        {rows.collect_view()}
    }
}

/// Returns a small picture of a class's shape.
fn sample(class: Class) -> impl IntoView {
    let tone = class.token().var();
    let (d, is_filled) = symbol_path(class.shape(), 4.5);
    let fill = if is_filled { tone.clone() } else { "none".to_owned() };
    view! {
        <svg class="sample" viewBox="-7 -7 14 14" width="12" height="12" aria-hidden="true">
            <path d=d fill=fill stroke=tone></path>
        </svg>
    }
}

fn sign(kind: Sign) -> impl IntoView {
    let (d, class) = sign_path(kind);
    view! {
        <svg class="sample" viewBox="-7 -7 14 14" width="12" height="12" aria-hidden="true">
            <path class=class d=d></path>
        </svg>
    }
}
