//! Follows the commands of the controls through all visits of a trial run, to find misspelt names and
//! subjects in them.

use std::collections::{BTreeMap, BTreeSet};

use windtunnel_console::{CommandState, ConsoleEntry};
use windtunnel_diagnosis::{diagnose_subject, unknown_name};
use windtunnel_engine::client::Call;
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::world::{Obstacle, World};
use windtunnel_lesson::captions::Captions;
use windtunnel_lesson::{Diagnostic, Lesson};

use super::visit::Visit;

/// The outcomes of the commands that the controls have run.
#[derive(Debug, Default)]
pub(super) struct Commands {
    /// The warnings for the commands that have failed for an unknown name, by command.
    failed: BTreeMap<String, Diagnostic>,
    /// The commands that have run at least once without such a failure.
    cleared: BTreeSet<String>,
    /// For each subject that was published on, the warning that nothing takes it; `None` once something has.
    subjects: BTreeMap<String, Option<Diagnostic>>,
    /// True if a caption tells of a failed publish, which is then no mistake.
    expects_failure: bool,
}

impl Commands {
    pub(super) fn new(playground: &Lesson) -> Self {
        let expects_failure = playground.captions().is_some_and(Captions::expect_failure);
        Self { expects_failure, ..Self::default() }
    }

    /// Notes the commands of a visit from the index `first` on, which the control in `line` has run.
    pub(super) fn collect(&mut self, visit: &Visit, first: usize, line: u32) {
        for entry in visit.console().entries().iter().skip(first) {
            self.collect_subject(entry, visit.world(), line);
            let has_failed =
                visit.console().render(entry, visit.world()).state == CommandState::Failed;
            match unknown_name(entry, visit.world(), visit.facts()) {
                Some(cause) if has_failed => {
                    let what = format!("`{}` always fails. {}", entry.line, cause.statement);
                    self.failed.entry(entry.line.clone()).or_insert(Diagnostic { line, what });
                }
                _ => _ = self.cleared.insert(entry.line.clone()),
            }
        }
    }

    /// Notes whether anything takes the subject of an entry, if that is a publish.
    fn collect_subject(&mut self, entry: &ConsoleEntry, world: &World, line: u32) -> Option<()> {
        let app = world.process(&entry.client)?;
        let record = world.client(app)?.op(entry.op_ids().last()?)?;
        let (subject, is_taken_by_subscriber) = match &*record.call {
            Call::JsPublish { message, .. } => (&message.subject, false),
            Call::Publish { message, .. } => {
                (&message.subject, has_subscriber(world, &message.subject))
            }
            _ => return None,
        };
        let lacks_stream =
            matches!(world.obstacle(app, subject), Some(Obstacle::NoStreamForSubject));
        if !lacks_stream || is_taken_by_subscriber || self.expects_failure {
            self.subjects.insert(subject.clone(), None);
        } else if !self.subjects.contains_key(subject) {
            let cause = diagnose_subject(world, world.cluster_of(app)?, subject).plain_text();
            let what = format!("`{}` never reached a stream in a trial run. {cause}", entry.line);
            self.subjects.insert(subject.clone(), Some(Diagnostic { line, what }));
        }
        Some(())
    }

    /// Returns a warning for each command that has failed for an unknown name every time, and for each
    /// subject that nothing has ever taken.
    pub(super) fn warnings(&self) -> impl Iterator<Item = Diagnostic> {
        let remaining = self.failed.iter().filter(|(command, _)| !self.cleared.contains(*command));
        remaining.map(|(_, warning)| warning).chain(self.subjects.values().flatten()).cloned()
    }
}

fn has_subscriber(world: &World, subject: &str) -> bool {
    let traffic = world.apps().filter_map(|app| world.traffic_of(app));
    traffic.flat_map(|it| it.subscriptions.iter()).any(|it| matches(&it.subject, subject))
}
