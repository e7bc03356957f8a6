"""The sections of api_tour.py about streams and publishing."""

from .support import describe_stream, report, report_outcome


async def streams(nc, js):
    info = await js.add_stream(name="ORDERS", subjects=["orders.>"], max_msgs=5, description="all orders")
    c = info.config
    report(
        c.name,
        c.subjects,
        c.retention,
        c.storage,
        c.discard,
        c.max_msgs,
        c.max_bytes,
        c.max_age,
        c.num_replicas,
        c.duplicate_window,
        c.allow_direct,
        c.description,
    )
    report(describe_stream(info))
    for i in range(7):
        ack = await js.publish("orders.new", b"order %d" % i)
        report(ack.stream, ack.seq, ack.duplicate)
    report(describe_stream(await js.stream_info("ORDERS")))
    ack = await js.publish("orders.new", b"once", headers={"Nats-Msg-Id": "id-1"})
    again = await js.publish("orders.new", b"once", headers={"Nats-Msg-Id": "id-1"})
    report(ack.seq, ack.duplicate, again.seq, again.duplicate)
    await report_outcome(
        "wrong sequence", js.publish("orders.new", b"", headers={"Nats-Expected-Last-Sequence": "3"})
    )
    await report_outcome("wrong stream", js.publish("orders.new", b"", stream="OTHER"))
    await report_outcome("no stream", js.publish("nowhere", b"", timeout=0.5))
    m = await js.get_msg("ORDERS", 5)
    report(m.subject, m.seq, m.data)
    m = await js.get_last_msg("ORDERS", "orders.new")
    report(m.subject, m.seq, m.data, m.headers)
    await report_outcome("no message", js.get_msg("ORDERS", 1))
    report(await js.delete_msg("ORDERS", 6), describe_stream(await js.stream_info("ORDERS")))
    await report_outcome("delete again", js.delete_msg("ORDERS", 6))
    info = await js.update_stream(
        name="ORDERS", subjects=["orders.>", "more.>"], max_msgs=3, allow_direct=True
    )
    report(info.config.subjects, info.config.max_msgs, describe_stream(info))
    m = await js.get_msg("ORDERS", 8, direct=True)
    report(m.subject, m.seq, m.data)
    report(await js.find_stream_name_by_subject("more.x"))
    report([i.config.name for i in await js.streams_info()])
    await report_outcome("overlap", js.add_stream(name="TWO", subjects=["orders.new"]))
    await report_outcome("other config", js.add_stream(name="ORDERS", subjects=["orders.x"]))
    await report_outcome(
        "storage changed", js.update_stream(name="ORDERS", subjects=["orders.>"], storage="memory")
    )
    await report_outcome("bad name", js.add_stream(name="NO", subjects=["a..b"]))
    report(await js.purge_stream("ORDERS"), describe_stream(await js.stream_info("ORDERS")))
    report(await js.delete_stream("ORDERS"))
    await report_outcome("info", js.stream_info("ORDERS"))
    await report_outcome("delete", js.delete_stream("ORDERS"))


async def publish_async(nc, js):
    await js.add_stream(name="MANY", subjects=["many"])
    futures = [await js.publish_async("many", b"%d" % i) for i in range(200)]
    await js.publish_async_completed()
    report(
        [f.result().seq for f in futures] == list(range(1, 201)),
        describe_stream(await js.stream_info("MANY")),
    )
    await js.delete_stream("MANY")
