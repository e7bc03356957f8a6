//! Startup and shutdown, with the log lines and files of nats-server.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use anyhow::{Context, Result, anyhow};
use tokio::task::spawn_local;
use windtunnel_engine::kernel::Rng;
use windtunnel_engine::nats::api::{API_LEVEL, SERVER_VERSION};
use windtunnel_engine::world::Topology;
use windtunnel_engine::world::faults::STOP;

use super::address::{address, local_address};
use super::clock::unix_ns;
use super::engine::{Engine, ServerName};
use super::input_log::{FILE_NAME, StoredLog};
use super::listener::{DEFAULT_HOST, Listener};
use super::log::Log;
use super::monitor::Monitor;
use super::options::Options;
use super::serve::Bridge;
use super::{control, shutdown, signals, topology};

const DEFAULT_PORT: i32 = 4222;

/// Serves a lone server until a signal ends the process.
pub(crate) async fn server(options: &Options) -> Result<()> {
    let log = open_log(options)?;
    let seed = seed();
    let stored = if options.jetstream { open_store(&log, options)? } else { None };
    // A replayed server keeps the name that it generated in its first run.
    let logged_name = || stored.as_ref()?.topology()?.clusters.first()?.servers.first().cloned();
    let name = options.name.clone().or_else(logged_name).unwrap_or_else(|| server_id(seed));
    log.info("Starting nats-server");
    log.info(format!("  Version:  {SERVER_VERSION} (simulated by windtunnel, in memory)"));
    log.info(format!("  Name:     {name}"));
    if let Some(config) = &options.config {
        log.info(format!("Using configuration file: {}", config.display()));
    }
    for notice in &options.notices {
        log.warn(notice);
    }
    let client_listener =
        bind(&log, options.host.as_deref(), options.port.unwrap_or(DEFAULT_PORT)).await?;
    let host = options.host.as_deref().unwrap_or(DEFAULT_HOST);
    let port = client_listener.port();
    let http_host = options.http_host.as_deref().or(options.host.as_deref());
    let monitor = match options.http_port {
        None | Some(0) => None,
        Some(port) => Some(bind(&log, http_host, port).await?),
    };
    let server_name = ServerName { cluster: "bridge".to_owned(), server: name };
    let settings = BTreeMap::from([(server_name.server.clone(), options.settings(port))]);
    let cluster = topology::cluster(&server_name.cluster, options.domain.clone(), settings);
    let topology =
        Topology { seed, clusters: vec![cluster], ..Topology::single(&server_name.cluster, &[]) };
    let engine = start_engine(&log, topology, stored)?;
    let start = engine.world().now();
    let bridge = Bridge::new(engine, log);
    if options.jetstream {
        announce_jetstream(&bridge.log, options);
    }
    let mut ports = vec![("nats", format!("nats://{}", local_address(host, port)))];
    if let Some(listener) = monitor {
        let http_port = listener.port();
        let http_host = http_host.unwrap_or(DEFAULT_HOST).to_owned();
        bridge.log.info(format!("Starting http monitor on {}", address(&http_host, http_port)));
        ports.push(("monitoring", format!("http://{}", local_address(&http_host, http_port))));
        let store_dir = store_dir(options).map(|dir| dir.display().to_string()).unwrap_or_default();
        let bridge = Rc::clone(&bridge);
        let server_name = server_name.clone();
        Monitor { bridge, server_name, http_host, http_port, store_dir, start }.serve(listener);
    }
    let listening = address(host, port);
    bridge.listen(server_name, client_listener);
    let ports_file = write_files(options, &ports)?;
    bridge.log.info(format!("Listening for client connections on {listening}"));
    bridge.log.info("Server is ready");
    run(&bridge, ports_file.as_deref()).await
}

/// Serves every server of a topology until a signal ends the process.
pub(crate) async fn topology(file: &Path, options: &Options) -> Result<()> {
    let log = open_log(options)?;
    let (topology, ports) =
        topology::read(file, seed()).with_context(|| file.display().to_string())?;
    for notice in &options.notices {
        log.warn(notice);
    }
    let stored = open_store(&log, options)?;
    let mut listeners = Vec::new();
    for port in ports {
        let listener = bind(&log, Some(&port.host), i32::from(port.port)).await?;
        log.info(format!(
            "Listening for client connections of {} on {}",
            port.server_name.server,
            address(&port.host, port.port)
        ));
        listeners.push((port.server_name, listener));
    }
    let engine = start_engine(&log, topology, stored)?;
    let bridge = Bridge::new(engine, log);
    for (server_name, listener) in listeners {
        bridge.listen(server_name, listener);
    }
    control::serve(&bridge, file).await.context("cannot open the control port")?;
    write_files(options, &[])?;
    bridge.log.info("Server is ready");
    // A program that has started the bridge can wait for this line.
    println!("READY");
    run(&bridge, None).await
}

/// Opens the input log, if there is a store directory.
fn open_store(log: &Log, options: &Options) -> Result<Option<StoredLog>> {
    let stored = store_dir(options).map(|dir| StoredLog::open(&dir)).transpose();
    stored.inspect_err(|error| log.fatal(format!("{error:#}")))
}

