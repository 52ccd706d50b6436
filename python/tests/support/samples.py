"""The size of a sample in each kind of run."""

import os
from collections.abc import Sequence

IS_LONG = os.environ.get("CONVERGE_LEDGER_TEST_LONG") == "1"
IS_RELEASE_TIER = IS_LONG or os.environ.get("CONVERGE_LEDGER_TEST_RELEASE") == "1"


def seeds(usual: int, *, release: int, long: int) -> range:
    """Returns `usual` seeds, or `release` in the release tier, or `long` with CONVERGE_LEDGER_TEST_LONG=1."""
    return range(long if IS_LONG else release if IS_RELEASE_TIER else usual)


def with_repeats[Case](cases: Sequence[Case], repeats: Sequence[Case]) -> list[Case]:
    """Returns the cases of every run, and in the release tier their repeats too."""
    return [*cases, *repeats] if IS_RELEASE_TIER else [*cases]
