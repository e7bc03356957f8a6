//! The panels that appear beside text and stage only while they are needed: console, sequence diagram,
//! protocol lines, the inspector of the selected thing, and with the details the legend and all faults.

use leptos::prelude::*;

use super::{CurrentLesson, LessonPanels, NodeRefs};
use crate::app::actions::faults::FaultList;
use crate::app::browser::dom::closest;
use crate::app::browser::screen::Screen;
use crate::app::inspector::Inspector;
use crate::app::panels::console::Console;
use crate::app::panels::diagram::Diagram;
use crate::app::panels::wire::Wire;
use crate::app::stage::legend::Legend;
use crate::app::state::handle::PlayerHandle;
use crate::app::widgets::icon::Icon;

/// Returns a button that closes a panel.
fn close_button(close: impl Fn() + 'static) -> impl IntoView {
    view! {
        <button type="button" class="btn ghost panel__close" aria-label="Close" title="Close" on:click=move |_| close()>
            {Icon::Close.view()}
        </button>
    }
}

/// The list of faults in the corner of the stage, while there are any or its key has opened it.
#[component]
pub(super) fn FaultCorner() -> impl IntoView {
    let opened = expect_context::<LessonPanels>();
    view! {
        <div class="corner">
            {move || {
                // With the details, they are in the row below.
                (!opened.details.get()).then(|| view! { <FaultList/> })
            }}
        </div>
    }
}

/// The panels below the stage.
#[component]
pub(super) fn Drawers(
    /// The lesson.
    lesson: CurrentLesson,
    /// The elements of diagram and console.
    nodes: NodeRefs,
) -> impl IntoView {
    let screen = expect_context::<Screen>();
    let player = expect_context::<PlayerHandle>();
    let opened = expect_context::<LessonPanels>();
    let needed = Memo::new(move |_| {
        lesson.with(|view| view.as_ref().is_some_and(|view| view.panels.console))
    });
    // On a small screen, the console covers the others.
    let flip = move |open: RwSignal<bool>| {
        open.update(|open| *open = !*open);
        if open.get_untracked() && screen.is_narrow() {
            opened.console.set(false);
        }
    };
    // The prompt opens the console and takes the focus: elsewhere, letters are shortcuts.
    let type_or_close = move |open: RwSignal<bool>| match open.get_untracked() {
        true => open.set(false),
        false => player.prompt.set(Some(String::new())),
    };
    view! {
        <div class="drawers">
            {move || {
                opened
                    .details
                    .get()
                    .then(|| {
                        view! {
                            <div class="drawers__row">
                                <Legend embed=false/>
                                {toggle("Console", opened.console, type_or_close)}
                                {toggle("Diagram", opened.diagram, flip)}
                                {toggle("Wire", opened.wire, flip)}
                            </div>
                        }
                    })
            }}
            <div class="diagram drawer" hidden=move || !opened.diagram.get() node_ref=nodes.diagram>
                {close_button(move || opened.diagram.set(false))}
                <Diagram/>
            </div>
            <div class="drawer drawer--wire" hidden=move || !opened.wire.get()>
                {close_button(move || opened.wire.set(false))}
                {move || opened.wire.get().then(|| view! { <Wire/> })}
            </div>
            <div class="drawer" hidden=move || !needed.get() && !opened.console.get()>
                <Console input=nodes.console open=opened.console/>
            </div>
        </div>
    }
    .into_any()
}

/// Returns a button that opens and closes a drawer.
fn toggle(
    name: &'static str,
    open: RwSignal<bool>,
    press: impl Fn(RwSignal<bool>) + 'static,
) -> impl IntoView {
    view! {
        <button type="button" class="btn ghost" aria-pressed=move || open.get().to_string() on:click=move |_| press(open)>
            {name}
        </button>
    }
}

/// The inspector, while something is selected.
#[component]
pub(super) fn InspectorPanel() -> impl IntoView {
    let screen = expect_context::<Screen>();
    let player = expect_context::<PlayerHandle>();
    let any = Memo::new(move |_| player.model.read().inspection.is_some());
    // The effect of an action should be visible: if the inspector covers the text, it closes.
    let on_click = move |event: web_sys::MouseEvent| {
        if screen.is_narrow() && closest(&event, ".insp__actions, .insp__faults").is_some() {
            player.select(None);
        }
    };
    let playing = Memo::new(move |_| {
        player.model.read().highlights.as_ref().is_some_and(|film| film.playing)
    });
    Effect::new(move |_| {
        if playing.get() && screen.is_narrow() && player.selection().is_some() {
            player.select(None);
        }
    });
    move || {
        any.get().then(|| {
            view! {
                <aside class="side inspected" aria-label="Inspector" on:click=on_click>
                    {close_button(move || player.select(None))}
                    <Inspector/>
                </aside>
            }
        })
    }
}
