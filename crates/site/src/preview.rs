//! Turns a picture into the PNG that chats and social networks show for a link.

use anyhow::{Context, Result};
use resvg::tiny_skia::{Color, Pixmap, Transform};
use resvg::usvg::{FontdbResolver, Options, Resolvers, Tree, fontdb};
use windtunnel_view::Token;

/// The width of a preview in pixels, as Open Graph recommends it.
pub(crate) const WIDTH: u16 = 1200;
/// Its height.
pub(crate) const HEIGHT: u16 = 630;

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
    let width = f32::from(WIDTH);
    let height = f32::from(HEIGHT);
    let scale = (width / size.width()).min(height / size.height());
    let x = (width - scale * size.width()) / 2.0;
    let y = (height - scale * size.height()) / 2.0;

    let mut image = Pixmap::new(WIDTH.into(), HEIGHT.into()).context("the preview has no size")?;
    let [_, red, green, blue] = Token::Bg.light().to_be_bytes();
    image.fill(Color::from_rgba8(red, green, blue, u8::MAX));
    resvg::render(&tree, Transform::from_row(scale, 0.0, 0.0, scale, x, y), &mut image.as_mut());
    Ok(image.encode_png()?)
}
