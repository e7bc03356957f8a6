//! Turns the site's stills into the PNGs that chats and social networks show for a link.

use anyhow::{Context, Result};
use resvg::tiny_skia::{Color, Pixmap, Transform};
use resvg::usvg::{FontdbResolver, Options, Resolvers, Tree, fontdb};
use windtunnel_model::Tone;
use windtunnel_shapes::svg::{PREVIEW_HEIGHT, PREVIEW_WIDTH};

/// Returns the fonts. They come with this program, so the result is the same on every machine.
pub(crate) fn fonts() -> FontdbResolver {
    use dejavu::{sans, sans_mono};
    let mut fonts = fontdb::Database::new();
    for font in [sans::regular(), sans::bold(), sans_mono::regular(), sans_mono::bold()] {
        fonts.load_font_data(font.to_vec());
    }
    fonts.set_sans_serif_family("DejaVu Sans");
    FontdbResolver::new(|| fonts)
}

/// Draws an SVG file as large as it fits, in the middle of a preview.
pub(crate) fn png(svg: &str, fonts: &FontdbResolver) -> Result<Vec<u8>> {
    let resolvers = Resolvers { font: fonts, ..Resolvers::default() };
    let tree = Tree::from_str(svg, &Options::default(), &resolvers)?;
    let size = tree.size();
    let width = f32::from(PREVIEW_WIDTH);
    let height = f32::from(PREVIEW_HEIGHT);
    let scale = (width / size.width()).min(height / size.height());
    let x = (width - scale * size.width()) / 2.0;
    let y = (height - scale * size.height()) / 2.0;

    let mut image = Pixmap::new(PREVIEW_WIDTH.into(), PREVIEW_HEIGHT.into())
        .context("the preview has no size")?;
    let [_, red, green, blue] = Tone::Bg.light().to_be_bytes();
    image.fill(Color::from_rgba8(red, green, blue, u8::MAX));
    resvg::render(&tree, Transform::from_row(scale, 0.0, 0.0, scale, x, y), &mut image.as_mut());
    Ok(image.encode_png()?)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use windtunnel_shapes::svg::ColorScheme;

    use super::*;

    #[test]
    fn a_preview_has_its_text_in_both_fonts() {
        let fonts = fonts();
        let png = |font: &str, text: &str| {
            let family = ColorScheme::Light.resolve(font);
            let text = format!(r#"<text y="20" font-family="{family}">{text}</text>"#);
            let svg = format!(
                r#"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 80 40">{text}</svg>"#
            );
            png(&svg, &fonts).unwrap()
        };
        let images = [png("var(--sans)", ""), png("var(--sans)", "n1"), png("var(--mono)", "n1")];
        assert_eq!(BTreeSet::from(images).len(), 3);
    }
}
