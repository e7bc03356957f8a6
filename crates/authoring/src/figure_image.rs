//! A figure as an image file, which the element `<wind-tunnel>` shows on paper and until the figure starts.

use windtunnel_model::{LayoutHints, ViewModel};
use windtunnel_player::{Player, PlayerCommand};
use windtunnel_shapes::svg::{self, ColorScheme, Painter};

/// The width of the image in pixels: that of a usual column of text.
const COLUMN_WIDTH: f64 = 640.0;
/// The width of its layout for a phone.
const PHONE_WIDTH: f64 = 358.0;

/// Returns the player's moment as an SVG file. `css` is the page's style sheet.
pub fn draw(player: &mut Player, css: &str, scheme: ColorScheme) -> String {
    paint(player, &Painter::new(&resolve(css, scheme), scheme))
}

/// Returns the page's style sheet with the colours of a figure, for a [`Painter`].
pub fn resolve(css: &str, scheme: ColorScheme) -> String {
    // A figure stands on the colour of a panel, as `style/figure.css` says.
    scheme.resolve(&css.replace("var(--bg)", "var(--panel)"))
}

/// Does what [`draw`] does, with a painter that many figures can share. Creating one takes most of the time.
pub fn paint(player: &mut Player, painter: &Painter<'_>) -> String {
    let wide = lay_out(player, COLUMN_WIDTH, f64::INFINITY);
    let narrow = lay_out(player, PHONE_WIDTH, f64::INFINITY);
    svg::figure_file(&wide, &narrow, painter)
}

/// Returns the player's moment as a figure of this width, in pixels.
pub fn lay_out(player: &mut Player, width: f64, max_height: f64) -> ViewModel {
    let height = player.figure_height(width).min(max_height);
    let hints = LayoutHints { width, height, is_figure: true, ..LayoutHints::default() };
    player.dispatch(PlayerCommand::SetHints(hints));
    let mut model = player.view_model();
    // A message that stands still would only cover a label.
    model.motion.packets.clear();
    model
}

/// Returns the name of an image of the figure whose file has this name without its extension.
pub fn file_name(stem: &str, scheme: ColorScheme) -> String {
    match scheme {
        ColorScheme::Light => format!("{stem}-light.svg"),
        ColorScheme::Dark => format!("{stem}-dark.svg"),
    }
}

#[cfg(test)]
mod tests {
    use windtunnel_lesson::playground::FIGURE_TEMPLATE;
    use windtunnel_lesson::third_party::{Audience, Review};

    use super::*;

    #[test]
    fn the_template_has_no_findings_and_its_image_has_the_rules_for_figures_in_both_layouts() {
        let verdict = Review::new(FIGURE_TEMPLATE, Audience::Author).finish();
        assert_eq!(verdict.findings, []);
        let mut player = Player::for_lesson(verdict.lesson.unwrap()).unwrap();
        let image = draw(&mut player, ".figure text { fill: var(--bg) }", ColorScheme::Dark);
        let names = image.split("<text").filter(|text| text.contains(">shop<"));
        assert_eq!(names.filter(|text| text.contains(r##"fill="#111930""##)).count(), 2, "{image}");
        assert!(image.contains(r#"<view id="narrow" viewBox="20000 20000 358 "#), "{image}");
    }
}
