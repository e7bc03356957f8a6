//! A lesson's text in the fragment of a URL, which never leaves the browser: `#md=<version>.<body>`. The body
//! is the deflated text in base64url.

use super::FormatError;
use super::limits::Limits;
use super::pack::{PackError, pack};

/// The beginning of a URL fragment that holds a lesson.
pub const PREFIX: &str = "#md=";
const VERSION: &str = "1.";
/// The prefix of the step at which the lesson opens, counted from 1.
pub const STEP_PREFIX: &str = "&step=";

/// Returns the fragment for a lesson that opens at a step, counted from 0.
pub fn encode(text: &str, step: usize) -> String {
    let body = pack(text.as_bytes());
    match step {
        0 => format!("{PREFIX}{VERSION}{body}"),
        _ => format!("{PREFIX}{VERSION}{body}{STEP_PREFIX}{}", step + 1),
    }
}

/// Returns the text and the step in a fragment.
///
/// # Errors
/// Why it cannot be opened, as a sentence.
pub fn decode(fragment: &str) -> Result<(String, usize), String> {
    let refusal = |why: FormatError| format!("The link cannot be opened: {why}.");
    let damaged = || refusal(FormatError::Damaged);
    let (link, step) = fragment.split_once(STEP_PREFIX).unwrap_or((fragment, ""));
    let body = link.strip_prefix(PREFIX).and_then(|link| link.strip_prefix(VERSION));
    let body = body.ok_or_else(|| refusal(FormatError::Unknown))?;
    let text = Limits::LESSON.unpack(body).map_err(|why| match why {
        PackError::Damaged => damaged(),
        PackError::TooLong { .. } | PackError::TooLarge { .. } => {
            let limit = Limits::LESSON.bytes / 1_000;
            format!("The file in this link is too large: the limit is {limit} kB.")
        }
    })?;
    let step = step.parse::<usize>().map_or(0, |step| step.saturating_sub(1));
    Ok((windtunnel_text::decode(&text).map_err(|_| damaged())?, step))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::format::TEMPLATE;
    use crate::format::size::MAX_BYTES;

    #[test]
    fn a_link_holds_the_text_and_the_step() {
        for (text, step) in [(TEMPLATE, 0), ("Größe &step=7", 2), (&"a".repeat(MAX_BYTES), 0)] {
            assert_eq!(decode(&encode(text, step)), Ok((text.to_owned(), step)));
        }
    }

    #[test]
    fn a_short_link_cannot_fill_the_memory() {
        let link = encode(&"a".repeat(20 * MAX_BYTES), 0);
        assert!(link.len() < 2_000);
        assert!(decode(&link).unwrap_err().contains("too large"));
    }

    #[test]
    fn a_damaged_link_says_so() {
        let link = encode(TEMPLATE, 0);
        for damaged in [&link[..link.len() / 2], "#md=1.", "#md=1.%"] {
            assert!(decode(damaged).unwrap_err().contains("damaged"), "{damaged}");
        }
        assert!(decode("#md=9.AAAA").unwrap_err().contains("format is unknown"));
    }
}
