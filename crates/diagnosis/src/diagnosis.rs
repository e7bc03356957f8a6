//! A diagnosis as the page shows it: a cause in words, and what the present adds to it.

use windtunnel_engine::kernel::EventId;
use windtunnel_engine::world::World;

use crate::advice::{self, Advice};
use crate::cause::Cause;
use crate::explanation::{Clue, Explanation, Found, Remedy, Tense};
use crate::facts::Fact;

/// The reason why something has failed, has had a surprising effect, or does not happen.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Diagnosis {
    /// The cause.
    pub cause: Cause,
    /// The subject of the explanation.
    pub about: About,
    /// The event that shows the cause, or else the request; `None` if there is no single one.
    pub moment: Option<EventId>,
    /// The cause in a sentence or two. Subjects and settings stand between backticks. If it is about a
    /// request, it never changes.
    pub statement: String,
    /// A sentence about what has happened since that request.
    pub update: Option<String>,
    /// The actions that would remove the cause, or lead a step towards that; the likeliest first.
    pub remedies: Vec<Remedy>,
    /// The place where a real cluster shows the cause, if it does.
    pub clue: Option<Clue>,
}

/// The subject of a diagnosis.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum About {
    /// The outcome of a request.
    Request,
    /// The present state of a selected thing, or of a call that still waits.
    Present,
    /// The present state of a stream or consumer that a finished call has created or used.
    FollowUp,
}

impl Diagnosis {
    /// Returns the diagnosis of a cause that holds in this world.
    pub(crate) fn for_present(world: &World, Found { cause, moment }: Found<Cause>) -> Self {
        let Explanation { text, clue } = cause.explain(world.past(), Tense::Present);
        let remedies = advice::remedies(&cause, world);
        Self { cause, about: About::Present, moment, statement: text, update: None, remedies, clue }
    }

    /// Returns the diagnosis of a recorded fact; `None` if its cause is resolved by now.
    pub(crate) fn for_fact(fact: &Fact, now: &World) -> Option<Self> {
        let Advice { update, remedies } = advice::advise(fact, now)?;
        let Explanation { text: statement, clue } = fact.explanation.clone();
        let (cause, moment) = (fact.cause.clone(), fact.moment);
        Some(Self { cause, about: About::Request, moment, statement, update, remedies, clue })
    }

    /// Returns the word in front of its text.
    pub const fn label(&self) -> &'static str {
        match self.about {
            About::Request | About::Present => "Why",
            About::FollowUp => "Now",
        }
    }

    /// Returns its statement and its update.
    pub fn text(&self) -> String {
        match &self.update {
            Some(update) => format!("{} {update}", self.statement),
            None => self.statement.clone(),
        }
    }

    /// Returns its text without the backticks.
    pub fn plain_text(&self) -> String {
        self.text().replace('`', "")
    }
}
