//! What-ifs of lessons and talks.

use std::sync::Arc;

use windtunnel_lesson::Autoplay;
use windtunnel_what_if::{Repeat, Script};

use super::published;

#[test]
fn without_a_change_every_lesson_and_talk_has_the_same_digest() {
    for lesson in published() {
        let mut autoplay = Autoplay::new(&lesson).unwrap();
        while autoplay.advance(&mut |_| {}) {}
        let script = Script::from_run(autoplay.run()).unwrap();
        let repeated = Repeat::run_to_end(Arc::new(script), None).unwrap();
        let original = autoplay.history().cursor();
        assert_eq!(repeated.world.digest(), original.digest(), "{}", lesson.file);
        assert_eq!(repeated.remarks, [], "{}", lesson.file);
    }
}
