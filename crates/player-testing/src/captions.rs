//! Assertions on the captions that a user has seen.

use super::*;

/// The captions that were shown, each with its screen time in milliseconds.
pub type ShownCaptions = Vec<(String, f64)>;

/// The topics of a crash.
pub const CRASHES: &[Topic] =
    &[Topic::Crashes, Topic::CrashCausesOutage, Topic::SeveralCrash, Topic::ClusterCrashes];

/// Checks that a text has these words.
#[track_caller]
pub fn assert_contains(text: &str, words: &str) {
    assert!(text.contains(words), "no {words:?} in {text:?}");
}

/// Checks that one of the captions has these words.
#[track_caller]
pub fn assert_has_caption(captions: &ShownCaptions, words: &str) {
    assert!(captions.iter().any(|(text, _)| text.contains(words)), "no {words:?}: {captions:#?}");
}

/// Checks that captions with these words appear in this order, possibly with others between them, and that no
/// caption follows the last.
#[track_caller]
pub fn assert_captions_end_with(captions: &ShownCaptions, words: &[&str]) {
    let mut rest = captions.iter();
    for words in words {
        assert!(rest.any(|(text, _)| text.contains(words)), "no {words:?} in time: {captions:#?}");
    }
    assert_eq!(rest.next(), None, "{captions:#?}");
}
