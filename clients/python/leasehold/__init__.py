"""Locks, elections and service registration on a Leasehold cluster.

This is the blocking API; ``leasehold.aio`` has the same for asyncio.
"""

from ._decorator import current_hold
from ._errors import Error, LockLost, NotAcquired, Refused, Unavailable
from ._leases import State
from ._locks import HandOver
from ._views import Holder, Leader
from .blocking import Client, Hold, Registration, View, connect

__all__ = [
    "Client",
    "Error",
    "HandOver",
    "Hold",
    "Holder",
    "Leader",
    "LockLost",
    "NotAcquired",
    "Refused",
    "Registration",
    "State",
    "Unavailable",
    "View",
    "connect",
    "current_hold",
]
