"""Answers a repeated request with the first answer, and does not charge again: uvicorn fastapi_payments:app"""

import asyncio
import hashlib
import json
import uuid
from typing import Annotated

from fastapi import FastAPI, Header, HTTPException

import leasehold.aio

app = FastAPI()
client = leasehold.aio.connect(lazy=True)


async def charge(cents: int, request: str) -> str:
    print("charging", cents)
    await asyncio.sleep(1)  # Call your provider here, with `request` as its idempotency key.
    return uuid.uuid4().hex


@app.post("/customers/{customer}/payments")
async def pay(customer: int, cents: int, idempotency_key: Annotated[str, Header()]) -> str:
    request = hashlib.sha256(f"{customer} {idempotency_key}".encode()).hexdigest()
    try:
        async with client.lock(f"payment-{request}", wait=30):
            answer = await client.get(f"answers/{request}")
            if answer is None:
                answer = json.dumps({"cents": cents, "receipt": await charge(cents, request)})
                await client.put(f"answers/{request}", answer, ttl="24h")
    except leasehold.Error as e:
        raise HTTPException(503, "repeat the request with the same key") from e
    payment = json.loads(answer)
    if payment["cents"] != cents:
        raise HTTPException(422, "this key belongs to another payment")
    return str(payment["receipt"])
