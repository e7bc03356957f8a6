//! Reads the moments of a branch, of which the view model has only those that fit on the playback bar.

use super::*;

impl Player {
    /// Returns whether a branch has a moment with one of these topics. Unlike a search for words, this cannot
    /// pass just because a sentence has changed.
    pub(crate) fn has_told(&self, topics: &[Topic]) -> bool {
        let moments = self.playback.timeline.moments().all().iter();
        moments.filter_map(|it| it.story.as_ref()).any(|story| topics.contains(&story.topic))
    }

    /// Returns the captions of all moments of the branch, one on each line.
    pub(crate) fn all_captions(&self) -> String {
        let stories = self.playback.timeline.moments().all().iter().flat_map(|it| &it.story);
        stories.map(|story| story.caption.text() + "\n").collect()
    }
}
