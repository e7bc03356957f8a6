//! Forms: the arguments and flags of a command as fields, for people who point instead of typing.
//!
//! A form is made from a line with placeholders, such as `kv put {bucket} {key} ?{next}`. Each value after a
//! question mark is a field; the others are fixed. Names, kinds, helps and checks of the fields are those of
//! the table of commands, and the form writes a line for the console, which runs it like any other.

mod field;
mod parts;
mod region;
mod rejection;
mod steps;
mod template;

#[cfg(test)]
mod tests;

use super::commands::{ArgumentKind, Command, Flag, NATS};
use super::echo::LineBuilder;
use super::facts::WorldNames;

pub use field::{Field, FieldWidget};
pub use steps::step;
pub use template::{BadValue, Template};

use field::FieldKind;

/// The flags that make sense only to people who type: those for output, confirmation and missing features.
const TYPED_ONLY_FLAGS: &[&str] = &[
    "all",
    "check",
    "config",
    "context",
    "defaults",
    "domain",
    "dry-run",
    "force",
    "force-stdin",
    "help",
    "json",
    "names",
    "no-select",
    "progress",
    "quiet",
    "raw",
    "server",
    "verbose",
];

/// A form for a command.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Form {
    /// Its title, which is also the name of the action.
    pub title: String,
    /// Its fields, fixed ones included.
    pub fields: Vec<Field>,
    /// The text above its fields, if it needs one.
    pub note: String,
    /// The client that runs it, if that is not the console's own.
    pub client: Option<String>,
    /// The path of the command, with `nats` in front if the real CLI has it.
    path: Vec<&'static str>,
    /// The existing streams that it can add its source to, with their sources.
    targets: Vec<(String, Vec<String>)>,
    /// Its variants, if it asks for a region.
    regions: Vec<Self>,
}

impl Form {
    /// Creates a form from a line with placeholders. `fill` returns the value for the name of a placeholder.
    /// `{=}` stands for the current value of a flag's setting, which `fill` returns for `=` and the setting's
    /// JSON field. That flag is written only if the user changes the value.
    ///
    /// Returns nothing if a placeholder has no value, or there is no such command.
    pub fn new(
        title: String,
        line: &str,
        facts: &WorldNames,
        fill: impl Fn(&str) -> Option<String>,
    ) -> Option<Self> {
        let mut command: &'static Command = &NATS;
        let mut path = vec![command.name];
        let mut groups = Vec::new();
        let mut fields: Vec<Field> = Vec::new();
        for word in line.split(' ') {
            if !command.subs.is_empty()
                && let Some(sub) = command.sub(word)
            {
                groups.push(command);
                command = sub;
                path.push(sub.name);
                continue;
            }
            let (place, flag, text) = match word.strip_prefix("--") {
                None => {
                    let count = fields.iter().filter(|field| field.is_argument()).count();
                    let arg = command.args.get(count)?;
                    (FieldKind::Argument { required: arg.required }, arg.as_flag(), word)
                }
                Some(flag) => {
                    let (name, value) = flag.split_once('=').unwrap_or((flag, "true"));
                    let (place, flag) = find_flag(command, &groups, name)?;
                    // A flag that was found by another name has `no-` in front.
                    let is_negated = place == FieldKind::Flag && flag.name != name;
                    (place, flag, if is_negated { "false" } else { value })
                }
            };
            fields.push(Field::from_text(place, flag, text, &fill)?);
        }
        if path
            .get(1)
            .is_some_and(|name| NATS.sub(name).is_some_and(|command| command.is_console_only))
        {
            path.remove(0);
        }
        let mut form = Self { title, fields, path, ..Self::default() };
        // An edit form gets no other flags: they would show their defaults instead of the current settings.
        if form.has_open_fields() && form.path.last() != Some(&"edit") {
            form.add_other_flags(command);
        }
        let is_new = form.path.last() == Some(&"add");
        let args: Vec<String> = form.arguments().map(|field| field.value.clone()).collect();
        for field in form.fields.iter_mut().filter(|field| !field.is_fixed) {
            // Existing names are not offered for something that is being created.
            if !(is_new && field.names_asset()) {
                field.add_known_values(&args, facts);
            }
            field.offered.clone_from(&field.value);
        }
        Some(form)
    }

    /// Adds the other flags of the command, which are asked for only on request.
    fn add_other_flags(&mut self, command: &'static Command) {
        let global = NATS.flags().filter(|flag| flag.name == "as");
        for flag in command.flags().chain(global) {
            let has_field = self.fields.iter().any(|field| field.flag_name() == Some(flag.name));
            // Some flags have a second name, such as --tag and --tags. Both have the same help.
            let first = command.flags().find(|other| other.help == flag.help);
            let is_second_name = first.is_some_and(|first| first != flag);
            if has_field || is_second_name || TYPED_ONLY_FLAGS.contains(&flag.name) {
                continue;
            }
            match flag.kind.parts() {
                [] => self.fields.push(Field::on_request(FieldKind::Flag, *flag)),
                parts => {
                    let part = |part: &Flag| {
                        Field::on_request(FieldKind::Part { flag: flag.name, of: flag.kind }, *part)
                    };
                    self.fields.extend(parts.iter().map(part));
                }
            }
        }
    }

    /// Returns whether there is something to fill in.
    pub(crate) fn has_open_fields(&self) -> bool {
        self.fields.iter().any(|field| !field.is_fixed && field.is_first)
    }

