//! Addresses as text, for the log, for clients, and in HTTP requests.

use std::net::{IpAddr, SocketAddr};

/// Returns `host:port`, with brackets around an IPv6 address.
pub(crate) fn address(host: &str, port: u16) -> String {
    if host.contains(':') { format!("[{host}]:{port}") } else { format!("{host}:{port}") }
}

/// Returns an address that a client on this machine can dial: a wildcard host becomes the loopback address.
pub(crate) fn local_address(host: &str, port: u16) -> String {
    match host.parse().map(|ip| SocketAddr::new(ip, port)) {
        Ok(any) if any.ip().is_unspecified() && any.is_ipv4() => address("127.0.0.1", port),
        Ok(any) if any.ip().is_unspecified() => address("::1", port),
        _ => address(host, port),
    }
}

/// Returns whether a `Host` header has an IP address, `localhost` or the configured host. Any other name may
/// be that of a web page whose owner lets it resolve to this machine (DNS rebinding).
pub(crate) fn is_own_host(header: &str, configured: &str) -> bool {
    let host = match header.rsplit_once(':') {
        Some((host, port)) if port.parse::<u16>().is_ok() => host,
        _ => header,
    };
    host.trim_matches(['[', ']']).parse::<IpAddr>().is_ok()
        || host.eq_ignore_ascii_case("localhost")
        || host.eq_ignore_ascii_case(configured)
}
