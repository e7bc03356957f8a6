//! The ways to publish a lesson: in the author's own page, as a link, as a presentation, or as a package.

use leptos::prelude::*;
use windtunnel_lesson::saved_run::link;
use windtunnel_lesson::third_party::ReviewVerdict;
use windtunnel_lesson::{page, playground};

use super::drafts::DraftStore;
use super::own_page::{OwnPage, PageOptions};
use super::package::PackageForm;
use crate::browser::url_options::site_url;
use crate::widgets::copy_field::CopyField;

/// The contents of the tab *Publish*.
#[component]
pub(super) fn Publish(
    store: DraftStore,
    verdict: RwSignal<Option<ReviewVerdict>>,
    options: PageOptions,
    /// The height that the preview of a figure has asked for.
    figure_height: RwSignal<u32>,
) -> impl IntoView {
    let text = store.text;
    let is_playground = Memo::new(move |_| playground::is_playground(&text.read()));
    let address =
        move |options: &str| format!("{}{options}{}", site_url(), link::encode(&text.read(), 0));
    let has_no_errors =
        move || verdict.read().iter().flat_map(ReviewVerdict::errors).next().is_none();
    view! {
        <p class="lesson-errors" hidden=has_no_errors>"Your draft has errors. Correct them before you publish it."</p>
        <OwnPage store verdict options figure_height/>
        <section aria-labelledby="as-package" hidden=move || store.is_figure.get()>
            <h2 id="as-package">"As a SCORM package or a site"</h2>
            <PackageForm store is_for_draft=true/>
        </section>
        <section aria-labelledby="as-presentation" hidden=move || store.is_figure.get()>
            <h2 id="as-presentation">"As a presentation"</h2>
            <p>
                <a class="btn" href=move || address("?present=1") target="_blank">"Open it as a presentation"</a>
                <span hidden=move || is_playground.get()>
                    " At each pause, the audience sees only the last paragraph. Press 1 to see all your notes."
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
