//! The languages in which calls are shown: the frame of a program, and the imports of what it uses.

use std::fmt::{self, Display};
use std::str::FromStr;

/// The language of an official client, or the command line.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Language {
    /// With nats-py.
    #[default]
    Python,
    /// With the package `jetstream` of nats.go.
    Go,
    /// With the `@nats-io` packages.
    JavaScript,
    /// With async-nats.
    Rust,
    /// Commands of the `nats` CLI.
    Cli,
}

impl Display for Language {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl FromStr for Language {
    type Err = ();

    fn from_str(name: &str) -> Result<Self, ()> {
        Self::ALL.into_iter().find(|language| language.name() == name).ok_or(())
    }
}

impl Language {
    /// All languages, in the order of the columns.
    pub const ALL: [Self; 5] = [Self::Python, Self::Go, Self::JavaScript, Self::Rust, Self::Cli];

    /// Returns the characters that begin a comment.
    pub(super) const fn comment(self) -> &'static str {
        if matches!(self, Self::Python | Self::Cli) { "#" } else { "//" }
    }

    /// Returns its name as readers see it.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Python => "Python",
            Self::Go => "Go",
            Self::JavaScript => "JavaScript",
            Self::Rust => "Rust",
            Self::Cli => "nats CLI",
        }
    }

    /// Returns a level of indentation.
    pub(super) const fn indent(self) -> &'static str {
        match self {
            Self::Go => "\t",
            Self::JavaScript => "  ",
            Self::Python | Self::Rust | Self::Cli => "    ",
        }
    }

    /// Returns the statement that prints a text.
    pub(super) fn print(self, text: &str) -> String {
        let end = if matches!(self, Self::JavaScript | Self::Rust) { ";" } else { "" };
        format!("{}(\"{text}\"){end}", self.print_function())
    }

    /// Returns the name of the function or macro that prints.
    pub(super) const fn print_function(self) -> &'static str {
        match self {
            Self::Python => "print",
            Self::Go => "fmt.Println",
            Self::JavaScript => "console.log",
            Self::Rust => "println!",
            Self::Cli => "",
        }
    }

    /// Returns the setup lines that a program may need before its call. Each begins with a trigger and a
    /// space; the rest of the line is added if the call contains the trigger.
    pub(super) const fn setup(self) -> &'static str {
        match self {
            Self::Python => "js. js = nc.jetstream()",
            Self::Go => "js. js, err := jetstream.New(nc)?",
            Self::JavaScript => {
                "js. const js = jetstream(nc);\njsm. const jsm = await jetstreamManager(nc);"
            }
            Self::Rust => "js. let js = async_nats::jetstream::new(client.clone());",
            Self::Cli => "",
        }
    }

    /// Returns the frame of a program, indented by four spaces a level.
    pub(super) const fn frame(self) -> &'static str {
        match self {
            Self::Python => PYTHON,
            Self::Go => GO,
            Self::JavaScript => JAVASCRIPT,
            Self::Rust => RUST,
            Self::Cli => "$body\n",
        }
    }

    /// Returns the imports that this code needs. The code must be given without its string literals.
    pub(super) fn imports(self, code: &str) -> String {
        let mut lines = String::new();
        for line in self.importable().lines() {
            let mut words = line.split(' ');
            let module = words.next().unwrap_or_default();
            let mut names: Vec<&str> = Vec::new();
            for word in words {
                let (name, trigger) = word.split_once('=').unwrap_or((word, word));
                if is_used(trigger, code) {
                    names.push(name);
                }
            }
            if names.is_empty() && !module.is_empty() {
                continue;
            }
            let names = names.join(", ");
            lines.push_str(&match self {
                Self::Python => format!("from {module} import {names}"),
                Self::Go if module.is_empty() => String::new(),
                Self::Go => format!("\"{module}\""),
                Self::JavaScript => format!("import {{ {names} }} from \"{module}\";"),
                Self::Rust if names.contains(',') => format!("use {module}::{{{names}}};"),
                Self::Rust => format!("use {module}::{names};"),
                Self::Cli => String::new(),
            });
            lines.push('\n');
        }
        lines
    }

    /// Returns a line for each module: its path, then the names that can be imported from it. A name is
    /// imported if it occurs in the code. With `name=trigger`, it is imported if the trigger occurs, and
    /// always if the trigger is empty.
    const fn importable(self) -> &'static str {
        match self {
            Self::Python => {
                "nats.js.api ExternalStream ObjectMeta ObjectMetaOptions StreamSource SubjectTransform\n\
                 nats.js.errors KeyWrongLastSequenceError"
            }
            Self::Go => {
                "context =\n\
                 errors errors.\n\
                 fmt fmt.\n\
                 log =\n\
                 os os.\n\
                 time time.\n\
                 \n\
                 github.com/nats-io/nats.go =\n\
                 github.com/nats-io/nats.go/jetstream jetstream."
            }
            Self::JavaScript => {
                "@nats-io/transport-node connect= headers=headers( nanos=nanos(\n\
                 @nats-io/jetstream AckPolicy DeliverPolicy DiscardPolicy RetentionPolicy StorageType \
                 StoreCompression jetstream=jetstream( jetstreamManager\n\
                 @nats-io/kv Kvm\n\
                 @nats-io/obj Objm\n\
                 node:fs/promises readFile"
            }
            Self::Rust => {
                "std::time Duration\n\
                 async_nats::jetstream AckKind consumer=consumer:: kv=kv:: object_store=object_store:: \
                 stream=stream::\n\
                 async_nats::jetstream::consumer PullConsumer pull=pull::\n\
                 futures_util StreamExt=.next() TryStreamExt=.try_next()"
            }
            Self::Cli => "",
        }
    }
}

