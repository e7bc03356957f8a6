//! The text of a lesson that is made of a run's actions: its setup, a step that shows the beginning, and a
//! step for each later action.

use windtunnel_console::{LineBuilder, quote};
use windtunnel_engine::client::Call;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::time::go_duration;
use windtunnel_engine::world::Input;
use windtunnel_lesson::is_allowed_in_setup;
use windtunnel_lesson::model::DEFAULT_TIMEOUT;
use windtunnel_lesson::third_party::MAX_LESSON_STEPS;
use windtunnel_view::base::format::count;
use windtunnel_view::model::CaptionSpan;
use windtunnel_view::query::calls::is_lookup;

use super::actions::{Action, Leader};
use super::front_matter::{FrontMatter, section};

/// The time for the longest election timeout, and for all servers to hear of the winner. A publish at the
/// very moment of an election would get no answer.
const ELECTION_TIME: Span = Span::secs(10);

/// The keys that the author is to change.
const PLACEHOLDER_KEYS: &str = "title: My run\nsummary: A run of NATS JetStream, step by step.\n\
    takeaway: You have seen what each action does.\n";

/// The way in which a lesson gets the leaders of the run. The lesson's own elections may take a different
/// time and have a different winner.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Elections {
    /// A step waits until the run's leaders are elected.
    Awaited,
    /// A step fixes the winner with `fault win`, and then waits for the election.
    Settled,
    /// Any server may win.
    Free,
}

#[derive(Clone)]
pub(super) struct Draft<'a> {
    front: FrontMatter,
    /// The actions after those of the setup.
    rest: &'a [Action],
    /// The number of actions in `rest` that belong to the set-up but need a step: faults, and what follows
    /// them.
    opening_actions: usize,
    longest_wait: Option<Span>,
    elections: Elections,
    /// An `ask` block for the last step.
    question: Option<String>,
}

impl<'a> Draft<'a> {
    /// Creates a lesson in which the actions before `first` are the set-up.
    pub(super) fn new(mut front: FrontMatter, actions: &'a [Action], first: usize) -> Self {
        let fits_in_setup = |it: &&Action| {
            it.line.is_none()
                || (is_allowed_in_setup(&it.input) && !runs_until_cancelled(&it.input))
        };
        let (setup, rest) =
            actions.split_at(actions[..first].iter().take_while(fits_in_setup).count());
        front.setup.extend(
            setup.iter().filter(|it| !is_lookup(&it.input)).filter_map(|it| it.line.clone()),
        );
        let without_command = actions.iter().filter(|it| it.line.is_none());
        front.left_out.extend(
            without_command.map(|it| format!("A lesson has no command for this: {}.", it.title)),
        );
        front.left_out.dedup();
        let opening_actions = first - setup.len();
        let (rest, beyond) = rest.split_at(rest.len().min(opening_actions + MAX_LESSON_STEPS - 1));
        if !beyond.is_empty() {
            let lost = count(beyond.len() as u64, "action");
            front.left_out.push(format!(
                "A lesson has at most {MAX_LESSON_STEPS} steps, so it ends {lost} early."
            ));
        }
        Self {
            front,
            rest,
            opening_actions,
            longest_wait: None,
            elections: Elections::Free,
            question: None,
        }
    }

