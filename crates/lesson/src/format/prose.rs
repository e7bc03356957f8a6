//! The text of lessons as plain data: blocks of styled words. It contains no HTML, and none can get in.
//!
//! A link to `stream:us-east/ORDERS` and the like stands for that thing of the world, which is highlighted
//! when the pointer is over the words; so does code that is the name of a thing.

use pulldown_cmark::{Event, LinkType, Parser, Tag, TagEnd};

use windtunnel_engine::world::{AmbiguousName, World};

use crate::format::error::{AtLine, Diagnostic, ParseResult, unknown};

/// A block of prose, made of words of some type.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Block<W = StyledText> {
    /// A paragraph.
    Paragraph(Vec<W>),
    /// A heading within a step.
    Heading(Vec<W>),
    /// A list.
    List {
        /// The number of its first item; none if it has bullets.
        start: Option<u64>,
        /// The blocks of each item.
        points: Vec<Vec<Self>>,
    },
    /// A quotation.
    Quote(Vec<Self>),
    /// A table: the cells of each row, the head first.
    Table(Vec<Vec<Vec<W>>>),
    /// Code that is only shown.
    Code {
        /// The word after its fence; may be empty.
        language: String,
        /// Its lines.
        text: String,
    },
    /// A horizontal line.
    Rule,
}

impl<W> Block<W> {
    /// Returns the words of each of its paragraphs, headings and cells, in the order of reading.
    pub fn texts(&self) -> Vec<&[W]> {
        match self {
            Self::Paragraph(words) | Self::Heading(words) => vec![words],
            Self::List { points, .. } => points.iter().flatten().flat_map(Self::texts).collect(),
            Self::Quote(blocks) => blocks.iter().flat_map(Self::texts).collect(),
            Self::Table(rows) => rows.iter().flatten().map(Vec::as_slice).collect(),
            Self::Code { .. } | Self::Rule => Vec::new(),
        }
    }

    /// Returns the same block with other words.
    pub fn map<T>(&self, words: &impl Fn(&[W]) -> Vec<T>) -> Block<T> {
        let map_blocks = |blocks: &Vec<Self>| blocks.iter().map(|block| block.map(words)).collect();
        let map_row = |cells: &Vec<Vec<W>>| cells.iter().map(|cell| words(cell)).collect();
        match self {
            Self::Paragraph(text) => Block::Paragraph(words(text)),
            Self::Heading(text) => Block::Heading(words(text)),
            Self::List { start, points } => {
                Block::List { start: *start, points: points.iter().map(map_blocks).collect() }
            }
            Self::Quote(blocks) => Block::Quote(map_blocks(blocks)),
            Self::Table(rows) => Block::Table(rows.iter().map(map_row).collect()),
            Self::Code { language, text } => {
                Block::Code { language: language.clone(), text: text.clone() }
            }
            Self::Rule => Block::Rule,
        }
    }
}

/// Words of one style.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct StyledText {
    /// The words, without Markdown.
    pub text: String,
    /// True for strong text.
    pub strong: bool,
    /// True for emphasised text.
    pub emphasis: bool,
    /// True for code.
    pub code: bool,
    /// The thing they stand for, or the page they link to.
    pub target: Option<LinkTarget>,
}

impl StyledText {
    fn has_style_of(&self, other: &Self) -> bool {
        (self.strong, self.emphasis, self.code, &self.target)
            == (other.strong, other.emphasis, other.code, &other.target)
    }
}

/// The target of a link.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum LinkTarget {
    /// A thing of the world: its kind and its name.
    Entity(EntityKind, String),
    /// Another web page.
    Page(String),
    /// A page whose address is relative to the lesson's file.
    Relative(String),
}

/// A kind of thing that words can stand for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EntityKind {
    /// `cluster:NAME`
    Cluster,
    /// `server:CLUSTER/NAME`
    Server,
    /// `app:NAME`
    App,
    /// `stream:CLUSTER/NAME`
    Stream,
    /// `message:CLUSTER/STREAM/SEQUENCE`
    Message,
    /// `follow:CLUSTER/STREAM/SEQUENCE`: a message that a click on the words follows.
    Follow,
    /// `leader:CLUSTER/STREAM`: the server that leads the stream at that moment.
    Leader,
}