/// Returns whether code contains a trigger, other than at the end of a longer name. An empty trigger always
/// counts.
fn is_used(trigger: &str, code: &str) -> bool {
    // `jetstream::new` uses no module `stream`.
    let is_inside_name = |at: usize| {
        let before = code.get(..at).and_then(|before| before.chars().next_back());
        !trigger.starts_with('.') && before.is_some_and(|c| c.is_ascii_alphanumeric())
    };
    trigger.is_empty() || code.match_indices(trigger).any(|(at, _)| !is_inside_name(at))
}

const PYTHON: &str = r#"# pip install nats-py
import asyncio

import nats
$imports


async def main():
    nc = await nats.connect("nats://localhost:4222")
    $body
    await nc.drain()


asyncio.run(main())
"#;

const GO: &str = r#"// go get github.com/nats-io/nats.go
package main

import (
    $imports
)

func main() {
    if err := run(context.Background()); err != nil {
        log.Fatal(err)
    }
}

func run(ctx context.Context) error {
    nc, err := nats.Connect("nats://localhost:4222")
    if err != nil {
        return err
    }
    defer nc.Close()
    $body
    return nil
}
"#;

const JAVASCRIPT: &str = r#"// In a file with the extension .mjs.
// npm install @nats-io/transport-node @nats-io/jetstream @nats-io/kv @nats-io/obj
$imports

const nc = await connect({ servers: "nats://localhost:4222" });
$body
await nc.drain();
"#;

const RUST: &str = r#"// cargo add async-nats futures-util tokio --features tokio/full
$imports

#[tokio::main]
async fn main() -> Result<(), async_nats::Error> {
    let client = async_nats::connect("nats://localhost:4222").await?;
    $body
    client.flush().await?;
    Ok(())
}
"#;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_program_imports_what_it_uses() {
        let imports = |language: Language, code| language.imports(code);
        assert_eq!(imports(Language::Python, "js.publish()"), "");
        assert_eq!(
            imports(Language::Python, "StreamSource(external=ExternalStream())"),
            "from nats.js.api import ExternalStream, StreamSource\n"
        );
        assert_eq!(
            imports(Language::Go, "fmt.Println()"),
            "\"context\"\n\"fmt\"\n\"log\"\n\n\"github.com/nats-io/nats.go\"\n"
        );
        assert_eq!(
            imports(Language::JavaScript, "new Kvm(nc)"),
            "import { connect } from \"@nats-io/transport-node\";\nimport { Kvm } from \"@nats-io/kv\";\n"
        );
        assert_eq!(
            imports(Language::Rust, "jetstream::new(), kv::Config, Duration::ZERO"),
            "use std::time::Duration;\nuse async_nats::jetstream::kv;\n"
        );
    }

    #[test]
    fn languages_are_found_by_their_names() {
        for language in Language::ALL {
            assert_eq!(language.to_string().parse(), Ok(language));
        }
        assert_eq!("Cobol".parse::<Language>(), Err(()));
    }
}
