"""The language of cases-src/*.py: functions that write down steps, without expectations."""

import json
from itertools import combinations

SINGLE = {"clusters": [{"name": "main", "servers": 1}]}
# one server each, each its own JetStream domain; "edge" dials "hub"
HUB_EDGE = {
    "clusters": [
        {"name": "hub", "servers": 1, "domain": "hub"},
        {"name": "edge", "servers": 1, "domain": "edge"},
    ],
    "links": [{"kind": "leafnode", "from": "edge", "to": "hub"}],
}
HUB_TWO = {
    "clusters": [
        {"name": "hub", "servers": 1, "domain": "hub"},
        {"name": "east", "servers": 1, "domain": "east"},
        {"name": "west", "servers": 1, "domain": "west"},
    ],
    "links": [
        {"kind": "leafnode", "from": "east", "to": "hub"},
        {"kind": "leafnode", "from": "west", "to": "hub"},
    ],
}
CLUSTER3 = {"clusters": [{"name": "us-east", "servers": 3}]}
SUPER = {
    "clusters": [{"name": "alpha", "servers": 3}, {"name": "beta", "servers": 3}],
    "links": [{"kind": "gateway", "from": "alpha", "to": "beta"}],
}

ms = 1_000_000
sec = 1_000_000_000

CASES = []


def regions(**servers):
    """A super-cluster with so many servers in each cluster."""
    return {
        "clusters": [{"name": name, "servers": count} for name, count in servers.items()],
        "links": [{"kind": "gateway", "from": a, "to": b} for a, b in combinations(servers, 2)],
    }


def case(name, split, area, topo=SINGLE, requires=None):
    """`split` is the folder below cases/."""

    def wrap(fn):
        b = Builder(name, area, " ".join((fn.__doc__ or "").split()), topo, requires)
        fn(b)
        b.split = split
        CASES.append(b)
        return fn

    return wrap


def as_payload(p, api=False):
    if p is None or p == "":
        return None
    if isinstance(p, str):
        return {"text": p}
    if isinstance(p, bytes):
        import base64

        return {"base64": base64.b64encode(p).decode()}
    if isinstance(p, tuple):
        return {"repeat": p[0], "count": p[1]}
    if api:
        return {"json": p}
    # a message that a stream may store: the exact bytes count
    return {"text": json.dumps(p, separators=(",", ":"), ensure_ascii=False)}


