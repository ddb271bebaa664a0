"""Serves requests on every instance, and runs a loop on one of them: uvicorn fastapi_leader:app"""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from fastapi import FastAPI

import leasehold.aio


async def send_reminders(hold: leasehold.aio.Hold) -> None:
    try:
        while True:
            print("sending reminders with token", hold.require())
            await asyncio.sleep(1)  # Your work goes here.
    finally:
        print("stopped sending")


@asynccontextmanager
async def lifespan(app: FastAPI) -> AsyncIterator[None]:
    client = leasehold.aio.connect(lazy=True)  # The server starts even while the cluster is down.
    app.state.leadership = client.lead("reminders", send_reminders)  # Do not await this call.
    try:
        yield
    finally:
        await client.close(timeout=20)  # Waits up to 20 seconds for the loop to stop.


app = FastAPI()
app.router.lifespan_context = lifespan  # From FastAPI 0.93 on, you can write FastAPI(lifespan=lifespan).


@app.get("/status")
async def status() -> dict[str, bool]:
    return {"leader": app.state.leadership.is_leader}
