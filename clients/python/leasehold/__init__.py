"""Locks, elections and service registration on a Leasehold cluster.

This is the blocking API; ``leasehold.aio`` has the same for asyncio.
"""

from ._decorator import current_hold
from ._errors import Error, LockLost, NotAcquired, OutcomeUnknown, Refused, StaleSnapshot, Unavailable
from ._fence import Fence
from ._held_locks import HeldLock, Holder, Leader
from ._leases import State
from ._locks import HandOver
from ._metrics import LockEvent
from ._reads import Entry
from ._run_records import RecordedRun
from ._schedules import run_name
from ._stacks import TransactionAdapter
from ._transactions import Transaction
from .blocking import Client, Hold, Holds, Leadership, Lease, Registration, View, connect

__all__ = [
    "Client",
    "Entry",
    "Error",
    "Fence",
    "HandOver",
    "HeldLock",
    "Hold",
    "Holder",
    "Holds",
    "Leader",
    "Leadership",
    "Lease",
    "LockEvent",
    "LockLost",
    "NotAcquired",
    "OutcomeUnknown",
    "RecordedRun",
    "Refused",
    "Registration",
    "StaleSnapshot",
    "State",
    "Transaction",
    "TransactionAdapter",
    "Unavailable",
    "View",
    "connect",
    "current_hold",
    "run_name",
]
