"""Runs the programs that the page shows, in all languages and the CLI, against a real JetStream cluster.

    snippets.py NATS-SERVER FOLDER GO-PROGRAM RUST-PROGRAM NATS-CLI

Each program finds what the lesson's world had at that moment: the streams with their messages and consumers.
It runs as it is shown. Afterwards the server must have what the engine has.

It runs all programs of tests/clients, and one of the lessons' and chapters' for each other kind of call. With
FULL=1 it runs them all, and with ONLY=PATTERN those whose place and title match.
"""

import asyncio
import collections
import contextlib
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Awaitable, Callable, Iterator
from pathlib import Path

import nats
import nats.errors
import nats.js.errors

import notes
from fixtures import (
    ApiError,
    Target,
    api,
    cluster_of,
    create,
    delete_streams,
    is_broken,
    objects,
    own_streams,
    parse,
    set_up,
)
from goldenlib.ports import free_port
from readback import Json, check_output, check_result

SERVER, FOLDER, GO, RUST, CLI = map(os.path.abspath, sys.argv[1:])
# The most seconds that a program may take to have its effect.
PATIENCE = 20
# What is published for a program that listens.
PROBE = "something new"


class Cluster:
    """Three servers, since streams of the lessons have three copies: the hub, or a leaf of it, each its own
    domain."""

    def __init__(self, program, folder, name, hub=None):
        self.processes = []
        self.logs = []
        ports, routes, self.leafs = [[free_port() for _ in range(3)] for _ in range(3)]
        self.urls = [f"nats://127.0.0.1:{port}" for port in ports]
        for n in range(3):
            base = os.path.join(folder, f"{name}-n{n}")
            if hub is None:
                leafnodes = f'listen: "127.0.0.1:{self.leafs[n]}"'
            else:
                leafnodes = f'remotes: [{{ url: "nats-leaf://127.0.0.1:{hub.leafs[n]}" }}]'
            route_urls = ", ".join(f'"nats://127.0.0.1:{port}"' for port in routes)
            with open(base + ".conf", "w", encoding="utf-8") as f:
                f.write(f"""
                    server_name: {name}-n{n}
                    listen: "127.0.0.1:{ports[n]}"
                    jetstream {{ store_dir: "{base}", domain: "{name}" }}
                    cluster {{ name: "{name}", listen: "127.0.0.1:{routes[n]}", routes: [{route_urls}] }}
                    leafnodes {{ {leafnodes} }}
                """)
            self.logs.append(base + ".log")
            with open(base + ".log", "w", encoding="utf-8") as log:
                self.processes.append(
                    subprocess.Popen([program, "-c", base + ".conf"], stdout=log, stderr=log)
                )

    def wait(self):
        """Waits until every server is ready. Raises an error with the log of one that ends, or takes
        minutes."""
        end = time.monotonic() + 180
        for process, path in zip(self.processes, self.logs, strict=True):
            while True:
                has_ended = process.poll() is not None
                with open(path, encoding="utf-8") as file:
                    log = file.read()
                if has_ended or time.monotonic() > end:
                    raise RuntimeError("a server does not start:\n" + log[-2000:])
                if "Server is ready" in log:
                    break
                time.sleep(0.1)

    def stop(self):
        for process in self.processes:
            process.send_signal(signal.SIGTERM)
        for process in self.processes:
            try:
                process.wait(10)
            except subprocess.TimeoutExpired:
                process.kill()
                process.wait()


async def connect(cluster):
    """A connection, once the cluster takes streams of three copies."""
    end = time.monotonic() + 60
    while True:
        try:
            nc = await nats.connect(cluster.urls, allow_reconnect=False, connect_timeout=2)
            config = {"name": "READY", "subjects": ["ready"], "num_replicas": 3}
            await api(nc, "STREAM.CREATE.READY", config)
            await api(nc, "STREAM.DELETE.READY")
            return nc
        except Exception as error:
            if time.monotonic() > end:
                raise RuntimeError(f"the cluster does not start: {error!r}") from error
            await asyncio.sleep(0.5)


class Program:
    """A sample that runs in a process of its own."""

    def __init__(self, process: subprocess.Popen, log: Path) -> None:
        self.process = process
        self.log = log

    def output(self) -> str:
        return self.log.read_text(encoding="utf-8", errors="replace")

    async def has_ended(self) -> None:
        if self.process.poll() is None:
            raise AssertionError("it does not end")


