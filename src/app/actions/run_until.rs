//! *Run until …*: the conditions that make sense for the selected thing.

use leptos::prelude::*;

use crate::app::state::handle::PlayerHandle;
use crate::app::widgets::icon::Icon;
use crate::app::widgets::popover::Popover;
use crate::view::actions::run_until::Suggestion;

/// The button that lists the conditions. A chosen one is typed at the console, where others can be typed,
/// too.
#[component]
pub(crate) fn RunUntil() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let (open, done) = (RwSignal::new(false), RwSignal::new(0_u32));
    let button = Icon::Until.view().into_any();
    let name = Signal::stored(Some("Run until …".to_owned()));
    view! {
        <Popover class="until" button=button name=name done=done open=open>
            <div class="until__list" role="group" aria-label="Run until" data-testid="until">
                <p class="kick">"Run until"</p>
                {move || {
                    let suggestions = if open.get() { player.run_until_suggestions() } else { Vec::new() };
                    let item = |found: Suggestion| {
                        let line = format!("until {}", found.condition);
                        let hint = line.clone();
                        let run = move |_| {
                            done.update(|count| *count += 1);
                            player.enter_line(&line);
                        };
                        view! { <button type="button" class="until__item" title=hint on:click=run>{found.label}</button> }
                    };
                    suggestions.into_iter().map(item).collect_view()
                }}
            </div>
        </Popover>
    }
}
