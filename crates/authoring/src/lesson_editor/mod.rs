//! The page *Write a lesson*: the author's drafts, the lines of the editor, and the guide to the format.

mod drafts;
pub mod guide;
mod trial;

use std::sync::Arc;

use windtunnel_engine::world::Role;
use windtunnel_lesson::third_party::{Finding, ReviewVerdict, Severity};
use windtunnel_lesson::{Lesson, identity, playground, without_mark};
use windtunnel_text::{count, list};

pub use drafts::{Draft, DraftId, Drafts, TabDrafts};
pub use trial::{TrialState, trial_job};

/// The number of lines that get a number. No lesson has that many, but a text that is pasted may have.
const MAX_NUMBERED_LINES: usize = 3_000;

/// Returns the title in a text, even if the text has errors.
pub fn title(text: &str) -> &str {
    front_matter_value(text, "title").unwrap_or("My lesson")
}

/// Returns the value of a key in the front matter, even if the text has errors.
pub(crate) fn front_matter_value<'a>(text: &'a str, key: &str) -> Option<&'a str> {
    let value = text.lines().find_map(|line| line.strip_prefix(key)?.strip_prefix(':'));
    value.map(str::trim).filter(|value| !value.is_empty()).map(windtunnel_lesson::unquoted)
}

/// Returns whether a text is a figure: it has the format of a playground, and its `kind` does not say so.
pub fn is_figure(text: &str) -> bool {
    playground::is_playground(text) && identity::value(text, "kind") != Some(playground::KIND)
}

/// Returns a text whose `kind` says whether it is a figure. A lesson stays as it is.
fn as_figure(text: &str, is_figure: bool) -> String {
    if !playground::is_playground(text) {
        return text.to_owned();
    }
    let kind = if is_figure { playground::FIGURE_KIND } else { playground::KIND };
    identity::with_value(text, "kind", Some(kind))
}

/// Returns a text with its present identity as its `id`, so that its title may change. A figure has no
/// results, and needs none.
fn with_id(text: &str) -> String {
    if is_figure(text) || identity::value(text, "id").is_some() {
        return text.to_owned();
    }
    identity::with_value(text, "id", Some(&identity::id(text)))
}

/// Returns the name of the file for a text, made from its title.
pub fn file_name(text: &str) -> String {
    format!("{}.md", file_stem(title(text)))
}

/// Returns the name of a file with this title, without its extension.
pub fn file_stem(title: &str) -> String {
    let title = title.to_lowercase();
    let words = title.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
    match words.take(8).collect::<Vec<_>>().join("-").as_str() {
        "" => "my-lesson".to_owned(),
        stem => stem.to_owned(),
    }
}

/// Returns the complete lesson in a pasted text, or `None` if that is only a part of one. The lesson may be
/// indented, or in the block that *Publish* gives.
pub fn complete_lesson(text: &str) -> Option<String> {
    let lines: Vec<&str> = text.lines().collect();
    let start = lines.iter().position(|line| without_mark(line).trim() == "---")?;
    let before = || lines[..start].iter().map(|line| line.trim());
    if !before().all(|line| line.is_empty() || line.starts_with(['<', '`'])) {
        return None;
    }
    let fence = before().rfind(|line| line.starts_with("```"));
    let fence = fence.map(|line| line.trim_end_matches(|c| c != '`'));
    let end = lines.iter().rposition(|line| Some(line.trim()) == fence).filter(|end| *end > start);
    let (indent, _) = lines[start].split_once("---")?;
    // The empty lines before a file stay: one keeps Jekyll from removing the front matter.
    let first = if before().all(str::is_empty) { 0 } else { start };
    let own = lines[first..end.unwrap_or(lines.len())].iter();
    let lesson: String =
        own.flat_map(|line| [line.strip_prefix(indent).unwrap_or(line), "\n"]).collect();
    let has_line = |beginning| lesson.lines().any(|line| line.starts_with(beginning));
    (has_line("title:") && (has_line("##") || has_line("```controls"))).then_some(lesson)
}

/// Returns a published text whose links to other pages of the site work anywhere. A draft has no address
/// against which a relative link could be resolved. `site` ends with a slash.
pub fn with_absolute_links(text: &str, site: &str) -> String {
    text.replace("](../", &format!("]({site}"))
}

/// Returns the lines of the editor.
pub fn lines(text: &str) -> impl Iterator<Item = &str> {
    text.splitn(MAX_NUMBERED_LINES, '\n')
}

/// Returns where a line, counted from 1, begins and ends: in UTF-16 units, as a text area counts.
pub fn range_of_line(text: &str, line: u32) -> (u32, u32) {
    let mut lengths = text.split('\n').map(|line| line.encode_utf16().count() as u32);
    let start =
        lengths.by_ref().take(line.saturating_sub(1) as usize).map(|length| length + 1).sum();
    (start, start + lengths.next().unwrap_or(0))
}