impl EntityKind {
    /// All kinds: the scheme of the link, the kind, and the number of slashes in a full name.
    const ALL: [(&'static str, Self, usize); 7] = [
        ("cluster", Self::Cluster, 0),
        ("server", Self::Server, 1),
        ("app", Self::App, 0),
        ("stream", Self::Stream, 1),
        ("message", Self::Message, 2),
        ("leader", Self::Leader, 1),
        ("follow", Self::Follow, 2),
    ];

    /// Returns the name of such a thing with its cluster, if that was left out.
    ///
    /// # Errors
    /// If several clusters have such a thing.
    pub fn full_name(self, name: &str, world: &World) -> Result<String, AmbiguousName> {
        let stream = match (self, name.split('/').collect::<Vec<_>>().as_slice()) {
            (Self::Server, _) => return world.full_name(name),
            (Self::Stream | Self::Leader, [stream])
            | (Self::Message | Self::Follow, [stream, _]) => *stream,
            _ => return Ok(name.to_owned()),
        };
        let cluster = world.cluster_with_stream("", stream)?;
        Ok(format!("{}/{name}", cluster.unwrap_or_default()))
    }
}

/// The errors for Markdown that has no place in the model.
pub(crate) const NO_HTML: &str =
    "the text cannot contain HTML; use Markdown, or put it between backticks to show it as code";
const NO_IMAGES: &str = "the text cannot show images; leave out the ! to link to the picture";

/// Parses one line of inline Markdown, such as a question or a choice; `line` is for error messages.
pub(crate) fn parse_inline(text: &str, line: u32) -> ParseResult<Vec<StyledText>> {
    // Only inline Markdown is read in a heading, so a text such as `1. place` or `> 3` begins no block.
    let heading = format!("# {text} #");
    read_inline(&mut Parser::new(&heading).skip(1), line)
}

/// Reads the text of a block that has just begun, up to and including its end.
pub(crate) fn read_inline<'a>(
    events: &mut impl Iterator<Item = Event<'a>>,
    line: u32,
) -> ParseResult<Vec<StyledText>> {
    let mut pieces = Vec::new();
    // The styles of the spans that are open, the innermost last.
    let mut open_styles: Vec<StyledText> = Vec::new();
    for event in events {
        let style = open_styles.last().cloned().unwrap_or_default();
        match event {
            Event::Start(Tag::Strong) => open_styles.push(StyledText { strong: true, ..style }),
            Event::Start(Tag::Emphasis) => open_styles.push(StyledText { emphasis: true, ..style }),
            Event::Start(Tag::Link { link_type: LinkType::Email, dest_url, .. }) => {
                open_styles.push(StyledText {
                    target: Some(LinkTarget::Page(format!("mailto:{dest_url}"))),
                    ..style
                });
            }
            Event::Start(Tag::Link { dest_url, .. }) => {
                let target = read_target(&dest_url).at_line(line)?;
                open_styles.push(StyledText { target: Some(target), ..style });
            }
            Event::End(TagEnd::Strong | TagEnd::Emphasis | TagEnd::Link) => drop(open_styles.pop()),
            Event::End(_) => break,
            Event::Code(code) => append(&mut pieces, &code, StyledText { code: true, ..style }),
            Event::Text(text) => append(&mut pieces, &text, style),
            Event::SoftBreak | Event::HardBreak => append(&mut pieces, " ", style),
            Event::Start(Tag::Image { .. }) => return Err(Diagnostic::new(line, NO_IMAGES)),
            _ => return Err(Diagnostic::new(line, NO_HTML)),
        }
    }
    Ok(pieces)
}

/// Returns the words without their styles.
pub fn plain(words: &[StyledText]) -> String {
    words.iter().map(|words| words.text.as_str()).collect()
}

/// Adds text in a style, to the last piece if that has the same.
fn append(pieces: &mut Vec<StyledText>, text: &str, style: StyledText) {
    match pieces.last_mut() {
        _ if text.is_empty() => {}
        Some(last) if last.has_style_of(&style) => last.text.push_str(text),
        _ => pieces.push(StyledText { text: text.to_owned(), ..style }),
    }
}

