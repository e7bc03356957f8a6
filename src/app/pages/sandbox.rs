//! The sandbox: a scene to try anything in, with all panels.

use leptos::prelude::*;

use super::header::Header;
use super::lesson::NodeRefs;
use crate::app::browser::dom::closest;
use crate::app::browser::theme::Theme;
use crate::app::inspector::Inspector;
use crate::app::panels::caption::Caption;
use crate::app::panels::console::Console;
use crate::app::panels::diagram::Diagram;
use crate::app::panels::playback_bar::PlaybackBar;
use crate::app::panels::scene_info::SceneInfo;
use crate::app::stage::legend::Legend;
use crate::app::stage::live_region::LiveRegion;
use crate::app::stage::play_area::PlayArea;
use crate::app::state::handle::PlayerHandle;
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
    nodes: NodeRefs,
    /// An error of the page itself.
    error: RwSignal<Option<String>>,
) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let sheet = move |open: RwSignal<bool>| {
        view! {
            <button type="button" class="btn ghost side__close" aria-label="Close" on:click=move |_| open.set(false)>
                {Icon::Close.view()}
            </button>
        }
    };
    // The inspector begins with the first stream, if nothing was selected before.
    let first = player
        .model
        .with_untracked(|model| model.stage.tapes.first().map(|tape| tape.entity.clone()));
    if !embed {
        player.select(player.selection().or(first));
    }
    // On narrow screens the inspector is a sheet, which opens with a new selection.
    let selection = Memo::new(move |_| player.model.read().selection.clone());
    Effect::new(move |before: Option<()>| {
        if selection.get().is_some() && before.is_some() && !player.presenting.get_untracked() {
            panels.right.set(true);
        }
    });
    // So does a second press on the selected thing. On a phone, the sheet comes from the side of the screen
    // that does not have the thing.
    let from_above = RwSignal::new(false);
    let pressed = move |event: web_sys::MouseEvent| {
        let thing = closest(&event, ".stage__svg [data-entity]");
        // Publishing with an application's button is no wish to see details.
        if thing.is_none() || closest(&event, "[data-press]").is_some() {
            return;
        }
        let middle = document().document_element().map_or(0, |page| page.client_height() / 2);
        from_above.set(event.client_y() > middle);
        if player.selection().is_some() && !player.presenting.get_untracked() {
            panels.right.set(true);
        }
    };
    view! {
        {(!embed).then(|| view! { <Header theme=theme panels=panels/> })}
        <main class="main">
            {embed.then(|| view! { <h1 class="unseen">{scene_title(player)}</h1> })}
            {(!embed)
                .then(|| {
                    view! {
                        <aside class="side left" class:open=move || panels.left.get() aria-label="Scene">
                            {sheet(panels.left)}
                            <SceneInfo/>
                        </aside>
                    }
                })}
            <div class="center" on:click=pressed>
                <LiveRegion/>
                <PlayArea stage=nodes.stage files=!embed error=error/>
                <Legend embed=embed/>
                <Caption/>
                <PlaybackBar/>
                {(!embed)
                    .then(|| {
                        view! {
                            <div class="diagram" class:open=move || panels.diagram.get() node_ref=nodes.diagram>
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
                            class:open=move || panels.right.get()
                            class:above=move || from_above.get()
                            aria-label="Inspector"
                        >
                            {sheet(panels.right)}
                            <Inspector/>
                        </aside>
                    }
                })}
        </main>
        {(!embed).then(|| view! { <footer class="footer"><Console input=nodes.console open=panels.console/></footer> })}
    }.into_any()
}

/// Returns the title of the scene.
fn scene_title(player: PlayerHandle) -> String {
    player.scene().map_or("A shared world", |scene| scene.title).to_owned()
}
