//! The wire view: the exact protocol lines around this moment.

use std::sync::Arc;

use leptos::html::Div;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use windtunnel_model::WireLine;
use windtunnel_player::PlayerCommand;
use windtunnel_query::Entity;
use windtunnel_text::count;

use crate::state::handle::PlayerHandle;

/// The height of the upper edge in which lines fade, in pixels: see the style sheet.
const FADE_HEIGHT: i32 = 14;

/// The protocol lines.
#[component]
pub(crate) fn Wire() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    player.watch_wire();
    let lines = Memo::new(move |_| player.model.read().wire.clone());
    let list = NodeRef::<Div>::new();
    // The list scrolls only when the newest or the current line changes, not on a highlight: a hovered line
    // must stay under the pointer.
    let newest = Memo::new(move |_| {
        lines.with(|lines| {
            let now = lines.iter().find(|line| line.now);
            (lines.last().map(|line| line.event), now.map(|line| line.event))
        })
    });
    Effect::new(move |_| {
        // Read, not only tracked: a memo that nothing reads is never updated.
        newest.get();
        if let Some(list) = list.get() {
            request_animation_frame(move || show_newest(&list));
        }
    });
    view! {
        <div class="wire">
            <div
                class="wire__lines"
                node_ref=list
                data-testid="wire"
                tabindex="0"
                role="region"
                aria-label="Protocol lines"
            >
                <div class="wire__all">
                    // The event id is not enough as a key: on another branch, the same id is another event.
                    <For
                        each=move || lines.with(|lines| lines.to_vec())
                        key=|line| (line.event, line.at, line.rest.clone(), line.body.clone())
                        children=move |line| wire_line(player, lines, line)
                    />
                    <Show when=move || lines.read().is_empty()>
                        <p class="quiet">"Nothing has been sent yet. Publish something."</p>
                    </Show>
                </div>
            </div>
        </div>
    }
}

/// The fields of a [`WireLine`] that change while it is in the list.
#[derive(Clone, Copy, Default, PartialEq)]
struct Marks {
    highlighted: bool,
    now: bool,
}

/// Returns a line. Only its marks change while it is in the list.
fn wire_line(
    player: PlayerHandle,
    lines: Memo<Arc<Vec<WireLine>>>,
    line: WireLine,
) -> impl IntoView {
    let event = line.event;
    let marks = Memo::new(move |_| {
        let lines = lines.read();
        let line = lines.iter().find(|line| line.event == event);
        line.map(|it| Marks { highlighted: it.highlighted, now: it.now }).unwrap_or_default()
    });
    let link = line.link.map(|link| format!(" · {link}")).unwrap_or_default();
    let hover = move |entity| player.dispatch(PlayerCommand::Hover(entity));
    view! {
        <button
            type="button"
            class="wire__line"
            class:hot=move || marks.get().highlighted
            class:now=move || marks.get().now
            data-entity=Entity::Event(event).id()
            title=format!("{} to {}, {}", line.from, line.to, count(line.bytes as u64, "byte"))
            on:click=move |_| player.select(Some(Entity::Event(event)))
            on:pointerenter=move |_| hover(Some(Entity::Event(event)))
            on:pointerleave=move |_| hover(None)
        >
            <span class="wire__way">{format!("{} → {}{link}", line.from, line.to)}</span>
            <span class="wire__verb" style:color=line.class.token().var()>{line.verb}</span>
            <span class="wire__rest">{format!(" {}", line.rest)}</span>
            <span class="wire__body">{line.body.join("\n")}</span>
        </button>
    }
}

/// Scrolls to the newest lines, or to the beginning of those of this moment if not all of them fit.
fn show_newest(list: &web_sys::HtmlElement) {
    let now = list.query_selector(".wire__line.now").ok().flatten();
    let now = now.and_then(|line| line.dyn_into::<web_sys::HtmlElement>().ok());
    let end = list.scroll_height() - list.client_height();
    list.set_scroll_top(now.map_or(end, |line| end.min(line.offset_top() - FADE_HEIGHT)));
}
