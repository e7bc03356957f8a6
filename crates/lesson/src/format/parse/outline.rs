//! The outline of a lesson: its world, actions, conditions and the order of its parts, without any of its
//! wording. Saved work holds the digest of this.

use windtunnel_engine::kernel::Digest;

use crate::format::condition::Condition;
use crate::format::model::{Lesson, LessonAction, Part};

/// Returns the digest of the outline of a lesson that was parsed from `text`, given the JSON of its topology.
pub(super) fn digest(lesson: &Lesson, text: &str, topology: &str) -> u64 {
    let mut outline = Outline { digest: Digest::new(0), lines: text.lines().collect() };
    outline.add(topology);
    outline.add_actions(&lesson.setup);
    for step in &lesson.steps {
        outline.add("step");
        for item in &step.items {
            outline.add_part(&item.part);
        }
    }
    outline.digest.value()
}

struct Outline<'a> {
    digest: Digest,
    /// The lines of the lesson's file.
    lines: Vec<&'a str>,
}

impl Outline<'_> {
    fn add(&mut self, text: &str) {
        self.digest.bytes(text.trim().as_bytes());
        self.digest.bytes(b"\n");
    }

    fn add_part(&mut self, part: &Part) {
        match part {
            Part::Prose(_)
            | Part::Code(_)
            | Part::Status(_)
            | Part::Captions(_)
            | Part::Chart(_) => {}
            Part::Do(actions) => {
                self.add("do");
                self.add_actions(actions);
            }
            Part::Until(until) => {
                self.add("until");
                self.add_conditions(&until.conditions);
            }
            Part::Goal(goal) => {
                self.add("goal");
                self.add_conditions(&goal.when);
            }
            Part::Check(_) => self.add("check"),
            Part::Ask(ask) => self.add(&format!("ask {}", ask.choices.len())),
            Part::Controls(_) => self.add("controls"),
        }
        for test in part.tests() {
            self.add("test");
            self.add_actions(&test.script);
            self.add_conditions(test.criteria.iter().map(|criterion| &criterion.when));
        }
    }

    fn add_actions(&mut self, actions: &[LessonAction]) {
        for action in actions {
            let index = action.line.saturating_sub(1) as usize;
            self.add(self.lines.get(index).copied().unwrap_or_default());
        }
    }

    fn add_conditions<'c>(&mut self, conditions: impl IntoIterator<Item = &'c Condition>) {
        for condition in conditions {
            self.add(&condition.text);
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::format::TEMPLATE;
    use crate::format::model::Lesson;

    fn outline_with(old: &str, new: &str) -> u64 {
        assert!(TEMPLATE.contains(old), "{old}");
        Lesson::parse("a.md", &TEMPLATE.replace(old, new)).unwrap().outline
    }

    #[test]
    fn the_outline_changes_with_what_happens_but_not_with_the_wording() {
        let outline = Lesson::parse("a.md", TEMPLATE).unwrap().outline;
        assert_eq!(outline_with("## A server dies", "## Boom\n\nA new paragraph."), outline);
        assert_eq!(outline_with("title: ", "title: New "), outline);
        assert_ne!(outline_with("ORDERS", "SALES"), outline);
        assert_ne!(outline_with("## A server dies", ""), outline);
    }
}
