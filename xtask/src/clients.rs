//! Programs with official clients: each runs on the real nats-server and on the bridge, and must print the
//! same, section by section.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread::sleep;
use std::time::Duration;

use crate::bridge;
use crate::failure::Failure;
use crate::place::{Place, files_in};
use crate::run::{Call, file_name};
use crate::tools;

/// The longest time until a server prints its address, in steps of 50 ms.
const START_STEPS: u32 = 400;
/// The number of times a program may run on the real server until its output is the same as on the bridge.
const ATTEMPTS: usize = 3;

/// Runs nats-py on both servers, starts both with all options of the bridge, and lets nats-py and the
/// engine's own client read each other's data.
pub(crate) fn python(place: &Place) -> Result<(), Failure> {
    let servers = servers(place)?;
    let packages = tools::ensure_nats_py(place)?;
    let python = |words: &[&str]| {
        Call::python(&format!("tests/clients/python/{}", words[0]), place)
            .args(&words[1..])
            .env("PYTHONPATH", &packages)
    };
    same("starting", &servers, |server| {
        python(&["starting.py", &server.to_string_lossy()]).listen()
    })?;
    same("nats-py", &servers, |server| {
        let running = Running::start(server, place)?;
        python(&["programme.py", &running.url]).listen()
    })?;
    // The engine's own client uses the same buckets.
    let [_, bridge] = &servers;
    python(&["interop.py", &bridge.to_string_lossy()]).run()
}

/// Runs the programs that lessons and inspector show against the real server, and compiles those in Go.
pub(crate) fn samples(place: &Place) -> Result<(), Failure> {
    let server = tools::ensure_nats_server(place)?;
    let packages = tools::ensure_nats_py(place)?;
    tools::ensure_node_packages(place)?;
    let mut lessons = files_in(&place.file("lessons"))?;
    lessons.retain(|path| path.extension().is_some_and(|extension| extension == "md"));
    let folder = place.file("target/samples");
    Call::cargo(place)
        .args(["run", "--quiet", "--profile", "test", "--no-default-features"])
        .args(["--features=cli", "--bin", "lesson", "--", "programs"])
        .arg(&folder)
        .args(lessons)
        .arg(place.file("tests/clients/samples.md"))
        .run()?;
    compile_go(place, &folder.join("go"))?;
    let programs = folder.join("rust.rs").to_string_lossy().into_owned();
    let rust = build_with(place, "snippets", &[], &[("SNIPPETS", &programs)])?;
    Call::python("tests/clients/python/snippets.py", place)
        .arg(server)
        .arg(folder)
        .arg(rust)
        .env("PYTHONPATH", packages)
        .run()
}

/// Compiles programs in Go against the signatures in `tests/clients/go`.
fn compile_go(place: &Place, folder: &Path) -> Result<(), Failure> {
    let go = tools::ensure_go(place)?;
    let signatures = place.file("tests/clients/go");
    let module = format!(
        "module samples\n\ngo 1.21\n\nrequire github.com/nats-io/nats.go v1.53.1\n\n\
         replace github.com/nats-io/nats.go => {}\n",
        signatures.display()
    );
    let file = folder.join("go.mod");
    fs::write(&file, module).map_err(Failure::file(&file))?;
    Call::new(&go, place)
        .arg("-C")
        .arg(folder)
        .args(["build", "./..."])
        .env("GOCACHE", place.tools().join("go-cache"))
        .env("GOFLAGS", "-mod=mod")
        .env("GOPROXY", "off")
        .env("GOTOOLCHAIN", "local")
        .env("GOWORK", "off")
        .run()
}

/// Runs async-nats on both servers.
pub(crate) fn rust(place: &Place) -> Result<(), Failure> {
    let programme = build(place, "programme", &[])?;
    same("async-nats", &servers(place)?, |server| {
        let running = Running::start(server, place)?;
        Call::new(&programme, place).arg(&running.url).listen()
    })
}

