//! The share dialog: a link to the current moment, or the HTML for an embed.

use leptos::prelude::*;

use windtunnel_lesson::saved_run::SavedRun;
use windtunnel_lesson::saved_run::link;
use windtunnel_player::saved::{SharedRun, own_files_notice};

use super::embed_tab::{EmbedTab, ONLY_CODE};
use crate::browser::url_options::{base_url, site_url};
use crate::state::autosave::Autosave;
use crate::state::handle::PlayerHandle;
use crate::state::loader::Loader;
use crate::widgets::copy_field::CopyField;
use crate::widgets::dialog::Dialog;
use crate::widgets::tabs::{Tabs, tab_id};
use crate::widgets::toggles::checkbox;
use crate::widgets::translation::{phrase, replaced};

const LINK: &str = "Link";
const TABS: &[&str] = &[LINK, "Embed"];
/// The description of a link to the current moment.
const TO_MOMENT: &str =
    "Anyone who opens this link sees this moment and can step back through the run.";
/// The description of a link to the beginning of a run or a lesson.
const TO_BEGINNING: &str = "Anyone who opens this link starts at the beginning.";
const NOT_AGREED: &str = "There is no link to this run until you agree.";
const NO_SERVER: &str = "Nothing is stored on a server.";
/// The sentence about what no link to a run has.
const NO_CONSOLE: &str =
    "The link has your actions, but not the console's history, output, contexts or list of files.";

#[component]
pub(crate) fn ShareDialog(open: RwSignal<bool>) -> impl IntoView {
    view! {
        <Dialog open id="share-title" title="Share" class="help share">
            <Show when=move || open.get()><Ways/></Show>
        </Dialog>
    }
}

/// The tabs of the dialog. If the run has got files from the user's computer, the tabs offer nothing that
/// contains the run until the sender agrees. The question comes again each time that the dialog opens.
#[component]
fn Ways() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let autosave = expect_context::<Autosave>();
    let notice = own_files_notice(&player.own_files());
    let may_share_run = RwSignal::new(notice.is_none());
    let consent = notice.map(|notice| {
        view! {
            <div class="share__consent">
                <p>{phrase(notice)}</p>
                {checkbox(may_share_run, "I agree that the content of these files may be in the link")}
                <button type="button" class="btn" on:click=move |_| autosave.download()>
                    "Download the run instead"
                </button>
            </div>
        }
    });
    let tab = RwSignal::new(LINK);
    let contents = move || {
        let may_share_run = may_share_run.get();
        match tab.get() {
            LINK => view! { <LinkTab may_share_run/> }.into_any(),
            _ => view! { <EmbedTab may_share_run/> }.into_any(),
        }
    };
    view! {
        {consent}
        <Tabs label="Ways to share" names=TABS selected=tab/>
        <div role="tabpanel" aria-labelledby=move || tab_id(tab.get())>{replaced(contents)}</div>
    }
}

/// The link to the moment at which the tab is opened.
#[component]
fn LinkTab(may_share_run: bool) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let loader = expect_context::<Loader>();
    let lesson = untrack(|| loader.shown_third_party());
    let lesson = lesson.map(|lesson| format!("{}{}", site_url(), link::encode(&lesson.text, 0)));
    let in_lesson = lesson.as_ref().zip(player.run_beside_text());
    let has_text = in_lesson.is_some();
    let (before_run, moment) = match in_lesson {
        Some((address, run)) => (format!("{address}&s="), run),
        None => (address(""), player.run_to_moment()),
    };
    let whole_run = if lesson.is_none() { player.link_from_start() } else { None };
    let label = match (&lesson, &whole_run) {
        (Some(_), _) if has_text => Some("The lesson from its beginning, instead of this moment"),
        (Some(_), _) => {
            Some("The lesson from its beginning, instead of this moment without its text")
        }
        (_, Some(_)) => {
            Some("From the beginning, with everything that follows (for a presentation)")
        }
        (None, None) => None,
    };
    let is_from_beginning = RwSignal::new(false);
    let choice = label.map(|label| checkbox(is_from_beginning, label));
    let shown_link = Memo::new(move |_| match (is_from_beginning.get(), &lesson, &whole_run) {
        (true, Some(lesson), _) => ShareLink {
            address: Some(lesson.clone()),
            description: format!("{TO_BEGINNING} {NO_SERVER}"),
        },
        _ if !may_share_run => ShareLink { address: None, description: NOT_AGREED.to_owned() },
        (true, _, Some(run)) => ShareLink::new(run, &address("?present=1"), TO_BEGINNING),
        _ => ShareLink::new(&moment, &before_run, TO_MOMENT),
    });
    let text = Signal::derive(move || shown_link.get().address.unwrap_or_default());
    view! {
        <p>{move || phrase(shown_link.get().description)}</p>
        {choice}
        <Show when=move || shown_link.read().address.is_some()>
            <CopyField text label="The link"/>
        </Show>
    }
}

/// A link as the dialog shows it.
#[derive(Clone, PartialEq)]
struct ShareLink {
    /// Its address; none if it is too large, or the sender has not agreed.
    address: Option<String>,
    /// A sentence about its contents, or about the limit that it exceeds.
    description: String,
}

impl ShareLink {
    /// Creates the link of a run. `if_complete` describes it, unless it has only the code of its programs.
    fn new(run: &SavedRun, before_run: &str, if_complete: &str) -> Self {
        let SharedRun { run, omissions } = SharedRun::new(run.clone());
        let contents = if run.has_only_code { ONLY_CODE } else { if_complete };
        let (address, description) = match run.shareable() {
            Ok(text) => {
                let has_score =
                    run.place.as_ref().is_some_and(|it| it.record.first_tries.is_some());
                let score = if has_score { " It has your answers and your score." } else { "" };
                let description = format!("{contents}{score} {NO_SERVER} {NO_CONSOLE} {omissions}");
                (Some(format!("{before_run}{text}")), description.trim_end().to_owned())
            }
            Err(why) => (None, why),
        };
        Self { address, description }
    }
}

/// Returns the address of this page with these options, up to the place for the text of a run.
fn address(options: &str) -> String {
    format!("{}{options}#s=", base_url())
}

/// Returns the address of the current moment. If that is too large, the page that it opens says so. Returns
/// `None` if the run has got files from the user's computer: only the dialog asks for the consent to that.
pub(crate) fn moment_address(player: PlayerHandle) -> Option<String> {
    if !player.own_files().is_empty() {
        return None;
    }
    Some(address("") + &SharedRun::new(player.run_to_moment()).run.encode())
}
