//! The share dialog: a link to the current moment, or the HTML that embeds it or something else.

use leptos::prelude::*;

use windtunnel_lesson::link::Link;
use windtunnel_lesson::third_party::link;

use super::embed_tab::{EmbedTab, ONLY_CODE};
use crate::browser::url_options::{base_url, site_url};
use crate::state::handle::PlayerHandle;
use crate::state::lesson_loader::LessonLoader;
use crate::widgets::copy_field::CopyField;
use crate::widgets::dialog::{Dialog, checkbox};
use crate::widgets::tabs::{Tabs, tab_id};

const LINK: &str = "Link";
const TABS: &[&str] = &[LINK, "Embed"];
/// The description of a link from which nothing is left out.
const WHOLE: &str = "Anyone who opens this link sees exactly this moment, and can step back to see how it \
     came about. The link contains all of it.";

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
            <div role="tabpanel" aria-labelledby=move || tab_id(tab.get())>{contents}</div>
        </Dialog>
    }
}

/// The link to the moment at which the tab is opened.
#[component]
fn LinkTab() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let loader = expect_context::<LessonLoader>();
    let shared = player.share_link();
    let talk = player.talk_link();
    let has_only_code = |text: &str| Link::decode(text).is_ok_and(|link| link.has_only_code);
    let is_moment_cut = has_only_code(&shared);
    let is_talk_cut = talk.as_deref().is_some_and(has_only_code);
    let refusal = |text: &str| {
        Some(format!("This run does not fit into a link: {}.", Link::decode(text).err()?))
    };
    let moment_refusal = refusal(&shared);
    let talk_refusal = talk.as_deref().and_then(refusal);
    let moment = address("", &shared);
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
    let contents = move || {
        let is_cut = if is_whole.get() { is_talk_cut } else { is_moment_cut };
        if is_cut { ONLY_CODE } else { WHOLE }
    };
    let refusal =
        Memo::new(
            move |_| if is_whole.get() { talk_refusal.clone() } else { moment_refusal.clone() },
        );
    view! {
        <p>{move || refusal.get().unwrap_or_else(|| format!("{} Nothing is stored on a server.", contents()))}</p>
        {choice}
        <Show when=move || refusal.read().is_none()>
            <CopyField text label="The link"/>
        </Show>
    }
}

/// Returns the address of this page with these options and a session in its fragment.
pub(crate) fn address(options: &str, link: &str) -> String {
    format!("{}{options}#s={link}", base_url())
}
