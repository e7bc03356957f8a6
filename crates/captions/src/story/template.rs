//! Story templates. Only the one with the highest weight in a step is turned into text.

use super::topic::Topic;
use super::words::Word;

/// A topic with its sentence.
pub(super) struct Template<'a> {
    pub(super) topic: Topic,
    /// One or two sentences, with `{}` for each word and `{me}` for the process at which the event
    /// happens; none for the exact sentence of the event.
    pub(super) text: Option<&'static str>,
    pub(super) words: Vec<Word<'a>>,
}

/// Returns `Some` template of a topic, a format string, and a [`Word`] for each `{}` in it.
macro_rules! tell {
    ($topic:expr, $text:literal $(, $word:expr)* $(,)?) => {{
        // This makes the compiler reject a word too many or too few. It would also reject an unused `me`.
        let _ = format_args!(concat!($text, "{me}") $(, stringify!($word))*, me = "");
        Some(Template { topic: $topic, text: Some($text), words: vec![$($word),*] })
    }};
}
pub(super) use tell;

/// Returns a template that is told with the exact sentence of its event.
pub(super) const fn exact<'a>(topic: Topic) -> Option<Template<'a>> {
    Some(Template { topic, text: None, words: Vec::new() })
}
