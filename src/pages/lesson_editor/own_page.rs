//! The first parts of *Publish*: the text and the files that put a draft into the author's own page.

use std::collections::BTreeMap;

use leptos::prelude::*;
use leptos::task::spawn_local;
use windtunnel_authoring::embed::{self, Embed, EmbedContent};
use windtunnel_authoring::own_figure::OwnFigure;
use windtunnel_authoring::{figure_image, lesson_editor};
use windtunnel_lesson::third_party::ReviewVerdict;
use windtunnel_lesson::{page, playground};
use windtunnel_player::{LessonStart, SessionSource};
use windtunnel_scorm::{FileContent, SITE_FOLDER};
use windtunnel_shapes::svg::ColorScheme;

use super::drafts::DraftStore;
use crate::actions::save_svg::style_sheet;
use crate::actions::zip::{FigureFilesForm, Zip, download_button};
use crate::browser::download;
use crate::browser::url_options::site_url;
use crate::state::opener::Opener;
use crate::widgets::copy_field::CopyField;
use crate::widgets::toggles::checkbox;

/// The choices that shape the HTML. They stay while the author looks at another tab.
#[derive(Clone, Copy, Default)]
pub(super) struct PageOptions {
    /// True if the HTML of a lesson contains its text, instead of naming its file.
    is_inline: RwSignal<bool>,
    /// True if a figure is a file with a light and a dark image, instead of a block.
    has_images: RwSignal<bool>,
    /// True if a figure loads Windtunnel from a folder beside its page.
    has_own_copy: RwSignal<bool>,
}

/// The sections *In your own page* and *As an iframe*.
#[component]
pub(super) fn OwnPage(
    store: DraftStore,
    verdict: RwSignal<Option<ReviewVerdict>>,
    options: PageOptions,
    /// The height that the preview of a figure has asked for.
    figure_height: RwSignal<u32>,
) -> impl IntoView {
    let is_playground = Memo::new(move |_| playground::is_playground(&store.text.read()));
    let form = move || {
        if store.is_figure.get() {
            figure_form(store.text, verdict, options, figure_height)
        } else {
            lesson_form(store.text, is_playground, options)
        }
    };
    let iframe = Signal::derive(move || {
        let text = store.text.get();
        let is_figure = store.is_figure.get();
        let embed = Embed {
            is_figure,
            starts_by_itself: is_figure && has_steady_traffic(verdict),
            ..Embed::from_markdown(EmbedContent::third_party(&text), &text)
        };
        embed.iframe(&site_url(), figure_height.get())
    });
    view! {
        <section aria-labelledby="own-page">
            <h2 id="own-page">"In your own page"</h2>
            {form}
            {move || is_playground.get().then(|| store.figure_checkbox())}
        </section>
        <section aria-labelledby="as-iframe">
            <h2 id="as-iframe">"As an iframe"</h2>
            <p>
                "For an editor that removes scripts or unknown elements, such as Moodle's. Paste this into "
                "its HTML view. It contains the whole file, so copy it again after a change."
            </p>
            <CopyField text=iframe label="The iframe" rows=3/>
        </section>
    }
    .into_any()
}

/// Returns whether the draft has been checked, and has a publisher that runs without a press.
fn has_steady_traffic(verdict: RwSignal<Option<ReviewVerdict>>) -> bool {
    let lesson = verdict.with(|verdict| verdict.as_ref()?.lesson.clone().ok());
    lesson.is_some_and(|it| lesson_editor::has_steady_traffic(&it))
}

