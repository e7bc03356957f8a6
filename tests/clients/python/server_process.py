"""Starts the program that server_options.py was given, and talks to it without a client library."""

import json
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import urllib.error

from goldenlib.ports import LOOPBACK_HTTP

PROGRAM = os.path.abspath(sys.argv[1])
LINE = re.compile(r"^\[\d+\] \d{4}/\d\d/\d\d \d\d:\d\d:\d\d\.\d{6} \[(INF|WRN|ERR|FTL|DBG|TRC)\] ?(.*)$")
CONNECT = b'CONNECT {"verbose":false,"headers":true,"no_responders":true,"protocol":1}\r\n'


class Server:
    """A server process with a folder of its own."""

    def __init__(self, *flags, config=None):
        self.dir = tempfile.mkdtemp(prefix="starting-")
        flags = [f.replace("DIR", self.dir) for f in flags]
        if config:
            with open(self.path("server.conf"), "w", encoding="utf-8") as f:
                f.write(config.replace("DIR", self.dir))
            flags += ["-c", self.path("server.conf")]
        self._spawn([PROGRAM, *flags])

    def _spawn(self, command):
        with open(self.path("stderr"), "wb") as log:
            self.process = subprocess.Popen(command, stdout=log, stderr=log, cwd=self.dir)

    def restart(self, sig):
        """Ends the process with a signal, and starts it again with the same flags."""
        self.end(sig)
        self._spawn(self.process.args)

    def path(self, name):
        return os.path.join(self.dir, name)

    def read(self, name):
        try:
            with open(self.path(name), encoding="utf-8") as f:
                return f.read()
        except OSError:
            return ""

    def lines(self, name="stderr"):
        found = [LINE.match(line) for line in self.read(name).splitlines()]
        return [m.groups() for m in found if m]

    def wait_ready(self, name="stderr"):
        """Where clients find it, as the log says."""
        end = time.monotonic() + 10
        while time.monotonic() < end and self.process.poll() is None:
            texts = [text for _, text in self.lines(name)]
            if "Server is ready" in texts:
                at = [t for t in texts if t.startswith("Listening for client connections on ")][0]
                host, port = at.split(" on ")[1].rsplit(":", 1)
                return host, int(port)
            time.sleep(0.02)
        raise SystemExit("not ready: " + self.read(name) + self.read("stderr"))

    def ports(self):
        """What the ports file says. The real server writes it beside everything else, perhaps after it is
        ready."""
        end = time.monotonic() + 10
        while time.monotonic() < end:
            text = self.read(f"nats-server_{self.process.pid}.ports")
            if text.endswith("}"):
                return json.loads(text)
            time.sleep(0.02)
        raise SystemExit("no ports file")

    def monitor(self):
        at = [t for _, t in self.lines() if t.startswith("Starting http monitor on ")][0]
        host, port = at.split(" on ")[1].rsplit(":", 1)
        return f"http://{host.replace('0.0.0.0', '127.0.0.1')}:{port}"

    def end(self, sig=signal.SIGTERM):
        self.process.send_signal(sig)
        begun = time.monotonic()
        code = self.process.wait(10)
        return code, time.monotonic() - begun < 2

    def close(self):
        if self.process.poll() is None:
            self.process.kill()
        self.process.wait()
        shutil.rmtree(self.dir, ignore_errors=True)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()


class Client:
    def __init__(self, address):
        self.socket = socket.create_connection(
            (address[0].replace("0.0.0.0", "127.0.0.1"), address[1]), timeout=5
        )
        self.file = self.socket.makefile("rb")
        self.info = json.loads(self.file.readline().split(b" ", 1)[1])
        self.n = 0

    def send(self, data):
        self.socket.sendall(data)

    def line(self):
        while True:
            line = self.file.readline().decode().rstrip("\r\n")
            if not line.startswith("INFO "):
                return line

    def request(self, subject, body=b""):
        """The answer: headers, and a body read as JSON."""
        self.n += 1
        inbox = b"in.%d" % self.n
        self.send(
            CONNECT
            + b"SUB %s %d\r\nPUB %s %s %d\r\n%s\r\n"
            % (inbox, self.n, subject.encode(), inbox, len(body), body)
        )
        words = self.line().split()
        sizes = [int(w) for w in words[3:]] if words[0] == "HMSG" else [0, int(words[3])]
        data = self.file.read(sizes[-1] + 2)[:-2]
        head = data[: sizes[0]]
        body = data[sizes[0] :]
        return head.decode().replace("\r\n", "|"), json.loads(body) if body else None

    def close(self):
        self.file.close()
        self.socket.close()


def nats_url(host, port):
    return f"nats://{host}:{port}"


def get(url):
    try:
        with LOOPBACK_HTTP.open(url, timeout=5) as r:
            return r.status, r.headers["Content-Type"], r.read().decode()
    except urllib.error.HTTPError as e:
        return e.code, e.headers["Content-Type"], e.read().decode()
