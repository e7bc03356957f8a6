"""The sections of api_tour.py about consumers of every kind."""

import asyncio

from nats.js import api

from .support import (
    add_filled_stream,
    describe_consumer,
    describe_delivery,
    describe_stream,
    fetch_available,
    report,
    report_outcome,
    text,
    wait_for_acks,
    wait_until,
)


async def pull(nc, js):
    await add_filled_stream(js, "PULL", 10)
    sub = await js.pull_subscribe("pull.>", "worker", stream="PULL")
    info = await sub.consumer_info()
    c = info.config
    report(
        info.name,
        c.durable_name,
        c.deliver_policy,
        c.ack_policy,
        c.ack_wait,
        c.max_deliver,
        c.filter_subject,
        c.replay_policy,
        c.max_waiting,
        c.max_ack_pending,
    )
    report(describe_consumer(info))
    msgs = await sub.fetch(4, timeout=2)
    for m in msgs:
        report(m.subject, text(m), describe_delivery(m))
    await msgs[0].ack()
    await msgs[1].ack_sync(timeout=2)
    await msgs[2].nak()
    await msgs[3].term()
    await wait_for_acks(sub, 1)
    report(describe_consumer(await sub.consumer_info()))
    for m in await sub.fetch(3, timeout=2):
        report(text(m), describe_delivery(m))
        await m.in_progress()
        await m.ack_sync(timeout=2)
    await report_outcome("acked twice", m.ack())
    report(describe_consumer(await js.consumer_info("PULL", "worker")))
    rest = await fetch_available(sub, 100)
    report([text(m) for m in rest])
    for m in rest:
        await m.ack_sync(timeout=2)
    await report_outcome("nothing left", sub.fetch(1, timeout=0.3))
    report(describe_consumer(await sub.consumer_info()))
    filtered = await js.pull_subscribe("pull.even", "evens", stream="PULL")
    report([text(m) for m in await fetch_available(filtered, 10)])
    report([i.name for i in await js.consumers_info("PULL")])
    report(await js.delete_consumer("PULL", "evens"))
    await report_outcome("no consumer", js.consumer_info("PULL", "evens"))
    await report_outcome("no stream", js.consumer_info("NONE", "evens"))
    await report_outcome("fetch of it", filtered.fetch(1, timeout=0.5))
    report(describe_stream(await js.stream_info("PULL")))
    await js.delete_stream("PULL")


async def redelivery(nc, js):
    await add_filled_stream(js, "AGAIN", 2)
    config = api.ConsumerConfig(ack_wait=0.3, max_deliver=3)
    sub = await js.pull_subscribe("again.>", "slow", stream="AGAIN", config=config)
    for _ in range(3):
        for m in await sub.fetch(2, timeout=2):
            report(text(m), describe_delivery(m))
        await asyncio.sleep(0.45)
    await report_outcome("given up", sub.fetch(1, timeout=0.5))
    report(describe_consumer(await sub.consumer_info()))
    await js.publish("again.odd", b"delayed")
    (m,) = await sub.fetch(1, timeout=2)
    await m.nak(delay=0.3)
    await report_outcome("too early", sub.fetch(1, timeout=0.1))
    (m,) = await sub.fetch(1, timeout=2)
    report(text(m), m.metadata.num_delivered)
    await m.ack_sync(timeout=2)
    await js.delete_stream("AGAIN")


async def push(nc, js):
    await add_filled_stream(js, "PUSH", 6)
    sub = await js.subscribe("push.>", durable="pusher", manual_ack=True, stream="PUSH")
    for i in range(6):
        m = await sub.next_msg(timeout=2)
        if i == 0 or i == 5:
            report(m.subject, text(m), describe_delivery(m))
        await m.ack_sync(timeout=2)
    report(describe_consumer(await sub.consumer_info()))
    await js.publish("push.odd", b"live")
    m = await sub.next_msg(timeout=2)
    report(text(m), describe_delivery(m))
    await m.ack_sync(timeout=2)
    await report_outcome(
        "bound twice", js.subscribe("push.>", durable="pusher", manual_ack=True, stream="PUSH")
    )
    await sub.unsubscribe()
    new = await js.subscribe("push.>", deliver_policy=api.DeliverPolicy.NEW, stream="PUSH")
    last = await js.subscribe("push.odd", deliver_policy=api.DeliverPolicy.LAST, stream="PUSH")
    await js.publish("push.even", b"newest")
    report(text(await new.next_msg(timeout=2)), text(await last.next_msg(timeout=2)))
    got = []

    async def receive(m):
        got.append(text(m))

    heads = await js.subscribe(
        "push.>",
        cb=receive,
        idle_heartbeat=0.2,
        flow_control=True,
        stream="PUSH",
        config=api.ConsumerConfig(headers_only=True),
    )

    async def eight():
        return len(got) >= 8

    await wait_until("8 messages", eight)
    report(got)
    for s in (new, last, heads):
        await s.unsubscribe()
    await js.delete_stream("PUSH")


