//! The control port of a running bridge. `bridge fault FILE KIND SERVER FROM TO STREAM` asks the bridge that
//! serves this topology file for a fault, and returns when it is complete. Any other KIND is a fault of the
//! console, such as `bridge fault FILE slow-disk us/n1 50ms`. `bridge type FILE LINE` runs a console line.
//!
//! The port is on the loopback interface, and its address is in `FILE.control`. A connection carries one line
//! of JSON in each direction. So a web page cannot use the port: the first line of HTTP is never JSON.

use std::fs;
use std::io::{self, BufRead, BufReader, Write};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::time::Duration;

use anyhow::{Context, Error, Result, bail};
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt};
use tokio::task::spawn_local;
use tokio::time::{sleep, timeout};
use windtunnel_console as console;
use windtunnel_engine::kernel::ProcState;
use windtunnel_engine::world::faults::{CORRUPT_MESSAGE, CRASH, CUT, LAME_DUCK, PAUSE, STOP};
use windtunnel_engine::world::{FaultKind, Input};

use super::engine::ServerName;
use super::listener::{DEFAULT_HOST, Listener};
use super::serve::Bridge;
use super::{console_client, links, shutdown};

/// The maximum size of a request with its line break, in bytes.
const MAX_REQUEST: u64 = 1 << 20;
/// The time after which a fault is given up.
const TIMEOUT: Duration = Duration::from_secs(50);
/// The pause after a fault, in which all servers learn of it. The tests give a real cluster the same pause.
const SETTLE_TIME: Duration = Duration::from_millis(300);

/// A request to a running bridge.
#[derive(Debug, Serialize, Deserialize)]
enum Request {
    Fault {
        kind: String,
        args: Vec<String>,
    },
    /// A console line for a simulated application.
    Type(String),
}

/// The text to print, or an error message.
type Response = Result<String, String>;

fn address_file(topology: &Path) -> PathBuf {
    topology.with_added_extension("control")
}

/// Runs `bridge fault`.
pub(crate) fn fault_command(args: &[String]) -> Result<()> {
    let [topology, kind, rest @ ..] = args else {
        bail!("usage: bridge fault TOPOLOGY_FILE KIND SERVER FROM TO STREAM");
    };
    send(topology, &Request::Fault { kind: kind.clone(), args: rest.to_vec() }).map(drop)
}

/// Runs `bridge type`.
pub(crate) fn type_command(args: &[String]) -> Result<()> {
    let [topology, line] = args else { bail!("usage: bridge type TOPOLOGY_FILE 'APP> nats ...'") };
    println!("{}", send(topology, &Request::Type(line.clone()))?);
    Ok(())
}

/// Sends a request to the bridge that serves a topology file, and waits for the response.
fn send(topology: &str, request: &Request) -> Result<String> {
    let mut stream = fs::read_to_string(address_file(Path::new(topology)))
        .and_then(TcpStream::connect)
        .with_context(|| format!("no bridge serves {topology}"))?;
    writeln!(stream, "{}", serde_json::to_string(request)?)?;
    let mut line = String::new();
    BufReader::new(stream).read_line(&mut line)?;
    let response: Response = serde_json::from_str(&line).context("the bridge did not answer")?;
    response.map_err(Error::msg)
}

/// Opens the control port, and serves its requests concurrently.
pub(crate) async fn serve(bridge: &Rc<Bridge>, topology: &Path) -> io::Result<()> {
    let listener = Listener::bind(Some(DEFAULT_HOST), 0).await?;
    fs::write(address_file(topology), format!("{DEFAULT_HOST}:{}", listener.port()))?;
    let bridge = Rc::clone(bridge);
    spawn_local(async move {
        loop {
            let (stream, _) = listener.next_connection(&bridge.log).await;
            spawn_local(respond(Rc::clone(&bridge), stream));
        }
    });
    Ok(())
}

async fn respond(bridge: Rc<Bridge>, mut stream: tokio::net::TcpStream) -> Result<()> {
    let result = run_request(&bridge, &mut stream).await;
    bridge.engine.borrow_mut().save()?;
    let response: Response = result.map_err(|error| format!("{error:#}"));
    Ok(stream.write_all(format!("{}\n", serde_json::to_string(&response)?).as_bytes()).await?)
}

