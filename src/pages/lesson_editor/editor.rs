//! The text area with its line numbers, and the checker's findings, which lead to their lines.

use leptos::html::Textarea;
use leptos::prelude::*;
use windtunnel_authoring::lesson_editor::{self, TrialState};
use windtunnel_lesson::third_party::{Finding, ReviewVerdict, Severity};

use super::drafts::DraftStore;
use super::test_check::TestCheck;
use crate::browser::dom::query;
use crate::state::review::Reviewer;
use crate::widgets::translation::{phrase, replaced};

/// The editor. The numbers belong to an invisible copy of the text behind it, so they stay beside their lines
/// when those wrap.
#[component]
pub(super) fn Editor(
    store: DraftStore,
    field: NodeRef<Textarea>,
    verdict: RwSignal<Option<ReviewVerdict>>,
) -> impl IntoView {
    let lines = move || {
        let verdict = verdict.read();
        let error_lines: Vec<u32> =
            verdict.iter().flat_map(ReviewVerdict::errors).map(|error| error.line).collect();
        let line = |(text, number): (&str, u32)| {
            view! { <div class:wrong=error_lines.contains(&number)>{text.to_owned()}</div> }
        };
        lesson_editor::lines(&store.text.read()).zip(1..).map(line).collect_view()
    };
    view! {
        <div class="editor">
            <div class="editor__sheet">
                <div class="editor__lines" translate="no" aria-hidden="true">{lines}</div>
                <textarea
                    aria-label="Your lesson, in Markdown"
                    spellcheck="false"
                    autocapitalize="off"
                    node_ref=field
                    prop:value=move || store.text.get()
                    on:input=move |event| store.edit(&event_target_value(&event))
                    on:paste=move |event| store.take_pasted(&event)
                ></textarea>
            </div>
        </div>
    }
    .into_any()
}

/// The state of the check, and its findings.
#[component]
pub(super) fn Findings(
    field: NodeRef<Textarea>,
    verdict: RwSignal<Option<ReviewVerdict>>,
    trial: RwSignal<Option<TrialState>>,
    is_figure: Memo<bool>,
    reviewer: Reviewer,
    /// The buttons beside the summary.
    children: Children,
) -> impl IntoView {
    let summary = move || match verdict.read().as_ref() {
        Some(verdict) => lesson_editor::summary(verdict, trial.read().as_ref(), is_figure.get()),
        None if reviewer.percent.read().is_some() => String::new(),
        None => "Not checked yet. The text is checked after each edit.".to_owned(),
    };
    let row = move |Finding { severity, line, what }: Finding| {
        let is_error = severity == Severity::Error;
        let place = format!("{} in line {line}:", if is_error { "Error" } else { "Advice" });
        view! {
            <li>
                <button type="button" class:wrong=is_error on:click=move |_| go_to_line(field, line)>
                    <b>{place}</b>" "{what}
                </button>
            </li>
        }
    };
    let rows = move || {
        let findings = verdict.read().as_ref().map(|verdict| {
            lesson_editor::findings(verdict, trial.read().as_ref(), is_figure.get())
        });
        findings.unwrap_or_default().into_iter().map(row).collect_view()
    };
    view! {
        <section class="findings" aria-label="Errors and advice">
            <div class="findings__state">
                <p role="status">{move || phrase(summary())}</p>{reviewer.view()}{children()}
            </div>
            <ul>{replaced(rows)}</ul>
            <TestCheck verdict/>
        </section>
    }
    .into_any()
}

/// Selects a line, and scrolls it to the middle of the editor.
fn go_to_line(field: NodeRef<Textarea>, line: u32) {
    let Some(field) = field.get_untracked() else { return };
    let (start, end) = lesson_editor::range_of_line(&field.value(), line);
    let _ = field.set_selection_range(start, end);
    let _ = field.focus();
    let row = query::<web_sys::HtmlElement>(&format!(".editor__lines > div:nth-of-type({line})"));
    if let (Some(row), Some(editor)) = (row, query::<web_sys::Element>(".editor")) {
        editor.set_scroll_top(row.offset_top() - editor.client_height() / 2);
    }
}
