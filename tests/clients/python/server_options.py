"""Starts a server program in every way the bridge knows, and prints what came of it.

    server_options.py PROGRAM

PROGRAM is the real nats-server or the bridge: what is printed must be the same, without ports, times and
names that servers make up.
"""

import asyncio
import glob
import json
import signal
import socket
import time

import nats

from server_process import CONNECT, LINE, Client, Server, get, nats_url


def report(*what):
    print("  " + " ".join(str(w) for w in what), flush=True)


def pick(document, *names):
    return {n: document.get(n, "(absent)") for n in names}


def flags():
    with Server(
        "-p",
        "-1",
        "-a",
        "127.0.0.1",
        "-n",
        "bob",
        "-P",
        "DIR/pid",
        "-l",
        "DIR/log",
        "--ports_file_dir",
        "DIR",
    ) as s:
        host, port = s.wait_ready("log")
        c = Client((host, port))
        report(host, c.info["host"], c.info["port"] == port, c.info["server_name"], c.info.get("jetstream"))
        report(
            pick(
                c.info,
                "version",
                "proto",
                "headers",
                "max_payload",
                "client_ip",
                "tls_required",
                "auth_required",
            )
        )
        report("pid", s.read("pid") == str(s.process.pid))
        report("ports", s.ports() == {"nats": [f"nats://127.0.0.1:{port}"]})
        report(
            "log form", all(LINE.match(line) for line in s.read("log").splitlines()), s.read("stderr") == ""
        )
        report("first line", s.lines("log")[0])
        report(c.request("$JS.API.INFO"))
        report("ends", s.end(), "ports file left", glob.glob(s.path("*.ports")))
        report("last lines", [t for _, t in s.lines("log")[-1:]])
        report("connection closed", c.file.read(1) == b"")
        c.close()


def flag_spellings():
    for words in (
        ["--port=-1", "--addr=127.0.0.1", "--jetstream", "-sd=DIR/js", "--server_name", "x"],
        ["-port", "-1", "-net", "127.0.0.1", "-js=true", "--store_dir", "DIR/js", "-name=x"],
        ["-p=-1", "-a=127.0.0.1", "-js", "--js=false", "-n", "x", "-DV"],
    ):
        with Server(*words) as s:
            c = Client(s.wait_ready())
            report(c.info["server_name"], c.info.get("jetstream"))
            c.close()
            report("ends", s.end(signal.SIGINT))


def monitoring():
    with Server("-a", "0.0.0.0", "-p", "-1", "-m", "-1", "-js", "-sd", "DIR/js", "-n", "watched") as s:
        host, port = s.wait_ready()
        url = s.monitor()
        c = Client((host, port))
        c.request("$JS.API.STREAM.CREATE.A", b'{"name":"A","subjects":["a"]}')
        c.request("$JS.API.CONSUMER.CREATE.A.C", b'{"stream_name":"A","config":{"durable_name":"C"}}')
        c.request("a", b"hello")
        report(get(url + "/healthz"))
        report(get(url + "/nothing")[:2])
        status, kind, body = get(url + "/varz")
        varz = json.loads(body)
        report(
            status,
            kind,
            pick(
                varz,
                "server_name",
                "version",
                "host",
                "max_payload",
                "max_connections",
                "connections",
                "ping_interval",
                "ping_max",
                "max_control_line",
                "max_pending",
                "system_account",
            ),
        )
        report(
            varz["port"] == port,
            sorted(varz["jetstream"]),
            pick(varz["jetstream"]["stats"], "storage", "memory"),
        )
        report(varz["jetstream"]["config"]["store_dir"] == s.path("js/jetstream"))
        jsz = json.loads(get(url + "/jsz")[2])
        report(pick(jsz, "streams", "consumers", "messages", "bytes", "memory", "storage", "disabled"))
        connz = json.loads(get(url + "/connz?x=1")[2])
        report(pick(connz, "num_connections", "total", "offset", "limit"), len(connz["connections"]))
        c.close()
        connections(host, port, url)
    with Server("-p", "-1", "-m", "-1") as s:
        s.wait_ready()
        report(pick(json.loads(get(s.monitor() + "/jsz")[2]), "disabled", "streams"))


