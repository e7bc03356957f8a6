#!/usr/bin/env python3
"""Runs the commands that the site shows in the real CLI, against real servers. See README.md.

The cases come from `tests/cli`. Each must end as it does in the console, and leave the same streams.
"""

import argparse
import concurrent.futures
import contextlib
import json
import os
import pty
import select
import subprocess
import sys
import tempfile
import threading
import time
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path

from goldenlib.cli_names import names
from goldenlib.cli_state import Json, comparable, differences, read_streams
from goldenlib.client import ClientError, Conn
from goldenlib.real_servers import RealServers
from goldenlib.servers import ask

NAMES = Path(__file__).parents[2] / "crates/console/src/commands/natscli.txt"
# A case that differs is run again on fresh servers, because a busy machine can make the CLI time out.
ATTEMPTS = 3
# The longest waits, in seconds: for a command or an answer, and for the streams to be as in the console.
TIMEOUT = 60
CATCH_UP = 5
# A command listens if it has subscribed, and has then sent nothing for this many seconds.
QUIET = 0.5
WHERE_IS_CURSOR = b"\x1b[6n"
CURSOR_POSITION = b"\x1b[24;80R"
SYSTEM_USER = ["--user", "system", "--password", "system"]


class CliServers(RealServers):
    """The servers of a topology, with a connection to each region, and a user in the system account."""

    def __init__(self, topology: Json, binary: str, has_system_user: bool) -> None:
        super().__init__(topology, binary)
        self.conns: dict[str, Conn] = {}
        for path in self.conf.values() if has_system_user else []:
            with open(path, "a", encoding="utf-8") as conf:
                conf.write("accounts { $SYS { users: [{user: system, password: system}] } }\n")

    def conn(self, region: str) -> Conn:
        if region not in self.conns:
            self.conns[region] = Conn(*self.address(region, 0), {}, threading.Condition(), TIMEOUT)
        return self.conns[region]

    def home_of(self, region: str) -> str:
        """The clusters of a super-cluster share one JetStream."""
        return min(self.gateways) if region in self.gateways else region

    def real_name(self, region: str, word: str) -> str:
        """Returns the server that the console calls `n1` or `REGION/n1`, and any other word as it is."""
        real_names = {f"n{i + 1}": name for i, name in enumerate(self.clusters[region])}
        return real_names.get(word.removeprefix(f"{region}/"), word)

    def crash(self, region: str, server: str) -> None:
        self.fault({"kind": "kill_server", "server": self.real_name(region, server)})
        self._wait_ready()

    def homes(self) -> list[str]:
        return sorted({self.home_of(region) for region in self.clusters})

    def api(self, region: str, endpoint: str, body: Json | None = None) -> Json:
        payload = json.dumps(body).encode() if body else b""
        answer = ask(self.conn(region), f"$JS.API.{endpoint}", payload, TIMEOUT)
        if answer is None:
            raise ClientError(f"no answer to {endpoint} in {region}")
        return answer

    def request(self, region: str, message: Json) -> None:
        """Sends a message and waits for any answer: the console's servers may have refused it too."""
        conn = self.conn(region)
        headers = defaultdict(list)
        for name, value in message.get("headers", []):
            headers[name].append(value)
        inbox = conn.subscribe("answer", f"_INBOX.{region}.{conn.next_sid}")
        conn.publish(message["subject"], message["text"].encode(), inbox.subject, headers)
        with conn.cond:
            conn.cond.wait_for(lambda: inbox.msgs, CATCH_UP)
        conn.unsubscribe(inbox)

    def settle(self) -> None:
        """Waits until each server's subscriptions have stopped changing."""
        counts = None
        while len(self.conf) > 1 and counts != (counts := self.subscription_counts()):
            time.sleep(0.1)

    def subscription_counts(self) -> list[int | None]:
        return [(self._get(name, "/subsz") or {}).get("num_subscriptions") for name in self.conf]

    def activity(self, region: str, name: str) -> int | None:
        """Returns the number of messages that a connection has sent, once it has a subscription."""
        connections = (self._get(self.clusters[region][0], "/connz") or {}).get("connections") or []
        return next((c["in_msgs"] for c in connections if c.get("name") == name and c["subscriptions"]), None)

    def compare(self, expected: list[Json]) -> list[str]:
        """Returns how the streams differ from those of the console, after they had time to catch up."""
        end = time.monotonic() + CATCH_UP
        while True:
            streams = []
            for home in self.homes():
                streams += read_streams(lambda *request, home=home: self.api(home, *request), home)
            found = differences(comparable(expected, self.home_of), comparable(streams, self.home_of))
            if not found or time.monotonic() > end:
                return found
            time.sleep(0.2)

    def delete_streams(self) -> None:
        for home in self.homes():
            for name in self.api(home, "STREAM.NAMES").get("streams") or []:
                self.api(home, f"STREAM.DELETE.{name}")

    def stop(self) -> None:
        for conn in self.conns.values():
            conn.close()
        super().stop()


