"""Makes a backup in one process at a time, with asyncio."""

import asyncio

import leasehold.aio


async def main() -> None:
    async with leasehold.aio.connect() as client:
        try:
            async with client.lock("backup", ttl=10, wait=30) as hold:
                for table in ["orders", "invoices", "customers"]:
                    token = hold.require()
                    print(f"copying {table} with token {token}")
                    await asyncio.sleep(1)  # Your work goes here.
            print("done")
        except leasehold.NotAcquired:
            print("the lock is busy")
        except leasehold.LockLost:
            print("lost the lock")


asyncio.run(main())
