//! The line `draw:` of a file, with which an author decides what the stage shows.

use std::sync::Arc;

use crate::format::error::unknown;
use crate::format::looks::Looks;

/// The options with which a file asks the stage to draw more, or in another form.
///
/// A full page always has replica counts, status lines and API traffic. A figure has them only if they are
/// asked for here, or if a fault concerns them.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DrawOptions {
    /// True if regions are unfolded, with each server beside its own messages, and all hops.
    pub servers: bool,
    /// True if a figure names each region's servers, and has replica counts and the leaders' crowns.
    pub replicas: bool,
    /// True if every app in a figure has its status line, even while that has no news.
    pub status: bool,
    /// True if a figure has the requests to the JetStream API, and their replies.
    pub api: bool,
    /// True if messages are tokens of one size, without their subjects and payloads.
    pub tokens: bool,
    /// True if a bucket has only its keys, without the messages of its stream.
    pub keys: bool,
    /// True if a stream shows the message IDs that it remembers.
    pub ids: bool,
    /// True if a copy without contact also shows the lag that it reports, which is too small.
    pub lag: bool,
    /// The icons and colours below `look:`.
    pub looks: Arc<Looks>,
}

impl DrawOptions {
    /// Parses the words after `draw:`.
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        let mut options = Self::default();
        for word in text.split_whitespace() {
            let mut flags = options.flags();
            match flags.iter_mut().find(|(name, _)| *name == word) {
                Some((_, flag)) => **flag = true,
                None => return Err(unknown("the word", word, flags.map(|(name, _)| name))),
            }
        }
        Ok(options)
    }

    /// Returns the lines `draw:` and `look:` of a file with these options, as far as it needs them.
    pub fn front_matter(&self) -> String {
        let mut options = self.clone();
        let set_flags = options.flags().into_iter().filter(|(_, flag)| **flag);
        let words: Vec<&str> = set_flags.map(|(word, _)| word).collect();
        let mut text = String::new();
        if !words.is_empty() {
            text += &format!("draw: {}\n", words.join(" "));
        }
        let looks = self.looks.lines();
        if !looks.is_empty() {
            text += &format!("look:\n  {}\n", looks.join("\n  "));
        }
        text
    }

    /// Returns each word with its flag.
    const fn flags(&mut self) -> [(&'static str, &mut bool); 8] {
        [
            ("tokens", &mut self.tokens),
            ("keys", &mut self.keys),
            ("ids", &mut self.ids),
            ("lag", &mut self.lag),
            ("servers", &mut self.servers),
            ("replicas", &mut self.replicas),
            ("status", &mut self.status),
            ("api", &mut self.api),
        ]
    }
}
