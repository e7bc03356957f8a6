//! Follows the queries of a playground's captions, chart and controls through all visits of a trial run, to
//! find those that never have a value.

use std::collections::BTreeSet;

use windtunnel_console::nearest;
use windtunnel_engine::kernel::Meter;
use windtunnel_engine::world::World;
use windtunnel_lesson::condition::{Condition, ConditionValue, Operator, Query, QueryName, Term};
use windtunnel_lesson::controls::{Argument, Control, ControlAction, Requirement};
use windtunnel_lesson::sentence::Phrase;
use windtunnel_lesson::{Diagnostic, Lesson};

use super::count_search;

/// The most names that are kept for a suggestion. A publisher may make up keys without end.
const MAX_KNOWN_NAMES: usize = 200;

/// The queries that have had no value so far.
#[derive(Debug)]
pub(super) struct Queries(Vec<OpenQuery>);

#[derive(Debug)]
struct OpenQuery {
    query: Query,
    /// False if the file asks for the absence of its value, so that only its thing has to exist.
    needs_value: bool,
    /// The lines that have it.
    lines: BTreeSet<u32>,
    /// Its names, the outermost first, each with those that have existed in its place.
    names: Vec<QueryName>,
    /// The reason that all worlds so far have given; `None` before the first.
    reason: Option<Option<String>>,
}

impl Queries {
    pub(super) fn new(playground: &Lesson) -> Self {
        let mut queries = Self(Vec::new());
        for caption in playground.captions().iter().flat_map(|captions| &captions.all) {
            queries.add_conditions(&caption.when);
            for phrase in &caption.sentence {
                if let Phrase::Value(query) = phrase {
                    queries.add(caption.line, query);
                }
            }
        }
        if let Some(chart) = playground.chart() {
            queries.add(chart.line, &chart.query);
        }
        if let Some(controls) = playground.playground_controls() {
            for control in &controls.all {
                queries.add_control(control);
            }
            queries.add_conditions(controls.spent_when.iter().flatten());
        }
        queries
    }

    fn add_control(&mut self, control: &Control) {
        if let Some(query) = &control.query {
            self.add(control.line, query);
        }
        if let Some(switch) = control.kind.switch() {
            self.add_conditions(&switch.on_when);
        }
        for requirement in &control.shown_when {
            if let Requirement::Holds(condition) = requirement {
                self.add_conditions([condition]);
            }
        }
        for action in control.all_actions() {
            match action {
                ControlAction::Until(condition) => self.add_conditions([condition]),
                ControlAction::Command { line, arguments, .. } => {
                    self.add_arguments(*line, arguments)
                }
            }
        }
    }

    fn add_arguments(&mut self, line: u32, arguments: &[Argument]) {
        for argument in arguments {
            if let Argument::Which(condition) | Argument::Each(condition) = argument {
                self.add_conditions([condition]);
            } else if let Some(query) = argument.fixed_query() {
                self.add(line, &query);
            }
        }
    }

    fn add_conditions<'a>(&mut self, conditions: impl IntoIterator<Item = &'a Condition>) {
        for condition in conditions {
            for test in &condition.tests {
                let is_negated = test.negated != condition.negated;
                let needs_value = match &test.right {
                    None => !is_negated,
                    Some((operator, Term::Literal(ConditionValue::None))) => {
                        is_negated == (*operator == Operator::Equal)
                    }
                    Some(_) => true,
                };
                self.add_with(condition.line, &test.left, needs_value);
                if let Some((_, Term::Query(query))) = &test.right {
                    self.add(condition.line, query);
                }
            }
        }
    }

    fn add(&mut self, line: u32, query: &Query) {
        self.add_with(line, query, true);
    }

    fn add_with(&mut self, line: u32, query: &Query, needs_value: bool) {
        let is_same = |it: &&mut OpenQuery| it.query == *query && it.needs_value == needs_value;
        if let Some(open) = self.0.iter_mut().find(is_same) {
            open.lines.insert(line);
            return;
        }
        let lines = BTreeSet::from([line]);
        self.0.push(OpenQuery {
            query: query.clone(),
            needs_value,
            lines,
            names: Vec::new(),
            reason: None,
        });
    }

    /// Forgets the queries that have a value in a world, and notes what the others lack.
    pub(super) async fn look(&mut self, world: &World, meter: &Meter) {
        for mut open in std::mem::take(&mut self.0) {
            count_search(meter).await;
            let is_found = if open.needs_value {
                open.query.has_value(world)
            } else {
                open.query.has_thing(world)
            };
            if !is_found {
                open.note(world);
                self.0.push(open);
            }
        }
    }

    /// Returns a warning for each line with a query that has never had a value.
    pub(super) fn warnings(&self) -> Vec<Diagnostic> {
        let mut warnings = Vec::new();
        for open in &self.0 {
            let what = open.warning();
            warnings.extend(open.lines.iter().map(|&line| Diagnostic { line, what: what.clone() }));
        }
        warnings
    }
}

impl OpenQuery {
    fn note(&mut self, world: &World) {
        let reason = self.query.missing_in(world);
        let is_same = self.reason.as_ref().is_none_or(|earlier| *earlier == reason);
        self.reason = Some(if is_same { reason } else { None });
        for (index, name) in self.query.names(world).into_iter().enumerate() {
            let Some(kept) = self.names.get_mut(index) else {
                self.names.push(name);
                continue;
            };
            for known in name.known {
                if kept.known.len() < MAX_KNOWN_NAMES || known == kept.wanted {
                    kept.known.insert(known);
                }
            }
        }
    }

    fn warning(&self) -> String {
        let missing = self.names.iter().find(|name| !name.known.contains(&name.wanted));
        if let Some(QueryName { noun, wanted, known }) = missing {
            let of_bucket = known.get(&format!("KV_{wanted}")).map(String::as_str);
            let near = of_bucket.or_else(|| nearest(wanted, known.iter().map(String::as_str)));
            let guess = near.map(|near| format!(" Did you mean {near}?")).unwrap_or_default();
            return format!("the {noun} {wanted} never existed in a trial run.{guess}");
        }
        let reason = self.reason.iter().flatten().map(|why| format!(": {why}")).collect::<String>();
        format!("\"{}\" never had a value in a trial run{reason}.", self.query)
    }
}
