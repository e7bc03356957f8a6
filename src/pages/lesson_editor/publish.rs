//! The ways to publish a lesson: in the author's own page, as a link, as a talk, or as a package.

use leptos::prelude::*;
use windtunnel_lesson::third_party::{Verdict, link};
use windtunnel_lesson::{page, playground};
use windtunnel_player::embed::{self, Source};
use windtunnel_player::lesson_editor;

use super::drafts::DraftStore;
use super::package::PackageForm;
use crate::browser::url_options::site_url;
use crate::widgets::copy_field::CopyField;
use crate::widgets::dialog::checkbox;

/// The contents of the tab *Publish*.
#[component]
pub(super) fn Publish(store: DraftStore, verdict: RwSignal<Option<Verdict>>) -> impl IntoView {
    let text = store.text;
    let file = Memo::new(move |_| lesson_editor::file_name(&text.read()));
    let is_inline = RwSignal::new(false);
    let html = Signal::derive(move || {
        let text = text.get();
        let file = file.get();
        let source = if is_inline.get() { Source::Text(&text) } else { Source::File(&file) };
        embed::own_lesson_html(source, !playground::is_playground(&text), &site_url())
    });
    let address =
        move |options: &str| format!("{}{options}{}", site_url(), link::encode(&text.read(), 0));
    let has_no_errors = move || verdict.read().iter().flat_map(Verdict::errors).next().is_none();
    view! {
        <p class="lesson-errors" hidden=has_no_errors>"Your lesson has errors. Correct them before you publish it."</p>
        <section aria-labelledby="as-package">
            <h2 id="as-package">"As a SCORM package or a site"</h2>
            <PackageForm store is_for_draft=true/>
        </section>
        <section aria-labelledby="as-talk">
            <h2 id="as-talk">"As a talk"</h2>
            <p>
                <a class="btn" href=move || address("?present=1") target="_blank">"Open it as a talk"</a>
                " The audience sees only the last paragraph of each step. Press 1 to see all your notes."
            </p>
        </section>
        <section aria-labelledby="own-page">
            <h2 id="own-page">"In your own page"</h2>
            <p hidden=move || is_inline.get()>
                <button type="button" class="btn" on:click=move |_| store.download()>
                    <span>"Download "<span translate="no">{file}</span></span>
                </button>
                " and put it beside your page."
            </p>
            <p>
                "Copy this HTML into your page. It shows a start button until a learner uses it."
                <span hidden=move || playground::is_playground(&text.read())>
                    " A tick appears when they complete the lesson, and their browser remembers it."
                </span>
            </p>
            <CopyField text=html label="The HTML for your page" rows=4/>
            <p hidden=move || is_inline.get()>
                "A page can load the file only from a web server. To try it on your computer, run "
                <code translate="no">"python3 -m http.server"</code>" in its folder, and open "<code translate="no">"localhost:8000"</code>". Or:"
            </p>
            {checkbox(is_inline, "Include the lesson in the HTML, so no file or server is needed")}
        </section>
        <section aria-labelledby="as-link">
            <h2 id="as-link">"As a link"</h2>
            <p>"The link contains the whole lesson. Nothing is stored on a server. After a change, copy it again."</p>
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
