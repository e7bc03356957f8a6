//! The moment at which an unprepared comparison opens: just after damage that only one of its runs suffers.
//! At the end, both pictures may look alike again.

use windtunnel_engine::kernel::Meter;
use windtunnel_engine::world::World;
use windtunnel_engine::world::results::HistoryPoint;

use super::scoreboard::last_damage;
use super::settled::SettledRun;

/// Damage that only one of two runs suffers.
#[derive(Debug)]
pub(super) struct Damage {
    /// True if that is the changed run.
    pub(super) is_in_changed: bool,
    /// The position just after it, in that run.
    pub(super) position: u64,
    /// The original and the changed run at that time.
    pub(super) worlds: [World; 2],
}

impl Damage {
    /// Returns the worst damage that only the changed run suffers, or else only the original. `starts` are
    /// the worlds in which the runs begin; damage in their setup has no moment to show.
    pub(super) async fn find(
        runs: [&SettledRun; 2],
        starts: [&World; 2],
        meter: &Meter,
    ) -> Option<Self> {
        for (damaged, other) in [(1, 0), (0, 1)] {
            let Some(HistoryPoint { at, position }) = last_damage(runs[damaged], runs[other])
            else {
                continue;
            };
            if position <= starts[damaged].position() {
                continue;
            }
            let end = |run: usize| if run == damaged { position } else { u64::MAX };
            let worlds = [
                runs[0].source.with_replies.replay(starts[0], at, end(0), meter).await,
                runs[1].source.with_replies.replay(starts[1], at, end(1), meter).await,
            ];
            return Some(Self { is_in_changed: damaged == 1, position, worlds });
        }
        None
    }
}
