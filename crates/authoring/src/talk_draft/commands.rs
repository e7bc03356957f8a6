//! Finds the commands that cause the inputs of a run.
//!
//! A command may cause several inputs, and a typed line may depend on a context, a file or an answer that a
//! talk lacks. So each candidate is tried in a new console, and counts only if it causes the recorded inputs.

use std::collections::{BTreeSet, VecDeque};
use std::mem::discriminant;

use windtunnel_captions::describe_input;
use windtunnel_console::{ConsoleEntry, LineBuilder, Session, command_for, quote};
use windtunnel_engine::client::object::Content;
use windtunnel_engine::client::{Answer, Call};
use windtunnel_engine::kernel::{Time, Work};
use windtunnel_engine::nats::time::go_duration;
use windtunnel_engine::world::{Input, Role, World};
use windtunnel_export::app_definition;
use windtunnel_query::apps::calls::only_reads;
use windtunnel_text::escaped;

use super::recording::{GivenInput, Recording};

/// The client at which a talk types its lines.
const CONSOLE: &str = "cli";
/// The most calls with which a command looks something up before it makes its change.
const MAX_LOOKUPS: usize = 4;
/// The longest command, in bytes. A file's limit for a line leaves room for an indent and ` &`.
const MAX_LINE_BYTES: usize = 1_990;
/// The largest file whose text stands in a command, in bytes.
const MAX_INLINE_BYTES: usize = 1_000;
const MAX_TITLE_CHARS: usize = 80;
/// The work that one run of a command's handler counts as.
const HANDLER_WORK: Work = Work { events: 50, bytes: 0 };

/// A line of the run's console.
pub(super) struct TypedLine {
    position: u64,
    client: String,
    /// The line without its client.
    text: String,
}

/// Something that the user has done.
pub(super) struct Action {
    /// The index of its first input in the recording.
    pub(super) input: usize,
    pub(super) at: Time,
    /// The action in words, on one line.
    pub(super) title: String,
    /// `None` if no command can do it.
    pub(super) command: Option<Command>,
}

/// A line of a block in a talk.
pub(super) struct Command {
    /// The name of the block.
    pub(super) block: &'static str,
    pub(super) line: String,
    /// True if it still runs when the next action comes.
    pub(super) is_background: bool,
}

/// A line that causes inputs of the recording.
struct Match {
    line: String,
    /// The indices of those inputs, in order.
    inputs: Vec<usize>,
    /// False if an input is only similar to the recorded one.
    is_exact: bool,
    /// The console in which the line has run.
    console: Session,
}

/// Returns the lines of a console, except those that have asked a question: in a talk, they would fail.
pub(super) fn typed_lines<'a>(entries: impl Iterator<Item = &'a ConsoleEntry>) -> Vec<TypedLine> {
    let mut entries = entries.peekable();
    let mut lines = Vec::new();
    while let Some(entry) = entries.next() {
        if !entry.is_answer && entries.peek().is_none_or(|next| !next.is_answer) {
            let (client, text) = entry.prompt();
            let text = text.trim_end_matches(" &").to_owned();
            lines.push(TypedLine { position: entry.position, client: client.to_owned(), text });
        }
    }
    lines
}

/// Returns the actions of a recording, in order.
pub(super) async fn actions(recording: &Recording, typed: &[TypedLine]) -> Vec<Action> {
    let mut actions = Vec::new();
    let mut explained = BTreeSet::new();
    for (index, given) in recording.inputs.iter().enumerate() {
        if explained.contains(&index) {
            continue;
        }
        let mut action = Action {
            input: index,
            at: given.world.now(),
            title: title(&given.input),
            command: command_outside_console(given),
        };
        if let Some(found) = best_match(recording, index, typed).await
            && (found.is_exact || action.command.is_none())
        {
            // A command may add a console first, and look things up before and after its change.
            let caused = found.inputs.iter().map(|index| &recording.inputs[*index].input);
            if let Some(main) =
                caused.max_by_key(|it| (matches!(it, Input::Call { .. }), !only_reads(it)))
            {
                action.title = title(main);
            }
            explained.extend(found.inputs);
            let next = (index + 1..recording.inputs.len()).find(|it| !explained.contains(it));
            let world_then = next.map_or(&recording.end, |next| &recording.inputs[next].world);
            action.command = Some(Command::new(found.line, found.console.is_running(world_then)));
        }
        actions.push(action);
    }
    actions
}