    /// Returns the leaders that the streams had after the setup.
    pub(super) fn leaders(&self) -> &'a [Leader] {
        self.rest.first().map_or(&[], |it| &it.leaders)
    }

    /// Appends commands to the setup. Returns whether there are any.
    pub(super) fn add_to_setup(&mut self, lines: Vec<String>) -> bool {
        let is_changed = !lines.is_empty();
        self.front.setup.extend(lines);
        is_changed
    }

    /// Removes a command that has an error from the setup. Returns whether it was there.
    pub(super) fn drop_from_setup(&mut self, line: &str, why: &str) -> bool {
        let Some(index) =
            self.front.setup.iter().rposition(|it| without_default_prompt(it) == line)
        else {
            return false;
        };
        self.front.setup.remove(index);
        self.front
            .left_out
            .push(format!("The setup leaves out “{line}”: {}.", why.trim_end_matches('.')));
        true
    }

    /// Returns variants of the draft in which the run's leaders are elected, the more readable one first.
    pub(super) fn with_elections(&self) -> Vec<Self> {
        if !self.has_elections() {
            return Vec::new();
        }
        let variants = [Elections::Awaited, Elections::Settled].into_iter();
        variants.map(|elections| Self { elections, ..self.clone() }).collect()
    }

    fn has_elections(&self) -> bool {
        self.rest.iter().any(|it| !it.elected.is_empty())
    }

    /// Limits all waits. Returns whether one was longer.
    pub(super) fn shorten_waits(&mut self, longest: Span) -> bool {
        let is_changed = self.lead_time() > longest || self.rest.iter().any(|it| it.wait > longest);
        if is_changed {
            self.longest_wait = Some(longest);
        }
        is_changed
    }

    /// Adds a question on the number of messages that a stream has at the end. An author finds it easier to
    /// change a question that works than to write the first one.
    pub(super) fn ask_for(&mut self, stream: &str, messages: u64) {
        let choices = (messages.saturating_sub(1)..=messages + 1)
            .map(|n| format!("- [{}] {n}\n", if n == messages { 'x' } else { ' ' }));
        let choices: String = choices.collect();
        let Some(last) = self.rest.last() else { return };
        let question = format!(
            "Next, {}. How many messages will {} hold?",
            escaped(&last.title),
            code_span(stream)
        );
        self.question = Some(format!(
            "```ask\n{question}\n{choices}answer: stream {} messages\n```",
            quote(stream)
        ));
    }

    /// Returns a sentence for each part of the run that the draft leaves out.
    pub(super) fn left_out(&self) -> Vec<String> {
        let waits = self.longest_wait.map(|wait| {
            format!("The run is too long for a lesson, so no step waits more than {wait}.")
        });
        let elections = (self.elections == Elections::Free && self.has_elections()).then(|| {
            "Its elections end differently. Check the server names in its text.".to_owned()
        });
        self.front.left_out.iter().cloned().chain(waits).chain(elections).collect()
    }

    /// Returns the lesson's Markdown, with remarks for the author as comments.
    pub(super) fn markdown(&self, remarks: &[String]) -> String {
        let setup = section(
            "setup",
            self.front.setup.iter().map(|it| without_default_prompt(it).to_owned()),
        );
        let remarks: String =
            remarks.iter().map(|it| format!("# {}\n", it.replace(['\n', '\r'], " "))).collect();
        let mut blocks = vec![
            format!("---\n{PLACEHOLDER_KEYS}{}{setup}{remarks}---", self.front.keys),
            "## The beginning".to_owned(),
        ];
        let (opening_actions, steps) = self.rest.split_at(self.opening_actions);
        // A condition counts the time from the beginning of its step.
        let mut elapsed = self.rounded(self.lead_time());
        blocks.extend(self.until_block(elapsed, &[]));
        for action in opening_actions {
            let began = elapsed;
            elapsed = elapsed + self.rounded(action.wait);
            if !action.elected.is_empty() {
                // The next wait begins when this one has ended.
                elapsed = elapsed.max(began + ELECTION_TIME);
            }
            blocks.extend(self.run_block(action));
            blocks.extend(self.until_block(elapsed, &action.elected));
        }
        blocks.push("This is where the story begins.".to_owned());
        for (n, action) in steps.iter().enumerate() {
            let wait = self.until_block(self.rounded(action.wait), &action.elected);
            match self.run_block(action) {
                Some(command) => {
                    blocks.push(format!("## {}", action.title));
                    let is_last_step = n + 1 == steps.len();
                    if is_last_step {
                        blocks.extend(self.question.clone());
                    }
                    blocks.push(command);
                    blocks.extend(wait.into_iter().chain([text(action)]));
                }
                None => blocks.extend(
                    wait.map(|wait| format!("## Time passes\n\n{wait}\n\nSome time has passed.")),
                ),
            }
        }
        blocks.join("\n\n") + "\n"
    }

    /// Returns the `run` block with an action's command; none if it has no command.
    fn run_block(&self, action: &Action) -> Option<String> {
        let winners: &[Leader] =
            if self.elections == Elections::Settled { &action.elected } else { &[] };
        let wins: String = winners
            .iter()
            .map(|it| LineBuilder::new("fault win").arg(&it.server).arg(&it.stream).build() + "\n")
            .collect();
        Some(format!("```run\n{wins}{}\n```", without_default_prompt(action.line.as_ref()?)))
    }

    /// Returns the `until` block that waits for this time and these leaders; none if there is nothing to wait
    /// for.
    fn until_block(&self, elapsed: Span, elected: &[Leader]) -> Option<String> {
        let elapsed = if elected.is_empty() { elapsed } else { elapsed.max(ELECTION_TIME) };
        let mut lines = format!("elapsed >= {}\n", go_duration(elapsed.as_nanos()));
        let awaited: &[Leader] = if self.elections == Elections::Free { &[] } else { elected };
        for Leader { stream, server, .. } in awaited {
            let (cluster, _) = server.split_once('/')?;
            lines += &format!("stream {cluster}/{} leader == {server}\n", quote(stream));
        }
        if elapsed > DEFAULT_TIMEOUT {
            lines += &format!("within: {}\n", go_duration(elapsed.as_nanos()));
        }
        (elapsed > Span::ZERO).then(|| format!("```until\n{lines}```"))
    }

    /// Returns the time for which applications run before the first action. In a setup, they do not.
    fn lead_time(&self) -> Span {
        self.rest.first().map_or(Span::ZERO, |it| it.busy_for)
    }

    /// Rounds a wait up to a number that reads well, so that its step still has all that happened in it.
    fn rounded(&self, wait: Span) -> Span {
        let wait = self.longest_wait.map_or(wait, |longest| wait.min(longest));
        let unit = if wait < Span::secs(1) { Span::millis(100) } else { Span::secs(1) };
        Span(wait.0.div_ceil(unit.0) * unit.0)
    }
}

