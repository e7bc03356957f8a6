//! Comparisons with the real nats-server, by the scripts in `tests/conformance`: recorded cases, and random
//! histories.

use anyhow::Result;
use clap::Args;
use xshell::{Shell, cmd};

use crate::requirements::{Requirement, require};
use crate::tools;
use crate::util::{TEST_PROFILE, build_binary};

/// Checks the recorded cases against the real server. On a busy machine it is sometimes slower than a case
/// allows, so it gets three attempts; a wrong recording fails in all of them.
pub(crate) fn real_server(sh: &Shell) -> Result<()> {
    let python = tools::python(sh)?;
    let server = tools::nats_server(sh)?;
    cmd!(sh, "{python} tests/conformance/check.py --nats-server {server} --jobs 4 --attempts 3")
        .arg("--quiet")
        .env("ZONEINFO", tools::time_zones(sh)?)
        .run()?;
    Ok(())
}

/// Plays the recorded cases over the bridge. It gets one attempt: a second could hide a race in it.
pub(crate) fn bridge(sh: &Shell) -> Result<()> {
    let python = tools::python(sh)?;
    let bridge = build_binary(sh, "bridge", TEST_PROFILE)?;
    let bridge = bridge.display();
    let spawn = format!("'{bridge}' --topology {{topology}}");
    let fault =
        format!("'{bridge}' fault {{topology}} {{kind}} {{server}} {{from}} {{to}} {{stream}}");
    cmd!(
        sh,
        "{python} tests/conformance/check.py --spawn {spawn} --ready READY --fault-cmd {fault}"
    )
    // The cases mostly wait for timers, and the bridge needs little CPU.
    .args(["--jobs", "12", "--attempts", "1", "--quiet"])
    .run()?;
    Ok(())
}

/// The arguments of `cargo xtask versus`.
#[derive(Args)]
pub(crate) struct VersusArgs {
    /// The number of histories
    #[arg(long, default_value_t = 100)]
    seeds: u64,
    /// The seed of the first history
    #[arg(long, default_value_t = 0)]
    first: u64,
    /// Play one kind of history: everyday, settings, operations, domains, gateways or in-flight
    #[arg(long, value_name = "KIND")]
    only: Option<String>,
    /// Begin no history after this many minutes
    #[arg(long, default_value_t = 60)]
    minutes: u64,
    /// Fail if fewer histories were played [default: all of them]
    #[arg(long, value_name = "N")]
    at_least: Option<u64>,
    /// Print differences as they are, without shrinking them to a case
    #[arg(long)]
    no_shrink: bool,
}

/// The histories of the step `versus`. They contain a shutdown and a crash of a single server, a shutdown in
/// a cluster, mirrors and sources, and take half a minute on an idle machine.
pub(crate) fn fixed_histories() -> VersusArgs {
    let only = Some("everyday".to_owned());
    VersusArgs { seeds: 20, first: 728, only, minutes: 15, at_least: None, no_shrink: true }
}

/// Plays random histories on the real server and on the engine, and fails if they differ.
pub(crate) fn versus(sh: &Shell, args: &VersusArgs) -> Result<()> {
    require(sh, &[Requirement::Python])?;
    let python = tools::python(sh)?;
    let server = tools::nats_server(sh)?;
    let replay = build_binary(sh, "replay", TEST_PROFILE)?;
    cmd!(sh, "{python} tests/conformance/versus.py --nats-server {server} --replay {replay}")
        .arg(format!("--seeds={}", args.seeds))
        .arg(format!("--first={}", args.first))
        .arg(format!("--minutes={}", args.minutes))
        .args(args.only.as_ref().map(|kind| format!("--kinds={kind}")))
        .args(args.at_least.map(|count| format!("--at-least={count}")))
        .args(args.no_shrink.then_some("--no-shrink"))
        .run()?;
    Ok(())
}
