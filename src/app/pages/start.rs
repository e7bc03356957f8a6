//! The start page, at an address without options: a live scene, the lessons, the scenes, and how to embed one
//! in another page.

use leptos::html::Div;
use leptos::prelude::*;

use crate::view::PlayerCommand;
use crate::world::scenes::{self, Scene};

use super::demonstrations::Demonstrations;
use super::header::{Brand, ThemeButton};
use super::help::HelpDialog;
use super::lesson_cards::{ContinueButton, LessonCards};
use crate::app::actions::context_menu::ContextMenu;
use crate::app::browser::theme::Theme;
use crate::app::playback::Caption;
use crate::app::stage::Stage;
use crate::app::state::handle::PlayerHandle;
use crate::app::state::overlays::Overlays;

use crate::app::browser::url_options::base_url;
use crate::app::widgets::icon::Icon;

/// The start page.
#[component]
pub(crate) fn Start(
    /// True if there is a last session to continue.
    can_resume: bool,
    /// The current theme.
    theme: RwSignal<Theme>,
) -> impl IntoView {
    // The live scene can be broken here, by the menu of its parts.
    provide_context(Overlays::new());
    // The browser looked for the part in the address before it was drawn.
    request_animation_frame(|| {
        let part = window().location().hash().ok().filter(|hash| !hash.is_empty());
        let part = part.and_then(|part| document().query_selector(&part).ok().flatten());
        if let Some(part) = part {
            part.scroll_into_view();
        }
    });
    let help = RwSignal::new(false);
    view! {
        <div class="start">
            <a class="skip" href="#lessons">"Skip to the lessons"</a>
            <header class="header">
                <Brand/>
                <span class="spacer"></span>
                <nav class="start__nav" aria-label="On this page">
                    <a class="btn ghost" href="#lessons">"Lessons"</a>
                    <a class="btn ghost" href="#scenes">"Scenes"</a>
                    <a class="btn ghost" href="#talks">"Demonstrations"</a>
                    <a class="btn ghost" href="#embed">"Embed"</a>
                </nav>
                <button type="button" class="btn ghost" aria-haspopup="dialog" on:click=move |_| help.set(true)>
                    "What is simplified"
                </button>
                <ThemeButton theme=theme/>
            </header>
            <main class="start__main">
                <section class="hero" aria-labelledby="hero-title">
                    <div>
                        <h1 id="hero-title">"See JetStream flow."</h1>
                        <p class="hero__what">
                            "A whole NATS JetStream cluster runs in this page. Watch every message hop by hop, step back, \
                             kill a leader, and see what is really lost."
                        </p>
                        <p class="hero__ways">
                            <ContinueButton/>
                            <a class="btn" href=scene_address(&scenes::ALL[0])>"Open the sandbox"</a>
                            {can_resume.then(|| view! { <a class="btn ghost" href="?resume">"Continue your last session"</a> })}
                        </p>
                        <p class="hero__note">
                            "Nothing to install. Nothing leaves your browser. Checked against nats-server 2.15.1."
                        </p>
                    </div>
                    <Hero/>
                </section>
                <section id="lessons" aria-labelledby="lessons-title">
                    <h2 id="lessons-title">"Lessons" <small>"a few minutes each, and something breaks in every one"</small></h2>
                    <LessonCards/>
                </section>
                <section id="scenes" aria-labelledby="scenes-title">
                    <h2 id="scenes-title">"Scenes" <small>"break things, step back, and try again"</small></h2>
                    <ul class="cards">{scenes::ALL.iter().map(scene_card).collect_view()}</ul>
                </section>
                <section id="talks" aria-labelledby="talks-title">
                    <h2 id="talks-title">"Demonstrations" <small>"for talks: press Page down, and watch"</small></h2>
                    <Demonstrations/>
                </section>
                <section id="embed" aria-labelledby="embed-title">
                    <h2 id="embed-title">"On your own page" <small>"one line, any static host, no cookies"</small></h2>
                    <pre class="start__embed" tabindex="0">{embed_code()}</pre>
                </section>
            </main>
            <HelpDialog open=help/>
        </div>
    }.into_any()
}

/// The first scene, small, with one button.
#[component]
fn Hero() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let stage = NodeRef::<Div>::new();
    crate::app::state::viewport::watch(player, stage, NodeRef::new());
    let playback = Memo::new(move |_| {
        let model = player.model.read();
        let playback = &model.playback;
        let nothing_to_come = playback.hop == 0 || playback.at_rest;
        (playback.playing, playback.at_head && nothing_to_come, playback.hop)
    });
    let publisher = move || {
        player
            .model
            .read_untracked()
            .stage
            .apps
            .iter()
            .find(|app| app.button.is_some())
            .map(|app| app.process)
    };
    let word = move || match playback.get() {
        (true, ..) => "Pause",
        (_, true, _) => "Publish an order, and watch it",
        _ => "Play",
    };
    let press = move |_| {
        let (playing, over, _) = playback.get_untracked();
        match publisher() {
            Some(process) if over && !playing => player.dispatch(PlayerCommand::Press(process)),
            _ => player.dispatch(PlayerCommand::Toggle),
        }
    };
    view! {
        <div class="hero__scene" role="group" aria-label="A live scene">
            <div class="stage" node_ref=stage>
                <Stage files=false/>
                <ContextMenu/>
            </div>
            <div class="hero__play">
                <button type="button" class="round play" aria-label=word title=word on:click=press>
                    {move || {
                        if playback.get().0 { Icon::Pause.view() } else { Icon::Play.view() }
                    }}
                </button>
                <Caption/>
                <span class="hero__hops">{move || format!("hop {}", playback.get().2)}</span>
            </div>
        </div>
    }
}

fn scene_address(scene: &Scene) -> String {
    format!("?scene={}", scene.name)
}

/// Draws a scene as a card: a hexagon for each of its servers.
fn scene_card(scene: &'static Scene) -> impl IntoView {
    let servers =
        (scene.topology)().clusters.iter().map(|cluster| cluster.servers.len()).sum::<usize>();
    // Many servers are smaller.
    let view = format!("0 0 {} 24", (26 * servers).max(132));
    view! {
        <li>
            <a class="card scene" href=scene_address(scene)>
                <svg class="card__art" viewBox=view preserveAspectRatio="xMinYMid" width="132" height="24" aria-hidden="true">
                    {(0..servers)
                        .map(|n| {
                            let x = 12 + 26 * n;
                            view! { <path d=format!("M{x} 2l9 5v10l-9 5-9-5V7z")></path> }
                        })
                        .collect_view()}
                </svg>
                <b>{scene.title}</b>
                <span>{scene.about}</span>
                <small>{if servers == 1 { "1 server".to_owned() } else { format!("{servers} servers") }}</small>
            </a>
        </li>
    }
}

/// Returns the HTML with which another page shows the first scene.
fn embed_code() -> String {
    let base = base_url();
    format!(
        "<iframe src=\"{base}?embed=1\" title=\"NATS JetStream: one order\"\n        width=\"100%\" height=\"520\" loading=\"lazy\" \
         allow=\"fullscreen; clipboard-write\"></iframe>"
    )
}
