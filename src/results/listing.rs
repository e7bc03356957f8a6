//! The messages behind a count, or the values of a chart. A click on a row goes to its moment.

use leptos::html::Section;
use leptos::prelude::*;
use windtunnel_panels::results::{Listing, ListingRow};

use super::Tab;
use crate::widgets::icon::{Icon, IconView};

/// A listing, which takes the focus when it opens.
#[component]
pub(super) fn ListingPanel(tab: Tab, listing: Listing) -> impl IntoView {
    let Listing { run, title, note, columns, rows } = listing;
    let panel = NodeRef::<Section>::new();
    Effect::new(move |_| panel.get().map(|panel| panel.focus().is_ok()));
    let on_key = move |event: web_sys::KeyboardEvent| {
        if event.key() == "Escape" {
            event.stop_propagation();
            tab.close();
        }
    };
    let row = move |ListingRow { time, target, cells }| {
        let label = format!("Go to {time}");
        view! {
            <tr on:click=move |_| tab.visit(run, target)>
                <td><button type="button" aria-label=label>{time}</button></td>
                {cells.into_iter().map(|text| view! { <td>{text}</td> }).collect_view()}
            </tr>
        }
    };
    let table = if rows.is_empty() {
        view! { <p class="results__empty">"None so far."</p> }.into_any()
    } else {
        let heads = columns.into_iter().map(|name| view! { <th scope="col">{name}</th> });
        view! {
            <table>
                <thead><tr><th scope="col">"Go to"</th>{heads.collect_view()}</tr></thead>
                <tbody translate="no">{rows.into_iter().map(row).collect_view()}</tbody>
            </table>
        }
        .into_any()
    };
    let name = title.clone();
    let close = move |_| tab.close();
    view! {
        <section class="listing" tabindex="-1" aria-label=name node_ref=panel on:keydown=on_key>
            <div class="listing__head">
                <p><strong>{title}"."</strong>" "{note}</p>
                <button type="button" class="btn ghost" aria-label="Close the list" on:click=close>
                    {Icon::Close.view()}
                </button>
            </div>
            <div class="listing__rows">{table}</div>
        </section>
    }
    .into_any()
}
