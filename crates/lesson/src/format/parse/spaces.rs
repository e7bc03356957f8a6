//! The non-breaking and invisible spaces that web pages, word processors and some keyboards put into a file.
//! Where the format needs a space, they count as one. In prose and in quotes, they stay.

const NON_BREAKING: [char; 3] = ['\u{a0}', '\u{2007}', '\u{202f}'];
const ZERO_WIDTH: [char; 2] = ['\u{200b}', '\u{2060}'];
/// The characters with which Markdown begins headings, quotations and the items of lists.
const MARKERS: &str = "#>-*+.0123456789 \t";
/// The punctuation before which French has a non-breaking space.
const SPACED_PUNCTUATION: [char; 5] = ['?', '!', ';', ':', '»'];

/// Returns the lines of a file with plain spaces in its front matter, its blocks and its Markdown markers.
pub(super) fn plain_lines(text: &str) -> Vec<String> {
    let mut dividers = 0;
    let mut is_in_block = false;
    let mut lines = Vec::new();
    for line in text.lines() {
        let is_fence = line.trim_start().starts_with("```");
        let is_prose = dividers >= 2 && !is_in_block && !is_fence;
        lines.push(if is_prose { with_plain_markers(line) } else { plain_outside_quotes(line) });
        dividers += usize::from(line.trim_end() == "---");
        is_in_block ^= is_fence;
    }
    lines
}

fn plain(text: &str) -> String {
    text.replace(NON_BREAKING, " ").replace(ZERO_WIDTH, "")
}

fn with_plain_markers(line: &str) -> String {
    let is_marker =
        |c: char| MARKERS.contains(c) || NON_BREAKING.contains(&c) || ZERO_WIDTH.contains(&c);
    let words = line.trim_start_matches(is_marker);
    plain(&line[..line.len() - words.len()]) + words
}

fn plain_outside_quotes(line: &str) -> String {
    let mut result = String::with_capacity(line.len());
    let mut open_quote = None;
    for (at, c) in line.char_indices() {
        match (open_quote, c) {
            (Some(open), _) if c == open => open_quote = None,
            (Some(_), _) => {}
            (None, '\'' | '"') if result.ends_with('\\') => {}
            // After a letter, it is an apostrophe.
            (None, '\'' | '"') if !result.ends_with(char::is_alphanumeric) => open_quote = Some(c),
            (None, _) if ZERO_WIDTH.contains(&c) => continue,
            (None, _) if NON_BREAKING.contains(&c) => {
                let after = &line[at + c.len_utf8()..];
                if !after.starts_with(SPACED_PUNCTUATION) && !result.ends_with('«') {
                    result.push(' ');
                    continue;
                }
            }
            (None, _) => {}
        }
        result.push(c);
    }
    result
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::format::TEMPLATE;
    use crate::format::model::Lesson;
    use crate::format::playground::FIGURE_TEMPLATE;

    fn parsed(text: &str) -> String {
        format!(
            "{:?}",
            Lesson { outline: 0, format_6_outline: 0, ..Lesson::parse("a.md", text).unwrap() }
        )
    }

    #[test]
    fn non_breaking_spaces_in_the_syntax_give_the_same_lesson() {
        for template in [TEMPLATE, FIGURE_TEMPLATE] {
            for syntax in ["## ", "\n  ", "\n- ", "nats stream ", "title: ", "when: ", "{stream "] {
                let typeset = template.replace(syntax, &syntax.replace(' ', "\u{a0}"));
                assert_eq!(parsed(&typeset), parsed(template), "{syntax:?}");
            }
        }
    }

    #[test]
    fn prose_and_payloads_keep_their_spaces() {
        let text = "---\ntitle: Quoi\u{a0}?\n---\nMr.\u{a0}X\n```run\npub 'b'\\''s\u{a0}c'\n```";
        assert_eq!(plain_lines(text).join("\n"), text);
    }
}
