//! The languages in which calls are shown: their syntax, and the frame and setup of a program.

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

    /// Returns the name of its client, within a sentence.
    pub(super) const fn client(self) -> &'static str {
        match self {
            Self::Python => "nats-py",
            Self::Go => "nats.go",
            Self::JavaScript => "nats.js",
            Self::Rust => "async-nats",
            Self::Cli => "the CLI",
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

    /// Returns the lines that a program may need before its call.
    pub(super) const fn setup(self) -> &'static [SetupLine] {
        match self {
            Self::Python => &[SetupLine { trigger: "js.", code: "js = nc.jetstream()" }],
            Self::Go => &[SetupLine { trigger: "js.", code: "js, err := jetstream.New(nc)?" }],
            Self::JavaScript => &[
                SetupLine { trigger: "js.", code: "const js = jetstream(nc);" },
                SetupLine { trigger: "jsm.", code: "const jsm = await jetstreamManager(nc);" },
            ],
            Self::Rust => &[SetupLine {
                trigger: "js.",
                code: "let js = async_nats::jetstream::new(client.clone());",
            }],
            Self::Cli => &[],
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
}

/// A line that a program may need before its call.
pub(super) struct SetupLine {
    /// The line is added if the call contains this text.
    pub(super) trigger: &'static str,
    pub(super) code: &'static str,
}

const PYTHON: &str = r#"# pip install nats-py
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

const RUST: &str = r#"// cargo add async-nats futures-util rand serde_json tokio --features tokio/full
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
    fn languages_are_found_by_their_names() {
        for language in Language::ALL {
            assert_eq!(language.to_string().parse(), Ok(language));
        }
        assert_eq!("Cobol".parse::<Language>(), Err(()));
    }
}
