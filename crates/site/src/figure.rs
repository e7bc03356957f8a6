//! A figure before the engine has loaded. It arranges the same parts as the live one in `src/pages/figure`.

use maud::{Html, html};
use windtunnel_authoring::figure_image;
use windtunnel_player::{FIGURE_WIDTHS, Player};
use windtunnel_shapes::html::{
    back_button, caption, forward_button, open_link, play_button, reset_button, skip_button,
};

use crate::controls;
use crate::picture::{chart, drawing, needing_styles, patterns, still};

/// Draws a player's first moment as a figure, which links to the page with this address.
pub(crate) fn draw(player: &mut Player, address: &str, max_picture_height: f64) -> Html {
    let pictures = FIGURE_WIDTHS.map(|width| picture(player, width, max_picture_height));
    let model = player.view_model();
    html! {
        div .figure role="group" aria-label=[model.playground.as_ref().map(|it| &it.title)] {
            div .figure__stage.needs-styles translate="no" hidden {
                (patterns())
                @for picture in pictures { (picture) }
            }
            @if let Some(view) = &model.chart { (chart(view)) }
            div .figure__caption { (drawing(&caption(&model.caption))) }
            div .figure__time {
                (needing_styles(back_button(&model.playback)))
                (drawing(&play_button(&model.playback)))
                (needing_styles(forward_button(&model.playback)))
                div .figure__track {}
                (needing_styles(skip_button(false)))
            }
            div .figure__bar {
                @if let Some(view) = &model.controls { (controls::in_figure(view)) }
                div .figure__tools {
                    (drawing(&reset_button(model.controls.as_deref())))
                    (drawing(&open_link(address)))
                }
            }
        }
    }
}

/// Draws the picture that `style/figure.css` shows from this width on.
fn picture(player: &mut Player, width: f64, max_height: f64) -> Html {
    let height = player.figure_height(width).min(max_height);
    let picture = still(figure_image::lay_out(player, width, max_height));
    let picture = picture.attr("class", "figure__picture");
    drawing(&picture.px_attr("data-width", width).px_attr("height", height))
}
