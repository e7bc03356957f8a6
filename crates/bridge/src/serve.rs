//! The sockets: a listener for each server, a reading task for each client, and the driver that runs the
//! world. Everything runs on one thread, and each task sleeps until bytes arrive or an event is due.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io;
use std::net::SocketAddr;
use std::rc::Rc;
use std::time::Duration;

use tokio::net::TcpStream;
use tokio::net::tcp::OwnedReadHalf;
use tokio::sync::Notify;
use tokio::task::{AbortHandle, spawn_local};
use tokio::time::{sleep_until, timeout};
use windtunnel_engine::world::Input;

use super::engine::{ConnId, Engine, ServerName};
use super::listener::Listener;
use super::log::Log;

/// The maximum number of bytes that are read from one client before the others get their turn.
const READ_BUFFER: usize = 64 << 10;
/// The time that a client gets to close a connection that the server has closed.
const LINGER: Duration = Duration::from_secs(1);

/// The state that all tasks share.
pub(crate) struct Bridge {
    pub(crate) engine: RefCell<Engine>,
    pub(crate) log: Log,
    /// Wakes the driver.
    wake: Notify,
    /// Notified after the driver has polled the engine.
    polled: Notify,
    listeners: RefCell<BTreeMap<ServerName, ClientPort>>,
    /// The buffer into which all sockets are read.
    scratch: RefCell<Vec<u8>>,
}

/// The port of a server.
struct ClientPort {
    addresses: Vec<SocketAddr>,
    /// The task that accepts clients; none while the port is closed.
    accepting: Option<AbortHandle>,
}

impl Bridge {
    pub(crate) fn new(engine: Engine, log: Log) -> Rc<Self> {
        Rc::new(Self {
            engine: RefCell::new(engine),
            log,
            wake: Notify::new(),
            polled: Notify::new(),
            listeners: RefCell::default(),
            scratch: RefCell::new(vec![0; READ_BUFFER]),
        })
    }

    /// Accepts the clients of a server from now on.
    pub(crate) fn listen(self: &Rc<Self>, server_name: ServerName, listener: Listener) {
        let addresses = listener.addresses().to_vec();
        let accepting =
            spawn_local(Rc::clone(self).accept(server_name.clone(), listener)).abort_handle();
        let listening = ClientPort { addresses, accepting: Some(accepting) };
        self.listeners.borrow_mut().insert(server_name, listening);
    }

    /// Closes the port of a server.
    pub(crate) fn close_port(&self, server_name: &ServerName) {
        if let Some(listening) = self.listeners.borrow_mut().get_mut(server_name)
            && let Some(accepting) = listening.accepting.take()
        {
            accepting.abort();
        }
    }

    /// Opens the port of a server again.
    pub(crate) async fn reopen_port(self: &Rc<Self>, server_name: &ServerName) -> io::Result<()> {
        let addresses = match self.listeners.borrow().get(server_name) {
            Some(ClientPort { addresses, accepting: None }) => addresses.clone(),
            _ => return Ok(()),
        };
        self.listen(server_name.clone(), Listener::rebind(&addresses).await?);
        Ok(())
    }

    /// Returns the servers that have ports.
    pub(crate) fn server_names(&self) -> Vec<ServerName> {
        self.listeners.borrow().keys().cloned().collect()
    }

    /// Applies an input to the world, and wakes the driver.
    pub(crate) fn apply_input(&self, input: &Input) -> anyhow::Result<()> {
        self.engine.borrow_mut().apply_input(input)?;
        self.wake();
        Ok(())
    }

    /// Wakes the task that polls the engine.
    pub(crate) fn wake(&self) {
        self.wake.notify_one();
    }

    /// Waits until the engine has been polled once more.
    pub(crate) async fn wait_for_poll(&self) {
        self.polled.notified().await;
    }

    async fn accept(self: Rc<Self>, server_name: ServerName, listener: Listener) {
        loop {
            let (stream, peer) = listener.next_connection(&self.log).await;
            // A listener for IPv6 has clients with IPv4 addresses, too.
            let peer = SocketAddr::new(peer.ip().to_canonical(), peer.port());
            self.add_client(&server_name, stream, peer);
        }
    }

    fn add_client(self: &Rc<Self>, server_name: &ServerName, stream: TcpStream, peer: SocketAddr) {
        // Turns off Nagle's algorithm. If that fails, small messages are only delayed.
        let _ = stream.set_nodelay(true);
        let (reader, writer) = stream.into_split();
        let opened = self.engine.borrow_mut().open(server_name, peer, writer);
        match opened {
            Ok((id, closed)) => {
                spawn_local(Rc::clone(self).read(id, reader, closed));
                self.wake();
            }
            Err(error) => self.log.error(format!("{peer} - {error}")),
        }
    }

    /// Forwards what a client sends, until it or the server ends the connection.
    async fn read(self: Rc<Self>, id: ConnId, reader: OwnedReadHalf, closed: Rc<Notify>) {
        let is_closed_by_server = tokio::select! {
            () = self.forward_input(id, &reader) => false,
            () = closed.notified() => true,
        };
        if is_closed_by_server {
            // Closing with unread bytes would reset the connection, and the client would lose the last
            // output.
            let _ = timeout(LINGER, self.discard(&reader)).await;
        }
        self.engine.borrow_mut().disconnect(id);
        self.wake();
    }

    async fn forward_input(&self, id: ConnId, reader: &OwnedReadHalf) {
        while reader.readable().await.is_ok() {
            match self.read_once(id, reader) {
                Ok(0) => return,
                // Lets the engine handle these bytes before more are read.
                Ok(_) => tokio::task::yield_now().await,
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => {}
                Err(_) => return,
            }
        }
    }

    fn read_once(&self, id: ConnId, reader: &OwnedReadHalf) -> io::Result<usize> {
        let mut scratch = self.scratch.borrow_mut();
        let n = reader.try_read(&mut scratch)?;
        if n > 0 {
            self.engine.borrow_mut().receive(id, &scratch[..n]);
            self.wake();
        }
        Ok(n)
    }

    /// Reads and drops what a client sends, until it closes the connection.
    async fn discard(&self, reader: &OwnedReadHalf) {
        while reader.readable().await.is_ok() {
            match reader.try_read(&mut self.scratch.borrow_mut()) {
                Ok(0) => return,
                Err(error) if error.kind() != io::ErrorKind::WouldBlock => return,
                Ok(_) | Err(_) => {}
            }
        }
    }

    /// Polls the engine whenever bytes have come, and whenever something is due.
    /// Ends only if the input log cannot be written, and returns that error.
    pub(crate) async fn drive(self: Rc<Self>) -> anyhow::Error {
        loop {
            let result = match self.engine.borrow_mut().poll() {
                Ok(result) => result,
                Err(error) => return error,
            };
            for line in result.log_lines {
                self.log.debug(|| line);
            }
            for (id, writer) in result.blocked {
                let bridge = Rc::clone(&self);
                spawn_local(async move {
                    // If the socket is broken, the next write says so.
                    let _ = writer.writable().await;
                    bridge.engine.borrow_mut().unblock(id, &writer);
                    bridge.wake();
                });
            }
            self.polled.notify_waiters();
            if result.more {
                tokio::task::yield_now().await;
                continue;
            }
            let due = async {
                match result.next {
                    Some(at) => sleep_until(at).await,
                    None => std::future::pending().await,
                }
            };
            tokio::select! {
                () = self.wake.notified() => {}
                () = due => {}
            }
        }
    }
}
