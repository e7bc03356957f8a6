//! The imports of a program: what each language can import, and the code that calls for it.

use super::Language;

/// A name that can be imported; in Go, a package.
struct Import {
    name: &'static str,
    /// The code that shows its use. Without one, it is always imported.
    trigger: Option<&'static str>,
}

/// Creates an import that is needed if its name occurs in the code.
const fn import(name: &'static str) -> Import {
    Import { name, trigger: Some(name) }
}

impl Import {
    const fn used_as(self, trigger: &'static str) -> Self {
        Self { trigger: Some(trigger), ..self }
    }

    const fn always(self) -> Self {
        Self { trigger: None, ..self }
    }
}

/// A module with the names that can be imported from it.
struct Module {
    path: &'static str,
    imports: &'static [Import],
}

const PYTHON_MODULES: &[Import] = &[
    import("asyncio").always(),
    import("itertools"),
    import("json").used_as("json."),
    import("random").used_as("random."),
    import("time").used_as("time.monotonic"),
];

const PYTHON_STANDARD_LIBRARY: &[Module] = &[Module {
    path: "datetime",
    imports: &[import("datetime"), import("timedelta"), import("timezone")],
}];

const PYTHON: &[Module] = &[
    Module {
        path: "nats.js.api",
        imports: &[
            import("ConsumerConfig"),
            import("ExternalStream"),
            import("ObjectMeta"),
            import("ObjectMetaOptions"),
            import("Placement"),
            import("RePublish"),
            import("StreamSource"),
            import("SubjectTransform"),
        ],
    },
    Module {
        path: "nats.js.errors",
        imports: &[
            import("APIError"),
            import("KeyNotFoundError"),
            import("KeyWrongLastSequenceError"),
            import("NoStreamResponseError"),
            import("NotFoundError"),
        ],
    },
];

const GO_STANDARD_LIBRARY: &[Import] = &[
    import("context").always(),
    import("encoding/json").used_as("json."),
    import("errors").used_as("errors."),
    import("fmt").used_as("fmt."),
    import("log").always(),
    import("math/rand/v2").used_as("rand."),
    import("os").used_as("os."),
    import("strconv").used_as("strconv."),
    import("strings").used_as("strings."),
    import("time").used_as("time."),
];

const GO_CLIENT: &[Import] = &[
    import("github.com/nats-io/nats.go").always(),
    import("github.com/nats-io/nats.go/jetstream").used_as("jetstream."),
];

const JAVASCRIPT: &[Module] = &[
    Module {
        path: "@nats-io/transport-node",
        imports: &[
            import("connect").always(),
            import("delay").used_as("delay("),
            import("headers").used_as("headers("),
            import("nanos").used_as("nanos("),
        ],
    },
    Module {
        path: "@nats-io/jetstream",
        imports: &[
            import("AckPolicy"),
            import("DeliverPolicy"),
            import("DiscardPolicy"),
            import("RetentionPolicy"),
            import("StorageType"),
            import("StoreCompression"),
            import("jetstream").used_as("jetstream("),
            import("jetstreamManager"),
        ],
    },
    Module { path: "@nats-io/kv", imports: &[import("Kvm")] },
    Module { path: "@nats-io/obj", imports: &[import("Objm")] },
    Module { path: "node:fs/promises", imports: &[import("readFile")] },
];

const RUST: &[Module] = &[
    Module { path: "std::time", imports: &[import("Duration"), import("SystemTime")] },
    Module { path: "async_nats", imports: &[import("Request").used_as("Request::")] },
    Module {
        path: "async_nats::jetstream",
        imports: &[
            import("AckKind"),
            import("consumer").used_as("consumer::"),
            import("kv").used_as("kv::"),
            import("object_store").used_as("object_store::"),
            import("stream").used_as("stream::"),
        ],
    },
    Module {
        path: "async_nats::jetstream::consumer",
        imports: &[import("PullConsumer"), import("pull").used_as("pull::")],
    },
    Module { path: "async_nats::jetstream::context", imports: &[import("PublishErrorKind")] },
    Module { path: "async_nats::jetstream::message", imports: &[import("PublishMessage")] },
    Module { path: "serde_json", imports: &[import("Value"), import("json").used_as("json!")] },
    Module {
        path: "tokio::time",
        imports: &[import("Instant"), import("sleep").used_as("sleep("), import("sleep_until")],
    },
    Module {
        path: "futures_util",
        imports: &[
            import("StreamExt").used_as(".next()"),
            import("TryStreamExt").used_as(".try_next()"),
        ],
    },
];

/// Returns the imports that this code needs. The code must be given without its string literals.
pub(super) fn imports(language: Language, code: &str) -> String {
    match language {
        Language::Python => {
            let from = |path: &str, names: &str| format!("from {path} import {names}\n");
            let modules = used_names(PYTHON_MODULES, code).join("\nimport ");
            let standard = statements(PYTHON_STANDARD_LIBRARY, code, from);
            format!("import {modules}\n{standard}\nimport nats\n{}", statements(PYTHON, code, from))
        }
        Language::Go => [go_group(GO_STANDARD_LIBRARY, code), go_group(GO_CLIENT, code)].join("\n"),
        Language::JavaScript => statements(JAVASCRIPT, code, |path, names| {
            format!("import {{ {names} }} from \"{path}\";\n")
        }),
        Language::Rust => statements(RUST, code, |path, names| {
            if names.contains(',') {
                format!("use {path}::{{{names}}};\n")
            } else {
                format!("use {path}::{names};\n")
            }
        }),
        Language::Cli => String::new(),
    }
}

/// Returns a statement for each module that the code uses. `write` gets its path and the list of used names.
fn statements(modules: &[Module], code: &str, write: fn(&str, &str) -> String) -> String {
    let mut lines = String::new();
    for module in modules {
        let names = used_names(module.imports, code);
        if !names.is_empty() {
            lines.push_str(&write(module.path, &names.join(", ")));
        }
    }
    lines
}

/// Returns a line for each of these packages that the code uses.
fn go_group(packages: &[Import], code: &str) -> String {
    used_names(packages, code).iter().map(|path| format!("\"{path}\"\n")).collect()
}

fn used_names(imports: &[Import], code: &str) -> Vec<&'static str> {
    let is_needed = |import: &&Import| import.trigger.is_none_or(|trigger| is_used(trigger, code));
    imports.iter().filter(is_needed).map(|import| import.name).collect()
}

/// Returns whether code contains a trigger, other than at the end of a longer name.
fn is_used(trigger: &str, code: &str) -> bool {
    // `jetstream::new` uses no module `stream`.
    let is_inside_name = |at: usize| {
        let before = code.get(..at).and_then(|before| before.chars().next_back());
        !trigger.starts_with('.') && before.is_some_and(|c| c.is_ascii_alphanumeric())
    };
    code.match_indices(trigger).any(|(at, _)| !is_inside_name(at))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_program_imports_what_it_uses() {
        assert_eq!(imports(Language::Python, "js.publish()"), "import asyncio\n\nimport nats\n");
        assert_eq!(
            imports(Language::Python, "StreamSource(external=ExternalStream())"),
            "import asyncio\n\nimport nats\nfrom nats.js.api import ExternalStream, StreamSource\n"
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
}
