"""The size of a sample in each kind of run."""

import os


def seeds(usual: int, *, release: int, long: int) -> range:
    """Returns `usual` seeds, or `release` in the release tier, or `long` with CONVERGE_LEDGER_TEST_LONG=1."""
    if os.environ.get("CONVERGE_LEDGER_TEST_LONG") == "1":
        return range(long)
    return range(release if os.environ.get("CONVERGE_LEDGER_TEST_RELEASE") == "1" else usual)
