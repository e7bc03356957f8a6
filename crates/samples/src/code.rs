//! A call with its values, written in any of the languages.

use windtunnel_engine::world::{ClusterId, World};

use super::calls::core::{LOOP, ROUND_TRIP};
use super::calls::{Call, Cells, api, with_optional_parts};
use super::imports::imports;
use super::language::Language;
use super::layout::{Layout, Line, Literals, WIDTH, command, parse};
use super::mirrors;
use super::notes::{NOTES, Note};
use super::shell;
use super::value::{Assignment, CallValue, Field};

/// The commands whose arguments the CLI reads as Go templates.
const TEMPLATE_COMMANDS: [&str; 2] = ["nats pub ", "nats request "];

/// A call with its values. It becomes text only in the language that is shown.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Code {
    pub(super) call: &'static Call,
    /// The code that acks, naks or terminates a message, if the call does that. It replaces `$answer`.
    pub(super) answer: Option<&'static Cells>,
    /// True if the message was fetched by an earlier call, so that only the answer is new.
    pub(super) is_only_answer: bool,
    /// The region where it is made, if there are several.
    pub(super) region: Option<String>,
    /// The JetStream domain that the CLI has to name.
    pub(super) domain: Option<String>,
    pub(super) values: Vec<(&'static str, CallValue)>,
    /// The languages in which this call would leave out a setting.
    pub(super) unable: Vec<Language>,
    /// The lower-level call that does the same, for those languages.
    pub(super) lower: Option<Box<Self>>,
}

/// Code that is being written.
#[derive(Default)]
struct SourceText {
    full: String,
    /// The code without string literals. Imports and setup lines are chosen by it, so that a payload cannot
    /// cause one.
    without_strings: String,
}

