//! The share dialog: a link to the current moment, or the HTML that embeds it or something else.

use leptos::prelude::*;

use crate::lesson::third_party::link;

use super::embed_tab::EmbedTab;
use crate::app::browser::url_options::{base_url, site_url};
use crate::app::state::handle::PlayerHandle;
use crate::app::state::lesson_loader::LessonLoader;
use crate::app::widgets::copy_field::CopyField;
use crate::app::widgets::dialog::{Dialog, checkbox};
use crate::app::widgets::tabs::{Tabs, tab_id};

const LINK: &str = "Link";
const TABS: &[&str] = &[LINK, "Embed"];

/// The share dialog.
#[component]
pub(crate) fn ShareDialog(
    /// True if it is shown.
    open: RwSignal<bool>,
) -> impl IntoView {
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
            <div role="tabpanel" aria-labelledby=move || tab_id(tab.get())>{contents}</div>
        </Dialog>
    }
}

/// The link to the moment at which the tab is opened.
#[component]
fn LinkTab() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let loader = expect_context::<LessonLoader>();
    let (moment, talk) = (address("", &player.share_link()), player.talk_link());
    // The link to a moment cannot hold a third-party lesson as well.
    let lesson = untrack(|| loader.shown_third_party());
    let (label, whole) = match (lesson, talk) {
        (Some(lesson), _) => (
            "The lesson from its beginning, instead of this moment without its text",
            Some(format!("{}{}", site_url(), link::encode(&lesson.text, 0))),
        ),
        (None, talk) => (
            "From the beginning, with everything that follows (for a talk)",
            talk.map(|talk| address("?present=1", &talk)),
        ),
    };
    let is_whole = RwSignal::new(false);
    let choice = whole.is_some().then(|| checkbox(is_whole, label));
    let text = Signal::derive(move || {
        whole.as_ref().filter(|_| is_whole.get()).unwrap_or(&moment).clone()
    });
    view! {
        <p>
            "Anyone who opens this link sees exactly this moment, and can step back to see how it came about. "
            "The link contains all of it. Nothing is stored on a server."
        </p>
        {choice}
        <CopyField text label="The link"/>
    }
}

/// Returns the address of this page with these options and a session in its fragment.
pub(crate) fn address(options: &str, link: &str) -> String {
    format!("{}{options}#s={link}", base_url())
}
