//! The lines by which a control depends on a slider of its block: `when: region == us|eu` and `for: region`.

use crate::format::controls::{Control, ControlKind, Controls, SliderChoice, SliderStep};
use crate::format::error::unknown;

/// The most steps of a slider for which a control is repeated.
const MAX_COPIES: usize = 8;

/// The most bytes that the values add to a line, so that a short file cannot expand to a huge one.
const MAX_GROWTH: usize = 200;

/// Parses `server == n1|n2`. Returns none if the text does not begin with one word and `==`, and so is a
/// condition.
pub(super) fn parse(text: &str) -> Option<SliderChoice> {
    let (name, values) = text.split_once("==")?;
    let name = name.trim();
    if name.contains(' ') {
        return None;
    }
    let values = values.split('|').map(|value| value.trim().to_owned()).collect();
    Some(SliderChoice { name: name.to_owned(), values })
}

/// Checks that a choice names steps of a slider.
pub(super) fn check(choice: &SliderChoice, controls: &Controls) -> Result<(), String> {
    let known = steps(&choice.name, controls)?.iter().map(|step| step.value.as_str());
    match choice.values.iter().find(|value| known.clone().all(|it| it != *value)) {
        Some(wrong) => Err(unknown("the value", wrong, known)),
        None => Ok(()),
    }
}

/// Returns the steps of the slider with this name, which must only hold a value and always be shown.
fn steps<'a>(name: &str, controls: &'a Controls) -> Result<&'a [SliderStep], String> {
    match controls.named(name).map(|index| &controls.all[index]) {
        Some(Control { kind: ControlKind::Slider(steps), query: None, shown_when, .. })
            if shown_when.is_empty() =>
        {
            Ok(steps.all())
        }
        _ => {
            Err(format!("{name} must be a slider above this control, with no value: or when: line"))
        }
    }
}

/// One of the copies of a control that has a line `for:`.
pub(super) struct Variant<'a> {
    /// The name of the slider.
    name: &'a str,
    steps: &'a [SliderStep],
    /// The index of the step to which this copy belongs.
    position: usize,
}

impl<'a> Variant<'a> {
    /// Returns a variant for each step of the slider with this name.
    pub(super) fn all(name: &'a str, controls: &'a Controls) -> Result<Vec<Self>, String> {
        let steps = steps(name, controls)?;
        if steps.len() > MAX_COPIES {
            return Err(format!("for: needs a slider with at most {MAX_COPIES} steps"));
        }
        Ok((0..steps.len()).map(|position| Self { name, steps, position }).collect())
    }

    /// Returns the choice for which it is shown.
    pub(super) fn choice(&self) -> SliderChoice {
        SliderChoice { name: self.name.to_owned(), values: vec![self.value().clone()] }
    }

    /// Returns whether it can never be shown together with another choice.
    pub(super) fn contradicts(&self, other: &SliderChoice) -> bool {
        other.name == self.name && !other.values.contains(self.value())
    }

    /// Returns a text with its value in place of `{NAME}`, and its own word in place of each `{a|b|c}`.
    pub(super) fn fill(&self, text: &str) -> Result<String, String> {
        let mut filled = String::new();
        for piece in text.split_inclusive('}') {
            match piece.strip_suffix('}').and_then(|it| it.rsplit_once('{')) {
                Some((before, inside)) if inside == self.name => {
                    filled.extend([before, self.value()]);
                }
                // Queries have spaces, and JSON has quotes.
                Some((before, inside)) if inside.contains('|') && !inside.contains([' ', '"']) => {
                    filled.extend([before, self.word_in(inside)?]);
                }
                _ => filled.push_str(piece),
            }
            if filled.len() > text.len() + MAX_GROWTH {
                return Err(format!(
                    "this line gets too long; shorten the values of {}",
                    self.name
                ));
            }
        }
        Ok(filled)
    }

    fn word_in<'t>(&self, list: &'t str) -> Result<&'t str, String> {
        let words: Vec<&str> = list.split('|').collect();
        let count = self.steps.len();
        if words.len() != count {
            return Err(format!(
                "{{{list}}} needs {count} words, one for each step of {}",
                self.name
            ));
        }
        Ok(words[self.position])
    }

    const fn value(&self) -> &String {
        &self.steps[self.position].value
    }
}