/// Runs NATS's client for JavaScript on both servers.
pub(crate) fn node(place: &Place) -> Result<(), Failure> {
    let servers = servers(place)?;
    tools::ensure_node_packages(place)?;
    same("nats.js", &servers, |server| {
        let running = Running::start(server, place)?;
        let programme = place.file("tests/clients/node/programme.mjs");
        Call::new("node", place).arg(programme).arg(&running.url).listen()
    })
}

/// Builds a program of the async-nats crate. Returns its path.
pub(crate) fn build(place: &Place, name: &str, flags: &[&str]) -> Result<PathBuf, Failure> {
    build_with(place, name, flags, &[])
}

/// The same with environment variables for the compiler.
fn build_with(
    place: &Place,
    name: &str,
    flags: &[&str],
    variables: &[(&str, &str)],
) -> Result<PathBuf, Failure> {
    let target = place.file("target/clients");
    let call = Call::cargo(place)
        .args(["build", "--locked", "--bin", name, "--manifest-path"])
        .arg(place.file("tests/clients/rust/Cargo.toml"))
        .arg("--target-dir")
        .arg(&target)
        .args(flags);
    variables.iter().fold(call, |call, (name, value)| call.env(name, value)).run()?;
    let profile = if flags.contains(&"--release") { "release" } else { "debug" };
    Ok(target.join(profile).join(file_name(name)))
}

/// Returns the paths of the real server and the bridge.
fn servers(place: &Place) -> Result<[PathBuf; 2], Failure> {
    Ok([tools::ensure_nats_server(place)?, bridge::build(place)?])
}

/// A running server process.
pub(crate) struct Running {
    child: Child,
    folder: PathBuf,
    /// The URL for clients.
    pub(crate) url: String,
}

impl Running {
    /// Starts a server with JetStream on a free port of this machine.
    pub(crate) fn start(program: &Path, place: &Place) -> Result<Self, Failure> {
        // Another lane may run the same server.
        let name = program.file_stem().unwrap_or_default().to_string_lossy();
        let folder = place.file("target/clients").join(format!("{name}-{}", std::process::id()));
        // Removes what an interrupted run with the same number has left.
        let _ = fs::remove_dir_all(&folder);
        fs::create_dir_all(&folder).map_err(Failure::file(&folder))?;
        let child = Command::new(program)
            .args(["-a", "127.0.0.1", "-p", "-1", "-js", "-sd"])
            .arg(folder.join("store"))
            .arg("--ports_file_dir")
            .arg(&folder)
            .arg("-l")
            .arg(folder.join("log"))
            .stdin(Stdio::null())
            .spawn()
            .map_err(|source| Failure::Start {
                program: program.to_string_lossy().into_owned(),
                source,
            })?;
        let ports = folder.join(format!("nats-server_{}.ports", child.id()));
        let mut running = Self { child, folder, url: String::new() };
        for _ in 0..START_STEPS {
            if let Some(url) = fs::read_to_string(&ports).ok().as_deref().and_then(url) {
                running.url = url;
                return Ok(running);
            }
            sleep(Duration::from_millis(50));
        }
        let log = running.folder.join("log");
        Err(Failure::Absent(format!(
            "{} does not start; its log is {}",
            program.display(),
            log.display()
        )))
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        // It may have ended by itself.
        let _ = self.child.kill();
        let _ = self.child.wait();
        // Its log is of use only if it did not start.
        let unneeded =
            if self.url.is_empty() { self.folder.join("store") } else { self.folder.clone() };
        let _ = fs::remove_dir_all(unneeded);
    }
}

/// Returns the first client address in a ports file.
fn url(ports: &str) -> Option<String> {
    let (_, rest) = ports.split_once("\"nats://")?;
    let (address, _) = rest.split_once('"')?;
    Some(format!("nats://{address}"))
}

