//! Keys with their revisions and objects with their chunks, as the inspector lists them, and the switch to
//! the plain stream.

use leptos::prelude::*;
use windtunnel_model::{CellKind, EntryCell, ShownAs, StoredEntry, TimeLeft, px};
use windtunnel_player::PlayerCommand;
use windtunnel_query::Entity;

use crate::actions::buttons::action_buttons;
use crate::state::handle::PlayerHandle;

/// Returns the switch between a bucket or store and its plain stream.
pub(crate) fn view_switch(player: PlayerHandle, stream: Entity, shown: ShownAs) -> impl IntoView {
    let buttons = shown.words.into_iter().enumerate().map(|(n, word)| {
        // The second word names the plain stream.
        let is_active = (n == 1) == shown.plain;
        let stream = stream.clone();
        let press = move |_| {
            if !is_active {
                player.dispatch(PlayerCommand::SwitchView(stream.clone()));
            }
        };
        view! {
            <button type="button" class:on=is_active aria-pressed=is_active.to_string() on:click=press>
                {word}
            </button>
        }
    });
    view! { <div class="shown-as" role="group" aria-label="Shown as">{buttons.collect_view()}</div> }
}

/// Returns the list of keys, or of objects if `is_object_store`. `hidden_count` further rows can be
/// requested, and `empty_text` is shown if there are none.
pub(crate) fn entries(
    player: PlayerHandle,
    is_object_store: bool,
    rows: Vec<StoredEntry>,
    hidden_count: usize,
    empty_text: &'static str,
) -> impl IntoView {
    let is_empty = rows.is_empty();
    view! {
        <section class="holdings" class:objects=is_object_store data-testid="holdings">
            {is_empty.then(|| view! { <p class="quiet">{empty_text}</p> })}
            <ul hidden=is_empty>{rows.into_iter().map(|row| entry(player, row)).collect_view()}</ul>
            {more_button(player, hidden_count as u64, "left")}
        </section>
    }
}

fn entry(player: PlayerHandle, row: StoredEntry) -> impl IntoView {
    let left_out = row.left_out;
    // A key or object is known by its newest message.
    let newest = row.cells.last().filter(|cell| cell.kind != CellKind::Orphan);
    let newest = newest.map(|cell| cell.entity.clone());
    let state = row.state.map(super::badge);
    let facts =
        row.facts.into_iter().map(|it| view! { <div><dt>{it.name}</dt><dd>{it.value}</dd></div> });
    let time_left = row.left.map(|TimeLeft { share, words }| {
        view! {
            <p class="holding__left">
                <span class="holding__bar" aria-hidden="true">
                    <i style:width=format!("{}%", px(share * 100.0))></i>
                </span>
                {words}
            </p>
        }
    });
    view! {
        <li class:changed=row.changed>
            <h3>{row.name} {state}</h3>
            {row.age.map(|age| view! { <span class="holding__age">{age}</span> })}
            <div class="strip__cells">
                {row.cells.into_iter().map(|it| cell(player, it)).collect_view()}
                {(left_out > 0).then(|| view! { <span class="quiet">{format!("+{left_out} more")}</span> })}
            </div>
            {row.value.map(|value| view! { <p class="holding__value">{value}</p> })}
            {time_left}
            {newest.map(|entity| action_buttons(player, &entity))}
            {row.copies.into_iter().map(|copy| replica_row(copy.server, copy.has)).collect_view()}
            <dl>{facts.collect_view()}</dl>
        </li>
    }
}

fn cell(player: PlayerHandle, cell: EntryCell) -> impl IntoView {
    let class = match cell.kind {
        CellKind::Live
        | CellKind::Current
        | CellKind::Unflushed
        | CellKind::Retained
        | CellKind::Damaged => "strip__cell hold live",
        CellKind::Old => "strip__cell hold",
        CellKind::Tombstone => "strip__cell hold tombstone",
        CellKind::Orphan => "strip__cell hold orphan",
        CellKind::Gap
        | CellKind::Hole
        | CellKind::Appended
        | CellKind::Expected
        | CellKind::Missing
        | CellKind::Lost => "strip__cell other",
    };
    cell_button(player, cell.entity, class, cell.a11y, cell.text)
}

/// Draws a message as a small button that selects it.
pub(super) fn cell_button(
    player: PlayerHandle,
    message: Entity,
    class: &'static str,
    name: String,
    text: String,
) -> impl IntoView {
    let select = move |_| player.select(Some(message.clone()));
    view! {
        <button type="button" class=class title=name.clone() aria-label=name on:click=select>{text}</button>
    }
}

/// Draws the button that asks for more rows, if any are hidden.
pub(super) fn more_button(player: PlayerHandle, hidden_count: u64, word: &str) -> Option<AnyView> {
    let label = (hidden_count > 0).then(|| format!("Show more ({hidden_count} {word})"))?;
    let show = move |_| player.dispatch(PlayerCommand::MoreRows);
    Some(
        view! { <button type="button" class="btn log__more" on:click=show>{label}</button> }
            .into_any(),
    )
}

/// Returns a row that shows which of an entry's messages a server has.
fn replica_row(name: String, has: Vec<bool>) -> impl IntoView {
    let total = has.len();
    let stored = has.iter().filter(|has| **has).count();
    view! {
        <p class="holding__copy">
            <span>{name}</span>
            <span class="holding__marks" aria-hidden="true">
                {has.into_iter().map(|has| view! { <i class:has=has></i> }).collect_view()}
            </span>
            <span>{format!("{stored} of {total}")}</span>
        </p>
    }
}
