//! Parses the Markdown after the front matter: headings begin steps; paragraphs, lists and fenced blocks are
//! their items.

use std::ops::Range;

use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag, TagEnd};

use super::{Line, block};
use crate::lesson::error::ParseResult;
use crate::lesson::model::{Item, Part, Show, Step};
use crate::lesson::prose::{Block, UNSUPPORTED, read_inline};

/// The lines of a lesson's body as one text, for the Markdown parser.
struct Body<'a> {
    lines: &'a [Line<'a>],
    text: String,
    /// The offsets of the line breaks in the text.
    breaks: Vec<usize>,
}

impl<'a> Body<'a> {
    fn new(lines: &'a [Line<'a>]) -> Self {
        let text = lines.iter().map(|(_, line)| *line).collect::<Vec<_>>().join("\n");
        let breaks = text.match_indices('\n').map(|(at, _)| at).collect();
        Self { lines, text, breaks }
    }

    /// Returns the lines that a range of the text touches; at least one.
    fn lines_in(&self, range: Range<usize>) -> &'a [Line<'a>] {
        let first = self.breaks.partition_point(|at| *at < range.start);
        let last = self.breaks.partition_point(|at| at + 1 < range.end);
        &self.lines[first..=last.max(first)]
    }
}

/// Parses the steps of a lesson.
pub(super) fn read(lines: &[Line<'_>]) -> ParseResult<Vec<Step>> {
    let body = Body::new(lines);
    let mut events = Parser::new(&body.text).into_offset_iter();
    let mut steps: Vec<Step> = Vec::new();
    while let Some((event, range)) = events.next() {
        let source = body.lines_in(range);
        let (line, first) = source[0];
        let wrong = |what: &str| Err((line, what.to_owned()));
        if let Event::Start(tag @ Tag::Heading { .. }) = &event {
            let Some(title) = first.strip_prefix("## ") else {
                return wrong("a step begins with ## and its heading; there are no others");
            };
            let title = title.trim().to_owned();
            steps.push(Step { title, line, items: Vec::new(), show: Show::default() });
            events.find(|(event, _)| *event == Event::End(tag.to_end()));
            continue;
        }
        let Some(step) = steps.last_mut() else {
            return wrong("before the first step (## HEADING) there is nothing");
        };
        let part = match event {
            Event::Start(Tag::Paragraph | Tag::HtmlBlock) => {
                let text = read_inline(&mut events.by_ref().map(|(event, _)| event), line)?;
                Part::Prose(Block::Paragraph(text))
            }
            Event::Start(Tag::List(None)) => {
                let mut points = Vec::new();
                while let Some((Event::Start(Tag::Item), range)) = events.next() {
                    let (line, _) = body.lines_in(range)[0];
                    points.push(read_inline(&mut events.by_ref().map(|(event, _)| event), line)?);
                }
                Part::Prose(Block::List(points))
            }
            Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(info))) => {
                events.find(|(event, _)| *event == Event::End(TagEnd::CodeBlock));
                let [_, inside @ .., (_, "```")] = source else {
                    return wrong("the block is not closed with ```");
                };
                if &*info == "show" {
                    block::show(line, inside, &mut step.show)?;
                    continue;
                }
                block::read(&info, line, inside)?
            }
            _ => return wrong(UNSUPPORTED),
        };
        step.items.push(Item { line, part });
    }
    match steps.iter().find(|step| step.items.is_empty()) {
        Some(empty) => Err((empty.line, "nothing is in this step".to_owned())),
        None if steps.is_empty() => Err((
            lines.last().map_or(1, |(n, _)| *n),
            "a lesson needs a step: ## HEADING".to_owned(),
        )),
        None => Ok(steps),
    }
}
