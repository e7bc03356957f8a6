//! Saved work as the user sees it: the offer to continue, the warning that something is not saved, and the
//! list of all work in this browser.

use js_sys::{Date, JSON};
use leptos::prelude::*;
use leptos::task::spawn_local;
use windtunnel_lesson::limits::Limits;
use windtunnel_player::saved::{SaveError, SavedWork, StoredEntry};

use crate::browser::dom::{confirm, focus_first};
use crate::browser::focus;
use crate::browser::read_file::{read_text, take_chosen_file};
use crate::browser::storage::is_persistent;
use crate::state::autosave::{Autosave, Offer};
use crate::state::content::resume_address;
use crate::state::handle::PlayerHandle;
use crate::state::loader::Loader;
use crate::state::panels::Panels;
use crate::state::slices::yield_to_browser;
use crate::state::work_store;
use crate::widgets::dialog::Dialog;
use crate::widgets::translation::{phrase, replaced};

/// The most bytes of a file: a run, and as much again for its code, its console and its comparison.
const MAX_FILE_BYTES: usize = 2 * Limits::SAVED.chars;

/// The sentences that say when the browser deletes saved work.
const PERSISTENT: &str = "The browser has agreed to keep it until you clear this site's data.";
const MAY_BE_DELETED: &str = "The browser may delete it when its disk is full or a private window closes. \
     Safari deletes it after seven days of use without a visit here.";

/// The notices above the stage that are about saving.
#[component]
pub(crate) fn SaveNotices() -> impl IntoView {
    let autosave = expect_context::<Autosave>();
    let loader = expect_context::<Loader>();
    let panels = expect_context::<Panels>();
    let presenting = expect_context::<PlayerHandle>().presenting;
    let offer = move || {
        if presenting.get() {
            return None;
        }
        let Offer { work, has_others } = autosave.offer.get()?;
        let text = format!("You have saved work here: {}.", details(&work));
        let accept = move |_| {
            focus::move_to_stage();
            loader.continue_work(work.clone());
        };
        Some(view! {
            <p class="notice notice--offer">
                {phrase(text)}
                <span class="notice__buttons">
                    <button type="button" class="btn pri" on:click=accept>"Continue"</button>
                    <button type="button" class="btn" hidden=!has_others on:click=move |_| panels.saved_work.set(true)>
                        "Show all"
                    </button>
                    <button type="button" class="btn ghost" on:click=move |_| autosave.offer.set(None)>"Not now"</button>
                </span>
            </p>
        })
    };
    let can_make_room = LocalResource::new(move || {
        let is_full = *autosave.problem.read() == Some(SaveError::Storage);
        // The user may have deleted the last entry in the dialog.
        panels.saved_work.track();
        async move { is_full && !work_store::entries().await.is_empty() }
    });
    let problem = move || {
        let problem = autosave.problem.get()?;
        let lacks_download = !problem.offers_download();
        let is_empty = move || can_make_room.get() != Some(true);
        Some(view! {
            <p class="notice">
                {phrase(problem.to_string())}
                <span class="notice__buttons">
                    <button type="button" class="btn pri" hidden=lacks_download on:click=move |_| autosave.download()>
                        "Download"
                    </button>
                    <button type="button" class="btn" hidden=is_empty on:click=move |_| panels.saved_work.set(true)>
                        "Make room"
                    </button>
                    <button type="button" class="btn ghost" on:click=move |_| autosave.dismiss()>"Dismiss"</button>
                </span>
            </p>
        })
    };
    view! { {offer} {problem} }.into_any()
}

/// The dialog with all work in this browser.
#[component]
pub(crate) fn SavedWorkDialog(open: RwSignal<bool>) -> impl IntoView {
    view! {
        <Dialog open id="saved-work-title" title="Saved work" class="help saved">
            <Show when=move || open.get()><WorkList open/></Show>
        </Dialog>
    }
}

/// An entry in the list.
#[derive(Clone)]
struct Row {
    entry: StoredEntry,
    /// See [`StoredEntry::problem`].
    problem: Option<String>,
}

/// Saves the work on the stage, if there is any, and returns the rows of all entries.
async fn read_rows(autosave: Option<Autosave>) -> Vec<Row> {
    if let Some(autosave) = autosave {
        autosave.save_and_wait().await;
    }
    let mut rows = Vec::new();
    for entry in work_store::entries().await {
        rows.push(Row { problem: entry.problem(), entry });
        // A long run takes a while to unpack.
        yield_to_browser().await;
    }
    rows
}