def connections(host, port, url):
    """Who is connected, and the traffic of each."""
    c = Client((host, port))
    c.send(
        b'CONNECT {"verbose":false,"pedantic":false,"name":"me","lang":"py","version":"1.2","headers":true,'
        b'"no_responders":true,"protocol":1}\r\n'
        b"SUB talk 1\r\nSUB more some 2\r\nUNSUB 2 4\r\nPUB talk 5\r\nhello\r\n"
        b"HPUB more 12 14\r\nNATS/1.0\r\n\r\nhi\r\nPUB nobody talk 2\r\nhi\r\nPING\r\n"
    )
    while c.line() != "PONG":
        pass
    sent_all(url, c.info["client_id"])
    for query in ("cid=%d", "cid=%d&subs=1&sort=msgs_to", "cid=%d&subs=detail", "limit=1&sort=msgs_from"):
        connz = json.loads(get(url + "/connz?" + query.replace("%d", str(c.info["client_id"])))[2])
        one = connz["connections"][0]
        # The real server lists them in any order.
        one.get("subscriptions_list", []).sort()
        report(pick(connz, "limit", "offset"))
        report(sorted(set(one) - {"rtt"}))
        report(
            pick(
                one,
                "kind",
                "type",
                "ip",
                "in_msgs",
                "out_msgs",
                "in_bytes",
                "out_bytes",
                "subscriptions",
                "name",
                "lang",
                "version",
                "pending_bytes",
                "idle",
                "subscriptions_list",
            )
        )
        report(one["port"] == c.socket.getsockname()[1], one["cid"] == c.info["client_id"])
        for sub in sorted(one.get("subscriptions_list_detail", []), key=lambda sub: sub["sid"]):
            report(pick(sub, "subject", "qgroup", "sid", "msgs", "max"))
    report(json.loads(get(url + "/connz?offset=7")[2])["num_connections"])
    for wrong in ("limit=x", "subs=maybe", "sort=size", "offset=1.5"):
        report(get(url + "/connz?" + wrong))
    c.close()


def sent_all(url, cid):
    """Waits until nothing is pending: the real server counts bytes for a moment that have arrived already."""
    end = time.monotonic() + 10
    while time.monotonic() < end:
        if json.loads(get(url + f"/connz?cid={cid}")[2])["connections"][0]["pending_bytes"] == 0:
            return
        time.sleep(0.02)
    raise SystemExit("bytes are pending")


CONFIG = """
# A server as a test would configure it.
host: 127.0.0.1
port: -1              // any
http: "127.0.0.1:-1"
server_name = configured
max_payload: 128KB
ping_interval: "150ms"
ping_max: 2
server_tags: ["zone:a", fast]
ports_file_dir: "DIR"
jetstream: {
  store_dir: "DIR/js"
  max_mem_store: 3MiB,
  max_file_store: 500MB
  domain: hub
  strict: true
}
leafnodes { listen: "127.0.0.1:-1" }
websocket { port: -1, no_tls: true }
trace: false
debug: false
"""


