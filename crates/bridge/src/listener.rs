//! A port on which the bridge listens. It can have a socket for IPv4 and another for IPv6.

use std::future::poll_fn;
use std::io;
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};
use std::task::Poll;
use std::time::Duration;

use tokio::net::{TcpListener, TcpStream};

use super::log::Log;

/// The host that the bridge reports if none is configured.
pub(crate) const DEFAULT_HOST: &str = "127.0.0.1";
/// The pause after a connection could not be accepted.
const ACCEPT_PAUSE: Duration = Duration::from_millis(10);
/// The number of free IPv4 ports that are tried until one is also free for IPv6.
const FREE_PORT_ATTEMPTS: usize = 10;

/// The sockets of one port.
pub(crate) struct Listener {
    sockets: Vec<TcpListener>,
    addresses: Vec<SocketAddr>,
}

impl Listener {
    /// Listens on a host, or without one on both loopback addresses. The port 0 means any free one.
    pub(crate) async fn bind(host: Option<&str>, port: u16) -> io::Result<Self> {
        let Some(host) = host else { return Self::bind_loopback(port).await };
        // For nats-server, 0.0.0.0 means all addresses, including those of IPv6. This is not done on Windows,
        // where an IPv6 socket would refuse IPv4 clients.
        if cfg!(unix)
            && host == "0.0.0.0"
            && let Ok(socket) = TcpListener::bind(("::", port)).await
        {
            return Self::new(vec![socket]);
        }
        Self::new(vec![TcpListener::bind((host, port)).await?])
    }

    /// Listens on 127.0.0.1 and `::1`, because `localhost` can resolve to either.
    async fn bind_loopback(port: u16) -> io::Result<Self> {
        let attempts = if port == 0 { FREE_PORT_ATTEMPTS } else { 1 };
        for _ in 0..attempts {
            let ipv4 = TcpListener::bind((Ipv4Addr::LOCALHOST, port)).await?;
            match TcpListener::bind((Ipv6Addr::LOCALHOST, ipv4.local_addr()?.port())).await {
                Ok(ipv6) => return Self::new(vec![ipv4, ipv6]),
                // Some clients of `localhost` would reach that other program.
                Err(error) if error.kind() == io::ErrorKind::AddrInUse => {}
                // This machine has no IPv6.
                Err(_) => return Self::new(vec![ipv4]),
            }
        }
        Err(io::Error::new(io::ErrorKind::AddrInUse, "the port is in use on ::1"))
    }

    /// Listens again on the addresses of a listener that was closed.
    pub(crate) async fn rebind(addresses: &[SocketAddr]) -> io::Result<Self> {
        let mut sockets = Vec::new();
        for address in addresses {
            sockets.push(TcpListener::bind(address).await?);
        }
        Self::new(sockets)
    }

    fn new(sockets: Vec<TcpListener>) -> io::Result<Self> {
        let addresses = sockets.iter().map(TcpListener::local_addr).collect::<io::Result<_>>()?;
        Ok(Self { sockets, addresses })
    }

    pub(crate) fn addresses(&self) -> &[SocketAddr] {
        &self.addresses
    }

    pub(crate) fn port(&self) -> u16 {
        self.addresses.first().map_or(0, SocketAddr::port)
    }

    /// Waits for a connection. An error most likely means that file descriptors have run out, so it tries
    /// again, like nats-server's `acceptError`.
    pub(crate) async fn next_connection(&self, log: &Log) -> (TcpStream, SocketAddr) {
        loop {
            let accepted = poll_fn(|cx| {
                let mut polls = self.sockets.iter().map(|socket| socket.poll_accept(cx));
                polls.find(Poll::is_ready).unwrap_or(Poll::Pending)
            });
            match accepted.await {
                Ok(connection) => return connection,
                Err(error) => log.error(format!("Error accepting a client connection: {error}")),
            }
            tokio::time::sleep(ACCEPT_PAUSE).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn has_ipv6() -> bool {
        TcpListener::bind(("::1", 0)).await.is_ok()
    }

    async fn assert_accepts(listener: &Listener, host: &str) {
        let client = TcpStream::connect((host, listener.port())).await.unwrap();
        let (_, peer) = listener.next_connection(&Log::new(None, false, false).unwrap()).await;
        assert_eq!(peer.port(), client.local_addr().unwrap().port());
    }

    #[tokio::test]
    async fn the_default_is_both_loopback_addresses_also_after_reopening() {
        let addresses = Listener::bind(None, 0).await.unwrap().addresses().to_vec();
        assert!(addresses.iter().all(|address| address.ip().is_loopback()));
        let listener = Listener::rebind(&addresses).await.unwrap();
        assert_accepts(&listener, "127.0.0.1").await;
        if has_ipv6().await {
            assert_accepts(&listener, "::1").await;
        }
    }

    #[tokio::test]
    async fn a_port_that_is_in_use_on_one_loopback_address_is_refused() {
        let host = if has_ipv6().await { "::1" } else { "127.0.0.1" };
        let other = Listener::bind(Some(host), 0).await.unwrap();
        let error = Listener::bind(None, other.port()).await.err();
        assert_eq!(error.map(|error| error.kind()), Some(io::ErrorKind::AddrInUse));
    }

    #[tokio::test]
    async fn listening_on_all_addresses_includes_ipv6() {
        let listener = Listener::bind(Some("0.0.0.0"), 0).await.unwrap();
        assert_accepts(&listener, "127.0.0.1").await;
        if cfg!(unix) && has_ipv6().await {
            assert_accepts(&listener, "::1").await;
        }
    }
}
