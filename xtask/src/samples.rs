//! The code samples that lessons, chapters and the inspector show. All languages and the CLI run against the
//! real nats-server. Python and JavaScript also run in the page's sandbox, against the engine.

use std::path::{Path, PathBuf};

use anyhow::Result;
use xshell::{Shell, cmd};

use crate::util::{TEST_PROFILE, build_binary, executable, files_ending_in, playwright, root};
use crate::{clients, requirements, tools};

/// Writes all samples as programs, and checks them.
pub(crate) fn check(sh: &Shell) -> Result<()> {
    let lesson = build_binary(sh, "lesson", TEST_PROFILE)?;
    let mut files =
        vec!["tests/clients/samples.md".into(), "tests/clients/sample-settings.md".into()];
    for kind in ["chapters", "lessons", "talks"] {
        files.extend(files_ending_in(sh, &Path::new("content").join(kind), ".md")?);
    }
    let folder = root().join("target").join("samples");
    cmd!(sh, "{lesson} programs {folder} {files...}").quiet().run()?;
    run_with_hostile_data(sh)?;
    run_as_fragments(sh, &folder)?;
    run_on_real_server(sh, &folder)
}

/// Runs samples with hostile names and payloads in Bash and in all four languages.
fn run_with_hostile_data(sh: &Shell) -> Result<()> {
    clients::python_script(sh, "hostile.py")?
        .args([build_binary(sh, "show-calls", TEST_PROFILE)?, tools::go(sh)?])
        .env("GOCACHE", tools::folder().join("go-cache"))
        .run()?;
    Ok(())
}

/// Runs the Python and JavaScript samples in the page's sandbox, against the engine.
fn run_as_fragments(sh: &Shell, folder: &Path) -> Result<()> {
    let engine = build_binary(sh, "program", TEST_PROFILE)?;
    playwright(sh, "samples")
        .env("CHROMIUM", requirements::browser()?)
        .env("PROGRAM", engine)
        .env("SNIPPETS", folder.join("snippets.json"))
        .run()?;
    Ok(())
}

fn run_on_real_server(sh: &Shell, folder: &Path) -> Result<()> {
    let _snippets = sh.push_env("SNIPPETS", folder.join("rust.rs"));
    let rust = clients::build_rust_client(sh, "snippets", "dev")?;
    let server = tools::nats_server(sh)?;
    let go = build_go(sh, &folder.join("go"))?;
    clients::python_script(sh, "snippets.py")?
        .args([server, folder.to_owned(), go, rust, tools::nats_cli(sh)?])
        .run()?;
    Ok(())
}

/// Builds the Go samples as one program, with the versions in `tests/clients/go`. Returns its path.
fn build_go(sh: &Shell, folder: &Path) -> Result<PathBuf> {
    for file in sh.read_dir("tests/clients/go")? {
        sh.copy_file(file, folder)?;
    }
    let program = executable(folder, "samples");
    let go = tools::go(sh)?;
    let _folder = sh.push_dir(folder);
    cmd!(sh, "{go} build -buildvcs=false -o {program}")
        .env("GOCACHE", tools::folder().join("go-cache"))
        .env("GOTOOLCHAIN", "local")
        .env("GOWORK", "off")
        .env("CGO_ENABLED", "0")
        .run()?;
    Ok(program)
}
