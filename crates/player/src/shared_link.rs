//! Finds the run or the lesson in an address that has been through mail or chat. These encode its signs, wrap
//! it, and append punctuation or parameters. None of that can be part of a link's own text.

use percent_encoding::percent_decode_str;
use windtunnel_lesson::saved_run::link;

/// Returns the text of the run in an address or a fragment: what follows `#s=`, or else `?s=` or `&s=`.
pub fn run_in(address: &str) -> Option<String> {
    let address = unwrapped(address);
    let (_, text) = ["#s=", "?s=", "&s="].iter().find_map(|key| address.split_once(key))?;
    Some(own_text(text).to_owned())
}

/// Returns the text of a run that stands alone, or after `s=`.
pub fn run_text(text: &str) -> String {
    let text = unwrapped(text);
    own_text(text.strip_prefix("s=").unwrap_or(&text)).to_owned()
}

/// Returns the fragment of the lesson in an address, as [`link::decode`] reads it.
pub fn lesson_in(address: &str) -> Option<String> {
    let address = unwrapped(address);
    let (_, text) = address.split_once(link::PREFIX)?;
    let step =
        text.split_once(link::STEP_PREFIX).map(|(_, step)| own_text(step).trim_end_matches('.'));
    let step = step.map(|step| format!("{}{step}", link::STEP_PREFIX)).unwrap_or_default();
    Some(format!("{}{}{step}", link::PREFIX, own_text(text)))
}

/// Returns an address without percent-encoding, and without the spaces and hyphens at which it was wrapped.
fn unwrapped(address: &str) -> String {
    let is_break = |c: char| c.is_whitespace() || matches!(c, '\u{ad}' | '\u{200b}');
    percent_decode_str(address).decode_utf8_lossy().replace(is_break, "")
}

/// Returns the version and the base64url with which a text begins.
fn own_text(text: &str) -> &str {
    let is_foreign = |c: char| !c.is_ascii_alphanumeric() && !matches!(c, '-' | '_' | '.');
    let own = text.split(is_foreign).next().unwrap_or_default();
    // The first dot follows the version, and any other one ends a sentence.
    own.match_indices('.').nth(1).map_or(own, |(at, _)| &own[..at])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_is_found_whatever_mail_has_done_to_its_link() {
        for address in [
            "https://example.org/?panels=none#s=6.a-B_c",
            "#s=6.a-B_c.",
            "<https://example.org/#s=6.a-B_c>,",
            "#s=6.a-B_c&utm_source=mail&utm_terms=1",
            "#s=6.a-%20B%0D%0A_\n c",
            "#s%3D6%2Ea-B_c%29",
            "?embed=1&s=6.a-B_c#top",
        ] {
            assert_eq!(run_in(address).as_deref(), Some("6.a-B_c"), "{address}");
        }
        assert_eq!(run_text(" s=6.a-B_c.\n"), "6.a-B_c");
        assert_eq!(run_in("?panels=none#site"), None);
    }

    #[test]
    fn a_lesson_keeps_its_step() {
        assert_eq!(lesson_in("./#md%3D1.a%20b%26step%3D3.").as_deref(), Some("#md=1.ab&step=3"));
        assert_eq!(lesson_in("#md=1.ab).").as_deref(), Some("#md=1.ab"));
        assert_eq!(lesson_in("#md=1.ab?utm_source=a&step=2").as_deref(), Some("#md=1.ab&step=2"));
    }
}
