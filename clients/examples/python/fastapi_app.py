"""Bills an order in one request at a time: uvicorn fastapi_app:app"""

from fastapi import FastAPI

import leasehold.aio

app = FastAPI()
client = leasehold.aio.connect(lazy=True)


@app.post("/orders/{order}/bill")
@client.locked("order-{order}", wait=30)
async def bill(order: int) -> str:
    return f"billed {order} with token {leasehold.current_hold().require()}"
