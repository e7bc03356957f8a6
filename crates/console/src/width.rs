//! Pads and cuts text by the columns it takes in a terminal. `format!` counts characters instead, but a CJK
//! character takes two columns, and a combining accent none.

use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

/// Returns a text with spaces after it, so that it takes at least this many columns.
pub(super) fn align_left(text: &str, columns: usize) -> String {
    text.to_owned() + &" ".repeat(columns.saturating_sub(text.width()))
}

/// Returns a text with spaces before it, so that it takes at least this many columns.
pub(super) fn align_right(text: &str, columns: usize) -> String {
    " ".repeat(columns.saturating_sub(text.width())) + text
}

/// Returns a text in the middle of at least this many columns. An odd space goes before it, as in the CLI.
pub(super) fn centre(text: &str, columns: usize) -> String {
    let after = columns.saturating_sub(text.width()) / 2;
    align_right(text, columns - after) + &" ".repeat(after)
}

/// Returns the longest beginning of a text that fits in this many columns.
pub(super) fn head(text: &str, columns: usize) -> &str {
    let end = text.char_indices().find(overflows(columns)).map_or(text.len(), |(at, _)| at);
    &text[..end]
}

/// Returns the longest end of a text that fits in this many columns.
pub(super) fn tail(text: &str, columns: usize) -> &str {
    let last_outside = text.char_indices().rfind(overflows(columns));
    &text[last_outside.map_or(0, |(at, letter)| at + letter.len_utf8())..]
}

/// Returns a predicate that adds up the widths of characters, and holds once they exceed this many columns.
fn overflows(columns: usize) -> impl FnMut(&(usize, char)) -> bool {
    let mut used = 0;
    move |(_, letter)| {
        used += letter.width().unwrap_or(1);
        used > columns
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_are_counted_not_characters() {
        assert_eq!(align_left("注文", 5), "注文 ");
        assert_eq!(align_right("e\u{301}", 3), "  e\u{301}");
        assert_eq!(centre("注文", 7), "  注文 ");
        assert_eq!((head("注文の列", 5), tail("注文の列", 5)), ("注文", "の列"));
        assert_eq!(head("e\u{301}x", 1), "e\u{301}");
    }
}
