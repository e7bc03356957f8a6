//! The caption of a figure, the buttons of its timeline, and the tools beside its controls.

use windtunnel_model::controls::ControlsView;
use windtunnel_model::{Caption, CaptionSpan, Icon, PlaybackView};

use super::{element, span};
use crate::icons::icon;
use crate::shape::{Shape, classes};

const START_AGAIN: &str = "Start again";

/// Draws a caption with its names in bold.
pub fn caption(caption: &Caption) -> Shape {
    let verbatim = |tag, text: &String| Shape::new(tag).attr("translate", "no").text(text);
    let spans = caption.spans.iter().map(|it| match it {
        CaptionSpan::Text(text) => span(text),
        CaptionSpan::Code(text) => verbatim("code", text),
        CaptionSpan::Entity { text, .. } => verbatim("b", text),
    });
    Shape::new("p").children(spans)
}

/// Draws *Skip ahead*, which keeps its room while there is nothing to skip.
pub fn skip_button(can_skip: bool) -> Shape {
    element("button", classes("btn ghost caption__skip", &[("absent", !can_skip)]))
        .attr("type", "button")
        .attr("aria-label", "Skip ahead")
        .children([span("Skip ahead"), icon(Icon::Skip)])
}

/// Draws *Step back*, which keeps its room until there is something to go back to.
pub fn back_button(playback: &PlaybackView) -> Shape {
    step_button("figure-back", "Step back", Icon::Back, playback, playback.can_back)
}

/// Draws *Step forward*, which appears together with *Step back*.
pub fn forward_button(playback: &PlaybackView) -> Shape {
    step_button("figure-forward", "Step forward", Icon::Forward, playback, playback.can_forward)
}

fn step_button(
    id: &'static str,
    label: &'static str,
    sign: Icon,
    playback: &PlaybackView,
    is_enabled: bool,
) -> Shape {
    element("button", classes("btn ghost", &[("absent", !playback.has_past())]))
        .attr("type", "button")
        .attr("id", id)
        .attr("aria-label", label)
        .attr("title", label)
        .optional_attr("aria-disabled", (!is_enabled).then_some("true"))
        .child(icon(sign))
}

/// Draws *Pause* or *Play*, once anything can move. Before the first press, *Play* stands out.
pub fn play_button(playback: &PlaybackView) -> Shape {
    let (action, label, sign) = if playback.playing {
        ("pause", "Pause", Icon::Pause)
    } else {
        ("play", "Play", Icon::Play)
    };
    let can_move = playback.can_pause || playback.playing || playback.has_past();
    let flags = [("absent", !can_move), ("waiting", playback.is_waiting_figure())];
    element("button", classes("btn ghost", &flags))
        .attr("type", "button")
        .attr("id", "figure-play")
        .attr("data-action", action)
        .attr("aria-label", label)
        .attr("title", label)
        .children([icon(sign), span("Play")])
}

/// Draws *Reset*, or *Start again* as the main button once the experiment is spent. If it can be spent, the
/// button always has room for both labels.
pub fn reset_button(controls: Option<&ControlsView>) -> Shape {
    let can_be_spent = controls.is_some_and(|it| !it.controls.spent_when.is_empty());
    let is_spent = controls.is_some_and(|it| it.is_spent);
    let (class, label) = if is_spent { ("btn pri", START_AGAIN) } else { ("btn ghost", "Reset") };
    element("button", class)
        .attr("type", "button")
        .attr("id", "figure-reset")
        .optional_attr("data-other-label", can_be_spent.then_some(START_AGAIN))
        .child(span(label).key(label))
}

/// Draws the link to the full page at this address.
pub fn open_link(address: &str) -> Shape {
    element("a", "btn ghost")
        .attr("id", "figure-open")
        .attr("href", address.to_owned())
        .attr("target", "_blank")
        .attr("title", "Open in Windtunnel, in a new tab")
        .children([span("Open"), icon(Icon::Share)])
}
