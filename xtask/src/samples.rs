//! The code samples that lessons and the inspector show: Go is compiled, and the other languages run against
//! the real nats-server. Python and JavaScript also run in the page's sandbox, against the engine.

use std::path::Path;

use anyhow::Result;
use xshell::{Shell, cmd};

use crate::util::{TEST_PROFILE, build_binary, files_ending_in, playwright, root};
use crate::{clients, requirements, tools};

const NATS_GO: &str = "github.com/nats-io/nats.go";
const NATS_GO_VERSION: &str = "v1.53.1";

/// Writes all samples as programs, and checks them.
pub(crate) fn check(sh: &Shell) -> Result<()> {
    let lesson = build_binary(sh, "lesson", TEST_PROFILE)?;
    let mut lessons = files_ending_in(sh, Path::new("content/lessons"), ".md")?;
    lessons.extend(files_ending_in(sh, Path::new("content/talks"), ".md")?);
    let folder = root().join("target").join("samples");
    cmd!(sh, "{lesson} programs {folder} {lessons...} tests/clients/samples.md").quiet().run()?;
    compile_go(sh, &folder.join("go"))?;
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
    clients::python_script(sh, "snippets.py")?.arg(server).arg(folder).arg(rust).run()?;
    Ok(())
}

/// Compiles the Go samples against the real nats.go, or against our stub where that cannot be downloaded.
fn compile_go(sh: &Shell, folder: &Path) -> Result<()> {
    let go = tools::go(sh)?;
    let _folder = sh.push_dir(folder);
    let go = || {
        cmd!(sh, "{go}")
            .env("GOCACHE", tools::folder().join("go-cache"))
            .env("GOTOOLCHAIN", "local")
            .env("GOWORK", "off")
    };
    let module = format!("module samples\n\ngo 1.21\n\nrequire {NATS_GO} {NATS_GO_VERSION}\n");
    sh.write_file("go.mod", &module)?;
    let against = if go().args(["mod", "download", NATS_GO]).run().is_ok() {
        format!("the real {NATS_GO} {NATS_GO_VERSION}")
    } else {
        let stub = root().join("tests/clients/go");
        sh.write_file("go.mod", format!("{module}\nreplace {NATS_GO} => {stub:?}\n"))?;
        format!("our STUB in tests/clients/go only: {NATS_GO} cannot be downloaded here")
    };
    go().args(["build", "-mod=mod", "./..."]).run()?;
    println!("The Go samples compile against {against}.");
    Ok(())
}