/// Reads a request and runs it. Returns the text to print.
async fn run_request(bridge: &Rc<Bridge>, stream: &mut tokio::net::TcpStream) -> Result<String> {
    let mut line = Vec::new();
    tokio::io::BufReader::new(stream.take(MAX_REQUEST)).read_until(b'\n', &mut line).await?;
    if !line.ends_with(b"\n") {
        bail!("a request must be a line of at most {MAX_REQUEST} bytes");
    }
    match serde_json::from_slice(&line)? {
        Request::Fault { kind, args } => {
            let done = timeout(TIMEOUT, apply_fault(bridge, &kind, &args)).await;
            done.context("the fault does not complete")??;
            sleep(SETTLE_TIME).await;
            Ok(String::new())
        }
        Request::Type(line) => console_client::run_line(bridge, &line).await,
    }
}

/// Applies a fault that the bridge implements itself, or else one of the console.
async fn apply_fault(bridge: &Rc<Bridge>, kind: &str, args: &[String]) -> Result<()> {
    // Arguments that a kind does not use are empty.
    let [server, from, to, stream] =
        std::array::from_fn(|n| args.get(n).map_or("", String::as_str));
    let server = || find_server(bridge, server);
    match kind {
        "stop_server" => stop_server(bridge, &server()?, &STOP).await,
        "kill_server" => stop_server(bridge, &server()?, &CRASH).await,
        "lame_duck_server" => shutdown::begin(bridge, &server()?, &LAME_DUCK),
        "pause_server" => bridge.apply_input(&PAUSE.at(server()?.process())),
        "resume_server" => bridge.apply_input(&Input::Resume { process: server()?.process() }),
        "start_server" => start_server(bridge, &server()?).await,
        "cut_link" | "restore_link" => set_link(bridge, from, to, kind == "restore_link").await,
        "corrupt_message" => {
            let stream = Some(stream.to_owned());
            bridge.apply_input(&CORRUPT_MESSAGE.for_stream(server()?.process(), stream))
        }
        _ => apply_console_fault(bridge, &format!("fault {kind} {}", args.join(" "))).await,
    }
}

/// Applies a `fault` line of the console. Then closes the ports of the servers that are down, and reopens
/// those of the others.
async fn apply_console_fault(bridge: &Rc<Bridge>, line: &str) -> Result<()> {
    let parsed = console::parse(line)?;
    let console::Parsed::Run(parsed) = parsed else { bail!("{line:?} does nothing") };
    let fault = console::WorldChange::read(&parsed)
        .with_context(|| format!("{line:?} does nothing"))?
        .map_err(Error::msg)?;
    let inputs = fault.inputs(bridge.engine.borrow().world()).map_err(Error::msg)?;
    for input in &inputs {
        bridge.apply_input(input)?;
    }
    bridge.wait_for_poll().await;
    for server_name in bridge.server_names() {
        if bridge.engine.borrow().takes_clients(&server_name) {
            bridge.reopen_port(&server_name).await?;
        } else {
            bridge.close_port(&server_name);
        }
    }
    Ok(())
}

fn find_server(bridge: &Bridge, server: &str) -> Result<ServerName> {
    let server_names = bridge.server_names();
    let found = server_names.iter().find(|server_name| server_name.server == server).cloned();
    found.with_context(|| {
        let names: Vec<&str> =
            server_names.iter().map(|server_name| &*server_name.server).collect();
        format!("there is no server {server:?}; there are {}", names.join(", "))
    })
}

/// Stops or kills a server, and waits until it is down.
async fn stop_server(
    bridge: &Bridge,
    server: &ServerName,
    fault: &'static FaultKind,
) -> Result<()> {
    shutdown::begin(bridge, server, fault)?;
    while bridge.engine.borrow().state(&server.process()) != Some(ProcState::Down) {
        bridge.wait_for_poll().await;
    }
    Ok(())
}

/// Restarts a server, and opens its port once the world is ready.
async fn start_server(bridge: &Rc<Bridge>, server_name: &ServerName) -> Result<()> {
    bridge.apply_input(&Input::Restart { process: server_name.process() })?;
    while !bridge.engine.borrow().world().is_ready() {
        bridge.wait_for_poll().await;
    }
    Ok(bridge.reopen_port(server_name).await?)
}

/// Cuts or heals the link between two clusters, and waits until their servers have noticed.
async fn set_link(bridge: &Bridge, a: &str, b: &str, is_up: bool) -> Result<()> {
    let heal = Input::Heal { a: a.to_owned(), b: b.to_owned() };
    bridge.apply_input(&if is_up { heal } else { CUT.between(a, b) })?;
    while !links::are_all_in_state(bridge.engine.borrow().world(), a, b, is_up) {
        bridge.wait_for_poll().await;
    }
    Ok(())
}
