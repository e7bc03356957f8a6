//! A status table as static HTML, with the elements of the live one in `src/controls`.

use maud::{Markup, html};
use windtunnel_query::outages::availability::{Availability, StatusTableView};

/// Draws a table with its answers.
pub(crate) fn draw(view: &StatusTableView) -> Markup {
    html! {
        div .status-table {
            table aria-label=(view.table.title) {
                thead {
                    tr {
                        th scope="col" { (view.table.title) }
                        @for name in &view.table.columns { th scope="col" { (name) } }
                    }
                }
                tbody {
                    @for (row, states) in view.table.rows.iter().zip(&view.rows) {
                        tr {
                            th scope="row" { (row.label) }
                            @for state in states { td { (answer(*state)) } }
                        }
                    }
                }
            }
            @for note in view.notes() { p { (note) } }
        }
    }
}

fn answer(state: Availability) -> Markup {
    let name = state.name();
    match state.sign() {
        Some(sign) => html! { span data-state=(name) role="img" aria-label=(name) { (sign) } },
        None => html! { span data-state=(name) { (name) } },
    }
}
