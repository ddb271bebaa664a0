"""Runs each case of the list that all clients share on each tested library."""

from pathlib import Path

import libraries
import pytest

LINES = (Path(__file__).parents[4] / "tests/library-cases.tsv").read_text().splitlines()
CASES = [line.partition("\t")[0] for line in LINES if line and not line.startswith("#")]


@pytest.mark.parametrize("case", CASES)
@pytest.mark.parametrize("library", libraries.ALL)
def test_case(run_case, library, case):
    run_case(library, case)
