//! Lays out code: a line that is too long is broken within its longest brackets, with one item on each line.

use unicode_width::UnicodeWidthStr;

use super::Language;
use super::shell::needs_escape;

/// The width at which lines are broken beside a lesson, if possible.
pub(super) const WIDTH: usize = 60;

/// A part of a line of code.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Piece {
    /// Code that stays on one line.
    Text(String),
    /// A string literal. Its content never causes an import.
    Literal(String),
    /// Items in brackets.
    Group(char, Vec<Line>, char),
}

/// A line of code, or an item of it.
pub(super) type Line = Vec<Piece>;

/// Returns the items for which a `$name` in a template stands.
pub(super) type Find<'a> = &'a dyn Fn(&str) -> Vec<Line>;

/// Returns the closing bracket.
const fn closing(bracket: char) -> char {
    match bracket {
        '(' => ')',
        '[' => ']',
        _ => '}',
    }
}

/// Returns items in brackets. The opening text ends with the bracket.
pub(super) fn group(opening: &str, items: Vec<Line>) -> Line {
    let mut before = opening.to_owned();
    let bracket = before.pop().unwrap_or('(');
    let mut line = Line::new();
    if !before.is_empty() {
        line.push(Piece::Text(before));
    }
    line.push(Piece::Group(bracket, items, closing(bracket)));
    line
}

/// Returns a text as a string literal. If the text contains double quotes, it gets other delimiters where
/// possible, which is easier to read than escapes.
pub(super) fn string_literal(language: Language, text: &str) -> String {
    let suits_other_quotes =
        text.contains('"') && !text.contains(|c: char| c == '\\' || needs_escape(c));
    let (open, close) = match language {
        Language::Go => ("`", "`"),
        Language::Rust => ("r#\"", "\"#"),
        Language::Python | Language::JavaScript | Language::Cli => ("'", "'"),
    };
    if suits_other_quotes && !text.contains(close) {
        return format!("{open}{text}{close}");
    }
    let mut literal = String::from("\"");
    for letter in text.chars() {
        match letter {
            '"' => literal.push_str("\\\""),
            '\\' => literal.push_str("\\\\"),
            '\n' => literal.push_str("\\n"),
            '\0'..' ' | '\u{7f}' => literal.push_str(&format!("\\x{:02x}", letter as u32)),
            _ if needs_escape(letter) && language == Language::Rust => {
                literal.extend(letter.escape_unicode())
            }
            _ if needs_escape(letter) => literal.push_str(&format!("\\u{:04x}", letter as u32)),
            other => literal.push(other),
        }
    }
    literal + "\""
}

/// Parses a line of a template. A line that consists of a name with several values becomes several lines.
pub(super) fn parse(template: &str, find: Find<'_>) -> Vec<Line> {
    let mut parser = Parser { rest: template, find };
    parser.items(None).unwrap_or_default()
}

struct Parser<'a> {
    rest: &'a str,
    find: Find<'a>,
}

impl Parser<'_> {
    /// Parses items up to the closing bracket, or to the end of the line. Returns nothing if the bracket is
    /// missing: then it opens a block.
    fn items(&mut self, close: Option<char>) -> Option<Vec<Line>> {
        let mut items = Vec::new();
        let mut line = Line::new();
        loop {
            let mut letters = self.rest.chars();
            let letter = letters.next();
            let after = letters.as_str();
            if letter.is_none() && close.is_some() {
                return None;
            }
            match letter {
                letter if letter == close => {
                    if let Some(Piece::Text(text)) = line.last_mut() {
                        text.truncate(text.trim_end().len());
                    }
                    line.retain(|piece| !matches!(piece, Piece::Text(text) if text.is_empty()));
                    if !line.is_empty() {
                        items.push(line);
                    }
                    self.rest = after;
                    return Some(items);
                }
                Some(',') if close.is_some() => {
                    if !line.is_empty() {
                        items.push(std::mem::take(&mut line));
                    }
                    self.rest = after;
                }
                Some(' ') if close.is_some() && line.is_empty() => self.rest = after,
                Some('"') => {
                    let (text, rest) = after.split_once('"').unwrap_or((after, ""));
                    line.push(Piece::Literal(format!("\"{text}\"")));
                    self.rest = rest;
                }
                Some('$') => {
                    let end = after.find(|c: char| !c.is_ascii_alphabetic()).unwrap_or(after.len());
                    let (name, rest) = after.split_at(end);
                    for (n, item) in (self.find)(name).into_iter().enumerate() {
                        if n > 0 {
                            items.push(std::mem::take(&mut line));
                        }
                        line.extend(item);
                    }
                    self.rest = rest;
                }
                Some(open @ ('(' | '[' | '{')) => {
                    self.rest = after;
                    match self.items(Some(closing(open))) {
                        Some(inner) => line.push(Piece::Group(open, inner, closing(open))),
                        None => {
                            self.rest = after;
                            push(&mut line, open);
                        }
                    }
                }
                Some(letter) => {
                    push(&mut line, letter);
                    self.rest = after;
                }
                None => return None,
            }
        }
    }
}

