"""Tests the decorator with the deferred annotations of Python 3.14."""

import inspect
import sys

import pytest

import leasehold


@pytest.mark.skipif(sys.version_info < (3, 14), reason="annotations are evaluated at once")
def test_a_locked_method_may_name_its_own_class(client):
    class Account:
        id = 7

        @client.locked("account-{to.id}")
        def transfer(self, to: Account):  # noqa: F821
            return leasehold.current_hold().name

    assert Account().transfer(Account()) == "account-7"
    assert inspect.signature(Account.transfer).parameters["to"].annotation is Account
