"""Offers several held locks to threads and to tasks."""

from collections.abc import Callable, Iterator
from typing import Generic, TypeVar

from ._claims import Scope
from ._core import Core
from ._groups import GroupClaim
from ._guards import AsyncGuard, BlockingGuard
from ._holds import AsyncHold, BaseHold, FencingGuard, Hold
from ._locks import Claim
from ._threads import Result

H = TypeVar("H", bound=BaseHold)


class _BaseHolds(FencingGuard, Generic[H]):
    _claim: GroupClaim

    def __init__(self, core: Core, claim: GroupClaim, new_hold: Callable[[Core, Claim], H]) -> None:
        super().__init__(core, claim)
        self._holds = {part.name: new_hold(core, part) for part in claim.parts}
        self._part_scopes: dict[Scope, list[Scope]] = {}

    def __getitem__(self, name: str) -> H:
        if name not in self._holds:
            raise KeyError(f"lock {name} is not in {self._claim.subject}")
        return self._holds[name]

    def __contains__(self, name: str) -> bool:
        return name in self._holds

    def __iter__(self) -> Iterator[H]:
        return iter(self._holds.values())

    def __len__(self) -> int:
        return len(self._holds)

    def require(self) -> None:
        """Raise LockLost if the work must stop, because of any of the locks. Call it before each step."""
        self._require_safe()

    def _fenced_locks(self) -> list[Claim]:
        return self._claim.parts

    def _begin_work(self, scope: Scope) -> None:
        super()._begin_work(scope)
        # The block uses each lock, but only the group's scope cancels a task. An outage thus cancels it once.
        self._part_scopes[scope] = [Scope(part) for part in self._claim.parts]
        for part in self._claim.parts:
            part.inherit(scope)

    def _end_work(self, scope: Scope) -> Result[None] | None:
        for part_scope in self._part_scopes.pop(scope, []):
            part_scope.close()
        if not self._part_scopes:
            self._claim.outlasting = {part for part in self._claim.parts if part.uses}
        return super()._end_work(scope)

    def __repr__(self) -> str:
        return f"<Holds {list(self._holds)} {self._claim.state}>"


class Holds(_BaseHolds[Hold], BlockingGuard):
    """Represents several held locks, which are released at the end of the ``with`` block.

    ``holds[name]`` is the hold of one lock. Iteration yields the holds in the order in which they were taken.
    """

    def __init__(self, core: Core, claim: GroupClaim) -> None:
        super().__init__(core, claim, Hold)


class AsyncHolds(_BaseHolds[AsyncHold], AsyncGuard):
    """Represents several held locks, which are released at the end of the ``async with`` block.

    ``holds[name]`` is the hold of one lock. Iteration yields the holds in the order in which they were taken. When any
    lock is at risk, the block's task is cancelled and the block raises LockLost.
    """

    def __init__(self, core: Core, claim: GroupClaim) -> None:
        super().__init__(core, claim, AsyncHold)
