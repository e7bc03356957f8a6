//! A nats-server or a bridge as a child process.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{self, Child, Command, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};

use crate::util::root;

const START_TIMEOUT: Duration = Duration::from_secs(20);

/// A running server, which is stopped when this is dropped.
pub(crate) struct Server {
    child: Child,
    folder: PathBuf,
    /// The URL for clients.
    pub(crate) url: String,
}

impl Server {
    /// Starts a server with JetStream on a free port.
    pub(crate) fn start(program: &Path) -> Result<Self> {
        // Other steps run servers at the same time, each step in its own process.
        let folder = root().join("target/clients").join(format!("server-{}", process::id()));
        if folder.exists() {
            fs::remove_dir_all(&folder)?;
        }
        fs::create_dir_all(&folder)?;
        let child = Command::new(program)
            .args(["-a", "127.0.0.1", "-p", "-1", "-js", "-sd", "store", "-l", "log"])
            .args(["--ports_file_dir", "."])
            .current_dir(&folder)
            .stdin(Stdio::null())
            .spawn()
            .with_context(|| format!("cannot start {}", program.display()))?;
        let mut server = Self { child, folder, url: String::new() };
        let start = Instant::now();
        while start.elapsed() < START_TIMEOUT {
            if let Some(url) = read_ports_file(&server.folder).as_deref().and_then(client_url) {
                server.url = url;
                return Ok(server);
            }
            sleep(Duration::from_millis(50));
        }
        let log = fs::read_to_string(server.folder.join("log")).unwrap_or_default();
        bail!("{} did not start:\n{log}", program.display())
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // Errors are ignored, because the server may have ended by itself.
        let _ = self.child.kill();
        let _ = self.child.wait();
        let _ = fs::remove_dir_all(&self.folder);
    }
}

/// Returns the text of the ports file in a folder. Its name begins with the program's, which has `.exe` on
/// Windows.
fn read_ports_file(folder: &Path) -> Option<String> {
    let mut paths = fs::read_dir(folder).ok()?.flatten().map(|entry| entry.path());
    fs::read_to_string(paths.find(|path| path.extension().is_some_and(|it| it == "ports"))?).ok()
}

/// Returns the first client URL in a ports file, which may be only half written.
fn client_url(ports: &str) -> Option<String> {
    let (_, rest) = ports.split_once("\"nats://")?;
    let (address, _) = rest.split_once('"')?;
    Some(format!("nats://{address}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_ports_file_is_found_under_its_name_on_windows() {
        let folder = xshell::Shell::new().unwrap().create_temp_dir().unwrap();
        fs::write(folder.path().join("log"), "log").unwrap();
        assert_eq!(read_ports_file(folder.path()), None);
        fs::write(folder.path().join("nats-server.exe_12.ports"), "{}").unwrap();
        assert_eq!(read_ports_file(folder.path()).as_deref(), Some("{}"));
    }

    #[test]
    fn the_url_is_found_in_a_ports_file() {
        let ports = r#"{"monitoring":["http://127.0.0.1:8222"],"nats":["nats://127.0.0.1:4222"]}"#;
        assert_eq!(client_url(ports).as_deref(), Some("nats://127.0.0.1:4222"));
        assert_eq!(client_url("{\"nats\":[\"na"), None);
    }
}
