//! A playground as a figure: its picture, one caption, a timeline and a few controls.
//! `crates/site/src/figure.rs` arranges the same parts, so that nothing moves when the engine takes over.

mod picture;
mod time_row;

use leptos::prelude::*;
use windtunnel_lesson::saved_run::link;
use windtunnel_player::PlayerCommand;
use windtunnel_shapes::html;

use super::lesson::ThirdPartyNotes;
use crate::actions::blocked::BlockedDialog;
use crate::actions::share;
use crate::browser::url_options::{UrlOptions, base_url, is_framed};
use crate::controls::{self, ControlList, LiveChart};
use crate::stage::live_region::LiveRegion;
use crate::state::handle::PlayerHandle;
use crate::state::host;
use crate::state::loader::Loader;
use crate::state::opener::progress_view;
use crate::widgets::svg::{Markup, fixed_markup};
use crate::widgets::translation::{phrase, replaced};
use picture::Picture;
use time_row::TimeRow;

const NO_PLAYGROUND: &str = "A figure needs a block of controls, and no steps. To show a lesson, remove the option \"figure\".";

/// The whole page with `?figure=1`.
#[component]
pub(super) fn FigurePage(options: UrlOptions) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let loader = Loader::new(player, &options);
    provide_context(loader);
    if is_framed() {
        host::serve(player, loader, &options);
    }
    let is_empty = move || loader.playground.read().is_none();
    // Otherwise the host has yet to send the content.
    let has_content = move || options.names_something() || loader.lesson.read().is_some();
    let unsuitable = Memo::new(move |_| {
        let has_settled = !loader.loading.get() && loader.failure.read().is_none();
        (is_empty() && has_content() && has_settled).then(|| NO_PLAYGROUND.to_owned())
    });
    if is_framed() {
        host::report_shown(move || unsuitable.get());
    }
    let error = Memo::new(move |_| {
        loader.failure.get().or_else(|| loader.error.get()).or_else(|| unsuitable.get())
    });
    // The link to a moment cannot hold an author's file as well, and without it there would be no controls.
    let address = move || match untrack(|| loader.shown_third_party()) {
        Some(file) => format!("{}{}", base_url(), link::encode(&file.text, 0)),
        // A run with a file from the user's computer is in no link, so the playground begins again.
        None => share::moment_address(player).unwrap_or_else(base_url),
    };
    view! {
        <div class="figure-page" class:loading=loader.loading class:figure-page--empty=is_empty>
            <div role="alert">
                {move || error.get().map(|why| view! { <p class="broken">{phrase(why)}</p> })}
            </div>
            <Figure reset=move || loader.restart() address/>
            <ThirdPartyNotes lists_errors=true/>
        </div>
        <BlockedDialog/>
    }
    .into_any()
}

/// The playground that is open, as a figure.
#[component]
pub(super) fn Figure(
    /// Begins the playground again.
    reset: impl Fn() + Send + 'static,
    /// Returns the address at which the full page shows it.
    address: impl Fn() -> String + Copy + Send + 'static,
) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let caption = Memo::new(move |_| player.model.read().caption.clone());
    let notice = Memo::new(move |_| player.model.read().notice.clone());
    let busy = Memo::new(move |_| player.model.read().playback.busy.clone());
    let controls = controls::current(player);
    // Encoding a run takes time, so it waits until the link is about to be used.
    let href = RwSignal::new("./".to_owned());
    // The figures of an article have buttons with the same names.
    let title = Memo::new(move |_| Some(player.model.read().playground.as_ref()?.title.clone()));
    view! {
        <div class="figure" role="group" aria-label=title>
            <Picture/>
            <LiveChart/>
            <div class="figure__caption">
                {replaced(move || match notice.get() {
                    Some(text) => view! { <p role="alert">{text}</p> }.into_any(),
                    None => fixed_markup(html::caption(&caption.read())),
                })}
                {progress_view(busy.into(), "busy", move || player.dispatch(PlayerCommand::Cancel))}
            </div>
            <TimeRow/>
            <div class="figure__bar">
                <ControlList is_figure=true/>
                <div class="figure__tools">
                    <Markup shape=move || html::reset_button(controls.read().as_deref()) on:click=move |_| reset()/>
                    <Markup
                        shape=move || html::open_link(&href.read())
                        on:pointerenter=move |_| href.set(address())
                        on:focus=move |_| href.set(address())
                        on:click=move |_| href.set(address())
                    />
                </div>
            </div>
            <LiveRegion/>
        </div>
    }
    .into_any()
}
