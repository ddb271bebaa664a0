"""Names the run of a scheduled job by its scheduled time.

Instants are seconds since 1970 in UTC. Local times are seconds since 1970 on the zone's wall clock.
"""

import math
import re
from bisect import bisect_left
from datetime import datetime, timedelta, timezone, tzinfo
from typing import NamedTuple
from zoneinfo import ZoneInfo, available_timezones

_HOUR = 3600
_DAY = 24 * _HOUR
_WEEK = 7 * _DAY
_EARLY_SECONDS_MAX = 5
_PERIODS = {"minute": 60, "hour": _HOUR, "day": _DAY, "week": _WEEK}
_CALENDAR_NAMES = {"minute": "%Y-%m-%dT%H:%MZ", "hour": "%Y-%m-%dT%H:00Z", "day": "%Y-%m-%d"}
# 1970 began on a Thursday.
_WEEKDAYS = ("thursday", "friday", "saturday", "sunday", "monday", "tuesday", "wednesday")
_DAYS = {name: number for number, day in enumerate(_WEEKDAYS) for name in (day, day[:3])}
_PERIOD = re.compile(r"(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?", re.ASCII)
_START = re.compile(r"(?:([a-z]+)\s+)?([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?", re.ASCII)

_REMEMBERED_MAX = 256
# A name for a time further from the present is that of a backfill, which can return at any time.
_PRESENT_SECONDS = 60


class Scheduled(NamedTuple):
    """Describes a scheduled run: its name, its job, and its scheduled instant."""

    name: str
    job: str
    time: int
    is_backfill: bool


# The runs whose names were computed last, by job and name, the oldest first.
_remembered: dict[tuple[str, str], Scheduled] = {}


def run_name(
    period: str, *, start: str | None = None, zone: str | tzinfo | None = None, now: datetime | None = None
) -> str:
    """Return the name of the current period's run. Call it before you wait for the lock.

    The period is minute, hour, day, week, or divides a day, such as "15m". ``start`` is a scheduled time, such as
    "23:30", or "Mon 03:00" for a week. ``zone`` is a time zone, such as "Europe/Berlin"; by default the system's.
    """
    period = str(period).strip().lower()
    seconds = _parse_period(period)
    present = datetime.now(timezone.utc).timestamp()
    given = now.timestamp() if now else present
    # A timer may fire slightly early.
    instant = math.floor(given + min(_EARLY_SECONDS_MAX, seconds / 10))
    if period in _CALENDAR_NAMES and start is None and zone is None:
        calendar = None if period == "day" else timezone.utc
        scheduled = _latest(instant, seconds, 0, calendar)
        name = datetime.fromtimestamp(instant, calendar).strftime(_CALENDAR_NAMES[period])
    else:
        scheduled = _latest(instant, seconds, _parse_start(start, seconds), _parse_zone(zone))
        form = "%Y-%m-%dT%H:%M:%SZ" if scheduled % 60 else "%Y-%m-%dT%H:%MZ"
        name = datetime.fromtimestamp(scheduled, timezone.utc).strftime(form)
    return _remember(Scheduled(name, f"{seconds}s", scheduled, abs(given - present) > _PRESENT_SECONDS))


def _remember(run: Scheduled) -> str:
    name = _remembered.pop((run.job, run.name), run).name
    _remembered[run.job, name] = run._replace(name=name)
    for oldest in list(_remembered)[:-_REMEMBERED_MAX]:
        _remembered.pop(oldest, None)
    return name


def schedule_of(name: str) -> Scheduled | None:
    """Return the schedule from which this process has computed a name, or None for a name of the user's own."""
    # Two schedules can give equal names, so only the very string that run_name has returned counts.
    return next((run for run in list(_remembered.values()) if run.name is name), None)


def _seconds(hours: str | None, minutes: str | None, seconds: str | None) -> int:
    return int(hours or 0) * _HOUR + int(minutes or 0) * 60 + int(seconds or 0)


def _parse_period(period: str) -> int:
    if period in _PERIODS:
        return _PERIODS[period]
    match = _PERIOD.fullmatch(period)
    if not match or not (seconds := _seconds(*match.groups())) or _DAY % seconds:
        raise ValueError(f"the period must be minute, hour, day or week, or divide a day as 15m does: {period!r}")
    return seconds


def _parse_start(start: str | None, period: int) -> int:
    """Return one scheduled local time."""
    if start is None:
        return _DAYS["monday"] * _DAY
    match = _START.fullmatch(str(start).strip().lower())
    if period == _WEEK:
        if not match or match[1] not in _DAYS:
            raise ValueError(f"the start of a week must be a day and a time, such as 'Mon 03:00': {start!r}")
    elif not match or match[1]:
        raise ValueError(f"the start must be a time such as '23:30', with a day only for a week: {start!r}")
    return _DAYS.get(match[1], 0) * _DAY + _seconds(match[2], match[3], match[4])


def _parse_zone(zone: str | tzinfo | None) -> tzinfo | None:
    if not isinstance(zone, str):
        return zone
    try:
        if zone.startswith(("+", "-")):
            return datetime.strptime(zone, "%z").tzinfo
        return timezone.utc if zone.upper() in ("UTC", "Z") else _named_zone(zone.strip())
    except (KeyError, ValueError, OSError):
        raise ValueError(f"unknown time zone {zone!r}; use a name of tzdata, such as 'Europe/Berlin'") from None


def _named_zone(name: str) -> ZoneInfo:
    try:
        return ZoneInfo(name)
    except KeyError:
        return ZoneInfo({it.lower(): it for it in available_timezones()}[name.lower()])


def _offset(instant: int, zone: tzinfo | None) -> int:
    offset = datetime.fromtimestamp(instant, timezone.utc).astimezone(zone).utcoffset()
    return int((offset or timedelta()).total_seconds())


def _latest(instant: int, period: int, start: int, zone: tzinfo | None) -> int:
    """Return the latest scheduled instant that is not after the given one."""
    if _HOUR % period == 0:
        return instant - (instant + _offset(instant, zone) - start) % period
    # A clock that was set back has already shown later times.
    local = instant + max(_offset(instant, zone), _offset(instant - _DAY, zone))
    local -= (local - start) % period
    while (scheduled := _first_instant(local, zone)) > instant:
        local -= period
    return scheduled


def _first_instant(local: int, zone: tzinfo | None) -> int:
    """Return when the wall clock first shows a time, or jumps over it."""
    early, late = sorted(local - _offset(local + distance, zone) for distance in (-_DAY, _DAY))
    if early + _offset(early, zone) == local:
        return early
    return early + bisect_left(range(early, late), local, key=lambda it: it + _offset(it, zone))
