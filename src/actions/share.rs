//! The share dialog: a link to the current moment, or the HTML for an embed.

use leptos::prelude::*;

use windtunnel_lesson::saved_run::SavedRun;
use windtunnel_lesson::saved_run::link;

use super::embed_tab::{EmbedTab, ONLY_CODE};
use crate::browser::url_options::{base_url, site_url};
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
const TO_MOMENT: &str = "Anyone who opens this link sees exactly this moment and can step back \
     through the run. Everything is stored in the link.";
/// The description of a link to the beginning of a run or a lesson.
const TO_BEGINNING: &str =
    "Anyone who opens this link starts at the beginning. Everything is stored in the link.";
const NO_SERVER: &str = "Nothing is stored on a server.";

#[component]
pub(crate) fn ShareDialog(open: RwSignal<bool>) -> impl IntoView {
    let tab = RwSignal::new(LINK);
    let contents = move || {
        open.get().then(|| match tab.get() {
            LINK => view! { <LinkTab/> }.into_any(),
            _ => view! { <EmbedTab/> }.into_any(),
        })
    };
    view! {
        <Dialog open id="share-title" title="Share" class="help share">
            <Tabs label="Ways to share" names=TABS selected=tab/>
            <div role="tabpanel" aria-labelledby=move || tab_id(tab.get())>{replaced(contents)}</div>
        </Dialog>
    }
}

/// The link to the moment at which the tab is opened.
#[component]
fn LinkTab() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let loader = expect_context::<Loader>();
    let moment = ShareLink::new(&player.share_link(), "", TO_MOMENT);
    // The link to a moment cannot hold a third-party lesson as well.
    let lesson = untrack(|| loader.shown_third_party());
    let (label, from_beginning) = match lesson {
        Some(lesson) => (
            "The lesson from its beginning, instead of this moment without its text",
            Some(ShareLink {
                address: Some(format!("{}{}", site_url(), link::encode(&lesson.text, 0))),
                description: format!("{TO_BEGINNING} {NO_SERVER}"),
            }),
        ),
        None => (
            "From the beginning, with everything that follows (for a presentation)",
            player.link_from_start().map(|run| ShareLink::new(&run, "?present=1", TO_BEGINNING)),
        ),
    };
    let is_from_beginning = RwSignal::new(false);
    let choice = from_beginning.is_some().then(|| checkbox(is_from_beginning, label));
    let shown_link = Memo::new(move |_| match &from_beginning {
        Some(from_beginning) if is_from_beginning.get() => from_beginning.clone(),
        _ => moment.clone(),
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
    /// Its address; none if it is too large.
    address: Option<String>,
    /// A sentence about its contents, or about the limit that it exceeds.
    description: String,
}

impl ShareLink {
    /// Creates the link of a run. `if_complete` describes it, unless it has only the code of its programs.
    fn new(link: &SavedRun, options: &str, if_complete: &str) -> Self {
        let contents = if link.has_only_code { ONLY_CODE } else { if_complete };
        match link.shareable() {
            Ok(text) => Self {
                address: Some(address(options, &text)),
                description: format!("{contents} {NO_SERVER}"),
            },
            Err(description) => Self { address: None, description },
        }
    }
}

/// Returns the address of this page with these options and a session in its fragment.
fn address(options: &str, link: &str) -> String {
    format!("{}{options}#s={link}", base_url())
}

/// Returns the address of the current moment. If that is too large, the page that it opens says so.
pub(crate) fn moment_address(player: PlayerHandle) -> String {
    address("", &player.share_link().encode())
}
