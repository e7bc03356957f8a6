"""Runs a case source (no expectations) and writes down what the servers said."""

import base64
import json
import re

from .client import ClientError
from .match import ZERO_TIME, parse_time, payload_bytes, scrub, show, subst
from .runner import Executor, describe, verify

ACK_RE = re.compile(r"^(\$JS\.ACK\.[^.]+\.[^.]+\.\d+\.\d+\.\d+)\.\d+\.(\d+)$")
RAW_ACK_RE = re.compile(r"^(MSG \S+ \S+ \$JS\.ACK\.[^.]+\.[^.]+\.\d+\.\d+\.\d+)\.\d+(\.\d+ \d+)$")
FC_RE = re.compile(r"^(\$JS\.FC\.[^.]+\.[^.]+)\.[^.]+$")
# <stream[:hash of the external prefix]> <seq> <filter> <transform> <subject>[ <identity>]
SOURCE_HDR_RE = re.compile(r"^([^ ]+?)(:[0-9A-Za-z]{8})? (\d+) ([^ ]+) ([^ ]+) ([^ ]+?)( [0-9A-Za-z]{8})?$")


def source_pattern(v):
    m = SOURCE_HDR_RE.match(v)
    if not m:
        return v
    token = ":{token}" if m[2] else ""
    return f"{m[1]}{token} {m[3]} {m[4]} {m[5]} {m[6]}{{ident}}"


SOURCE_ONLY = ("count", "capture", "mask", "until", "sort", "exact")


class RecordError(Exception):
    pass