#[component]
fn WorkList(open: RwSignal<bool>) -> impl IntoView {
    // The start page has neither.
    let loader = use_context::<Loader>();
    let autosave = use_context::<Autosave>();
    let rows = RwSignal::new(None);
    let error = RwSignal::new(String::new());
    spawn_local(async move { _ = rows.try_set(Some(read_rows(autosave).await)) });
    let resume = move |work: SavedWork| {
        let Some(loader) = loader else {
            let _ = window().location().assign(&resume_address(&work));
            return;
        };
        open.set(false);
        loader.continue_work(work);
    };
    let delete = move |entry: StoredEntry| {
        if confirm(&format!(
            "Delete “{}” ({}) from this browser?",
            entry.title(),
            entry_details(&entry)
        )) {
            focus_first(".saved .help__head button");
            spawn_local(async move {
                work_store::delete(&entry).await;
                rows.try_set(Some(read_rows(autosave).await));
            });
        }
    };
    let download = move |entry: StoredEntry| {
        spawn_local(async move {
            error.try_set(match work_store::download_entry(entry).await {
                Ok(None) => String::new(),
                Ok(Some(names)) => format!("The download has no room for {names}."),
                Err(why) => format!("The work cannot be downloaded: {why}."),
            });
        });
    };
    let row = move |Row { entry, problem }| {
        let title = entry.title();
        let details = entry_details(&entry);
        let name = |verb: &str| format!("{verb} {title}, {details}");
        let entry = StoredValue::new(entry);
        let continue_work = move |_| {
            if let Ok(work) = entry.get_value().work {
                resume(work);
            }
        };
        let continue_button = problem.is_none().then(|| {
            view! {
                <button type="button" class="btn" aria-label=name("Continue") on:click=continue_work>"Continue"</button>
            }
        });
        let problem =
            problem.map(|why| view! { <small>{format!("This cannot be opened: {why}.")}</small> });
        view! {
            <li>
                <span><b>{title.clone()}</b><small>{details.clone()}</small>{problem}</span>
                {continue_button}
                <button type="button" class="btn ghost" aria-label=name("Download") on:click=move |_| download(entry.get_value())>
                    "Download"
                </button>
                <button type="button" class="btn ghost" aria-label=name("Delete") on:click=move |_| delete(entry.get_value())>
                    "Delete"
                </button>
            </li>
        }
    };
    let choose_file = move |event: web_sys::Event| {
        let Some(file) = take_chosen_file(&event) else { return };
        spawn_local(async move {
            match read_file(&file).await {
                Ok(work) => resume(work),
                Err(why) => _ = error.try_set(format!("{} was not opened: {why}.", file.name())),
            }
        });
    };
    let is_persistent = LocalResource::new(is_persistent);
    let risk =
        move || phrase(if is_persistent.get() == Some(true) { PERSISTENT } else { MAY_BE_DELETED });
    view! {
        <p class="quiet">
            "Your work in playgrounds, challenges and programs is saved in this browser. "
            {risk}
            " Download anything you want to keep."
        </p>
        <p hidden=move || !rows.read().as_ref().is_some_and(Vec::is_empty)>"Nothing is saved yet."</p>
        <ul class="saved__list">{replaced(move || rows.get().into_iter().flatten().map(row).collect_view())}</ul>
        <label class="btn" hidden=loader.is_none()>
            "Open a downloaded file"
            <input type="file" class="unseen" accept=".json" on:change=choose_file/>
        </label>
        <p role="alert">{move || phrase(error.get())}</p>
    }
    .into_any()
}

/// Reads downloaded work. The error is a clause.
async fn read_file(file: &web_sys::File) -> Result<SavedWork, String> {
    if file.size() > MAX_FILE_BYTES as f64 {
        return Err(format!("it is too large: the limit is {} MB", MAX_FILE_BYTES / 1_000_000));
    }
    SavedWork::from_file(&read_text(file).await?)
}

/// Returns the line below the title of an entry.
fn entry_details(entry: &StoredEntry) -> String {
    let size = entry.size().div_ceil(1_000);
    let Ok(work) = &entry.work else { return format!("{size} kB") };
    let origin = if work.label.is_from_link { " · from a link or file" } else { "" };
    format!("{}{origin} · {size} kB", details(work))
}

/// Returns what tells some work from other work with the same title.
fn details(work: &SavedWork) -> String {
    match changed_at(work) {
        Some(time) => format!("{} · {time}", work.summary()),
        None => work.summary(),
    }
}

/// Returns the local time of the user's last change, such as "31 Dec 2026, 14:05:09". The seconds tell apart
/// two runs of the same work.
fn changed_at(work: &SavedWork) -> Option<String> {
    let date = Date::new(&(work.stamp.as_ref()?.changed_at as f64).into());
    let format = JSON::parse(r#"{"dateStyle":"medium","timeStyle":"medium"}"#).ok()?;
    Some(date.to_locale_string("en-GB", &format).into())
}