def configuration():
    with Server(config=CONFIG) as s:
        c = Client(s.wait_ready())
        report(pick(c.info, "server_name", "host", "max_payload", "domain", "jetstream"))
        c.send(CONNECT)
        report("pings", [c.line() for _ in range(3)], c.file.read(1) == b"")
        c.close()
        varz = json.loads(get(s.monitor() + "/varz")[2])
        report(pick(varz, "ping_interval", "ping_max", "max_payload", "tags"))
        report(pick(varz["jetstream"]["config"], "max_memory", "max_storage", "domain", "strict"))
        ports = s.ports()
        report("ports", [len(ports[k]) for k in ("nats", "monitoring")])
        c = Client(s.wait_ready())
        report(c.request("$JS.hub.API.INFO")[1]["domain"], c.request("$JS.API.INFO")[1]["type"])
        report(c.request("$JS.other.API.INFO"))
        for storage, size in (("memory", 3 << 20), ("memory", (3 << 20) + 1), ("file", 501 << 20)):
            body = {"name": "S", "subjects": ["s"], "storage": storage, "max_bytes": size}
            report(
                storage, size, c.request("$JS.API.STREAM.CREATE.S", json.dumps(body).encode())[1].get("error")
            )
            c.request("$JS.API.STREAM.DELETE.S")
        body = b'{"name":"S","subjects":["s"],"surplus":1}'
        report("strict", c.request("$JS.API.STREAM.CREATE.S", body)[1].get("error", {}).get("err_code"))
        c.send(b"PUB s 131073\r\n")
        report(c.line())
        c.close()
    with Server(
        "-p",
        "-1",
        "-n",
        "flag",
        "-a",
        "127.0.0.1",
        config="port: 4222\nserver_name: file\njetstream: enabled\n"
        "max_payload: 1k\njetstream { strict: false, store_dir: 'DIR/js' }",
    ) as s:
        c = Client(s.wait_ready())
        report(pick(c.info, "server_name", "host", "max_payload", "jetstream"), c.info["port"] != 4222)
        c.close()


def tuning():
    with Server(
        config="""
            ANY: -1
            listen: "127.0.0.1:-1"
            http_port: $ANY
            write_deadline: "10s"
            max_connections: 1000
            server_metadata { rack: a }
            jetstream { store_dir: "DIR/js", request_queue_limit: 5000, limits { max_ha_assets: 10 } }
            """
    ) as s:
        c = Client(s.wait_ready())
        report(pick(c.info, "jetstream"))
        c.close()


def restarts():
    """Streams, consumers and buckets in files come back, on another port; those in memory do not."""

    async def connect(s):
        address = s.wait_ready()
        c = Client(address)
        report(
            "port",
            c.info["port"] == address[1],
            json.loads(get(s.monitor() + "/varz")[2])["port"] == address[1],
        )
        c.close()
        nc = await nats.connect(nats_url(*address), allow_reconnect=False)
        return nc, nc.jetstream()

    async def run(s):
        nc, js = await connect(s)
        await js.add_stream(name="FILE", subjects=["file"])
        await js.add_stream(name="MEMORY", subjects=["memory"], storage="memory")
        await js.create_key_value(bucket="config")
        for n, sig in enumerate((signal.SIGTERM, signal.SIGKILL, signal.SIGTERM)):
            await (await js.key_value("config")).put("round", b"%d" % n)
            # A killed nats-server can lose the latest state of a consumer.
            if sig == signal.SIGTERM:
                await js.publish("file", b"work %d" % n)
                [message] = await (await js.pull_subscribe("file", "worker")).fetch(1)
                await message.ack_sync()
            ack = await js.publish("file", b"last %d" % n, headers={"Nats-Msg-Id": str(n)})
            s.restart(sig)
            await nc.close()
            nc, js = await connect(s)
            report(sig.name, sorted(info.config.name for info in await js.streams_info()))
            report(
                ack.seq,
                (await js.get_msg("FILE", ack.seq)).data,
                (await (await js.key_value("config")).get("round")).value,
            )
            report(
                "duplicate", (await js.publish("file", b"again", headers={"Nats-Msg-Id": str(n)})).duplicate
            )
            worker = await js.consumer_info("FILE", "worker")
            report(
                "worker",
                worker.ack_floor.stream_seq,
                worker.num_ack_pending,
                worker.num_pending,
                worker.num_waiting,
            )
        await nc.close()

    with Server("-a", "127.0.0.1", "-p", "-1", "-m", "-1", "-js", "-sd", "DIR/js") as s:
        asyncio.run(run(s))