/// Draws the HTML and the file of a lesson, or of a whole playground.
fn lesson_form(text: Memo<String>, is_playground: Memo<bool>, options: PageOptions) -> AnyView {
    let PageOptions { is_inline, .. } = options;
    let file = move || text_file_name(&text.read());
    let save = move |_| spawn_local(download::save(file(), vec![text.get().into()], |_| true));
    let html = Signal::derive(move || {
        let text = text.get();
        let embed = Embed::from_markdown(EmbedContent::third_party(&text), &text);
        Embed { file: (!is_inline.get()).then(file), ..embed }.element(&site_url(), 0)
    });
    view! {
        <p>
            "Copy this HTML into your page."
            <span hidden=move || is_playground.get()>
                " A tick appears when a learner completes the lesson, and their browser remembers it."
            </span>
        </p>
        <CopyField text=html label="The HTML for your page" rows=5/>
        <p hidden=move || is_inline.get()>
            <button type="button" class="btn" on:click=save>
                <span>"Download "<span translate="no">{file}</span></span>
            </button>
            " and put it beside your page."
        </p>
        <p hidden=move || is_inline.get()>
            "The page must come from a web server. To try it on your computer, run "
            <code translate="no">"python3 -m http.server"</code>" in its folder, and open "<code translate="no">"localhost:8000"</code>"."
        </p>
        {checkbox(is_inline, "Include the file in the HTML, so no server is needed")}
    }
    .into_any()
}

/// Draws the Markdown of a figure, and the script that its site needs once.
fn figure_form(
    text: Memo<String>,
    verdict: RwSignal<Option<ReviewVerdict>>,
    options: PageOptions,
    height: RwSignal<u32>,
) -> AnyView {
    let PageOptions { has_images, has_own_copy, .. } = options;
    let markdown = Signal::derive(move || {
        let starts_by_itself = has_steady_traffic(verdict);
        let figure = OwnFigure { text: &text.read(), height: height.get(), starts_by_itself };
        if !has_images.get() {
            return figure.block();
        }
        figure.with_image((!has_own_copy.get()).then(site_url).as_deref())
    });
    let script = Signal::derive(move || {
        embed::script(&if has_own_copy.get() { SITE_FOLDER.to_owned() } else { site_url() })
    });
    let files = move || figure_files(text.get_untracked(), verdict.get());
    view! {
        <p>"Paste this into your Markdown, between two blank lines."</p>
        <CopyField text=markdown label="The Markdown for your page" rows=7/>
        {checkbox(has_images, "Use files instead, with an image for print and for pages without scripts")}
        <Show when=move || has_images.get()>
            <div class="package">
                <p>
                    "Put the three files among your site's static files, and correct the image's path above. "
                    "The images show the figure's first moment, so download them again when that changes."
                </p>
                {download_button("Download the figure's files", files)}
            </div>
        </Show>
        <p>
            "Load this script once for your whole site. "
            <a href=format!("{}#site-generators", page::for_guide("embedding")) target="_blank">
                "MkDocs, VitePress and Docusaurus take it in their configuration."
            </a>
        </p>
        <CopyField text=script label="The script for your site" rows=1/>
        {checkbox(has_own_copy, "Serve the simulator from my own site")}
        <Show when=move || has_own_copy.get()><FigureFilesForm/></Show>
    }
    .into_any()
}

/// Returns the name of a draft's file in the author's site. Site generators would convert a .md file.
fn text_file_name(text: &str) -> String {
    format!("{}.txt", lesson_editor::file_stem(lesson_editor::title(text)))
}

/// Returns a figure's source, and the images of its first moment. Fails with a sentence that says why.
async fn figure_files(text: String, verdict: Option<ReviewVerdict>) -> Result<Zip, String> {
    let lesson = verdict.ok_or("The draft has not been checked yet.")?.lesson?;
    let css = style_sheet().await?;
    let opened = Opener::default().open(SessionSource::Lesson(lesson, LessonStart::Step(0))).await;
    let mut opened = opened.map_err(|why| format!("The figure cannot be opened: {why}."))?;
    let stem = lesson_editor::file_stem(lesson_editor::title(&text));
    // The byte order mark keeps Jekyll from removing the front matter.
    let source = format!("\u{feff}{text}");
    let mut files = BTreeMap::from([(text_file_name(&text), FileContent::Text(source))]);
    for scheme in [ColorScheme::Light, ColorScheme::Dark] {
        let image = figure_image::draw(&mut opened.player, &css, scheme);
        files.insert(figure_image::file_name(&stem, scheme), FileContent::Text(image));
    }
    Ok(Zip { name: format!("{stem}.zip"), files })
}
