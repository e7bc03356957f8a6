//! The notice that marks a third-party lesson, and warns of its errors.

use leptos::prelude::*;

use crate::state::loader::Loader;
use crate::widgets::translation::replaced;

/// The progress of the check, the mark of a lesson from a link, and a warning if the check has found errors.
#[component]
pub(in crate::pages) fn ThirdPartyNotes(
    /// True if the warning is unfolded at first.
    #[prop(optional)]
    lists_errors: bool,
) -> impl IntoView {
    let loader = expect_context::<Loader>();
    let errors = Memo::new(move |_| loader.shown_third_party().map(|lesson| lesson.errors));
    let kind = move || if loader.playground.read().is_some() { "playground" } else { "lesson" };
    let mark = move || {
        loader.is_from_link().then(|| {
            view! { <p class="third-party"><b>"Third-party "{kind()}</b>", played by Windtunnel"</p> }
        })
    };
    let warning = move || {
        let errors = errors.get()?;
        let count = match errors.len() {
            0 => return None,
            1 => "an error".to_owned(),
            count => format!("{count} errors"),
        };
        let lines = errors.into_iter().map(|error| format!("Line {}: {}", error.line, error.what));
        Some(view! {
            <details class="lesson-errors" open=lists_errors>
                <summary>{format!("This {} has {count}. Its text may be inaccurate.", kind())}</summary>
                <ul>{lines.map(|line| view! { <li>{line}</li> }).collect_view()}</ul>
            </details>
        })
    };
    view! { {loader.reviewer.view()} {replaced(mark)} {replaced(warning)} }
}
