"""Measures how long locks are awaited and held, for the callback ``on_lock``."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Literal

from ._errors import NotAcquired, Refused, Unavailable
from ._tasks import clock

Outcome = Literal["released", "lost", "not_acquired", "unavailable", "refused", "cancelled"]

_FAILURES: dict[type, Outcome] = {NotAcquired: "not_acquired", Unavailable: "unavailable", Refused: "refused"}


@dataclass(frozen=True)
class LockEvent:
    """Describes a hold that has ended, or a wait that has failed. Times are seconds; ``held`` is None without a hold.

    The outcome of a hold is "lost" if the lock was at risk or lost at any time, and otherwise "released".
    """

    name: str
    waited: float
    held: float | None
    outcome: Outcome


class Meter:
    """Measures one call, which may take several locks. It runs on the client's thread."""

    def __init__(self, report: Callable[[LockEvent], None]) -> None:
        self._report = report
        self.begun = clock()
        self._waited = 0.0

    @contextmanager
    def waiting(self, names: Sequence[str]) -> Iterator[None]:
        try:
            yield
        except BaseException as failure:
            for name in names:
                self._report(LockEvent(name, clock() - self.begun, None, _FAILURES.get(type(failure), "cancelled")))
            raise
        self._waited = clock() - self.begun

    def hold_ended(self, name: str, outcome: Outcome) -> None:
        self._report(LockEvent(name, self._waited, clock() - self.begun - self._waited, outcome))
