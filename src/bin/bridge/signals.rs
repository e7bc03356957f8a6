//! The signals to which nats-server reacts. Outside Unix there is only Ctrl-C.

use std::io;

use super::log::Log;

/// Handles signals until one asks for a shutdown, and returns Go's name for that one.
#[cfg(unix)]
pub(crate) async fn wait_for_shutdown(log: &Log) -> io::Result<&'static str> {
    use tokio::signal::unix::{SignalKind, signal};

    let mut interrupt = signal(SignalKind::interrupt())?;
    let mut terminate = signal(SignalKind::terminate())?;
    let mut reload = signal(SignalKind::hangup())?;
    let mut reopen = signal(SignalKind::user_defined1())?;
    loop {
        tokio::select! {
            _ = interrupt.recv() => return Ok("interrupt"),
            _ = terminate.recv() => return Ok("terminated"),
            _ = reload.recv() => log.warn("The bridge cannot reload its configuration"),
            _ = reopen.recv() => log.reopen(),
        }
    }
}

/// Waits for Ctrl-C, and returns Go's name for it.
#[cfg(not(unix))]
pub(crate) async fn wait_for_shutdown(_log: &Log) -> io::Result<&'static str> {
    tokio::signal::ctrl_c().await?;
    Ok("interrupt")
}
