"""Plays a history on the real server, and what was recorded on the engine."""

import collections
import contextlib
import json
import os
import re
import subprocess
import tempfile
import time

from .client import ClientError
from .dsl import CLUSTER3, HUB_EDGE, SINGLE, Builder, lead
from .match import scrub
from .moves import HistoryBuilder
from .real_servers import RealServers
from .recorder import Recorder, RecordError, dumps
from .runner import verify

VIOLATED_RE = re.compile(r"(change to limits violates consumers: ).*,")
REF_RE = re.compile(r"\$\{(t\d+)_(\d+)\}")


class Player(Recorder):
    """Records whatever comes, also what the author of a case would call a mistake."""

    def __init__(self, source, servers):
        super().__init__(source, servers)
        self.replies = {}  # name of a take -> of each message, whether it can be answered
        self.absent = set()  # what could not be led
        self.changes = {}  # name of a change -> the path and the body of its request
        self.limited = any(
            name in (step.get("payload") or {}).get("json", {})
            for step in source["steps"]
            for name in ("max_msgs", "max_msgs_per_subject", "max_bytes")
        )

    def unanswered(self):
        return {"no_reply": True}

    def norm(self, v, key=None, parent=None):
        """What is chance, but that recorded cases avoid."""
        if key == "pause_remaining":
            return {"$int": True}
        if key == "Nats-Stream-Identity" and v:
            return {"$str": True}  # a hash of the time at which the stream was created
        if isinstance(v, str) and (many := VIOLATED_RE.match(v)):
            return {"$pattern": many.group(1) + "{any}"}  # in the order of a hash map
        out = super().norm(v, key, parent)
        if key == "alternates" and isinstance(v, list):
            # they may be equally near: in the same cluster, or both away from the client
            share_cluster = len({one["cluster"] for one in v}) < len(v)
            if share_cluster or len(self.source["topology"]["clusters"]) > 2:
                return {"$unordered": out}
        if key == "state" and isinstance(v, dict) and v.get("deleted") == [0]:
            # the real server says so of an empty stream (docs/simplified.md); the history goes on
            out.update(deleted={"$optional": out["deleted"]}, num_deleted={"$optional": out["num_deleted"]})
        if not self.alone and self.limited and isinstance(v, dict) and v.get("num_ack_pending"):
            # what comes first there: that a message had to go for a new one, or that the new one is delivered
            out["ack_floor"]["stream_seq"] = {"$int": [0, v["delivered"]["stream_seq"]]}
        if not self.alone and self.changes and key in ("delivered", "ack_floor") and not v["consumer_seq"]:
            out["stream_seq"] = {"$int": True}  # a new leader may find another start (docs/simplified.md)
        if key == "state" and isinstance(v, dict) and str(v.get("last_ts")).startswith("1754-"):
            out["last_ts"] = {"$any": True}  # there was none yet (docs/simplified.md)
        if key == "state" and not self.alone and self.changes and v.get("messages") == 0:
            out["last_ts"] = {"$any": True}  # lost when an empty stream moves (docs/simplified.md)
        if key == "state" and isinstance(v, dict) and v.get("last_seq") == 0:
            out["first_seq"] = {"$int": [0, 1]}  # which one depends on what was asked of the empty stream
        return out

    def norm_str(self, s):
        out = super().norm_str(s)
        if isinstance(out, dict) and out.get("$pattern", "").startswith("$JS.ACK."):
            # how many are pending depends on how soon the consumer hears of new messages
            out["$pattern"] = out["$pattern"].rpartition(".")[0] + ".{int}"
        return out

    def norm_peer(self, r):
        self.settled = False  # who is online is a matter of seconds
        return super().norm_peer(r)

    def recorded(self, step):
        if step["op"] == "take":
            return self.taken(step)
        if step["op"] == "lead":
            return self.led(step)
        if step["op"] == "change":
            return self.changed(step)
        ref = REF_RE.search(step.get("subject", ""))
        if ref and not self.can_answer(*ref.groups()):
            return []
        return [self.record_step(step)]

    def can_answer(self, take, n):
        replies = self.replies.get(take, [])
        return int(n) < len(replies) and replies[int(n)]

    def taken(self, step):
        """The messages that are there, and that no more come."""
        got = []
        quiet = step["quiet"]
        self.exact = False
        while not got or time.monotonic() - got[-1].at < quiet / 2000:
            more = self.ex.collect({"sub": step["sub"], "within_ms": quiet}, 10**6)
            got += more
            if not more:
                break
        self.replies[step["name"]] = [m.reply.startswith("$JS.ACK.") for m in got]
        nothing = {"op": "expect_none", "sub": step["sub"], "for_ms": quiet}
        if not got:
            return [nothing]
        capture = {
            f"{n}.reply": f"{step['name']}_{n}" for n, ok in enumerate(self.replies[step["name"]]) if ok
        }
        expected = self.decorate({"capture": capture}, [self.message(m)[0] for m in got], None)
        out = {"op": "expect", "sub": step["sub"], "messages": expected}
        if "order" in step:
            out["order"] = step["order"]
        diffs, caps = verify(out, {"msgs": got}, self.ex.env)
        if diffs:
            raise RecordError(f"what was recorded does not match itself: {diffs}")
        self.ex.env.update(caps)
        return [out, nothing]

    def changed(self, step):
        """Updates what the server has; if it has nothing, asks for just the fields."""
        stream, _, consumer = step["asset"].partition(".")
        info = f"$JS.API.{'CONSUMER' if consumer else 'STREAM'}.INFO.{step['asset']}"
        message = self.ex.op_request({"conn": step["conn"], "subject": info}, None)["msg"]
        if message is None:
            raise RecordError(f"{step['asset']} does not answer")
        had = scrub(json.loads(message.payload or "{}")).get("config")
        if not had and step["only_if_there"]:
            return []
        had = had or ({"durable_name": consumer} if consumer else {"name": stream})
        body = {key: value for key, value in {**had, **step["fields"]}.items() if value is not None}
        request = ("STREAM.UPDATE." + stream, body)
        if consumer:
            request = (
                "CONSUMER.CREATE." + step["asset"],
                {"stream_name": stream, "config": body, "action": "update"},
            )
        self.changes[step["name"]] = request
        b = Builder("", "", "", self.source["topology"], None)
        return [self.record_step(b.api(*request, conn=step["conn"], mask=step.get("mask")).steps[0])]

    def led(self, step):
        """Lets a server lead, if what it is to lead is there."""
        b = Builder("", "", "", self.source["topology"], None)
        lead(b, step["asset"], step["server"])
        info = next(s for s in b.steps if s["op"] == "poll")
        for _ in range(20):
            message = self.ex.op_request(dict(info, within_ms=1000), None)["msg"]
            error = json.loads(message.payload).get("error") if message and message.payload else {}
            if error is None:
                return [self.record_step(s) for s in b.steps]
            if error.get("code") == 404:
                self.absent.add(step["asset"])
                return []
            time.sleep(0.5)
        raise RecordError(f"{step['asset']} has no leader")