class Recorder:
    def __init__(self, source, servers):
        self.source = source
        self.ex = Executor(servers)
        self.published = {}  # payload bytes -> payload object
        self.time_exprs = {}  # ns -> [ref, ms]
        self.literals = set()
        self.settled = False
        self.restarted = False
        topology = source["topology"]
        # single servers with gateways are clustered, too
        self.alone = all(c.get("servers", 1) == 1 for c in topology["clusters"]) and not any(
            link.get("kind") == "gateway" for link in topology.get("links", [])
        )
        self._collect_literals(source["steps"])

    def _collect_literals(self, v):
        if isinstance(v, str):
            self.literals.add(v)
        elif isinstance(v, list):
            for x in v:
                self._collect_literals(x)
        elif isinstance(v, dict):
            for x in v.values():
                self._collect_literals(x)

    # -- normalising ---------------------------------------------------------
    def norm_str(self, s):
        env = self.ex.env
        for name, val in env.items():
            if isinstance(val, str) and val == s:
                return f"${{{name}}}"
        ns = parse_time(s)
        if ns is not None:
            if s == ZERO_TIME:
                return s
            for name, val in env.items():
                if isinstance(val, str) and parse_time(val) == ns:
                    return {"$time_add": [f"${{{name}}}", 0]}
            if ns in self.time_exprs:
                return {"$time_add": self.time_exprs[ns]}
            if s in self.literals:
                return s
            return {"$time": True}
        out = s
        for name, val in sorted(env.items(), key=lambda kv: -len(str(kv[1]))):
            if isinstance(val, str) and len(val) >= 6 and val in out:
                out = out.replace(val, f"${{{name}}}")
        m = ACK_RE.match(out)
        if m:
            return {"$pattern": f"{m[1]}.{{int}}.{m[2]}"}
        m = FC_RE.match(out)
        if m:
            return {"$pattern": m.group(1) + ".{token}"}
        return out

    def norm_line(self, line):
        m = RAW_ACK_RE.match(line)
        return {"$pattern": f"{m[1]}.{{int}}{m[2]}"} if m else self.norm_str(line)

    def norm(self, v, key=None, parent=None):
        if isinstance(v, str):
            return self.norm_str(v)
        if isinstance(v, bool) or v is None:
            return v
        if isinstance(v, int):
            if key == "active":
                return {"$int": True}
            if key == "pause_remaining":
                return {"$int": [1, 10**13]}
            return v
        if isinstance(v, list):
            if key == "sources" and v and all(isinstance(x, dict) and "lag" in x for x in v):
                # reported in the order of a hash map
                items = sorted(
                    (self.norm(x, "source", v) for x in v), key=lambda x: json.dumps(x, sort_keys=True)
                )
                return {"$unordered": items} if len(items) > 1 else items
            if key == "replicas" and v and isinstance(v[0], dict) and "peer" in v[0]:
                items = sorted((self.norm_peer(r) for r in v), key=lambda x: json.dumps(x, sort_keys=True))
                return {"$unordered": items}
            if key == "missing" and len(v) > 1:
                # likewise
                return {"$unordered": sorted(v)}
            return [self.norm(x, key, v) for x in v]
        if isinstance(v, dict):
            if key == "desired":
                # how far a change of servers is, for a moment
                known = {k: self.norm(x, k, v) for k, x in v.items() if k != "status"}
                return dict(known, status={"$optional": {"$any": True}})
            if key == "cluster":
                out = {}
                for k, x in v.items():
                    out[k] = {"$str": True} if k == "leader" else self.norm(x, k, v)
                if self.alone and "replicas" not in v:
                    # a single server may or may not call itself a cluster
                    out["name"] = {"$optional": {"$str": True}}
                return out
            if {"server", "request", "events"} <= set(v):
                return self.norm_trace(v)
            if key == "api" and "total" in v:
                return {k: {"$int": True} if isinstance(x, int) else self.norm(x, k, v) for k, x in v.items()}
            kind = v.get("type") if isinstance(v.get("type"), str) else ""
            advisory = kind.startswith("io.nats.jetstream.advisory") or kind.startswith(
                "io.nats.jetstream.metric"
            )
            out = {}
            if not self.exact and v.get("err_code") == 10025 and isinstance(v.get("description"), str):
                # the rest of the text is that of the JSON library
                return dict(v, description={"$pattern": "invalid JSON: {any}"})
            if (
                (self.restarted or not self.alone)
                and key in ("delivered", "ack_floor")
                and "consumer_seq" in v
            ):
                v = dict({"last_active": None}, **v)
            if (
                "lag" in v
                and "active" in v
                and "name" in v
                and "seq" not in v
                and key in ("source", "mirror")
            ):
                v = dict(v, seq=0)
            for k, x in v.items():
                if k == "hdrs" and isinstance(x, str) and b"Nats-Stream-Source: " in base64.b64decode(x):
                    out[k] = {
                        "$base64": {
                            "$pattern": re.sub(
                                r"(?<=Nats-Stream-Source: )[^\r\n]*",
                                lambda m: source_pattern(m.group(0)),
                                base64.b64decode(x).decode(),
                            )
                        }
                    }
                elif k == "last_active" and (self.restarted or not self.alone):
                    # lost with the server, or not known to a new leader
                    out[k] = {"$optional": {"$time": True}}
                elif k == "seq" and "lag" in v and "active" in v:
                    out[k] = {"$optional": {"$int": True}}
                elif (
                    k == "state"
                    and isinstance(v.get("config"), dict)
                    and v["config"].get("sources")
                    and x.get("bytes")
                ):
                    # the stored source header may or may not have the identity
                    out[k] = dict(self.norm(x, k, v), bytes={"$int": True})
                elif advisory and k == "id":
                    out[k] = {"$nuid": True}
                elif advisory and k in ("client", "server", "server_id", "cluster"):
                    out[k] = {"$any": True}
                elif advisory and k == "leader":
                    out[k] = {"$str": True}
                elif advisory and k == "replicas":
                    out[k] = {"$any": True}
                elif advisory and k == "ack_time":
                    out[k] = {"$int": True}
                else:
                    out[k] = self.norm(x, k, v)
            return out
        return v

    def norm_trace(self, v):
        """What a server tells of a traced message."""
        out = {k: self.norm(x, k, v) for k, x in v.items()}
        out["server"].update({"id": {"$str": True}, "host": {"$str": True}, "seq": {"$int": True}})
        if self.alone:
            # a lone leaf calls itself a cluster, a lone hub does not
            out["server"]["cluster"] = {"$optional": {"$str": True}}
        for e in out["events"]:
            if "cid" in e:
                e["cid"] = {"$int": True}
            if "hop" in e and v.get("hops", 0) > 1:
                e["hop"] = {"$pattern": "{int}"}
        if len(out["events"]) > 2:
            # subscribers are found in the order of a hash map
            out["events"] = {"$unordered": sorted(out["events"], key=lambda x: json.dumps(x, sort_keys=True))}
        return out

    def norm_peer(self, r):
        if "current" not in r:
            return {"$any": True}
        out = {
            "name": {"$str": True},
            "current": r["current"],
            "active": {"$int": True},
            "peer": {"$str": True},
        }
        if self.settled:
            out.update({k: r[k] for k in ("offline", "lag") if k in r})
            if r.get("offline"):
                out["current"] = {"$any": True}
                out["lag"] = {"$optional": {"$int": True}}
        else:
            out["current"] = {"$any": True}
            out["lag"] = {"$optional": {"$int": True}}
            out["offline"] = {"$optional": {"$any": True}}
        return out

    def payload(self, data):
        """-> (expected payload object or None, plain value for captures)"""
        if not data:
            return None, None
        if data in self.published:
            return dict(self.published[data]), None
        try:
            v = json.loads(data)
            if isinstance(v, (dict, list)):
                v = scrub(v)
                return {"json": self.norm(v)}, {"json": v}
        except ValueError:
            pass
        if len(data) > 64 and len(set(data)) == 1 and 32 <= data[0] < 127:
            return {"repeat": chr(data[0]), "count": len(data)}, None
        try:
            text = data.decode()
            if all(ch.isprintable() or ch in "\r\n\t" for ch in text):
                return {"text": text}, {"text": text}
        except UnicodeDecodeError:
            pass
        return {"base64": base64.b64encode(data).decode()}, None

    def message(self, m, inbox=None):
        """-> (expected, plain)"""
        exp = {}
        plain = {}
        if m.subject != inbox:
            exp["subject"] = self.norm_str(m.subject)
            plain["subject"] = m.subject
        if m.reply:
            # the inbox of a request belongs to the runner
            exp["reply"] = {"$str": True} if m.reply.startswith("_INBOX.golden") else self.norm_str(m.reply)
            plain["reply"] = m.reply
        if m.status is not None:
            exp["status"] = m.status
            if m.description:
                exp["description"] = m.description
                if not self.exact and m.description.startswith("Bad Request - invalid character"):
                    # the rest of the text is that of the JSON library
                    exp["description"] = {"$pattern": "Bad Request - {any}"}
        if m.headers:
            plain["headers"] = {k: (v[0] if len(v) == 1 else v) for k, v in m.headers.items()}
            exp["headers"] = {k: self.norm(plain["headers"][k], k) for k in sorted(plain["headers"])}
            if isinstance(exp["headers"].get("Nats-Stream-Source"), str):
                exp["headers"]["Nats-Stream-Source"] = {
                    "$pattern": source_pattern(exp["headers"]["Nats-Stream-Source"])
                }
        p, pp = self.payload(m.payload)
        if p is not None:
            exp["payload"] = p
            if pp is not None:
                plain["payload"] = pp
        return exp, plain

    # -- masks and captures ----------------------------------------------------
    def _parts(self, path):
        parts = path.split(".") if isinstance(path, str) else list(path)
        out = []
        for p in parts:
            if p == "json":
                out += ["payload", "json"]
            else:
                out.append(p)
        return out

    def _walk(self, v, parts, path):
        for p in parts:
            if isinstance(v, dict) and "$unordered" in v:
                v = v["$unordered"]
            if isinstance(v, list):
                v = v[int(p)]
            elif isinstance(v, dict) and p in v:
                v = v[p]
            else:
                raise RecordError(f"path {path}: no {p!r} in {show(v)}")
        return v

    def _set(self, v, parts, path, fn):
        holder = self._walk(v, parts[:-1], path)
        if isinstance(holder, dict) and "$unordered" in holder:
            holder = holder["$unordered"]
        last = int(parts[-1]) if isinstance(holder, list) else parts[-1]
        if isinstance(holder, dict) and last not in holder:
            if isinstance(fn(None), dict) and "$optional" in fn(None):
                holder[last] = fn(None)
                return
            raise RecordError(f"path {path}: no {last!r} in {show(holder)}")
        holder[last] = fn(holder[last])

    def decorate(self, step, exp, plain):
        for path, m in (step.get("mask") or {}).items():
            self._set(exp, self._parts(path), path, lambda _old, mask=m: mask)
        caps = {}
        for path, name in (step.get("capture") or {}).items():
            parts = self._parts(path)

            def put(old, name=name):
                base = dict(old) if isinstance(old, dict) and any(k.startswith("$") for k in old) else None
                if base is None:
                    base = {"$str": True} if isinstance(old, str) else {"$any": True}
                base["$capture"] = name
                return base

            self._set(exp, parts, path, put)
            caps[name] = None
        return exp

    # -- one step ----------------------------------------------------------------
    def note_published(self, step):
        p = step.get("payload")
        if step["op"] in ("publish", "request", "poll") and p and "json" not in p:
            times = step.get("times", 1)
            if times == 1:
                self.published[payload_bytes(p, self.ex.env)] = p
        self._note_times(step.get("payload"))

    def _note_times(self, v):
        if isinstance(v, dict):
            if set(v) == {"$time_add"}:
                self.time_exprs[parse_time(subst(v, self.ex.env))] = v["$time_add"]
            for x in v.values():
                self._note_times(x)
        elif isinstance(v, list):
            for x in v:
                self._note_times(x)

    def until_ok(self, until, obs):
        m = obs["msg"]
        if m is None:
            return False
        _, plain = self.message(m, obs["inbox"])
        for path, want in until.items():
            if path == "status":
                if m.status != want:
                    return False
                continue
            try:
                got = self._walk(plain, self._parts(path), path)
            except RecordError:
                if want == "__absent__":
                    continue
                return False
            if callable(want):
                if not want(got):
                    return False
            elif got != want:
                return False
        return True

    def record_step(self, step):
        out = {k: v for k, v in step.items() if k not in SOURCE_ONLY}
        self.note_published(step)
        self.exact = step.get("exact", False)  # the JSON library is what is tested
        done = None
        if step["op"] == "poll":

            def done(obs):
                return self.until_ok(step["until"], obs)

        self.restarted |= step["op"] == "fault" and step["kind"] == "start_server"
        self.settled = step["op"] == "poll"  # replica health is only meant when it was waited for
        obs = self.ex.observe(step, done)
        op = step["op"]
        if op == "connect":
            if "expect_info" in step:
                fields = step["expect_info"]
                out["expect_info"] = {k: obs["info"][k] for k in fields}
        elif op in ("request", "poll"):
            if op == "poll":
                if not self.until_ok(step["until"], obs):
                    raise RecordError(
                        f"poll: never became {step['until']}, last: {obs['msg'] and obs['msg'].payload}"
                    )
                import time

                time.sleep(0.25)
                obs = self.ex._request(step, 5000)
                if not self.until_ok(step["until"], obs):
                    raise RecordError(
                        f"poll: not stable: {show(obs['msg'].brief() if obs['msg'] else None, 900)}"
                    )
            m = obs["msg"]
            if step.get("expect", {}).get("no_reply"):
                if m is not None:
                    raise RecordError(f"no reply was meant to come, got {show(m.brief(), 600)}")
            elif m is None:
                out["expect"] = self.unanswered()
            else:
                exp, plain = self.message(m, obs["inbox"])
                out["expect"] = self.decorate(step, exp, plain)
        elif op == "expect":
            if len(obs["msgs"]) < step["count"]:
                raise RecordError(
                    f"wanted {step['count']} messages, got {len(obs['msgs'])}:"
                    f" {[show(m.brief(), 300) for m in obs['msgs']]}"
                )
            exps = [self.message(m)[0] for m in obs["msgs"]]
            if step.get("order") == "any":
                exps.sort(key=lambda e: json.dumps(e, sort_keys=True))
            out["messages"] = self.decorate(step, exps, None)
        elif op == "expect_none":
            if obs["msgs"]:
                raise RecordError(
                    f"no message was meant to come, got {[show(m.brief(), 600) for m in obs['msgs']]}"
                )
        elif op == "expect_err":
            if obs["err"] is None:
                raise RecordError("no -ERR came")
            out["err"] = obs["err"]
        elif op == "expect_closed":
            if not obs["closed"]:
                raise RecordError("the server did not close the connection")
        elif op == "raw":
            if len(obs["lines"]) < step["count"]:
                raise RecordError(f"wanted {step['count']} lines, got {obs['lines']}")
            out["expect"] = [self.norm_line(x) for x in obs["lines"]]
        if obs is not None:
            diffs, caps = verify(out, obs, self.ex.env)
            if diffs:
                raise RecordError(f"what was recorded does not match itself: {diffs}")
            self.ex.env.update(caps)
        return out

    def unanswered(self):
        """What a case is to expect of a request that nobody answered."""
        raise RecordError("no reply")

    def recorded(self, step):
        """The steps of the case that become of a step of its source."""
        return [self.record_step(step)]

    def record(self):
        steps = []
        i = 0
        step = {"op": "start"}
        try:
            for i, step in enumerate(self.source["steps"], 1):  # noqa: B007 (the error names it)
                steps += [order_keys(out) for out in self.recorded(step)]
            stray = self.ex.stray_errors()
            if stray:
                raise RecordError("; ".join(stray))
        except (RecordError, ClientError, OSError, KeyError, ValueError, IndexError, TypeError) as e:
            raise RecordError(
                f"{self.source['name']}: step {i}: {describe(step)}: {type(e).__name__}: {e}"
            ) from e
        finally:
            self.ex.close()
        out = {
            k: self.source[k] for k in ("name", "area", "about", "requires", "topology") if k in self.source
        }
        out["steps"] = steps
        return out


