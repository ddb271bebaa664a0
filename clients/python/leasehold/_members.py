"""Chooses the member that gets the requests, and the incarnation that the client follows."""

import asyncio
import logging
import math
import random
from collections.abc import Callable

from ._addresses import Addresses
from ._errors import Refused
from ._http import Member
from ._probes import Probes, Report
from ._settings import Endpoint, Settings
from ._tasks import Signal, clock, spawn

# For this long, errors name a problem. Behind a load balancer, an answer to another request does not disprove it.
_PROBLEM_SECONDS = 10
_SILENT = "no answer"
_NO_LEADER = "no leader"

# For this long after its silence, a member is skipped while the others have no leader.
_SKIP_SECONDS = 5

# Outlasts an election, during which a healthy cluster shows no leader either.
_LEADERLESS_SECONDS = 2

# The client warns of an outage after each member has failed this often, or after failures for this long.
_OUTAGE_ROUNDS, _OUTAGE_SECONDS = 4, 5

log = logging.getLogger("leasehold")


class Members:
    def __init__(self, settings: Settings) -> None:
        self.incarnation = ""
        # The addresses that the members advertise. From here they may lead nowhere, or to another cluster.
        self.advertised: list[Endpoint] = []
        # The advertised members that are in use because no configured member works.
        self.spares: list[Member] = []
        self.lost_one = Signal()
        # In a forked child, the members that the parent's client knew.
        self.inherited: Members | None = None
        self.configured: list[Member] = []
        # The configured member that gets the lock requests of a busy client, until it fails.
        self.leader: Member | None = None
        self.on_leader_change: Callable[[], object] = lambda: None
        # Runs when the client has chosen an incarnation, or moved to another.
        self.on_move: Callable[[], object] = lambda: None
        self._settings = settings
        self._addresses = Addresses(self._update_configured, self.note)
        self._next_change: asyncio.Future[None] | None = None
        self._index = 0
        self._skipped_until: dict[Member, float] = {}
        self._failures = 0
        self._failing_since = 0.0
        self._problems: dict[tuple[str, bool], tuple[str, float]] = {}
        self._probes = Probes(settings, self.note)
        self._surveying: asyncio.Task[None] | None = None
        self._candidate = ("", 0.0)
        self._seeking: dict[Endpoint, asyncio.Task[None]] = {}
        self._has_warned = False

    @property
    def all(self) -> list[Member]:
        return self.configured + self.spares

    @property
    def current(self) -> Member:
        return self.all[self._index % len(self.all)]

    @property
    def is_failing(self) -> bool:
        return self._failures > 0

    def problems(self) -> str:
        since = clock() - _PROBLEM_SECONDS
        return "; ".join(problem for problem, time in self._problems.values() if time > since)

    def note(self, member: Member | Endpoint | str, problem: str) -> None:
        # Silence has an entry of its own, so that it does not replace an error.
        self._problems[str(member), problem.startswith(_SILENT)] = (f"{member}: {problem}", clock())

    def answered(self) -> None:
        self._failures = 0
        self._has_warned = False

    def prefer(self, member: Member) -> None:
        """Use a member that has answered, even if it has counted as failed meanwhile."""
        if member not in self.all and member.endpoint in self.advertised:
            self.spares.append(member)
        if member in self.all:
            self._index = self.all.index(member)

    def use_leader(self, member: Member | None) -> None:
        """Send lock requests to a configured member; with None, to the current member."""
        leader = member if member in self.configured else None
        if leader != self.leader:
            self.leader = leader
            self.on_leader_change()

    def leave_leader(self, member: Member) -> None:
        if member == self.leader:
            self.use_leader(None)

    def is_only_for_locks(self, member: Member | None) -> bool:
        """Return whether a member is in use as the leader, while another member gets the other requests."""
        return member is not None and member == self.leader and member != self.current

    def fell_silent(self, member: Member, problem: str) -> None:
        now = clock()
        self._skipped_until = {it: end for it, end in self._skipped_until.items() if end > now}
        self._skipped_until[member] = now + _SKIP_SECONDS
        self.failed(member, problem)

    def _skip_silent(self) -> None:
        """Pass over members that were just silent. One of them may be the leader that the others are replacing."""
        steps = (step for step in range(len(self.all)) if not self._is_skipped(self._index + step))
        self._index += next(steps, 0)

    def _is_skipped(self, index: int) -> bool:
        return self._skipped_until.get(self.all[index % len(self.all)], -math.inf) > clock()

    def failed(self, member: Member, problem: str) -> None:
        """Use the next member, and look up all names. After a round of failures, look for another incarnation."""
        self.note(member, problem)
        self._addresses.refresh(self._settings.endpoints)
        if self.is_only_for_locks(member):
            self._try_last(member)
        self.leave_leader(member)
        if member != self.current:
            return
        self._index = self.all.index(member) + 1
        if member in self.spares:
            # Its address may be another cluster's by the time it answers again.
            self.spares.remove(member)
            self._index -= 1
        if _NO_LEADER in problem:
            self._skip_silent()
        if not self.is_failing:
            self._failing_since = clock()
        self._failures += 1
        self.lost_one.notify()
        if self._failures >= len(self.configured):
            self._seek_spares()
        if self._failures >= len(self.all) and (not self._surveying or self._surveying.done()):
            self._surveying = spawn(self._survey())
        if self._failures >= _OUTAGE_ROUNDS * len(self.all) or clock() - self._failing_since >= _OUTAGE_SECONDS:
            self.warn_of_outage()

    def _try_last(self, leader: Member) -> None:
        """Put a failed leader last in the order of members, since the current one may fail during the election."""
        current, others = self.current, [member for member in self.configured if member != leader]
        others.insert(others.index(current) if current in others else len(others), leader)
        self.configured = others
        self._index = self.all.index(current)

    def warn_of_outage(self) -> None:
        """Log the recent problems, once for each outage."""
        if not self._has_warned:
            self._has_warned = True
            log.warning("no member serves requests: %s", self.problems())

    def next_change(self) -> "asyncio.Future[None]":
        """Return a future that completes when a lookup changes the addresses."""
        if not self._next_change or self._next_change.done():
            self._next_change = asyncio.get_running_loop().create_future()
        return self._next_change

    def _update_configured(self) -> None:
        """Keep the current member if its address remains. New addresses come next, since a rollout ends old ones."""
        found = self._addresses.of(self._settings.endpoints)
        if not self.incarnation:
            self.configured = found
        elif set(found) != set(self.configured):
            current, position = self.current, self._index % len(self.all)
            former = self.configured[position:] + self.configured[:position]
            added = [member for member in found if member not in former]
            self.configured = [member for member in former[:1] + added + former[1:] if member in found]
            self._index = self.all.index(current) if current in self.all else 0
            if self.leader not in self.configured:
                self.use_leader(None)
            self.next_change().set_result(None)

    def pause_seconds(self, refusals: int) -> float:
        return min(0.02 * (1 + self._failures + refusals), 0.3) * random.uniform(0.5, 1.5)

    async def pause(self, refusals: int = 0) -> None:
        """Wait before the next attempt."""
        await asyncio.sleep(self.pause_seconds(refusals))

    async def join(self) -> None:
        """Wait until the client has chosen its first incarnation."""
        endpoints = self._settings.endpoints
        parent = self.inherited if self.inherited and self.inherited._settings.endpoints == endpoints else None
        if parent:
            self._addresses.known = parent._addresses.known | self._addresses.known
        self._update_configured()
        self._addresses.refresh(endpoints)
        await self._survey()
        if parent and not self.incarnation and not await self._ask_configured():
            self.incarnation, self.advertised = parent.incarnation, parent.advertised
        while not self.incarnation:
            self._addresses.refresh(endpoints)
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
        self._addresses.refresh([endpoint])
        await self._addresses.wait([endpoint])
        for member in self._addresses.of([endpoint]):
            if member not in self.all and await self.serves(member) and self.is_failing:
                self.spares.append(member)
                self._index = len(self.configured)
        del self._seeking[endpoint]

    async def leave_spares(self) -> None:
        """Return to the configured members if one of them works again."""
        self._addresses.refresh(self._settings.endpoints)
        for member, report in (await self._ask_configured()).items():
            if (
                self.spares
                and report.has_leader
                and report.incarnation == self.incarnation
                and member in self.configured
            ):
                self.spares, self._index = [], self.configured.index(member)

    async def _ask_configured(self) -> dict[Member, Report]:
        await self._addresses.wait(self._settings.endpoints)
        members = self.configured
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
            self.prefer(next(member for member, report in reports.items() if report == led[chosen]))
            self.use_leader(None)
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
