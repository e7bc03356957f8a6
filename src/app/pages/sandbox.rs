//! The sandbox: a scene to try anything in, with all panels.

use leptos::prelude::*;
use wasm_bindgen::JsCast;

use super::header::Header;
use super::lesson::Nodes;
use crate::app::browser::theme::Theme;
use crate::app::erased::{Memo, effect, on_click, reactive_attr, view};
use crate::app::inspector::Inspector;
use crate::app::panels::caption::Caption;
use crate::app::panels::console::Console;
use crate::app::panels::diagram::Diagram;
use crate::app::panels::playback_bar::Transport;
use crate::app::panels::scene_info::Scene;
use crate::app::stage::legend::Legend;
use crate::app::stage::live_region::Live;
use crate::app::stage::play_area::PlayArea;
use crate::app::state::handle::Ctx;
use crate::app::state::panels::Panels;
use crate::app::widgets::icon::Icon;

/// The page of a scene.
#[component]
pub(crate) fn Sandbox(
    /// True if the page is embedded.
    embed: bool,
    /// The current theme.
    theme: RwSignal<Theme>,
    /// The open panels.
    panels: Panels,
    /// Its elements.
    nodes: Nodes,
    /// True if the console's output is open.
    console: RwSignal<bool>,
    /// An error of the page itself.
    trouble: RwSignal<Option<String>>,
) -> impl IntoView {
    let ctx = expect_context::<Ctx>();
    let sheet = move |open: RwSignal<bool>| {
        view! {
            <button type="button" class="btn ghost side__close" aria-label="Close" on:click=on_click(move |_| open.set(false))>
                {Icon::Close.view()}
            </button>
        }
    };
    // The inspector begins with the first stream, if nothing was selected before.
    let first =
        ctx.frame.with_untracked(|frame| frame.stage.tapes.first().map(|tape| tape.entity.clone()));
    if !embed {
        ctx.select(ctx.selection().or(first));
    }
    // On narrow screens the inspector is a sheet, which opens with a new selection.
    let selection = Memo::new(move |_| ctx.frame.read().selection.clone());
    effect(move |before: Option<()>| {
        if selection.get().is_some() && before.is_some() && !ctx.presenting.get_untracked() {
            panels.right.set(true);
        }
    });
    // So does a second press on the selected thing. On a phone, the sheet comes from the side of the screen
    // that does not have the thing.
    let from_above = RwSignal::new(false);
    let pressed = move |event: web_sys::MouseEvent| {
        let target = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
        // Publishing with an application's button is no wish to see details.
        let thing = target.and_then(|target| {
            let button = target.closest("[data-press]").ok()?;
            target.closest(".stage__svg [data-entity]").ok()?.filter(|_| button.is_none())
        });
        if thing.is_none() {
            return;
        }
        let middle = document().document_element().map_or(0, |page| page.client_height() / 2);
        from_above.set(event.client_y() > middle);
        if ctx.selection().is_some() && !ctx.presenting.get_untracked() {
            panels.right.set(true);
        }
    };
    view! {
        {(!embed).then(|| view! { <Header theme=theme panels=panels/> })}
        <main class="main">
            {embed.then(|| view! { <h1 class="unseen">{scene_title(ctx)}</h1> })}
            {(!embed)
                .then(|| {
                    view! {
                        <aside class="side left" class:open=reactive_attr(move || panels.left.get()) aria-label="Scene">
                            {sheet(panels.left)}
                            <Scene/>
                        </aside>
                    }
                })}
            <div class="center" on:click=pressed>
                <Live/>
                <PlayArea stage=nodes.stage files=!embed trouble=trouble/>
                <Legend embed=embed/>
                <Caption/>
                <Transport/>
                {(!embed)
                    .then(|| {
                        view! {
                            <div class="diagram" class:open=reactive_attr(move || panels.diagram.get()) node_ref=nodes.diagram>
                                <Diagram/>
                            </div>
                        }
                    })}
            </div>
            {(!embed)
                .then(|| {
                    view! {
                        <aside
                            class="side right"
                            class:open=reactive_attr(move || panels.right.get())
                            class:above=reactive_attr(move || from_above.get())
                            aria-label="Inspector"
                        >
                            {sheet(panels.right)}
                            <Inspector/>
                        </aside>
                    }
                })}
        </main>
        {(!embed).then(|| view! { <footer class="footer"><Console input=nodes.console open=console/></footer> })}
    }
}

/// Returns the title of the scene.
fn scene_title(ctx: Ctx) -> String {
    ctx.scene().map_or("A shared world", |scene| scene.title).to_owned()
}
