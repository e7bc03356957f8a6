"""Runs the programs that the page shows, in Python, JavaScript and Rust, against a real JetStream cluster.

    snippets.py NATS-SERVER FOLDER RUST-PROGRAM

Each program finds what the lesson's world had at that moment: the streams with their messages and consumers.
It runs as it is shown. Afterwards the server must have what the program says it makes.

It runs one program for each kind of call, in every language; with FULL=1 it runs them all.
"""

import asyncio
import json
import os
import signal
import subprocess
import sys
import tempfile
import time

import nats
import nats.errors
import nats.js.errors

import notes
from fixtures import (
    ApiError,
    answer,
    api,
    check_result,
    cluster_of,
    delete_streams,
    is_broken,
    objects,
    parse,
    set_up,
)
from goldenlib.ports import free_port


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


class Runner:
    """A process that runs programs of another language when it is told their numbers."""

    def __init__(self, name, words, folder):
        self.name = name
        self.process = subprocess.Popen(
            words, cwd=folder, stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8"
        )

    def run(self, number, url, limit):
        """Runs a program. Returns whether it has ended, rather than being stopped."""
        self.process.stdin.write(f"{number} {url} {limit * 1000}\n")
        self.process.stdin.flush()
        for line in self.process.stdout:
            if line.startswith("@ "):
                if line.strip() not in ("@ ok", "@ runs"):
                    raise ProgramError(line.strip())
                return line.strip() == "@ ok"
        raise RuntimeError(f"{self.name} ends")

    def stop(self):
        self.process.kill()
        self.process.wait()


class ProgramError(Exception):
    """An error of a program in another language."""


async def run_python(program, url):
    """Runs a program in Python here, with another address."""
    program = program.replace("nats://localhost:4222", url).replace("asyncio.run(main())", "")
    scope = {}
    exec(compile(program, "program", "exec"), scope)
    for left in reversed(range(5)):
        try:
            return await scope["main"]()
        except nats.js.errors.NoKeysError:
            # nats-py takes a bucket for empty if the consumer has sent everything and nothing has come yet;
            # in a cluster its own question is sometimes quicker than the messages. Asked again, it is right.
            if left == 0:
                raise


async def publish_soon(nc, subject):
    """Publishes something for a subscriber."""
    await asyncio.sleep(0.3)
    await nc.publish(subject.replace(">", "x").replace("*", "x"), b"something new")


# These subscribe until they are stopped. In Python, a watch ends after the current values.
ENDLESS = {
    "Subscribe": ("python", "node", "rust"),
    "Watch keys": ("node", "rust"),
    "Watch objects": ("node", "rust"),
}


async def run(nc, connections, snippet, language, runner):
    js = nc.jetstream(timeout=10)
    target = parse(snippet["shows"])
    if snippet["python"] is None:
        raise AssertionError("there is nothing to show at this moment")
    await delete_streams(*connections)
    await set_up(nc, js, snippet, target)
    if target.kind == "Object" and target.fields["call"] == "Put":
        # The file that the snippet opens, in the folder where it runs.
        store = next(s for s in snippet["streams"] if s["config"]["name"] == "OBJ_" + target.fields["store"])
        _, data = objects(store)[target.fields["name"]]
        with open(target.fields["name"], "wb") as f:
            f.write(data)
    own = [stream for stream in snippet["streams"] if stream["cluster"] == cluster_of(snippet, target)]
    names = [stream["config"]["name"] for stream in own] if target.kind in ("Publish", "Key") else []
    before = {name: (await api(nc, "STREAM.INFO." + name))["state"]["last_seq"] for name in names}
    broken = is_broken(snippet, target)
    is_endless = language in ENDLESS.get(snippet["title"], ())
    limit = 1 if is_endless else 20
    publishing = (
        asyncio.ensure_future(publish_soon(nc, target.fields["subject"]))
        if target.kind == "Subscribe"
        else None
    )
    url = nc.connected_url.geturl()
    try:
        if language == "python":
            await asyncio.wait_for(run_python(snippet["python"], url), limit)
            ended = True
        else:
            ended = await asyncio.to_thread(runner.run, snippet["number"], url, limit)
        if ended and is_endless or not ended and not is_endless:
            raise AssertionError("it ends" if ended else "it does not end")
    except TimeoutError:
        if not is_endless:
            raise
    except (nats.js.errors.DigestMismatchError, ProgramError):
        if not broken:
            raise
        broken = False
    if publishing:
        await publishing
    if broken:
        raise AssertionError("it gets an object that is not whole")
    await check_result(nc, snippet, target, before, language)


