//! The identity of a third-party file, to which results and saved places belong: the `id` in its front
//! matter, or else its title. These functions also work on a text with errors. `src/js/embed-tick.js` has
//! the same rule.

use crate::format::trim::{unquoted, without_mark};

/// The beginning of the [`file()`] of a third-party text. No published file has it.
pub const FOLDER: &str = "third-party/";

/// The most characters of an ID.
pub(crate) const MAX_ID_CHARS: usize = 100;

/// Returns the ID of a text: its `id`, or else the words of its title.
pub fn id(text: &str) -> String {
    slug(value(text, "id").or_else(|| value(text, "title")).unwrap_or_default())
}

/// Returns the name that stands for a text where a published lesson has that of its file.
pub fn file(text: &str) -> String {
    format!("{FOLDER}{}.md", id(text))
}

/// Returns the words of a text in lower case, joined by hyphens. The result is its own slug.
pub(crate) fn slug(text: &str) -> String {
    let text = text.to_lowercase();
    let words = text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
    let slug: String = words.collect::<Vec<_>>().join("-").chars().take(MAX_ID_CHARS).collect();
    if slug.is_empty() { "untitled".to_owned() } else { slug.trim_end_matches('-').to_owned() }
}

/// Returns the value of a key in the front matter, unless it is empty.
pub fn value<'a>(text: &'a str, key: &str) -> Option<&'a str> {
    let lines = without_mark(text).lines().skip_while(|line| line.trim().is_empty());
    let mut front_matter = lines.skip(1).take_while(|line| !is_divider(line));
    let value = front_matter.find_map(|line| value_in(line, key))?;
    if value.is_empty() { None } else { Some(unquoted(value)) }
}

/// Returns a text in whose front matter a key has this value, or is absent for `None`. A text without a
/// closed front matter stays as it is.
pub fn with_value(text: &str, key: &str, value: Option<&str>) -> String {
    let mut lines: Vec<&str> = text.split_inclusive('\n').collect();
    let Some(start) = lines.iter().position(|line| !without_mark(line).trim().is_empty()) else {
        return text.to_owned();
    };
    let end = (start + 1..lines.len()).find(|&n| is_divider(lines[n]));
    let (true, Some(end)) = (is_divider(without_mark(lines[start])), end) else {
        return text.to_owned();
    };
    let new_line = value.map(|value| format!("{key}: {value}\n"));
    let line_of = |key| (start..end).find(|&n| value_in(lines[n], key).is_some());
    // At the end, a new key would come between `setup` and the lines that an author adds to it.
    let free = line_of("title").unwrap_or(start) + 1;
    let replaced = line_of(key).map_or(free..free, |n| n..n + 1);
    lines.splice(replaced, new_line.as_deref());
    lines.concat()
}

fn is_divider(line: &str) -> bool {
    line.trim_end() == "---"
}

fn value_in<'a>(line: &'a str, key: &str) -> Option<&'a str> {
    Some(line.strip_prefix(key)?.trim_start().strip_prefix(':')?.trim())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::format::TEMPLATE;
    use crate::format::model::Lesson;

    #[test]
    fn writing_the_id_keeps_the_identity_and_frees_the_title() {
        let long = "a ".repeat(MAX_ID_CHARS);
        for title in ["Week 1: Größe", "\"流?\"", "İ", "?", &long] {
            let text = TEMPLATE.replace("My first lesson", title);
            let written = with_value(&text, "id", Some(&id(&text)));
            assert!(Lesson::parse("a.md", &written).unwrap().has_id, "{title}");
            assert_eq!(file(&with_value(&written, "title", Some("Other"))), file(&text));
            assert_eq!(with_value(&written, "id", None), text);
        }
        assert_eq!(file("---\ntitle: Week 1: Größe\n---"), "third-party/week-1-größe.md");
    }

    #[test]
    fn only_the_front_matter_is_read_and_written() {
        let text = "\u{feff}\n---\ntitle: A\napps:\n  id: us-east\n---\nid: prose\n";
        assert_eq!(id(text), "a");
        assert_eq!(with_value(text, "id", Some("b")), text.replace("A\n", "A\nid: b\n"));
        for text in ["", "id: a\n---\n---\n", "---\nid: a\n"] {
            assert_eq!(with_value(text, "id", Some("b")), text);
        }
    }

    #[test]
    fn a_wrong_id_or_kind_is_an_error_that_says_what_is_right() {
        for (key, wrong, right) in [("id", "Week 1", "week-1"), ("kind", "film", "figure")] {
            let why = Lesson::parse("a.md", &with_value(TEMPLATE, key, Some(wrong))).unwrap_err();
            assert!(why.to_string().contains(right), "{why}");
        }
    }
}
