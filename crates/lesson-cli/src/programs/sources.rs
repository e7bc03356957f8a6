//! Writes the source files of the programs. Those in Go become one binary, and those in Rust another; its
//! argument is the number of a program. All take the server's address from `NATS_URL`.

use std::path::Path;
use std::{fs, io};

use windtunnel_samples::{Code, Language};

/// The address to which a shown program connects.
const URL: &str = "\"nats://localhost:4222\"";

/// Returns the name of a language in `snippets.json`.
pub(super) const fn name(language: Language) -> &'static str {
    match language {
        Language::Python => "python",
        Language::Go => "go",
        Language::JavaScript => "javascript",
        Language::Rust => "rust",
        Language::Cli => "cli",
    }
}

pub(super) fn write(folder: &Path, codes: &[Code]) -> io::Result<()> {
    // Programs of an earlier run would be compiled, too.
    for old in ["go", "node"].map(|name| folder.join(name)) {
        if old.exists() {
            fs::remove_dir_all(&old)?;
        }
        fs::create_dir_all(&old)?;
    }
    let programs = |language| {
        let shown =
            codes.iter().enumerate().filter(move |(_, code)| code.title_in(language).is_some());
        shown.map(move |(n, code)| (n, code.program(language)))
    };
    for (n, program) in programs(Language::JavaScript) {
        fs::write(
            folder.join(format!("node/p{n}.mjs")),
            program.replace(URL, "process.env.NATS_URL"),
        )?;
    }
    // Each file has imports of its own, so one package is enough.
    for (n, program) in programs(Language::Go) {
        let program = program
            .replace(
                "func main() {",
                &format!("func init() {{ programs[\"{n}\"] = main{n} }}\n\nfunc main{n}() {{"),
            )
            .replace("err := run(", &format!("err := run{n}("))
            .replace("func run(", &format!("func run{n}("))
            .replace(URL, "url");
        fs::write(folder.join(format!("go/p{n}.go")), program)?;
    }
    let mut modules = String::new();
    let mut arms = String::new();
    for (n, program) in programs(Language::Rust) {
        let program = program.replace(URL, "crate::url()?");
        let program = program.replace("#[tokio::main]\nasync fn", "pub async fn");
        modules.push_str(&format!("mod p{n} {{\n{program}}}\n"));
        arms.push_str(&format!("        {n} => Box::pin(p{n}::main()).await,\n"));
    }
    let run = format!(
        "pub async fn run(program: usize) -> Result<(), async_nats::Error> {{\n    match program \
         {{\n{arms}        _ => Err(\"no such program\".into()),\n    }}\n}}\n"
    );
    write_if_changed(&folder.join("rust.rs"), &(modules + &run))
}

/// Writes a file if it has changed, so that it is not compiled again.
fn write_if_changed(path: &Path, text: &str) -> io::Result<()> {
    let is_same = fs::read_to_string(path).is_ok_and(|old| old == text);
    if is_same { Ok(()) } else { fs::write(path, text) }
}
