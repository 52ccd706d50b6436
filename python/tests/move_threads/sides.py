"""The sides of a move, and the command within the test's process."""

import re
from typing import Any, NamedTuple

import pytest

from converge_ledger.move import main
from saver.graphs import on
from support.samples import seeds

on_both_databases = pytest.mark.parametrize("kind", ["postgres", "sqlite"])
there_and_back = pytest.mark.parametrize(
    "sides", [("in", "back")[at] for at in seeds(1, release=2, long=2)], indirect=True
)
"""For a test that moves in both directions. The release tier repeats it with the ledger as the first source."""


class Side(NamedTuple):
    address: str
    saver: Any


class Mover:
    def __init__(self, prefix, capsys):
        self.prefix, self._capsys = prefix, capsys
        self.errors = ""

    def __call__(self, source, target, *flags):
        """Returns the counts of threads that are not 0, each by the first word that tells it apart."""
        self._capsys.readouterr()
        code = main(["langgraph", source.address, target.address, "--prefix", self.prefix, *flags])
        output, self.errors = self._capsys.readouterr()
        print(self.errors)
        line = next((each for each in output.splitlines() if each.startswith("threads:")), "")
        line = re.sub(r"(?<=\d),(?=\d)", "", line)
        counts = {word: int(count) for count, word in re.findall(r"(\d+) (?:the )?(\w+)", line) if count != "0"}
        assert code == (2 if not line else 1 if counts.keys() & {"different", "failed"} else 0)
        return counts


def states_of(build, side, thread="t"):
    """The history as a graph shows it."""
    return [
        (each.config, each.parent_config, each.values, each.next, each.interrupts, each.metadata["step"])
        for each in build(side.saver).get_state_history(on(thread))
    ]
