//! The playback bar: the position in history, and the buttons to move in it.

use leptos::prelude::*;

use crate::view::base::format::{px, rounded};
use crate::view::{Pace, PlayerCommand, Token};

use super::branches::Branches;
use super::marks::Marks;
use crate::app::actions::run_until::RunUntil;
use crate::app::state::handle::PlayerHandle;
use crate::app::widgets::icon::Icon;

/// The number of steps of the scrubber.
const STEPS: f64 = 1_000.0;

/// Returns a button with an icon that gives a command while it is enabled.
pub(crate) fn button(
    player: PlayerHandle,
    class: &'static str,
    icon: Icon,
    name: &'static str,
    enabled: impl Fn() -> bool + Copy + Send + Sync + 'static,
    command: PlayerCommand,
) -> impl IntoView {
    view! {
        <button
            type="button"
            class=class
            aria-label=name
            title=name
            // Not `disabled`, because that would take the focus away while stepping.
            aria-disabled=move || (!enabled()).to_string()
            on:click=move |_| {
                if enabled() {
                    player.dispatch(command.clone());
                }
            }
        >
            {icon.view()}
        </button>
    }
}

/// The paces to choose from.
const PACES: [(&str, &str, Pace); 9] = [
    ("flow-0.25", "flow ¼", Pace::Flow { speed: 0.25 }),
    ("flow-0.5", "flow ½", Pace::Flow { speed: 0.5 }),
    ("flow-1", "flow 1×", Pace::Flow { speed: 1.0 }),
    ("flow-2", "flow 2×", Pace::Flow { speed: 2.0 }),
    ("flow-4", "flow 4×", Pace::Flow { speed: 4.0 }),
    ("clock-0.001", "clock 1/1000", Pace::Clock { factor: 0.001 }),
    ("clock-0.01", "clock 1/100", Pace::Clock { factor: 0.01 }),
    ("clock-0.1", "clock 1/10", Pace::Clock { factor: 0.1 }),
    ("clock-1", "clock 1×", Pace::Clock { factor: 1.0 }),
];

/// The playback bar.
#[component]
pub(crate) fn PlaybackBar() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let playback = Memo::new(move |_| player.model.read().playback.clone());
    let can_back = move || playback.with(|t| t.can_back);
    let at_head = move || playback.with(|t| t.at_head);
    let playing = move || playback.with(|t| t.playing);
    let always = || true;
    view! {
        <div class="transport" role="group" aria-label="Transport">
            <div class="transport__buttons">
                {button(player, "tb", Icon::First, "To the beginning", can_back, PlayerCommand::First)}
                {button(player, "tb", Icon::Back, "One hop back", can_back, PlayerCommand::HopBack)}
                {button(player, "tb", Icon::StepBack, "Previous step", can_back, PlayerCommand::StepBack)}
                <button
                    type="button"
                    class="tb play"
                    data-testid="play"
                    aria-label=move || if playing() { "Pause" } else { "Play" }
                    title=move || if playing() { "Pause" } else { "Play" }
                    on:click=move |_| player.dispatch(PlayerCommand::Toggle)
                >
                    {move || {
                        let icon = if playing() { Icon::Pause } else { Icon::Play };
                        icon.view()
                    }}
                </button>
                {button(player, "tb", Icon::StepForward, "Next step", always, PlayerCommand::StepForward)}
                {button(player, "tb", Icon::Forward, "One hop forward", always, PlayerCommand::HopForward)}
                {button(player, "tb", Icon::Over, "Step over: to the end of the operation", always, PlayerCommand::StepOver)}
                {button(player, "tb", Icon::Idle, "Run until nothing is open", always, PlayerCommand::RunToIdle)}
                <RunUntil/>
                {button(player, "tb", Icon::Last, "To the end", move || !at_head(), PlayerCommand::Last)}
            </div>
            <div class="clock" data-testid="clock">
                <span>{move || playback.with(|t| t.clock.clone())}</span>
                <small>{move || playback.with(|t| t.clock_rest.clone())}</small>
                {move || {
                    playback.with(|t| t.skipped.clone()).map(|skipped| view! { <em class="skipped">{Icon::Skip.view()}{skipped}</em> })
                }}
            </div>
            <div class="scrub">
                <Marks/>
                <svg class="scrub__picture" viewBox="0 0 120 20" preserveAspectRatio="none" aria-hidden="true">
                    {move || {
                        playback
                            .with(|t| {
                                t.bars
                                    .iter()
                                    .map(|bucket| {
                                        let most = bucket.counts.first();
                                        let tone = match (bucket.fault, most) {
                                            (true, _) => Token::Fault,
                                            (false, Some((class, _))) => class.token(),
                                            (false, None) => Token::Muted,
                                        };
                                        let x = px(bucket.place * 120.0).to_string();
                                        view! {
                                            <line
                                                x1=x.clone()
                                                x2=x
                                                y1="20"
                                                y2=px(19.0 - 18.0 * bucket.height).to_string()
                                                stroke=tone.var()
                                                opacity=if bucket.past { "0.95" } else { "0.35" }
                                            ></line>
                                        }
                                    })
                                    .collect_view()
                            })
                    }}
                </svg>
                <input
                    type="range"
                    class="scrub__range"
                    aria-label="Moment"
                    data-testid="scrub"
                    min="0"
                    max=px(STEPS).to_string()
                    step="1"
                    prop:value=move || playback.with(|t| (t.fraction * STEPS).round())
                    style:--at=move || playback.with(|t| format!("{}%", rounded(t.fraction * 100.0, 2)))
                    aria-valuetext=move || {
                        playback
                            .with(|t| {
                                format!("hop {} of {}, {}{}", t.hop, t.hops, t.clock, t.clock_rest)
                            })
                    }
                    on:input=move |event| {
                        let range: web_sys::HtmlInputElement = event_target(&event);
                        player.dispatch(PlayerCommand::SeekFraction(range.value_as_number() / STEPS));
                    }
                />
            </div>
            <label class="chip">
                <span class="unseen">"Pace"</span>
                <select
                    data-testid="pace"
                    on:change=move |event| {
                        let chosen = event_target_value(&event);
                        if let Some((_, _, pace)) = PACES.iter().find(|(id, _, _)| *id == chosen) {
                            player.dispatch(PlayerCommand::SetPace(*pace));
                        }
                    }
                >
                    {PACES
                        .iter()
                        .map(|(id, name, pace)| {
                            let selected = move || playback.with(|t| t.pace == *pace);
                            view! { <option value=*id prop:selected=selected>{*name}</option> }
                        })
                        .collect_view()}
                </select>
            </label>
            <Branches/>
            <button
                type="button"
                class="tb undo"
                aria-label="Undo the last thing done"
                title="Undo the last thing done"
                aria-disabled=move || (!playback.with(|t| t.can_undo)).to_string()
                on:click=move |_| player.dispatch(PlayerCommand::Undo)
            >
                {Icon::Restart.view()}
            </button>
        </div>
    }.into_any()
}
