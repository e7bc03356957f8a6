//! Parses a `controls` block: a line for each control, and below it the lines that say what it shows and
//! does.

use windtunnel_console as console;

use super::choices::{self, Variant};
use super::{Line, control_limits};
use crate::format::condition::{Condition, Query};
use crate::format::controls::{
    Control, ControlAction, ControlKind, Controls, Requirement, Steps, Switch,
};
use crate::format::error::{AtLine, Diagnostic, ParseResult, bail, unknown};
use crate::format::shown::ShownNames;

/// The words that begin a control.
const KEYWORDS: [(&str, Keyword); 7] = [
    ("button", Keyword::Button),
    ("field", Keyword::Field),
    ("slider", Keyword::Slider),
    ("switch", Keyword::Switch),
    ("file", Keyword::File),
    ("heading", Keyword::Heading),
    ("show", Keyword::Show),
];

/// The words that begin a line about the control above it.
const DETAILS: [&str; 10] =
    ["do", "value", "on", "off", "else", "main", "wide", "setting", "when", "for"];

/// The word that begins a line about the whole block: the state in which its experiment is spent.
const SPENT: &str = "spent";

/// The most controls in a block, with the copies that `for:` makes.
const MAX_CONTROLS: usize = 50;

/// The most lines `when:` and `value:` of a control together. They are evaluated for every picture.
const MAX_CONDITIONS: usize = 6;

/// The number of controls that are main ones if the author marks none.
const DEFAULT_MAIN_CONTROLS: usize = 4;

/// The word that begins a control, and so chooses its [`ControlKind`].
///
/// No `match` on this type has a wildcard arm, so that the compiler asks for every rule of a new kind.
#[derive(Debug, Clone, Copy)]
enum Keyword {
    Button,
    Field,
    Slider,
    Switch,
    File,
    Heading,
    Show,
}

impl Keyword {
    /// Parses the keyword in the first line of a control.
    fn parse(head: Entry<'_>) -> ParseResult<Self> {
        let key = head.key;
        if DETAILS.contains(&key) {
            bail!(head.line, "{key} belongs below a control, such as button: Publish");
        }
        let known = KEYWORDS.into_iter().map(|(word, _)| word).chain([SPENT]).chain(DETAILS);
        let found = KEYWORDS.into_iter().find(|(word, _)| *word == key);
        found
            .map(|(_, keyword)| keyword)
            .ok_or_else(|| Diagnostic::new(head.line, unknown("control", key, known)))
    }

    /// Returns the keys of the lines that may follow the first line of such a control.
    const fn allowed_details(self) -> &'static [&'static str] {
        match self {
            Self::Heading => &[],
            Self::Show => &["when", "for"],
            Self::Button | Self::File => &["do", "else", "main", "wide", "setting", "when", "for"],
            Self::Field | Self::Slider => &["value", "do", "else", "main", "setting", "when"],
            Self::Switch => {
                &["value", "on", "off", "else", "main", "wide", "setting", "when", "for"]
            }
        }
    }

    /// Returns the key of the lines that become [`Control::actions`].
    const fn action_key(self) -> &'static str {
        match self {
            Self::Switch => "on",
            Self::Button | Self::Field | Self::Slider | Self::File | Self::Heading | Self::Show => {
                "do"
            }
        }
    }

    /// Returns whether such a control has a name, by which commands get its value.
    const fn has_name(self) -> bool {
        match self {
            Self::Field | Self::Slider | Self::File => true,
            Self::Button | Self::Switch | Self::Heading | Self::Show => false,
        }
    }

    /// Returns whether such a control shows a value, which comes from `= START` or from a query.
    const fn shows_value(self) -> bool {
        match self {
            Self::Field | Self::Slider => true,
            Self::Button | Self::Switch | Self::File | Self::Heading | Self::Show => false,
        }
    }
}

