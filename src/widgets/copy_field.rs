//! A text to take elsewhere, with a button that copies it.

use gloo_timers::future::TimeoutFuture;
use leptos::html::Textarea;
use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::browser::clipboard;
use crate::widgets::translation::phrase;

/// The length in characters up to which a link survives every mail program and chat.
const MAX_SAFE_LINK_CHARS: usize = 2_000;
/// The time for which the result of copying is shown, in milliseconds.
const RESULT_SHOWN_MS: u32 = 6_000;

/// The text, the button, and whether copying has worked.
#[component]
pub(crate) fn CopyField(
    #[prop(into)] text: Signal<String>,
    /// The name of the field, for screen readers.
    label: &'static str,
    /// The number of rows, for HTML or a file. Without it, the text is a link, and its length is shown.
    #[prop(optional)]
    rows: Option<u32>,
) -> impl IntoView {
    let field = NodeRef::<Textarea>::new();
    let copied = RwSignal::new(None::<bool>);
    Effect::watch(move || text.track(), move |_, _, _| copied.set(None), false);
    let copy = move |_| {
        if let Some(field) = field.get() {
            field.select();
        }
        let text = text.get_untracked();
        spawn_local(async move {
            copied.try_set(Some(clipboard::copy(text).await));
            TimeoutFuture::new(RESULT_SHOWN_MS).await;
            copied.try_set(None);
        });
    };
    let length = move || match text.read().chars().count() {
        length @ ..=MAX_SAFE_LINK_CHARS => {
            format!("{length} characters: short enough to paste anywhere.")
        }
        length => {
            format!(
                "{length} characters. Some applications cut off links of more than {MAX_SAFE_LINK_CHARS}."
            )
        }
    };
    view! {
        <div class="share__row">
            <textarea
                readonly=true
                rows=rows.unwrap_or(1).to_string()
                node_ref=field
                aria-label=label
                data-testid=rows.is_none().then_some("share-link")
                prop:value=move || text.get()
            ></textarea>
            <button type="button" class="btn pri" on:click=copy>"Copy"</button>
        </div>
        <p class="quiet" role="status">
            {move || phrase(match copied.get() {
                Some(true) => "Copied. ",
                Some(false) => "The browser did not allow copying. The text is selected: copy it manually. ",
                None => "",
            })}
            {move || rows.is_none().then(|| phrase(length()))}
        </p>
    }
    .into_any()
}