@contextlib.contextmanager
def started(snippet: Json, language: str, url: str, files: dict[str, bytes]) -> Iterator[Program]:
    """Starts a sample in a folder with these files, and stops it afterwards."""
    number = str(snippet["number"])
    # The last command replaces the shell, so that stopping it leaves no process behind.
    *earlier, last = re.split("^(?=nats )", snippet["cli"], flags=re.MULTILINE)
    command = {
        "python": [sys.executable, "-u", "-c", snippet["python"].replace("nats://localhost:4222", url)],
        "javascript": ["node", os.path.join(FOLDER, "node", f"p{number}.mjs")],
        "go": [GO, number],
        "rust": [RUST, number],
        "cli": ["bash", "-ec", f"{''.join(earlier)}exec {last}"],
    }[language]
    with tempfile.TemporaryDirectory() as folder:
        for name, data in files.items():
            Path(folder, name).write_bytes(data)
        # The CLI must not find the user's contexts or settings.
        variables = {name: text for name, text in os.environ.items() if not name.startswith("NATS_")}
        path = os.path.dirname(CLI) + os.pathsep + os.environ["PATH"]
        variables |= {"NATS_URL": url, "XDG_CONFIG_HOME": folder, "PATH": path}
        log = Path(folder, "output.log")
        with log.open("wb") as file:
            process = subprocess.Popen(
                command, cwd=folder, env=variables, stdin=subprocess.DEVNULL, stdout=file, stderr=file
            )
        program = Program(process, log)
        try:
            yield program
        except AssertionError as error:
            raise AssertionError(f"{error}; its output: {program.output()[-600:]!r}") from error
        finally:
            process.kill()
            process.wait()


async def eventually(check: Callable[[], Awaitable[None]], patience: float = PATIENCE) -> None:
    """Repeats a check until it passes: a server does not confirm acks, and some programs never end."""
    end = time.monotonic() + patience
    while True:
        try:
            return await check()
        except AssertionError, ApiError:
            if time.monotonic() > end:
                raise
            await asyncio.sleep(0.03)


async def fill_mirror(nc: nats.NATS, other: nats.NATS, stream: Json) -> None:
    """Creates a mirror of a bucket or store with its messages, from an origin in the other cluster."""
    config = stream["config"]
    subjects = sorted({".".join(m["subject"].split(".")[:2]) + ".>" for m in stream["messages"]})
    origin = config | {"name": config["mirror"]["name"], "subjects": subjects, "mirror": None}
    snippet = {"title": "", "home": "", "streams": [stream | {"cluster": "", "config": origin}]}
    origin |= {"mirror_direct": False, "allow_rollup_hdrs": True}
    await set_up(other, other.jetstream(timeout=10), snippet, Target("Origin", {}))
    external = {"api": f"$JS.{(await api(other, 'INFO'))['domain']}.API"}
    await create(nc, stream | {"config": config | {"mirror": config["mirror"] | {"external": external}}})

    async def has_copied() -> None:
        if (await api(nc, "STREAM.INFO." + config["name"]))["state"]["messages"] < len(stream["messages"]):
            raise AssertionError("the mirror stays behind")

    await eventually(has_copied)


def mirror_in_use(snippet: Json, target: Target) -> Json | None:
    """The bucket or store that a snippet reads, if it is a mirror."""
    streams = own_streams(snippet, target, "streams") if target.kind in ("Key", "Object") else []
    return next((stream for stream in streams if stream["config"].get("mirror")), None)


def listened_subject(snippet: Json, target: Target) -> str | None:
    """A subject on which a program waits for messages, if it does."""
    kind, names = target
    pattern = (snippet["answer"] or {}).get("listens")
    if kind == "Subscribe":
        pattern = names["subject"]
    elif kind == "Key" and names["call"] == "Watch":
        pattern = f"$KV.{names['bucket']}.{names['key']}"
    return pattern and re.sub("[*>]", "x", pattern)


async def run(nc, connections, snippet, language):
    target = parse(snippet["shows"])
    expected = snippet["answer"] or {}
    await delete_streams(*connections)
    writer = nc
    if mirror := mirror_in_use(snippet, target):
        writer = next(other for other in connections if other is not nc)
        await fill_mirror(nc, writer, mirror)
    else:
        await set_up(nc, nc.jetstream(timeout=10), snippet, target)
    names = (await api(nc, "STREAM.NAMES"))["streams"] or []
    last = {name: (await api(nc, "STREAM.INFO." + name))["state"]["last_seq"] for name in names}
    streams = own_streams(snippet, target, "streams")
    stores = [it for it in streams if it["config"]["name"].startswith("OBJ_")]
    found = [item for store in stores for item in objects(store).items()]
    files = {name: data for name, (_, data) in found if snippet["title"] == "Put a file"}

    async def respond(request: nats.aio.msg.Msg) -> None:
        await request.respond(expected["prints"][0].encode())

    service = await nc.subscribe("svc.>", cb=respond)
    await nc.flush()
    try:
        await run_and_check(nc, writer, snippet, language, last, files)
    finally:
        await service.unsubscribe()


