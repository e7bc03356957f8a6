//! The two forms in which a figure stands in its author's Markdown: as a fenced block with its source, or as
//! an image whose name leads to its other files. `src/js/embed-source.js` reads both.

use windtunnel_shapes::svg::ColorScheme;

use crate::embed::{Embed, EmbedContent, attributes, escape};
use crate::{figure_image, lesson_editor};

/// The least number of backticks of a fence. The source has fences of three.
const MIN_FENCE: usize = 4;

/// A figure for its author's page.
#[derive(Debug, Clone, Copy)]
pub struct OwnFigure<'a> {
    /// Its source.
    pub text: &'a str,
    /// The height that the page reserves for it, in pixels.
    pub height: u32,
    /// True if it starts without a press.
    pub starts_by_itself: bool,
}

impl OwnFigure<'_> {
    /// Returns the Markdown that has its source in a fenced block. Without the inner `<div>`, mdBook and
    /// Pandoc would put one of the element's tags into a paragraph, where it is lost.
    pub fn block(&self) -> String {
        let longest_run = self.text.split(|it| it != '`').map(str::len).max().unwrap_or(0);
        let fence = "`".repeat(MIN_FENCE.max(longest_run + 1));
        let text = self.text.trim_end();
        self.element(&format!("<div>\n\n{fence}text\n{text}\n{fence}\n\n</div>"))
    }

    /// Returns the HTML that shows its light image, and has no other path. `site` is the address of a site
    /// that plays links, if there is one.
    pub fn with_image(&self, site: Option<&str>) -> String {
        let embed = Embed::from_markdown(EmbedContent::third_party(self.text), self.text);
        let stem = lesson_editor::file_stem(&embed.title);
        let file = figure_image::file_name(&stem, ColorScheme::Light);
        let image = attributes([("src", file), ("alt", embed.title.clone())]);
        let sentence = site.map_or_else(|| escape(&embed.summary), |site| embed.fallback(site));
        // JSX accepts only closed tags.
        self.element(&format!("<img{image} /> {sentence}"))
    }

    /// Returns the element in a `<div>`. Without that, MkDocs would end the element at the first blank line.
    /// `v-pre` tells VitePress that the element is no component of Vue.
    fn element(&self, contents: &str) -> String {
        let start = if self.starts_by_itself { r#" start="auto""# } else { "" };
        let element = format!(r#"<wind-tunnel figure{start} initial-height="{}">"#, self.height);
        format!(r#"<div v-pre="">{element}{contents}</wind-tunnel></div>"#)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn figure(text: &str) -> OwnFigure<'_> {
        OwnFigure { text, height: 412, starts_by_itself: true }
    }

    #[test]
    fn a_block_has_the_source_and_the_options() {
        let expected = concat!(
            r#"<div v-pre=""><wind-tunnel figure start="auto" initial-height="412"><div>"#,
            "\n\n````text\n```controls\n```\n````\n\n</div></wind-tunnel></div>"
        );
        assert_eq!(figure("```controls\n```\n").block(), expected);
    }

    #[test]
    fn a_source_cannot_close_its_fence() {
        assert!(figure("a\r`````\r<script>").block().contains("\n``````text\n"));
    }

    #[test]
    fn the_form_with_an_image_has_one_path() {
        let figure = figure("title: A b\nsummary: Cut the link.");
        let contents =
            r#"><img src="a-b-light.svg" alt="A b" /> Cut the link.</wind-tunnel></div>"#;
        assert!(figure.with_image(None).ends_with(contents));
        assert!(figure.with_image(Some("/")).contains(r#"link. <a href="/embed.html#md="#));
    }
}
