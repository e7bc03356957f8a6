//! The status of the selected thing: why messages are still stored or gone, and what each reader has done
//! with them.

use leptos::prelude::*;
use windtunnel_model::StatusLine;
use windtunnel_query::Entity;

use crate::actions::command_link::with_command_links;
use crate::actions::names::named_phrase;
use crate::state::handle::PlayerHandle;

/// The place of the status in the inspector.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum StatusPlace {
    /// Above everything else, for a message.
    First,
    /// Between the buttons and the tabs.
    AboveTabs,
    /// Below the keys of a bucket or the objects of a store, which users look for first.
    BelowTabs,
}

#[component]
pub(super) fn Status() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let lines = Memo::new(move |_| player.model.read().status_lines.clone());
    view! {
        <Show when=move || !lines.read().is_empty()>
            <section class="status" aria-label="Status" data-testid="status">
                <h3>"Status"</h3>
                <dl>
                    <For each=move || 0..lines.read().len() key=|index| *index let:index>
                        {line_view(player, Memo::new(move |_| lines.read().get(index).cloned()))}
                    </For>
                </dl>
            </section>
        </Show>
    }
    .into_any()
}

/// Draws a line. Its button stays in place while only its numbers change.
fn line_view(player: PlayerHandle, line: Memo<Option<StatusLine>>) -> AnyView {
    let title = Memo::new(move |_| line.get().map(|it| (it.title, it.entity)));
    let text = Memo::new(move |_| line.get().map(|it| it.text));
    let draw_title = move |(title, entity): (String, Option<Entity>)| match entity {
        None => named_phrase(player, title),
        Some(entity) => {
            let select = move |_| player.select(Some(entity.clone()));
            view! {
                <button type="button" class="entity" on:click=select>{named_phrase(player, title)}</button>
            }
                .into_any()
        }
    };
    view! {
        <div class:status__trouble=move || line.read().as_ref().is_some_and(|it| it.is_trouble)>
            <dt>{move || title.get().map(draw_title)}</dt>
            <dd>{move || text.get().map(|text| with_command_links(player, &text))}</dd>
        </div>
    }
    .into_any()
}
