//! The first part of *Publish*: the files and the HTML that put a draft into the author's own page.

use leptos::prelude::*;
use leptos::task::spawn_local;
use windtunnel_lesson::playground;
use windtunnel_lesson::third_party::ReviewVerdict;
use windtunnel_player::embed::{Embed, EmbedContent};
use windtunnel_player::{LessonStart, SessionSource, figure_image, lesson_editor};
use windtunnel_scorm::SITE_FOLDER;
use windtunnel_shapes::svg::ColorScheme;

use super::drafts::DraftStore;
use crate::actions::save_svg::style_sheet;
use crate::actions::zip::FigureFilesForm;
use crate::browser::download;
use crate::browser::url_options::site_url;
use crate::state::opener::Opener;
use crate::widgets::copy_field::CopyField;
use crate::widgets::embed_preview::AS_FIGURE;
use crate::widgets::toggles::checkbox;
use crate::widgets::translation::phrase;

const INLINE: &str = "Include the file in the HTML";
const INLINE_WITHOUT_SERVER: &str = "Include the file in the HTML, so no server is needed";

/// The choices that shape the HTML. They stay while the author looks at another tab.
#[derive(Clone, Copy, Default)]
pub(super) struct PageOptions {
    /// True if the HTML contains the text, instead of naming its file.
    is_inline: RwSignal<bool>,
    /// True if a figure has a light and a dark image.
    has_images: RwSignal<bool>,
    /// True if a figure loads Windtunnel from a folder beside its page.
    has_own_copy: RwSignal<bool>,
}

/// The section *In your own page*.
#[component]
pub(super) fn OwnPage(
    store: DraftStore,
    verdict: RwSignal<Option<ReviewVerdict>>,
    options: PageOptions,
    /// The height that the preview of a figure has asked for.
    figure_height: RwSignal<u32>,
) -> impl IntoView {
    let DraftStore { text, is_figure, .. } = store;
    let PageOptions { is_inline, .. } = options;
    let is_playground = Memo::new(move |_| playground::is_playground(&text.read()));
    let has_images = move || is_figure.get() && options.has_images.get();
    let has_own_copy = move || is_figure.get() && options.has_own_copy.get();
    let stem = Memo::new(move |_| lesson_editor::file_stem(lesson_editor::title(&text.read())));
    // Site generators would convert a .md file.
    let file = Signal::derive(move || format!("{}.txt", stem.get()));
    let save_text =
        move || spawn_local(download::save(file.get(), vec![text.get().into()], |_| true));
    let has_traffic = move || {
        let lesson = verdict.with(|verdict| verdict.as_ref()?.lesson.clone().ok());
        lesson.is_some_and(|lesson| lesson_editor::has_steady_traffic(&lesson))
    };
    let html = Signal::derive(move || {
        let text = text.get();
        let embed = Embed {
            file: (!is_inline.get()).then(|| file.get()),
            is_figure: is_figure.get(),
            image_stem: has_images().then(|| stem.get()),
            starts_by_itself: is_figure.get() && !has_images() && has_traffic(),
            ..Embed::from_markdown(EmbedContent::third_party(&text), &text)
        };
        let site = if has_own_copy() { SITE_FOLDER.to_owned() } else { site_url() };
        embed.element(&site, figure_height.get())
    });
    view! {
        <section aria-labelledby="own-page">
            <h2 id="own-page">"In your own page"</h2>
            <p>
                "Copy this HTML into your page."
                <span hidden=move || is_playground.get()>
                    " A tick appears when a learner completes the lesson, and their browser remembers it."
                </span>
            </p>
            <CopyField text=html label="The HTML for your page" rows=5/>
            <p hidden=move || is_inline.get()>{download_button(file, save_text)}" and put it beside your page."</p>
            <p hidden=move || is_inline.get() && !has_own_copy()>
                "The page must come from a web server. To try it on your computer, run "
                <code translate="no">"python3 -m http.server"</code>" in its folder, and open "<code translate="no">"localhost:8000"</code>"."
            </p>
            {move || is_playground.get().then(|| checkbox(store.wants_figure, AS_FIGURE))}
            <Show when=move || is_figure.get()>
                {checkbox(options.has_images, "Show an image in print, and until the reader presses Start")}
                <Show when=has_images><Images stem verdict/></Show>
                {checkbox(options.has_own_copy, "Serve the simulator from my own site")}
                <Show when=has_own_copy><FigureFilesForm/></Show>
            </Show>
            {move || checkbox(is_inline, if has_own_copy() { INLINE } else { INLINE_WITHOUT_SERVER })}
        </section>
    }
    .into_any()
}

/// Draws a button that downloads the file with this name.
fn download_button(name: Signal<String>, save: impl Fn() + 'static) -> AnyView {
    view! {
        <button type="button" class="btn" on:click=move |_| save()>
            <span>"Download "<span translate="no">{move || name.get()}</span></span>
        </button>
    }
    .into_any()
}

/// The buttons that save the images of a figure. Browsers let one press save only one file.
#[component]
fn Images(stem: Memo<String>, verdict: RwSignal<Option<ReviewVerdict>>) -> impl IntoView {
    let error = RwSignal::new(String::new());
    let button = move |scheme: ColorScheme| {
        let name = Signal::derive(move || figure_image::file_name(&stem.read(), scheme));
        download_button(name, move || {
            let (name, verdict) = (name.get(), verdict.get());
            error.set(String::new());
            spawn_local(async move {
                match draw_image(verdict, scheme).await {
                    Ok(image) => download::save(name, vec![image.into()], |_| true).await,
                    Err(why) => _ = error.try_set(why),
                }
            });
        })
    };
    view! {
        <div class="package">
            <p>{button(ColorScheme::Light)}" "{button(ColorScheme::Dark)}</p>
            <p>"Put both beside your page. They show the figure's first moment, so save them again when that changes."</p>
            <div role="alert">{move || phrase(error.get())}</div>
        </div>
    }
    .into_any()
}

/// Returns the first moment of a figure as an SVG file. Fails with a sentence that says why.
async fn draw_image(verdict: Option<ReviewVerdict>, scheme: ColorScheme) -> Result<String, String> {
    let lesson = verdict.ok_or("The draft has not been checked yet.")?.lesson?;
    let css = style_sheet().await?;
    let opened = Opener::default().open(SessionSource::Lesson(lesson, LessonStart::Step(0))).await;
    let mut opened = opened.map_err(|why| format!("The figure cannot be opened: {why}."))?;
    Ok(figure_image::draw(&mut opened.player, &css, scheme))
}