/// Returns the step that the caret is in, given its place in UTF-16 units; none if the lesson cannot be
/// played.
pub fn step_at(verdict: &ReviewVerdict, text: &str, caret: u32) -> Option<usize> {
    let breaks = text.encode_utf16().take(caret as usize).filter(|unit| *unit == u16::from(b'\n'));
    let line = breaks.count() as u32 + 1;
    let steps = &verdict.lesson.as_ref().ok()?.steps;
    Some(steps.iter().rposition(|step| step.line <= line).unwrap_or(0))
}

/// Returns the findings of a review and of the trial run after it, and those about the form of a figure.
pub fn findings(
    verdict: &ReviewVerdict,
    trial: Option<&TrialState>,
    is_figure: bool,
) -> Vec<Finding> {
    let mut findings = verdict.findings.clone();
    findings.extend(trial.into_iter().flat_map(TrialState::findings).cloned());
    if is_figure {
        findings.extend(omitted_controls(verdict));
    }
    findings.sort();
    findings
}

/// Returns advice for each control that a figure leaves out although its author has not chosen so.
fn omitted_controls(verdict: &ReviewVerdict) -> Vec<Finding> {
    let controls = verdict.lesson.as_ref().ok().and_then(|lesson| lesson.playground_controls());
    let Some(controls) = controls.filter(|it| it.has_default_main) else { return Vec::new() };
    let shown = controls.in_figure();
    let mut advice = Vec::new();
    for (index, control) in controls.all.iter().enumerate() {
        if !control.actions.is_empty() && !shown.contains(&index) {
            let what = "the figure does not show this control, only the first four; to choose, write \
                        main below each control that it should show";
            advice.push(Finding {
                severity: Severity::Advice,
                line: control.line,
                what: what.to_owned(),
            });
        }
    }
    advice.dedup();
    advice
}

/// Returns the result of a review, and of the trial run after it, in a sentence or two.
pub fn summary(verdict: &ReviewVerdict, trial: Option<&TrialState>, is_figure: bool) -> String {
    if let Some(trial) = trial {
        let omitted = if is_figure { omitted_controls(verdict).len() } else { 0 };
        if omitted > 0 && *trial == TrialState::Finished(Vec::new()) {
            return format!(
                "The figure can be played, but leaves out {}.",
                count(omitted as u64, "control")
            );
        }
        return trial.summary();
    }
    let errors = match verdict.errors().count() {
        0 => {
            let lines = verdict.lesson.as_deref().map(tested_lines).unwrap_or_default();
            return match &lines[..] {
                [] => "✓ No errors. The lesson plays to its end.".to_owned(),
                [line] => format!("No errors so far. The solution in line {line} has not run yet."),
                _ => format!(
                    "No errors so far. The solutions in lines {} have not run yet.",
                    list(&lines)
                ),
            };
        }
        1 => "1 error".to_owned(),
        count => format!("{count} errors"),
    };
    match verdict.lesson {
        Ok(_) if is_figure => {
            format!("{errors}. A page with this block shows an error instead of the figure.")
        }
        Ok(_) => format!("{errors}. Learners will see a warning."),
        Err(_) => {
            format!("{errors}. The file cannot be played, so the preview is not up to date.")
        }
    }
}

/// Returns the numbers of the lines at which the tasks with tests begin.
fn tested_lines(lesson: &Lesson) -> Vec<String> {
    let tested = lesson.goals().filter(|(_, goal)| goal.is_tested());
    tested.filter_map(|(task, _)| Some(lesson.item(task)?.line.to_string())).collect()
}

/// Returns the lesson of a review that has found no errors, if it has solutions that only a
/// [`SolutionCheck`](windtunnel_lesson::solutions::SolutionCheck) runs.
pub fn with_unchecked_solutions(verdict: &ReviewVerdict) -> Option<Arc<Lesson>> {
    let lesson = verdict.lesson.as_ref().ok()?;
    if verdict.errors().next().is_some() || tested_lines(lesson).is_empty() {
        return None;
    }
    Some(Arc::clone(lesson))
}

/// Returns whether a lesson has a design task, whose tests the review does not play.
pub fn has_design_task(lesson: &Lesson) -> bool {
    lesson.goals().any(|(_, goal)| !goal.tests.is_empty())
}

/// Returns whether a lesson begins with an app that writes without being asked, or has a chart, which needs
/// time to pass.
pub fn has_steady_traffic(lesson: &Lesson) -> bool {
    let mut apps = lesson.topology.clients.iter();
    lesson.chart().is_some()
        || apps.any(|app| app.role == Role::Publisher && app.behaviour.is_some())
}