/// Returns whether an input begins a call that does not end by itself.
fn runs_until_cancelled(input: &Input) -> bool {
    match input {
        Input::Call { call: Call::Kv(op), .. } => op.runs_until_cancelled(),
        Input::Call { call, .. } => matches!(
            call,
            Call::Subscribe { .. }
                | Call::Reply { .. }
                | Call::Consume { .. }
                | Call::Ordered { .. }
        ),
        _ => false,
    }
}

/// Returns a command without the prompt of the usual console.
fn without_default_prompt(line: &str) -> &str {
    line.strip_prefix("cli> ").unwrap_or(line)
}

/// Returns the paragraph of a step: its captions, or else its title.
fn text(action: &Action) -> String {
    let span = |span: &CaptionSpan| match span {
        CaptionSpan::Text(words) => escaped(words),
        name => code_span(name.text()),
    };
    let sentences: Vec<String> =
        action.captions.iter().map(|it| it.spans.iter().map(span).collect()).collect();
    if sentences.is_empty() { format!("{}.", escaped(&action.title)) } else { sentences.join(" ") }
}

/// Returns a name as a code span, or as plain words if it could end the span.
fn code_span(name: &str) -> String {
    if name.is_empty() || name.contains(['`', '\n', '\r']) {
        return escaped(name);
    }
    format!("`{name}`")
}

/// Returns words as Markdown that shows them as they are.
fn escaped(words: &str) -> String {
    words
        .chars()
        .map(|letter| match letter {
            '\\' | '`' | '*' | '[' | '<' => format!("\\{letter}"),
            '\n' | '\r' => " ".to_owned(),
            _ => letter.to_string(),
        })
        .collect()
}
