//! What a learner must know about a lesson that is not ours: that it is not, and whether it is wrong.

use leptos::prelude::*;

use crate::app::state::lesson_loader::LessonLoader;

fn is_third_party(loader: LessonLoader) -> Memo<bool> {
    Memo::new(move |_| {
        loader.lesson.with(|view| view.as_ref().is_some_and(|view| view.is_third_party))
    })
}

/// The mark beside the title of such a lesson.
#[component]
pub(crate) fn ThirdPartyMark() -> impl IntoView {
    let is_shown = is_third_party(expect_context());
    let why = "This lesson was not written by the authors of Windtunnel.";
    move || {
        is_shown
            .get()
            .then(|| view! { <span class="third-party" title=why>"Third-party lesson"</span> })
    }
}

/// The progress of its check, and a warning if that has found errors.
#[component]
pub(super) fn ReviewNotes() -> impl IntoView {
    let loader = expect_context::<LessonLoader>();
    let is_shown = is_third_party(loader);
    let warning = move || {
        let errors = loader.third_party.get().filter(|_| is_shown.get())?.errors;
        let count = match errors.len() {
            0 => return None,
            1 => "an error".to_owned(),
            count => format!("{count} errors"),
        };
        let lines = errors.into_iter().map(|error| format!("Line {}: {}", error.line, error.what));
        Some(view! {
            <details class="lesson-errors">
                <summary>{format!("This lesson has {count}. Its text may be false.")}</summary>
                <ul>{lines.map(|line| view! { <li>{line}</li> }).collect_view()}</ul>
            </details>
        })
    };
    view! { {loader.reviewer.view()} {warning} }
}