impl Command {
    /// Creates the command for a line of the console. In a `fault` block, the checker notices a fault that is
    /// impossible, but that block knows neither quotes nor comments.
    fn new(line: String, is_background: bool) -> Self {
        let is_plain = |words: &&str| words.split(' ').all(|word| quote(word) == word);
        match line.strip_prefix("fault ").filter(is_plain) {
            Some(words) => Self { block: "fault", line: words.to_owned(), is_background: false },
            None => Self { block: "run", line, is_background },
        }
    }
}

fn title(input: &Input) -> String {
    let text = match input {
        Input::SetBehaviour { client, .. } => format!("the settings of {client} change"),
        Input::AddClient(spec) if spec.role == Role::Program => {
            format!("the program {}", spec.name)
        }
        Input::Program { client, .. } => format!("the program {client}"),
        Input::Call { client, call: Call::Cancel { .. } } => {
            format!("stopping a command of {client}")
        }
        input => describe_input(input),
    };
    escaped(text.as_bytes(), MAX_TITLE_CHARS)
}

/// Returns the line that begins with the input at `index`: the typed one, or else the console's echo.
async fn best_match(recording: &Recording, index: usize, typed: &[TypedLine]) -> Option<Match> {
    let given = &recording.inputs[index];
    for line in typed.iter().filter(|line| line.position == given.world.position()) {
        for text in [line.text.clone(), format!("{}> {}", quote(&line.client), line.text)] {
            if let Some(found) = try_line(text, recording, index).await
                && found.is_exact
            {
                return Some(found);
            }
        }
    }
    // The input may be a lookup by the command of a later one.
    let later = recording.inputs.iter().enumerate().skip(index + 1);
    let of_client = later.filter(|(_, it)| client_of(&it.input) == client_of(&given.input));
    let continuations = of_client.take_while(|(_, it)| it.is_immediate).take(MAX_LOOKUPS);
    let mut best: Option<Match> = None;
    for (last, candidate) in std::iter::once((index, given)).chain(continuations) {
        if let Some(line) = echo(candidate)
            && let Some(found) = try_line(line, recording, index).await
            && found.inputs.contains(&last)
            && best.as_ref().is_none_or(|best| found.rank() > best.rank())
        {
            best = Some(found);
        }
    }
    if best.is_some() {
        return best;
    }
    // A click makes no lookups, so its echo causes other inputs, with the same effect.
    [echo(given), api_request(&given.input)].into_iter().flatten().find_map(|line| {
        let (console, _) = submit(&line, &given.world)?;
        Some(Match { line, inputs: vec![index], is_exact: false, console })
    })
}

/// Returns a call to the JetStream API as a plain request. That can carry a configuration for which the CLI
/// would need a file.
fn api_request(input: &Input) -> Option<String> {
    let Input::Call { client, call: Call::Api { subject, body } } = input else { return None };
    let request = LineBuilder::new("nats request").template_arg(subject).template_arg(body).build();
    Some(format!("{}> {request}", quote(client)))
}

impl Match {
    const fn rank(&self) -> (usize, bool) {
        (self.inputs.len(), self.is_exact)
    }
}

/// Types a line into a new console. Returns the console and the line's first inputs; `None` if the line does
/// nothing, or cannot stand in a file.
fn submit(line: &str, world: &World) -> Option<(Session, Vec<Input>)> {
    if !fits_in_file(line) {
        return None;
    }
    let mut console = Session::new(CONSOLE);
    let inputs = console.submit(line, world).ok()?.inputs;
    if inputs.is_empty() { None } else { Some((console, inputs)) }
}

fn fits_in_file(line: &str) -> bool {
    line.len() <= MAX_LINE_BYTES && !line.contains(char::is_control)
}

/// Runs a line beside the recording, from the input at `first` on. Returns `None` if the line causes an input
/// that the recording lacks.
async fn try_line(line: String, recording: &Recording, first: usize) -> Option<Match> {
    let meter = recording.end.meter();
    meter.add(HANDLER_WORK);
    meter.pause().await;
    let (console, due) = submit(&line, &recording.inputs[first].world)?;
    let client = due.last().and_then(client_of).map(str::to_owned);
    let mut due = VecDeque::from(due);
    let mut found = Match { line, inputs: Vec::new(), is_exact: true, console };
    for (index, given) in recording.inputs.iter().enumerate().skip(first) {
        if due.is_empty() {
            if found.console.unfinished().next().is_none() {
                break;
            }
            if client_of(&given.input) != client.as_deref() {
                continue;
            }
            meter.add(HANDLER_WORK);
            meter.pause().await;
            due.extend(found.console.poll(&given.world));
        }
        let Some(caused) = due.pop_front() else { continue };
        if !is_similar(&caused, &given.input) {
            return None;
        }
        found.is_exact &= caused == given.input;
        found.inputs.push(index);
    }
    let causes_more = !due.is_empty() || !found.console.poll(&recording.end).is_empty();
    if causes_more { None } else { Some(found) }
}