    /// Returns whether it is shown before it runs: there is something to fill in, or to read.
    pub fn is_shown(&self) -> bool {
        self.has_open_fields() || !self.note.is_empty()
    }

    fn arguments(&self) -> impl Iterator<Item = &Field> {
        self.fields.iter().filter(|field| field.is_argument())
    }

    /// Returns the name of the stream that the form creates, if it creates one.
    pub fn creates(&self) -> Option<String> {
        let prefix = match self.path.as_slice() {
            [.., "stream", "add"] => "",
            [.., "kv", "add"] => "KV_",
            [.., "object", "add"] => "OBJ_",
            _ => return None,
        };
        self.arguments().next().map(|field| format!("{prefix}{}", field.value))
    }

    /// Changes the value of a field. Until the user edits them, the subjects of a new stream follow its name,
    /// and a proposed transform follows its filter.
    pub fn set(&mut self, index: usize, value: String) {
        let subjects = |name: &str| format!("{}.>", name.to_lowercase());
        let Some(field) = self.fields.get_mut(index) else { return };
        if field.place == FieldKind::Region {
            return self.choose_region(&value);
        }
        let old = std::mem::replace(&mut field.value, value);
        if matches!(field.place, FieldKind::Part { of: ArgumentKind::Origin, .. })
            && field.flag.name == "filter"
        {
            let filter = field.clone();
            return parts::follow_filter(&mut self.fields, &filter, &old);
        }
        if field.names_asset() {
            let old_subjects = subjects(&old);
            let new_subjects = subjects(&field.value);
            for other in &mut self.fields {
                if other.flag.name == "subjects" && other.value == old_subjects {
                    other.value.clone_from(&new_subjects);
                }
            }
        }
    }

    /// Makes the field of a flag a choice between these values.
    pub fn limit(&mut self, flag: &str, values: &[String]) {
        for field in self.fields.iter_mut().filter(|field| field.flag_name() == Some(flag)) {
            field.is_choice = true;
            field.options = values.to_vec();
        }
    }

    /// Lets a form that creates a stream with a source add that source to an existing stream instead.
    /// `targets` are the existing streams, each with its sources in the console's syntax.
    pub fn offer_existing_streams(&mut self, targets: Vec<(String, Vec<String>)>) {
        if let Some(field) = self.fields.iter_mut().find(|field| field.names_asset()) {
            field.options = targets.iter().map(|(name, _)| name.clone()).collect();
        }
        self.targets = targets;
    }

    /// Returns the line that does what the form says.
    pub fn line(&self) -> String {
        let command = self.add_source_command().unwrap_or_else(|| self.command());
        let is_for_app = |field: &Field| field.flag.name == "as" && !field.value.is_empty();
        match &self.client {
            Some(client) if !self.fields.iter().any(is_for_app) => format!("{client}> {command}"),
            _ => command,
        }
    }

    /// Returns the command that adds the source to an existing stream, if the form names one.
    fn add_source_command(&self) -> Option<String> {
        let name = &self.arguments().next()?.value;
        let (_, sources) = self.targets.iter().find(|(target, _)| target == name)?;
        let mut line = LineBuilder::new("nats stream edit");
        line.arg(name);
        for source in sources {
            parts::add(&mut line, "source", source);
        }
        for flag in ["source", "as"] {
            parts::write(&self.fields, flag, &mut line);
        }
        line.add("--force");
        Some(line.build())
    }

    fn command(&self) -> String {
        let is_given = |field: &Field| field.is_argument() && !field.can_be_left_out();
        let last_given_arg = self.fields.iter().rposition(is_given);
        let mut line = LineBuilder::new(&self.path.join(" "));
        for (n, field) in self.fields.iter().enumerate() {
            if field.is_argument() && Some(n) <= last_given_arg {
                line.arg(&field.value);
            }
        }
        for (n, field) in self.fields.iter().enumerate() {
            let Some(name) = field.flag_name() else { continue };
            // The first field of a flag writes it for all of them.
            if self.fields.iter().position(|other| other.flag_name() == Some(name)) == Some(n) {
                parts::write(&self.fields, name, &mut line);
            }
        }
        line.build()
    }
}

/// Returns a text with the values of its placeholders; nothing if one has none.
pub fn filled(text: &str, fill: impl Fn(&str) -> Option<String>) -> Option<String> {
    let mut parts = text.split(['{', '}']);
    let mut filled = parts.next()?.to_owned();
    while let (Some(placeholder), Some(after)) = (parts.next(), parts.next()) {
        filled.push_str(&fill(placeholder)?);
        filled.push_str(after);
    }
    Some(filled)
}

/// Finds a flag of a command or its groups by name. `mirror.filter` names a part of the value of `--mirror`.
fn find_flag(command: &Command, groups: &[&Command], name: &str) -> Option<(FieldKind, Flag)> {
    let reachable = || command.flags().chain(groups.iter().rev().flat_map(|group| group.flags()));
    let exact = |name: &str| reachable().find(|flag| flag.name == name);
    let by_name = |name: &str| exact(name).or_else(|| exact(name.strip_prefix("no-")?));
    let Some((name, part)) = name.split_once('.') else {
        return Some((FieldKind::Flag, *by_name(name)?));
    };
    let flag = by_name(name)?;
    let part = flag.kind.parts().iter().find(|known| known.name == part)?;
    Some((FieldKind::Part { flag: flag.name, of: flag.kind }, *part))
}
