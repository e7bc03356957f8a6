//! The events a step is about, and the panels it needs: mostly they follow from its conditions and tasks, the
//! rest is in its `show` block.

use windtunnel_console::{self as console, Parsed, Verb};
use windtunnel_engine::world::{ClientSpec, Input};

use crate::format::condition::{Condition, Query};
use crate::format::model::{
    ActionKind, Goal, GoalMiss, Lesson, LessonAction, LessonStep, Panel, Part,
};

impl LessonStep {
    /// Returns the events the step is about: those of its `show` block, then those that its conditions
    /// and questions ask for, in order. [`Query::matches`] finds them in the trace.
    pub fn focus_queries(&self) -> Vec<&Query> {
        let mut queries: Vec<&Query> = self.show.events.iter().collect();
        for item in &self.items {
            match &item.part {
                Part::Ask(ask) => queries.extend(&ask.answer),
                part => queries.extend(part.conditions().iter().flat_map(Condition::queries)),
            }
        }
        let mut events: Vec<&Query> = Vec::new();
        for query in queries {
            if matches!(query, Query::Event { .. }) && !events.contains(&query) {
                events.push(query);
            }
        }
        events
    }
}

impl Part {
    /// Returns the conditions that it waits for or checks.
    pub fn conditions(&self) -> &[Condition] {
        match self {
            Self::Until(until) => &until.conditions,
            Self::Check(conditions) => conditions,
            Self::Goal(goal) => &goal.when,
            Self::Prose(_)
            | Self::Do(_)
            | Self::Ask(_)
            | Self::Code(_)
            | Self::Controls(_)
            | Self::Captions(_)
            | Self::Chart(_)
            | Self::Status(_) => &[],
        }
    }

    /// Returns the misses of its goal.
    pub(crate) fn misses(&self) -> &[GoalMiss] {
        if let Self::Goal(goal) = self { &goal.misses } else { &[] }
    }

    /// Returns its actions, with those of a goal, of its test and of its misses.
    pub(crate) fn actions(&self) -> impl Iterator<Item = &LessonAction> {
        let direct = match self {
            Self::Do(actions) | Self::Goal(Goal { actions, .. }) => actions.as_slice(),
            _ => &[],
        };
        let script = self.tests().iter().flat_map(|test| &test.script);
        direct.iter().chain(script).chain(self.misses().iter().flat_map(|miss| &miss.example))
    }

    /// Returns the conditions that are evaluated while it is under way: its own, and those in its actions.
    pub(crate) fn awaited(&self) -> impl Iterator<Item = &Condition> {
        self.conditions().iter().chain(self.actions().filter_map(|action| match &action.kind {
            ActionKind::Await(condition) => Some(condition),
            _ => None,
        }))
    }

    /// Returns all its conditions: the awaited ones, and those of its misses and of its test.
    pub(crate) fn all_conditions(&self) -> impl Iterator<Item = &Condition> {
        let criteria = self.tests().iter().flat_map(|test| &test.criteria);
        let misses = self.misses().iter().flat_map(|miss| &miss.when);
        self.awaited().chain(misses).chain(criteria.map(|criterion| &criterion.when))
    }
}

impl Lesson {
    /// Returns the panels that a step asks for in its `show` block.
    pub fn requested_panels(&self, step: usize) -> &[Panel] {
        self.steps.get(step).map_or(&[], |step| &step.show.panels)
    }

    /// Returns the panels a step needs: those of its `show` block, and those in which its tasks are done
    /// if it has no controls for them.
    pub fn panels(&self, step: usize) -> Vec<Panel> {
        let Some(step) = self.steps.get(step) else { return Vec::new() };
        let mut panels = step.show.panels.clone();
        for (index, item) in step.items.iter().enumerate() {
            let Part::Goal(goal) = &item.part else { continue };
            if step.controls_until(index).is_some() {
                continue;
            }
            if goal.is_looking()
                || goal.actions.iter().any(|d| matches!(d.kind, ActionKind::ChangeSettings { .. }))
            {
                panels.push(Panel::Inspector);
            }
            if goal.actions.iter().any(|action| self.is_typed(goal, action)) {
                panels.push(Panel::Console);
            }
        }
        panels.sort();
        panels.dedup();
        panels
    }

    /// Returns whether the learner must type what this action does for them.
    fn is_typed(&self, goal: &Goal, action: &LessonAction) -> bool {
        let ActionKind::Type { line, .. } = &action.kind else { return false };
        let Ok(Parsed::Run(typed)) = console::parse(line) else {
            return false;
        };
        match typed.verb {
            // No console is needed if the app has a button that publishes.
            Verb::Publish => !typed.client.is_some_and(|name| self.has_button(&name)),
            // Among other actions, `stream info` only gives the servers time.
            Verb::StreamInfo if goal.actions.len() > 1 => false,
            Verb::StreamInfo | Verb::StreamGet | Verb::ConsumerInfo | Verb::KvGet => {
                !goal.is_looking()
            }
            _ => true,
        }
    }

