"""Checks that other machines and web pages cannot use the bridge. The real server is more open.

bridge_access.py BRIDGE
"""

import contextlib
import json
import socket
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from urllib.parse import urlsplit

from server_process import CONNECT, PROGRAM, Client, Server

MAX_CONTROL_REQUEST = 1 << 20
# On its own origin, which DNS rebinding provides, a page may use almost any word as the method.
METHODS = ("GET", "POST", "OPTIONS", "PING", "PONG", "INFO", "SUB", "PUB", "+OK")


def exchange(port, data):
    """Sends bytes, and returns all that arrives until the bridge closes the connection."""
    answer = b""
    connection = socket.create_connection(("127.0.0.1", port), timeout=30)
    with connection, contextlib.suppress(ConnectionError):
        connection.sendall(data)
        while chunk := connection.recv(4096):
            answer += chunk
    return answer.decode()


def http(method, host, body=b"", connection="close"):
    head = f"{method} /varz HTTP/1.1\r\nHost: {host}\r\nConnection: {connection}\r\n"
    return f"{head}Content-Length: {len(body)}\r\n\r\n".encode() + body


class SingleServer(unittest.TestCase):
    def setUp(self):
        server = self.enterContext(Server("-p", "-1", "-m", "-1", "-js"))
        self.host, self.port = server.wait_ready()
        self.monitor = urlsplit(server.monitor()).port

    def test_all_ports_are_on_loopback(self):
        varz = json.loads(exchange(self.monitor, http("GET", "localhost")).split("\r\n\r\n")[1])
        self.assertEqual({self.host, varz["host"], varz["http_host"]}, {"127.0.0.1"})

    def test_all_ports_are_on_the_loopback_address_of_ipv6_too(self):
        try:
            socket.create_server(("::1", 0), family=socket.AF_INET6).close()
        except OSError:
            self.skipTest("this machine has no IPv6")
        for port in (self.port, self.monitor):
            socket.create_connection(("::1", port), timeout=30).close()

    def test_the_monitor_answers_its_own_hosts_without_cors(self):
        for host in ("localhost", "LOCALHOST:1", "127.0.0.1:8222", "[::1]", "[::1]:8222"):
            answer = exchange(self.monitor, http("GET", host))
            self.assertIn("200 OK", answer)
            self.assertNotIn("Access-Control", answer)

    def test_the_monitor_refuses_other_hosts_and_the_requests_in_their_bodies(self):
        for host in ("evil.example:8222", "localhost.evil.example", "127.0.0.1.evil.example"):
            answer = exchange(self.monitor, http("POST", host, http("GET", "localhost"), "keep-alive"))
            self.assertIn("403 Forbidden", answer)
            self.assertNotIn("200 OK", answer)

    def test_the_body_of_an_http_request_is_not_read_as_nats(self):
        create = CONNECT + b'PUB $JS.API.STREAM.CREATE.S reply 12\r\n{"name":"S"}\r\n'
        for method in METHODS:
            exchange(self.port, http(method, "localhost", create))
        with contextlib.closing(Client((self.host, self.port))) as client:
            self.assertEqual(client.request("$JS.API.INFO")[1]["streams"], 0)

    def test_an_endless_line_ends_the_connection(self):
        for port in (self.port, self.monitor):
            exchange(port, b"PUB " + b"a" * MAX_CONTROL_REQUEST)


class ControlPort(unittest.TestCase):
    def setUp(self):
        file = Path(self.enterContext(tempfile.TemporaryDirectory()), "topology")
        servers = [{"name": "n1", "host": "127.0.0.1", "port": 0}]
        topology = {"clusters": [{"name": "us", "servers": servers}], "links": []}
        file.write_text(json.dumps(topology), encoding="utf-8")
        command = [PROGRAM, "--topology", file, "-l", file.with_suffix(".log")]
        bridge = self.enterContext(subprocess.Popen(command, stdout=subprocess.PIPE, text=True))
        self.addCleanup(bridge.kill)
        self.assertEqual(bridge.stdout.readline(), "READY\n")
        host, port = file.with_suffix(".control").read_text(encoding="utf-8").split(":")
        self.assertEqual(host, "127.0.0.1")
        self.port = int(port)

    def test_a_long_line_gets_an_error_that_names_the_limit(self):
        self.assertIn(str(MAX_CONTROL_REQUEST), exchange(self.port, b" " * MAX_CONTROL_REQUEST))

    def test_the_body_of_an_http_request_is_not_run(self):
        request = b'{"Type":"app> nats rtt"}\n'
        self.assertNotIn('"Ok"', exchange(self.port, http("POST", "localhost", request)))
        self.assertIn('"Ok"', exchange(self.port, request))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
