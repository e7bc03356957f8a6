//! Splits a block of text into commands, as far as tutorials use a shell's syntax: prompts, comments,
//! continued lines, lists, pipes and redirections.

use std::str::Lines;

use crate::console::commands::NATS;

/// The prompts that tutorials print before a command, besides `> `.
const PROMPTS: &[&str] = &["$", "%", "❯"];
/// The first tokens of the subjects that NATS reserves. A shell would take them for variables, but tutorials
/// often print them without quotes.
const RESERVED: &[&str] = &["JS", "JSC", "KV", "MQTT", "NRG", "O", "SRV", "SYS"];

/// A command of a block.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Command {
    /// The command on one line.
    pub(super) text: String,
    /// The result that the command before must have had: success after `&&`, failure after `||`.
    pub(super) needs_success: Option<bool>,
    /// True if it ends with `&`.
    pub(super) in_background: bool,
    /// The programs of its pipe, each with its arguments, still quoted.
    pub(super) programs: Vec<String>,
    /// Its standard input.
    pub(super) input: Option<Source>,
    /// The file for its standard output.
    pub(super) output: Option<Target>,
    /// The part of it that needs a real shell, if any.
    pub(super) unsupported: Option<Unsupported>,
}

/// The standard input of a command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Source {
    /// `< path`
    File(String),
    /// A here-document: the lines after `<<END`.
    Text(String),
}

/// The file after `>` or `>>`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Target {
    pub(super) path: String,
    pub(super) appends: bool,
}

/// Syntax that is recognised only to explain it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Unsupported {
    /// A word with a variable or a command in it, or an assignment.
    Variable(String),
    /// A word such as `<stream>`.
    Placeholder(String),
    /// A loop or a condition.
    Compound,
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum Token {
    /// A word, with its quotes.
    Word(String),
    Operator(&'static str),
}

impl Token {
    fn text(&self) -> &str {
        match self {
            Self::Word(word) => word,
            Self::Operator(operator) => operator,
        }
    }
}

/// Returns the commands of a block. If some lines have a prompt, the others are output, and are skipped.
pub(super) fn split(block: &str) -> Vec<Command> {
    let is_text = |line: &&str| !line.is_empty() && !line.starts_with(['#', '`']);
    let first = block.lines().map(str::trim).find(is_text);
    // Further down, this sign may be output or a redirection.
    let has_angles = first.is_some_and(|line| line.starts_with("> "));
    let has_prompts = has_angles || block.lines().any(|line| after_prompt(line, false).is_some());
    let (mut lines, mut commands) = (block.lines(), Vec::new());
    while let Some(line) = lines.next() {
        let line = match after_prompt(line, has_angles) {
            Some(line) => line,
            None if has_prompts || line.trim_start().starts_with("```") => continue,
            None => line,
        };
        let tokens = tokens(line, &mut lines);
        let mut needs_success = None;
        let ends = |token: &Token| matches!(token, Token::Operator(";" | "&" | "&&" | "||"));
        for part in tokens.split_inclusive(ends) {
            let (words, end) = match part.split_last() {
                Some((last, words)) if ends(last) => (words, last.text()),
                _ => (part, ""),
            };
            if !words.is_empty() {
                let in_background = end == "&";
                let mut command = command(words, &mut lines);
                command.text += if in_background { " &" } else { "" };
                commands.push(Command { needs_success, in_background, ..command });
            }
            needs_success = matches!(end, "&&" | "||").then_some(end == "&&");
        }
    }
    join_compounds(commands)
}

/// Returns the rest of a line that begins with a prompt, such as `$` or `me@host:~$`.
fn after_prompt(line: &str, has_angles: bool) -> Option<&str> {
    let (first, rest) = line.trim_start().split_once(char::is_whitespace)?;
    let names_host = first.contains('@') && first.ends_with('$');
    (PROMPTS.contains(&first) || names_host || has_angles && first == ">").then_some(rest)
}

/// Splits a line into tokens, with the following lines that belong to it.
fn tokens<'a>(mut line: &'a str, lines: &mut Lines<'a>) -> Vec<Token> {
    let (mut tokens, mut word, mut quote) = (Vec::new(), String::new(), None);
    let end_word = |word: &mut String, tokens: &mut Vec<Token>| {
        if !word.is_empty() {
            tokens.push(Token::Word(std::mem::take(word)));
        }
    };
    loop {
        let (mut chars, mut is_continued) = (line.chars(), false);
        while let Some(c) = chars.next() {
            match (quote, c) {
                (None | Some('"'), '\\') if chars.as_str().trim().is_empty() => {
                    is_continued = true;
                    break;
                }
                (None | Some('"'), '\\') => word.extend([c].into_iter().chain(chars.next())),
                (Some(open), _) => {
                    word.push(c);
                    quote = quote.filter(|_| c != open);
                }
                (None, '\'' | '"') => {
                    word.push(c);
                    quote = Some(c);
                }
                (None, '#') if word.is_empty() => break,
                (None, '&') if word == "2>" || chars.as_str().starts_with('>') => word.push(c),
                (None, ';' | '&' | '|') => {
                    end_word(&mut word, &mut tokens);
                    let is_double = c != ';' && chars.as_str().starts_with(c);
                    if is_double {
                        chars.next();
                    }
                    tokens.push(Token::Operator(match (c, is_double) {
                        ('&', true) => "&&",
                        ('&', false) => "&",
                        ('|', true) => "||",
                        ('|', false) => "|",
                        _ => ";",
                    }));
                }
                (None, _) if c.is_whitespace() => end_word(&mut word, &mut tokens),
                (None, _) => word.push(c),
            }
        }
        let is_open =
            word.is_empty() && matches!(tokens.last(), Some(Token::Operator("&&" | "||" | "|")));
        let goes_on = is_continued || is_open || quote.is_some();
        let Some(next) = goes_on.then(|| lines.next()).flatten() else { break };
        if quote.is_some() && !is_continued {
            word.push('\n');
        }
        // A shell prompts for the next line with this sign.
        let flags = next.strip_prefix("> ").filter(|rest| rest.trim_start().starts_with('-'));
        line = flags.filter(|_| quote.is_none()).unwrap_or(next);
    }
    end_word(&mut word, &mut tokens);
    tokens
}

