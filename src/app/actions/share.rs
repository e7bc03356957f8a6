//! The share dialog: a link to the current moment, its length, and a button that copies it.

use gloo_timers::future::TimeoutFuture;
use leptos::html::Input;
use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::app::browser::clipboard;
use crate::app::browser::url_options::base_url;
use crate::app::state::handle::PlayerHandle;
use crate::app::widgets::dialog::{Dialog, checkbox};

/// The length in characters up to which a link survives every mail program and chat.
const COMFORTABLE: usize = 2_000;
/// The time for which the result of copying is shown, in milliseconds.
const RESULT_SHOWN_MS: u32 = 6_000;

/// The share dialog.
#[component]
pub(crate) fn ShareDialog(
    /// True if it is shown.
    open: RwSignal<bool>,
) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let field = NodeRef::<Input>::new();
    let link = RwSignal::new(String::new());
    let copied = RwSignal::new(None::<bool>);
    let whole = RwSignal::new(false);
    Effect::new(move |_| {
        if open.get() {
            let all = if whole.get() { player.talk_link() } else { None };
            let options = if all.is_some() { "?present=1" } else { "" };
            link.set(address(options, &all.unwrap_or_else(|| player.share_link())));
            copied.set(None);
        }
    });
    let can_be_whole = move || open.get() && player.talk_link().is_some();
    let copy = move |_| {
        if let Some(field) = field.get() {
            field.select();
        }
        spawn_local(async move {
            copied.set(Some(clipboard::copy(link.get_untracked()).await));
            TimeoutFuture::new(RESULT_SHOWN_MS).await;
            copied.try_set(None);
        });
    };
    let length = move || link.get().chars().count();
    view! {
        <Dialog open id="share-title" title="Share this moment" class="help share">
            <p>
                "Anyone who opens this link sees exactly this moment, and can step back to see how it came about. "
                "The link contains all of it. Nothing is stored on a server."
            </p>
            {move || {
                let label = "From the beginning, with everything that follows (for a talk)";
                can_be_whole().then(|| checkbox(whole, label))
            }}
            <div class="share__row">
                <input
                    type="text"
                    readonly=true
                    node_ref=field
                    aria-label="The link"
                    data-testid="share-link"
                    prop:value=move || link.get()
                />
                <button type="button" class="btn pri" on:click=copy>"Copy"</button>
            </div>
            <p class="quiet" role="status">
                {move || match copied.get() {
                    Some(true) => "Copied. ",
                    Some(false) => "The browser did not allow copying. The link is selected: copy it yourself. ",
                    None => "",
                }}
                {move || {
                    let length = length();
                    if length > COMFORTABLE {
                        format!("{length} characters. Some programs cut off links of more than {COMFORTABLE}.")
                    } else {
                        format!("{length} characters: short enough for any program.")
                    }
                }}
            </p>
        </Dialog>
    }
}

/// Returns the address of this page with these options and a session in its fragment.
pub(crate) fn address(options: &str, link: &str) -> String {
    format!("{}{options}#s={link}", base_url())
}
