//! Names for files and servers that every file system, shell and configuration takes as plain text.

use std::collections::BTreeSet;

/// The most characters of a name, before its number. Paths on Windows are short.
const MAX_CHARS: usize = 80;

/// The names that are taken, in lower case: some file systems do not tell `ORDERS` from `orders`.
#[derive(Debug, Default)]
pub(crate) struct UniqueNames(BTreeSet<String>);

impl UniqueNames {
    /// Returns a free name that is like `wanted`, of ASCII letters, digits, `-` and `_`, and takes it.
    pub(crate) fn take(&mut self, wanted: &str) -> String {
        let plain = |c: char| if c.is_ascii_alphanumeric() || c == '-' { c } else { '_' };
        let base: String = wanted.chars().take(MAX_CHARS).map(plain).collect();
        let mut name = base.clone();
        let mut number = 1;
        while !self.0.insert(name.to_lowercase()) {
            number += 1;
            name = format!("{base}-{number}");
        }
        name
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_differ_in_more_than_their_case_and_stay_in_their_folder() {
        let mut names = UniqueNames::default();
        let taken = ["ORDERS", "orders", "orders-2", "../$(é)"].map(|name| names.take(name));
        assert_eq!(taken, ["ORDERS", "orders-2", "orders-2-2", "_______"]);
    }
}
