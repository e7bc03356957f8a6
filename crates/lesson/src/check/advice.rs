//! Warnings for authors: common mistakes in lessons that can be played, but not by everybody.

use unicode_width::UnicodeWidthStr;

use windtunnel_samples::Language;

use crate::check::guessing;
use crate::format::condition::{
    Condition, ConditionTest, ConditionValue, Operator, Query, Selector, Term,
};
use crate::format::error::Diagnostic;
use crate::format::mentions::{self, shown_prose};
use crate::format::model::{Goal, Lesson, LessonAction, Part};

use crate::format::prose::{self, LinkTarget, StyledText};
use crate::play::playthrough::Playthrough;

/// The number of characters of code that fit on a line beside a lesson.
pub const WIDTH: usize = 60;

/// Returns the warnings about a lesson's text.
pub fn for_text(lesson: &Lesson) -> Vec<Diagnostic> {
    let mut warnings = guessing::advice(lesson);
    if lesson.takeaway.is_empty() && !lesson.is_playground {
        let why = "write takeaway: in the front matter, with what the reader has learnt in one or two lines";
        warnings.push(Diagnostic::new(1, why));
    }
    let mut seen = SeenText::new(&[
        mentions::in_data(&lesson.topology).join("\n"),
        actions_as_text(&lesson.setup),
    ]);
    let mut had_task = false;
    for step in &lesson.steps {
        let mut had_task_in_step = false;
        seen.read(&step.title);
        for item in &step.items {
            let at_item = |what: String| Diagnostic::new(item.line, what);
            for words in shown_prose(&item.part) {
                warnings.extend(long_words(words).map(too_wide_warning).map(at_item));
            }
            warnings.extend(relative_link(&item.part).map(at_item));
            seen.read_part(&item.part);
            if let Part::Goal(goal) = &item.part {
                warnings.extend(goal.when.iter().filter_map(fixed_count_in_goal));
                warnings.extend(unmentioned_names(goal, &seen));
                had_task = true;
                had_task_in_step = true;
            } else if had_task {
                for condition in item.part.conditions() {
                    warnings.extend(fixed_count_after_task(condition, had_task_in_step));
                }
            }
        }
    }
    warnings
}

/// Returns the warnings about tasks that explain no miss.
pub fn for_misses(lesson: &Lesson) -> Vec<Diagnostic> {
    let tasks = lesson.items().map(|(_, item)| item).filter(|item| item.part.tests().is_empty());
    let without_misses =
        tasks.filter(|item| matches!(&item.part, Part::Goal(goal) if goal.misses.is_empty()));
    let what =
        "this task does not explain any mistakes; add miss: with the reason for the likeliest one";
    without_misses.map(|item| Diagnostic::new(item.line, what)).collect()
}

/// Returns the warnings about the code that a lesson showed while it was played.
pub fn for_samples(play: &Playthrough) -> Vec<Diagnostic> {
    let mut warnings = Vec::new();
    for (line, codes) in play.samples() {
        let texts = codes.iter().flat_map(|code| Language::ALL.map(|language| code.text(language)));
        let texts: Vec<String> = texts.collect();
        // One warning about the widest line is enough.
        let lines = texts.iter().flat_map(|text| text.lines());
        let widest = lines.filter(|text| is_wide(text)).max_by_key(|text| text.width());
        warnings.extend(widest.map(|text| Diagnostic::new(line, too_wide_warning(text))));
    }
    warnings
}

/// Warns about a link that works only where the lesson has an address.
fn relative_link(part: &Part) -> Option<String> {
    shown_prose(part).into_iter().flatten().find_map(|words| match &words.target {
        Some(LinkTarget::Relative(path)) => Some(format!(
            "{path} is relative to the lesson's file. In this preview, in a link and in a package, there \
             is no file; for those, write https://…"
        )),
_ => None,
})
}

fn is_wide(text: &str) -> bool {
    text.width() > WIDTH
}

fn too_wide_warning(text: &str) -> String {
    let width = text.width();
    format!("{width} characters do not fit in a panel of {WIDTH}; use shorter names: {text}")
}

/// Returns whether a test compares a number that grows with every action to a fixed number, unless `is_fine`
/// accepts that operator and number.
fn compares_count_to_literal(
    test: &ConditionTest,
    is_fine: impl Fn(Operator, u64) -> bool,
) -> bool {
    let counts = match &test.left {
        Query::Of(_, property) => property.attribute.counts,
        Query::Event { .. } => true,
        Query::Elapsed | Query::Looked(_) | Query::Result(_) => false,
    };
    match &test.right {
        Some((operator, Term::Literal(ConditionValue::Number(number)))) => {
            counts && !is_fine(*operator, *number)
        }
        _ => false,
    }
}

