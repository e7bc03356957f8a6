//! The menu of the playback bar: hops, *Run until*, undo and redo, the other runs, details and the seed.

use leptos::prelude::*;
use windtunnel_model::BranchInfo;
use windtunnel_player::{Player, PlayerCommand};
use windtunnel_query::format::seconds;
use windtunnel_text::grouped;

use crate::actions::names::named_phrase;
use crate::state::handle::PlayerHandle;
use crate::widgets::icon::{Icon, IconView};
use crate::widgets::popover::Popover;
use crate::widgets::toggles::Checkbox;
use crate::widgets::translation::phrase;

/// The button, and the menu that it opens.
#[component]
pub(super) fn PlaybackMenu() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let open = RwSignal::new(false);
    let done = Trigger::new();
    let button = Icon::More.view().into_any();
    let name = Signal::stored(Some("More playback controls".to_owned()));
    view! {
        <Popover class="playback__menu" button=button name=name done=done open=open>
            <Show when=move || open.get()>
                {hops(player)} {run_until_items(player, done)} {runs(player, done)} {details(player)}
            </Show>
        </Popover>
    }
    .into_any()
}

fn hops(player: PlayerHandle) -> impl IntoView {
    let item = move |name: &'static str, command: PlayerCommand| {
        let press = move |_| player.dispatch(command.clone());
        view! { <button type="button" class="btn" on:click=press>{name}</button> }
    };
    view! {
        <p class="kick">"Follow every hop of a message"</p>
        <div class="playback__pair">
            {item("One hop back", PlayerCommand::HopBack)}
            {item("One hop forward", PlayerCommand::HopForward)}
        </div>
    }
}

/// Returns the conditions to run to. A chosen one is typed at the console, where others can be typed, too.
fn run_until_items(player: PlayerHandle, done: Trigger) -> impl IntoView {
    let run = move |name: &'static str, command: PlayerCommand| {
        let press = move |_| {
            done.notify();
            player.dispatch(command.clone());
        };
        view! { <button type="button" class="menu__item" on:click=press>{name}</button> }
    };
    let conditions =
        player.query(Player::suggested_conditions).into_iter().map(move |suggestion| {
            let line = format!("until {}", suggestion.condition);
            let hint = line.clone();
            let press = move |_| {
                done.notify();
                player.enter_line(&line);
            };
            view! {
                <button type="button" class="menu__item" title=hint on:click=press>
                    {named_phrase(player, suggestion.label)}
                </button>
            }
        });
    view! {
        <div class="playback__list" role="group" aria-label="Run until" data-testid="until">
            <p class="kick">"Run until"</p>
            {run("the next request is answered", PlayerCommand::StepOver)}
            {run("every request is answered", PlayerCommand::RunToIdle)}
            {conditions.collect_view()}
        </div>
    }
}

/// Returns undo, redo and the branches: an action in the past begins a new one, and the old future stays.
fn runs(player: PlayerHandle, done: Trigger) -> impl IntoView {
    let can_undo = Memo::new(move |_| player.model.read().playback.can_undo);
    let can_redo = Memo::new(move |_| player.model.read().playback.can_redo);
    let branches = Memo::new(move |_| player.model.read().playback.branches.clone());
    let item = move |BranchInfo { id, name, from, current }| {
        let press = move |_| {
            done.notify();
            player.dispatch(PlayerCommand::SwitchBranch(id));
        };
        let text = match from {
            Some(at) => format!("Instead, at {}: {name}", seconds(at, false)),
            None => name,
        };
        view! {
            <button type="button" class="menu__item" aria-current=current.then_some("true") on:click=press>
                {named_phrase(player, text)}
            </button>
        }
    };
    view! {
        <div class="playback__list" role="group" aria-label="Runs">
            <p class="kick">"Try something else"</p>
            <button
                type="button"
                class="menu__item"
                aria-disabled=move || (!can_undo.get()).to_string()
                on:click=move |_| player.dispatch(PlayerCommand::Undo)
            >
                "Undo the last action"
            </button>
            <button
                type="button"
                class="menu__item"
                aria-disabled=move || (!can_redo.get()).to_string()
                on:click=move |_| player.dispatch(PlayerCommand::Redo)
            >
                "Redo the undone action"
            </button>
            {move || match branches.get() {
                list if list.len() > 1 => list.into_iter().map(item).collect_view().into_any(),
                _ => view! { <p class="quiet">"Step back and try something different. You can switch \
                    between both runs here until you reload or leave the page."</p> }
                    .into_any(),
            }}
        </div>
    }
}

fn details(player: PlayerHandle) -> impl IntoView {
    let shown = Memo::new(move |_| player.model.read().shows_details);
    let status = Memo::new(move |_| {
        let status = &player.model.read().status;
        format!(
            "Seed {}: the same actions always give the same run. Its {} events so far have the checksum {}.",
            status.seed,
            grouped(status.events),
            status.digest
        )
    });
    let on_change = move |on| player.dispatch(PlayerCommand::ShowDetails(on));
    view! {
        <Checkbox checked=shown on_change>"Details: describe each hop"</Checkbox>
        <p class="quiet" data-testid="status">{move || phrase(status.get())}</p>
    }
}