class Terminal:
    """An empty folder in which the real CLI runs, without the user's contexts and variables."""

    def __init__(self, nats: str, servers: CliServers, cleanup: contextlib.ExitStack) -> None:
        self.nats = nats
        self.servers = servers
        self.cleanup = cleanup
        self.folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="cli-")))
        self.count = 0

    def run(self, region: str, words: list[str], may_listen: bool) -> tuple[str, str]:
        """Returns the outcome and the output of a command. One that listens goes on until the case ends."""
        self.count += 1
        name = f"{self.folder.name}-{self.count}"
        host, port = self.servers.address(region, 0)
        options = ["--server", f"nats://{host}:{port}", "--connection-name", name]
        if words[0] == "server":
            options += SYSTEM_USER
            words = [self.servers.real_name(region, word) for word in words]
        reader, writer = pty.openpty() if needs_terminal(words) else os.pipe()
        process = subprocess.Popen(
            [self.nats, *options, *words],
            cwd=self.folder,
            env=clean_environment(self.folder),
            stdin=writer if needs_terminal(words) else subprocess.DEVNULL,
            stdout=writer,
            stderr=writer,
        )
        os.close(writer)
        self.cleanup.callback(process.wait)
        self.cleanup.callback(process.kill)
        output = bytearray()
        reading = threading.Thread(target=read_and_agree, args=(reader, output), daemon=True)
        reading.start()
        outcome = self.wait(process, region, name if may_listen else None)
        if process.poll() is not None:
            reading.join()
        return outcome, output.decode(errors="replace")

    def wait(self, process: subprocess.Popen[bytes], region: str, listener: str | None) -> str:
        end = time.monotonic() + TIMEOUT
        sent = None
        while time.monotonic() < end:
            with contextlib.suppress(subprocess.TimeoutExpired):
                return "failed" if process.wait(QUIET) else "done"
            if listener and sent == (sent := self.servers.activity(region, listener)) and sent is not None:
                return "listening"
        return "still running"


def needs_terminal(words: list[str]) -> bool:
    """The real CLI pages through messages, and asks before it changes a bucket's stream even with `-f`."""
    return words[0] == "stream" and (words[1] == "view" or any(word.startswith("KV_") for word in words))


def read_and_agree(reader: int, output: bytearray) -> None:
    """Collects a command's output until it ends. At a terminal, answers yes to its questions."""
    with contextlib.suppress(OSError):
        while True:
            if not select.select([reader], [], [], QUIET)[0]:
                # The CLI drops what is typed while it asks for the cursor, so the answer may be repeated.
                if os.isatty(reader) and b"(y/n)" in output.lower():
                    os.write(reader, b"y\r")
                continue
            if not (piece := os.read(reader, 1 << 16)):
                break
            output += piece
            if WHERE_IS_CURSOR in piece:
                os.write(reader, CURSOR_POSITION)
    os.close(reader)


def clean_environment(home: Path) -> dict[str, str]:
    kept = {name: value for name, value in os.environ.items() if not name.startswith(("NATS_", "XDG_"))}
    return {**kept, "XDG_CONFIG_HOME": str(home), "XDG_DATA_HOME": str(home), "TZ": "UTC"}


