//! The limits of what a `controls` block adds to every picture: its words, and its queries.

use crate::format::condition::Condition;
use crate::format::controls::{Control, ControlKind, Controls, Requirement};
use crate::format::error::{ParseResult, bail};

/// The most characters of a label: two lines on a phone.
const MAX_LABEL_CHARS: usize = 80;
/// The most characters of the sentence after `else:`, which takes the place of a caption.
const MAX_REASON_CHARS: usize = 300;
/// The most queries in all lines `when:`, `value:` and `spent:`. With `and`, one line can have hundreds.
const MAX_QUERIES: usize = 300;

/// Checks that the controls fit below a picture, and that their states are quick to find.
pub(super) fn check(controls: &Controls) -> ParseResult<()> {
    let mut queries = 0;
    let mut count = |line: u32, more: usize| {
        queries += more;
        if queries > MAX_QUERIES {
            bail!(
                line,
                "the limit is {MAX_QUERIES} queries in all when:, value: and spent: lines together"
            );
        }
        Ok(())
    };
    for control in &controls.all {
        check_words(control)?;
        count(control.line, usize::from(control.query.is_some()))?;
    }
    let of_controls = controls.all.iter().flat_map(conditions);
    for condition in of_controls.chain(controls.spent_when.iter().flatten()) {
        count(condition.line, condition.queries().count())?;
    }
    Ok(())
}

fn check_words(control: &Control) -> ParseResult<()> {
    let mut labels = vec![&control.label];
    labels.extend(&control.setting);
    match &control.kind {
        // Its label is a list of names, and is not drawn.
        ControlKind::Show(_) => return Ok(()),
        ControlKind::Slider(steps) => labels.extend(steps.all().iter().map(|step| &step.label)),
        ControlKind::Switch(switch) => labels.extend(&switch.label_when_on),
        ControlKind::Heading | ControlKind::Button | ControlKind::Field | ControlKind::File => {}
    }
    for label in labels {
        let chars = label.chars().count();
        if chars > MAX_LABEL_CHARS {
            bail!(
                control.line,
                "a label of this control has {chars} characters; shorten it to {MAX_LABEL_CHARS}"
            );
        }
    }
    let chars = control.otherwise.as_ref().map_or(0, |reason| reason.chars().count());
    if chars > MAX_REASON_CHARS {
        bail!(
            control.line,
            "the else: line of this control has {chars} characters; shorten it to {MAX_REASON_CHARS}"
        );
    }
    Ok(())
}

/// Returns the conditions that decide whether a control is shown, and whether it is on.
fn conditions(control: &Control) -> impl Iterator<Item = &Condition> {
    let on_when = control.kind.switch().into_iter().flat_map(|switch| &switch.on_when);
    let shown_when = control.shown_when.iter().filter_map(|requirement| match requirement {
        Requirement::Holds(condition) => Some(condition),
        Requirement::Chosen(_) => None,
    });
    shown_when.chain(on_when)
}

#[cfg(test)]
mod tests {
    use super::super::{Line, controls};
    use super::*;

    /// Returns the error of a block whose lines are separated by `|`; empty if it has none.
    fn error(block: &str) -> String {
        let lines: Vec<Line<'_>> = (1..).zip(block.split('|')).collect();
        controls::read(&lines).err().map(|it| it.what).unwrap_or_default()
    }

    #[test]
    fn all_words_that_a_control_shows_are_limited() {
        for (block, limit) in [
            ("button: #|do: nats rtt", MAX_LABEL_CHARS),
            ("heading: #", MAX_LABEL_CHARS),
            ("field a: #", MAX_LABEL_CHARS),
            ("slider a: A, b #=c", MAX_LABEL_CHARS),
            ("switch: A / #|value: stream S exists|on: nats rtt|off: nats rtt", MAX_LABEL_CHARS),
            ("button: A|do: nats rtt|setting: #", MAX_LABEL_CHARS),
            ("button: A|do: nats rtt|else: #", MAX_REASON_CHARS),
        ] {
            assert_eq!(error(&block.replace('#', &"é".repeat(limit))), "", "{block}");
            let why = error(&block.replace('#', &"é".repeat(limit + 1)));
            assert!(why.ends_with(&format!("shorten it to {limit}")), "{block}: {why}");
        }
    }

    #[test]
    fn the_queries_of_all_conditions_count_together() {
        let half = format!("consumer */* exists{}", " and exists".repeat(MAX_QUERIES / 2 - 1));
        let block = format!("button: A|do: nats rtt|when: {half}|spent: {half}");
        assert_eq!(error(&block), "");
        assert!(error(&format!("{block} and exists")).contains("300 queries"));
    }
}
