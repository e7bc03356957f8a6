//! The branches of history: an action in the past begins a new one, and the old future stays.

use leptos::prelude::*;

use crate::view::PlayerCommand;
use crate::view::base::format::seconds;
use crate::view::model::BranchInfo;

use crate::app::state::handle::PlayerHandle;
use crate::app::widgets::icon::Icon;
use crate::app::widgets::popover::Popover;

/// The button with the branch's name, and the list it opens.
#[component]
pub(crate) fn Branches() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let branches = Memo::new(move |_| player.model.read().playback.branches.clone());
    let chosen = RwSignal::new(0);
    let current = move |branches: &Vec<BranchInfo>| {
        let found = branches.iter().find(|branch| branch.current);
        found.map_or_else(String::new, |branch| branch.name.clone())
    };
    let button = view! {
        {Icon::Branch.view()}
        <span class="branches__name" class:many=move || branches.with(|all| all.len() > 1)>
            {move || branches.with(current)}
        </span>
    };
    let name = Signal::derive(move || {
        branches.with(|all| Some(format!("Branch {} of {}: show all", current(all), all.len())))
    });
    view! {
        <Popover class="branches" button=button.into_any() name=name done=chosen>
            <div class="branches__list" role="group" aria-label="Branches" data-testid="branches">
                {move || {
                    branches
                        .get()
                        .into_iter()
                        .map(|branch| {
                            let id = branch.id;
                            let left = branch.from.map_or_else(
                                || "from the beginning".to_owned(),
                                |(_, at)| format!("left at {}", seconds(at, false)),
                            );
                            view! {
                                <button
                                    type="button"
                                    class="branches__item"
                                    aria-current=branch.current.then_some("true")
                                    on:click=move |_| {
                                        player.dispatch(PlayerCommand::SwitchBranch(id));
                                        chosen.update(|count| *count += 1);
                                    }
                                >
                                    <b>{branch.name}</b>
                                    <span>{branch.what}</span>
                                    <small>{format!("{left}, ends at {}", seconds(branch.end, false))}</small>
                                </button>
                            }
                        })
                        .collect_view()
                }}
                <p class="quiet" hidden=move || branches.with(|all| all.len() > 1)>
                    "Step back and do something else: that starts a new branch, and this one stays here."
                </p>
            </div>
        </Popover>
    }
}
