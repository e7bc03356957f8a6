//! Finds the captions of a playground that no reader is likely to see: uses its controls in a seeded random
//! order, on the page's clock, and notes each caption that appears.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::sync::Arc;

use windtunnel_engine::kernel::{Meter, Rng, Work, block_on};
use windtunnel_lesson::{Diagnostic, Lesson};
use windtunnel_player::{
    CaptionKind, LessonStart, OpenError, Opening, Player, PlayerCommand, RandomUse, SessionSource,
};

/// The number of visits, each of which begins with the starting world.
const VISITS: u64 = 10;
/// The number of presses in a visit.
const PRESSES_PER_VISIT: u64 = 10;
/// The number of presses in a check.
const CHECK_PRESSES: u64 = VISITS * PRESSES_PER_VISIT;
/// The times for which a visitor may watch before the next press, in seconds.
const WATCH_SECONDS: [u64; 5] = [1, 2, 4, 8, 30];
/// The number of pictures in a second.
const TICKS_PER_SECOND: u32 = 10;
/// The work that a tick counts as besides its events: it also chooses a caption.
const TICK_WORK: Work = Work { events: 100, bytes: 0 };

/// Does all of [`search_captions`] at once.
///
/// # Errors
/// If the playground's world is invalid.
pub fn unseen_captions(playground: &Arc<Lesson>) -> Result<Vec<Diagnostic>, OpenError> {
    block_on(async |meter| search_captions(playground, &Cell::default(), meter).await)
}

/// Returns a warning for each caption that a fixed number of random presses do not bring to the screen.
/// Pauses by the meter, and keeps its progress in `percent`.
///
/// # Errors
/// If the playground's world is invalid.
pub async fn search_captions(
    playground: &Arc<Lesson>,
    percent: &Cell<usize>,
    meter: &Meter,
) -> Result<Vec<Diagnostic>, OpenError> {
    let Some(captions) = playground.captions() else { return Ok(Vec::new()) };
    let mut unseen: BTreeSet<u32> = captions.all.iter().map(|caption| caption.line).collect();
    for seed in 0..VISITS {
        let mut player = open(playground, meter).await?;
        let mut rng = Rng::new(seed);
        player.dispatch(PlayerCommand::Resume);
        watch(&mut player, &mut rng, &mut unseen, meter).await;
        for done in 0..PRESSES_PER_VISIT {
            if unseen.is_empty() {
                return Ok(Vec::new());
            }
            percent.set((100 * (seed * PRESSES_PER_VISIT + done) / CHECK_PRESSES) as usize);
            let before = player.world().meter().total();
            press(&mut player, &mut rng);
            meter.add(player.world().meter().total() - before);
            watch(&mut player, &mut rng, &mut unseen, meter).await;
        }
    }
    let what = format!(
        "this caption never appeared in {CHECK_PRESSES} random presses; its conditions may never hold \
         together, or a caption above it may always come first"
    );
    Ok(unseen.into_iter().map(|line| Diagnostic { line, what: what.clone() }).collect())
}

/// Opens a playground in slices. Its player has a meter of its own: each tick begins a slice, and a clock
/// would make the result depend on the machine.
async fn open(playground: &Arc<Lesson>, meter: &Meter) -> Result<Player, OpenError> {
    let mut opening =
        Opening::new(SessionSource::Lesson(Arc::clone(playground), LessonStart::Step(0)));
    loop {
        meter.pause().await;
        let opened = opening.run_slice();
        meter.add(Work::SLICE);
        if let Some(opened) = opened {
            meter.pause().await;
            return Ok(opened?.player);
        }
    }
}

/// Uses one of the controls that are shown.
fn press(player: &mut Player, rng: &mut Rng) {
    let Some(view) = player.view_model().controls else { return };
    let Some(chosen) = RandomUse::pick(&view, rng) else { return };
    for command in chosen.commands(&view) {
        player.dispatch(command);
    }
}

/// Lets some time pass, and removes the lines of the captions that appear from `unseen`.
async fn watch(player: &mut Player, rng: &mut Rng, unseen: &mut BTreeSet<u32>, meter: &Meter) {
    let seconds = WATCH_SECONDS[rng.below(WATCH_SECONDS.len() as u64) as usize];
    for _ in 0..seconds * u64::from(TICKS_PER_SECOND) {
        meter.pause().await;
        let before = player.world().meter().total();
        let goes_on = player.tick(1_000.0 / f64::from(TICKS_PER_SECOND));
        meter.add(player.world().meter().total() - before + TICK_WORK);
        if let CaptionKind::Author { line } = player.caption_kind() {
            unseen.remove(&line);
        }
        if !goes_on {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PLAYGROUND: &str = "---
title: T
summary: S
topology:
  us-east: n1
apps:
  shop: us-east client
setup:
  nats stream add ORDERS --subjects order --max-msgs 2 --defaults
---

```controls
button: Publish
do: shop> nats pub -J order hello
```

```captions
caption: Some.
when: stream ORDERS messages > 0
caption: Hidden by the first.
when: stream ORDERS messages == 2
caption: Empty.
```
";

    #[test]
    fn the_check_finds_the_captions_that_never_appear() {
        let playground = Arc::new(Lesson::parse("test.md", PLAYGROUND).unwrap());
        let lines: Vec<u32> =
            unseen_captions(&playground).unwrap().iter().map(|it| it.line).collect();
        assert_eq!(lines, [playground.captions().unwrap().all[1].line]);
    }
}