/// Warns about a goal that compares with a fixed number: a learner who did more before, or does two things at
/// once, misses it.
fn fixed_count_in_goal(condition: &Condition) -> Option<Diagnostic> {
    let is_fine = |operator, number| number == 0 || (operator, number) == (Operator::AtLeast, 1);
    let is_event = |test: &ConditionTest| matches!(test.left, Query::Event { .. });
    let is_more = |operator| matches!(operator, Operator::More | Operator::AtLeast);
    let test = condition.tests.iter().find(|test| {
        compares_count_to_literal(test, |operator, number| {
            is_fine(operator, number) || (is_event(test) && is_more(operator))
        })
    })?;
    let remedy = if is_event(test) { "write >= for ==" } else { "write >= before + 1" };
    let what = "this goal counts from the beginning of the lesson, so it fails for a learner who does more";
    Some(Diagnostic::new(condition.line, format!("{what}; {remedy}: {}", condition.text)))
}

/// Warns about a condition after a task that holds only if the learner did no more than the task says.
fn fixed_count_after_task(condition: &Condition, had_task_in_step: bool) -> Option<Diagnostic> {
    let is_fine =
        |operator, number| number == 0 || matches!(operator, Operator::More | Operator::AtLeast);
    condition.tests.iter().find(|test| {
        // Events count from the start of the step, so a task in an earlier step does not affect them.
        let is_counted_afresh = matches!(test.left, Query::Event { .. }) && !had_task_in_step;
        !is_counted_afresh && compares_count_to_literal(test, is_fine)
    })?;
    let what = "this fails if the learner did more than the task says";
    Some(Diagnostic::new(
        condition.line,
        format!("{what}; write >= or before + 1: {}", condition.text),
    ))
}

/// Warns about names and values that a goal requires but only its hint mentions.
fn unmentioned_names(goal: &Goal, seen: &SeenText) -> Vec<Diagnostic> {
    let solution = SeenText::new(&[
        prose::plain(goal.hint.as_deref().unwrap_or_default()),
        actions_as_text(&goal.actions),
    ]);
    let mut warnings = Vec::new();
    for condition in &goal.when {
        let mut names: Vec<&str> = Vec::new();
        for test in &condition.tests {
            match &test.left {
                Query::Of(thing, _) | Query::Looked(thing) => {
                    names.extend(identifying_names(thing))
                }
                Query::Event { words, .. } => names.extend(words.iter().map(String::as_str)),
                Query::Elapsed | Query::Result(_) => {}
            }
            if let Some((_, Term::Literal(ConditionValue::Text(text)))) = &test.right {
                names.push(text);
            }
        }
        for name in names.into_iter().filter(|name| solution.has(name) && !seen.has(name)) {
            let what = format!("the task does not tell the learner about {name}");
            let remedy =
                "say it there, or accept every right answer: * for a name, != before for a value";
            let advice = Diagnostic::new(condition.line, format!("{what}; {remedy}"));
            if !warnings.contains(&advice) {
                warnings.push(advice);
            }
        }
    }
    warnings
}

/// Returns the names that identify a thing, without its cluster and wildcards.
fn identifying_names(thing: &Selector) -> Vec<&str> {
    let names: Vec<&str> = match thing {
        Selector::Stream(_, name) | Selector::Server(_, name) | Selector::Store(_, name) => {
            vec![name]
        }
        Selector::Message(_, stream, _) => vec![stream],
        Selector::Consumer(_, stream, name) => vec![stream, name],
        Selector::App(name) => vec![name],
        Selector::Link(a, b) => vec![a, b],
        Selector::Key(_, bucket, name) | Selector::Object(_, bucket, name) => vec![bucket, name],
    };
    let literal_names = names.into_iter().filter(|name| !name.contains(['*', '>']));
    // The text names buckets and stores without the prefix of their streams.
    literal_names.map(|name| name.trim_start_matches("KV_").trim_start_matches("OBJ_")).collect()
}

/// Everything that the reader has seen so far.
#[derive(Debug)]
struct SeenText {
    text: String,
}

impl SeenText {
    fn new(texts: &[String]) -> Self {
        Self { text: texts.join("\n").to_lowercase() }
    }

    fn read(&mut self, text: &str) {
        self.text.push('\n');
        self.text.push_str(&text.to_lowercase());
    }

    fn read_part(&mut self, part: &Part) {
        for words in shown_prose(part) {
            self.read(&prose::plain(words));
        }
        if let Part::Do(actions) = part {
            self.read(&actions_as_text(actions));
        }
    }

    /// Returns whether the text contains this name as a separate word.
    fn has(&self, name: &str) -> bool {
        let name = name.to_lowercase();
        let is_boundary =
            |letter: Option<char>| letter.is_none_or(|letter| !letter.is_alphanumeric());
        self.text.match_indices(&name).any(|(at, _)| {
            is_boundary(self.text[..at].chars().next_back())
                && is_boundary(self.text[at + name.len()..].chars().next())
        })
    }
}

/// Returns the texts of actions as lines, in which names can be searched for.
fn actions_as_text(actions: &[LessonAction]) -> String {
    actions.iter().flat_map(mentions::in_action).collect::<Vec<_>>().join("\n")
}

