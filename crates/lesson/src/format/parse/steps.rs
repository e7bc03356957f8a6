//! Parses the Markdown after the front matter: headings begin steps; paragraphs, lists and fenced blocks are
//! their items.

use std::ops::Range;

use pulldown_cmark::{CodeBlockKind, Event, HeadingLevel, Options, Parser, Tag};

use super::{Line, block, captions, markdown, what_if};
use crate::format::error::{Diagnostic, ParseResult, bail};
use crate::format::model::{Item, LessonStep, Part, Show};
use crate::format::what_if::PreparedWhatIf;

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

/// An event of the Markdown parser, and its place in the text.
type Located<'a> = (Event<'a>, Range<usize>);

/// Returns the errors of the items of a playground.
fn playground_errors(step: &LessonStep) -> Vec<Diagnostic> {
    let mut errors = Vec::new();
    let mut has_controls = false;
    let mut has_status = false;
    let mut has_captions = false;
    let mut has_chart = false;
    for item in &step.items {
        match item.part {
            Part::Prose(_) => {}
            Part::Controls(_) if !has_controls => has_controls = true,
            Part::Status(_) if !has_status => has_status = true,
            Part::Captions(_) if !has_captions => has_captions = true,
            Part::Chart(_) if !has_chart => has_chart = true,
            Part::Chart(_) => {
                errors.push(Diagnostic::new(item.line, "a file can have only one chart"));
            }
            _ => errors.push(Diagnostic::new(
                item.line,
                "a figure or playground has text, one controls block, and at most one block each of \
                 captions, chart and status; for other blocks, begin a step with ##",
            )),
        }
    }
    for item in &step.items {
        if let Part::Captions(written) = &item.part
            && let Some(controls) = step.controls_until(usize::MAX)
        {
            errors.extend(captions::unknown_label(written, controls));
        }
    }
    if !has_controls {
        errors.push(Diagnostic::new(step.line, "a figure or playground needs a controls block"));
    }
    errors
}

/// All that follows the front matter.
pub(super) struct LessonBody {
    pub(super) steps: Vec<LessonStep>,
    pub(super) what_ifs: Vec<PreparedWhatIf>,
}