# What a real cluster answers when a stream's leader changes at just that moment, or while a busy server does
# not know yet what another one does. Nothing is wrong with the snippet then: it runs again, from the
# beginning. One that is wrong fails each time.
TRANSIENT = (
    nats.errors.TimeoutError,
    nats.errors.NoRespondersError,
    nats.js.errors.NoStreamResponseError,
    nats.js.errors.ServiceUnavailableError,
    asyncio.TimeoutError,
    AssertionError,
    ApiError,
    ProgramError,
)


async def run_with_attempts(nc, connections, snippet, language, runner):
    for left in reversed(range(3)):
        try:
            return await run(nc, connections, snippet, language, runner)
        except TRANSIENT:
            if left == 0:
                raise


def select(snippets):
    """Returns the first snippet for each call and each way of checking it, or all of them in a full run."""
    if os.environ.get("FULL") == "1":
        return snippets
    first = {}
    for snippet in snippets:
        target = parse(snippet["shows"])
        first.setdefault((snippet["title"], target.kind, is_broken(snippet, target)), snippet)
    return list(first.values())


async def main():
    program, shown, rust = [os.path.abspath(path) for path in sys.argv[1:]]
    with open(os.path.join(shown, "snippets.json"), encoding="utf-8") as f:
        manifest = json.load(f)
    count = 0
    wrong = []
    here = os.path.dirname(os.path.abspath(__file__))
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        # A hub, and the leaf for what a lesson does in any other region than its first.
        hub = Cluster(program, folder, "us-east")
        clusters = [hub, Cluster(program, folder, "eu-west", hub)]
        node = ["node", os.path.join(here, "../node/snippets.mjs"), os.path.join(shown, "node")]
        runners = {
            "python": None,
            "node": Runner("node", node, folder),
            "rust": Runner("rust", [rust], folder),
        }
        try:
            for cluster in clusters:
                cluster.wait()
            home, other = [await connect(cluster) for cluster in clusters]
            await home.subscribe("svc.>", cb=answer)
            for snippet in select(manifest["snippets"]):
                at_home = cluster_of(snippet, parse(snippet["shows"])) == snippet["home"]
                # In the other languages, the same program runs once.
                for language in ["python"] if snippet["again"] else runners:
                    count += 1
                    what = f"{language:<6} {snippet['at']} {snippet['shows']}"
                    try:
                        nc = home if at_home else other
                        await run_with_attempts(nc, [home, other], snippet, language, runners[language])
                        print("ok    ", what, flush=True)
                    except Exception as error:
                        wrong.append(f"{what}, program {snippet['number']}: {error!r}")
            for note in manifest["notes"]:
                count += 1
                if await notes.check(home, other, note):
                    print("ok     note  ", note["seen"], flush=True)
                else:
                    wrong.append("note   " + note["seen"])
            await home.close()
            await other.close()
        finally:
            for runner in runners.values():
                if runner:
                    runner.stop()
            for cluster in clusters:
                cluster.stop()
            # At the end, where they are not lost among the output of the programs.
            for what in wrong:
                print("WRONG ", what)
    print(f"{count - len(wrong)} passed, {len(wrong)} failed")
    return not wrong and count > 0


if __name__ == "__main__":
    sys.exit(0 if asyncio.run(main()) else 1)
