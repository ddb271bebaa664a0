"""Imports a feed on one worker at a time: celery --app celery_tasks worker"""

from celery import Celery

import leasehold

app = Celery("feeds")
client = leasehold.connect(lazy=True)


@app.task(autoretry_for=(leasehold.LockLost, leasehold.NotAcquired, leasehold.Unavailable))
@client.locked("feed-{feed}", wait=30)
def import_feed(feed: str) -> str:
    return f"imported {feed} with token {leasehold.current_hold().require()}"
