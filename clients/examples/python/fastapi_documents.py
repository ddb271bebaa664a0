"""Locks a document for one editor, across requests and processes: uvicorn fastapi_documents:app"""

import json
import logging
import os
import secrets
import sqlite3
from base64 import b64encode
from contextlib import closing
from http.client import HTTPException as BrokenResponse
from typing import Any
from urllib.request import Request, urlopen

from fastapi import Body, FastAPI, HTTPException

ENDPOINTS = os.environ["LEASEHOLD_ENDPOINTS"].split(",")
DATABASE = os.environ.get("DATABASE_FILE", "documents.db")
TTL_SECONDS = 120


def call(path: str, request: dict[str, Any]) -> dict[str, Any]:
    """Send a request to one member after another, until a member answers it."""
    headers = {"Grpc-Metadata-Hasleader": "true"}  # A member without a leader then fails at once.
    for endpoint in ENDPOINTS:
        url = f"http://{endpoint}/leasehold/v1/{path}"
        try:
            with urlopen(Request(url, json.dumps(request).encode(), headers), timeout=3) as response:
                return json.load(response)
        except (OSError, BrokenResponse) as error:
            logging.warning("%s: %s", url, error)
        if "attempt" in request:  # A repeated acquire needs a higher number.
            request["attempt"] += 1
    raise HTTPException(503, "try again")


def query(sql: str, *values: object) -> tuple[Any, ...]:
    """Run and commit a statement that checks the token, and return its row."""
    with closing(sqlite3.connect(DATABASE)) as db, db:
        db.execute("CREATE TABLE IF NOT EXISTS documents (id INT PRIMARY KEY, body, token INT, lease, lock_key)")
        rows = db.execute(sql, values).fetchall()
    if not rows:
        raise HTTPException(409, "you have lost the lock")
    return rows[0]


app = FastAPI()


@app.post("/documents/{document}/lock")
def lock(document: int) -> dict[str, str]:
    name = b64encode(f"document-{document}".encode()).decode()
    lease = secrets.randbits(62) + 1
    held = call("locks/acquire", {"name": name, "lease": lease, "ttl": TTL_SECONDS, "wait_millis": 0, "attempt": 1})
    if held["state"] != "HELD":
        raise HTTPException(423, "another editor has the lock")
    # One statement stores the token and reads the text, so a former editor cannot save in between.
    sql = """INSERT INTO documents VALUES (?, '', ?, ?, ?) ON CONFLICT (id) DO UPDATE
             SET token = excluded.token, lease = excluded.lease, lock_key = excluded.lock_key
             WHERE documents.token < excluded.token RETURNING body"""
    (body,) = query(sql, document, int(held["token"]), lease, held["key"])
    return {"token": held["token"], "body": body}


@app.post("/documents/{document}/renew")
def renew(document: int, token: int) -> str:
    (lease,) = query("SELECT lease FROM documents WHERE id = ? AND token = ?", document, token)
    result = call("renewals", {"lease_ids": [lease]}).get("result")
    if not result or "undecided" in result:
        raise HTTPException(503, "try again")
    if "not_found" in result:
        raise HTTPException(409, "you have lost the lock")
    return "renewed"


@app.post("/documents/{document}/save")
def save(document: int, token: int, body: str = Body(embed=True)) -> str:
    query("UPDATE documents SET body = ? WHERE id = ? AND token = ? RETURNING id", body, document, token)
    return "saved"


@app.post("/documents/{document}/release")
def release(document: int, token: int) -> str:
    (key,) = query("SELECT lock_key FROM documents WHERE id = ? AND token = ?", document, token)
    call("locks/release", {"key": key, "token": token})
    return "released"
