"""Locks, elections and service registration on a Leasehold cluster.

This is the blocking API; ``leasehold.aio`` has the same for asyncio.
"""

from ._decorator import current_hold
from ._errors import Error, LockLost, NotAcquired, Refused, StaleSnapshot, Unavailable
from ._fence import Fence
from ._leases import State
from ._locks import HandOver
from ._runs import RecordedRun, run_name
from ._views import Holder, Leader
from .blocking import Client, Hold, Registration, View, connect

__all__ = [
    "Client",
    "Error",
    "Fence",
    "HandOver",
    "Hold",
    "Holder",
    "Leader",
    "LockLost",
    "NotAcquired",
    "RecordedRun",
    "Refused",
    "Registration",
    "StaleSnapshot",
    "State",
    "Unavailable",
    "View",
    "connect",
    "current_hold",
    "run_name",
]
