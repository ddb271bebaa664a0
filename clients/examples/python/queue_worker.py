"""Shares 8 queues with its other instances, so that each queue has one consumer."""

import asyncio
import uuid
from functools import partial

import leasehold.aio

QUEUES = range(8)


async def consume(client: leasehold.aio.Client, queue: int, hold: leasehold.aio.Hold) -> None:
    key = f"offsets/{queue}"
    offset = int(await client.get(key) or 0)
    while True:
        await asyncio.sleep(0.5)  # Process the message at this offset here.
        offset += 1
        await hold.put(key, str(offset))


async def main() -> None:
    me = uuid.uuid4().hex
    mine: dict[int, leasehold.aio.Leadership] = {}
    async with (
        leasehold.aio.connect() as client,
        client.register("consumers", me, "ready"),
        client.discover("consumers") as view,
    ):
        async for instances in view:
            names = sorted(instances)
            assigned = set(QUEUES[names.index(me) :: len(names)]) if me in names else set()
            for queue in mine.keys() - assigned:
                await mine.pop(queue).close()
            for queue in assigned - mine.keys():
                mine[queue] = client.lead(f"queue-{queue}", partial(consume, client, queue))
            print("is assigned", len(mine), "queues")


asyncio.run(main())