/// Reads a command from its tokens. A here-document takes the lines that follow.
fn command(tokens: &[Token], lines: &mut Lines<'_>) -> Command {
    let all: Vec<&str> = tokens.iter().map(Token::text).collect();
    let mut command = Command { text: all.join(" "), ..Command::default() };
    // These are no commands of a shell: `until … > 3` compares.
    if all.first().and_then(|first| NATS.sub(first)).is_some_and(|first| first.own) {
        return Command { programs: vec![command.text.clone()], ..command };
    }
    for program in tokens.split(|token| *token == Token::Operator("|")) {
        let (mut words, mut kept) = (program.iter().map(Token::text).peekable(), Vec::new());
        while let Some(word) = words.next() {
            if let Some(unsupported) = unsupported(word, kept.is_empty()) {
                command.unsupported.get_or_insert(unsupported);
            }
            if word == "2>&1" {
                continue;
            }
            let signs = [">>", ">", "&>", "2>", "<<-", "<<", "<"];
            let redirection =
                signs.into_iter().find_map(|sign| Some((sign, word.strip_prefix(sign)?)));
            // Before a flag or at the end, `>` is the wildcard. A word such as `<b>x</b>` is text.
            let found = match redirection {
                Some((sign, "")) => {
                    words.next_if(|next| !next.starts_with('-')).map(|to| (sign, to))
                }
                other => other.filter(|(_, rest)| !rest.contains('>')),
            };
            let Some((sign, name)) = found else {
                kept.push(word);
                continue;
            };
            let path = shlex::split(name).map_or_else(|| name.to_owned(), |words| words.concat());
            match sign {
                "<" => command.input = Some(Source::File(path)),
                "<<" | "<<-" => {
                    let text = lines.take_while(|line| line.trim() != path);
                    command.input =
                        Some(Source::Text(text.flat_map(|line| [line, "\n"]).collect()));
                }
                _ if sign == "2>" || path == "/dev/null" => {}
                _ => command.output = Some(Target { path, appends: sign == ">>" }),
            }
        }
        command.programs.push(kept.join(" "));
    }
    command
}

