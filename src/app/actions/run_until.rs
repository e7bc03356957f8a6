//! *Run until …*: the conditions that make sense for the selected thing.

use leptos::prelude::*;

use crate::app::erased::{on_click, reactive_view, view};
use crate::app::state::handle::Ctx;
use crate::app::widgets::icon::Icon;
use crate::app::widgets::popover::Popover;

/// The button that lists the conditions. A chosen one is typed at the console, where others can be typed,
/// too.
#[component]
pub(crate) fn RunUntil() -> impl IntoView {
    let ctx = expect_context::<Ctx>();
    let (open, done) = (RwSignal::new(false), RwSignal::new(0_u32));
    let button = Icon::Until.view().into_any();
    let name = Signal::stored(Some("Run until …".to_owned()));
    view! {
        <Popover class="until" button=button name=name done=done open=open>
            <div class="until__list" role="group" aria-label="Run until" data-testid="until">
                <p class="kick">"Run until"</p>
                {reactive_view(move || {
                    let mut items = Vec::new();
                    for found in if open.get() { ctx.untils() } else { Vec::new() } {
                        let line = format!("until {}", found.condition);
                        let hint = line.clone();
                        let run = move |_| {
                            done.update(|count| *count += 1);
                            ctx.enter(&line);
                        };
                        items.push(view! {
                            <button type="button" class="until__item" title=hint on:click=on_click(run)>
                                {found.label}
                            </button>
                        });
                    }
                    items
                })}
            </div>
        </Popover>
    }
}