fn push(line: &mut Line, letter: char) {
    match line.last_mut() {
        Some(Piece::Text(text)) => text.push(letter),
        _ => line.push(Piece::Text(letter.to_string())),
    }
}

/// Returns the width of the last line of a text. A tab counts as four columns.
fn column(text: &str) -> usize {
    let line = text.rsplit('\n').next().unwrap_or_default();
    line.width() + 3 * line.matches('\t').count()
}

/// Whether string literals are written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Literals {
    Keep,
    Omit,
}

/// Writes lines of one language, within a width if possible.
pub(super) struct Layout {
    pub(super) language: Language,
    pub(super) max_width: usize,
}

impl Layout {
    /// Writes a line without breaking it.
    pub(super) fn write_flat(&self, line: &[Piece], literals: Literals, out: &mut String) {
        for piece in line {
            match piece {
                Piece::Text(text) => out.push_str(text),
                Piece::Literal(text) if literals == Literals::Keep => out.push_str(text),
                Piece::Literal(_) => {}
                Piece::Group(open, items, close) => {
                    let spaced = *open == '{'
                        && !items.is_empty()
                        && matches!(self.language, Language::JavaScript | Language::Rust);
                    let space = if spaced { " " } else { "" };
                    out.push(*open);
                    out.push_str(space);
                    for (n, item) in items.iter().enumerate() {
                        out.push_str(if n > 0 { ", " } else { "" });
                        self.write_flat(item, literals, out);
                    }
                    out.push_str(space);
                    out.push(*close);
                }
            }
        }
    }

    fn width(&self, line: &[Piece]) -> usize {
        let mut flat = String::new();
        self.write_flat(line, Literals::Keep, &mut flat);
        flat.width()
    }

    /// Writes a line, broken if it is too long, with this indentation before its further lines. `width_after`
    /// is the width of what follows on its last line.
    pub(super) fn write(&self, line: &[Piece], indent: &str, width_after: usize, out: &mut String) {
        if column(out) + self.width(line) + width_after <= self.max_width {
            return self.write_flat(line, Literals::Keep, out);
        }
        let size = |piece: &Piece| match piece {
            Piece::Group(_, items, _) if !items.is_empty() => {
                self.width(std::slice::from_ref(piece))
            }
            _ => 0,
        };
        let longest = line.iter().enumerate().max_by_key(|(_, piece)| size(piece));
        let longest = longest.filter(|(_, piece)| size(piece) > 0).map(|(n, _)| n);
        for (n, piece) in line.iter().enumerate() {
            match piece {
                Piece::Group(open, items, close) if Some(n) == longest => {
                    out.push(*open);
                    let rest = line.get(n + 1..).unwrap_or_default();
                    self.write_broken(
                        *open,
                        items,
                        indent,
                        self.width(rest) + width_after + 1,
                        out,
                    );
                    out.push(*close);
                }
                _ => self.write_flat(std::slice::from_ref(piece), Literals::Keep, out),
            }
        }
    }

    /// Writes the items of a group on several lines.
    fn write_broken(
        &self,
        open: char,
        items: &[Line],
        indent: &str,
        width_after: usize,
        out: &mut String,
    ) {
        // Except in Python, a last argument in braces begins on the line of its call, if there is room.
        if let Some((last, before)) = items.split_last()
            && self.language != Language::Python
            && open == '('
            && matches!(last.last(), Some(Piece::Group('{', inner, _)) if !inner.is_empty())
            && column(out) + before.iter().map(|item| self.width(item) + 2).sum::<usize>()
                < self.max_width
        {
            for item in before {
                self.write_flat(item, Literals::Keep, out);
                out.push_str(", ");
            }
            return self.write(last, indent, width_after, out);
        }
        let inner = format!("{indent}{}", self.language.indent());
        for item in items {
            out.push('\n');
            out.push_str(&inner);
            self.write(item, &inner, 1, out);
            // Rust allows no comma after the rest of a structure.
            if !matches!(item.first(), Some(Piece::Text(text)) if text.starts_with("..")) {
                out.push(',');
            }
        }
        out.push('\n');
        out.push_str(indent);
    }
}

