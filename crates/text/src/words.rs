//! Names and phrases as parts of a sentence.

use std::borrow::Borrow;

/// Returns a text with a capital first letter.
pub fn capitalized(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).collect()
}

/// Returns names as part of a sentence: "a, b and c".
pub fn list(names: &[impl Borrow<str>]) -> String {
    match names {
        [] => String::new(),
        [only] => only.borrow().to_owned(),
        [others @ .., last] => format!("{} and {}", others.join(", "), last.borrow()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_first_letter_outside_ascii_is_capitalized() {
        assert_eq!(capitalized("école"), "École");
    }

    #[test]
    fn the_last_name_of_a_list_follows_and() {
        assert_eq!(list(&["a", "b", "c"]), "a, b and c");
    }
}
