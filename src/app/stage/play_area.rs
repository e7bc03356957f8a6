//! The stage with everything above it: the menu of a thing, notices, and work in progress.

use leptos::html::Div;
use leptos::prelude::*;

use crate::view::PlayerCommand;
use crate::view::base::format::rounded;

use super::Stage;
use crate::app::actions::context_menu::Menu;
use crate::app::actions::faults::CutNote;
use crate::app::actions::form::ActionForm;
use crate::app::actions::present::Leave;
use crate::app::erased::{Memo, on_click, reactive_view, view};
use crate::app::state::handle::Ctx;
use crate::app::widgets::icon::Icon;

/// The stage and its notices.
#[component]
pub(crate) fn PlayArea(
    /// Its element.
    stage: NodeRef<Div>,
    /// True if it accepts dropped files.
    files: bool,
    /// An error of the page itself.
    trouble: RwSignal<Option<String>>,
) -> impl IntoView {
    let ctx = expect_context::<Ctx>();
    let notice = Memo::new(move |_| ctx.frame.read().notice.clone());
    let busy = Memo::new(move |_| ctx.frame.read().transport.busy.clone());
    let passing = Memo::new(move |_| ctx.frame.read().film.as_ref()?.passing.clone());
    view! {
        <div class="stage" id="stage" tabindex="-1" node_ref=stage>
            <Stage files=files/>
            <CutNote/>
            <Menu/>
            <ActionForm/>
            <Leave/>
            <div class="notices" role="alert" data-testid="notice">
                {reactive_view(move || trouble.get().map(|text| note(text, move || trouble.set(None))))}
                {reactive_view(move || {
                    notice.get().map(|text| note(text, move || ctx.send(PlayerCommand::DismissNotice)))
                })}
            </div>
            {reactive_view(move || {
                passing
                    .get()
                    .map(|time| view! { <p class="passing" data-testid="passing">{Icon::Skip.view()}{time}</p> })
            })}
            {reactive_view(move || {
                busy.get()
                    .map(|busy| {
                        view! {
                            <p class="busy" role="status">
                                <span>{busy.what}</span>
                                <progress max="1" value=busy.done.map(|done| rounded(done, 3).to_string())></progress>
                                <button type="button" class="btn" on:click=on_click(move |_| ctx.send(PlayerCommand::Cancel))>"Stop"</button>
                            </p>
                        }
                    })
            })}
        </div>
    }
}

fn note(text: String, dismiss: impl Fn() + 'static) -> AnyView {
    view! {
        <p class="notice">
            <span>{text}</span>
            <button type="button" class="btn ghost" on:click=on_click(move |_| dismiss())>"Dismiss"</button>
        </p>
    }
}
