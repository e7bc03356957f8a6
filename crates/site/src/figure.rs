//! A figure before the engine has loaded, with the elements and classes of the live one in `src/pages/figure`.

use maud::{Markup, html};
use windtunnel_player::{FIGURE_WIDTHS, Player, figure_image};
use windtunnel_shapes::Icon;

use crate::picture::{drawing, icon, patterns, still};
use crate::{chart, controls};

/// Draws a player's first moment as a figure, which links to the page with this address.
pub(crate) fn draw(player: &mut Player, address: &str, max_picture_height: f64) -> Markup {
    let pictures = FIGURE_WIDTHS.map(|width| picture(player, width, max_picture_height));
    let model = player.view_model();
    html! {
        div .figure role="group" aria-label=[model.playground.as_ref().map(|it| &it.title)] {
            div .figure__stage.needs-styles translate="no" hidden {
                (patterns())
                @for picture in pictures { (picture) }
            }
            @if let Some(view) = &model.chart { (chart::draw(view)) }
            div .figure__caption { p { (model.caption.text()) } }
            div .figure__bar {
                @if let Some(view) = &model.controls { (controls::in_figure(view)) }
                div .figure__tools {
                    div .figure__skip {
                        span .btn.ghost.absent.needs-styles hidden { "Skip ahead" (icon(Icon::Skip)) }
                    }
                    button type="button" #figure-play .btn.ghost.absent[!model.playback.can_pause]
                        .waiting[model.playback.is_waiting_figure()]
                        aria-label="Play" { (icon(Icon::Play)) span { "Play" } }
                    button type="button" #figure-reset .btn.ghost { "Reset" }
                    a #figure-open .btn.ghost href=(address) target="_blank"
                        title="Open in Windtunnel, in a new tab" { "Open" (icon(Icon::Share)) }
                }
            }
        }
    }
}

/// Draws the picture that `style/figure.css` shows from this width on.
fn picture(player: &mut Player, width: f64, max_height: f64) -> Markup {
    let height = player.figure_height(width).min(max_height);
    let picture = still(figure_image::lay_out(player, width, max_height));
    let picture = picture.attr("class", "figure__picture");
    drawing(&picture.px_attr("data-width", width).px_attr("height", height))
}