/// A line `key name: text`, in which the name may be missing.
#[derive(Debug, Clone, Copy)]
struct Entry<'a> {
    line: u32,
    key: &'a str,
    name: &'a str,
    text: &'a str,
}

impl<'a> Entry<'a> {
    fn new(&(line, text): &Line<'a>) -> Self {
        let (head, text) = text.split_once(':').unwrap_or((text, ""));
        let (key, name) = head.split_once(' ').unwrap_or((head, ""));
        Self { line, key, name: name.trim(), text: text.trim() }
    }
}

/// Parses the lines of a block, which has no blank lines or comments any more.
pub(super) fn read(lines: &[Line<'_>]) -> ParseResult<Controls> {
    let entries: Vec<Entry<'_>> = lines.iter().map(Entry::new).collect();
    let mut controls =
        Controls { all: Vec::new(), spent_when: Vec::new(), has_default_main: false };
    for group in entries.chunk_by(|_, next| DETAILS.contains(&next.key)) {
        if group[0].key == SPENT {
            let conditions = parse_spent(group, &controls)?;
            controls.spent_when.push(conditions);
            continue;
        }
        let copies = parse_copies(group, &controls)?;
        controls.all.extend(copies);
        if let Some(extra) = controls.all.get(MAX_CONTROLS) {
            bail!(extra.line, "the limit is {MAX_CONTROLS} controls");
        }
    }
    controls.has_default_main = controls.all.iter().all(|control| !control.is_main);
    if controls.has_default_main {
        let copies = controls.all.chunk_by_mut(|one, next| one.line == next.line);
        let usable = copies.filter(|it| it[0].kind.is_interactive());
        for control in usable.take(DEFAULT_MAIN_CONTROLS).flatten() {
            control.is_main = true;
        }
    }
    control_limits::check(&controls)?;
    check_names(&controls)?;
    for control in &controls.all {
        check_choices(control, &controls)?;
    }
    check_commands(&controls)?;
    Ok(controls)
}

/// Parses a line `spent:` and the lines `when:` below it.
fn parse_spent(entries: &[Entry<'_>], above: &Controls) -> ParseResult<Vec<Condition>> {
    if let Some(wrong) = entries.iter().skip(1).find(|entry| entry.key != "when") {
        bail!(wrong.line, "spent has no {} line; it has when", wrong.key);
    }
    let earlier: usize = above.spent_when.iter().map(Vec::len).sum();
    if let Some(extra) = entries.get(MAX_CONDITIONS.saturating_sub(earlier)) {
        bail!(extra.line, "the limit is {MAX_CONDITIONS} conditions for spent");
    }
    let mut conditions = Vec::new();
    for entry in entries {
        let condition = Condition::parse(entry.text, entry.line).at_line(entry.line)?;
        if !condition.queries().all(|it| it.is_quick_state() || matches!(it, Query::Result(_))) {
            bail!(
                entry.line,
                "spent asks for the state of a thing, or for results; it cannot use events, or a \
                 wildcard over all messages, keys or objects"
            );
        }
        conditions.push(condition);
    }
    Ok(conditions)
}

/// Parses a control: once, or for each step of the slider that its line `for:` names among those above it.
fn parse_copies(entries: &[Entry<'_>], above: &Controls) -> ParseResult<Vec<Control>> {
    let Some(slider) = entries.iter().find(|entry| entry.key == "for") else {
        return Ok(vec![parse_control(entries)?]);
    };
    let mut copies = Vec::new();
    for variant in Variant::all(slider.text, above).at_line(slider.line)? {
        let texts = entries.iter().map(|it| variant.fill(it.text).at_line(it.line));
        let texts: Vec<String> = texts.collect::<ParseResult<_>>()?;
        let filled: Vec<Entry<'_>> =
            entries.iter().zip(&texts).map(|(entry, text)| Entry { text, ..*entry }).collect();
        let mut copy = parse_control(&filled)?;
        check_choices(&copy, above)?;
        if !copy.required_choices().any(|choice| variant.contradicts(choice)) {
            copy.shown_when.push(Requirement::Chosen(variant.choice()));
            copies.push(copy);
        }
    }
    Ok(copies)
}

/// Parses a control from its first line and its details.
fn parse_control(entries: &[Entry<'_>]) -> ParseResult<Control> {
    let (head, details) = (entries[0], &entries[1..]);
    let keyword = Keyword::parse(head)?;
    check_details(keyword, head, details)?;
    let find = |key: &str| details.iter().find(|entry| entry.key == key).copied();
    let (text, start) = match head.text.split_once(" = ") {
        Some((text, start)) if keyword.shows_value() => (text, start.trim()),
        _ => (head.text, ""),
    };
    let name = parse_name(keyword, head)?;
    let actions = parse_each(details, keyword.action_key(), parse_action)?;
    let (kind, label) = match keyword {
        Keyword::Heading => (ControlKind::Heading, text),
        Keyword::Show => (ControlKind::Show(ShownNames::parse(text, head.line)?), text),
        Keyword::Button => (ControlKind::Button, text),
        Keyword::File => (ControlKind::File, text),
        Keyword::Field => (ControlKind::Field, text),
        Keyword::Slider => parse_slider(text.trim()).at_line(head.line)?,
        Keyword::Switch => parse_switch(head, details, &actions)?,
    };
    let initial_value = match kind.steps() {
        Some(steps) if start.is_empty() => steps.all()[0].value.clone(),
        _ => start.to_owned(),
    };
    let query = if keyword.shows_value() { find("value") } else { None };
    let control = Control {
        line: head.line,
        kind,
        name,
        label: label.trim().to_owned(),
        start: initial_value,
        query: query.map(parse_query).transpose()?,
        actions,
        otherwise: find("else").map(|entry| entry.text.to_owned()),
        is_main: find("main").is_some(),
        is_wide: find("wide").is_some(),
        setting: find("setting").map(parse_setting).transpose()?,
        shown_when: parse_each(details, "when", parse_requirement)?,
    };
    if control.query.is_some() && !start.is_empty() {
        bail!(
            head.line,
            "this control reads its value from the simulation; remove = {start}, and set that value in \
             the setup"
        );
    }
    check_complete(&control).at_line(head.line)?;
    check_steps(&control)?;
    Ok(control)
}

/// Checks the kinds and the number of the lines below a control.
fn check_details(keyword: Keyword, head: Entry<'_>, details: &[Entry<'_>]) -> ParseResult<()> {
    let allowed = keyword.allowed_details();
    if let Some(wrong) = details.iter().find(|it| !allowed.contains(&it.key)) {
        let has = if allowed.is_empty() { "none".to_owned() } else { allowed.join(", ") };
        bail!(wrong.line, "a {} has no {} line; it has {has}", head.key, wrong.key);
    }
    let mut conditions = details.iter().filter(|entry| matches!(entry.key, "when" | "value"));
    if let Some(extra) = conditions.nth(MAX_CONDITIONS) {
        bail!(extra.line, "the limit is {MAX_CONDITIONS} conditions per control");
    }
    Ok(())
}

/// Returns the name of a control that has a value, and checks that the others have none.
fn parse_name(keyword: Keyword, head: Entry<'_>) -> ParseResult<String> {
    let Entry { key, name, .. } = head;
    let is_valid = name.starts_with(|first: char| first.is_ascii_alphabetic())
        && name.chars().all(|it| it.is_ascii_alphanumeric() || it == '-' || it == '_');
    if keyword.has_name() && !is_valid {
        bail!(
            head.line,
            "write {key} NAME: LABEL, where NAME begins with A–Z or a–z, and \
            contains only those, 0–9, _ and -"
        );
    }
    if !keyword.has_name() && !name.is_empty() {
        bail!(head.line, "a {key} has no name; write {key}: LABEL");
    }
    Ok(name.to_owned())
}

/// Parses all lines with this key.
fn parse_each<T>(
    details: &[Entry<'_>],
    key: &str,
    parse: fn(Entry<'_>) -> ParseResult<T>,
) -> ParseResult<Vec<T>> {
    details.iter().copied().filter(|entry| entry.key == key).map(parse).collect()
}

fn parse_action(entry: Entry<'_>) -> ParseResult<ControlAction> {
    let mut action = ControlAction::parse(entry.text, entry.line).at_line(entry.line)?;
    if !entry.name.is_empty() {
        let ControlAction::Command { only_for, .. } = &mut action else {
            bail!(entry.line, "only a command can depend on a slider's value; write do: until");
        };
        *only_for = entry.name.split('|').map(str::to_owned).collect();
    }
    Ok(action)
}

/// Checks that the values in lines such as `do 2|3:` are steps of the control.
fn check_steps(control: &Control) -> ParseResult<()> {
    for action in control.all_actions() {
        let ControlAction::Command { line, only_for, .. } = action else { continue };
        for value in only_for {
            let Some(steps) = control.kind.steps() else {
                bail!(*line, "only a slider has values; remove {value} before the colon");
            };
            let values = || steps.all().iter().map(|step| step.value.as_str());
            if !values().any(|step| step == value) {
                return Err(Diagnostic::new(*line, unknown("step", value, values())));
            }
        }
    }
    Ok(())
}

/// Parses `Latency, 0ms to 2s`. Returns the slider and its label.
fn parse_slider(text: &str) -> Result<(ControlKind, &str), String> {
    let (label, steps) = text.rsplit_once(',').ok_or("write slider NAME: LABEL, 1 to 10")?;
    Ok((ControlKind::Slider(Steps::parse(steps)?), label))
}

/// Parses `Cut the link / Heal the link` and the lines below it. Returns the switch and its label while off.
fn parse_switch<'a>(
    head: Entry<'a>,
    details: &[Entry<'_>],
    on: &[ControlAction],
) -> ParseResult<(ControlKind, &'a str)> {
    let on_when = parse_each(details, "value", parse_condition)?;
    let off = parse_each(details, "off", parse_action)?;
    if on_when.is_empty() || off.is_empty() || on.is_empty() {
        bail!(head.line, "a switch needs value: CONDITION, on: COMMAND and off: COMMAND");
    }
    let (label, label_when_on) = match head.text.split_once(" / ") {
        Some((when_off, when_on)) => (when_off, Some(when_on.trim().to_owned())),
        None => (head.text, None),
    };
    Ok((ControlKind::Switch(Box::new(Switch { on_when, label_when_on, off })), label))
}

/// Parses a line `value:` or `when:` as a condition.
fn parse_condition(value: Entry<'_>) -> ParseResult<Condition> {
    let condition = Condition::parse(value.text, value.line).at_line(value.line)?;
    if !condition.queries().all(Query::is_quick_state) {
        bail!(
            value.line,
            "a control shows the state of a thing; it cannot show events, results, or a wildcard over all \
             messages, keys or objects"
        );
    }
    Ok(condition)
}

/// Parses the line `value:` of a field or a slider.
fn parse_query(value: Entry<'_>) -> ParseResult<Query> {
    let wrong = "value asks for one value, such as stream ORDERS max-messages: no comparison, no *";
    parse_condition(value)?.into_query().ok_or_else(|| Diagnostic::new(value.line, wrong))
}

/// Parses the line `setting: max_msgs`.
fn parse_setting(entry: Entry<'_>) -> ParseResult<String> {
    if entry.text.is_empty() || entry.text.contains(char::is_whitespace) {
        bail!(entry.line, "write the NATS field name, such as setting: max_msgs");
    }
    Ok(entry.text.to_owned())
}

/// Parses a line `when:`.
fn parse_requirement(entry: Entry<'_>) -> ParseResult<Requirement> {
    match choices::parse(entry.text) {
        Some(choice) => Ok(Requirement::Chosen(choice)),
        None => parse_condition(entry).map(Requirement::Holds),
    }
}

/// Checks that the choices which a control requires can be made with these controls.
fn check_choices(control: &Control, controls: &Controls) -> ParseResult<()> {
    for choice in control.required_choices() {
        choices::check(choice, controls).at_line(control.line)?;
    }
    Ok(())
}

/// Checks that a control has a label, and the lines that its kind needs.
fn check_complete(control: &Control) -> Result<(), &'static str> {
    let has_actions = !control.actions.is_empty();
    let has_query = control.query.is_some();
    match control.kind {
        _ if control.label.is_empty() => Err("write a label after the colon"),
        ControlKind::Button | ControlKind::File if !has_actions => {
            Err("this control does nothing; add a line such as do: nats pub -J orders.new hello")
        }
        ControlKind::Show(_) if control.required_choices().count() < control.shown_when.len() => {
            Err("show: can depend only on sliders; write when: NAME == VALUE")
        }
        ControlKind::Slider(_) if has_actions && !has_query => {
            Err("a slider that changes the world must also show it; add a line such as \
             value: stream ORDERS max-messages")
        }
        ControlKind::Slider(_) | ControlKind::Field if has_query && !has_actions => {
            Err("this control shows a value, but cannot change it; add a do: COMMAND line")
        }
        ControlKind::Heading
        | ControlKind::Show(_)
        | ControlKind::Button
        | ControlKind::Field
        | ControlKind::File
        | ControlKind::Slider(_)
        | ControlKind::Switch(_) => Ok(()),
    }
}

/// Checks that no name is used twice. Only a file picker may have the name of a field, which it then fills.
fn check_names(controls: &Controls) -> ParseResult<()> {
    for (index, control) in controls.all.iter().enumerate() {
        let may_share = control.name.is_empty() || control.kind.takes_file();
        if !may_share && controls.named(&control.name) != Some(index) {
            bail!(control.line, "another control is already named {}", control.name);
        }
    }
    Ok(())
}

/// Checks that each placeholder names a control, and that the console can read each command.
fn check_commands(controls: &Controls) -> ParseResult<()> {
    for action in controls.all.iter().flat_map(Control::all_actions) {
        let ControlAction::Command { line, template, arguments, .. } = action else { continue };
        let mut examples = Vec::new();
        for argument in arguments {
            let mut example = String::new();
            for name in argument.names() {
                let control = controls.named(name).map(|index| &controls.all[index]);
                let control = control
                    .ok_or_else(|| Diagnostic::new(*line, unknown_name_error(name, controls)))?;
                example.clone_from(&control.start);
            }
            examples.push(if example.is_empty() { "1".to_owned() } else { example });
        }
        // A value that does not fit is explained at its field, once it is used.
        let Ok(example) = template.fill(&examples) else { continue };
        match console::parse(&example) {
            Ok(console::Parsed::Run(_)) => {}
            Ok(_) => bail!(*line, "this line does nothing"),
            Err(_) if console::parse(&format!("fault {example}")).is_ok() => {
                bail!(*line, "write fault {example}")
            }
            Err(why) => return Err(Diagnostic::new(*line, super::action::usage_error(&why))),
        }
    }
    Ok(())
}

fn unknown_name_error(name: &str, controls: &Controls) -> String {
    let names = controls.all.iter().map(|control| control.name.as_str());
    let names: Vec<&str> = names.filter(|name| !name.is_empty()).collect();
    let query = "To insert a value of the simulation, write a query such as {key BUCKET KEY revision} or \
                 {stream ORDERS last}";
    if names.is_empty() {
        return format!(
            "{{{name}}} is neither a query nor the name of a control. {query}. To let the reader enter it, \
             add a line such as field NAME: Label"
        );
    }
    format!("{}. {query}", unknown("the name", name, names))
}
