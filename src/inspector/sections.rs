//! The sections of the inspector: facts, tables, logs, code, reasons.

use leptos::prelude::*;
use leptos::task::spawn_local;
use windtunnel_model::{CauseStep, Fact, MarkState, Row, Section, StripCell, StripState, Tone};
use windtunnel_query::Entity;

use super::entries::{cell_button, entries};
use super::raft_log::raft_log;
use crate::actions::command_link::with_command_links;
use crate::browser::clipboard;
use crate::state::handle::PlayerHandle;
use crate::widgets::icon::{Icon, IconView};

/// The length in characters from which a text in a table may wrap.
const MIN_WRAPPED_CHARS: usize = 14;

pub(crate) fn draw(player: PlayerHandle, section: Section) -> AnyView {
    match section {
        Section::Facts { title, facts } => draw_facts(player, title, facts).into_any(),
        Section::Table { title, columns, rows, truncated, empty } => {
            let remark = if rows.is_empty() { Some(empty.to_owned()) } else { truncated };
            draw_table(player, title, remark, columns, rows).into_any()
        }
        Section::Entries { objects, rows, more, empty } => {
            entries(player, objects, rows, more, empty).into_any()
        }
        Section::Log { members, rows, more, compacted } => {
            raft_log(player, members, rows, more, compacted).into_any()
        }
        Section::Strip { cells, note } => draw_strip(player, cells, note).into_any(),
        Section::Code { title, text, .. } => draw_code(title, text).into_any(),
        Section::Why(reasons) => draw_why(player, reasons).into_any(),
        Section::Note(text) => {
            view! { <p class="quiet note">{with_command_links(player, &text)}</p> }.into_any()
        }
    }
}

fn draw_facts(player: PlayerHandle, heading: Option<String>, facts: Vec<Fact>) -> impl IntoView {
    let items = facts.into_iter().map(|Fact { name, value: text, was, entity }| {
        let changed = was.is_some();
        let was = was.map(|was| view! { <s class="was">{was}</s> " → " });
        view! {
            <div class:changed=changed>
                <dt>{name}</dt>
                <dd>{was}{value(player, text, entity)}</dd>
            </div>
        }
    });
    view! { <section class="facts">{title(heading)}<dl>{items.collect_view()}</dl></section> }
}

fn draw_table(
    player: PlayerHandle,
    heading: Option<String>,
    remark: Option<String>,
    columns: Vec<&'static str>,
    rows: Vec<Row>,
) -> impl IntoView {
    let is_empty = rows.is_empty();
    view! {
        <section class="table">
            {title(heading)}
            {remark.map(|text| view! { <p class="quiet">{text}</p> })}
            <table hidden=is_empty>
                <thead>
                    <tr>{columns.into_iter().map(|name| view! { <th scope="col">{name}</th> }).collect_view()}</tr>
                </thead>
                <tbody>{rows.into_iter().map(|row| draw_row(player, row)).collect_view()}</tbody>
            </table>
        </section>
    }
}

/// Draws a row of a table. Its first cell has the row's colour, and leads to its entity.
fn draw_row(player: PlayerHandle, row: Row) -> impl IntoView {
    let cells = row.cells.into_iter().enumerate().map(|(column, text)| {
        let tooltip = text.clone();
        let may_wrap = text.len() > MIN_WRAPPED_CHARS;
        if column > 0 {
            let text = view! { <span class="cell-text">{text}</span> };
            return view! { <td class:long=may_wrap title=tooltip>{text}</td> }.into_any();
        }
        let tone = row.tone.unwrap_or(Tone::Text).var();
        let link = value(player, text, row.entity.clone());
        view! { <td class:long=may_wrap style:color=tone title=tooltip>{link}</td> }.into_any()
    });
    view! { <tr class:changed=row.changed>{cells.collect_view()}</tr> }
}

fn draw_strip(player: PlayerHandle, cells: Vec<StripCell>, note: String) -> impl IntoView {
    let cells = cells.into_iter().map(|cell| {
        let (class, state) = match cell.state {
            StripState::Done => ("strip__cell done", "acknowledged, or in need of no ack"),
            StripState::Out => ("strip__cell out", MarkState::AckPending.style().words),
            StripState::Again => ("strip__cell again", MarkState::Redelivery.style().words),
            StripState::Next => ("strip__cell", MarkState::Undelivered.style().words),
            StripState::Other => ("strip__cell other", "not for this consumer"),
            StripState::Never => ("strip__cell again other", "reached max deliver, or missed"),
        };
        let name = format!("sequence {}, {state}", cell.seq);
        cell_button(player, cell.entity, class, name, cell.seq.to_string())
    });
    view! {
        <section class="strip">
            <div class="strip__cells">{cells.collect_view()}</div>
            <p class="strip__note">{note}</p>
        </section>
    }
}

fn draw_code(heading: Option<String>, text: String) -> impl IntoView {
    let copied = text.clone();
    view! {
        <section class="code">
            {title(heading)}
            <button type="button" class="btn ghost code__copy" on:click=move |_| copy(&copied)>
                {Icon::Copy.view()}
                <span>"Copy"</span>
            </button>
            <pre tabindex="0">{text}</pre>
        </section>
    }
}

/// Draws the causes of an event, back to the first one.
fn draw_why(player: PlayerHandle, reasons: Vec<CauseStep>) -> impl IntoView {
    let items = reasons.into_iter().map(|reason| {
        let tone = reason.class.map_or(Tone::Muted, |class| class.token()).var();
        let select = move |_| player.select(Some(reason.entity.clone()));
        view! {
            <li>
                <span class="why__at">{reason.at}</span>
                <button type="button" class="why__what" on:click=select>
                    <i class="why__dot" style:background=tone></i>
                    {reason.text}
                </button>
            </li>
        }
    });
    view! {
        <section class="why" data-testid="why">
            <h3 class="kick">"Why?"</h3>
            <ol>{items.collect_view()}</ol>
        </section>
    }
}

fn title(title: Option<String>) -> impl IntoView {
    title.map(|title| view! { <h3 class="kick">{title}</h3> })
}

/// Draws a value, with a link if it stands for a thing.
fn value(player: PlayerHandle, text: String, entity: Option<Entity>) -> AnyView {
    match entity {
        None => view! { <span>{text}</span> }.into_any(),
        Some(entity) => view! {
            <button type="button" class="entity" on:click=move |_| player.select(Some(entity.clone()))>{text}</button>
        }.into_any(),
    }
}

/// Copies a text to the clipboard, if the page may.
fn copy(text: &str) {
    let copying = clipboard::copy(text.to_owned());
    spawn_local(async { _ = copying.await });
}
