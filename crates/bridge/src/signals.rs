//! The signals to which nats-server reacts. Outside Unix there is only Ctrl-C.

use anyhow::Result;

use super::serve::Bridge;

/// Handles signals until one asks for a shutdown, or until lame duck mode has ended.
#[cfg(unix)]
pub(crate) async fn wait_for_shutdown(bridge: &Bridge) -> Result<()> {
    use tokio::signal::unix::{SignalKind, signal};
    use windtunnel_engine::world::faults::LAME_DUCK;

    let mut interrupt = signal(SignalKind::interrupt())?;
    let mut terminate = signal(SignalKind::terminate())?;
    let mut reload = signal(SignalKind::hangup())?;
    let mut reopen = signal(SignalKind::user_defined1())?;
    let mut lame_duck = signal(SignalKind::user_defined2())?;
    let mut drained = std::pin::pin!(super::shutdown::all(bridge, &LAME_DUCK));
    let mut is_lame_duck = false;
    loop {
        tokio::select! {
            _ = interrupt.recv() => {
                log_signal(bridge, "interrupt");
                return Ok(());
            }
            _ = terminate.recv() => {
                log_signal(bridge, "terminated");
                // As in nats-server's `handleSignal`, only SIGINT cuts lame duck mode short.
                if !is_lame_duck {
                    return Ok(());
                }
            }
            _ = lame_duck.recv() => {
                log_signal(bridge, "user defined signal 2");
                if !std::mem::replace(&mut is_lame_duck, true) {
                    bridge.log.info("Entering lame duck mode, stop accepting new clients");
                }
            }
            result = &mut drained, if is_lame_duck => return result,
            _ = reload.recv() => bridge.log.warn("The bridge cannot reload its configuration"),
            _ = reopen.recv() => bridge.log.reopen(),
        }
    }
}

/// Waits for Ctrl-C.
#[cfg(not(unix))]
pub(crate) async fn wait_for_shutdown(bridge: &Bridge) -> Result<()> {
    tokio::signal::ctrl_c().await?;
    log_signal(bridge, "interrupt");
    Ok(())
}

/// Logs a signal, given Go's name for it.
fn log_signal(bridge: &Bridge, signal: &str) {
    bridge.log.info(format!("Trapped \"{signal}\" signal"));
}
