"""Starts a nats-server process for each server of a topology, and injects faults. Loopback only."""

import contextlib
import json
import os
import shutil
import signal
import socket
import subprocess
import tempfile
import threading
import time

from .client import ClientError, Conn
from .damage import corrupt_message
from .link_proxy import LinkProxy
from .ports import HOST, LOOPBACK_HTTP, free_port
from .servers import Servers, ask, tags


class RealServers(Servers):
    """One nats-server process per server."""

    own = True
    faults = True

    def __init__(self, topology, binary, workdir=None, keep=False, addrs=None):
        super().__init__(topology)
        self.given = addrs or {}
        self.binary = binary
        self.keep = keep
        self.dir = workdir or tempfile.mkdtemp(prefix="golden-")
        self.procs = {}
        self.conf = {}
        self.mon = {}
        self.proxies = {}
        self.domain = {}
        self._write_configs()

    def _write_configs(self):
        t = self.topology
        leaf_port = {}
        route_port = {}
        gw_port = {}
        for c in t["clusters"]:
            for n in self.clusters[c["name"]]:
                self.addr[n] = self.given.get(n) or (HOST, free_port())
                self.mon[n] = free_port()
                self.domain[n] = c["domain"]
                leaf_port[n] = free_port()
                route_port[n] = free_port()
                gw_port[n] = free_port()
        for link in t["links"]:
            if link["kind"] == "leafnode":
                target = self.clusters[link["to"]][0]
                self.proxies[(link["from"], link["to"])] = LinkProxy(leaf_port[target])
        for c in t["clusters"]:
            names = self.clusters[c["name"]]
            for n in names:
                d = os.path.join(self.dir, n)
                os.makedirs(d, exist_ok=True)
                cluster = c["name"]
                host, port = self.addr[n]
                log_file = os.path.join(d, "log")
                store_dir = os.path.join(d, "js")
                domain = f", domain: {json.dumps(c['domain'])}" if c["domain"] else ""
                limits = f"max_mem: {c.get('max_store', '256MB')}, max_file: {c.get('max_store', '1GB')}"
                out = [
                    f'listen: "{host}:{port}"',
                    f'server_name: "{n}"',
                    f'http: "{HOST}:{self.mon[n]}"',
                    f'log_file: "{log_file}"',
                    f'jetstream {{ store_dir: "{store_dir}", {limits}{domain} }}',
                ]
                inbound = [
                    link for link in t["links"] if link["kind"] == "leafnode" and link["to"] == c["name"]
                ]
                outbound = [
                    link for link in t["links"] if link["kind"] == "leafnode" and link["from"] == c["name"]
                ]
                if inbound or outbound:
                    leaf = ["reconnect: 1"]
                    if inbound:
                        leaf.append(f'listen: "{HOST}:{leaf_port[n]}"')
                        # else the other side learns this address and goes around the relay
                        leaf.append("no_advertise: true")
                    if outbound:
                        remotes = ", ".join(self._remote(link) for link in outbound)
                        leaf.append(f"remotes: [{remotes}]")
                    out += ["leafnodes {", *leaf, "}"]
                if len(names) > 1 or c["name"] in self.gateways:
                    # somebody else's cluster, of the same name, may take a port that these servers had
                    secret = os.path.basename(self.dir)
                    routes = ", ".join(
                        f'"nats-route://golden:{secret}@{HOST}:{route_port[m]}"' for m in names
                    )
                    out.append(
                        f'cluster {{ name: "{cluster}", listen: "{HOST}:{route_port[n]}", '
                        f'authorization {{ user: golden, password: "{secret}" }}, routes: [{routes}] }}'
                    )
                if c["name"] in self.gateways:
                    gateways = []
                    for name in sorted(self.gateways):
                        urls = ", ".join(f'"nats://{HOST}:{gw_port[m]}"' for m in self.clusters[name])
                        gateways.append(f'{{ name: "{name}", urls: [{urls}] }}')
                    out.append(
                        f'gateway {{ name: "{cluster}", listen: "{HOST}:{gw_port[n]}", '
                        f"gateways: [{', '.join(gateways)}] }}"
                    )
                    out.append(f"server_tags: {json.dumps(tags(c['name'], n))}")
                    if self.proxies:
                        # a server with both gateways and leafnodes insists on it, and the others need the
                        # same
                        out.append("accounts { SYS {} }, system_account: SYS")
                path = os.path.join(d, "nats.conf")
                with open(path, "w", encoding="utf-8") as f:
                    f.write("\n".join(out) + "\n")
                self.conf[n] = path

    def start(self):
        for n in self.conf:
            self._spawn(n)
        for n in self.conf:
            self._wait_port(n)
        self._wait_ready()
        if self.gateways or any(c["servers"] > 1 for c in self.topology["clusters"]):
            self._probe()
        return self

    def _probe(self, timeout=40):
        """A cluster is ready when it can place and delete a stream with replicas, asked through any
        server."""
        end = time.monotonic() + timeout
        for c in self.topology["clusters"]:
            for n in self.clusters[c["name"]]:
                conn = Conn(self.addr[n][0], self.addr[n][1], {}, threading.Condition())
                try:
                    body = json.dumps(
                        {
                            "name": "GOLDEN_READY",
                            "subjects": ["golden.ready"],
                            "storage": "memory",
                            "num_replicas": min(3, c["servers"]),
                            "placement": {"cluster": c["name"]},
                        }
                    ).encode()
                    for verb, data in (("CREATE", body), ("DELETE", b"")):
                        while True:
                            r = ask(conn, f"$JS.API.STREAM.{verb}.GOLDEN_READY", data, timeout=3.0)
                            if r and (
                                not r.get("error") or verb == "DELETE" and r["error"].get("code") == 404
                            ):
                                break
                            if time.monotonic() > end:
                                raise ClientError(f"{n} cannot create streams: {r}")
                            time.sleep(0.1)
                finally:
                    conn.close()
        self._wait_settled(end)

    def _wait_settled(self, end, times=6):
        """After the probes: no meta leader has changed and no peer was called offline for half a second. A
        server that starts beside much other work may be called so for a moment after it has joined."""
        quiet = 0
        leaders = None
        while quiet < times:
            now = self._leaders() if self._ready() else None
            quiet = quiet + 1 if now is not None and now == leaders else 0
            leaders = now
            if time.monotonic() > end:
                raise ClientError(f"topology in {self.dir} does not settle")
            time.sleep(0.1)

    def _leaders(self):
        """Who leads the meta group, as each running server sees it."""
        return {
            n: ((self._get(n, "/jsz") or {}).get("meta_cluster") or {}).get("leader") for n in self._running()
        }

    def _spawn(self, n):
        self.procs[n] = subprocess.Popen(
            [self.binary, "-c", self.conf[n]],
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            start_new_session=True,
        )

    def _wait_port(self, n, timeout=15):
        end = time.monotonic() + timeout
        while True:
            try:
                socket.create_connection(self.addr[n], timeout=1).close()
                return
            except OSError:
                if time.monotonic() > end or self.procs[n].poll() is not None:
                    raise ClientError(f"{n} did not start, see {os.path.dirname(self.conf[n])}/log") from None
                time.sleep(0.02)

    def _remote(self, link):
        """The entry of a leafnode link in the leaf's `remotes`."""
        port = self.proxies[(link["from"], link["to"])].port
        denied = {key: link[key] for key in ("deny_imports", "deny_exports") if key in link}
        return json.dumps({"url": f"nats-leaf://{HOST}:{port}", **denied})

    def _get(self, n, path):
        try:
            with LOOPBACK_HTTP.open(f"http://{HOST}:{self.mon[n]}{path}", timeout=2) as r:
                return json.loads(r.read())
        except OSError, ValueError:
            return None

    def _running(self):
        return [n for n, p in self.procs.items() if p.poll() is None]

    def _wait_ready(self, timeout=40):
        """JetStream answers, meta group has a leader and all its running peers,
        leafnode and gateway links are up."""
        end = time.monotonic() + timeout
        while not self._ready():
            if time.monotonic() > end:
                raise ClientError(f"topology in {self.dir} is not ready after {timeout}s")
            time.sleep(0.05)
        if len(self.conf) > 1:
            time.sleep(0.3)

    def _ready(self):
        running = self._running()
        for c in self.topology["clusters"]:
            names = [n for n in self.clusters[c["name"]] if n in running]
            gateway = c["name"] in self.gateways
            voters = [n for g in (self.gateways if gateway else [c["name"]]) for n in self.clusters[g]]
            size = len(voters)
            for n in names:
                if size > 1:
                    quorum = size // 2 + 1
                    up = len(set(voters) & set(running))
                    if up < quorum:
                        continue
                    j = self._get(n, "/jsz")
                    meta = (j or {}).get("meta_cluster") or {}
                    if not meta.get("leader") or meta.get("cluster_size") != size:
                        return False
                    if meta["leader"] not in running:
                        return False
                    if meta["leader"] == n:
                        reps = meta.get("replicas") or []
                        if len([r for r in reps if r.get("current") and not r.get("offline")]) < up - 1:
                            return False
                h = self._get(n, "/healthz")
                if not h or h.get("status") != "ok":
                    return False
        for link in self.topology["links"]:
            if link["kind"] == "leafnode" and self.proxies[(link["from"], link["to"])].up:
                a = [n for n in self.clusters[link["from"]] if n in running]
                b = self.clusters[link["to"]][0]
                if not a or b not in running:
                    continue
                for n in a:
                    z = self._get(n, "/leafz")
                    want = len(
                        [
                            x
                            for x in self.topology["links"]
                            if x["kind"] == "leafnode"
                            and x["from"] == link["from"]
                            and self.proxies[(x["from"], x["to"])].up
                            and self.clusters[x["to"]][0] in running
                        ]
                    )
                    if not z or len([x for x in z.get("leafs") or [] if x.get("is_spoke")]) < want:
                        return False
        alive = {g for g in self.gateways if set(self.clusters[g]) & set(running)}
        for g in alive:
            for n in set(self.clusters[g]) & set(running):
                z = self._get(n, "/gatewayz")
                if not z or alive - {g} - set(z.get("outbound_gateways") or ()):
                    return False
        return True

    def _wait_links_down(self, timeout=5):
        """After a stop or a cut: the other sides have noticed that leafnode links are gone."""
        end = time.monotonic() + timeout
        links = [link for link in self.topology["links"] if link["kind"] == "leafnode"]
        running = self._running()
        want = dict.fromkeys(running, 0)
        for link in links:
            a = self.clusters[link["from"]][0]
            b = self.clusters[link["to"]][0]
            if a in running and b in running and self.proxies[(link["from"], link["to"])].up:
                want[a] += 1
                want[b] += 1
        while links and time.monotonic() < end:
            zs = {n: self._get(n, "/leafz") for n in running}
            if all(z is not None and len(z.get("leafs") or []) <= want[n] for n, z in zs.items()):
                break
            time.sleep(0.03)
        time.sleep(0.1)

    # -- faults ------------------------------------------------------------
    def fault(self, step):
        kind = step["kind"]
        if kind in ("stop_server", "kill_server"):
            p = self.procs[step["server"]]
            p.send_signal(signal.SIGTERM if kind == "stop_server" else signal.SIGKILL)
            try:
                p.wait(20)
            except subprocess.TimeoutExpired:
                p.kill()
                p.wait()
            self._wait_links_down()
        elif kind == "lame_duck_server":
            self.procs[step["server"]].send_signal(signal.SIGUSR2)
            time.sleep(0.5)
        elif kind in ("pause_server", "resume_server"):
            self.procs[step["server"]].send_signal(
                signal.SIGSTOP if kind == "pause_server" else signal.SIGCONT
            )
            time.sleep(0.5)
        elif kind == "start_server":
            if self.procs[step["server"]].poll() is None:
                raise ClientError(f"{step['server']} runs already")
            self._spawn(step["server"])
            self._wait_port(step["server"])
            self._wait_ready()
        elif kind == "corrupt_message":
            corrupt_message(os.path.join(self.dir, step["server"]), step["stream"])
        elif kind == "cut_link":
            self.proxies[(step["from"], step["to"])].cut()
            self._wait_links_down()
        elif kind == "restore_link":
            self.proxies[(step["from"], step["to"])].restore()
            self._wait_ready()
        else:
            raise ClientError(f"unknown fault {kind!r}")

    def stop(self):
        for p in self.procs.values():
            if p.poll() is None:
                p.kill()
        for p in self.procs.values():
            with contextlib.suppress(subprocess.TimeoutExpired):
                p.wait(10)
        for x in self.proxies.values():
            x.stop()
        if not self.keep:
            shutil.rmtree(self.dir, ignore_errors=True)
