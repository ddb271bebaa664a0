"""Tests the names of the decorator's locks, and work that would run after its call has returned."""

import asyncio
import uuid
from concurrent.futures import Future
from types import SimpleNamespace

import pytest

import leasehold.aio


class Order:
    id = 7


class NamedOrder(Order):
    def __str__(self):
        return "seven"


def name_of(client, template, order):
    return client.locked(template)(lambda order, width=3: leasehold.current_hold().name)(order)


@pytest.mark.parametrize(
    ("template", "order", "problem"),
    [
        ("order-{order}", None, "is None"),
        ("order-{order.id}", SimpleNamespace(id=None), "is None"),
        ("order-{order[id]!s}", {"id": None}, "is None"),
        ("order-{order}", Order(), "differs between processes"),
        ("order-{order!r}", NamedOrder(), "differs between processes"),
        ("order-{order}", [Order()], "differs between processes"),
        ("order-{order.__str__}", NamedOrder(), "differs between processes"),
        ("order-{order}", {"a", "b"}, "differs between processes"),
    ],
)
def test_a_value_without_a_stable_text_fails_the_call(client, template, order, problem):
    with pytest.raises(ValueError, match=problem):
        name_of(client, template, order)


@pytest.mark.parametrize(
    ("template", "order", "name"),
    [
        ("order-{order}", "{width} %s ${x} <a at 0x1>", "order-{width} %s ${x} <a at 0x1>"),
        ("order-{order}", "None", "order-None"),
        ("order-{order}", NamedOrder(), "order-seven"),
        ("order-{order}", uuid.UUID(int=0), "order-00000000-0000-0000-0000-000000000000"),
        ("order-{order.id:0{width}}", Order(), "order-007"),
        ("lock:order:{{{order!r}}}", 0, "lock:order:{0}"),
        ("order #{order}", 7, "order #7"),
        ("100%-done", None, "100%-done"),
    ],
)
def test_other_values_and_names_stay_text(client, template, order, name):
    assert name_of(client, template, order) == name


@pytest.mark.parametrize(
    "field", ["#{#id}", "${id}", "$id", "#id", ":id", "%s", "%(id)s", "<int:id>", "{{id}}", "{{ id.x }}", "{}", "{x}"]
)
def test_a_name_in_another_syntax_is_refused_at_the_start(client, field):
    with pytest.raises(ValueError, match="parameters are: id"):
        client.locked(f"order-{field}")(lambda id: None)


@pytest.mark.frameworks
def test_a_task_of_celery_cannot_be_locked_from_outside(client):
    import celery

    @celery.Celery(set_as_current=False).task
    def job(): ...

    with pytest.raises(TypeError, match="below @task"):
        client.locked("job")(job)


def rows():
    yield


async def async_rows():
    yield


DEFERRED = {
    "generator": rows,
    "async generator": async_rows,
    "map": lambda: map(print, [1]),
    "coroutine": lambda: asyncio.sleep(0),
    "future": Future,
    "task": lambda: asyncio.create_task(asyncio.sleep(0)),
}
deferred = pytest.mark.parametrize("later", DEFERRED.values(), ids=DEFERRED)


def refused():
    return pytest.raises(TypeError, match=r"would run without the lock|after its call has returned")


@deferred
def test_blocking_work_must_have_finished(client, later):
    async def main():
        with refused():
            client.locked("job")(lambda: later())()
        with client.lock("job", wait=0) as hold:
            with refused():
                hold.run_once("run", later)
            assert hold.run_once("run", list) is None

    asyncio.run(main())


@deferred
def test_a_coroutine_must_have_finished(client, later):
    async def work():
        return later()

    async def main():
        with refused():
            await client.locked("job")(work)()
        with client.lock("job", wait=0) as hold:
            with refused():
                await hold.run_once_async("run", work)
            assert hold.run_once("run", list) is None

    asyncio.run(main())


def test_refused_work_that_has_not_begun_is_cancelled(client):
    async def main():
        for pending in Future(), asyncio.create_task(asyncio.sleep(0)):
            with refused():
                client.locked("job")(lambda it: it)(pending)
            await asyncio.sleep(0)
            assert pending.cancelled()

    asyncio.run(main())


def test_a_finished_future_and_an_awaitable_entity_are_results(client):
    class Entity:
        def __await__(self):
            yield

    async def load():
        return Entity()

    (done := Future()).set_result(7)
    assert client.locked("job")(lambda: done)() is done
    assert isinstance(asyncio.run(client.locked("job")(load)()), Entity)


def test_a_leader_that_returns_a_pending_future_has_failed(client, until, caplog):
    async def work(hold):
        return Future()

    async def main():
        async with leasehold.aio.connect() as other, other.lead("task", work):
            await asyncio.to_thread(until, lambda: "the work for task has" in caplog.text)

    with client.lead("thread", lambda hold: Future()):
        until(lambda: "the work for thread has" in caplog.text)
    asyncio.run(main())
    assert "has returned" not in caplog.text and "a pending future" in caplog.text


def test_a_busy_lock_drops_no_call_in_silence(client):
    with client.lock("job"), pytest.raises(leasehold.NotAcquired):
        client.locked("job", wait=0)(lambda: None)()
