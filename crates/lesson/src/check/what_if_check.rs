//! Runs a prepared what-if, and judges its answer. `lesson check` does so for the author, and the page before
//! it shows the answer to a room.

use std::sync::Arc;

use windtunnel_engine::kernel::{Meter, Time, Work};
use windtunnel_engine::world::{Workers, World};
use windtunnel_what_if::{Change, RecordedRun, Remark, RemarkKind, Repeat, Repeated, Script};

use crate::check::CheckedLine;
use crate::format::condition::{Condition, Context, Extent, MAX_COST_AT_ONCE};
use crate::format::error::{AtLine, Diagnostic};
use crate::format::prose;
use crate::format::what_if::PreparedWhatIf;
use crate::play::autoplay::Autoplay;

/// The original run of a prepared what-if, and its change.
#[derive(Debug)]
pub struct Original {
    /// The talk up to the moment of the what-if.
    pub run: RecordedRun,
    /// The time of that moment, which may be later than the last event.
    pub end: Time,
    /// The change, as it applies to that run.
    pub change: Change,
}

impl PreparedWhatIf {
    /// Returns its original run, given its lesson played to the end.
    ///
    /// # Errors
    /// The change does not apply by the end of its step.
    pub fn original(&self, talk: &Autoplay) -> Result<Original, Diagnostic> {
        let mut run = talk.run();
        let moment =
            talk.play().world_at_start_of(self.step + 1).unwrap_or(talk.history().cursor());
        run.end = moment.position();
        run.inputs.retain(|logged| logged.position < moment.position());
        let change = self.change.resolve(&run).map_err(|why| format!("up to that step, {why}"));
        Ok(Original { change: change.at_line(self.line)?, run, end: moment.now() })
    }

    /// Returns the world of the changed run that its picture shows.
    pub async fn shown_world(&self, original: &Script, changed: &Repeated, meter: &Meter) -> World {
        if self.is_at_same_time {
            changed.run.replay(&changed.start, original.world.now(), u64::MAX, meter).await
        } else {
            changed.world.clone()
        }
    }

    /// Returns the result of each of its conditions, and of its expectation about the actions. `shown` is the
    /// result of [`Self::shown_world`]. Pauses by `meter`.
    pub async fn judge(
        &self,
        original: &Script,
        changed: &Repeated,
        shown: &World,
        meter: &Meter,
    ) -> Vec<CheckedLine> {
        let mut outcomes =
            judge_conditions(&self.original, &original.start, &original.world, meter).await;
        outcomes.extend(judge_conditions(&self.when, &changed.start, shown, meter).await);
        let missing = self.streams.iter().flat_map(|it| it.missing_in(&[&original.world, shown]));
        outcomes.extend(missing.map(|Diagnostic { line, what }| CheckedLine {
            line,
            is_ok: false,
            what,
        }));
        let skipped: Vec<&Remark> =
            changed.remarks.iter().filter(|remark| remark.kind.no_longer_applies()).collect();
        let is_ok = skipped.len() == self.skipped;
        let what = if is_ok {
            // The number of a fault or an action does not say whether it is the one that was meant.
            let change = self.change.resolve(&original.run);
            let subject = change.map(|it| it.subject(&original.run)).unwrap_or_default();
            format!("{} {} ({subject})", prose::plain(&self.question), self.change)
        } else {
            let reasons: String = skipped.iter().map(|it| format!("; {}", reason(it))).collect();
            format!(
                "the number of actions that no longer apply is {0}, not {1}{reasons}. If that is \
                 intended, write skipped: {0}",
                skipped.len(),
                self.skipped
            )
        };
        outcomes.push(CheckedLine { line: self.line, is_ok, what });
        outcomes
    }

    async fn check(&self, talk: &Autoplay, meter: &Meter) -> Result<Vec<CheckedLine>, Diagnostic> {
        let Original { run, end, change } = self.original(talk)?;
        let mut script = Script::analyse(run, meter, |_| {}).await.at_line(1)?;
        script.idle_until(end);
        let script = Arc::new(script);
        let mut repeat =
            Repeat::start(Arc::clone(&script), Some(&change), meter).await.at_line(self.line)?;
        while !repeat.run(&mut Workers::default()) {
            repeat.check_memory().at_line(self.line)?;
            meter.pause().await;
        }
        let changed = repeat.finish();
        let shown = self.shown_world(&script, &changed, meter).await;
        Ok(self.judge(&script, &changed, &shown, meter).await)
    }
}

/// Runs the prepared what-ifs of a lesson that has been played to its end, and returns the results of their
/// statements.
pub async fn check(talk: &Autoplay, meter: &Meter) -> Vec<CheckedLine> {
    let mut outcomes = Vec::new();
    for what_if in &talk.play().lesson().what_ifs {
        match Box::pin(what_if.check(talk, meter)).await {
            Ok(found) => outcomes.extend(found),
            Err(Diagnostic { line, what }) => {
                outcomes.push(CheckedLine { line, is_ok: false, what })
            }
        }
    }
    outcomes
}

