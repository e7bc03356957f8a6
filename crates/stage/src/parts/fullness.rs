//! How full a stream is, if it has a limit of messages or bytes.

use windtunnel_engine::world::StreamView;
use windtunnel_model::Rect;
use windtunnel_query::format::size;
use windtunnel_query::streams::stream_content;
use windtunnel_text::{count, grouped};

/// The use of the limit that a stream is closest to.
pub(super) struct Usage {
    /// The used fraction, 0 to 1.
    fraction: f64,
    /// The usage in words: "2 of 3 messages".
    pub(super) long: String,
    /// The same for little room: "2 of 3".
    pub(super) short: String,
    /// The short form that keeps its numbers when the stream is full.
    pub(super) numbers: String,
}

impl Usage {
    /// Returns the usage of a stream; none if it has no such limit.
    pub(super) fn from_stream(stream: &StreamView<'_>) -> Option<Self> {
        let stream = stream.best()?.stream;
        let limit = |limit: i64| u64::try_from(limit).ok().filter(|limit| *limit > 0);
        let config = stream.config();
        let messages = limit(config.max_msgs).map(|max| {
            let used = stream_content::state(stream).messages;
            let short = format!("{} of {}", grouped(used), grouped(max));
            Self::new(used, max, [format!("{} of {}", grouped(used), count(max, "message")), short])
        });
        let bytes = limit(config.max_bytes).map(|max| {
            let used = stream_content::state(stream).bytes;
            let short = format!("{} % full", used.saturating_mul(100) / max);
            Self::new(used, max, [format!("{} of {}", size(used), size(max)), short])
        });
        messages.into_iter().chain(bytes).max_by(|a, b| a.fraction.total_cmp(&b.fraction))
    }

    fn new(used: u64, max: u64, [long, short]: [String; 2]) -> Self {
        let numbers = short.clone();
        let [long, short] =
            if used < max { [long, short] } else { [format!("full: {long}"), "full".to_owned()] };
        Self { fraction: (used as f64 / max as f64).min(1.0), long, short, numbers }
    }

    /// Returns whether the limit is reached.
    pub(super) fn is_full(&self) -> bool {
        self.fraction >= 1.0
    }

    /// Returns a bar on the upper edge of a frame, as long as the used part.
    pub(super) fn level(&self, row: Rect) -> Rect {
        Rect::new(row.x + 6.0, row.y - 1.0, (row.w - 12.0) * self.fraction, 2.5)
    }
}