/// Returns what a word needs a real shell for, or a reader who fills it in.
fn unsupported(word: &str, is_first: bool) -> Option<Unsupported> {
    let is_in_name = |c: char| c.is_ascii_alphanumeric() || c == '_';
    let is_name = |text: &str| !text.is_empty() && text.chars().all(is_in_name);
    let inner = word.strip_prefix('<').and_then(|rest| rest.strip_suffix('>'));
    if inner.is_some_and(|inner| is_name(&inner.replace('-', "_"))) {
        return Some(Unsupported::Placeholder(word.to_owned()));
    }
    let assigns = word == "export" || word.split_once('=').is_some_and(|(name, _)| is_name(name));
    let mut expands = is_first && assigns;
    let (mut chars, mut quote) = (word.chars(), None);
    while let Some(c) = chars.next() {
        match (quote, c) {
            (Some(open), _) if c == open => quote = None,
            (Some('\''), _) => {}
            (None, '\'' | '"') => quote = Some(c),
            (_, '\\') => _ = chars.next(),
            (_, '`') => expands = true,
            (_, '$') => {
                let rest = chars.as_str();
                let is_subject = rest.split_once('.').is_some_and(|(it, _)| RESERVED.contains(&it));
                let begins = |c: char| c.is_ascii_alphabetic() || "_{(".contains(c);
                expands |= rest.starts_with(begins) && !is_subject;
            }
            _ => {}
        }
    }
    expands.then(|| Unsupported::Variable(word.to_owned()))
}

/// Makes one command of each loop or condition, so that its body does not run.
fn join_compounds(commands: Vec<Command>) -> Vec<Command> {
    let (mut joined, mut depth) = (Vec::<Command>::new(), 0_usize);
    for command in commands {
        let mut words = command.text.split(' ').skip_while(|word| matches!(*word, "do" | "then"));
        let before = depth;
        match words.next() {
            Some("for" | "while" | "if" | "case") => depth += 1,
            Some("done" | "fi" | "esac") => depth = depth.saturating_sub(1),
            _ => {}
        }
        match joined.last_mut() {
            Some(open) if before > 0 => open.text.extend(["; ", &command.text]),
            _ if depth > 0 => {
                joined.push(Command { unsupported: Some(Unsupported::Compound), ..command });
            }
            _ => joined.push(command),
        }
    }
    joined
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn blocks_are_split_into_their_commands() {
        for (block, programs) in [
            ("pub a 1\r\n\n# b\npub a 2 # c", &["pub a 1", "pub a 2"][..]),
            (
                "pub a 1; pub a 2&&pub a 3 &&\n pub a 4 &",
                &["pub a 1", "pub a 2", "pub a 3", "pub a 4"],
            ),
            ("s add S \\ \n  --ack \\\n> --defaults", &["s add S --ack --defaults"]),
            ("```sh\n$ pub a 1\nIt's sent\n> x\nme@pc:~$ pub a 2\n```", &["pub a 1", "pub a 2"]),
            ("> pub a 1\nPublished\n> pub a 2", &["pub a 1", "pub a 2"]),
            ("pub a '{\n \"b\": \"#; && $c\"\n}'", &["pub a '{\n \"b\": \"#; && $c\"\n}'"]),
            ("pub a b\\;c#d 2>&1 >/dev/null", &["pub a b\\;c#d"]),
            ("bob> sub > --count 1\nsub a.>\nsub >", &["bob> sub > --count 1", "sub a.>", "sub >"]),
            (
                "req $JS.API.INFO \"$5\"\npub a <b>c</b>",
                &["req $JS.API.INFO \"$5\"", "pub a <b>c</b>"],
            ),
            ("until stream a/S messages > 3", &["until stream a/S messages > 3"]),
            ("cat <<'END' > a\npub a 1\nEND\necho 1 | pub a", &["cat", "echo 1", "pub a"]),
        ] {
            let commands = split(block);
            assert!(commands.iter().all(|command| command.unsupported.is_none()), "{commands:?}");
            let found: Vec<String> = commands.into_iter().flat_map(|one| one.programs).collect();
            assert_eq!(found, programs, "{block}");
        }
    }
}
