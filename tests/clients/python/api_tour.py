"""A program as a user of nats-py would write it: streams, consumers of every kind, buckets, errors.

    api_tour.py URL [SECTION...]

It prints what came of everything, without times, names and ids that servers make up, so that what it prints
over the bridge must be what it prints over the real nats-server. Every section cleans up behind itself.
"""

import asyncio
import sys

import nats

from sections import backups, consumers, core, stores, streams
from sections.support import report

SECTIONS = [
    core.connection,
    core.core,
    core.queue_group,
    streams.streams,
    streams.publish_async,
    consumers.pull,
    consumers.redelivery,
    consumers.push,
    consumers.ordered,
    consumers.deliver_group,
    consumers.consumers,
    consumers.interest,
    stores.key_value,
    stores.object_store,
    stores.key_value_in_full,
    stores.key_value_time_to_live,
    stores.object_store_in_full,
    backups.backup_of_the_real_server,
    backups.backup_and_restore,
    backups.backup_flow,
]


async def main(url, only):
    for f in SECTIONS:
        if only and f.__name__ not in only:
            continue
        print("section", f.__name__, flush=True)
        nc = await nats.connect(url, allow_reconnect=False)
        try:
            await asyncio.wait_for(f(nc, nc.jetstream(timeout=2)), 30)
        except Exception as e:  # whatever it is, it is what came of this section
            report("ended by", type(e).__name__, e)
        for info in await nc.jetstream(timeout=2).streams_info():
            await nc.jetstream(timeout=2).delete_stream(info.config.name)
        await nc.close()


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1], sys.argv[2:]))
