"""The sections of api_tour.py about core NATS."""

from .support import report, report_outcome, text, wait_until


async def connection(nc, js):
    report("version", nc.connected_server_version, "max payload", nc.max_payload)
    await nc.flush(timeout=2)
    info = await js.account_info()
    report("account", info.streams, info.consumers, info.limits.max_memory, info.limits.max_storage)
    await report_outcome("too large", nc.publish("a", b"x" * (nc.max_payload + 1)))


async def core(nc, js):
    sub = await nc.subscribe("core.*.x")
    all_ = await nc.subscribe("core.>")
    await nc.publish("core.a.x", b"1", headers={"A": "b c", "Empty": ""})
    await nc.publish("core.a.y", b"2")
    for s, n in ((sub, 1), (all_, 2)):
        for _ in range(n):
            m = await s.next_msg(timeout=2)
            report(s.subject, m.subject, text(m), m.headers)
    await report_outcome("nothing more", sub.next_msg(timeout=0.1))

    async def answer(m):
        await m.respond(b"answer to " + m.data)

    service = await nc.subscribe("service", cb=answer)
    m = await nc.request("service", b"question", timeout=2)
    report(text(m))
    await service.unsubscribe()
    await report_outcome("nobody", nc.request("service", b"question", timeout=2))
    few = await nc.subscribe("few")
    await few.unsubscribe(limit=2)
    for i in range(4):
        await nc.publish("few", b"%d" % i)
    await nc.flush()
    report("few got", [text(await few.next_msg(timeout=1)) for _ in range(2)])
    await sub.unsubscribe()
    await all_.drain()
    await report_outcome("drained", all_.next_msg(timeout=0.1))


async def queue_group(nc, js):
    got = []

    def member(n):
        async def receive(m):
            got.append((n, text(m)))

        return receive

    subs = [await nc.subscribe("jobs", queue="workers", cb=member(n)) for n in range(3)]
    for i in range(60):
        await nc.publish("jobs", b"%d" % i)
    await nc.flush()

    async def all_there():
        return len(got) >= 60

    await wait_until("60 jobs", all_there)
    report("each job once:", sorted(int(job) for _, job in got) == list(range(60)))
    report("every member had some:", len({n for n, _ in got}) == 3)
    for s in subs:
        await s.unsubscribe()
