//! Code in the editor for programs: the language that it seems to be in, and the lines to mark in it.

use windtunnel_engine::client::user_program::{Language, Source};
use windtunnel_model::ProgramView;
use windtunnel_samples as samples;

/// The lines to mark in a piece of code. They count from 1.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct LineMarks {
    /// The line at which the program waits.
    pub waiting: Option<u32>,
    /// The line that sent the selected message.
    pub source: Option<u32>,
    /// The line of the error.
    pub error: Option<u32>,
}

impl LineMarks {
    /// Returns the marks of a program in a text. A line is marked only if the text is the code of its
    /// fragment. `sender` is the program's line that sent the selected message.
    pub fn new(program: &ProgramView, sender: Option<Source>, text: &str) -> Self {
        let in_text = |source: Source| (code_at(program, source)? == text).then_some(source.line);
        let last = program.fragments.last().filter(|last| *last.code == *text);
        Self {
            waiting: program.waits.and_then(in_text),
            source: sender.and_then(in_text),
            error: last.and_then(|last| last.error.as_ref()?.line),
        }
    }
}

/// Returns the code of the fragment that `source` points into.
fn code_at(program: &ProgramView, source: Source) -> Option<&str> {
    Some(&*program.fragments.get(source.fragment.checked_sub(1)? as usize)?.code)
}

/// Returns a line of a program, without its indentation.
pub fn line_at(program: &ProgramView, source: Source) -> Option<&str> {
    code_at(program, source)?.lines().nth(source.line.checked_sub(1)? as usize).map(str::trim)
}

/// Returns the runtime for samples in a language, if there is one.
pub const fn runtime_of(language: samples::Language) -> Option<Language> {
    match language {
        samples::Language::Python => Some(Language::Python),
        samples::Language::JavaScript => Some(Language::JavaScript),
        samples::Language::Go | samples::Language::Rust | samples::Language::Cli => None,
    }
}

/// Returns an example program, which runs in any world.
pub const fn example(language: Language) -> &'static str {
    match language {
        Language::Python => PYTHON_EXAMPLE,
        Language::JavaScript => JAVASCRIPT_EXAMPLE,
    }
}

const PYTHON_EXAMPLE: &str = r#"kv = await js.create_key_value(bucket="settings", history=5)

for host in ["db-1", "db-2", "db-3"]:
    revision = await kv.put("db.host", host.encode())
    print(host, "is revision", revision)
    await asyncio.sleep(1)
"#;

const JAVASCRIPT_EXAMPLE: &str = r#"const kv = await new Kvm(nc).create("settings", { history: 5 });

for (const host of ["db-1", "db-2", "db-3"]) {
  const revision = await kv.put("db.host", host);
  console.log(host, "is revision", revision);
  await new Promise((resolve) => setTimeout(resolve, 1000));
}
"#;

/// Text patterns that suggest that a line of code is in a certain language.
struct LanguageHints {
    starts: &'static [&'static str],
    ends: &'static [&'static str],
    parts: &'static [&'static str],
}

const PYTHON: LanguageHints = LanguageHints {
    starts: &[
        "#",
        "def ",
        "async def ",
        "async for ",
        "async with ",
        "from ",
        "print(",
        "except",
        "elif ",
    ],
    ends: &[":"],
    parts: &["import nats", "asyncio", "(b\"", "(b'", " b\"", " b'", "True", "False", "None"],
};

const JAVASCRIPT: LanguageHints = LanguageHints {
    starts: &[
        "//",
        "/*",
        "const ",
        "let ",
        "var ",
        "function ",
        "async function ",
        "for await",
        "import {",
    ],
    ends: &[";", ") {"],
    parts: &["console.log", "=>", "@nats-io", "require(", "===", "= new ", "await new "],
};

impl LanguageHints {
    /// Returns the number of lines that match any of the patterns.
    fn count(&self, code: &str) -> usize {
        let has_pattern = |line: &&str| {
            self.starts.iter().any(|pattern| line.starts_with(pattern))
                || self.ends.iter().any(|pattern| line.ends_with(pattern))
                || self.parts.iter().any(|pattern| line.contains(pattern))
        };
        code.lines().map(str::trim).filter(has_pattern).count()
    }
}

/// Returns the language that code is most likely in; none if it could be either.
pub fn guess_language(code: &str) -> Option<Language> {
    let python = PYTHON.count(code);
    let javascript = JAVASCRIPT.count(code);
    let likelier = if python > javascript { Language::Python } else { Language::JavaScript };
    (python != javascript).then_some(likelier)
}

/// Returns whether a dropped file is code for the editor, and not data for a program.
pub fn is_source_file(name: &str) -> bool {
    name.rsplit_once('.').is_some_and(|(_, ending)| matches!(ending, "py" | "js" | "mjs" | "ts"))
}

#[cfg(test)]
mod tests {
    use windtunnel_samples::Code;

    use super::*;

    #[test]
    fn fragments_and_complete_programs_are_recognised() {
        let program = |language| Code::default().program(language);
        for code in [
            "await kv.put(\"db.host\", b\"db-1\")",
            "for new in range(3):\n    print(new)  # a => b",
            PYTHON_EXAMPLE,
            &program(samples::Language::Python),
        ] {
            assert_eq!(guess_language(code), Some(Language::Python), "{code}");
        }
        for code in [
            "await kv.put(\"db.host\", \"db-1\");",
            "const sub = nc.subscribe('a')\nswitch (x) {\n  case 1:\n}",
            JAVASCRIPT_EXAMPLE,
            &program(samples::Language::JavaScript),
        ] {
            assert_eq!(guess_language(code), Some(Language::JavaScript), "{code}");
        }
        assert_eq!(guess_language("await nc.flush()"), None);
    }
}
