//! Packs files of the site as a zip, with progress, and lets the browser save it.

use std::collections::BTreeMap;

use leptos::prelude::*;
use leptos::task::spawn_local;
use windtunnel_scorm::{
    Archive, FILE_LIST, FILE_SIZES, FileContent, FileSizes, SITE_FILE_LIST, format_size,
    plan_figures, plan_site, restrict_page, restrict_to_hosts,
};

use crate::browser::download;
use crate::browser::fetch::{check_host_version, fetch_bytes, fetch_text};
use crate::state::slices::yield_to_browser;
use crate::widgets::translation::phrase;

/// The usual label of a [`download_button`].
pub(crate) const DOWNLOAD: &str = "Download the zip";

/// A zip that is to be made.
pub(crate) struct Zip {
    /// The name of its file.
    pub(crate) name: String,
    /// Its files, by their paths in it.
    pub(crate) files: BTreeMap<String, FileContent>,
}

/// The state of packing.
#[derive(Clone, PartialEq)]
enum Status {
    /// Nothing is being packed. The text says how the last attempt ended.
    Idle(String),
    /// This percentage of the files is packed.
    Packing(usize),
    Stopping,
}

/// The form that downloads the whole site.
#[component]
pub(crate) fn SiteForm() -> impl IntoView {
    let contents = || async {
        let files = plan_site(&fetch_text(SITE_FILE_LIST).await?);
        Ok(Zip { name: "windtunnel.zip".to_owned(), files })
    };
    view! {
        <div class="package">
            <p>
                "A single zip file containing all the pages, the script for slides, Python and JavaScript. \
                 It needs no network, "
                "and it plays your own lessons too. Its README explains how to serve it."
            </p>
            {download_button(DOWNLOAD, contents)}
        </div>
    }
}

/// The form that downloads only what an author's own figures need.
#[component]
pub(crate) fn FigureFilesForm() -> impl IntoView {
    let contents = || async {
        let files = plan_figures(&fetch_text(FILE_LIST).await?, &fetch_text(SITE_FILE_LIST).await?);
        Ok(Zip { name: "windtunnel-figures.zip".to_owned(), files })
    };
    view! {
        <div class="package">
            {download_button(DOWNLOAD, contents)}
            <p>
                "It has only the files that figures need. Put its folder "<code translate="no">"windtunnel"</code>
                " among your site's static files, and let the script's path lead there from every page. "
                "It plays your figures, and ours by name."
            </p>
        </div>
    }
}

/// Draws the button that makes a zip or stops that, its status, and the zip's size. `contents` fails with a
/// sentence. The size follows the signals that it reads.
pub(crate) fn download_button<F>(
    label: &'static str,
    contents: impl Fn() -> F + Copy + 'static,
) -> AnyView
where
    F: Future<Output = Result<Zip, String>> + 'static,
{
    checked_download_button(label, contents, contents)
}

/// Draws a [`download_button`] whose `contents` do more than is needed for the size, which `estimate` gives.
pub(crate) fn checked_download_button<E, F>(
    label: &'static str,
    estimate: impl Fn() -> E + 'static,
    contents: impl Fn() -> F + Copy + 'static,
) -> AnyView
where
    E: Future<Output = Result<Zip, String>> + 'static,
    F: Future<Output = Result<Zip, String>> + 'static,
{
    let size = LocalResource::new(move || describe_size(estimate()));
    let status = RwSignal::new(Status::Idle(String::new()));
    let is_idle = move || matches!(*status.read(), Status::Idle(_));
    let press = move |_| {
        if !is_idle() {
            return status.set(Status::Stopping);
        }
        status.set(Status::Packing(0));
        let zip = contents();
        spawn_local(async move {
            let outcome = async { pack(zip.await?, status).await };
            status.try_set(Status::Idle(outcome.await.unwrap_or_else(|why| why)));
        });
    };
    let status_view = move || match status.get() {
        Status::Idle(outcome) => phrase(outcome),
        Status::Packing(done) => {
            view! { <progress aria-label="Packing" max="100" value=done/> }.into_any()
        }
        Status::Stopping => phrase("Stopping…"),
    };
    view! {
        <p>
            <button type="button" class="btn pri" on:click=press>
                {move || phrase(if is_idle() { label } else { "Stop" })}
            </button>
            " "
            <span role="status">{status_view}</span>
        </p>
        <p class="quiet">{move || phrase(size.get().flatten().unwrap_or_default())}</p>
    }
    .into_any()
}

/// Returns the sentences about the size of a zip; none if it cannot be made.
async fn describe_size(zip: impl Future<Output = Result<Zip, String>>) -> Option<String> {
    let files = zip.await.ok()?.files;
    let sizes: FileSizes = serde_json::from_str(&fetch_text(FILE_SIZES).await.ok()?).ok()?;
    Some(sizes.describe(&files))
}

/// Makes the zip and lets the browser save it. Both `Ok` and `Err` hold a sentence for the user.
async fn pack(Zip { name, files }: Zip, status: RwSignal<Status>) -> Result<String, String> {
    let failed = |why| format!("The zip could not be created: {why}.");
    check_host_version().await?;
    let mut archive = Archive::default();
    for (n, (path, content)) in files.iter().enumerate() {
        let bytes = match content {
            FileContent::Text(text) => text.clone().into_bytes(),
            FileContent::SiteFile(file) => fetch_bytes(file).await?,
            FileContent::SitePage { file, markdown } => {
                restrict_page(&fetch_text(file).await?, markdown.as_deref()).into_bytes()
            }
            FileContent::FigurePage(file) => {
                restrict_to_hosts(&fetch_text(file).await?).into_bytes()
            }
        };
        archive.add(path, &bytes, yield_to_browser).await.map_err(failed)?;
        if !matches!(status.try_get_untracked(), Some(Status::Packing(_))) {
            return Err("Stopped.".to_owned());
        }
        status.set(Status::Packing(100 * (n + 1) / files.len()));
    }
    // A new version may have been deployed meanwhile.
    check_host_version().await?;
    let zip = archive.finish().map_err(failed)?;
    let outcome = format!("Made {name} ({}).", format_size(zip.len()));
    download::save(name, vec![zip.into()], |_| true).await;
    Ok(outcome)
}
