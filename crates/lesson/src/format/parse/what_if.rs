//! Parses a `what-if` block: a line for each of its keys.

use windtunnel_what_if::ChangeLine;

use super::{Line, significant_lines};
use crate::format::condition::Condition;
use crate::format::error::{AtLine, Diagnostic, ParseResult, bail, find_named, unknown};
use crate::format::model::LessonStep;
use crate::format::prose::{self, StyledText};
use crate::format::shown::ShownNames;
use crate::format::what_if::PreparedWhatIf;

/// The most what-ifs in a file. A menu in slide-sized type has no room for more.
pub(super) const MAX_WHAT_IFS: usize = 6;
/// The most conditions of a what-if.
const MAX_CONDITIONS: usize = 20;
/// The most characters of a question, an answer, and a label or the moment, which must fit a slide.
const MAX_QUESTION_CHARS: usize = 90;
const MAX_ANSWER_CHARS: usize = 170;
const MAX_LABEL_CHARS: usize = 50;

const KEYS: [&str; 11] = [
    "question",
    "change",
    "step",
    "moment",
    "labels",
    "streams",
    "answer",
    "when",
    "original",
    "skipped",
    "same-time",
];

/// The lines of a block, by their keys.
struct Entries<'a> {
    /// The line of the block's fence.
    line: u32,
    all: Vec<(&'a str, Line<'a>)>,
}

impl<'a> Entries<'a> {
    fn read(line: u32, lines: &[Line<'a>]) -> ParseResult<Self> {
        let mut all = Vec::new();
        for (line, text) in significant_lines(lines) {
            let (key, value) = text.split_once(':').unwrap_or((text, ""));
            if !KEYS.contains(&key) {
                bail!(line, "{}", unknown("the key", key, KEYS));
            }
            all.push((key, (line, value.trim())));
        }
        Ok(Self { line, all })
    }

    fn each(&self, key: &str) -> Vec<Line<'a>> {
        self.all.iter().filter(|(own, _)| *own == key).map(|(_, line)| *line).collect()
    }

    fn optional(&self, key: &str) -> ParseResult<Option<Line<'a>>> {
        match self.each(key)[..] {
            [] => Ok(None),
            [(line, "")] => bail!(line, "write the {key} after the colon, on the same line"),
            [only] => Ok(Some(only)),
            [_, (line, _), ..] => bail!(line, "a what-if has only one {key} line"),
        }
    }

    fn required(&self, key: &str, example: &str) -> ParseResult<Line<'a>> {
        let what = format!("this what-if has no {key} line, such as \"{key}: {example}\"");
        self.optional(key)?.ok_or_else(|| Diagnostic::new(self.line, what))
    }

    fn conditions(&self, key: &str) -> ParseResult<Vec<Condition>> {
        let lines = self.each(key);
        if let Some((line, _)) = lines.get(MAX_CONDITIONS) {
            bail!(*line, "the limit is {MAX_CONDITIONS} conditions for each run");
        }
        lines.into_iter().map(|(line, text)| Condition::parse(text, line).at_line(line)).collect()
    }
}

/// Parses the lines of a block whose fence is on the line `fence`. `steps` are all those of its lesson.
pub(super) fn read(
    fence: u32,
    lines: &[Line<'_>],
    steps: &[LessonStep],
) -> ParseResult<PreparedWhatIf> {
    let entries = Entries::read(fence, lines)?;
    let question = entries.required("question", "What if we had five replicas?")?;
    let answer = entries.required("answer", "Three of five are still a majority.")?;
    let (line, change) = entries.required("change", "stream ORDERS replicas 5")?;
    let change = ChangeLine::parse(change).at_line(line)?;
    let (line, title) = entries.required("step", "THE HEADING OF A STEP")?;
    let titles = steps.iter().enumerate().map(|(index, step)| (step.title.as_str(), index));
    let step = find_named("the step", title, titles).at_line(line)?;
    let when = entries.conditions("when")?;
    if when.is_empty() {
        bail!(fence, "this what-if has no when line, with a condition that makes its answer true");
    }
    let skipped = match entries.optional("skipped")? {
        Some((line, text)) => text.parse().map_err(|_| "skipped needs a number").at_line(line)?,
        None => 0,
    };
    let is_at_same_time = match entries.optional("same-time")? {
        Some((_, "yes")) => true,
        Some((_, "no")) | None => false,
        Some((line, _)) => bail!(line, "same-time is yes or no"),
    };
    Ok(PreparedWhatIf {
        line: fence,
        question: styled(question, MAX_QUESTION_CHARS)?,
        change,
        step,
        is_at_same_time,
        moment: entries.optional("moment")?.map_or(Ok(format!("after “{title}”")), label)?,
        labels: entries.optional("labels")?.map(labels).transpose()?,
        streams: entries
            .optional("streams")?
            .map(|(line, names)| ShownNames::parse(names, line))
            .transpose()?,
        answer: styled(answer, MAX_ANSWER_CHARS)?,
        when,
        original: entries.conditions("original")?,
        skipped,
    })
}

fn styled((line, text): Line<'_>, max_chars: usize) -> ParseResult<Vec<StyledText>> {
    let words = prose::parse_inline(text, line)?;
    let chars = prose::plain(&words).chars().count();
    if chars > max_chars {
        bail!(line, "this has {chars} characters, and a slide has room for {max_chars}");
    }
    Ok(words)
}

fn labels((line, text): Line<'_>) -> ParseResult<[String; 2]> {
    let Some((original, changed)) = text.split_once(" / ") else {
        bail!(line, "write both labels, as in \"labels: Three replicas / Five replicas\"");
    };
    Ok([label((line, original))?, label((line, changed))?])
}

fn label((line, text): Line<'_>) -> ParseResult<String> {
    Ok(prose::plain(&styled((line, text.trim()), MAX_LABEL_CHARS)?))
}

#[cfg(test)]
mod tests {
    use crate::format::model::Lesson;

    #[test]
    fn an_error_names_its_line_and_what_would_be_right() {
        let talk = "---\ntitle: T\nsummary: S\ntopology:\n  a: n1\n---\n## One\nText.\n```what-if\n\
            question: Why?\nchange: stream S replicas 1\nstep: One\nanswer: So.\nwhen: elapsed\n```";
        assert_eq!(Lesson::parse("a.md", talk).unwrap().what_ifs[0].moment, "after “One”");
        let long = "answer: ".to_owned() + &"é".repeat(171);
        for (old, new, line, what) in [
            ("question: Why?", "", 9, "no question line"),
            ("question:", "qestion:", 10, "did you mean question"),
            ("replicas 1", "copies 1", 11, "write one of: replicas"),
            ("step: One", "step: Two", 12, "available: One"),
            ("answer: So.", &long, 13, "room for 170"),
            ("answer: So.", "answer: So.\nanswer: No.", 14, "only one answer"),
            ("when: elapsed", "original: elapsed", 9, "no when line"),
            ("when: elapsed", "when: elapsed\nlabels: Both", 15, "both labels"),
        ] {
            let error = &Lesson::parse("a.md", &talk.replace(old, new)).unwrap_err().errors[0];
            assert!(error.line == line && error.what.contains(what), "{new}: {error:?}");
        }
    }
}