/// Returns whether a lesson has a `program` block.
pub fn has_exercise(lesson: &Lesson) -> bool {
    lesson.steps.iter().flat_map(|step| &step.items).any(|item| item.part.exercise().is_some())
}

#[cfg(test)]
mod tests {
    use windtunnel_lesson::TEMPLATE;
    use windtunnel_lesson::third_party::{Audience, Review};

    use super::*;

    #[test]
    fn a_figure_gets_no_tick_if_it_leaves_out_a_control_or_has_an_error() {
        let review = |controls: &str| {
            let front = "---\ntitle: A\nsummary: B\ntopology:\n  us-east: n1\n---\n";
            Review::new(&format!("{front}```controls\n{controls}```\n"), Audience::Author).finish()
        };
        let button = |n| format!("button: Ping {n}\ndo: nats rtt\n");
        let five: String = (1..=5).map(button).collect();
        let trial = TrialState::Finished(Vec::new());
        let has_tick = |text: &str, is_figure| {
            summary(&review(text), Some(&trial), is_figure).starts_with('✓')
        };
        assert!(
            !has_tick(&five, true)
                && has_tick(&five, false)
                && has_tick(&format!("{five}main\n"), true)
        );
        let lines: Vec<u32> =
            findings(&review(&five), Some(&trial), true).iter().map(|it| it.line).collect();
        assert_eq!(lines, [16]);

        let wrong = review("button: Crash\ndo: fault crash biler\n");
        assert!(summary(&wrong, None, true).ends_with("instead of the figure."));
        assert!(summary(&wrong, None, false).ends_with("a warning."));
    }

    #[test]
    fn a_lesson_gets_its_tick_only_when_its_solutions_have_passed() {
        let text = include_str!("../../../../content/lessons/repair-a-counter.md");
        let verdict = Review::new(text, Audience::Learner).finish();
        let line = tested_lines(&with_unchecked_solutions(&verdict).unwrap()).remove(0);
        let unchecked = summary(&verdict, None, false);
        assert!(!unchecked.contains('✓') && unchecked.contains(&line), "{unchecked}");
        let failure = Finding { severity: Severity::Error, line: 1, what: String::new() };
        for (trial, has_tick) in [
            (TrialState::RunningSolutions, false),
            (TrialState::RanSolutions(vec![failure]), false),
            (TrialState::RanSolutions(Vec::new()), true),
        ] {
            assert_eq!(summary(&verdict, Some(&trial), false).contains('✓'), has_tick);
        }
    }

    #[test]
    fn a_file_is_named_after_the_title() {
        assert_eq!(file_name(TEMPLATE), "my-first-lesson.md");
        assert_eq!(file_name("title: ../Why \"acks\"?"), "why-acks.md");
        assert_eq!(file_name("title: Zurück, 流"), "zurück-流.md");
        assert_eq!(file_name("title: ?"), "my-lesson.md");
    }

    #[test]
    fn only_a_complete_lesson_replaces_the_draft() {
        assert_eq!(complete_lesson(TEMPLATE).as_deref(), Some(TEMPLATE));
        assert_eq!(complete_lesson("## A step\n\nText."), None);
        assert_eq!(complete_lesson("---\ntitle: A\n---"), None);
        assert_eq!(complete_lesson(&format!("An example:\n{TEMPLATE}")), None);
    }

    #[test]
    fn a_lesson_is_found_in_its_published_block_and_when_it_is_indented() {
        let text = playground::FIGURE_TEMPLATE;
        let block =
            crate::own_figure::OwnFigure { text, height: 400, starts_by_itself: false }.block();
        let indented = |text: &str| text.lines().flat_map(|line| ["    ", line, "\r\n"]).collect();
        for pasted in [indented(&block), indented(text), block, format!("\u{feff}{text}")] {
            assert_eq!(complete_lesson(&pasted).as_deref(), Some(text), "{pasted}");
        }
    }

    #[test]
    fn a_copy_links_to_the_site_from_which_it_was_made() {
        let text = "[a](../lesson-a.html), [b](stream:ORDERS), [c](https://nats.io/)";
        assert_eq!(
            with_absolute_links(text, "https://example.org/x/"),
            "[a](https://example.org/x/lesson-a.html), [b](stream:ORDERS), [c](https://nats.io/)"
        );
    }

    #[test]
    fn text_offsets_are_counted_in_utf16_units() {
        assert_eq!(range_of_line("a😀\nbc\n", 1), (0, 3));
        assert_eq!(range_of_line("a😀\nbc\n", 2), (4, 6));
        let verdict = Review::new(TEMPLATE, Audience::Learner).finish();
        let second = TEMPLATE.find("## A server").unwrap() as u32;
        let steps = [0, second - 1, second].map(|caret| step_at(&verdict, TEMPLATE, caret));
        assert_eq!(steps, [Some(0), Some(0), Some(1)]);
    }
}
