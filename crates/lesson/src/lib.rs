//! Lessons and links: texts that are played or shared, and drive a world. A lesson is a Markdown file; it
//! becomes a sequence of inputs, narration that waits for the engine, and questions that the engine answers.
//!
//! * [`Lesson::parse`]: from the file to data ([`model`], [`prose`], [`condition`]).
//! * [`Playthrough`]: a lesson being played. Like a console session, it sends nothing by itself: the caller
//!   asks it for inputs after every step, so that page and tests play alike.
//! * [`TestRun`]: the test of a program that a learner has repaired.
//! * [`controls`]: fields, sliders and buttons as data; [`playground`]: files with these and no steps.
//! * [`captions`]: the sentences that an author writes for a playground, with their conditions.
//! * [`Press`]: one use of a control.
//! * [`status_table`]: the calls of which a table shows whether they would work.
//! * [`chart`]: the value that a playground shows over time.
//! * [`what_if`]: the what-ifs that a talk has prepared; [`what_if_check`] runs and judges them.
//! * [`Autoplay`]: a lesson that plays itself.
//! * [`check`]: plays a lesson without a page and reports what differs from the author's text;
//!   [`advice`]: warnings for authors, with [`guessing`] for their questions.
//! * [`attempt`]: what a learner's try at a task leads to; [`wrong_answers`]: tries that should not count.
//! * [`third_party`]: lessons from other authors, which are checked within limits before they are shown.
//! * [`index`]: the list of published lessons; [`page`]: the names of their pages.
//! * [`glossary`]: the terms that are explained to learners.
//! * [`saved_run`]: a run as text, for links and saved work; [`place`]: the place in its lesson.
//! * [`limits`]: how large links, saved work and lessons may be.
//! * `script`: runs the actions of lessons, setups and controls in order.
//! * `focus`: the events a step is about, and the panels it needs.
//!
//! This crate knows the engine, what-ifs and the console: nothing of drawing, playback or the browser. It
//! gets texts from its caller, and opens no files.
//!
//! `docs/lessons.md` is the reference for authors.

pub mod advice;
pub mod attempt;
mod autoplay;
mod budget;
pub mod captions;
pub mod chart;
pub mod check;
mod compare;
pub mod condition;
pub mod controls;
pub mod course;
pub mod design;
mod design_changes;
pub mod design_check;
mod draw;
mod error;
mod focus;
pub mod glossary;
pub mod guessing;
pub mod index;
mod kv_status;
#[cfg(test)]
mod last_call_tests;
pub mod limits;
mod looks;
mod mentions;
pub mod model;
mod motif;
pub mod page;
mod parse;
pub mod place;
mod play;
pub mod playground;
mod press;
pub mod prose;
#[cfg(test)]
pub(crate) mod sample;
pub mod saved_run;
mod script;
pub mod sentence;
mod shown;
mod start;
pub mod status_table;
pub mod third_party;
pub mod what_if;
pub mod what_if_check;
pub mod wrong_answers;

pub use autoplay::Autoplay;
pub use compare::first_difference;
pub use draw::DrawOptions;
pub use error::{Diagnostic, LessonError};
pub use kv_status::describe_kv_status;
pub use looks::{Look, LookOf, Looks};
pub use model::{Item, ItemId, Lesson, LessonStep, Part};
pub use motif::{Colour, Motif};
pub use parse::{parse_snippet, unquoted};
pub use play::{
    EngineAnswer, ItemState, Judgement, LessonEvent, MissReason, PlayedEntry, Playthrough,
    PollResult, PredictionState, TestRun, WaitReason,
};
pub use press::{Press, PressError};
pub use shown::ShownNames;