impl Code {
    pub(super) fn new(call: &'static Call, values: Vec<(&'static str, CallValue)>) -> Self {
        Self {
            call,
            answer: None,
            is_only_answer: false,
            region: None,
            domain: None,
            values,
            unable: Vec::new(),
            lower: None,
        }
    }

    /// Returns the call with a lower-level one, for the languages that have no form of it so far.
    #[must_use]
    pub(super) fn or_else(mut self, lower: Self) -> Self {
        self.lower = Some(Box::new(match self.lower.take() {
            Some(next) => next.or_else(lower),
            None => lower,
        }));
        self
    }

    /// Returns the call for only some languages.
    #[must_use]
    pub(super) fn only_where(mut self, is_able: impl Fn(Language) -> bool) -> Self {
        self.unable.extend(Language::ALL.into_iter().filter(|language| !is_able(*language)));
        self
    }

    /// Returns the call with an optional setting. If it is given, only the languages whose cells have a part
    /// with its name keep this call.
    #[must_use]
    pub(super) fn with_setting(self, name: &'static str, value: Option<CallValue>) -> Self {
        let (cells, part) = (&self.call.cells, format!("~{name}:"));
        let is_able = |language| value.is_none() || cells.for_language(language).contains(&part);
        self.only_where(is_able).with(name, value)
    }

    /// Returns the call with the optional parts of this name, if a condition holds.
    #[must_use]
    pub(super) fn when(self, name: &'static str, holds: bool) -> Self {
        self.with(name, holds.then_some(CallValue::Nothing))
    }

    /// Returns the call as one that names a JetStream domain.
    #[must_use]
    pub(super) fn in_domain(mut self, domain: Option<&str>) -> Self {
        self.lower = self.lower.map(|lower| Box::new(lower.in_domain(domain)));
        self.domain = domain.map(str::to_owned);
        if *self.call == api::REQUEST
            && let Some(domain) = domain
            && let Some((_, CallValue::Text(subject))) = self.values.first_mut()
        {
            *subject = subject.replacen("$JS.", &format!("$JS.{domain}."), 1);
        }
        self
    }

    /// Returns the call with an optional value, if there is one.
    #[must_use]
    pub(super) fn with(mut self, name: &'static str, value: Option<CallValue>) -> Self {
        self.values.extend(value.map(|value| (name, value)));
        self
    }

    /// Records the cluster in which the call is made, if the world has several. That also decides whether
    /// its bucket is a mirror.
    #[must_use]
    pub(super) fn in_cluster(self, world: &World, cluster: Option<ClusterId>) -> Self {
        let topology = world.topology();
        let found = if topology.clusters.len() > 1 {
            cluster.and_then(|id| topology.cluster(id))
        } else {
            None
        };
        let bucket = self.value("bucket").map(CallValue::argument).unwrap_or_default();
        let unable = mirrors::unable(self.call, &bucket, world, cluster);
        let code = Self { region: found.map(|cluster| cluster.name.clone()), ..self };
        code.only_where(|language| !unable.contains(&language))
    }

    /// Returns its title: "Put a value".
    pub fn title(&self) -> &'static str {
        self.call.title
    }

    /// Returns the title of the call that a language makes for it, which can be a lower-level one. Returns
    /// `None` if there is no sample in this language: its texts are then only a comment that says so.
    pub fn title_in(&self, language: Language) -> Option<&'static str> {
        self.form(language).map(Self::title)
    }

    /// Returns the highest-level call with which a language does all that this one does.
    fn form(&self, language: Language) -> Option<&Self> {
        let template = self.call.cells.for_language(language);
        let is_writable = |(name, value): &(&str, CallValue)| {
            !template.contains(&format!("${name}")) || value.is_writable(language)
        };
        let is_able = !template.is_empty()
            && !self.unable.contains(&language)
            && self.answer.is_none_or(|answer| !answer.for_language(language).is_empty())
            && self.values.iter().all(is_writable);
        if is_able { Some(self) } else { self.lower.as_deref()?.form(language) }
    }

    /// Returns the region where it is made, if the world has several.
    pub fn region(&self) -> Option<&str> {
        self.region.as_deref()
    }

    /// Returns the call in a language, in lines that fit beside a lesson.
    pub fn text(&self, language: Language) -> String {
        self.text_within(language, WIDTH)
    }

    /// Returns the call in a language, in lines of this width if possible.
    pub fn text_within(&self, language: Language, width: usize) -> String {
        match self.form(language) {
            None => no_sample(language),
            Some(form) if language == Language::Cli => form.command(width),
            Some(form) => form.body(language, width).full,
        }
    }

    /// Returns the call in a language, without the lines that open the bucket or store and print the result.
    pub fn brief_text(&self, language: Language, width: usize) -> String {
        let Some(form) = self.form(language).filter(|_| language != Language::Cli) else {
            return self.text_within(language, width);
        };
        let template =
            if form.is_only_answer { "$answer".to_owned() } else { form.template(language) };
        let mut out = SourceText::default();
        form.write(&Layout { language, max_width: width }, &template, "", &mut out);
        let print = language.print_function();
        let mut lines: Vec<&str> = out.full.lines().collect();
        lines.pop_if(|last| last.starts_with(print));
        lines.join("\n")
    }

    /// Returns a program that makes the call and runs as it is.
    pub fn program(&self, language: Language) -> String {
        let Some(form) = self.form(language).filter(|_| language != Language::Cli) else {
            return self.text(language);
        };
        let mut body = form.body(language, WIDTH);
        if !form.call.success_message.is_empty() {
            let print = language.print(form.call.success_message);
            body.without_strings.push_str(&print);
            body.full.push_str(&format!("{print}\n"));
        }
        let mut setup = SourceText::default();
        for line in language.setup() {
            if body.without_strings.contains(line.trigger) {
                self.write(&Layout { language, max_width: WIDTH }, line.code, "", &mut setup);
            }
        }
        let imports = imports(language, &(setup.without_strings + &body.without_strings));
        let body = setup.full + &body.full;
        let mut program = String::new();
        for line in language.frame().lines() {
            let inner = line.trim_start();
            let level = (line.len() - inner.len()) / 4;
            let lines = match inner {
                "$imports" => imports.lines(),
                "$body" => body.lines(),
                _ => inner.lines(),
            };
            if inner.is_empty() {
                program.push('\n');
            }
            for line in lines {
                let indent = language.indent().repeat(level);
                let is_connect_line = inner.contains("localhost");
                if is_connect_line && let Some(region) = &self.region {
                    let comment_prefix = language.comment();
                    program.push_str(
                        &[
                            &indent,
                            comment_prefix,
                            " Use the address of a server in ",
                            region,
                            ".\n",
                        ]
                        .concat(),
                    );
                }
                if !line.is_empty() {
                    program.push_str(&indent);
                    program.push_str(line);
                }
                program.push('\n');
            }
        }
        program
    }

    /// Returns the notes on wrong forms of this call that tutorials often show.
    pub fn notes(&self, language: Language) -> impl Iterator<Item = &'static Note> {
        let call = self.form(language).map(|form| form.call);
        // A stream without an origin cannot get its origin wrong.
        const ORIGIN: &str = "StreamSource";
        let has_origin = self.text(Language::Python).contains(ORIGIN);
        NOTES.iter().filter(move |note| {
            language == Language::Python
                && Some(note.call) == call
                && (has_origin || !note.right.contains(ORIGIN))
        })
    }

    /// Returns the code of the call, with the lines that open its bucket or store.
    fn body(&self, language: Language, width: usize) -> SourceText {
        let layout = Layout { language, max_width: width };
        let mut out = SourceText::default();
        if let Some(opens) = self.call.opens {
            self.write(&layout, opens.for_language(language), "", &mut out);
        }
        self.write(&layout, &self.template(language), "", &mut out);
        out
    }

    /// Returns the template of the call, within a loop if it publishes several messages.
    fn template(&self, language: Language) -> String {
        let template = self.with_optional_parts(self.call.cells.for_language(language));
        if self.value("messages").is_none() {
            return template;
        }
        let end = if language == Language::Python { "" } else { "\n}" };
        format!("{}\n\t{}{end}", LOOP.for_language(language), template.replace('\n', "\n\t"))
    }

    /// Appends a template to `out`, with and without its string literals.
    fn write(&self, layout: &Layout, template: &str, indent: &str, out: &mut SourceText) {
        let language = layout.language;
        for line in self.with_optional_parts(template).replace("    ", "\t").lines() {
            let inner = line.trim_start_matches('\t');
            let indent = format!("{indent}{}", language.indent().repeat(line.len() - inner.len()));
            if inner == "$answer" {
                if let Some(answer) = self.answer {
                    self.write(layout, answer.for_language(language), &indent, out);
                }
                continue;
            }
            // In Go, a final `?` stands for the error check.
            let fallible_call =
                if language == Language::Go { inner.strip_suffix('?') } else { None };
            let expand = |name: &str| self.expand_placeholder(name, language);
            for line in parse(fallible_call.unwrap_or(inner), &expand) {
                out.full.push_str(&indent);
                // The brackets of a statement that opens a block hold no list.
                if inner.ends_with('{') {
                    layout.write_flat(&line, Literals::Keep, &mut out.full);
                } else {
                    let width_after = 0;
                    layout.write(&line, &indent, width_after, &mut out.full);
                }
                out.full.push('\n');
                layout.write_flat(&line, Literals::Omit, &mut out.without_strings);
                out.without_strings.push('\n');
            }
            if fallible_call.is_some() {
                for line in ["if err != nil {", "\treturn err", "}"] {
                    out.full.push_str(&[indent.as_str(), line, "\n"].concat());
                }
            }
        }
    }

    /// Returns a template with the optional parts that have a value.
    fn with_optional_parts(&self, template: &str) -> String {
        with_optional_parts(template, |name| self.value(name).is_some())
    }

    pub(super) fn value(&self, name: &str) -> Option<&CallValue> {
        self.values.iter().find(|(own, _)| *own == name).map(|(_, value)| value)
    }

    /// Returns the items for which `$name` stands in a template.
    fn expand_placeholder(&self, name: &str, language: Language) -> Vec<Line> {
        match (name, self.value(name)) {
            ("changes", Some(CallValue::Fields(fields))) => {
                let terminator = if language == Language::Rust { ";" } else { "" };
                let syntax = Assignment { prefix: "config.", operator: " = ", terminator };
                let set = |field: &Field| field.set(language, syntax);
                fields.iter().filter_map(set).collect()
            }
            _ => self.value(name).map(|value| value.items(language)).unwrap_or_default(),
        }
    }

    /// Returns the call for the `nats` CLI, in lines of this width if possible.
    fn command(&self, width: usize) -> String {
        let mut text = String::new();
        for line in self.with_optional_parts(self.call.cells.cli).lines() {
            text.push_str(&command(&self.unbreakable_chunks(line), width));
            text.push('\n');
        }
        text
    }

    /// Fills in a line of the CLI's template, and returns the pieces between which it may be broken: the
    /// command with its arguments, then each flag with its value.
    fn unbreakable_chunks(&self, line: &str) -> Vec<String> {
        let mut chunks: Vec<String> = Vec::new();
        // A value that looks like an option, and all later ones, go to the end, after `--`.
        let mut after_double_dash = String::new();
        let mut previous_was_flag = false;
        let takes_templates = TEMPLATE_COMMANDS.iter().any(|command| line.starts_with(command));
        for word in line.split(' ') {
            let follows_flag = std::mem::replace(&mut previous_was_flag, word.starts_with("--"));
            let Some(value) = word.strip_prefix('$').and_then(|name| self.value(name)) else {
                push_word(&mut chunks, self.fixed_word(word));
                continue;
            };
            if let Some(flags) = value.flags() {
                chunks.extend(flags);
                continue;
            }
            let is_template = takes_templates && word != "$reply";
            let argument = if is_template { value.template_argument() } else { value.argument() };
            if follows_flag && let Some(flag) = chunks.last_mut() {
                *flag = shell::flag(flag, &argument);
            } else if shell::looks_like_option(&argument) || !after_double_dash.is_empty() {
                after_double_dash.push_str(if after_double_dash.is_empty() { "-- " } else { " " });
                after_double_dash.push_str(&shell::quote(&argument));
            } else {
                push_word(&mut chunks, shell::quote(&argument));
            }
        }
        // A request has the domain in its subject.
        if let Some(domain) = self.domain.as_ref().filter(|_| *self.call != api::REQUEST) {
            chunks.push(shell::flag("--js-domain", domain));
        }
        if !after_double_dash.is_empty() {
            chunks.push(after_double_dash);
        }
        chunks
    }

    /// Returns the text for a word of the CLI's template that has no value.
    fn fixed_word(&self, word: &str) -> String {
        match word.strip_prefix('$') {
            Some("answer") => self.answer.map_or("", |answer| answer.cli).to_owned(),
            // An unknown value is shown as its name in capitals.
            Some(name) => name.to_ascii_uppercase(),
            None => word.to_owned(),
        }
    }
}

/// Returns the comment that stands in the place of a sample.
fn no_sample(language: Language) -> String {
    let (comment, client) = (language.comment(), language.client());
    format!(
        "{comment} There is no sample: {client}\n{comment} has no call that does all of this.\n"
    )
}

/// Appends a word to the last chunk of a command. A flag begins a new chunk.
fn push_word(chunks: &mut Vec<String>, word: String) {
    match chunks.last_mut() {
        Some(chunk) if !word.starts_with("--") => chunk.extend([" ", &word]),
        _ => chunks.push(word),
    }
}

/// A round trip (`nats rtt`): the sample where there is no other call to show.
impl Default for Code {
    fn default() -> Self {
        Self::new(&ROUND_TRIP, Vec::new())
    }
}
