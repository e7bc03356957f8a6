//! The types that advice consists of: notes, and steps that can be run.

use windtunnel_console::form::filled;
use windtunnel_console::{Form, facts};
use windtunnel_engine::world::{ClusterId, StreamView, World};
use windtunnel_query::names::with_region;

/// The advice for a stream.
#[derive(Debug, Clone, Default)]
pub struct Advice {
    /// Its situation, in paragraphs.
    pub notes: Vec<String>,
    /// The steps that apply now, the most urgent first.
    pub(crate) steps: Vec<AdviceStep>,
}

impl Advice {
    /// Adds a step, unless one with the same command line exists already.
    pub(super) fn offer(&mut self, step: AdviceStep) {
        if self.steps.iter().all(|known| known.line != step.line) {
            self.steps.push(step);
        }
    }
}

/// An action with the values for its placeholders.
#[derive(Debug, Clone)]
pub(crate) struct AdviceStep {
    /// The text of its button, with placeholders.
    pub(crate) label: &'static str,
    /// The command line that it runs, with placeholders.
    pub(crate) line: &'static str,
    /// The cluster in which it runs.
    pub(crate) cluster: ClusterId,
    /// The text of its form: what it does, and what it costs.
    note: String,
    values: Vec<(&'static str, String)>,
    /// A flag with the only values that the form offers for it.
    choice: Option<(&'static str, Vec<String>)>,
}

impl AdviceStep {
    /// Creates a step that runs where a stream is. The placeholder `stream` is its name.
    pub(super) fn on(stream: &StreamView<'_>, label: &'static str, line: &'static str) -> Self {
        let values = vec![("stream", stream.name.to_string())];
        Self { label, line, cluster: stream.cluster, note: String::new(), values, choice: None }
    }

    /// Sets the value of a placeholder.
    pub(super) fn with(mut self, placeholder: &'static str, value: impl ToString) -> Self {
        self.values.push((placeholder, value.to_string()));
        self
    }

    /// Sets the text of its form.
    pub(super) fn with_note(self, note: String) -> Self {
        Self { note, ..self }
    }

    /// Makes a flag a choice between these values.
    pub(super) fn with_choices(self, flag: &'static str, values: Vec<String>) -> Self {
        Self { choice: Some((flag, values)), ..self }
    }

    fn value(&self, placeholder: &str) -> Option<String> {
        self.values.iter().find(|(name, _)| *name == placeholder).map(|(_, value)| value.clone())
    }

    /// Returns the text of its button.
    pub(crate) fn title(&self) -> Option<String> {
        filled(self.label, |placeholder| self.value(placeholder))
    }

    pub(crate) fn form(&self, world: &World) -> Option<Form> {
        let mut form = Form::new(self.title()?, self.line, &facts(world), |placeholder| {
            self.value(placeholder)
        })?;
        form.note.clone_from(&self.note);
        if let Some((flag, values)) = &self.choice {
            form.limit(flag, values);
        }
        Some(form)
    }
}

/// Returns the name of a stream, with its region if there are several: "ORDERS in us-east".
pub(super) fn named(world: &World, stream: &StreamView<'_>) -> String {
    with_region(world.past(), stream.cluster, stream.name)
}
