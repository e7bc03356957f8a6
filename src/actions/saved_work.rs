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
use crate::browser::url_options::is_framed;
use crate::state::autosave::Autosave;
use crate::state::content::resume_address;
use crate::state::handle::PlayerHandle;
use crate::state::loader::Loader;
use crate::state::panels::Panels;
use crate::state::work_store;
use crate::widgets::dialog::Dialog;
use crate::widgets::translation::{phrase, replaced};

/// The most bytes of a file: a run, with room for its code and its comparison.
const MAX_FILE_BYTES: usize = Limits::FILE.chars + Limits::SAVED.bytes + 2 * Limits::SAVED.chars;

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
        let work = autosave.offer.get()?;
        let text = format!("You have saved work here: {}.", details(&work));
        let is_only_one =
            work_store::all().iter().filter(|it| it.label.key == work.label.key).count() <= 1;
        let accept = move |_| {
            focus::move_to_stage();
            loader.continue_work(work.clone());
        };
        Some(view! {
            <p class="notice notice--offer">
                {phrase(text)}
                <span class="notice__buttons">
                    <button type="button" class="btn pri" on:click=accept>"Continue"</button>
                    <button type="button" class="btn" hidden=is_only_one on:click=move |_| panels.saved_work.set(true)>
                        "Show all"
                    </button>
                    <button type="button" class="btn ghost" on:click=move |_| autosave.offer.set(None)>"Not now"</button>
                </span>
            </p>
        })
    };
    let problem = move || {
        let problem = autosave.problem.get()?;
        let lacks_download = !problem.offers_download();
        let can_make_room =
            problem == SaveError::Storage && !is_framed() && !work_store::entries().is_empty();
        Some(view! {
            <p class="notice">
                {phrase(problem.to_string())}
                <span class="notice__buttons">
                    <button type="button" class="btn pri" hidden=lacks_download on:click=move |_| autosave.download()>
                        "Download"
                    </button>
                    <button type="button" class="btn" hidden=!can_make_room on:click=move |_| panels.saved_work.set(true)>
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

#[component]
fn WorkList(open: RwSignal<bool>) -> impl IntoView {
    // The start page has neither.
    let loader = use_context::<Loader>();
    let autosave = use_context::<Autosave>();
    let list = move || {
        if let Some(autosave) = autosave {
            autosave.save();
        }
        work_store::entries()
    };
    let all = RwSignal::new(untrack(list));
    let resume = move |work: SavedWork| {
        let Some(loader) = loader else {
            let _ = window().location().assign(&resume_address(&work));
            return;
        };
        open.set(false);
        loader.continue_work(work);
    };
    let delete = move |entry: &StoredEntry| {
        if confirm(&format!(
            "Delete “{}” ({}) from this browser?",
            entry.title(),
            entry_details(entry)
        )) {
            work_store::delete(entry);
            all.set(list());
            focus_first(".saved .help__head button");
        }
    };
    let row = move |entry: StoredEntry| {
        let title = entry.title();
        let details = entry_details(&entry);
        let problem = entry.problem();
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
                <button type="button" class="btn ghost" aria-label=name("Download") on:click=move |_| entry.with_value(work_store::download_entry)>
                    "Download"
                </button>
                <button type="button" class="btn ghost" aria-label=name("Delete") on:click=move |_| delete(&entry.get_value())>
                    "Delete"
                </button>
            </li>
        }
    };
    let error = RwSignal::new(String::new());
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
        <p hidden=move || !all.read().is_empty()>"Nothing is saved yet."</p>
        <ul class="saved__list">{replaced(move || all.get().into_iter().map(row).collect_view())}</ul>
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
    let size = entry.text.len().div_ceil(1_000);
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