/// Runs a program on both servers and compares the output. On a busy machine, the real server is sometimes
/// slower than a program waits for, so it gets more attempts. The bridge does not.
fn same(
    what: &str,
    servers: &[PathBuf; 2],
    run: impl Fn(&Path) -> Result<String, Failure>,
) -> Result<(), Failure> {
    let [real, bridge] = servers;
    let found = run(bridge)?;
    let attempt = || run(real).and_then(|expected| compare(what, &expected, &found));
    for _ in 1..ATTEMPTS {
        match attempt() {
            Ok(()) => return Ok(()),
            Err(failure) => println!("{what}: {failure}; once more on the real server"),
        }
    }
    attempt()
}

/// Compares a program's output on the real server with that on the bridge.
fn compare(what: &str, real: &str, bridge: &str) -> Result<(), Failure> {
    let (expected, found) = (sections(real), sections(bridge));
    let mut different = 0;
    for (name, lines) in &expected {
        let own = found.iter().find(|(own, _)| own == name).map_or(&[][..], |(_, lines)| lines);
        let missing = lines.iter().filter(|line| !own.contains(line));
        let surplus = own.iter().filter(|line| !lines.contains(line));
        if lines == own {
            continue;
        }
        different += 1;
        println!("{what}: {name} differs");
        missing.for_each(|line| println!("    only the real server: {line}"));
        surplus.for_each(|line| println!("    only the bridge:      {line}"));
    }
    if different > 0 || expected.len() != found.len() || expected.is_empty() {
        return Err(Failure::Absent(format!(
            "{what} does not print the same on both servers: {different} of {} sections differ",
            expected.len()
        )));
    }
    let lines: usize = expected.iter().map(|(_, lines)| lines.len()).sum();
    println!("{what}: {} sections, {lines} lines, the same over both servers", expected.len());
    Ok(())
}

/// Splits the output at the headings `section NAME`.
fn sections(text: &str) -> Vec<(String, Vec<String>)> {
    let mut sections: Vec<(String, Vec<String>)> = Vec::new();
    for line in text.lines() {
        match (line.strip_prefix("section "), sections.last_mut()) {
            (Some(name), _) => sections.push((name.to_string(), Vec::new())),
            (None, Some((_, lines))) => lines.push(line.trim().to_string()),
            (None, None) => {}
        }
    }
    sections
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    fn compared(real: &'static str, bridge: &'static str) -> bool {
        let servers = [PathBuf::from("real"), PathBuf::from("bridge")];
        let run =
            |server: &Path| Ok(if server == Path::new("real") { real } else { bridge }.to_string());
        same("test", &servers, run).is_ok()
    }

    #[test]
    fn differences_are_noticed() {
        assert!(compared("section a\n  1\n  2\n", "section a\n  1\n  2\n"));
        assert!(!compared("section a\n  1\n  2\n", "section a\n  2\n  1\n"));
        assert!(!compared("section a\n  1\n", "section a\n"));
        assert!(!compared("section a\n  1\n", "section a\n  1\n  1\n"));
        assert!(!compared("section a\nsection b\n", "section a\n"));
        assert!(!compared("section a\n", "section a\nsection b\n"));
        assert!(!compared("", ""));
    }

    #[test]
    fn only_the_real_server_gets_more_attempts() {
        let [real, bridge] = [PathBuf::from("real"), PathBuf::from("bridge")];
        // Returns the number of runs until the result, if the first ones of one server fail.
        let runs = |failing: &Path, failures: usize| {
            let runs = Cell::new(0);
            let result = same("test", &[real.clone(), bridge.clone()], |server| {
                if server == failing {
                    runs.set(runs.get() + 1);
                    if runs.get() <= failures {
                        return Err(Failure::Absent("a timeout".to_string()));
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

    #[test]
    fn the_address_is_found_in_a_ports_file() {
        let ports = r#"{"monitoring":["http://127.0.0.1:8222"],"nats":["nats://127.0.0.1:4222"]}"#;
        assert_eq!(url(ports), Some("nats://127.0.0.1:4222".to_string()));
        assert_eq!(url("{\"nats\":[\"na"), None);
    }
}