class Unplayable(Exception):
    """The real server did not do what the history asks of it: it did not start, say."""


class Difference:
    """The first thing that the engine says differently, and the history up to there."""

    def __init__(self, text, player, case=None):
        self.text = text
        self.case = case
        self.player = player
        first = re.match(r"step (\d+): (.*)", text)
        self.step = int(first.group(1)) if first else 0
        # the same difference has other numbers elsewhere
        paths = sorted({line.split(":")[0] for line in text.splitlines()[1:]})
        subject = re.search(r'"subject":"([^"]*)"', text)
        self.kind = re.sub(r"\d+", "#", f"{subject.group(1) if subject else ''} {paths}")
        self.kind += " ".join(re.findall(r"err_code\D+(\d+)", text.partition("\n")[2]))


class Clusters:
    """Running clusters of real servers. To start one takes seconds, so that a history that stops none of its
    servers leaves them to the next."""

    def __init__(self, nats_server):
        self.nats_server = nats_server
        self.idle = collections.defaultdict(list)  # by topology

    def play(self, source):
        """-> the case that was recorded, and its Player"""
        lone = source["topology"] in (SINGLE, HUB_EDGE)
        idle = self.idle[json.dumps(source["topology"])]
        servers = None
        try:
            if not lone:
                with contextlib.suppress(IndexError):
                    servers = idle.pop()
            if not servers:
                servers = RealServers(source["topology"], self.nats_server)
                servers.start()
            player = Player(source, servers)
            case = player.record()
            if not lone and "requires" not in source:
                servers.wipe()
                idle.append(servers)
                servers = None
            return case, player
        finally:
            if servers:
                servers.stop()

    def stop(self):
        for servers in sum(self.idle.values(), []):
            servers.stop()


def play(moves, topo, clusters, replay):
    """-> None when the engine says what the real server says, else the Difference"""
    b = HistoryBuilder("versus", "versus", "A random history.", topo, None)
    for move in moves:
        for method, args, named in move:
            getattr(b, method)(*args, **named)
    try:
        case, player = clusters.play(b.source())
    except (RecordError, ClientError, OSError) as e:
        raise Unplayable(str(e)) from e
    with tempfile.TemporaryDirectory(prefix="versus-") as folder:
        path = os.path.join(folder, "case.json")
        with open(path, "w", encoding="utf-8") as f:
            f.write(dumps(case))
        result = subprocess.run([replay, path], capture_output=True, encoding="utf-8", timeout=300)
    if result.returncode == 0:
        return None
    text = result.stdout.partition("\n")[2] + result.stderr
    return Difference(text.rstrip(), player, case)


# -- as the source of a case -----------------------------------------------------


def source(name, topo, moves, difference):
    """What there is to write into cases-src/ to have a history as a case."""
    used = {ref for move in moves for method, args, _ in move if method == "ack" for ref in args[:1]}
    where = "" if topo == SINGLE else f", topo={'CLUSTER3' if topo == CLUSTER3 else topo}"
    lines = [f'@case("{name}", "streams", "versus"{where})', "def _(c):", '    """What this shows."""']
    for move in moves:
        for method, args, named in move:
            if method == "take":
                method, args, named = taken(args, named, used, difference.player)
            if method == "change":
                if args[1] not in difference.player.changes:
                    continue
                method = "api"
                args = difference.player.changes[args[1]]
                named = {key: value for key, value in named.items() if key != "only_if_there"}
            if method == "ack" and not difference.player.can_answer(*args[0].split("_")):
                continue
            if method == "lead":
                if args[0] not in difference.player.absent:
                    lines.append(f"    lead(c, {literal(args[0])}, {literal(args[1])})")
                continue
            words = [literal(a) for a in args] + [
                f"{k}={literal(v)}" for k, v in named.items() if v is not None
            ]
            lines.append(f"    c.{method}({', '.join(words)})")
    return "\n".join(lines)


def taken(args, named, used, player):
    sub, name = args
    replies = player.replies.get(name, [])
    if not replies:
        return "none", (sub, named["quiet"]), {}
    capture = {f"{n}.reply": f"{name}_{n}" for n in range(len(replies)) if f"{name}_{n}" in used}
    return "expect", (sub, len(replies)), {"capture": capture or None, "order": named.get("order")}


def literal(value):
    return json.dumps(value) if isinstance(value, str) else repr(value)