class Builder:
    def __init__(self, name, area, about, topo, requires):
        self.name = name
        self.area = area
        self.about = about
        self.topo = topo
        self.requires = requires
        self.steps = []
        self._note = None
        self._fresh = False

    def settle(self):
        """A consumer learns of a new message a moment after the publisher has its ack, so its
        pending counts may lag: give it time before they are looked at."""
        if self._fresh:
            note = self._note
            self._note = None
            self.sleep(100)
            self._note = note

    def source(self):
        out = {"name": self.name, "area": self.area, "about": self.about}
        req = set(self.requires or ())
        for s in self.steps:
            if s["op"] == "fault":
                req.add("faults")
            if s["op"] == "raw":
                req.add("tcp")
        if req:
            out["requires"] = sorted(req)
        out["topology"] = self.topo
        out["steps"] = self.steps
        return out

    def add(self, **step):
        step = {k: v for k, v in step.items() if v is not None}
        if self._note:
            step["note"] = self._note
            self._note = None
        self.steps.append(step)
        op = step["op"]
        subject = step.get("subject", "")
        if op in ("publish", "request") and not subject.startswith(("$JS.API", "${")):
            self._fresh = True
        elif op == "poll" or step.get("ms", 0) >= 100 or step.get("for_ms", 0) >= 100:
            self._fresh = False
        return self

    def note(self, text):
        self._note = text
        return self

    # -- connections -----------------------------------------------------------
    def connect(self, conn="c", cluster=None, server=None, options=None, raw=None, expect_info=None):
        if cluster is None and not isinstance(server, str):
            cluster = self.topo["clusters"][0]["name"]
        return self.add(
            op="connect",
            conn=conn,
            cluster=cluster,
            server=server,
            options=options,
            raw=raw,
            expect_info=expect_info,
        )

    def close(self, conn="c"):
        return self.add(op="close", conn=conn)

    def sub(self, sub, subject, queue=None, conn="c"):
        return self.add(op="subscribe", conn=conn, sub=sub, subject=subject, queue=queue)

    def unsub(self, sub, max=None):
        return self.add(op="unsubscribe", sub=sub, max=max)

    def pub(self, subject, payload=None, reply=None, headers=None, times=None, conn="c"):
        return self.add(
            op="publish",
            conn=conn,
            subject=subject,
            reply=reply,
            headers=headers,
            payload=as_payload(payload, subject.startswith("$JS.")),
            times=times,
        )

    def req(
        self,
        subject,
        payload=None,
        headers=None,
        conn="c",
        capture=None,
        mask=None,
        within=None,
        no_reply=False,
        exact=None,
    ):
        return self.add(
            op="request",
            conn=conn,
            subject=subject,
            headers=headers,
            payload=as_payload(payload, subject.startswith("$JS.")),
            within_ms=within,
            capture=capture,
            mask=mask,
            expect={"no_reply": True} if no_reply else None,
            exact=exact,
        )

    def poll(
        self,
        subject,
        payload=None,
        until=None,
        headers=None,
        conn="c",
        capture=None,
        mask=None,
        within=None,
        every=None,
    ):
        return self.add(
            op="poll",
            conn=conn,
            subject=subject,
            headers=headers,
            payload=as_payload(payload, subject.startswith("$JS.")),
            within_ms=within,
            every_ms=every,
            capture=capture,
            mask=mask,
            until=until,
        )

    def expect(self, sub, count=1, within=None, order=None, skip=None, capture=None, mask=None, exact=None):
        where = {"sub": sub} if isinstance(sub, str) else {"subs": list(sub)}
        return self.add(
            op="expect",
            **where,
            count=count,
            within_ms=within,
            order=order,
            skip=skip,
            capture=capture,
            mask=mask,
            exact=exact,
        )

    def none(self, sub, for_ms, skip=None):
        where = {"sub": sub} if isinstance(sub, str) else {"subs": list(sub)}
        return self.add(op="expect_none", **where, for_ms=for_ms, skip=skip)

    def err(self, conn="c"):
        return self.add(op="expect_err", conn=conn)

    def closed(self, conn="c"):
        return self.add(op="expect_closed", conn=conn)

    def raw(self, send, count, conn="c"):
        return self.add(op="raw", conn=conn, send=send, count=count)

    def sleep(self, ms):
        return self.add(op="sleep", ms=ms)

    def fault(self, kind, server=None, frm=None, to=None, stream=None):
        step = {"op": "fault", "kind": kind, "server": server, "stream": stream}
        if frm:
            step["from"] = frm
            step["to"] = to
        return self.add(**step)

    # -- JetStream -----------------------------------------------------------------
    def _api(self, path, domain):
        return (f"$JS.{domain}.API." if domain else "$JS.API.") + path

    def api(self, path, payload=None, domain=None, **kw):
        return self.req(self._api(path, domain), payload, **kw)

    def poll_api(self, path, payload=None, until=None, domain=None, **kw):
        return self.poll(self._api(path, domain), payload, until, **kw)

    def stream(self, name, subjects=None, domain=None, conn="c", **cfg):
        body = {"name": name}
        if subjects is not None:
            body["subjects"] = subjects if isinstance(subjects, list) else [subjects]
        body.update(cfg)
        return self.api("STREAM.CREATE." + name, body, domain=domain, conn=conn)

    def update(self, name, subjects=None, domain=None, conn="c", **cfg):
        body = {"name": name}
        if subjects is not None:
            body["subjects"] = subjects if isinstance(subjects, list) else [subjects]
        body.update(cfg)
        return self.api("STREAM.UPDATE." + name, body, domain=domain, conn=conn)

    def info(self, name, payload=None, **kw):
        return self.api("STREAM.INFO." + name, payload, **kw)

    def consumer(
        self, stream, name, domain=None, action=None, conn="c", durable=True, capture=None, mask=None, **cfg
    ):
        """A named consumer through the extended create subject, as new clients do."""
        conf = {"name": name}
        if durable:
            conf["durable_name"] = name
        conf.update(cfg)
        body = {"stream_name": stream, "config": conf}
        if action is not None:
            body["action"] = action
        path = f"CONSUMER.CREATE.{stream}.{name}"
        if cfg.get("filter_subject"):
            path += "." + cfg["filter_subject"]
        return self.api(path, body, domain=domain, conn=conn, capture=capture, mask=mask)

    def cinfo(self, stream, name, **kw):
        self.settle()
        return self.api(f"CONSUMER.INFO.{stream}.{name}", **kw)

    def look(self, asset, conn="c"):
        """The info of a stream (`S`) or a consumer (`S.C`), once that is at rest."""
        path = f"{'CONSUMER' if '.' in asset else 'STREAM'}.INFO.{asset}"
        return self.poll_api(path, until={"json": at_rest}, conn=conn, within=40000)

    def pull(self, reply, stream, name, domain=None, conn="c", **req):
        """A pull request; the replies go to the subject `reply`."""
        self.settle()
        return self.pub(
            self._api(f"CONSUMER.MSG.NEXT.{stream}.{name}", domain), req or None, reply=reply, conn=conn
        )

    def ack(self, ref, kind="+ACK", conn="c"):
        """Acknowledge and wait until the server has taken it in."""
        return self.req(f"${{{ref}}}", kind, conn=conn)

    def ack_nowait(self, ref, kind="+ACK", conn="c"):
        return self.pub(f"${{{ref}}}", kind, conn=conn)


def is_gone(replica):
    return replica.get("offline") or replica["active"] > 15 * sec


def at_rest(info):
    """Whether a stream or consumer is absent, or has a leader, the replicas that it is to have and all that
    it copies."""
    if "error" in info:
        return info["error"]["code"] == 404
    cluster = info.get("cluster", {"leader": "alone"})
    origins = info.get("sources", []) + [info[key] for key in ("mirror",) if key in info]
    return (
        "leader" in cluster
        and "desired" not in cluster
        and all(replica["current"] or is_gone(replica) for replica in cluster.get("replicas", []))
        and all(not origin["lag"] and 0 <= origin["active"] < 1500 * ms for origin in origins)
    )


def acks(*names):
    """captures for the reply subjects of consecutive messages; None skips one"""
    return {f"{i}.reply": n for i, n in enumerate(names) if n}


def lead(c, asset, server):
    """Lets `server` lead a stream (`S`) or consumer (`S.C`)."""
    kind = "CONSUMER" if "." in asset else "STREAM"
    info = f"{kind}.INFO.{asset}"
    # a leader hands over only to whom it has heard of
    c.sleep(1000)
    # the answer is chance: perhaps it leads already
    c.pub(f"$JS.API.{kind}.LEADER.STEPDOWN.{asset}", {"placement": {"preferred": server}})
    c.poll_api(info, until={"json.cluster.leader": server}, mask={"json.cluster.leader": server})
