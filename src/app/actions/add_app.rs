//! Adding applications to the scene with a click.

use leptos::prelude::*;

use crate::client::Behaviour;
use crate::console::capitalized;
use crate::view::PlayerCommand;

use crate::app::state::handle::PlayerHandle;
use crate::app::widgets::icon::Icon;

/// Buttons that add an application each, near the selected thing and with suitable settings.
#[component]
pub(crate) fn AddApp() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    // In the order of `Behaviour::KINDS`.
    let icons =
        [Icon::Cart, Icon::Cog, Icon::Chart, Icon::Sliders, Icon::Beat, Icon::Crown, Icon::PlusOne];
    view! {
        <section class="sec" aria-labelledby="add-app-title">
            <h2 class="kick" id="add-app-title">"Add an app"</h2>
            <div class="add-app" data-testid="add-app">
                {Behaviour::KINDS
                    .into_iter()
                    .zip(icons)
                    .map(|(kind, icon)| {
                        view! {
                            <button
                                type="button"
                                class="btn"
                                aria-label=format!("Add {} {kind}", if kind == "elector" { "an" } else { "a" })
                                on:click=move |_| player.dispatch(PlayerCommand::AddApp(kind))
                            >
                                {icon.view()}
                                <span>{capitalized(kind)}</span>
                            </button>
                        }
                    })
                    .collect_view()}
            </div>
        </section>
    }
}