async def run_and_check(
    nc: nats.NATS,
    writer: nats.NATS,
    snippet: Json,
    language: str,
    last: dict[str, int],
    files: dict[str, bytes],
) -> None:
    """Runs a sample on a server whose streams have these last sequences. `writer` publishes what it hears."""
    target = parse(snippet["shows"])
    expected = snippet["answer"] or {}
    streams = own_streams(snippet, target, "streams")
    with started(snippet, language, nc.connected_url.geturl(), files) as program:

        async def has_printed() -> None:
            check_output(snippet, program.output())

        async def has_effect() -> None:
            await check_result(nc, snippet, target, last, snippet["python"] if language == "python" else "")

        async def hears() -> None:
            await writer.publish(subject, PROBE.encode())
            await asyncio.sleep(0.05)
            if PROBE not in program.output():
                raise AssertionError("it does not print a new message")

        if late := [it for it in streams if target.kind == "App" and it["config"]["name"] not in last]:
            await asyncio.sleep(1)  # The app has to wait for its stream.
            await create(nc, *late)
        if subject := listened_subject(snippet, target):
            await eventually(has_printed)
            await eventually(hears)
            await has_printed()
        elif expected.get("goes_on"):
            await eventually(has_printed)
            await eventually(has_effect)
            if program.process.poll() is not None:
                raise AssertionError("it ends")
        else:
            await eventually(program.has_ended)
            # The programs for a call that can be refused handle that, and the CLI reports it.
            must_fail = is_broken(snippet, target) or (language == "cli" and expected.get("fails", False))
            may_fail = language == "cli" and target.kind == "Key" and target.fields["call"] == "Create"
            if bool(program.process.returncode) != must_fail and not may_fail:
                raise AssertionError(f"its exit code is {program.process.returncode}")
            await has_printed()
            await eventually(has_effect, patience=3)


# What a real cluster answers when a stream's leader changes at just that moment, or while a busy server does
# not know yet what another one does. Nothing is wrong with the snippet then: it runs again, from the
# beginning. One that is wrong fails each time.
TRANSIENT = (
    nats.errors.TimeoutError,
    nats.errors.NoRespondersError,
    nats.js.errors.NoStreamResponseError,
    nats.js.errors.ServiceUnavailableError,
    TimeoutError,
    AssertionError,
    ApiError,
)


async def run_with_attempts(nc, connections, snippet, language):
    for left in reversed(range(3)):
        try:
            return await run(nc, connections, snippet, language)
        except TRANSIENT:
            if left == 0:
                raise


def select(snippets):
    """Returns the snippets to run. Of those that make the same calls, one is enough."""
    if pattern := os.environ.get("ONLY"):
        return [it for it in snippets if re.search(pattern, f"{it['at']} {it['title']}")]
    selected, kinds = [], set()
    for snippet in snippets:
        target = parse(snippet["shows"])
        kind = (str(snippet["calls"]), is_broken(snippet, target), bool(mirror_in_use(snippet, target)))
        is_new = os.environ.get("FULL") == "1" or target.kind in ("Call", "App")
        if (is_new and not snippet["again"]) or kind not in kinds:
            kinds.add(kind)
            selected.append(snippet)
    return selected


async def main():
    with open(os.path.join(FOLDER, "snippets.json"), encoding="utf-8") as f:
        manifest = json.load(f)
    counts = collections.Counter()
    wrong = []
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        # A hub, and the leaf for what a lesson does in any other region than its first.
        hub = Cluster(SERVER, folder, "us-east")
        clusters = [hub, Cluster(SERVER, folder, "eu-west", hub)]
        try:
            for cluster in clusters:
                cluster.wait()
            home, other = [await connect(cluster) for cluster in clusters]
            for snippet in select(manifest["snippets"]):
                at_home = cluster_of(snippet, parse(snippet["shows"])) == snippet["home"]
                for language in snippet["calls"]:
                    counts[language] += 1
                    what = f"{language:<10} {snippet['at']} {snippet['title']}"
                    try:
                        await run_with_attempts(home if at_home else other, [home, other], snippet, language)
                        print("ok    ", what, flush=True)
                    except Exception as error:
                        wrong.append(f"{what}, program {snippet['number']}: {error!r}")
                        print("wrong ", wrong[-1], flush=True)
            for note in [] if "ONLY" in os.environ else manifest["notes"]:
                counts["notes"] += 1
                if await notes.check(home, other, note):
                    print("ok     note  ", note["seen"], flush=True)
                else:
                    wrong.append("note   " + note["seen"])
            await home.close()
            await other.close()
        finally:
            for cluster in clusters:
                cluster.stop()
            # At the end, where they are not lost among the output of the programs.
            for what in wrong:
                print("WRONG ", what)
    print(f"{counts.total() - len(wrong)} passed, {len(wrong)} failed: {dict(counts)}")
    return not wrong and counts.total() > 0


if __name__ == "__main__":
    sys.exit(0 if asyncio.run(main()) else 1)
