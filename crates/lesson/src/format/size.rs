//! The limits of a file's text. They bound the work of parsing, which cannot pause.

use crate::format::error::{AtLine, ParseResult, bail};

/// The largest text, in bytes: five times our longest lesson.
pub(crate) const MAX_BYTES: usize = 50_000;
/// The longest line, in bytes. It limits all that is written on one: commands, subjects, links.
const MAX_LINE_BYTES: usize = 2_000;

/// Checks the size of a lesson's text, in bytes.
///
/// # Errors
/// That it is too large, with the limit.
pub fn check_size(bytes: u64) -> Result<(), String> {
    if bytes > MAX_BYTES as u64 {
        let found = bytes.div_ceil(1_000);
        let limit = MAX_BYTES / 1_000;
        return Err(format!(
            "the text is too large: it is {found} kB, and the limit is {limit} kB"
        ));
    }
    Ok(())
}

/// Checks the size of a lesson's text, and of its lines.
pub(crate) fn check_text(text: &str) -> ParseResult<()> {
    check_size(text.len() as u64).at_line(1)?;
    let long = (1..).zip(text.lines()).find(|(_, line)| line.len() > MAX_LINE_BYTES);
    let Some((line, _)) = long else { return Ok(()) };
    bail!(line, "the limit is {MAX_LINE_BYTES} bytes per line; split the line or shorten it")
}
