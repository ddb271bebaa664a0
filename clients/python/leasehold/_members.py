"""Chooses the member that gets the requests, and the incarnation that the client follows."""

import asyncio
import logging
import random
from collections.abc import Callable
from contextlib import suppress

from ._errors import Refused
from ._http import FAILURES, Member, resolve
from ._probes import Probes, Report
from ._settings import Endpoint, Settings
from ._tasks import Signal, clock, spawn, within

# For this long, errors name a problem. Behind a load balancer, an answer to another request does not disprove it.
_PROBLEM_SECONDS = 10
_SILENT = "no answer"

# Outlasts an election, during which a healthy cluster shows no leader either.
_LEADERLESS_SECONDS = 2

log = logging.getLogger("leasehold")


class Members:
    def __init__(self, settings: Settings) -> None:
        self.incarnation = ""
        # The addresses that the members advertise. From here they may lead nowhere, or to another cluster.
        self.advertised: list[Endpoint] = []
        # Those of them that are in use, because no configured one works.
        self.spares: list[Member] = []
        self.lost_one = Signal()
        # Those of the same client before a fork.
        self.inherited: Members | None = None
        self._configured: list[Member] = []
        # Runs when the client has chosen an incarnation, or moved to another.
        self.on_move: Callable[[], object] = lambda: None
        self._settings = settings
        self._addresses: dict[Endpoint, list[Member]] = {}
        self._index = 0
        self._failures = 0
        self._problems: dict[tuple[str, bool], tuple[str, float]] = {}
        self._probes = Probes(settings, self.note)
        self._surveying: asyncio.Task[None] | None = None
        self._candidate = ("", 0.0)
        self._seeking: dict[Endpoint, asyncio.Task[None]] = {}
        self._has_warned = False

    @property
    def all(self) -> list[Member]:
        return self._configured + self.spares

    @property
    def current(self) -> Member:
        return self.all[self._index % len(self.all)]

    @property
    def is_failing(self) -> bool:
        return self._failures > 0

    def problems(self) -> str:
        since = clock() - _PROBLEM_SECONDS
        return "; ".join(problem for problem, time in self._problems.values() if time > since)

    def note(self, member: Member | Endpoint, problem: str) -> None:
        # Silence has an entry of its own, so that it does not replace an error.
        self._problems[str(member), problem.startswith(_SILENT)] = (f"{member}: {problem}", clock())

    def answered(self) -> None:
        self._failures = 0
        self._has_warned = False

    def prefer(self, member: Member) -> None:
        """Use a member that was the first of several to answer, even if it has counted as failed meanwhile."""
        if member not in self.all and member.endpoint in self.advertised:
            self.spares.append(member)
        if member in self.all:
            self._index = self.all.index(member)

    def failed(self, member: Member, problem: str) -> None:
        """Move on to the next member. After a round of failures, look for new addresses and another incarnation."""
        self.note(member, problem)
        if member != self.current:
            return
        self._index = self.all.index(member) + 1
        if member in self.spares:
            # Its address may be another cluster's by the time it answers again.
            self.spares.remove(member)
            self._index -= 1
        self._failures += 1
        self.lost_one.notify()
        if self._failures >= len(self._configured):
            self._seek_spares()
        if self._failures >= len(self.all) and (not self._surveying or self._surveying.done()):
            self._surveying = spawn(self._survey())
        if self._failures >= 4 * len(self.all) and not self._has_warned:
            self._has_warned = True
            log.warning("no member serves requests: %s", self.problems())

    def pause_seconds(self, refusals: int) -> float:
        return min(0.02 * (1 + self._failures + refusals), 0.3) * random.uniform(0.5, 1.5)

    async def pause(self, refusals: int = 0) -> None:
        """Wait before the next attempt."""
        await asyncio.sleep(self.pause_seconds(refusals))

    async def join(self) -> None:
        """Wait until the client has chosen its first incarnation."""
        await self._survey()
        parent = self.inherited
        is_same = parent and parent._settings.endpoints == self._settings.endpoints
        if parent and is_same and not self.incarnation and not await self._ask_configured():
            self.incarnation, self.advertised = parent.incarnation, parent.advertised
            self._configured = self._configured or parent._configured
        while not self.incarnation:
            await asyncio.sleep(0.1)
            await self._survey()

    async def serves(self, member: Member) -> bool:
        """Ask without credentials whether a member has the client's cluster and incarnation, and a leader."""
        report = await self._probes.ask(member)
        return bool(report and report.has_leader and report.incarnation == self.incarnation)

    def _seek_spares(self) -> None:
        for endpoint in {*self.advertised} - {*self._settings.endpoints, *self._seeking}:
            self._seeking[endpoint] = spawn(self._try_spare(endpoint))

    async def _try_spare(self, endpoint: Endpoint) -> None:
        with suppress(*FAILURES):
            for member in await within(3, resolve(endpoint)):
                if member not in self.all and await self.serves(member) and self.is_failing:
                    self.spares.append(member)
                    self._index = len(self._configured)
        del self._seeking[endpoint]

    async def leave_spares(self) -> None:
        """Return to the configured members if one of them works again."""
        for member, report in (await self._ask_configured()).items():
            if (
                self.spares
                and report.has_leader
                and report.incarnation == self.incarnation
                and member in self._configured
            ):
                self.spares, self._index = [], self._configured.index(member)

    async def _ask_configured(self) -> dict[Member, Report]:
        await asyncio.gather(*map(self._resolve, self._settings.endpoints))
        members = list(dict.fromkeys(member for found in self._addresses.values() for member in found))
        self._configured = members
        # A name may have addresses that never answer, such as localhost's for IPv6.
        answers = zip(members, await asyncio.gather(*map(self._probes.ask, members)), strict=True)
        return {member: report for member, report in answers if report}

    async def _survey(self) -> None:
        reports = await self._ask_configured()
        led = {report.incarnation: report for report in reports.values() if report.has_leader}
        found = "; ".join(f"{member} has incarnation {report.incarnation}" for member, report in reports.items())
        if len(led) > 1 and not self.incarnation:
            raise Refused(f"the endpoints belong to different clusters: {found}. Name the members of one cluster only")
        chosen = self._choose(reports, led)
        if chosen and self._seeking:
            # The client's own cluster may live on at other addresses.
            await asyncio.wait(list(self._seeking.values()))
        if chosen and chosen != self.incarnation and not self.spares:
            if self.incarnation:
                log.warning(
                    "the client moves from incarnation %s to %s, and checks its locks", self.incarnation, chosen
                )
            if any(report.incarnation != chosen for report in reports.values()):
                log.warning("the client uses incarnation %s, but %s", chosen, found)
            self.incarnation, self.advertised = chosen, []
            self._index = list(map(reports.get, self.all)).index(led[chosen])
            self.on_move()

    def _choose(self, reports: dict[Member, Report], led: dict[str, Report]) -> str:
        """Return the incarnation to use from now on; empty for no decision."""
        incarnations = {report.incarnation for report in reports.values()}
        endpoints = {member.endpoint for member in reports}
        is_unanimous = len(incarnations) == 1 and endpoints == set(self._settings.endpoints)
        choices = [] if self.incarnation in led else list(led)
        if self.incarnation and not is_unanimous:
            choices = [incarnation for incarnation in choices if led[incarnation].succeeds(self.incarnation)]
        choice = choices[0] if len(choices) == 1 else ""
        if choice != self._candidate[0]:
            self._candidate = (choice, clock())
        if self.incarnation:
            # A single address may be a load balancer, whose next connection reaches another member.
            is_certain = is_unanimous and len(reports) > 1
        else:
            is_certain = all(
                other == choice or (choice in led and led[choice].succeeds(other)) for other in incarnations
            )
        return choice if is_certain or clock() - self._candidate[1] >= _LEADERLESS_SECONDS else ""

    async def _resolve(self, endpoint: Endpoint) -> None:
        try:
            self._addresses[endpoint] = await within(3, resolve(endpoint))
        except FAILURES as e:
            self.note(endpoint, f"the name has no address: {e}")
