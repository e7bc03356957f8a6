//! The panels that appear beside text and stage only while they are needed: console, sequence diagram,
//! protocol lines, the inspector of the selected thing, and with the details the legend and all faults.

use leptos::prelude::*;
use wasm_bindgen::JsCast;

use super::{Nodes, Opened, Shown, close};
use crate::app::actions::faults::FaultList;
use crate::app::erased::{Memo, effect, on_click, reactive_attr, reactive_view, view};
use crate::app::inspector::Inspector;
use crate::app::panels::console::Console;
use crate::app::panels::diagram::Diagram;
use crate::app::panels::wire::Wire;
use crate::app::stage::legend::Legend;
use crate::app::state::handle::Ctx;
use crate::app::state::viewport::is_narrow;
use crate::app::widgets::icon::Icon;

/// A button that closes a panel.
#[component]
pub(super) fn Close(
    /// Closes the panel.
    close: Box<dyn Fn()>,
) -> impl IntoView {
    view! {
        <button type="button" class="btn ghost panel__close" aria-label="Close" title="Close" on:click=on_click(move |_| close())>
            {Icon::Close.view()}
        </button>
    }
}

/// The list of faults in the corner of the stage, while there are any or its key has opened it.
#[component]
pub(super) fn Corner() -> impl IntoView {
    let opened = expect_context::<Opened>();
    view! {
        <div class="corner">
            {reactive_view(move || {
                // With the details, they are in the row below.
                (!opened.details.get()).then(|| view! { <FaultList/> })
            })}
        </div>
    }
}

/// The panels below the stage.
#[component]
pub(super) fn Drawers(
    /// The lesson.
    lesson: Shown,
    /// The elements of diagram and console.
    nodes: Nodes,
) -> impl IntoView {
    let ctx = expect_context::<Ctx>();
    let opened = expect_context::<Opened>();
    let needed = Memo::new(move |_| {
        lesson.with(|view| view.as_ref().is_some_and(|view| view.panels.console))
    });
    // On a small screen, the console covers the others.
    let flip = move |open: RwSignal<bool>| {
        open.update(|open| *open = !*open);
        if open.get_untracked() && is_narrow() {
            opened.console.set(false);
        }
    };
    // The prompt opens the console and takes the focus: elsewhere, letters are shortcuts.
    let type_or_close = move |open: RwSignal<bool>| match open.get_untracked() {
        true => open.set(false),
        false => ctx.prompt.set(Some(String::new())),
    };
    let toggle = |name: &'static str, open: RwSignal<bool>, press: Box<dyn Fn(RwSignal<bool>)>| {
        view! {
            <button
                type="button"
                class="btn ghost"
                aria-pressed=reactive_attr(move || open.get().to_string())
                on:click=on_click(move |_| press(open))
            >
                {name}
            </button>
        }
    };
    view! {
        <div class="drawers">
            {reactive_view(move || {
                opened
                    .details
                    .get()
                    .then(|| {
                        view! {
                            <div class="drawers__row">
                                <Legend embed=false/>
                                {toggle("Console", opened.console, Box::new(type_or_close))}
                                {toggle("Diagram", opened.diagram, Box::new(flip))}
                                {toggle("Wire", opened.wire, Box::new(flip))}
                            </div>
                        }
                    })
            })}
            <div class="diagram drawer" hidden=reactive_attr(move || !opened.diagram.get()) node_ref=nodes.diagram>
                {close(move || opened.diagram.set(false))}
                <Diagram/>
            </div>
            <div class="drawer drawer--wire" hidden=reactive_attr(move || !opened.wire.get())>
                {close(move || opened.wire.set(false))}
                {reactive_view(move || opened.wire.get().then(|| view! { <Wire/> }))}
            </div>
            <div class="drawer" hidden=reactive_attr(move || !needed.get() && !opened.console.get())>
                <Console input=nodes.console open=opened.console/>
            </div>
        </div>
    }
}

/// The inspector, while something is selected.
#[component]
pub(super) fn Inspected() -> impl IntoView {
    let ctx = expect_context::<Ctx>();
    let any = Memo::new(move |_| ctx.frame.read().inspection.is_some());
    // The effect of an action should be visible: if the inspector covers the text, it closes.
    let on_click = move |event: web_sys::MouseEvent| {
        let target = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
        let acted = target
            .and_then(|target| target.closest(".insp__actions, .insp__faults").ok().flatten());
        if is_narrow() && acted.is_some() {
            ctx.select(None);
        }
    };
    let playing =
        Memo::new(move |_| ctx.frame.read().film.as_ref().is_some_and(|film| film.playing));
    effect(move |_| {
        if playing.get() && is_narrow() && ctx.selection().is_some() {
            ctx.select(None);
        }
    });
    reactive_view(move || {
        any.get().then(|| {
            view! {
                <aside class="side inspected" aria-label="Inspector" on:click=on_click>
                    {close(move || ctx.select(None))}
                    <Inspector/>
                </aside>
            }
        })
    })
}
