//! *Test this design*: the dialog with the table of what each fault has done.

use std::sync::Arc;

use leptos::prelude::*;
use windtunnel_comparison::{NewDamage, Stop, StopEnding, StopGroup, TestReport, TestRow, WhatIf};
use windtunnel_model::Busy;
use windtunnel_text::{count, grouped};

use crate::actions::names::named_phrase;
use crate::browser::dom::focus_first;
use crate::browser::focus;
use crate::state::handle::PlayerHandle;
use crate::widgets::dialog::Dialog;
use crate::widgets::translation::{phrase, replaced};

/// The dialog. The test runs while it is open.
#[component]
pub(crate) fn DesignTestDialog(open: RwSignal<bool>) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let report = Memo::new(move |_| player.what_if.read().test.clone());
    let rows = Memo::new(move |_| report.read().rows.clone());
    let notes = Memo::new(move |_| report.read().notes.clone());
    let findings = Memo::new(move |_| report.read().findings());
    let finding = move |text| view! { <p class="damage">{named_phrase(player, text)}</p> };
    let busy = Memo::new(move |_| {
        let progress = report.read().progress.clone()?;
        Some(Busy { what: progress.what, done: Some(progress.percent as f64 / 100.0) })
    });
    let is_stopped = Memo::new(move |_| report.read().is_stopped);
    let is_unfinished = Memo::new(move |_| is_stopped.get() || busy.read().is_some());
    let start = move || _ = player.command_what_if(WhatIf::test_design);
    let stop = move || _ = player.command_what_if(|what_if, _| what_if.stop_test());
    Effect::new(move |was_open: Option<bool>| {
        let is_open = open.get();
        if is_open {
            untrack(start);
        } else if was_open == Some(true) {
            untrack(stop);
        }
        is_open
    });
    Effect::new(move || {
        if !is_unfinished.get() && focus::is_focused(".design-test__state button") {
            focus_first(".design-test__rows");
        }
    });
    let state = move || match busy.get() {
        Some(busy) => busy.what,
        None if is_stopped.get() => {
            format!("Stopped after {}.", count(rows.read().len() as u64, "run"))
        }
        None if rows.read().is_empty() => String::new(),
        None => format!("All {} are done.", count(rows.read().len() as u64, "run")),
    };
    let contents = move || {
        view! {
            <p class="quiet">{TestReport::method()}</p>
            {replaced(move || notes.get().into_iter().map(|note| view! { <p>{note}</p> }).collect_view())}
            <p class="design-test__state">
                <span role="status">{move || phrase(state())}</span>
                <progress
                    max="1"
                    aria-label="Progress of the test"
                    hidden=move || busy.read().is_none()
                    value=move || busy.read().as_ref().and_then(|it| it.done).unwrap_or(0.0)
                ></progress>
                <button
                    type="button"
                    class="btn"
                    hidden=move || !is_unfinished.get()
                    on:click=move |_| if is_stopped.get_untracked() { start() } else { stop() }
                >
                    {move || phrase(if is_stopped.get() { "Continue" } else { "Stop" })}
                </button>
            </p>
            {replaced(move || findings.get().into_iter().map(finding).collect_view())}
            <div
                class="design-test__rows"
                role="group"
                aria-label="Results"
                tabindex="0"
                hidden=move || rows.read().is_empty()
            >
                <table aria-labelledby="design-test-title">
                    <thead>
                        <tr>
                            <th scope="col">"Fault"</th>
                            <th scope="col">"What stopped, and for how long"</th>
                            <th scope="col">"What was lost"</th>
                            <th scope="col"><span class="unseen">"Run"</span></th>
                        </tr>
                    </thead>
                    <tbody>
                        // A row is drawn once, so that it keeps the focus and stays unfolded.
                        <For
                            each=move || rows.get().into_iter().enumerate()
                            key=|(index, row)| (*index, Arc::as_ptr(row).addr())
                            children=move |(index, row)| row_view(player, open, index, &row)
                        />
                    </tbody>
                </table>
            </div>
            <p class="design-test__small" hidden=move || rows.read().is_empty()>
                "Unfold a line for its reasons. One run each: different timing can give different numbers."
            </p>
        }
    };
    view! {
        <Dialog open id="design-test-title" title="Test this design" class="help design-test">
            <Show when=move || open.get()>{contents}</Show>
        </Dialog>
    }
    .into_any()
}

fn row_view(player: PlayerHandle, open: RwSignal<bool>, index: usize, row: &TestRow) -> AnyView {
    let watch = move |_| {
        open.set(false);
        player.command_what_if(|what_if, stage| what_if.watch(stage, index));
    };
    let nothing = |is_empty: bool| is_empty.then(|| view! { <p class="quiet">"Nothing"</p> });
    let small = |text: String| view! { <small>{named_phrase(player, text)}</small> };
    view! {
        <tr>
            <th scope="row">{named_phrase(player, row.label.clone())}{row.detail.clone().map(small)}</th>
            <td data-label="Stopped">
                {nothing(row.stops.is_empty())}
                {row.stops.iter().map(|group| stops_view(player, group)).collect_view()}
            </td>
            <td data-label="Lost">
                {nothing(row.damage.is_empty())}
                {row.damage.iter().map(damage_view).collect_view()}
                {row.unreachable_text().map(small)}
            </td>
            <td>
                <button type="button" class="btn" aria-label=format!("Watch: {}", row.label) on:click=watch>
                    "Watch"
                </button>
            </td>
        </tr>
    }
    .into_any()
}

fn stops_view(player: PlayerHandle, group: &StopGroup) -> AnyView {
    let stop = |Stop { what, seconds, why }: &Stop| {
        view! {
            <li>
                <b translate="no">{format!("{what}: {} s.", grouped(*seconds))}</b>" "
                {why.clone().map(|why| named_phrase(player, why))}
            </li>
        }
    };
    view! {
        <details>
            <summary>
                <span>{named_phrase(player, group.what.clone())}</span>" "
                <span class="design-test__time" class:damage={group.ending == StopEnding::Never}>
                    <b>{group.length()}</b>", "{group.ending.label()}
                </span>
            </summary>
            <ul>{group.stops.iter().map(stop).collect_view()}</ul>
        </details>
    }
    .into_any()
}

fn damage_view(NewDamage { label, parts, .. }: &NewDamage) -> AnyView {
    let total = grouped(parts.iter().map(|(_, number)| number).sum());
    let part = |(name, number): &(Option<String>, u64)| {
        let text = format!("{}: {}", name.as_ref()?, grouped(*number));
        Some(view! { <small translate="no">{text}</small> })
    };
    view! { <p><b class="damage">{*label}": "{total}</b>{parts.iter().filter_map(part).collect_view()}</p> }
        .into_any()
}
