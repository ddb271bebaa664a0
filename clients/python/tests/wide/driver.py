"""Runs the features of ``bench wide`` through one Python library: driver.py MODULE HOST:PORT

MODULE is a file of this folder. Its ``connect`` returns a client, and it has one function for each feature. That
function prepares a cell, and returns the operation to measure. tests/bench/README.md describes the commands.
"""

import importlib
import sys
import time
from contextlib import ExitStack

PREFIX = "services/wide/"
SERVICE = "wide"
KEY = "wide-key"
NAME = "wide-lock"
TTL = 60
REST_TTL = 6
THREADS_MAX = 200
BATCH = 50


class Cell(ExitStack):
    """Holds the input's size, what must be closed afterwards, and a total that the operation may add to."""

    def __init__(self, size):
        super().__init__()
        self.size = size
        self.total = 0
        self.value = "v" * size
        self.names = [f"{NAME}-{i}" for i in range(size)]

    def at_once(self, call, arguments):
        """Return an operation that calls a function with each argument, from many threads."""
        from concurrent.futures import ThreadPoolExecutor, wait

        threads = self.enter_context(ThreadPoolExecutor(min(len(arguments), THREADS_MAX)))

        def operation():
            ended = wait([threads.submit(call, argument) for argument in arguments]).done
            require_success([future.exception() for future in ended])

        return operation


def require_success(outcomes):
    failures = [outcome for outcome in outcomes if isinstance(outcome, BaseException)]
    if failures:
        raise RuntimeError(f"{len(failures)} of {len(outcomes)} calls failed: {failures[0]!r}")


def repeat(operation, seconds):
    calls = 0
    end = time.monotonic() + seconds
    while calls == 0 or time.monotonic() < end:
        operation()
        calls += 1
    return calls


def serve(library, client):
    """Answer the commands on standard input, and return the exit code."""
    exit_code = 0
    while line := sys.stdin.readline():
        name, size = line.split()
        feature = getattr(library, name.replace("-", "_"), None)
        if feature is None:
            print("unsupported", flush=True)
            continue
        try:
            with Cell(int(size)) as cell:
                measure = getattr(library, "measure", measure_blocking)
                measure(feature, client, cell)
            print("closed", flush=True)
        except Exception as error:
            exit_code = 1
            print("missing" if isinstance(error, AttributeError) else "failed", repr(error), flush=True)
    return exit_code


def answer_runs(cell, run_for):
    print("ready", flush=True)
    while seconds := sys.stdin.readline().strip():
        cell.total = 0
        calls = run_for(float(seconds))
        print("ran", calls, cell.total, flush=True)


def measure_blocking(feature, client, cell):
    operation = feature(client, cell)
    answer_runs(cell, lambda seconds: repeat(operation, seconds))


if __name__ == "__main__":
    module = importlib.import_module(sys.argv[1])
    with module.connect(sys.argv[2]) as connected:
        code = serve(module, connected)
    sys.exit(code)
