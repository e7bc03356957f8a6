//! The sliders of the selected link: all four in the inspector. A presentation has no inspector, so there the
//! latency stands beside the link, and the others on request.
//!
//! Their elements stay while the world goes on, so that a slider can be held.

use leptos::prelude::*;
use leptos::tachys::dom::event_target_value;
use windtunnel_model::{LinkProperty, LinkSliders as Picture, SLIDERS_SIZE, px};

use crate::state::handle::PlayerHandle;
use crate::widgets::drag_number::drag_number;

/// The height of the sliders on the stage when all are shown.
const EXPANDED_HEIGHT: f64 = 152.0;

/// The sliders in the inspector; nothing unless a link is selected.
#[component]
pub(crate) fn LinkSliders() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let sliders = current_sliders(player);
    let title = title(sliders);
    move || {
        let title = title.get()?;
        let name = format!("Link settings: {title}");
        Some(view! {
            <section class="settings tuner" translate="no" data-testid="tuner" aria-label=name>
                <h3 class="kick">{title}</h3>
                {LinkProperty::ALL.map(|property| slider(player, sliders, property, "link")).collect_view()}
                {reset_button(player, sliders)}
            </section>
        })
    }
}

/// The sliders on the stage, at the link.
#[component]
pub(crate) fn StageLinkSliders() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let sliders = current_sliders(player);
    let title = title(sliders);
    let place = move || sliders.read().as_ref()?.place;
    let has_place = Memo::new(move |_| place().is_some());
    let corner = Memo::new(move |_| place().unwrap_or_default());
    move || {
        if !has_place.get() {
            return None;
        }
        let title = title.get()?;
        let [first, rest @ ..] = LinkProperty::ALL;
        let name = title.clone();
        Some(view! {
            <foreignObject
                class="stage__tuner"
                x=move || px(corner.get().x).to_string()
                y=move || px(corner.get().y).to_string()
                width=px(SLIDERS_SIZE.0).to_string()
                height=px(EXPANDED_HEIGHT).to_string()
                on:keydown=move |event| {
                    if event.key() != "Escape" {
                        event.stop_propagation();
                    }
                }
            >
                <div class="tuner tuner--stage" role="group" aria-label=name data-testid="stage-tuner">
                    {slider(player, sliders, first, "stage")}
                    <details>
                        <summary>
                            <span class="tuner__title">{title}</span>
                            <span class="tuner__more">"More"</span>
                        </summary>
                        {rest.map(|property| slider(player, sliders, property, "stage")).collect_view()}
                    </details>
                </div>
            </foreignObject>
        })
    }
}

type CurrentSliders = Memo<Option<std::sync::Arc<Picture>>>;

fn current_sliders(player: PlayerHandle) -> CurrentSliders {
    Memo::new(move |_| player.model.read().sliders.clone())
}

/// Returns the title as a memo. The sliders are redrawn only when it changes.
fn title(sliders: CurrentSliders) -> Memo<Option<String>> {
    Memo::new(move |_| Some(sliders.read().as_ref()?.title.clone()))
}

/// Returns the slider of one property. Releasing it applies one input. `id_prefix` tells the slider on the
/// stage from that in the inspector.
fn slider(
    player: PlayerHandle,
    sliders: CurrentSliders,
    property: LinkProperty,
    id_prefix: &'static str,
) -> impl IntoView {
    let steps = move || sliders.read().as_ref().map(|it| it.steps(property)).unwrap_or_default();
    let current_step = Memo::new(move |_| sliders.read().as_ref().map_or(0, |it| it.at(property)));
    let last_step = Memo::new(move |_| steps().len().saturating_sub(1));
    // The step while the slider is held, before it is released.
    let held_step = RwSignal::new(None::<usize>);
    let text = Memo::new(move |_| {
        let step = held_step.get().unwrap_or(current_step.get());
        steps().get(step).map(|spec| property.text(spec)).unwrap_or_default()
    });
    let step_of = |event: &web_sys::Event| event_target_value(event).parse::<usize>().ok();
    let set_step = move |step: usize| {
        let input = sliders.with_untracked(|sliders| sliders.as_ref()?.input_for(property, step));
        if let Some(input) = input {
            player.apply_input(input);
        }
    };
    let drag = move |by: i32, ended: bool| {
        let step = current_step
            .get_untracked()
            .saturating_add_signed(by as isize)
            .min(last_step.get_untracked());
        held_step.set((!ended).then_some(step));
        if ended && by != 0 {
            set_step(step);
        }
    };
    let id = format!("{id_prefix}-{}", property.label().to_ascii_lowercase());
    let help = format!("{id}-help");
    view! {
        <div class="setting setting--slides" title=property.help()>
            <label for=id.clone()>{property.label()}</label>
            <input
                type="range"
                id=id
                min="0"
                max=move || last_step.get().to_string()
                step="1"
                aria-valuetext=move || text.get()
                aria-describedby=help.clone()
                prop:value=move || current_step.get().to_string()
                on:input=move |event| held_step.set(step_of(&event))
                on:change=move |event| {
                    held_step.set(None);
                    if let Some(step) = step_of(&event) {
                        set_step(step);
                    }
                }
            />
            {drag_number(
                view! { <output class="setting__value" aria-hidden="true">{move || text.get()}</output> },
                drag,
            )}
            <span class="unseen" id=help>{property.help()}</span>
        </div>
    }
}

/// Returns the button that restores the link's settings in the topology.
fn reset_button(player: PlayerHandle, sliders: CurrentSliders) -> impl IntoView {
    let reset_input = move || sliders.read().as_ref()?.reset();
    let is_disabled = Memo::new(move |_| reset_input().is_none());
    view! {
        <button
            type="button"
            class="btn tuner__reset"
            aria-disabled=move || is_disabled.get().to_string()
            on:click=move |_| {
                if let Some(input) = untrack(reset_input) {
                    player.apply_input(input);
                }
            }
        >
            "Reset"
        </button>
    }
}
