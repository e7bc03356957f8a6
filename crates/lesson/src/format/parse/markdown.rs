//! Reads ordinary Markdown into blocks of prose: CommonMark without HTML and images, and tables.

use std::iter::{Peekable, from_fn};
use std::vec::IntoIter;

use pulldown_cmark::{CodeBlockKind, Event, Tag, TagEnd};

use super::block::BLOCKS;
use crate::format::error::{Diagnostic, ParseResult, bail};
use crate::format::prose::{Block, NO_HTML, StyledText, read_inline};

/// The most lists and quotations inside each other. It limits all recursion over blocks.
const MAX_DEPTH: usize = 6;
/// The most list items, rows, cells and paragraphs in one block, even empty ones.
const MAX_ELEMENTS: usize = 500;
/// Languages that are accepted although their names look like a mistyped block.
const LOOKALIKES: [&str; 7] = ["asm", "asp", "awk", "cpp", "node", "ron", "sed"];

/// The events of the Markdown parser, each with its line.
struct Reader<'a>(Peekable<IntoIter<(Event<'a>, u32)>>);

/// Reads the events of one element, with its beginning and its end.
pub(super) fn read(events: Vec<(Event<'_>, u32)>) -> ParseResult<Option<Block>> {
    let mut elements = events.iter().filter(|(event, _)| matches!(event, Event::Start(_)));
    if let Some((_, line)) = elements.nth(MAX_ELEMENTS + 1) {
        bail!(*line, "the limit is {MAX_ELEMENTS} list items, cells and styles in a block");
    }
    Reader(events.into_iter().peekable()).block(0)
}

impl Reader<'_> {
    /// Reads the next block, or else the end of the element around it.
    fn block(&mut self, depth: usize) -> ParseResult<Option<Block>> {
        // In a list without blank lines between its items, their text comes without a paragraph around it.
        if self.0.peek().is_some_and(|(event, _)| is_inline(event)) {
            return Ok(Some(Block::Paragraph(self.words()?)));
        }
        let Some((event, line)) = self.0.next() else { return Ok(None) };
        Ok(Some(match event {
            Event::End(_) => return Ok(None),
            Event::Rule => Block::Rule,
            Event::Start(Tag::Paragraph) => Block::Paragraph(self.words_to_end()?),
            Event::Start(Tag::Heading { .. }) => Block::Heading(self.words_to_end()?),
            Event::Start(Tag::List(_) | Tag::BlockQuote(_)) if depth == MAX_DEPTH => {
                bail!(line, "the limit is {MAX_DEPTH} nested lists and quotations")
            }
            Event::Start(Tag::List(start)) => {
                Block::List { start, points: self.children(|point| point.blocks(depth + 1))? }
            }
            Event::Start(Tag::BlockQuote(_)) => Block::Quote(self.blocks(depth + 1)?),
            Event::Start(Tag::Table(_)) => {
                Block::Table(self.children(|row| row.children(Self::words_to_end))?)
            }
            Event::Start(Tag::CodeBlock(kind)) => self.code(&kind, line)?,
            _ => return Err(Diagnostic::new(line, NO_HTML)),
        }))
    }

    fn blocks(&mut self, depth: usize) -> ParseResult<Vec<Block>> {
        from_fn(|| self.block(depth).transpose()).collect()
    }

    /// Reads the items of a list, the rows of a table or the cells of a row.
    fn children<T>(&mut self, read: impl Fn(&mut Self) -> ParseResult<T>) -> ParseResult<Vec<T>> {
        from_fn(|| matches!(self.0.next()?, (Event::Start(_), _)).then(|| read(self))).collect()
    }

    fn words(&mut self) -> ParseResult<Vec<StyledText>> {
        let line = self.0.peek().map_or(1, |(_, line)| *line);
        let events = from_fn(|| self.0.next_if(|(event, _)| is_inline(event)));
        read_inline(&mut events.map(|(event, _)| event), line)
    }

    fn words_to_end(&mut self) -> ParseResult<Vec<StyledText>> {
        let words = self.words();
        self.0.next();
        words
    }

    fn code(&mut self, kind: &CodeBlockKind<'_>, line: u32) -> ParseResult<Block> {
        let language = language(kind).to_owned();
        if BLOCKS.contains(&language.as_str()) {
            bail!(line, "a {language} block cannot be in a list or a quotation; do not indent it");
        }
        let is_near = |name: &&&str| strsim::osa_distance(name, &language.to_lowercase()) <= 1;
        if let Some(meant) = BLOCKS.iter().find(is_near)
            && !LOOKALIKES.contains(&language.as_str())
        {
            bail!(
                line,
                "did you mean {meant}? To show {language:?} as code, set the block's \
                    language to text"
            );
        }
        let mut text = String::new();
        while let Some((Event::Text(piece), _)) = self.0.next() {
            text.push_str(&piece);
        }
        Ok(Block::Code { language, text: text.trim_end().to_owned() })
    }
}

