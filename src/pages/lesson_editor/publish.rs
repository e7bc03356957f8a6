//! The ways to publish a lesson: in the author's own page, as a link, as a presentation, or as a package.

use leptos::prelude::*;
use leptos::task::spawn_local;
use windtunnel_lesson::third_party::{Verdict, link};
use windtunnel_lesson::{page, playground};
use windtunnel_player::embed::{Embed, Subject, USUAL_FIGURE_HEIGHT};
use windtunnel_player::lesson_editor;

use super::drafts::DraftStore;
use super::package::PackageForm;
use crate::browser::download;
use crate::browser::url_options::site_url;
use crate::widgets::copy_field::CopyField;
use crate::widgets::embed_preview::{AS_FIGURE, EmbedPreview};
use crate::widgets::toggles::checkbox;

/// The contents of the tab *Publish*.
#[component]
pub(super) fn Publish(store: DraftStore, verdict: RwSignal<Option<Verdict>>) -> impl IntoView {
    let text = store.text;
    // Site generators would convert a .md file.
    let file = Memo::new(move |_| {
        format!("{}.txt", lesson_editor::file_stem(lesson_editor::title(&text.read())))
    });
    let save = move |_| spawn_local(download::save(file.get(), vec![text.get().into()], |_| true));
    let is_inline = RwSignal::new(false);
    let is_playground = Memo::new(move |_| playground::is_playground(&text.read()));
    let wants_figure = RwSignal::new(true);
    let is_figure = Memo::new(move |_| is_playground.get() && wants_figure.get());
    let figure_height = RwSignal::new(USUAL_FIGURE_HEIGHT);
    let embed = Memo::new(move |_| {
        let text = text.get();
        Embed {
            file: (!is_inline.get()).then(|| file.get()),
            is_figure: is_figure.get(),
            ..Embed::from_markdown(Subject::third_party(&text), &text)
        }
    });
    let html = Signal::derive(move || embed.read().element(&site_url(), figure_height.get()));
    // The preview starts a simulator, so it follows the checks and not each key.
    let checked = Memo::new(move |_| {
        verdict.track();
        is_inline.track();
        Embed { is_figure: true, ..embed.get_untracked() }
    });
    let address =
        move |options: &str| format!("{}{options}{}", site_url(), link::encode(&text.read(), 0));
    let has_no_errors = move || verdict.read().iter().flat_map(Verdict::errors).next().is_none();
    view! {
        <p class="lesson-errors" hidden=has_no_errors>"Your draft has errors. Correct them before you publish it."</p>
        <section aria-labelledby="own-page">
            <h2 id="own-page">"In your own page"</h2>
            {move || is_playground.get().then(|| checkbox(wants_figure, AS_FIGURE))}
            {move || is_figure.get().then(|| view! { <EmbedPreview embed=checked figure_height/> })}
            <p hidden=move || is_inline.get()>
                <button type="button" class="btn" on:click=save>
                    <span>"Download "<span translate="no">{file}</span></span>
                </button>
                " and put it beside your page."
            </p>
            <p>
                "Copy this HTML into your page."
                <span hidden=move || is_playground.get()>
                    " A tick appears when a learner completes the lesson, and their browser remembers it."
                </span>
            </p>
            <CopyField text=html label="The HTML for your page" rows=4/>
            <p hidden=move || is_inline.get()>
                "A page can load the file only from a web server. To try it on your computer, run "
                <code translate="no">"python3 -m http.server"</code>" in its folder, and open "<code translate="no">"localhost:8000"</code>". Or:"
            </p>
            {checkbox(is_inline, "Include the file in the HTML, so no server is needed")}
        </section>
        <section aria-labelledby="as-package">
            <h2 id="as-package">"As a SCORM package or a site"</h2>
            <PackageForm store is_for_draft=true/>
        </section>
        <section aria-labelledby="as-presentation">
            <h2 id="as-presentation">"As a presentation"</h2>
            <p>
                <a class="btn" href=move || address("?present=1") target="_blank">"Open it as a presentation"</a>
                <span hidden=move || is_playground.get()>
                    " The audience sees only the last paragraph of each step. Press 1 to see all your notes."
                </span>
            </p>
        </section>
        <section aria-labelledby="as-link">
            <h2 id="as-link">"As a link"</h2>
            <p>"The link contains the whole file. Nothing is stored on a server. After a change, copy it again."</p>
            <CopyField text=Signal::derive(move || address("")) label="The link"/>
        </section>
        <p>
            "The guide "
            <a href=page::for_guide("embedding") target="_blank">"Embedding"</a>
            " lists all options and events."
        </p>
    }
    .into_any()
}
