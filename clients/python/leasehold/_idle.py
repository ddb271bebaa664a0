"""Explains the error of a connection that the fence's idle timeout may have closed."""

import re

# Libraries share no class or code for a closed connection, and only PostgreSQL ever reports the reason.
_CLOSED = re.compile(
    r"connect|closed|gone away|socket|network|broken pipe|\bEOF\b|cannot switch to state|ended within its work",
    re.IGNORECASE,
)


def may_report_closed_connection(failure: BaseException) -> bool:
    return isinstance(failure, Exception) and any(isinstance(it, str) and _CLOSED.search(it) for it in failure.args)


def explain_idle_timeout(failure: BaseException, seconds: int) -> None:
    """Extend the error's message. Its class and code stay, because programs retry by them."""
    advice = (
        f"The database ends a fenced transaction that runs no statement for {seconds} s. "
        "If the work needs more time, pass a larger idle= to hold.transaction"
    )
    failure.args = tuple(
        f"{it.rstrip()}\n{advice}" if isinstance(it, str) and _CLOSED.search(it) else it for it in failure.args
    )
