//! The timers of the stage at a moment: ack waits, expiries, elections, and the work on a task.

use windtunnel_engine::kernel::{Span, Time};
use windtunnel_model::{Countdown, Label, Stage, Timer, TimerKind};
use windtunnel_query::apps::activity::progress;

/// The number of steps in which a bar changes with reduced motion.
const REDUCED_MOTION_STEPS: f64 = 8.0;

/// Returns the bars of all timers. With `reduced_motion`, they change in a few steps.
pub fn countdowns(now: Time, stage: &Stage, reduced_motion: bool) -> Vec<Countdown> {
    let of_streams = stage.stream_rows.iter().flat_map(|stream_row| &stream_row.timers);
    let timers = of_streams.chain(stage.apps.iter().flat_map(|app| &app.timer));
    let timers = timers.chain(stage.servers.iter().flat_map(|server| &server.election));
    timers.map(|timer| countdown(timer, now, reduced_motion)).collect()
}

fn countdown(timer: &Timer, now: Time, reduced_motion: bool) -> Countdown {
    let passed = progress(timer.during.start, timer.during.end, now);
    let passed = if reduced_motion {
        (passed * REDUCED_MOTION_STEPS).floor() / REDUCED_MOTION_STEPS
    } else {
        passed
    };
    let label = timer.text.as_ref().map(|label| {
        let left = in_one_unit(timer.during.end.since(now));
        let after = if timer.kind == TimerKind::Work { "left" } else { "" };
        Label { text: format!("{} {left} {after}", label.text).trim().to_owned(), ..label.clone() }
    });
    Countdown {
        owner: timer.owner.clone(),
        kind: timer.kind,
        look: timer.look,
        bar: timer.bar,
        filled: if timer.kind == TimerKind::Work { passed } else { 1.0 - passed },
        label,
    }
}

/// Returns a time that is left, rounded up to one unit, so that it fits beside its bar: "90 s", "59 min".
fn in_one_unit(left: Span) -> String {
    match left.as_nanos().div_ceil(1_000_000_000) {
        seconds @ ..120 => format!("{seconds} s"),
        seconds @ 120..=5_940 => format!("{} min", seconds.div_ceil(60)),
        seconds @ 5_941..=172_800 => format!("{} h", seconds.div_ceil(3_600)),
        seconds => format!("{} d", seconds.div_ceil(86_400)),
    }
}
