//! The faults of the selected thing that have a value: for each a row of values, as buttons in the inspector
//! and in *Faults*, and as items in the menu of the stage.
//!
//! The elements stay when the value changes, so that the pressed one keeps the focus. A value that would be
//! refused can still be pressed; the page then says why.

use leptos::prelude::*;
use windtunnel_engine::world::Input;
use windtunnel_model::{FaultLevel, FaultLevels};

use crate::state::handle::PlayerHandle;
use crate::widgets::icon::{Icon, IconView};
use crate::widgets::translation::replaced;

/// Returns a row of values for each fault. With `in_menu`, they are items of the context menu.
pub(crate) fn fault_levels(
    player: PlayerHandle,
    in_menu: bool,
    apply: Callback<Input>,
) -> impl IntoView {
    let current_rows = Memo::new(move |_| player.model.read().faults.levels.clone());
    // The rows without the state of each choice, so that a change of state does not redraw them.
    let offered = Memo::new(move |_| {
        let mut rows = current_rows.get();
        for choice in rows.iter_mut().flat_map(|levels| &mut levels.choices) {
            (choice.on, choice.refused) = (false, None);
        }
        rows
    });
    let state = move |levels: usize, choice: usize| {
        let choice = |rows: &Vec<FaultLevels>| rows.get(levels)?.choices.get(choice).cloned();
        current_rows.with(choice).map_or((false, None), |choice| (choice.on, choice.refused))
    };
    let row = move |(row_index, levels): (usize, FaultLevels)| {
        let value = |(choice_index, FaultLevel { text, fault, input, .. }): (usize, FaultLevel)| {
            let label = format!("{} {text}", levels.name);
            let state = Memo::new(move |_| state(row_index, choice_index));
            let aria_state =
                move |applies: bool| applies.then(|| state.with(|(on, _)| on.to_string()));
            let refused = move || state.with(|(_, why)| why.clone());
            view! {
                <button
                    type="button"
                    class="dial__value"
                    class:danger=fault
                    role=in_menu.then_some("menuitemradio")
                    tabindex=in_menu.then_some("-1")
                    aria-label=label
                    aria-checked=move || aria_state(in_menu)
                    aria-pressed=move || aria_state(!in_menu)
                    aria-disabled=move || refused().is_some().to_string()
                    title=refused
                    on:click=move |_| apply.run(input.clone())
                >
                    {text}
                </button>
            }
        };
        let values = levels.choices.into_iter().enumerate().map(value).collect_view();
        view! {
            <div class="dial" role="group" aria-label=levels.name>
                <p class="dial__name" aria-hidden="true">{Icon::for_action(levels.kind).view()} {levels.name}</p>
                <div class="dial__values">{values}</div>
            </div>
        }
    };
    replaced(move || offered.get().into_iter().enumerate().map(row).collect_view())
}