/// Returns a command line, broken with `\` before a flag if it gets too long.
pub(super) fn command(words: &[String], max_width: usize) -> String {
    let mut text = String::new();
    let mut width = 0;
    for word in words {
        let first_line_width = word.lines().next().unwrap_or_default().width();
        if width > 0 && width + 1 + first_line_width > max_width {
            text.push_str(" \\\n   ");
            width = 3;
        }
        if width > 0 {
            text.push(' ');
        }
        text.push_str(word);
        width = match word.lines().count() {
            0 | 1 => width + 1 + first_line_width,
            _ => word.lines().last().unwrap_or_default().width(),
        };
    }
    text
}

/// Returns JSON with line breaks between its fields if a line gets too long. The result may be invalid if a
/// string ends with a comma.
pub(super) fn folded(json: &str) -> String {
    let mut out = String::new();
    // The JSON begins after an indented flag, which takes about this many columns.
    let mut width = 16;
    let fields = json.split_inclusive(",\"").collect::<Vec<_>>();
    for (n, field) in fields.iter().enumerate() {
        // The quotation mark belongs to the next field.
        let quote = if n > 0 { "\"" } else { "" };
        let end = if n + 1 < fields.len() { field.len() - 1 } else { field.len() };
        let field = format!("{quote}{}", field.get(..end).unwrap_or_default());
        if width + field.len() > WIDTH && !out.is_empty() {
            out.push_str("\n      ");
            width = 6;
        }
        width += field.len();
        out.push_str(&field);
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    fn laid_out(language: Language, template: &str) -> String {
        let find = |name: &str| match name {
            "none" => Vec::new(),
            _ => vec![vec![Piece::Text("one".to_owned())], vec![Piece::Text("two".to_owned())]],
        };
        let mut out = String::new();
        for line in parse(template, &find) {
            Layout { language, max_width: WIDTH }.write(&line, "", 0, &mut out);
            out.push('\n');
        }
        out
    }

    #[test]
    fn names_become_items_or_lines() {
        let python = |template| laid_out(Language::Python, template);
        assert_eq!(python("f(a, $both, $none)"), "f(a, one, two)\n");
        assert_eq!(python("f($none)"), "f()\n");
        assert_eq!(python("$both"), "one\ntwo\n");
        assert_eq!(python("print(\"a, (b\", c)"), "print(\"a, (b\", c)\n");
        assert_eq!(laid_out(Language::Go, "if err != nil {"), "if err != nil {\n");
        assert_eq!(laid_out(Language::Rust, "A {b: 1, ..c}"), "A { b: 1, ..c }\n");
    }

    #[test]
    fn a_long_call_has_an_argument_a_line() {
        let long = "a_rather_long_name_of_an_argument";
        let call = format!("await f(a=1, x=F({long}=1, {long}=1))");
        assert_eq!(
            laid_out(Language::Python, &call),
            format!(
                "await f(\n    a=1,\n    x=F(\n        {long}=1,\n        {long}=1,\n    ),\n)\n"
            )
        );
        let call = format!("f(ctx, C{{{long}: 1, {long}: 2}})?");
        let lines = format!("f(ctx, C{{\n\t{long}: 1,\n\t{long}: 2,\n}})?\n");
        assert_eq!(laid_out(Language::Go, &call), lines);
        let call = format!("f(C {{ {long}: 1, {long}: 2, ..d() }});");
        let lines = format!("f(C {{\n    {long}: 1,\n    {long}: 2,\n    ..d()\n}});\n");
        assert_eq!(laid_out(Language::Rust, &call), lines);
    }

    #[test]
    fn a_long_command_is_broken_at_an_option() {
        let words = |words: &[&str]| words.iter().map(|&word| word.to_owned()).collect::<Vec<_>>();
        let flags = ["--subjects 'orders.>'", "--retention work", "--replicas 3", "--defaults"];
        assert_eq!(
            command(&words(&[&["nats stream add ORDERS"], &flags[..]].concat()), WIDTH),
            "nats stream add ORDERS --subjects 'orders.>' \\\n    \
             --retention work --replicas 3 --defaults"
        );
        assert_eq!(command(&words(&["nats stream info ORDERS"]), WIDTH), "nats stream info ORDERS");
    }

    #[test]
    fn long_json_is_broken_between_its_fields() {
        let short = r#"{"name":"ORDERS","external":{"api":"x"}}"#;
        assert_eq!(folded(short), short);
        let long = r#"{"name":"ORDERS","external":{"api":"$JS.us-east.API","deliver":"a,b"}}"#;
        assert_eq!(folded(long), long.replacen(',', ",\n      ", 1));
    }
}
