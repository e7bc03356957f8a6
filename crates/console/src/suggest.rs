//! "Did you mean": finds the known word nearest to an unknown one.

use strsim::osa_distance;

/// The length in characters beyond which a word is no typing error, and not worth comparing.
const MAX_WORD_CHARS: usize = 256;

/// Returns the nearest known word, if it is near enough. A word that begins with the unknown one counts as
/// near.
pub fn nearest<'a>(word: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let word = word.to_lowercase();
    let length = word.chars().count();
    if length == 0 || length > MAX_WORD_CHARS {
        return None;
    }
    let near_enough = |known: &str, distance: usize| {
        let known_length = known.chars().count();
        // "as" is two edits away from "last", but no one would mistake one for the other.
        distance <= length.max(known_length).div_ceil(3).min(3) && distance < known_length
    };
    known
        .into_iter()
        .map(|known| {
            let lower = known.to_lowercase();
            let begins = length >= 2 && lower.starts_with(&word);
            (if begins { 1 } else { osa_distance(&word, &lower) }, known)
        })
        .filter(|&(distance, known)| near_enough(known, distance))
        .min_by_key(|&(distance, _)| distance)
        .map(|(_, known)| known)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistyped_word_finds_the_nearest_known_one() {
        let known = ["stream", "server", "pub", "sub", "request"];
        for (typed, meant) in [
            ("steam", Some("stream")),
            ("strema", Some("stream")),
            ("STREAM", Some("stream")),
            ("pbu", Some("pub")),
            ("req", Some("request")),
            ("servers", Some("server")),
            ("frobnicate", None),
            ("x", None),
            ("", None),
        ] {
            assert_eq!(nearest(typed, known), meant, "{typed}");
        }
        assert_eq!(nearest("ÜBER", ["über", "aber"]), Some("über"));
    }
}
