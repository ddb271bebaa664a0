"""Runs a Python example, and pauses it after its first line until its standard input ends."""

import runpy
import sys


def print_and_pause(*values: object) -> None:
    print(*values)
    sys.stdin.read()


del sys.argv[0]
runpy.run_path(sys.argv[0], {"print": print_and_pause}, "__main__")
