//! Ways to guess a prediction without thinking: by the place of a choice, by its length, by its first word.
//! None of them should do better than chance.

use crate::format::error::Diagnostic;
use crate::format::model::{Lesson, Prediction};
use crate::format::prose::plain;

/// The number of questions in a row from which a reader notices that a guess works.
const NOTICEABLE_STREAK: usize = 3;
/// The number of characters by which choices can differ in length without one of them standing out.
const MAX_LENGTH_DIFFERENCE: usize = 12;

/// A strategy for picking a choice without understanding the question.
#[derive(Debug, Clone, Copy)]
pub struct Guess {
    /// The choice that it takes, in words.
    pub name: &'static str,
    /// Returns the index of that choice among these texts; none if there is no single one.
    pick: fn(&[String]) -> Option<usize>,
}

/// All guessing strategies.
pub const GUESSES: [Guess; 7] = [
    Guess { name: "the first choice", pick: |_| Some(0) },
    Guess { name: "the second choice", pick: |_| Some(1) },
    Guess { name: "the last choice", pick: |choices| choices.len().checked_sub(1) },
    Guess {
        name: "the longest choice",
        pick: |choices| with_length(choices, lengths(choices).max()),
    },
    Guess {
        name: "the shortest choice",
        pick: |choices| with_length(choices, lengths(choices).min()),
    },
    Guess { name: "yes", pick: |choices| beginning_with(choices, &["yes"]) },
    Guess {
        name: "no, none or nothing",
        pick: |choices| beginning_with(choices, &["no", "none", "nothing", "nowhere"]),
    },
];

impl Guess {
    /// Returns whether this strategy finds the right choice of a question; nothing if it does not apply
    /// there.
    pub fn is_right(&self, ask: &Prediction) -> Option<bool> {
        (self.pick)(&texts(ask)).map(|choice| choice == ask.expected)
    }
}

fn texts(ask: &Prediction) -> Vec<String> {
    ask.choices.iter().map(|choice| plain(&choice.label)).collect()
}

fn lengths(choices: &[String]) -> impl Iterator<Item = usize> {
    choices.iter().map(|text| text.chars().count())
}

fn with_length(choices: &[String], length: Option<usize>) -> Option<usize> {
    only_match(choices, |text| Some(text.chars().count()) == length)
}

fn beginning_with(choices: &[String], words: &[&str]) -> Option<usize> {
    only_match(choices, |text| {
        text.split([' ', ':', ',']).next().is_some_and(|word| words.contains(&word))
    })
}

/// Returns the index of the only text that fits.
fn only_match(choices: &[String], fits: impl Fn(&str) -> bool) -> Option<usize> {
    let mut found = (0..choices.len()).filter(|n| fits(&choices[*n]));
    let first = found.next()?;
    found.next().is_none().then_some(first)
}

/// Returns the warnings about questions that give their answers away, each with its line.
pub fn advice(lesson: &Lesson) -> Vec<Diagnostic> {
    let line = |at| lesson.item(at).map_or(1, |item| item.line);
    let questions: Vec<_> = lesson.predictions().map(|(at, ask)| (line(at), ask)).collect();
    let mut warnings = Vec::new();
    for (line, ask) in &questions {
        let texts = texts(ask);
        if let Some((least, most)) = lengths(&texts).min().zip(lengths(&texts).max())
            && most - least > MAX_LENGTH_DIFFERENCE
        {
            let what =
                format!("the choices are {least} to {most} characters long, so one stands out");
            warnings.push(Diagnostic::new(
                *line,
                format!("{what}; give each a reason of the same length, or none"),
            ));
        }
    }
    for guess in GUESSES {
        let works = |streak: &&[(u32, &Prediction)]| {
            streak.iter().all(|(_, ask)| guess.is_right(ask) == Some(true))
        };
        if let Some([.., (line, _)]) = questions.windows(NOTICEABLE_STREAK).find(works) {
            let what = format!("{} is right {NOTICEABLE_STREAK} times in a row", guess.name);
            warnings.push(Diagnostic::new(*line, format!("{what}; reorder or reword the choices")));
        }
    }
    warnings
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::LESSON;

    /// Returns the warnings about questions with these two choices each; the right one begins with `*`.
    fn warnings_for(questions: &[[&str; 2]]) -> String {
        let (front, _) = LESSON.split_once("```ask").unwrap();
        let mut text = front.to_owned();
        for choices in questions {
            text.push_str("```ask\nWell?\n");
            for (n, choice) in choices.iter().enumerate() {
                let mark = if choice.starts_with('*') { 'x' } else { ' ' };
                text.push_str(&format!("- [{mark}] {n}: {}\n", choice.trim_start_matches('*')));
            }
            text.push_str("answer: event stored\n```\n\n");
        }
        let all = advice(&Lesson::parse("a.md", &text).unwrap());
        all.into_iter().map(|advice| advice.what + "\n").collect()
    }

    #[test]
    fn a_pattern_in_the_answers_is_warned_of() {
        assert!(warnings_for(&[["one", "*two"]; 3]).contains("the second choice is right 3 times"));
        let long = [["one", "*three"], ["*three", "one"], ["one", "*three"]];
        assert!(warnings_for(&long).starts_with("the longest choice"));
        let no = [["*no: b", "yes: a"], ["yes", "*no, c"], ["*nothing", "all"]];
        assert!(warnings_for(&no).starts_with("no, none or nothing"));
        assert!(
            warnings_for(&[["none", "*one, because the leader has it"]]).contains("stands out")
        );
        assert_eq!(warnings_for(&[["one", "*two"], ["one", "*two"], ["*one", "two"]]), "");
    }
}
