//! The playback bar: back, play, forward, the timeline, the speed, and a menu for everything else.

use leptos::html::Div;
use leptos::prelude::*;
use windtunnel_model::{Pace, PlaybackView};
use windtunnel_player::PlayerCommand;

use super::menu::PlaybackMenu;
use super::timeline::Timeline;
use crate::state::handle::PlayerHandle;
use crate::state::loader::Loader;
use crate::widgets::icon::{Icon, IconView};

/// An `<option>` of the list of speeds.
struct SpeedOption {
    value: &'static str,
    name: &'static str,
    pace: Pace,
}

/// The speeds at which only the moments that matter take time.
const SPEEDS: [SpeedOption; 5] = [
    SpeedOption { value: "speed-0.25", name: "¼×", pace: Pace::Highlights { speed: 0.25 } },
    SpeedOption { value: "speed-0.5", name: "½×", pace: Pace::Highlights { speed: 0.5 } },
    SpeedOption { value: "speed-1", name: "1×", pace: Pace::Highlights { speed: 1.0 } },
    SpeedOption { value: "speed-2", name: "2×", pace: Pace::Highlights { speed: 2.0 } },
    SpeedOption { value: "speed-4", name: "4×", pace: Pace::Highlights { speed: 4.0 } },
];

/// The speeds at which the clock runs evenly.
const CLOCKS: [SpeedOption; 4] = [
    SpeedOption { value: "clock-1", name: "Real time", pace: Pace::Clock { factor: 1.0 } },
    SpeedOption { value: "clock-0.1", name: "10× slower", pace: Pace::Clock { factor: 0.1 } },
    SpeedOption { value: "clock-0.01", name: "100× slower", pace: Pace::Clock { factor: 0.01 } },
    SpeedOption {
        value: "clock-0.001", name: "1000× slower", pace: Pace::Clock { factor: 0.001 }
    },
];

struct PlayButton {
    /// The name by which `src/js/boot.js` knows what a press does.
    action: &'static str,
    label: &'static str,
    icon: Icon,
}

#[component]
pub(crate) fn PlaybackBar(timeline: NodeRef<Div>) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let loader = expect_context::<Loader>();
    let flag = move |select: fn(&PlaybackView) -> bool| {
        Memo::new(move |_| select(&player.model.read().playback))
    };
    let playing = flag(|bar| bar.playing);
    let can_play = flag(PlaybackView::can_play);
    let repeats = flag(PlaybackView::repeats);
    let can_forward = flag(|bar| bar.can_forward);
    let play = move || match (playing.get(), repeats.get()) {
        (true, _) => PlayButton { action: "pause", label: "Pause", icon: Icon::Pause },
        (_, true) => PlayButton { action: "repeat", label: "Show again", icon: Icon::Restart },
        _ => PlayButton { action: "play", label: "Play", icon: Icon::Play },
    };
    let is_busy = flag(|bar| bar.playing || bar.working || bar.busy.is_some());
    let clock = Memo::new(move |_| player.model.read().playback.clock.clone());
    let can_undo = flag(|bar| bar.can_undo);
    let is_playground = Memo::new(move |_| player.model.read().playground.is_some());
    let can_back = flag(|bar| bar.can_back);
    view! {
        <div class="playback" role="group" aria-label="Playback" data-testid="playback" data-busy=is_busy>
            <div class="playback__row">
                <div class="playback__buttons">
                    {step_button(player, Icon::Back, "One moment back", can_back, PlayerCommand::StepBack)}
                    <button
                        type="button"
                        class="round play"
                        data-testid="play"
                        data-action=move || play().action
                        aria-label=move || play().label
                        title=move || play().label
                        aria-disabled=move || (!can_play.get()).to_string()
                        on:click=move |_| player.dispatch(PlayerCommand::Toggle)
                    >
                        {move || play().icon.view()}
                    </button>
                    {step_button(player, Icon::Forward, "One moment forward", can_forward, PlayerCommand::StepForward)}
                </div>
                <Timeline node_ref=timeline/>
                <span class="playback__clock" translate="no" data-testid="clock" title="Simulated time">
                    {clock}
                </span>
                <span class="playback__undo">
                    <button
                        type="button"
                        class="btn"
                        title="Undo the last action"
                        aria-disabled=move || (!can_undo.get()).to_string()
                        on:click=move |_| player.dispatch(PlayerCommand::Undo)
                    >
                        "Undo"
                    </button>
                    <Show when=move || is_playground.get()>
                        <button type="button" class="btn" title="Start again" on:click=move |_| loader.restart()>
                            "Reset"
                        </button>
                    </Show>
                </span>
                <Speed/>
                <PlaybackMenu/>
            </div>
        </div>
    }
    .into_any()
}

/// Returns a button with an icon that gives a command while it is enabled.
fn step_button(
    player: PlayerHandle,
    icon: Icon,
    name: &'static str,
    enabled: Memo<bool>,
    command: PlayerCommand,
) -> impl IntoView {
    view! {
        <button
            type="button"
            class="round"
            aria-label=name
            title=name
            // Not `disabled`, because that would take the focus away while stepping.
            aria-disabled=move || (!enabled.get()).to_string()
            on:click=move |_| {
                if enabled.get_untracked() {
                    player.dispatch(command.clone());
                }
            }
        >
            {icon.view()}
        </button>
    }
}

#[component]
fn Speed() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let current = Memo::new(move |_| player.model.read().playback.pace);
    let option = move |SpeedOption { value, name, pace }| {
        view! { <option value=value prop:selected=move || current.get() == pace>{name}</option> }
    };
    let choose = move |event| {
        let chosen = event_target_value(&event);
        if let Some(speed) = SPEEDS.iter().chain(&CLOCKS).find(|speed| speed.value == chosen) {
            player.dispatch(PlayerCommand::SetPace(speed.pace));
        }
    };
    view! {
        <select class="playback__speed" aria-label="Speed" title="Speed" data-testid="pace" on:change=choose>
            <optgroup label="Skip the wait">{SPEEDS.map(option).into_iter().collect_view()}</optgroup>
            <optgroup label="Let the clock run">{CLOCKS.map(option).into_iter().collect_view()}</optgroup>
        </select>
    }
}
