//! The status table of a playground or a lesson. `crates/site` draws the same elements for the static page.

use std::sync::Arc;

use leptos::prelude::*;
use windtunnel_query::outages::availability::{Availability, StatusTableView};

use crate::state::announcer::AnnouncementPart;
use crate::state::handle::PlayerHandle;
use crate::widgets::translation::replaced;

/// The table that is in view, with its answers.
type Current = Memo<Option<Arc<StatusTableView>>>;

/// The table that is in view, if there is one. Only the contents of its cells are replaced, so that a screen
/// reader keeps its place.
#[component]
pub(crate) fn StatusTable() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let current: Current = Memo::new(move |_| player.model.read().status_table.clone());
    let table = Memo::new(move |_| current.get().map(|it| Arc::clone(&it.table)));
    let notes = Memo::new(move |_| current.get().map(|it| it.notes()).unwrap_or_default());
    Effect::new(move |before: Option<Option<Arc<StatusTableView>>>| {
        let now = current.get()?;
        if let Some(before) = before.flatten().filter(|before| before.table == now.table) {
            player
                .announcer
                .append(AnnouncementPart::StatusTable, &describe_changes(&before, &now));
        }
        Some(now)
    });
    let lang = player.lesson_lang();
    replaced(move || {
        let table = table.get()?;
        let headings =
            table.columns.iter().map(|name| view! { <th scope="col">{name.clone()}</th> });
        let rows = table.rows.iter().enumerate().map(|(index, row)| {
            let cells = (0..row.cells.len()).map(|column| cell(current, index, column));
            view! { <tr><th scope="row" lang=lang>{row.label.clone()}</th>{cells.collect_view()}</tr> }
        });
        let draw_notes =
            move || notes.get().into_iter().map(|note| view! { <p>{note}</p> }).collect_view();
        Some(view! {
            <div class="status-table">
                <table aria-label=table.title.clone()>
                    <thead lang=lang>
                        <tr><th scope="col">{table.title.clone()}</th>{headings.collect_view()}</tr>
                    </thead>
                    <tbody>{rows.collect_view()}</tbody>
                </table>
                {replaced(draw_notes)}
            </div>
        })
    })
}

/// Returns a line for each row that has changed, with the new answers in it.
fn describe_changes(before: &StatusTableView, now: &StatusTableView) -> String {
    let mut lines = Vec::new();
    for ((row, old), new) in now.table.rows.iter().zip(&before.rows).zip(&now.rows) {
        let cells = now.table.columns.iter().zip(old).zip(new);
        let changed: Vec<String> = cells
            .filter(|((_, old), new)| old != new)
            .map(|((column, _), new)| format!("{column} {}", new.name()))
            .collect();
        if !changed.is_empty() {
            lines.push(format!("{}: {}", row.label, changed.join(", ")));
        }
    }
    lines.join("\n")
}

fn cell(current: Current, row: usize, column: usize) -> AnyView {
    let state = Memo::new(move |_| current.get()?.rows.get(row)?.get(column).copied());
    view! { <td>{replaced(move || state.get().map(answer))}</td> }.into_any()
}

/// Draws a word, or a sign with that word as its name.
fn answer(state: Availability) -> AnyView {
    let name = state.name();
    match state.sign() {
        Some(sign) => {
            view! { <span data-state=name role="img" aria-label=name>{sign}</span> }.into_any()
        }
        None => view! { <span data-state=name>{name}</span> }.into_any(),
    }
}
