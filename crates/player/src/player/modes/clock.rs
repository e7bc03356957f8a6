//! Playing by the clock: virtual time passes at a fixed rate, and the captions keep up as well as they can
//! be read.

use windtunnel_engine::kernel::{Span, Time};

use crate::player::playback::Playback;

/// The least time for which a caption stays, in screen milliseconds …
const NEWS_MS: f64 = 1_200.0;
/// … and the time between two captions about routine.
const ROUTINE_MS: f64 = 2_500.0;

/// The running clock.
#[derive(Debug, Default)]
pub(crate) struct Clock {
    /// The time that it shows. The world is behind while it waits for a worker, or has too much to do.
    time: Time,
    /// The screen time since the last part was made, in milliseconds.
    recording_ms: f64,
}

impl Clock {
    /// Lets screen time pass. `factor` is the number of virtual seconds in one of the screen.
    pub(crate) fn pass(&mut self, ms: f64, factor: f64, now: Time) {
        let nanos = factor.clamp(0.000_1, 100.0) * 1_000_000.0 * ms;
        self.time = now + Span(nanos as u64);
        self.recording_ms += ms;
    }

    /// Advances to the time that it shows. It never ends by itself.
    pub(crate) fn run(&mut self, playback: &mut Playback) -> bool {
        while playback.admits_more() {
            if playback.timeline.next_at().is_none_or(|next| next > self.time) {
                playback.timeline.idle_until(self.time);
                break;
            }
            match playback.advance() {
                Some(Some(hop)) => playback.feedback.pulse(&playback.timeline, hop),
                Some(None) => {}
                None => break,
            }
        }
        let has_news = playback.feedback.caption_ms() >= NEWS_MS && playback.recorder.has_news();
        if self.recording_ms >= ROUTINE_MS || has_news {
            self.recording_ms = 0.0;
            playback.flush_moments();
        }
        false
    }
}
