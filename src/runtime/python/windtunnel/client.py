"""Wraps three methods of nats-py's client. None changes what it does on a plain connection."""

import functools
import re
import ssl

from nats.aio.client import Client

from . import host, lines, network

# The options that need TLS, or keys from files and the package nkeys.
_UNUSABLE = {
    "tls",
    "tls_hostname",
    "tls_handshake_first",
    "user_credentials",
    "nkeys_seed",
    "nkeys_seed_str",
}
_CREDENTIALS = {"user", "password", "token", "signature_cb", "user_jwt_cb"}
_OTHER_SCHEMES = re.compile(r"^(tls|wss?)://")
_NO_SECURITY = "The simulated servers have no TLS and no authentication, so those settings have no effect."
_NO_WEBSOCKET = "The simulated servers have no WebSocket port, so the program connects over TCP."


def _plain(url):
    if not isinstance(url, str):
        return url
    if url.startswith(("ws://", "wss://")):
        host.note(_NO_WEBSOCKET)
    if url.startswith("tls://") or "@" in url:
        host.note(_NO_SECURITY)
    return _OTHER_SCHEMES.sub("nats://", url)


def _without_security(connect):
    @functools.wraps(connect)
    def wrapper(self, servers="nats://localhost:4222", *args, **options):
        if any(options.get(name) for name in _UNUSABLE | _CREDENTIALS):
            host.note(_NO_SECURITY)
        servers = [_plain(url) for url in servers] if isinstance(servers, list) else _plain(servers)
        usable = {name: value for name, value in options.items() if name not in _UNUSABLE}
        return connect(self, servers, *args, **usable)

    return wrapper


def _with_plain_urls(set_server_pool):
    @functools.wraps(set_server_pool)
    def wrapper(self, servers):
        return set_server_pool(self, [_plain(url) for url in servers])

    return wrapper


def _with_source(send_command):
    # The client queues a command here, and another task writes it later.
    def wrapper(self, command, *args, **options):
        command = network.Command(command)
        command.source = lines.running()
        return send_command(self, command, *args, **options)

    return wrapper


def install():
    """Wraps the methods, and lets a program load certificates that it does not have."""
    Client.connect = _without_security(Client.connect)
    Client.set_server_pool = _with_plain_urls(Client.set_server_pool)
    Client._send_command = _with_source(Client._send_command)
    for method in ("load_verify_locations", "load_cert_chain"):
        setattr(ssl.SSLContext, method, lambda *_args, **_options: host.note(_NO_SECURITY))