def lame_duck():
    """SIGUSR2 warns the clients and closes them later; the stream is there after the next start."""

    async def run(s):
        warned = asyncio.Event()
        closed = asyncio.Event()

        async def on_warning():
            warned.set()

        async def on_close():
            closed.set()

        async def on_error(_):
            pass

        address = s.wait_ready()
        nc = await nats.connect(
            nats_url(*address),
            allow_reconnect=False,
            lame_duck_mode_cb=on_warning,
            closed_cb=on_close,
            error_cb=on_error,
        )
        await nc.jetstream().add_stream(name="S", subjects=["s"])
        await nc.jetstream().publish("s", b"kept")
        raw = Client(address)
        raw.send(CONNECT + b"PING\r\n")
        report(raw.line())
        s.process.send_signal(signal.SIGUSR2)
        await asyncio.wait_for(warned.wait(), 10)
        info = {}
        while not info.get("ldm"):
            info = json.loads(raw.file.readline().split(b" ", 1)[1])
        report(pick(info, "ldm", "jetstream"), "connect_urls" in info)
        with socket.socket() as late:
            report("accepts", late.connect_ex(address) == 0)
        s.process.terminate()
        await asyncio.wait_for(closed.wait(), 20)
        # The real server may have sent a PING meanwhile.
        report("closed", raw.file.read().replace(b"PING\r\n", b""), "exit", s.process.wait(20))
        raw.close()
        report([text for _, text in s.lines() if text.startswith(("Trapped", "Entering", "Server Exiting"))])

    config = (
        'listen: "127.0.0.1:-1", jetstream { store_dir: "DIR/js" }, '
        'lame_duck_grace_period: "2s", lame_duck_duration: "30s"'
    )
    with Server(config=config + "\n") as s:
        asyncio.run(run(s))
        s.restart(signal.SIGTERM)
        c = Client(s.wait_ready())
        report("messages", c.request("$JS.API.STREAM.INFO.S")[1]["state"]["messages"])
        c.close()


def refusals():
    def refused(what, *words, config=None, expected=()):
        with Server(*words, config=config) as s:
            code = s.process.wait(10)
            stderr = s.read("stderr")
            report(what, "refused", [w in stderr for w in expected])
            return code

    refused("unknown flag", "--no_such_flag", expected=["flag provided but not defined: -no_such_flag"])
    refused("flag without value", "-p", expected=["flag needs an argument: -p"])
    refused("value of the wrong kind", "-p", "many", expected=['invalid value "many" for flag -p'])
    refused("a word", "start", expected=['unrecognized command: "start"'])
    refused("missing file", "-c", "DIR/none.conf", expected=["none.conf"])
    refused(
        "unknown key",
        config="port: -1\nno_such_key: 1\n",
        expected=['server.conf:2:1: unknown field "no_such_key"'],
    )
    refused(
        "unknown key in jetstream",
        config="jetstream { no_such_key: 1 }\n",
        expected=['unknown field "no_such_key"'],
    )
    refused(
        "short lame duck",
        config='lame_duck_duration: "29s"\n',
        expected=["invalid lame_duck_duration of 29s, minimum is 30"],
    )
    refused(
        "long grace period",
        config='port: -1, lame_duck_grace_period: "3m"\n',
        expected=["grace period (3m0s) should be strictly lower than lame duck duration (2m0s)"],
    )
    refused("unclosed block", config="jetstream {\n", expected=[])
    busy = socket.socket()
    busy.bind(("127.0.0.1", 0))
    busy.listen(1)
    refused(
        "busy port",
        "-a",
        "127.0.0.1",
        "-p",
        str(busy.getsockname()[1]),
        expected=["[FTL]", "Error listening on port"],
    )
    busy.close()


for part in (flags, flag_spellings, monitoring, configuration, tuning, restarts, lame_duck, refusals):
    print("section", part.__name__, flush=True)
    part()