KEY_ORDER = (
    "op",
    "note",
    "conn",
    "cluster",
    "server",
    "stream",
    "raw",
    "options",
    "kind",
    "from",
    "to",
    "sub",
    "subs",
    "subject",
    "queue",
    "max",
    "reply",
    "headers",
    "payload",
    "times",
    "send",
    "skip",
    "order",
    "within_ms",
    "every_ms",
    "for_ms",
    "ms",
    "err",
    "expect",
    "expect_info",
    "messages",
)


def order_keys(step):
    unknown = set(step) - set(KEY_ORDER)
    if unknown:
        raise RecordError(f"unknown step fields {unknown}")
    return {k: step[k] for k in KEY_ORDER if k in step}


def dumps(v, width=116):
    """JSON with short objects and lists on one line."""

    def fmt(x, ind):
        one = json.dumps(x, ensure_ascii=False)
        if len(one) + ind <= width or not isinstance(x, (dict, list)) or not x:
            return one
        pad = " " * (ind + 1)
        if isinstance(x, list):
            return "[\n" + ",\n".join(pad + fmt(y, ind + 1) for y in x) + "\n" + " " * ind + "]"
        return (
            "{\n"
            + ",\n".join(f"{pad}{json.dumps(k)}: {fmt(y, ind + 1)}" for k, y in x.items())
            + "\n"
            + " " * ind
            + "}"
        )

    return fmt(v, 0) + "\n"
