//! The legend: the meaning of shapes and colours on the stage, and the traffic that is shown.

use leptos::prelude::*;

use crate::view::model::{Entry, Legend as LegendModel, Sign};
use crate::view::{Class, PlayerCommand};

use crate::app::actions::faults::FaultList;
use crate::app::state::handle::PlayerHandle;
use crate::app::widgets::icon::Icon;
use crate::app::widgets::popover::Popover;
use crate::view::shapes::{sign_path, symbol_path};

/// The button that opens the legend and the traffic filter.
#[component]
pub(crate) fn LegendButton() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let classes = Memo::new(move |_| player.model.read().classes.clone());
    let words: Memo<LegendModel> = Memo::new(move |_| player.model.read().stage.legend.clone());
    let button = view! {
        <span class="legend__word">"Legend"</span>
        {move || {
            let classes = classes.get();
            let line = words.with(|words| words.line(|class| classes.contains(&(class, true))));
            line.into_iter()
                .map(|entry| {
                    let (picture, name) = match entry {
                        Entry::Traffic(class) => (sample(class).into_any(), class.label()),
                        Entry::Sign(of) => (sign(of).into_any(), of.words().0),
                    };
                    view! { <span class="legend__item">{picture}{name}</span> }
                })
                .collect_view()
        }}
    };
    view! {
        <Popover class="legend" button=button.into_any()>
            <fieldset class="legend__part">
                <legend class="kick">"Traffic that is shown"</legend>
                {move || {
                    classes
                        .get()
                        .into_iter()
                        .map(|(class, shown)| {
                            view! {
                                <label class="check">
                                    <input
                                        type="checkbox"
                                        prop:checked=shown
                                        on:change=move |event| {
                                            let show = event_target_checked(&event);
                                            player.dispatch(PlayerCommand::ShowClass(class, show));
                                        }
                                    />
                                    {sample(class)}
                                    {class.label()}
                                    <small>{class.meaning()}</small>
                                </label>
                            }
                        })
                        .collect_view()
                }}
            </fieldset>
            <div class="legend__part">
                <p class="kick">"Signs"</p>
                {move || {
                    words.with(|words| words.signs.iter().map(|of| sign_row(*of)).collect_view())
                }}
                {move || {
                    words.with(|words| (!words.subjects.is_empty()).then(|| subjects(words)))
                }}
            </div>
        </Popover>
    }
}

/// The row under the stage; it opens to show everything.
#[component]
pub(crate) fn Legend(
    /// True if it has a link that opens the page outside the frame.
    embed: bool,
) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    view! {
        <div class="legend-row">
            <LegendButton/>
            {inner_traffic_switch(player)}
            <FaultList/>
            {embed.then(|| sandbox_link(player))}
        </div>
    }
}

/// Returns a sign with its name and its meaning.
fn sign_row(of: Sign) -> impl IntoView {
    let (name, means) = of.words();
    let class = if of == Sign::ClusterLeader { "check legend__star" } else { "check" };
    view! { <p class=class>{sign(of)}{name}<small>{means}</small></p> }
}

/// Returns the colours of messages in streams.
fn subjects(words: &LegendModel) -> impl IntoView + use<> {
    let rows = words.subjects.iter().map(|(tone, subjects)| {
        let square = view! {
            <svg class="sample" viewBox="-7 -7 14 14" width="12" height="12" aria-hidden="true">
                <path d="M-5-5h10V5H-5z" fill=tone.var()></path>
            </svg>
        };
        view! { <p class="check mono">{square}{subjects.clone()}</p> }
    });
    view! {
        <p class="kick">"Messages in streams, by subject"</p>
        {rows.collect_view()}
    }
}

/// Returns the switch for Raft traffic and heartbeats; it is between on and off if a part of them is shown.
fn inner_traffic_switch(player: PlayerHandle) -> impl IntoView {
    let shown = Memo::new(move |_| player.model.read().inner);
    let pressed = move || match shown.get() {
        None => "mixed",
        Some(true) => "true",
        Some(false) => "false",
    };
    view! {
        <button
            type="button"
            class="legend__inner"
            aria-pressed=pressed
            title="Show or hide Raft and heartbeats (H)"
            data-testid="inner"
            on:click=move |_| player.dispatch(PlayerCommand::ToggleInner)
        >
            <i class="legend__lamp" aria-hidden="true"></i>
            <span>"Raft"<span class="legend__more">" and heartbeats"</span></span>
        </button>
    }
}

/// Returns the link from a frame to the current moment on a page of its own. Its address is computed when it
/// is about to be used.
pub(crate) fn sandbox_link(player: PlayerHandle) -> impl IntoView {
    let address = RwSignal::new("./".to_owned());
    let look = move || address.set(crate::app::actions::share::address("", &player.share_link()));
    view! {
        <a
            class="legend__out"
            href=address
            target="_blank"
            rel="noopener"
            on:pointerenter=move |_| look()
            on:focus=move |_| look()
            on:click=move |_| look()
        >
            <span class="legend__words">"Open in the sandbox"</span>
            {Icon::Share.view()}
        </a>
    }
}

/// Returns a small picture of a class's shape.
fn sample(class: Class) -> impl IntoView {
    let tone = class.token().var();
    let (d, fill) = symbol_path(class.shape(), 4.5);
    let fill = if fill { tone.clone() } else { "none".to_owned() };
    view! {
        <svg class="sample" viewBox="-7 -7 14 14" width="12" height="12" aria-hidden="true">
            <path d=d fill=fill stroke=tone></path>
        </svg>
    }
}

fn sign(of: Sign) -> impl IntoView {
    let (d, class) = sign_path(of);
    view! {
        <svg class="sample" viewBox="-7 -7 14 14" width="12" height="12" aria-hidden="true">
            <path class=class d=d></path>
        </svg>
    }
}
