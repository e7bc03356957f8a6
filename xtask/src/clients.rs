//! Programs with official clients: each runs on the real nats-server and on the bridge, and must print the
//! same, section by section.

use std::env;
use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};
use xshell::{Cmd, Shell, cmd};

use crate::server::Server;
use crate::tools;
use crate::util::{TEST_PROFILE, build_binary, executable, root};

/// The maximum number of runs of a program on the real server, to get the same output as on the bridge.
const ATTEMPTS: usize = 3;

/// Runs nats-py on both servers, and lets nats-py and the engine's own client read each other's data. Then
/// checks who can reach the bridge.
pub(crate) fn python(sh: &Shell) -> Result<()> {
    let servers = servers(sh)?;
    let [_, bridge] = &servers;
    compare_servers("nats-py", &servers, |program| {
        run_client(python_script(sh, "api_tour.py")?, program)
    })?;
    python_script(sh, "interop.py")?.arg(bridge).run()?;
    python_script(sh, "bridge_access.py")?.arg(bridge).run()?;
    Ok(())
}

/// Starts and stops both servers with all options and signals of the bridge, and runs the same races on both.
pub(crate) fn process(sh: &Shell) -> Result<()> {
    let servers = servers(sh)?;
    compare_servers("options", &servers, |program| {
        Ok(python_script(sh, "server_options.py")?.arg(program).read()?)
    })?;
    python_script(sh, "races.py")?.args(&servers).run()?;
    Ok(())
}

/// Runs async-nats on both servers.
pub(crate) fn rust(sh: &Shell) -> Result<()> {
    let client = build_rust_client(sh, "api-tour", "dev")?;
    compare_servers("async-nats", &servers(sh)?, |program| {
        run_client(cmd!(sh, "{client}"), program)
    })
}

/// Runs nats.js on both servers.
pub(crate) fn node(sh: &Shell) -> Result<()> {
    compare_servers("nats.js", &servers(sh)?, |program| {
        run_client(cmd!(sh, "node tests/clients/node/api-tour.mjs"), program)
    })
}

/// Returns a call of a script in `tests/clients/python`, which can import nats-py and `goldenlib`.
pub(crate) fn python_script<'a>(sh: &'a Shell, name: &str) -> Result<Cmd<'a>> {
    let python = tools::python(sh)?;
    let libraries = env::join_paths([tools::nats_py(sh)?, root().join("tests/conformance")])?;
    Ok(cmd!(sh, "{python} tests/clients/python/{name}").env("PYTHONPATH", libraries))
}

/// Builds a program of `tests/clients/rust` with a profile of Cargo, and returns its path.
pub(crate) fn build_rust_client(sh: &Shell, name: &str, profile: &str) -> Result<PathBuf> {
    let target = root().join("target").join("clients");
    cmd!(
        sh,
        "cargo build --locked --manifest-path tests/clients/rust/Cargo.toml --target-dir {target}"
    )
    .args(["--bin", name, "--profile", profile])
    .run()?;
    Ok(executable(&target.join(if profile == "dev" { "debug" } else { profile }), name))
}

/// Starts a server, runs a client with the server's URL as its argument, and returns the client's output.
pub(crate) fn run_client(client: Cmd<'_>, server_program: &Path) -> Result<String> {
    let server = Server::start(server_program)?;
    Ok(client.arg(&server.url).read()?)
}

/// Returns the paths of the real server and the bridge.
fn servers(sh: &Shell) -> Result<[PathBuf; 2]> {
    Ok([tools::nats_server(sh)?, build_binary(sh, "bridge", TEST_PROFILE)?])
}

/// Runs a program on both servers and compares the output. On a busy machine, the real server is sometimes
/// slower than a program waits for, so it gets more attempts. The bridge does not.
fn compare_servers(
    what: &str,
    servers: &[PathBuf; 2],
    run: impl Fn(&Path) -> Result<String>,
) -> Result<()> {
    let [real, bridge] = servers;
    let found = run(bridge)?;
    let attempt = || run(real).and_then(|expected| compare_output(what, &expected, &found));
    for _ in 1..ATTEMPTS {
        match attempt() {
            Ok(()) => return Ok(()),
            Err(error) => println!("{what}: {error:#}; once more on the real server"),
        }
    }
    attempt()
}

/// Compares a program's output on the real server with that on the bridge. Each part of it begins with a
/// heading `section NAME`.
fn compare_output(what: &str, real: &str, bridge: &str) -> Result<()> {
    const HEADING: &str = "\nsection ";
    for (expected, found) in real.split(HEADING).zip(bridge.split(HEADING)) {
        if expected == found {
            continue;
        }
        println!("{what}: {} differs", expected.lines().next().unwrap_or_default());
        print_extra_lines("the real server", expected, found);
        print_extra_lines("the bridge", found, expected);
    }
    ensure!(!real.is_empty(), "{what} printed nothing");
    ensure!(real == bridge, "{what} does not print the same on both servers");
    println!("{what}: {} lines, the same on both servers", real.lines().count());
    Ok(())
}

/// Prints the lines of one server's output that the other's output lacks.
fn print_extra_lines(server: &str, output: &str, other_output: &str) {
    for line in output.lines() {
        if !other_output.lines().any(|other| other == line) {
            println!("    only {server}: {line}");
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    fn outputs_match(real: &'static str, bridge: &'static str) -> bool {
        let servers = [PathBuf::from("real"), PathBuf::from("bridge")];
        let run =
            |server: &Path| Ok(if server == Path::new("real") { real } else { bridge }.to_string());
        compare_servers("test", &servers, run).is_ok()
    }

    #[test]
    fn differences_in_lines_order_or_sections_fail_the_comparison() {
        assert!(outputs_match("section a\n  1\n  2\n", "section a\n  1\n  2\n"));
        assert!(!outputs_match("section a\n  1\n  2\n", "section a\n  2\n  1\n"));
        assert!(!outputs_match("section a\n  1\n", "section a\n"));
        assert!(!outputs_match("section a\n  1\n", "section a\n  1\n  1\n"));
        assert!(!outputs_match("section a\nsection b\n", "section a\n"));
        assert!(!outputs_match("section a\n", "section a\nsection b\n"));
        assert!(!outputs_match("", ""));
    }

    #[test]
    fn only_the_real_server_gets_more_attempts() {
        let [real, bridge] = [PathBuf::from("real"), PathBuf::from("bridge")];
        // Lets the first `failures` runs on one server fail. Returns whether the comparison passes, and the
        // number of runs on that server.
        let runs = |failing: &Path, failures: usize| {
            let runs = Cell::new(0);
            let result = compare_servers("test", &[real.clone(), bridge.clone()], |server| {
                if server == failing {
                    runs.set(runs.get() + 1);
                    if runs.get() <= failures {
                        anyhow::bail!("a timeout");
                    }
                }
                Ok("section a\n  1\n".to_string())
            });
            (result.is_ok(), runs.get())
        };
        assert_eq!(runs(&real, ATTEMPTS - 1), (true, ATTEMPTS));
        assert_eq!(runs(&real, ATTEMPTS), (false, ATTEMPTS));
        assert_eq!(runs(&bridge, 1), (false, 1));
    }
}
