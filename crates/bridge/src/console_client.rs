//! Runs `nats` commands as a simulated application in the bridge's world: `bridge type FILE 'app> nats kv put
//! config db.host localhost'`. This lets the engine's own client work on the same data as real clients, at
//! the same time.

use std::rc::Rc;
use std::time::Duration;

use anyhow::{Result, bail};
use tokio::time::{Instant, timeout_at};
use windtunnel_console::{CommandState, Session};
use windtunnel_engine::world::{ClientSpec, Input};

use super::serve::Bridge;

/// The time after which a command that listens, such as `nats sub`, is stopped.
const LISTEN_TIME: Duration = Duration::from_secs(2);
/// The time after which any other command is abandoned.
const TIMEOUT: Duration = Duration::from_secs(20);

/// Runs a line as the application that its prompt names, and returns its output.
pub(crate) async fn run_line(bridge: &Rc<Bridge>, line: &str) -> Result<String> {
    let name = match line.split_once('>') {
        Some((name, _)) if !name.contains(' ') => name,
        _ => bail!("{line:?} must begin with an application's name, as in 'app> nats …'"),
    };
    ensure_client(bridge, name)?;
    // The console's own client is 'cli'; any other prompt names an application.
    let mut session = Session::new("cli");
    let inputs = session.enter(line, bridge.engine.borrow().world());
    // The bridge has ports only for the servers that it started with.
    if inputs.iter().any(|input| matches!(input, Input::Grow(_))) {
        bail!("the bridge keeps the topology that it has");
    }
    inputs.iter().try_for_each(|input| bridge.apply_input(input))?;
    let began = Instant::now();
    loop {
        let inputs = session.poll(bridge.engine.borrow().world());
        inputs.iter().try_for_each(|input| bridge.apply_input(input))?;
        let Some(entry) = session.entries().last() else { return Ok(String::new()) };
        let output = session.render(entry, bridge.engine.borrow().world());
        let deadline = match output.state {
            CommandState::Done | CommandState::Failed => return Ok(output.text()),
            CommandState::Listening => began + LISTEN_TIME,
            CommandState::Running | CommandState::NotYet => began + TIMEOUT,
        };
        if timeout_at(deadline, bridge.wait_for_poll()).await.is_err() {
            return Ok(output.text());
        }
    }
}

/// Adds an application with this name, unless there is one.
fn ensure_client(bridge: &Bridge, name: &str) -> Result<()> {
    if bridge.engine.borrow().world().process(name).is_some() {
        return Ok(());
    }
    let cluster = bridge
        .server_names()
        .first()
        .map(|server_name| server_name.cluster.clone())
        .unwrap_or_default();
    let spec = ClientSpec { name: name.to_owned(), cluster, ..ClientSpec::default() };
    bridge.apply_input(&Input::AddClient(spec))
}