def run_case(case: Json, servers: CliServers, nats: str) -> list[str]:
    """Returns how the real CLI differs from the console."""
    with contextlib.ExitStack() as cleanup:
        terminal = Terminal(nats, servers, cleanup)
        for step in case["steps"]:
            if step["op"] == "request":
                servers.request(step["region"], step["message"])
            elif step["op"] == "crash":
                servers.crash(step["region"], step["server"])
            elif step["op"] == "file":
                (terminal.folder / step["name"]).write_bytes(b"x" * step["size"])
            elif step["op"] == "run":
                terminal.run(step["region"], step["words"], may_listen=step["words"][0] == "reply")
            else:
                servers.settle()
        if found := servers.compare(case["before"]):
            return [f"before the command, {line}" for line in found]
        outcome, output = terminal.run(case["region"], case["words"], case["outcome"] == "listening")
        found = []
        if outcome != case["outcome"]:
            found.append(f"console {case['outcome']}, real {outcome}")
        elif case["outcome"] == "failed" and not has_same_error(case, output):
            found.append("the errors differ")
        if "is deprecated" in output:
            found.append("the real CLI calls it deprecated")
        found += servers.compare(case["after"])
        return found and [*found, f"console: {case['output'][-400:]!r}", f"real: {output[-400:]!r}"]


def has_same_error(case: Json, output: str) -> bool:
    """Returns whether the real CLI has printed the console's error, which may lack some context before it."""
    errors = [line for line in case["output"].splitlines() if line.startswith("nats: error: ")]
    return all(error.rsplit(": ", 1)[-1] in output for error in errors)


def run_cases(cases: list[Json], options: argparse.Namespace) -> Iterator[tuple[Json, list[str]]]:
    """Runs cases that need the same servers."""
    servers = None
    try:
        for case in cases:
            for _ in range(options.attempts):
                try:
                    if servers is None:
                        servers = CliServers(case["topology"], options.nats_server, needs_system_user(case))
                        servers.start()
                    found = run_case(case, servers, options.nats)
                    servers.delete_streams()
                except (ClientError, OSError) as error:
                    found = [str(error)]
                # A command of the system account may have removed a server.
                if servers and (found or needs_system_user(case)):
                    servers.stop()
                    servers = None
                if not found:
                    break
            yield case, found
    finally:
        if servers:
            servers.stop()


def needs_system_user(case: Json) -> bool:
    return case["words"][0] == "server"


def check_names(nats: str, overwrites: bool) -> list[str]:
    with tempfile.TemporaryDirectory() as home:
        model = subprocess.check_output([nats, "--fisk-introspect"], env=clean_environment(Path(home)))
    text = names(json.loads(model))
    if overwrites:
        NAMES.write_text(text, encoding="utf-8")
    if NAMES.read_text(encoding="utf-8") == text:
        return []
    return [f"{NAMES.name} differs from the real CLI; SNAPSHOTS=overwrite renews it"]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cases", type=Path, help="the output of cli-cases")
    parser.add_argument("--nats", required=True, type=os.path.abspath)
    parser.add_argument("--nats-server", required=True)
    parser.add_argument("--only", default="", help="a part of a combination, such as 'kv add'")
    parser.add_argument("--attempts", type=int, default=ATTEMPTS)
    parser.add_argument("--jobs", type=int, default=3, help="topologies at a time")
    options = parser.parse_args()
    site = json.loads(options.cases.read_text(encoding="utf-8"))
    errors = site["errors"] + check_names(options.nats, os.environ.get("SNAPSHOTS") == "overwrite")
    cases = [case for case in site["cases"] if options.only in case["combination"]]
    groups = defaultdict(list)
    for case in cases:
        groups[json.dumps(case["topology"]), needs_system_user(case)].append(case)
    differing = 0
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        largest_first = sorted(groups.values(), key=len, reverse=True)
        for results in pool.map(lambda group: list(run_cases(group, options)), largest_first):
            for case, found in results:
                if found:
                    differing += 1
                    print(f"{case['at']}: nats {' '.join(case['words'])}", *found, sep="\n    ", flush=True)
    print("Not run in the real CLI:", *site["exceptions"], sep="\n    ")
    for error in errors:
        print(error)
    combinations = len({case["combination"] for case in cases})
    print(f"{len(cases)} cases of {combinations} combinations ran in the real CLI, and {differing} differ.")
    return 1 if differing or errors or not cases else 0


if __name__ == "__main__":
    sys.exit(main())
