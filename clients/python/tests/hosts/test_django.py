"""Runs the tests of the project bank in a process of their own, because Django's settings are global."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

import leasehold

pytestmark = pytest.mark.usefixtures("leasehold_sandbox")


def run(directory, *words):
    variables = {
        "PYTHONPATH": f"{Path(leasehold.__file__).parent.parent}:{Path(__file__).parent}",
        "DJANGO_SETTINGS_MODULE": "bank.settings",
        "LEASE_CLIENT_ALLOW_UNFENCED_DATABASES": "true",
    }
    command = [sys.executable, "-B", *words]
    process = subprocess.run(
        command, cwd=directory, env=os.environ | variables, text=True, capture_output=True, timeout=300
    )
    assert process.returncode == 0, process.stderr
    return process


@pytest.mark.frameworks
def test_the_project_passes_its_tests(tmp_path):
    assert "Ran 0 tests" not in run(tmp_path, "-m", "django", "test", "bank.cases").stderr


def test_a_lock_does_not_import_django(tmp_path):
    script = "import sys, leasehold; leasehold.connect().lock('a').release(); print('django' in sys.modules)"
    assert run(tmp_path, "-c", script).stdout == "False\n"


@pytest.mark.frameworks
def test_a_lock_does_not_load_the_settings(tmp_path):
    script = "import django.db, leasehold; leasehold.connect().lock('a').release()"
    assert run(tmp_path, "-c", f"{script}; print(django.conf.settings.configured)").stdout == "False\n"


GREENLETS = """
from gevent import monkey
monkey.patch_all()
import contextvars, django, gevent, leasehold
from django.db import connection, transaction
django.setup()
client = leasehold.connect(timeout=30)
def attempt():
    try:
        client.lock("b").release()
    except RuntimeError:
        return "refused"
    return "taken"
with client.lock("a") as hold:
    for block in transaction.atomic(), hold.transaction(connection):
        with block:
            print(attempt(), gevent.spawn(contextvars.copy_context().run, attempt).get())
"""


@pytest.mark.frameworks
def test_a_transaction_encloses_only_its_own_greenlet(tmp_path):
    assert run(tmp_path, "-c", GREENLETS).stdout == "refused taken\n" * 2
