"""Tests the client and its examples in the programs that host it. Needs pytest, and leasehold-server on the PATH."""

import os
import re
import socket
import subprocess
import sys
import textwrap
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.request import urlopen

import pytest

import leasehold

PACKAGE = Path(leasehold.__file__).parent.parent
pytestmark = pytest.mark.usefixtures("leasehold_sandbox")
shared = leasehold.connect(lazy=True)


@pytest.fixture
def start(tmp_path, monkeypatch):
    monkeypatch.setenv("PYTHONPATH", f"{PACKAGE}:{PACKAGE.parent}/examples/python")
    monkeypatch.chdir(tmp_path)
    started = []

    def start(*words, **options):
        started.append(subprocess.Popen([sys.executable, "-B", *words], text=True, **options))
        return started[-1]

    yield start
    for process in started:
        process.terminate()
        try:
            process.wait(60)
        finally:
            process.kill()


@pytest.fixture
def run(start):
    def run(script):
        process = start("-uc", textwrap.dedent(script), stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        return process.communicate(timeout=60)[0]

    return run


@pytest.mark.parametrize("turn", [1, 2])
def test_a_client_in_a_module_has_each_tests_namespace_and_its_lock_can_be_lost(leasehold_sandbox, turn):
    kept = shared.try_lock("kept")
    assert leasehold_sandbox.client.holder("kept").token == kept.token
    kept.__enter__()
    with pytest.raises(leasehold.LockLost), shared.write_lock("job") as hold:
        leasehold_sandbox.lose("job")
        assert hold.state == "lost"
    with pytest.raises(leasehold.Error, match="not held"):
        leasehold_sandbox.lose("job")


@pytest.mark.frameworks
@pytest.mark.parametrize(
    "server",
    [
        "gunicorn --bind fd://{} --workers 2 --preload django_site",
        "gunicorn --bind fd://{} --worker-class gevent django_site",
        "gunicorn --bind fd://{} --worker-class gevent --preload django_site",
        "uvicorn --fd {} fastapi_app:app",
    ],
)
def test_a_request_that_waits_for_a_lock_blocks_no_other(server, start, leasehold_sandbox):
    with socket.create_server(("127.0.0.1", 0)) as port, ThreadPoolExecutor() as threads:
        start("-m", *server.format(port.fileno()).split(), pass_fds=[port.fileno()])

        def bill(order):
            with urlopen(f"http://127.0.0.1:{port.getsockname()[1]}/orders/{order}/bill", b"", 60) as response:
                return int(re.search(r"token (\d+)", response.read().decode())[1])

        with leasehold_sandbox.client.lock("order-1") as hold:
            waiting = threads.submit(bill, 1)
            assert bill(2) < bill(2)
            assert not waiting.done()
        assert waiting.result() > hold.token


@pytest.mark.frameworks
def test_celerys_forked_workers_take_turns(start, run, monkeypatch):
    os.mkdir("data_in")
    os.symlink("data_in", "data_out")
    monkeypatch.setenv("CELERY_BROKER_URL", "filesystem://")
    monkeypatch.setenv("CELERY_RESULT_BACKEND", f"file://{os.getcwd()}")
    start("-c", "from celery_tasks import *; client.holder('before the fork'); app.worker_main(['worker', '-c2'])")
    output = run("""
        from celery_tasks import client, import_feed
        with client.lock("feed-news"), client.view("feed-news/") as queue:
            results = [import_feed.delay("news") for _ in range(4)]
            next(keys for keys in queue if len(keys) == 3)
            for step in range(20):  # A wrongly admitted worker would finish meanwhile.
                client.put("step", str(step))
            print("both workers wait:", not any(result.ready() for result in results))
        print([result.get() for result in results])
        """)
    assert "both workers wait: True" in output
    assert len(set(re.findall(r"imported news with token (\d+)", output))) == 4, output


def test_a_forked_child_connects_again_and_its_views_go_on(run):
    output = run("""
        import os, sys, leasehold
        client = leasehold.connect()
        hold, view = client.lock("parent"), client.discover("web")
        if not os.fork():
            with client.register("web", "1", "a"):
                print(hold.state, client.try_lock("parent"), view.current)
            print(next(value for value in view if not value))
            sys.exit()
        os.wait()
        print(client.holder("parent").token == hold.require())
        """)
    assert output.endswith("lost None {'1': 'a'}\n{}\nTrue\n")


def test_a_forked_child_knows_the_members_that_its_parent_has_learned(run):
    output = run("""
        import os, time, leasehold
        from leasehold import _addresses
        endpoint, resolve = os.environ["LEASE_CLIENT_ENDPOINTS"], _addresses.resolve
        client = leasehold.connect("localhost:" + endpoint.rpartition(":")[2])
        while not client._cores.get().cluster.members.advertised:
            time.sleep(0.01)
        # The configured name now leads to a port where nothing listens.
        _addresses.resolve = lambda it: resolve(it._replace(port=1) if it.host == "localhost" else it)
        if not os.fork():
            print(client.lock("child", wait=30).state)
            os._exit(0)
        os.wait()
        """)
    assert output.endswith("alive\n")


def test_the_exit_of_a_child_of_multiprocessing_releases(run):
    output = run("""
        import multiprocessing, leasehold
        client, holds = leasehold.connect(), []
        child = multiprocessing.get_context("fork").Process(target=lambda: holds.append(client.lock("job", ttl=600)))
        child.start()
        child.join()
        print(client.holder("job"), child.exitcode)
        """)
    assert output.endswith("None 0\n")


@pytest.mark.frameworks
def test_fastapi_reads_postponed_annotations_through_the_decorator(run):
    output = run("""
        from __future__ import annotations
        import fastapi, pydantic, leasehold
        class Order(pydantic.BaseModel):
            id: int
        app = fastapi.FastAPI()
        @app.post("/")
        @leasehold.connect(lazy=True).locked("order-{order.id}")
        def bill(order: Order): ...
        print(list(app.openapi()["paths"]["/"]["post"]["requestBody"]["content"]))
        """)
    assert output == "['application/json']\n"


GENERATOR = """
import gc, threading, leasehold
client = leasehold.connect()
def rows():
    with client.lock("job", ttl=600):
        yield
generator = rows()
next(generator)
"""


@pytest.mark.parametrize(
    ("end", "is_released"),
    [("", True), ("1 / 0", True), ("threading.Thread(target=threading.Event().wait, daemon=True).start()", False)],
)
def test_the_exit_releases_unless_a_thread_may_still_work(end, is_released, run, leasehold_sandbox):
    assert "Exception ignored" not in run(GENERATOR + end)
    assert (leasehold_sandbox.client.holder("job") is None) == is_released


def test_the_collector_may_end_a_block_on_the_clients_thread(run):
    script = """
        gc.disable()
        cycle = [generator]
        cycle.append(cycle)
        del generator, cycle
        async def collect():
            gc.collect()
        with client.lock("other", ttl=4) as other:
            client._cores.get().submit(collect).get()
            print(client.lock("job", wait=30).state, other.state)
        """
    assert run(GENERATOR + textwrap.dedent(script)) == "alive alive\n"


def test_the_guides_test_finds_the_fixture_of_the_wheel(start, run, leasehold_endpoints):
    start(PACKAGE / "backend.py", ".").wait()
    start("-m", "zipfile", "-e", *Path().glob("*.whl"), "site").wait()
    Path("test_it.py").write_text((PACKAGE.parent / "examples/python/test_backup.py").read_text("utf-8"))
    assert start("-m", "pytest", env={"PYTHONPATH": "site", "LEASE_TEST_ENDPOINTS": leasehold_endpoints}).wait() == 0


@pytest.mark.frameworks
def test_connect_may_be_the_first_call_that_blocks_under_gevent(run):
    script = """
        from gevent import monkey
        monkey.patch_all()
        import leasehold
        print(leasehold.connect(timeout=30).try_lock("first").state)
    """
    assert run(script) == "alive\n"


@pytest.mark.frameworks
@pytest.mark.parametrize("before_the_patch", ["", "import leasehold"])
def test_under_eventlet_clients_block_only_their_callers(before_the_patch, run):
    script = f"""
        {before_the_patch}
        import eventlet
        eventlet.monkey_patch()
        import asyncio, leasehold
        one, other = leasehold.connect(timeout=30), leasehold.connect(timeout=30)
        with one.lock("job", ttl=3) as hold:
            waiter = eventlet.spawn(other.lock, "job")
            print(hold.wait_for_risk(2.5), waiter.dead, asyncio._get_running_loop())
        print(waiter.wait().token > hold.token)
        kept = one.lock("kept")
        other.close()
        kept.release()
    """
    assert run(script).endswith("False False None\nTrue\n")


PATCHES = [
    pytest.param("", id="threads"),
    pytest.param("from gevent import monkey; monkey.patch_all()", id="gevent", marks=pytest.mark.frameworks),
    pytest.param("import eventlet; eventlet.monkey_patch()", id="eventlet", marks=pytest.mark.frameworks),
]

LEADER = """
import os, signal, socket, sys, time, leasehold
def terminate():
    # From outside, so that under gevent and eventlet the hub runs the handler.
    os.system(f"(sleep 0.1; kill {os.getpid()}) &")
def lead(work, handler=sys.exit):
    signal.signal(signal.SIGTERM, lambda *_: handler())
    with client:
        client.lead("job", work, ttl=600).wait()
client = leasehold.connect(timeout=30)
"""


def test_sigterm_ends_a_leader_that_waits_for_a_lock_during_an_outage(run):
    script = """
        silent = socket.create_server(("127.0.0.1", 0))
        cut_off = leasehold.connect(f"127.0.0.1:{silent.getsockname()[1]}", lazy=True)
        def work(hold):
            try:
                terminate()
                cut_off.lock("order")
            except leasehold.LockLost as e:
                print(e)
        lead(work)
        """
    assert "its leadership is closed" in run(LEADER + textwrap.dedent(script))


@pytest.mark.parametrize("patch", PATCHES)
def test_a_job_that_finishes_after_sigterm_is_recorded(run, client, patch):
    script = """
        def job(hold):
            terminate()
            while hold._claim.is_safe:
                time.sleep(0.01)
        lead(lambda hold: hold.run_once("run", lambda: job(hold)), lambda: client.close(timeout=30))
        """
    output = run(patch + LEADER + textwrap.dedent(script))
    assert client.get("job.once/runs") and not client.holder("job"), output
    assert "Traceback" not in output


@pytest.mark.parametrize("patch", PATCHES)
def test_the_process_exits_without_resigning_after_a_close_has_timed_out(run, client, patch):
    script = "lead(lambda _: (terminate(), time.sleep(600)), lambda: client.close(timeout=0.1))"
    assert run(patch + LEADER + script).endswith("still runs as the leader\n")
    assert client.holder("job")


def test_an_exit_within_a_leaders_task_ends_the_process(start, client):
    script = """
        import asyncio, sys, leasehold.aio
        async def work(hold):
            sys.exit(7)
        async def main():
            async with leasehold.aio.connect(timeout=30) as client:
                await client.lead("job", work, ttl=600)
        asyncio.run(main())
        """
    assert start("-c", textwrap.dedent(script)).wait(60) == 7
    assert not client.holder("job")


def test_a_child_that_is_forked_within_work_takes_its_own_locks(run):
    output = run("""
        import os, leasehold
        client = leasehold.connect()
        with client.lock("job"):
            if not os.fork():
                print(client.lock("job").require() > 0)
                os._exit(0)
        os.wait()
        """)
    assert output.endswith("True\n")


@pytest.mark.frameworks
def test_the_example_records_locks_in_prometheus(run):
    output = run("import lock_metrics")
    assert 'lock_wait_seconds_count{lock="order",outcome="not_acquired"} 1' in output
    assert 'lock_held_seconds_count{lock="order",outcome="released"} 1' in output


@pytest.mark.parametrize("patch", PATCHES)
def test_the_exit_waits_for_the_last_callback(patch, run):
    script = f"""
        {patch}
        import time, leasehold
        client = leasehold.connect(timeout=30, on_lock=lambda it: (time.sleep(0.1), print(it.name, it.outcome)))
        client.lock("first").release()
        client.lock("last").release()
    """
    assert run(script).endswith("first released\nlast released\n")
