//! The guides in `docs/` as elements and text, so that authors have them beside their draft.

use pulldown_cmark::{Event, HeadingLevel, Options, Parser, Tag};

const FIGURE: &str = include_str!("../../../../docs/figures.md");
const COURSE: &str = include_str!("../../../../docs/course.md");
const REFERENCE: &str = include_str!("../../../../docs/lessons.md");
/// The headings with which the short references of figures, playgrounds and lessons begin, and the full one.
const PARTS: [&str; 4] =
    ["## The file", "## A playground in short", "## A lesson in short", "## Front matter"];

/// A piece of the guide.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum GuideNode {
    /// An HTML element, by its name, with its children.
    Element(&'static str, Vec<Self>),
    /// Plain text, not HTML.
    Text(String),
}

/// Returns the short references of figures, playgrounds and lessons, and the full one.
pub fn parts() -> [Vec<GuideNode>; 4] {
    let figure = from_heading(FIGURE, PARTS[0]);
    let full = from_heading(REFERENCE, PARTS[3]);
    [figure, section_of_course(PARTS[1]), section_of_course(PARTS[2]), full]
        .map(|part| children(&mut Parser::new_ext(part, Options::ENABLE_TABLES), "td"))
}

/// Returns a guide from a heading to its end.
fn from_heading(guide: &'static str, heading: &str) -> &'static str {
    &guide[guide.find(heading).unwrap_or(0)..]
}

/// Returns the guide for a course's author from a heading up to the next one.
fn section_of_course(heading: &str) -> &'static str {
    let rest = from_heading(COURSE, heading);
    rest.split_once("\n## ").map_or(rest, |(section, _)| section)
}

/// Reads up to the end of the element that has just begun. `cell` is the name of a table's cells in it.
fn children(events: &mut Parser<'_>, cell: &'static str) -> Vec<GuideNode> {
    let mut nodes = Vec::new();
    while let Some(event) = events.next() {
        nodes.push(match event {
            Event::Start(Tag::TableHead) => GuideNode::Element("tr", children(events, "th")),
            Event::Start(tag) => GuideNode::Element(name(&tag, cell), children(events, cell)),
            Event::End(_) => break,
            Event::Code(code) => {
                GuideNode::Element("code", vec![GuideNode::Text(code.into_string())])
            }
            Event::Text(text) | Event::InlineHtml(text) => GuideNode::Text(text.into_string()),
            _ => GuideNode::Text(" ".to_owned()),
        });
    }
    nodes
}

const fn name(tag: &Tag<'_>, cell: &'static str) -> &'static str {
    match tag {
        Tag::Heading { level: HeadingLevel::H2, .. } => "h2",
        Tag::Heading { .. } => "h3",
        Tag::Paragraph => "p",
        Tag::CodeBlock(_) => "pre",
        Tag::List(_) => "ul",
        Tag::Item => "li",
        Tag::Table(_) => "table",
        Tag::TableRow => "tr",
        Tag::TableCell => cell,
        Tag::Strong => "strong",
        Tag::Emphasis => "em",
        _ => "span",
    }
}

#[cfg(test)]
mod tests {
    use windtunnel_lesson::Lesson;
    use windtunnel_lesson::TEMPLATE;
    use windtunnel_lesson::playground;
    use windtunnel_lesson::third_party::{Audience, Review};

    use super::*;

    #[test]
    fn each_part_of_the_guide_begins_with_its_heading_and_has_tables() {
        for (part, heading) in parts().iter().zip(PARTS) {
            assert_eq!(
                part[0],
                GuideNode::Element("h2", vec![GuideNode::Text(heading[3..].to_owned())])
            );
            assert!(part.iter().any(|node| matches!(node, GuideNode::Element("table", _))));
        }
    }

    #[test]
    fn the_examples_of_the_short_reference_can_be_used() {
        let short = section_of_course(PARTS[2]);
        let mut count = 0;
        for row in short.lines().filter(|line| line.starts_with("| `")) {
            let code: Vec<&str> = row.split('`').skip(1).step_by(2).collect();
            let (block, example) = match code[..] {
                [block, .., example] if !block.contains(' ') => (block, example),
                _ => ("check", code[0]),
            };
            let text = format!("{TEMPLATE}\n```{block}\n{example}\n```\n");
            assert_eq!(Lesson::parse("a.md", &text).err(), None, "{row}");
            count += 1;
        }
        assert!(count > 10);

        let (front, _) = playground::TEMPLATE.split_once("```controls").unwrap();
        let short = section_of_course(PARTS[1]);
        let block = short.split("````text\n").nth(1).unwrap().split("````").next().unwrap();
        assert_eq!(Review::new(&format!("{front}{block}"), Audience::Author).finish().findings, []);
    }
}
