"""Waits until three workers have finished a phase: barrier.py ROUND WORKER"""

import asyncio
import sys

import leasehold.aio

WORKERS = 3


async def pass_barrier(client: leasehold.aio.Client, round_name: str, worker: str) -> None:
    prefix = f"barriers/{round_name}/"
    await client.put(prefix + worker, "arrived", ttl="24h")
    async with client.view(prefix) as view:
        async for arrived in view:
            if len(arrived) >= WORKERS:
                return
    raise RuntimeError("the client was closed before all workers had arrived")


async def main(round_name: str, worker: str) -> None:
    async with leasehold.aio.connect() as client:
        print("phase 1 is done")
        await asyncio.wait_for(pass_barrier(client, round_name, worker), timeout=600)
        print("starting phase 2")


asyncio.run(main(sys.argv[1], sys.argv[2]))