/// Returns the words that do not fit on a line and cannot be broken.
fn long_words(words: &[StyledText]) -> impl Iterator<Item = &str> {
    words.iter().flat_map(|words| words.text.split_whitespace()).filter(|word| is_wide(word))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::LESSON;

    /// Returns the warnings about a lesson with this task and the text after it.
    fn warnings_for(task: &str) -> Vec<String> {
        let (start, _) = LESSON.split_once("```goal").unwrap_or_else(|| panic!("it has a goal"));
        let start = start.replace("summary:", "takeaway: Things are.\nsummary:");
        let lesson = Lesson::parse("a.md", &format!("{start}```goal\n{task}\n"));
        let lesson = lesson.unwrap_or_else(|why| panic!("{task}: {why}"));
        for_text(&lesson).into_iter().map(|advice| advice.what).collect()
    }

    #[track_caller]
    fn assert_warns(task: &str, of: &str) {
        let said = warnings_for(task);
        assert!(said.len() == 1 && said[0].contains(of), "{task}: {said:#?}");
    }

    #[track_caller]
    fn assert_no_warning(task: &str) {
        assert_eq!(warnings_for(task), [""; 0], "{task}");
    }

    #[test]
    fn a_goal_that_counts_from_the_beginning_is_warned_of() {
        let one =
            |when: &str| format!("One more.\nwhen: {when}\ndo: run nats pub orders.new c\n```");
        assert_warns(&one("stream us-east/ORDERS messages == 3"), "write >= before + 1");
        assert_warns(&one("stream us-east/ORDERS last >= 3"), "write >= before + 1");
        assert_warns(&one("event stored ORDERS == 3"), "write >= for ==");
        assert_no_warning(&one("stream us-east/ORDERS messages > before"));
        assert_no_warning(&one("stream us-east/ORDERS messages == 0"));
        assert_no_warning(&one("stream us-east/ORDERS replicas == 3"));
        assert_no_warning(&one("event stored ORDERS >= 3"));
    }

    #[test]
    fn a_check_after_a_task_allows_for_what_else_was_done() {
        let then = |check: &str| {
            let task = "One more.\nwhen: event stored\ndo: run nats pub orders.new c\n```";
            format!("{task}\n\n```check\n{check}\n```")
        };
        assert_warns(&then("stream us-east/ORDERS messages == 3"), "did more than the task says");
        assert_warns(&then("event stored ORDERS == 3"), "did more than the task says");
        assert_no_warning(&then("stream us-east/ORDERS messages >= 3"));
        assert_no_warning(&then("stream us-east/ORDERS messages == before + 1"));
        assert_no_warning(&then("stream us-east/ORDERS complete == 3"));
    }

    #[test]
    fn a_name_that_only_the_hint_mentions_is_warned_of() {
        let add = |task: &str, when: &str| {
            let line = "nats consumer add ORDERS anna --pull --defaults";
            format!("{task}\nwhen: {when}\nhint: `{line}`\ndo: run {line}\n```")
        };
        let anna = "consumer us-east/ORDERS/anna exists";
        assert_warns(&add("Make a consumer.", anna), "learner about anna");
        assert_no_warning(&add("Make a consumer called `anna`.", anna));
        assert_no_warning(&add("Make a consumer.", "consumer us-east/ORDERS/* exists"));
        let put = |task: &str, when: &str| {
            let line = "nats kv put config motd hello";
            format!("{task}\nwhen: {when}\nhint: `{line}`\ndo: run {line}\n```")
        };
        let hello = "key us-east/config motd value == hello";
        assert_warns(&put("Put another `motd` into `config`.", hello), "learner about hello");
        assert_no_warning(&put("Put hello into `motd` of `config`.", hello));
        assert_no_warning(&put(
            "Put another `motd` into `config`.",
            "key us-east/config motd value != before",
        ));
    }

    #[test]
    fn text_wider_than_the_panel_is_warned_of() {
        let word = "x".repeat(WIDTH + 1);
        let task = |word: &str| {
            format!("Say {word}.\nwhen: event stored\ndo: run nats pub orders.new c\n```")
        };
        assert_warns(&task(&word), "shorter");
        assert_no_warning(&task(&word[..WIDTH - 1]));
        let subject = format!("orders.{word}");
        let text = LESSON.replace("nats pub -J orders.new b", &format!("nats pub -J {subject} b"));
        let text = text.replace("publish orders.new", "publish orders.*");
        let said = for_samples(&crate::sample::play(&text).play);
        assert!(said.len() == 1 && said[0].what.contains(&subject), "{said:?}");
    }

    #[test]
    fn a_lesson_without_a_takeaway_is_warned_of() {
        let said = for_text(&crate::sample::small_lesson());
        assert!(said.iter().any(|advice| advice.what.contains("takeaway")), "{said:?}");
    }
}
