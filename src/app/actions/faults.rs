//! The active faults, and the faults that concern several things: a partition, chosen from a list or drawn
//! over the stage.

use leptos::prelude::*;

use crate::view::model::ActiveFault;
use crate::world::Input;
use crate::world::faults::{CRASH, partition};

use crate::app::browser::dom::query;
use crate::app::state::handle::PlayerHandle;
use crate::app::state::overlays::Overlays;
use crate::app::widgets::icon::Icon;
use crate::app::widgets::popover::Popover;

/// The button with the number of active faults; it opens the list and the partition.
#[component]
pub(crate) fn FaultList() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let overlays = expect_context::<Overlays>();
    let active = Memo::new(move |_| player.model.read().faults.active.clone());
    let parties = Memo::new(move |_| player.model.read().faults.parties.clone());
    let ticked = RwSignal::new(Vec::<String>::new());
    let done = RwSignal::new(0_u32);
    let button = view! {
        {Icon::Bolt.view()}
        <span>"Faults"</span>
        {move || {
            let count = active.with(Vec::len);
            (count > 0).then(|| view! { <span class="fault-list__count">{format!("{count} active")}</span> })
        }}
    };
    let close = move || done.update(|n| *n += 1);
    let part = move |_| {
        let (one, other): (Vec<String>, Vec<String>) = parties
            .get_untracked()
            .into_iter()
            .partition(|name| ticked.with_untracked(|ticked| ticked.contains(name)));
        if one.is_empty() || other.is_empty() {
            return;
        }
        let silent = overlays.silent.get_untracked();
        player.apply_input(Input::Fault(partition(&[one, other], silent)));
        ticked.set(Vec::new());
        close();
    };
    // The server whose crash is most instructive.
    let leader = Memo::new(move |_| {
        let model = player.model.read();
        let leader = model.stage.servers.iter().find(|server| server.crowned)?;
        Some((leader.full_name.to_string(), leader.name.text.clone()))
    });
    let idle = move || {
        let count = ticked.with(Vec::len);
        count == 0 || parties.with(|all| count >= all.len())
    };
    view! {
        <Popover class="fault-list" button=button.into_any() done=done>
            <section class="fault-list__part" data-testid="broken">
                {move || {
                    leader
                        .get()
                        .map(|(process, name)| {
                            let kill = move |_| {
                                player.apply_input(CRASH.at(process.clone()));
                                close();
                            };
                            view! {
                                <button type="button" class="btn danger" on:click=kill>
                                    {Icon::Fault(&CRASH).view()}
                                    <span>{format!("Kill leader {name}")}</span>
                                </button>
                            }
                        })
                }}
                <h2 class="kick">"Active faults"</h2>
                <button
                    type="button"
                    class="btn"
                    aria-disabled=move || active.with(Vec::is_empty).to_string()
                    on:click=move |_| {
                        if !active.with_untracked(Vec::is_empty) {
                            player.apply_input(Input::HealAll);
                            // The effect should be visible.
                            close();
                        }
                    }
                >
                    {Icon::Heal.view()}
                    <span>"Heal all"</span>
                </button>
                {move || list(player, active.get(), done)}
                <p class="quiet">"To break one thing, select it."</p>
            </section>
            <section class="fault-list__part" data-testid="partition">
                <h2 class="kick">"Partition"</h2>
                <fieldset class="fault-list__sides">
                    <legend>"Isolate from the others"</legend>
                    {move || {
                        parties.get().into_iter().map(|name| side_checkbox(ticked, name)).collect_view()
                    }}
                </fieldset>
                <label class="check">
                    <input
                        type="checkbox"
                        prop:checked=move || overlays.silent.get()
                        on:change=move |event| overlays.silent.set(event_target_checked(&event))
                    />
                    "Drop silently (no TCP reset)"
                </label>
                <div class="fault-list__row">
                    <button type="button" class="btn danger" aria-disabled=move || idle().to_string() on:click=part>
                        {Icon::Scissors.view()}
                        <span>"Isolate selected"</span>
                    </button>
                    <button
                        type="button"
                        class="btn danger"
                        on:click=move |_| {
                            overlays.cutting.set(true);
                            close();
                        }
                    >
                        {Icon::Scissors.view()}
                        <span>"Draw a line to cut"</span>
                    </button>
                </div>
            </section>
        </Popover>
    }.into_any()
}

/// Returns the active faults. The panel closes when one is selected or the last one is healed; until then,
/// the next one can be healed.
fn list(player: PlayerHandle, active: Vec<ActiveFault>, done: RwSignal<u32>) -> AnyView {
    let is_last = active.len() == 1;
    if active.is_empty() {
        return view! { <p class="quiet">"Nothing is broken."</p> }.into_any();
    }
    let rows = active.into_iter().map(|ActiveFault { text, entity, heal_inputs }| {
        let label = format!("Heal: {text}");
        let show = move |_| {
            player.select(Some(entity.clone()));
            done.update(|n| *n += 1);
        };
        view! {
            <li>
                <button type="button" class="entity" on:click=show>{text}</button>
                {(!heal_inputs.is_empty())
                    .then(|| {
                        let heal = move |_| {
                            heal_inputs.iter().for_each(|input| player.apply_input(input.clone()));
                            if is_last {
                                done.update(|n| *n += 1);
                            }
                        };
                        view! {
                            <button type="button" class="btn ghost" aria-label=label on:click=heal>
                                {Icon::Heal.view()}
                                <span>"Heal"</span>
                            </button>
                        }
                    })}
            </li>
        }
    });
    view! { <ul class="fault-list__list">{rows.collect_view()}</ul> }.into_any()
}

/// Returns a checkbox for a process to isolate.
fn side_checkbox(ticked: RwSignal<Vec<String>>, name: String) -> impl IntoView {
    let (own, shown) = (name.clone(), name.clone());
    view! {
        <label class="check">
            <input
                type="checkbox"
                prop:checked=move || ticked.with(|all| all.contains(&own))
                on:change=move |event| {
                    let on = event_target_checked(&event);
                    ticked.update(|all| {
                        all.retain(|other| *other != name);
                        if on {
                            all.push(name.clone());
                        }
                    });
                }
            />
            {shown}
        </label>
    }
}

/// The note over the stage while a cut is drawn, with a button that cancels it.
#[component]
pub(crate) fn CutHint() -> impl IntoView {
    let overlays = expect_context::<Overlays>();
    move || {
        overlays.cutting.get().then(|| {
            let what = if overlays.silent.get() { "block" } else { "cut" };
            view! {
                <p class="cut-note" role="status">
                    {Icon::Scissors.view()}
                    <span>{format!("Draw a line across the links you want to {what}.")}</span>
                    <button type="button" class="btn ghost" on:click=move |_| overlays.cutting.set(false)>"Cancel (Esc)"</button>
                </p>
            }
        })
    }
}

/// Opens the list and focuses it, or closes it.
pub(crate) fn toggle() {
    if let Some(button) = query::<web_sys::HtmlElement>(".fault-list summary") {
        button.click();
        // In a talk, it is there only while the list is open.
        let _ = button.focus();
    }
}