fn start_engine(log: &Log, topology: Topology, stored: Option<StoredLog>) -> Result<Engine> {
    if stored.as_ref().is_some_and(|stored| stored.topology().is_some()) {
        log.info("Replaying the input log");
    }
    Engine::new(topology, stored).inspect_err(|error| log.fatal(format!("{error:#}")))
}

/// Runs until a signal says to end, or the input log cannot be written.
async fn run(bridge: &Rc<Bridge>, ports_file: Option<&Path>) -> Result<()> {
    let log = &bridge.log;
    let driver = spawn_local(Rc::clone(bridge).drive());
    let serve = async {
        signals::wait_for_shutdown(bridge).await?;
        log.info("Initiating Shutdown...");
        // An orderly stop tells clients with open pull requests that the server is going away.
        shutdown::all(bridge, &STOP).await?;
        bridge.engine.borrow_mut().save()
    };
    let result = tokio::select! {
        result = serve => result,
        // The driver ends only with an error, which is its result; `?` is for a panic of its task.
        error = driver => Err(error?),
    };
    if let Some(file) = ports_file {
        // It may have been removed already.
        let _ = std::fs::remove_file(file);
    }
    result.inspect_err(|error| log.fatal(format!("{error:#}")))?;
    log.info("Server Exiting..");
    Ok(())
}

fn open_log(options: &Options) -> Result<Log> {
    let file = options.log_file.as_deref();
    Log::new(file, options.logtime.unwrap_or(true), options.debug).with_context(|| {
        format!("log file {} cannot be opened", file.unwrap_or(Path::new("")).display())
    })
}

/// Listens on a host and port; the port -1 means any free one.
async fn bind(log: &Log, host: Option<&str>, port: i32) -> Result<Listener> {
    // To the operating system, the port 0 means any free one.
    let port = u16::try_from(port).unwrap_or(0);
    Listener::bind(host, port).await.map_err(|error| {
        let address = address(host.unwrap_or(DEFAULT_HOST), port);
        let what = format!("Error listening on port: {address}, {error}");
        log.fatal(&what);
        anyhow!(what)
    })
}

/// Writes the pid file and the ports file, if they are asked for. Returns the path of the ports file.
fn write_files(options: &Options, ports: &[(&str, String)]) -> Result<Option<PathBuf>> {
    let pid = std::process::id();
    let write = |path: &Path, text: String| {
        std::fs::write(path, text).with_context(|| path.display().to_string())
    };
    if let Some(file) = &options.pid_file {
        write(file, pid.to_string())?;
    }
    let Some(folder) = &options.ports_file_dir else { return Ok(None) };
    // The file has the name that nats-server gives it, so that tools find it.
    let file = folder.join(format!("nats-server_{pid}.ports"));
    let ports: BTreeMap<&str, Vec<&String>> =
        ports.iter().map(|(kind, url)| (*kind, vec![url])).collect();
    write(&file, serde_json::to_string(&ports).unwrap_or_default())?;
    Ok(Some(file))
}

fn store_dir(options: &Options) -> Option<PathBuf> {
    options
        .store_dir
        .as_ref()
        .filter(|dir| !dir.as_os_str().is_empty())
        .map(|dir| dir.join("jetstream"))
}

fn announce_jetstream(log: &Log, options: &Options) {
    let js = &options.js;
    log.info("Starting JetStream");
    log.info("---------------- JETSTREAM ----------------");
    log.info(format!("  Strict:          {}", js.strict));
    log.info(format!("  Max Memory:      {}", human_bytes(js.max_memory)));
    log.info(format!("  Max Storage:     {}", human_bytes(js.max_storage)));
    match store_dir(options) {
        Some(dir) => {
            log.info(format!("  Store Directory: \"{}\"", dir.display()));
            log.info(format!("  Input Log:       {FILE_NAME}, replayed at the next start"));
        }
        None => log.info("  Store Directory: none, everything is kept in memory"),
    }
    if let Some(domain) = &options.domain {
        log.info(format!("  Domain:          {domain}"));
    }
    log.info(format!("  API Level:       {API_LEVEL}"));
    log.info("-------------------------------------------");
}

/// Formats a number of bytes for the log, in the form of nats-server's `friendlyBytes`.
fn human_bytes(bytes: u64) -> String {
    let mut unit = 1_u64;
    for name in ["B", "KB", "MB", "GB", "TB"] {
        if bytes < unit << 10 || name == "TB" {
            return match name {
                "B" => format!("{bytes} B"),
                _ => format!("{}.{:02} {name}", bytes / unit, bytes % unit * 100 / unit),
            };
        }
        unit <<= 10;
    }
    String::new()
}

/// Returns a seed that differs in each run, so that generated names do not repeat.
fn seed() -> u64 {
    unix_ns() ^ (u64::from(std::process::id()) << 32)
}

/// Returns a random ID like nats-server's: 56 letters and digits that begin with N. It is the name of a
/// server that has none.
fn server_id(seed: u64) -> String {
    const ALPHABET: &[u8; 32] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    let mut rng = Rng::new(seed).fork("server id");
    let mut id = String::from("N");
    id.extend((0..55).map(|_| char::from(ALPHABET[rng.below(32) as usize])));
    id
}