/// Parses the steps of a lesson, or returns the first error of each paragraph and block.
pub(super) fn read(lines: &[Line<'_>], is_playground: bool) -> Result<LessonBody, Vec<Diagnostic>> {
    let body = Body::new(lines);
    let mut events = Parser::new_ext(&body.text, Options::ENABLE_TABLES).into_offset_iter();
    let mut steps = Vec::<LessonStep>::new();
    let mut what_if_blocks = Vec::new();
    let mut errors = Vec::new();
    let empty_step =
        |title, line| LessonStep { title, line, items: Vec::new(), show: Show::default() };
    if is_playground && let Some(&(line, _)) = lines.first() {
        steps.push(empty_step(String::new(), line));
    }
    while let Some((event, range)) = events.next() {
        let inside = take_inside(&event, &mut events);
        let source = body.lines_in(range);
        let (line, first) = source[0];
        if matches!(
            event,
            Event::Start(Tag::Heading { level: HeadingLevel::H1 | HeadingLevel::H2, .. })
        ) {
            let title = first.strip_prefix("## ");
            if title.is_none() {
                let what = "a step begins with ## and its heading, a subheading with ###";
                errors.push(Diagnostic::new(line, what));
            }
            let title = title.unwrap_or_default().trim().to_owned();
            steps.push(empty_step(title, line));
        } else if first == "```what-if" {
            what_if_blocks.push(source);
        } else if let Some(step) = steps.last_mut() {
            match read_part(&body, event, inside, source, &mut step.show) {
                Ok(Some(_))
                    if let Some(last) =
                        step.items.last().filter(|it| !it.part.tests().is_empty()) =>
                {
                    let is_program = last.part.exercise().is_some();
                    let block = if is_program { "a program block" } else { "a goal with tests" };
                    let what = format!("{block} ends its step; begin another with ##");
                    errors.push(Diagnostic::new(line, what));
                }
                Ok(Some(Part::Captions(_))) if !is_playground => {
                    let what =
                        "only a figure or playground has captions; in a lesson, write a paragraph";
                    errors.push(Diagnostic::new(line, what));
                }
                Ok(Some(Part::Chart(_))) if !is_playground => {
                    let what =
                        "only a playground or figure can have a chart, not a lesson with steps";
                    errors.push(Diagnostic::new(line, what));
                }
                Ok(part) => step.items.extend(part.map(|part| Item { line, part })),
                Err(why) => errors.push(why),
            }
        } else if errors.is_empty() {
            let what = "nothing may come before the first step (## HEADING); a playground or figure has \
                a block that begins with ```controls instead";
            errors.push(Diagnostic::new(line, what));
        }
    }
    // A what-if names a step, which may come after it.
    let mut what_ifs = Vec::new();
    for (index, source) in what_if_blocks.into_iter().enumerate() {
        match read_what_if(source, index, &steps, is_playground) {
            Ok(what_if) => what_ifs.push(what_if),
            Err(why) => errors.push(why),
        }
    }
    errors.sort_by_key(|error| error.line);
    if is_playground && errors.is_empty() {
        errors.extend(steps.iter().flat_map(playground_errors));
    }
    // Empty steps are reported only if there is no other error: a step may be empty because its items failed
    // to parse.
    if errors.is_empty() {
        let empty = steps.iter().filter(|step| step.items.is_empty());
        errors.extend(empty.map(|step| Diagnostic::new(step.line, "this step is empty")));
        if steps.is_empty() {
            let last = lines.last().map_or(1, |(line, _)| *line);
            let what = "a lesson needs a step (## HEADING), and a figure a block that begins with ```controls";
            errors.push(Diagnostic::new(last, what));
        }
    }
    if errors.is_empty() { Ok(LessonBody { steps, what_ifs }) } else { Err(errors) }
}

/// Parses a `what-if` block from its lines, fences included. `index` is its place among those of its file.
fn read_what_if(
    source: &[Line<'_>],
    index: usize,
    steps: &[LessonStep],
    is_playground: bool,
) -> ParseResult<PreparedWhatIf> {
    let (line, _) = source[0];
    if is_playground {
        bail!(line, "a what-if shows the end of a step, and a playground has no steps");
    }
    if index >= what_if::MAX_WHAT_IFS {
        bail!(line, "the limit is {} what-ifs per file", what_if::MAX_WHAT_IFS);
    }
    let [_, lines @ .., (_, "```")] = source else {
        bail!(line, "the block is not closed with ```");
    };
    what_if::read(line, lines, steps)
}

/// Takes the events of the element that an event begins, with its end: after an error in it, the next element
/// can still be read.
fn take_inside<'a>(
    first: &Event<'_>,
    events: &mut impl Iterator<Item = Located<'a>>,
) -> Vec<Located<'a>> {
    let mut depth = usize::from(matches!(first, Event::Start(_)));
    let mut inside = Vec::new();
    while depth > 0
        && let Some((event, range)) = events.next()
    {
        match event {
            Event::Start(_) => depth += 1,
            Event::End(_) => depth -= 1,
            _ => {}
        }
        inside.push((event, range));
    }
    inside
}

/// Parses a paragraph, list or block from its events and its lines. A `show` block yields no part; it is
/// added to `show`.
fn read_part(
    body: &Body<'_>,
    first: Event<'_>,
    inside: Vec<Located<'_>>,
    source: &[Line<'_>],
    show: &mut Show,
) -> ParseResult<Option<Part>> {
    let (line, _) = source[0];
    if let Event::Start(Tag::CodeBlock(kind @ CodeBlockKind::Fenced(info))) = &first
        && block::BLOCKS.contains(&markdown::language(kind))
    {
        let [_, lines @ .., (_, "```")] = source else {
            bail!(line, "the block is not closed with ```");
        };
        return match &**info {
            "show" => block::show(line, lines, show).map(|()| None),
            info => block::read(info, line, lines).map(Some),
        };
    }
    let inside = inside.into_iter().map(|(event, range)| (event, body.lines_in(range)[0].0));
    Ok(markdown::read(std::iter::once((first, line)).chain(inside).collect())?.map(Part::Prose))
}
