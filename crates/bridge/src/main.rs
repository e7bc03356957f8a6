//! A bridge from real NATS clients to a simulated cluster: TCP ports that speak the NATS protocol, with
//! a Windtunnel world behind them that runs in real time.
//!
//! It starts as nats-server does, with the same flags, configuration syntax and log lines:
//!
//! ```sh
//! cargo run -p windtunnel-bridge -- -p 4222 -js -m 8222
//! ```
//!
//! or with a topology of several servers, one port each, whose servers can be stopped and whose links
//! can be cut while it runs, and in which simulated applications can type command lines:
//!
//! ```sh
//! bridge --topology FILE                  # prints READY when it accepts clients
//! bridge fault FILE stop_server n1        # the arguments are KIND SERVER FROM TO STREAM
//! bridge fault FILE cut_link '' us eu     # they are positional, so an unused one is empty
//! bridge fault FILE slow-disk us/n1 50ms  # any other KIND is a fault of the console
//! bridge type FILE 'app> nats kv ls'      # runs the line as that application, and prints its output
//! ```
//!
//! Everything lives in memory; with `--store_dir`, the inputs are also written to a log, which the next start
//! replays. It is for learning and testing, not for keeping data.
#![allow(clippy::print_stdout, reason = "this is a program; what it says goes to standard output")]

mod address;
mod boot;
mod clock;
mod conf;
mod connz;
mod console_client;
mod control;
mod engine;
mod flags;
mod input_log;
mod links;
mod listener;
mod log;
mod monitor;
mod options;
mod serve;
mod shutdown;
mod signals;
mod start;
mod topology;
mod unsupported;

use std::process::ExitCode;

use anyhow::{Result, anyhow, bail};
use options::Options;
use windtunnel_engine::nats::api::SERVER_VERSION;

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    match run(&args) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("bridge: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run(args: &[String]) -> Result<()> {
    match args {
        [command, rest @ ..]
            if matches!(command.as_str(), "fault" | "type") && rest == ["--help"] =>
        {
            println!("{}", flags::USAGE);
            Ok(())
        }
        [command, rest @ ..] if command == "fault" => control::fault_command(rest),
        [command, rest @ ..] if command == "type" => control::type_command(rest),
        _ => run_server(args),
    }
}

fn run_server(args: &[String]) -> Result<()> {
    let parse =
        |options| flags::parse(options, args).map_err(|why| anyhow!("{why}\n{}", flags::USAGE));
    let flags = parse(Options::default())?;
    if flags.help {
        println!("{}", flags::USAGE);
        return Ok(());
    }
    if flags.version {
        println!("nats-server: v{SERVER_VERSION} (simulated by windtunnel)");
        return Ok(());
    }
    let mut options = match &flags.config {
        // The flags override the file, so they are parsed again, as in nats-server's `ConfigureOptions`.
        Some(file) => parse(Options::read(file)?)?,
        None => flags.clone(),
    };
    if options.trace {
        let notice = "Trace is accepted, but the bridge writes no protocol lines into the log";
        options.notices.push(notice.to_owned());
    }
    if flags.test {
        for notice in &options.notices {
            eprintln!("bridge: {notice}");
        }
        if let Some(file) = &flags.config {
            println!("bridge: configuration file {} is valid", file.display());
        }
        return Ok(());
    }
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let tasks = tokio::task::LocalSet::new();
    tasks.block_on(&runtime, async {
        match &flags.topology {
            Some(file) => {
                reject_single_server_flags(&flags)?;
                start::topology(file, &options).await
            }
            None => start::server(&options).await,
        }
    })
}

/// Fails if a flag sets something that a topology file sets for each server.
fn reject_single_server_flags(flags: &Options) -> Result<()> {
    let single_server_flags = [
        ("-p", flags.port.is_some()),
        ("-a", flags.host.is_some()),
        ("-n", flags.name.is_some()),
        ("-m", flags.http_port.is_some()),
        ("-c", flags.config.is_some()),
    ];
    match single_server_flags.iter().find(|(_, given)| *given) {
        Some((flag, _)) => bail!("{flag} cannot be used with --topology, whose file sets it"),
        None => Ok(()),
    }
}