async fn judge_conditions(
    conditions: &[Condition],
    start: &World,
    end: &World,
    meter: &Meter,
) -> Vec<CheckedLine> {
    let context = Context::now(start);
    let extent = Extent::measure(end, start);
    let mut outcomes = Vec::new();
    for condition in conditions {
        let Condition { line, text, .. } = condition;
        let cost = condition.cost(extent);
        if cost > MAX_COST_AT_ONCE {
            let what = "this condition takes too long to check; shorten it, or use fewer * or fewer messages";
            outcomes.push(CheckedLine { line: *line, is_ok: false, what: what.to_owned() });
            continue;
        }
        meter.pause().await;
        meter.add(Work { events: cost * Work::SLICE.events / MAX_COST_AT_ONCE, bytes: 0 });
        let is_ok = condition.holds(end, &context);
        let what = if is_ok {
            text.clone()
        } else {
            format!("{text:?} does not hold: {}", condition.describe_values(end, &context))
        };
        outcomes.push(CheckedLine { line: *line, is_ok, what });
    }
    outcomes
}

/// Returns why an action no longer applies, for the author.
fn reason(remark: &Remark) -> String {
    match &remark.kind {
        RemarkKind::Skipped(why) => format!("one is left out ({why})"),
        RemarkKind::Failed(why) | RemarkKind::Refused { why, .. } => format!("one fails ({why})"),
        RemarkKind::NeedlessRetry => "a retry is not needed".to_owned(),
        _ => "one would set the changed setting".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use windtunnel_engine::kernel::block_on;

    use super::*;
    use crate::format::model::Lesson;

    const TALK: &str = "---
title: A crash
summary: A server dies.
topology:
  us-east: n1 n2 n3
setup:
  nats stream add S --subjects s --replicas 3 --defaults
---
## Before
Three replicas.
## Crash
```fault
crash leader us-east/S
```
```until
event elected us-east/S
```
## Back
```fault
heal all
```
```what-if
question: What if there were one replica?
change: stream S replicas 1
step: Crash
answer: Nobody can take over.
when: stream S leader == none
original: stream S leader != none
```
";

    /// Returns the failures of the talk after an edit, each with its line.
    fn failures(edits: &[(&str, &str)]) -> Vec<String> {
        let text = edits.iter().fold(TALK.to_owned(), |text, (old, new)| text.replace(old, new));
        let lesson = Arc::new(Lesson::parse("talk.md", &text).unwrap());
        let mut talk = Autoplay::new(&lesson).unwrap();
        while talk.advance(&mut |_| {}) {}
        let outcomes = block_on(async |meter| check(&talk, meter).await);
        let failed = outcomes.into_iter().filter(|outcome| !outcome.is_ok);
        failed.map(|outcome| format!("{}: {}", outcome.line, outcome.what)).collect()
    }

    fn assert_fails(edits: &[(&str, &str)], beginning: &str) {
        let failures = failures(edits);
        assert!(failures.iter().any(|it| it.starts_with(beginning)), "{failures:?}");
    }

    #[test]
    fn each_condition_is_checked_in_its_own_run() {
        assert_eq!(failures(&[]), [""; 0]);
        assert_fails(&[("replicas 1", "replicas 5")], "27: \"stream S leader == none\" does not");
        assert_fails(&[("!= none", "== none")], "28: \"stream S leader == none\" does not");
    }

    #[test]
    fn both_runs_last_as_long_as_their_step_even_if_nothing_happens_at_its_end() {
        let edits = [
            ("n1 n2 n3", "n1"),
            ("--replicas 3 ", ""),
            ("event elected us-east/S", "elapsed >= 7s"),
            ("replicas 1", "storage memory"),
            ("stream S leader == none", "elapsed >= 7s"),
            ("stream S leader != none", "elapsed >= 7s"),
        ];
        assert_eq!(failures(&edits), [""; 0]);
    }

    #[test]
    fn the_change_must_apply_before_the_moment() {
        let edits = [("stream S replicas 1", "fault 1 left out"), ("step: Crash", "step: Before")];
        assert_fails(&edits, "22: up to that step, this change does not apply to fault 1");
    }

    #[test]
    fn an_action_that_no_longer_applies_must_be_expected() {
        let mut edits = vec![
            ("stream S replicas 1", "fault 1 left out"),
            ("step: Crash", "step: Back"),
            ("leader == none", "exists"),
        ];
        assert_fails(&edits, "22: the number of actions that no longer apply is 1, not 0");
        edits.push(("answer:", "skipped: 1\nanswer:"));
        assert_eq!(failures(&edits), [""; 0]);
    }
}
