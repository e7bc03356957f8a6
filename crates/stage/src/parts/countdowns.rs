//! The timers of the stage at a moment: ack waits, expiries, elections, and the work on a task.

use windtunnel_engine::kernel::{Span, Time};
use windtunnel_model::{Countdown, Label, Stage, TextStyle, Timer, TimerKind, Tone};
use windtunnel_query::apps::activity::progress;

/// The number of steps in which a bar changes with reduced motion.
const REDUCED_MOTION_STEPS: f64 = 8.0;

/// The share of a publisher's timeout after which the rest is counted down in words.
const USUAL_WAIT_SHARE: f64 = 0.25;
/// The time for which a ring has the colour of the signal that has refilled it.
const REFILL_SHOWN: Span = Span::millis(350);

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
    let is_fresh = now.since(timer.during.start) < REFILL_SHOWN && !reduced_motion;
    let kind = match timer.kind {
        TimerKind::Refilled if !is_fresh => TimerKind::AckWait,
        TimerKind::Timeout if passed >= USUAL_WAIT_SHARE => TimerKind::LateAck,
        kind => kind,
    };
    let label = timer.text.as_ref().map(|label| {
        // Most acks come at once, and a countdown for each would look like trouble.
        if kind == TimerKind::Timeout {
            let text = "awaits its ack".to_owned();
            return Label { text, style: TextStyle::Small, tone: Tone::Muted, ..label.clone() };
        }
        let left = in_one_unit(timer.during.end.since(now));
        let after = if timer.kind == TimerKind::Work { "left" } else { "" };
        Label { text: format!("{} {left} {after}", label.text).trim().to_owned(), ..label.clone() }
    });
    Countdown {
        owner: timer.owner.clone(),
        kind,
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
