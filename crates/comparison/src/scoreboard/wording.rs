//! The words with which a row of the scoreboard becomes a sentence. A sentence states the value of the
//! changed run, and then that of the original.

use windtunnel_engine::kernel::Span;
use windtunnel_text::{capitalized, count, grouped, times};

use super::reading::RowValue;
use crate::settled::SettledRun;

/// The importance of a difference, the highest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    Loss,
    Duplicate,
    /// Something cannot go on at the end.
    Stop,
    Rejection,
    /// More or less work gets done.
    Work,
    /// An interruption that has ended.
    Outage,
    Delay,
    /// An app reads something else.
    Answer,
    /// Neither value is better.
    Detail,
}

/// The sentence of a row. `{name}` stands for its stream, consumer or app.
#[derive(Debug, Clone, Copy)]
pub(super) enum Wording {
    /// The row appears only in the table.
    Untold,
    /// A total, of which more is worse: "3 orders are lost". In `predicate`, `{is}` and `{s}` agree with the
    /// number. Without a `noun`, it counts the messages of the run.
    Count { noun: Option<&'static str>, predicate: &'static str },
    /// The same for a total of messages, of which more is better. `shortfall` returns the number of messages
    /// that a run had, or was to have, and that are not in the total.
    Achieved { predicate: &'static str, shortfall: fn(&SettledRun) -> u64 },
    /// The number of times that something bad happens.
    Times { clause: &'static str, never: &'static str, plate: &'static str },
    /// A bad state. Each array has the words for "no", then those for "yes".
    Flag { clauses: [&'static str; 2], instead: [&'static str; 2], plates: [&'static str; 2] },
    /// A time, of which longer is worse.
    Time(TimeWording),
    /// Any value of one subject, in the place of `{}`.
    Value(&'static str),
}

/// The words for a time: "Publishing is interrupted" "for" 6 s.
#[derive(Debug, Clone, Copy)]
pub(super) struct TimeWording {
    pub(super) clause: &'static str,
    pub(super) preposition: &'static str,
    /// The clause for a run in which it does not happen; empty if every run has such a time.
    pub(super) never: &'static str,
    pub(super) plate: &'static str,
    /// The event with which the time begins: "the interruption began".
    pub(super) beginning: &'static str,
}

/// The names that a sentence needs.
#[derive(Debug, Clone, Copy)]
pub(super) struct Nouns<'a> {
    /// The word for a message of these runs: "order".
    pub(super) message: &'a str,
    /// The name of the row's subject.
    pub(super) subject: &'a str,
    /// The words for `{by}`, if only some of a stream's consumers are harmed: " by billing".
    pub(super) by: &'a str,
    /// The words for `{twice}`: "more than once" if a message has more than two copies.
    pub(super) twice: &'a str,
    /// True if a count is that of the subject alone, which a reader could not know.
    pub(super) names_subject: bool,
    /// True if a count comes on top of an earlier one: "1 more order".
    pub(super) is_further: bool,
}

impl Nouns<'_> {
    fn more(self, noun: &str) -> String {
        if self.is_further { format!("more {noun}") } else { noun.to_owned() }
    }

    pub(super) fn fill(self, text: &str) -> String {
        let article = if self.message.starts_with(['a', 'e', 'i', 'o', 'u']) { "an" } else { "a" };
        text.replace("{a message}", &format!("{article} {}", self.message))
            .replace("{message}", self.message)
            .replace("{by}", self.by)
            .replace("{twice}", self.twice)
            .replace("{name}", self.subject)
    }
}

impl Wording {
    /// Returns whether it tells the total of all subjects.
    pub(super) const fn is_total(self) -> bool {
        matches!(self, Self::Count { .. } | Self::Achieved { .. } | Self::Times { .. })
    }

    /// Returns the sentence for the values of the original and of the changed run.
    pub(super) fn sentence(
        self,
        [original, changed]: &[RowValue; 2],
        nouns: Nouns<'_>,
        begins_sentence: bool,
    ) -> String {
        let instead = match (self, original) {
            (Self::Flag { instead, .. }, _) => instead[usize::from(!original.is_zero())].to_owned(),
            (Self::Times { .. }, _) => how_often(original.count()),
            (Self::Time(words), _) => match (words.length(original), words.length(changed)) {
                (None, _) => "never".to_owned(),
                (Some(length), None) => format!("{} {length}", words.preposition),
                (Some(length), Some(_)) => length,
            },
            (_, RowValue::Text(text)) => text.clone(),
            _ => number_or_none(original.count()),
        };
        format!("{}, instead of {instead}.", self.clause(changed, nouns, begins_sentence))
    }

    /// Returns the statement about one run, without a full stop. A name keeps its case even if the clause
    /// `begins_sentence`.
    pub(super) fn clause(
        self,
        value: &RowValue,
        nouns: Nouns<'_>,
        begins_sentence: bool,
    ) -> String {
        let template = match self {
            Self::Untold => String::new(),
            Self::Count { noun, predicate } => {
                let number = value.count();
                format!(
                    "{} {}",
                    counted(number, &nouns.more(noun.unwrap_or(nouns.message))),
                    agree(predicate, number)
                )
            }
            Self::Achieved { predicate, .. } => {
                return Self::Count { noun: None, predicate }.clause(value, nouns, begins_sentence);
            }
            Self::Times { never, .. } if value.is_zero() && nouns.is_further => {
                format!("{never} again")
            }
            Self::Times { never, .. } if value.is_zero() => never.to_owned(),
            Self::Times { clause, .. } if nouns.is_further => {
                format!("{clause} {} more", times(value.count()))
            }
            Self::Times { clause, .. } => format!("{clause} {}", times(value.count())),
            Self::Flag { clauses, .. } => clauses[usize::from(!value.is_zero())].to_owned(),
            Self::Time(words) => match words.length(value) {
                Some(length) => format!("{} {} {length}", words.clause, words.preposition),
                None => words.never.to_owned(),
            },
            Self::Value(clause) => clause.to_owned(),
        };
        let template = if begins_sentence { capitalized(&template) } else { template };
        let mut text = nouns.fill(&template.replacen("{}", &plain_value(value, nouns), 1));
        if self.is_total() && nouns.names_subject {
            text = format!("{text} ({})", nouns.subject);
        }
        // A subject can begin with an article: "the consumer billing".
        let has_article = text.starts_with("the ") || text.starts_with("a stream ");
        if begins_sentence && has_article { capitalized(&text) } else { text }
    }

    /// Returns the statement for harm of any amount: "an order is lost".
    pub(super) fn clause_of_risk(self, nouns: Nouns<'_>) -> String {
        match self {
            Self::Count { noun, predicate } => {
                let nouns = Nouns { message: noun.unwrap_or(nouns.message), ..nouns };
                nouns.fill(&format!("{{a message}} {}", agree(predicate, 1)))
            }
            Self::Times { clause, .. } | Self::Flag { clauses: [_, clause], .. } => {
                nouns.fill(clause)
            }
            _ => String::new(),
        }
    }

    /// Returns the words for harm of any amount: "lost".
    pub(super) fn plate_of_risk(self) -> String {
        match self {
            Self::Count { predicate, .. } => agree(
                &predicate.replace("{is} ", "").replace("{by}", "").replace("{twice}", "twice"),
                1,
            ),
            Self::Times { plate, .. } | Self::Flag { plates: [_, plate], .. } => plate.to_owned(),
            _ => String::new(),
        }
    }

    /// Returns the few words that mark the picture of a run with this value: "3 lost".
    pub(super) fn plate(self, value: &RowValue, nouns: Nouns<'_>) -> String {
        let number = value.count();
        match self {
            Self::Untold => String::new(),
            Self::Count { noun: Some(noun), predicate } => {
                format!(
                    "{} {}",
                    counted(number, &nouns.more(noun)),
                    agree(&predicate.replace("{is} ", ""), number)
                )
            }
            Self::Count { noun: None, predicate } | Self::Achieved { predicate, .. } => {
                let quantity = match (number, nouns.is_further) {
                    (0, true) => "no more".to_owned(),
                    (_, true) => format!("{} more", grouped(number)),
                    (_, false) => number_or_none(number),
                };
                format!(
                    "{quantity} {}",
                    nouns.fill(&agree(&predicate.replace("{is} ", ""), number))
                )
            }
            Self::Times { plate, .. } => format!("{plate}: {}", how_often(number)),
            // Below the heading of a changed stream, the state of another would seem to be its own.
            Self::Flag { plates, .. } if nouns.names_subject => {
                format!("{}: {}", nouns.subject, plates[usize::from(!value.is_zero())])
            }
            Self::Flag { plates, .. } => plates[usize::from(!value.is_zero())].to_owned(),
            Self::Time(words) => match words.length(value) {
                Some(length) => format!("{} {} {length}", words.plate, words.preposition),
                None => format!("never {}", words.plate),
            },
            // The ring in the picture shows the subject. Without one, a value alone says too little.
            Self::Value(clause) if clause.contains("{name}") => plain_value(value, nouns),
            Self::Value(_) => self.clause(value, nouns, false),
        }
    }
}

impl TimeWording {
    /// Returns a time in words; none if the thing that it measures has not happened.
    fn length(self, value: &RowValue) -> Option<String> {
        match value {
            RowValue::Time(time) if time.length > Span::ZERO || self.never.is_empty() => {
                Some(value.format())
            }
            _ => None,
        }
    }
}

fn plain_value(value: &RowValue, nouns: Nouns<'_>) -> String {
    match value {
        RowValue::Text(text) => text.clone(),
        _ => counted(value.count(), nouns.message),
    }
}

/// Returns "no orders", "1 order" or "3 orders".
fn counted(number: u64, noun: &str) -> String {
    if number == 0 { format!("no {noun}s") } else { count(number, noun) }
}

fn number_or_none(number: u64) -> String {
    if number == 0 { "none".to_owned() } else { grouped(number) }
}

fn how_often(number: u64) -> String {
    if number == 0 { "never".to_owned() } else { times(number) }
}

fn agree(predicate: &str, number: u64) -> String {
    let (is, ending) = if number == 1 { ("is", "s") } else { ("are", "") };
    predicate.replace("{is}", is).replace("{s}", ending)
}