async def ordered(nc, js):
    await add_filled_stream(js, "ROW", 300)
    sub = await js.subscribe("row.>", ordered_consumer=True, stream="ROW")
    got = [await sub.next_msg(timeout=2) for _ in range(300)]
    report([m.metadata.sequence.stream for m in got] == list(range(1, 301)), text(got[-1]))
    await js.publish("row.odd", b"one more")
    report(text(await sub.next_msg(timeout=2)))
    await sub.unsubscribe()
    await js.delete_stream("ROW")


async def deliver_group(nc, js):
    await js.add_stream(name="TASKS", subjects=["tasks"], retention="workqueue")
    got = []

    def worker(n):
        async def receive(m):
            got.append((n, text(m)))
            await m.ack()

        return receive

    subs = [
        await js.subscribe("tasks", queue="crew", durable="crew", cb=worker(n), manual_ack=True)
        for n in range(3)
    ]
    for i in range(60):
        await js.publish("tasks", b"%d" % i)

    async def empty():
        return (await js.stream_info("TASKS")).state.messages == 0

    await wait_until("an empty stream", empty)
    report("each task once:", sorted(int(t) for _, t in got) == list(range(60)))
    report("every worker had some:", len({n for n, _ in got}) == 3)
    report(describe_consumer(await js.consumer_info("TASKS", "crew")))
    for s in subs:
        await s.unsubscribe()
    await report_outcome(
        "second consumer", js.add_consumer("TASKS", durable_name="other", ack_policy="explicit")
    )
    await js.delete_stream("TASKS")


async def consumers(nc, js):
    await add_filled_stream(js, "CONS", 4)
    info = await js.add_consumer(
        "CONS",
        durable_name="a",
        ack_policy="explicit",
        deliver_policy="by_start_sequence",
        opt_start_seq=3,
        description="from the third",
    )
    report(info.name, info.config.opt_start_seq, info.config.description, describe_consumer(info))
    await report_outcome(
        "changed",
        js.add_consumer(
            "CONS", durable_name="a", ack_policy="none", deliver_policy="by_start_sequence", opt_start_seq=3
        ),
    )
    await report_outcome(
        "no such policy",
        js.add_consumer("CONS", durable_name="b", ack_policy="explicit", deliver_policy="by_start_sequence"),
    )
    await report_outcome(
        "outside", js.add_consumer("CONS", durable_name="c", filter_subjects=["cons.odd", "cons.>"])
    )
    info = await js.add_consumer("CONS", durable_name="d", ack_policy="all", max_ack_pending=2)
    sub = await js.pull_subscribe_bind("d", "CONS")
    two = await fetch_available(sub, 4)
    report([text(m) for m in two])
    await two[-1].ack_sync(timeout=2)
    report(describe_consumer(await js.consumer_info("CONS", "d")))
    report([text(m) for m in await fetch_available(sub, 4)])
    report([i.name for i in await js.consumers_info("CONS")])
    await js.delete_stream("CONS")


async def interest(nc, js):
    await js.add_stream(name="NEWS", subjects=["news"], retention="interest")
    await js.publish("news", b"nobody listens")
    report(describe_stream(await js.stream_info("NEWS")))
    a = await js.pull_subscribe("news", "a")
    b = await js.pull_subscribe("news", "b")
    await js.publish("news", b"both listen")
    for sub in (a, b):
        (m,) = await sub.fetch(1, timeout=2)
        await m.ack_sync(timeout=2)
        report(text(m), describe_stream(await js.stream_info("NEWS")))
    await js.delete_stream("NEWS")
