"""Asks members for their incarnation, without credentials."""

import asyncio
from collections.abc import Callable
from contextlib import closing
from typing import NamedTuple

from ._http import FAILURES, Member, Pool
from ._settings import Settings
from ._tasks import clock, spawn, within

INCARNATION = "grpc-metadata-leasehold-history"

# Each unanswered probe delays its caller for a second, so this also bounds their number.
_OPEN_SECONDS = 10


class Report(NamedTuple):
    incarnation: str
    has_leader: bool
    predecessors: list[str]

    def succeeds(self, incarnation: str) -> bool:
        return not set(self.predecessors).isdisjoint(incarnation.split("-"))


class Probes:
    def __init__(self, settings: Settings, note: Callable[[Member, str], None]) -> None:
        self._settings = settings
        self._note = note
        self._open: dict[Member, set[asyncio.Task[Report | None]]] = {}
        self._delays: dict[Member, float] = {}

    async def ask(self, member: Member) -> Report | None:
        """Wait a second longer than the member's last answer took. The answer to an earlier probe counts too."""
        probes, probe = self._open.setdefault(member, set()), spawn(self._probe(member))
        probes.add(probe)
        probe.add_done_callback(probes.discard)
        seconds = 1 + self._delays.get(member, 0)
        end = clock() + seconds
        while not probe.done() and clock() < end:
            done, _ = await asyncio.wait(probes, timeout=end - clock(), return_when=asyncio.FIRST_COMPLETED)
            for task in done:
                if report := task.result():
                    return report
        if probe.done():
            return probe.result()
        self._delays.pop(member, None)
        self._note(member, f"no answer within {seconds:.1f} s")
        return None

    async def _probe(self, member: Member) -> Report | None:
        sent = clock()
        try:
            with closing(Pool(self._settings, 1)) as pool:
                # A member describes its incarnation when it refuses a request that expects none.
                request = pool.post(member, "/v3/maintenance/status", {INCARNATION: "none"}, {})
                headers, _ = await within(_OPEN_SECONDS, request)
        except FAILURES as e:
            self._note(member, str(e) or type(e).__name__)
            return None
        self._delays[member] = clock() - sent
        if headers.get(INCARNATION, "-0").endswith("-0"):
            self._note(member, "has no leader yet, waits for other restored members, or is not Leasehold")
            return None
        has_leader = headers.get("grpc-metadata-leasehold-has-leader") == "true"
        if not has_leader:
            self._note(member, "has no leader")
        predecessors = headers.get("grpc-metadata-leasehold-predecessors", "").split(",")
        return Report(headers[INCARNATION], has_leader, predecessors)