/// Returns the first word after the fence of a block.
pub(super) fn language<'a>(kind: &'a CodeBlockKind<'_>) -> &'a str {
    match kind {
        CodeBlockKind::Fenced(info) => info.split(' ').next().unwrap_or_default(),
        CodeBlockKind::Indented => "",
    }
}

fn is_inline(event: &Event<'_>) -> bool {
    let is_span =
        |tag| matches!(tag, TagEnd::Strong | TagEnd::Emphasis | TagEnd::Link | TagEnd::Image);
    match event {
        Event::Start(tag) => is_span(tag.to_end()),
        Event::End(tag) => is_span(*tag),
        Event::Rule => false,
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use crate::check::advice;
    use crate::format::TEMPLATE;
    use crate::format::model::Lesson;
    use crate::format::model::Part;
    use crate::format::prose::{Block, plain};

    fn lesson(markdown: &str) -> Result<Lesson, String> {
        Lesson::parse("a.md", &format!("{TEMPLATE}\n## More\n\n{markdown}\n"))
            .map_err(|why| why.to_string())
    }

    fn block(markdown: &str) -> Block<String> {
        let Part::Prose(block) =
            lesson(markdown).unwrap().steps.pop().unwrap().items.remove(0).part
        else {
            panic!("{markdown}")
        };
        block.map(&|words| vec![plain(words)])
    }

    #[test]
    fn ordinary_markdown_keeps_its_structure() {
        let words = |text: &str| vec![text.to_owned()];
        let text = |text: &str| Block::Paragraph(words(text));
        let inner = Block::List { start: None, points: vec![vec![text("b")]] };
        let list =
            Block::List { start: Some(3), points: vec![vec![text("a"), inner], vec![text("c")]] };
        assert_eq!(block("3. *a*\n   - b\n4. c"), list);
        assert_eq!(block("3. a\n\n   - b\n\n4. c"), list);
        assert_eq!(block("> a\n>\n> b"), Block::Quote(vec![text("a"), text("b")]));
        assert_eq!(block("### a"), Block::Heading(words("a")));
        let rows = vec![vec![words("a"), words("b")], vec![words(""), words("c")]];
        assert_eq!(block("| a | b |\n|---|---|\n| | `c` |"), Block::Table(rows));
        let code = Block::Code { language: "html".to_owned(), text: "<b>\n  x".to_owned() };
        assert_eq!(block("```html\n<b>\n  x\n```"), code);
    }

    #[test]
    fn what_cannot_be_shown_is_an_error() {
        for (markdown, says) in [
            ("<div>\na\n</div>", "cannot contain HTML"),
            ("```chek\na\n```", "did you mean check"),
            ("- a<br>b", "cannot contain HTML"),
            ("> ![a](a.png)", "cannot show images"),
            ("1. a\n   ```run\n   nats rtt\n   ```", "do not indent"),
            (&">".repeat(500), "nested lists"),
        ] {
            assert!(lesson(markdown).unwrap_err().contains(says), "{markdown}");
        }
    }

    #[test]
    fn a_relative_link_is_warned_of() {
        let said = |markdown| format!("{:?}", advice::for_text(&lesson(markdown).unwrap()));
        assert!(said("[a](../week-2.html?at=1:2)").contains("relative to the lesson"));
        assert_eq!(said("```cpp\na\n```"), "[]");
    }
}