    fn has_button(&self, app: &str) -> bool {
        let is_app_with_button = |spec: &ClientSpec| spec.name == app && spec.publishes.is_some();
        let actions = self.steps.iter().flat_map(|step| &step.items).filter_map(|item| {
            if let Part::Do(actions) = &item.part { Some(actions) } else { None }
        });
        let adds_app = |action: &LessonAction| match &action.kind {
            ActionKind::Input(Input::AddClient(spec)) => is_app_with_button(spec),
            _ => false,
        };
        self.topology.clients.iter().any(is_app_with_button) || actions.flatten().any(adds_app)
    }
}

impl Goal {
    /// Returns whether the goal is reached by looking at something.
    fn is_looking(&self) -> bool {
        let mut queries = self.when.iter().flat_map(Condition::queries);
        queries.any(|query| matches!(query, Query::Looked(_)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::LESSON;

    fn panels(goal: &str) -> Vec<Panel> {
        let (start, _) = LESSON.split_once("```goal").unwrap_or_else(|| panic!("it has a goal"));
        let text = format!("{start}```goal\nDo it.\n{goal}\n```\n");
        Lesson::parse("a.md", &text).unwrap_or_else(|why| panic!("{why}")).panels(1)
    }

    #[test]
    fn a_step_is_about_what_it_shows_and_waits_for() {
        let show = "```show\nevent crashed\npanel diagram\n```\n\n```until\nevent stored ORDERS >= 2\n\
                    stream us-east/ORDERS messages == 2\nevent crashed == 0\n```\n\nAfter.";
        let text = LESSON.replace("After.", show);
        let lesson = Lesson::parse("a.md", &text).unwrap_or_else(|why| panic!("{why}"));
        let about = lesson.steps[0].focus_queries();
        let about: Vec<String> = about.into_iter().map(ToString::to_string).collect();
        assert_eq!(about, ["event crashed", "event stored ORDERS"]);
        assert_eq!(lesson.panels(0), [Panel::Diagram]);
        assert!(lesson.steps[1].focus_queries().is_empty());
    }

    #[test]
    fn the_events_of_a_step_are_found_in_the_trace() {
        let text = LESSON.replace("After.", "```show\nevent stored us-east/ORDERS\n```\n\nAfter.");
        let played = crate::sample::play(&text);
        let world = played.history.cursor();
        let lesson = played.play.lesson();
        let about = lesson.steps[0].focus_queries();
        let events = world.sim().trace().since(windtunnel_engine::kernel::EventId(0));
        let found = events.filter(|event| about.iter().any(|query| query.matches(world, event)));
        assert_eq!(found.count(), 9, "three messages on three servers");
    }

    #[test]
    fn a_step_has_the_panels_in_which_its_task_is_done() {
        assert_eq!(panels("when: event crashed\ndo: fault crash us-east/n1"), []);
        assert_eq!(
            panels("when: event published shop\ndo: run shop> nats pub -J orders.new c"),
            [],
            "a button does that"
        );
        assert_eq!(
            panels("when: stream us-east/* exists\ndo: run nats stream add X --defaults"),
            [Panel::Console]
        );
        assert_eq!(
            panels("when: looked message us-east/ORDERS 1\ndo: run nats stream get ORDERS 1"),
            [Panel::Inspector]
        );
    }

    #[test]
    fn the_check_finds_a_shown_stream_that_does_not_exist() {
        for (name, is_ok) in [("us-east/ORDERS", true), ("SALES", false)] {
            let text = LESSON.replace("After.", &format!("```show\nstreams {name}\n```\n\nAfter."));
            assert_eq!(crate::sample::play(&text).report.is_ok(), is_ok, "{name}");
        }
    }

    #[test]
    fn a_wrong_show_block_says_what_would_be_right() {
        let wrong = |line: &str| {
            let text = LESSON.replace("After.", &format!("```show\n{line}\n```\n\nAfter."));
            Lesson::parse("a.md", &text).err().map(|why| why.to_string()).unwrap_or_default()
        };
        assert!(wrong("panel stage").contains("available: console, inspector, diagram, wire"));
        assert!(wrong("event exploded").contains("available: stored"));
        assert!(
            wrong("event stored >= 2")
                .contains("write event NAME WORDS, panel NAME, streams NAMES or servers")
        );
        assert!(wrong("").contains("this show block is empty"));
    }
}
