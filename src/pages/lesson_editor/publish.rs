//! The ways to publish a lesson: in the author's own page, as a link, as a presentation, or as a package.

use leptos::prelude::*;
use windtunnel_authoring::lesson_editor::TrialState;
use windtunnel_lesson::saved_run::link;
use windtunnel_lesson::third_party::{ReviewVerdict, Severity};
use windtunnel_lesson::{page, playground};

use super::drafts::DraftStore;
use super::own_page::{OwnPage, PageOptions};
use super::package::PackageForm;
use super::package_choice::PackageChoice;
use crate::browser::url_options::site_url;
use crate::widgets::copy_field::CopyField;

/// The contents of the tab *Publish*.
#[component]
pub(super) fn Publish(
    store: DraftStore,
    verdict: RwSignal<Option<ReviewVerdict>>,
    trial: RwSignal<Option<TrialState>>,
    choice: PackageChoice,
    options: PageOptions,
    /// The height that the preview of a figure has asked for.
    figure_height: RwSignal<u32>,
) -> impl IntoView {
    let text = store.text;
    let is_playground = Memo::new(move |_| playground::is_playground(&text.read()));
    let address =
        move |options: &str| format!("{}{options}{}", site_url(), link::encode(&text.read(), 0));
    let has_no_errors = move || {
        let (verdict, trial) = (verdict.read(), trial.read());
        let reviewed = verdict.iter().flat_map(|verdict| &verdict.findings);
        let mut findings = reviewed.chain(trial.iter().flat_map(TrialState::findings));
        findings.all(|finding| finding.severity != Severity::Error)
    };
    let is_running = move || *trial.read() == Some(TrialState::RunningSolutions);
    view! {
        <p class="lesson-errors" hidden=has_no_errors>"Your draft has errors. Correct them before you publish it."</p>
        <p class="notice" hidden=move || !is_running()>"Your solutions are running against their tests. Wait for the result before you publish."</p>
        <OwnPage store verdict options figure_height/>
        <section aria-labelledby="as-package" hidden=move || store.is_figure.get()>
            <h2 id="as-package">"As a SCORM package or a site"</h2>
            <PackageForm store choice is_for_draft=true/>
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