fn read_target(target: &str) -> Result<LinkTarget, String> {
    let scheme = target.split_once(':').filter(|(kind, _)| !kind.contains(['/', '?', '#']));
    let Some((kind, name)) = scheme else { return Ok(LinkTarget::Relative(target.to_owned())) };
    if matches!(kind, "https" | "http" | "mailto") {
        return Ok(LinkTarget::Page(target.to_owned()));
    }
    let known = EntityKind::ALL.iter().find(|(word, ..)| *word == kind);
    let Some((_, thing, slashes)) = known else {
        return Err(unknown("kind of link", kind, EntityKind::ALL.iter().map(|(word, ..)| *word)));
    };
    // The cluster may be left out.
    if name.is_empty()
        || !(slashes.saturating_sub(1)..=*slashes).contains(&name.matches('/').count())
    {
        let parts = ["NAME", "CLUSTER/NAME", "CLUSTER/STREAM/SEQUENCE"][*slashes];
        return Err(format!("write {kind}:{parts}, not {target:?}"));
    }
    Ok(LinkTarget::Entity(*thing, name.to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn styles(text: &str) -> Vec<(String, bool, bool, bool)> {
        let words = parse_inline(text, 1).unwrap_or_default();
        words.into_iter().map(|w| (w.text, w.strong, w.emphasis, w.code)).collect()
    }

    #[test]
    fn words_have_styles() {
        assert_eq!(
            styles("An **order** is *one* message on `orders.new`."),
            [
                ("An ".to_owned(), false, false, false),
                ("order".to_owned(), true, false, false),
                (" is ".to_owned(), false, false, false),
                ("one".to_owned(), false, true, false),
                (" message on ".to_owned(), false, false, false),
                ("orders.new".to_owned(), false, false, true),
                (".".to_owned(), false, false, false),
            ]
        );
    }

    #[test]
    fn a_text_may_end_in_a_style() {
        assert_eq!(styles("`x`"), [("x".to_owned(), false, false, true)]);
    }

    #[test]
    fn html_is_an_error_unless_it_is_code() {
        assert_eq!(parse_inline("<b>bold</b>", 1).unwrap_err().what, NO_HTML);
        assert_eq!(plain(&parse_inline("`<b>` & 1 < 2", 1).unwrap()), "<b> & 1 < 2");
    }

    #[test]
    fn links_stand_for_things() {
        let found = parse_inline("Watch [the queue](stream:us-east/TASKS), not `[x](y)`.", 7);
        let found = found.unwrap_or_default();
        assert_eq!(found[1].text, "the queue");
        assert_eq!(
            found[1].target,
            Some(LinkTarget::Entity(EntityKind::Stream, "us-east/TASKS".to_owned()))
        );
        assert_eq!(found[3].text, "[x](y)");
        assert!(found[3].code && found[3].target.is_none());
        let page = parse_inline("See [the docs](https://docs.nats.io/x).", 1).unwrap_or_default();
        assert_eq!(page[1].target, Some(LinkTarget::Page("https://docs.nats.io/x".to_owned())));
    }

    #[test]
    fn a_url_may_contain_parentheses() {
        let url = "https://en.wikipedia.org/wiki/Raft_(algorithm)";
        let found = parse_inline(&format!("(see [Raft]({url}))"), 1).unwrap();
        assert_eq!(found[1].target, Some(LinkTarget::Page(url.to_owned())));
        assert_eq!(plain(&found), "(see Raft)");
    }

    #[test]
    fn no_kind_of_link_runs_a_script_or_loads_an_image() {
        for text in [
            "[a](javascript:alert(1))",
            "[a](java&#115;cript:x)",
            "<javascript:alert(1)>",
            "[a](data:text/html,x)",
            "![a](https://example.com/a.png)",
        ] {
            assert!(parse_inline(text, 1).is_err(), "{text}");
        }
    }

    #[test]
    fn a_line_of_inline_text_begins_no_block() {
        for text in ["1. place", "> 3", "- 1", "# 2 #", "---", ""] {
            assert_eq!(plain(&parse_inline(text, 1).unwrap()), text);
        }
    }

    #[test]
    fn a_wrong_link_says_what_would_be_right() {
        let wrong = |text: &str| parse_inline(text, 9).unwrap_err();
        assert_eq!(wrong("[a](streams:x/y)").line, 9);
        assert!(wrong("[a](streams:x/y)").what.contains("available: cluster, server, app, stream"));
        assert!(wrong("[a](stream:x/y/z)").what.contains("write stream:CLUSTER/NAME"));
    }
}
