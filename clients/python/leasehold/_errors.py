"""Defines the exceptions of this package."""


class Error(Exception):
    """The base class of this package's exceptions."""


class LockLost(Error):
    """The lock is at risk or lost, or the leader is asked to hand over. Stop the work that it guards."""


class NotAcquired(Error):
    """Other clients held the lock for the whole wait."""


class Unavailable(Error):
    """No member answered in time."""


class OutcomeUnknown(Error):
    """A write may have taken effect, or may still do so. Read the key before you repeat the write."""


class Refused(Error):
    """The cluster rejected the request, and would do so again."""

    # Whether the cause is a limit, such as that of a member's memory.
    _is_limit = False


class StaleSnapshot(Error):
    """The transaction's snapshot may miss writes of an earlier fenced transaction. Roll back and retry."""