/// Returns the client that makes a call, or is added.
fn client_of(input: &Input) -> Option<&str> {
    match input {
        Input::Call { client, .. } => Some(client),
        Input::AddClient(spec) => Some(&spec.name),
        _ => None,
    }
}

/// Returns whether two inputs do the same, apart from details such as timeouts and defaults.
fn is_similar(one: &Input, other: &Input) -> bool {
    let (Input::Call { call, .. }, Input::Call { call: other_call, .. }) = (one, other) else {
        return one == other;
    };
    let is_same_call = match (call, other_call) {
        (Call::Api { subject, .. }, Call::Api { subject: other, .. }) => subject == other,
        (Call::Kv(op), Call::Kv(other)) => op.act == other.act && op.key == other.key,
        (Call::Object(op), Call::Object(other)) => op.act == other.act && op.name == other.name,
        _ => discriminant(call) == discriminant(other_call),
    };
    is_same_call && client_of(one) == client_of(other)
}

/// Returns the console's line for an input, in a form that needs nothing but the world.
fn echo(given: &GivenInput) -> Option<String> {
    let line = match &given.input {
        Input::Call { client, call: call @ Call::Answer { .. } } => {
            format!("{}> {}", quote(client), answer_line(client, call, &given.world)?)
        }
        input => command_for(&without_file(input), &given.world)?,
    };
    Some(line.strip_prefix(&format!("{CONSOLE}> ")).unwrap_or(&line).to_owned())
}

/// Returns the line that answers a message which was fetched without an ack.
fn answer_line(client: &str, call: &Call, world: &World) -> Option<String> {
    let Call::Answer { op, message, answer, .. } = call else { return None };
    let unanswered = world.client(world.process(client)?)?.unanswered();
    let mut of_op = unanswered.into_iter().rev().filter(|it| it.op == *op);
    let answered = of_op.find(|it| message.is_none_or(|number| number == it.number))?;
    let mut line = LineBuilder::new("answer");
    line.add(match answer {
        Answer::Ack => "ack",
        Answer::Nak { .. } => "nak",
        Answer::Term { .. } => "term",
        Answer::InProgress => "progress",
    });
    line.add(&answered.delivery.stream_seq.to_string());
    if let Answer::Nak { delay: Some(delay) } = answer {
        line.flag("--delay", &go_duration(delay.as_nanos()));
    }
    Some(line.build())
}

/// Returns an input in which a file is replaced by its text, or else by other bytes of the same size.
fn without_file(input: &Input) -> Input {
    let mut input = input.clone();
    if let Input::Call { call: Call::Object(op), .. } = &mut input
        && let Some(Content::File(file)) = &op.content
    {
        let small = file.bytes.as_deref().filter(|bytes| bytes.len() <= MAX_INLINE_BYTES);
        op.content = Some(match small.map(std::str::from_utf8) {
            Some(Ok(text)) => Content::Text(text.into()),
            _ => Content::Generated { size: file.size, seed: 0 },
        });
    }
    input
}

/// Returns the line of an `app` or `set` block. These can say more about an app than the console can.
fn command_outside_console(given: &GivenInput) -> Option<Command> {
    let (block, line) = match &given.input {
        Input::AddClient(spec) => ("app", format!("{} {}", spec.name, app_definition(spec)?)),
        Input::SetBehaviour { client, behaviour } => {
            let world = &given.world;
            let old = world.client(world.process(client)?)?.app()?.behaviour();
            let mut changes = String::new();
            for name in behaviour.settings().iter().map(|setting| setting.name) {
                let value = behaviour.get(name).ok()?;
                // A `set` line needs a setting, even if nothing changes.
                if name == "running" || old.get(name).ok()? != value {
                    changes += &format!(" {name}={}", quote(&value));
                }
            }
            ("set", format!("{client}{changes}"))
        }
        _ => return None,
    };
    if fits_in_file(&line) { Some(Command { block, line, is_background: false }) } else { None }
}
