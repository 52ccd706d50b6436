"""Today's Python adapters on the data of each release, compared with what that release's adapters read and wrote."""

import gzip
import json
from collections.abc import Callable, Iterator
from functools import cache

import pytest

from converge_ledger import AsyncLedger
from released.observe import latest_sequences, observe_read, observe_resume
from released.scenarios import SCENARIOS
from support.samples import with_repeats
from support.server import REPOSITORY, Server

DATA = REPOSITORY / "test/released/data"
EXPECTED = {
    folder.name: json.loads(gzip.decompress((folder / "adapters/expected.json.gz").read_bytes()))
    for folder in sorted(DATA.glob("[0-9]*"))
    # 0.1.0 had no adapters.
    if folder.name != "0.1.0"
}
# The scenarios search only these contexts. test/released/adapters.test.ts indexes and scrubs all of the same data.
FLAGS = ("--index", "adk/*", "--index", "langgraph-store/*", "--scrub-rate", "0")


def cases() -> Iterator[tuple[str, str, str]]:
    """Every run has the oldest and the newest data of each language, and the release tier also those in between."""
    for writer in ("javascript", "python"):
        oldest, *between, newest = (version for version, expected in EXPECTED.items() if writer in expected)
        for version in with_repeats([oldest, newest], between):
            yield from ((version, writer, name) for name in SCENARIOS if name in EXPECTED[version][writer])


@pytest.fixture(scope="module")
def url_of() -> Iterator[Callable[[str], str]]:
    """Serves the data of a release from its first use on."""
    servers: list[Server] = []

    @cache
    def serve(version: str) -> str:
        servers.append(server := Server(*FLAGS, backup=DATA / version / "adapters/backup"))
        return server.url

    yield serve
    for each in servers:
        each.remove()


@pytest.mark.parametrize("version", EXPECTED)
def test_a_release_has_the_scenarios_that_it_can_run(version: str) -> None:
    runnable = {name for name, scenario in SCENARIOS.items() if scenario.runs_on(version)}
    assert EXPECTED[version].get("python", {}).keys() == runnable


@pytest.mark.parametrize(("version", "writer", "name"), sorted(cases()))
async def test_read_retried_and_continued(url_of: Callable[[str], str], version: str, writer: str, name: str) -> None:
    recorded = EXPECTED[version][writer][name]
    async with AsyncLedger(url_of(version)) as ledger:
        scenario = SCENARIOS[name](ledger, writer)
        assert await observe_read(scenario) == recorded["read"]

        before = await latest_sequences(ledger)
        await scenario.retry()
        assert await latest_sequences(ledger) == before

        observed = await observe_resume(scenario, url_of(version))
    assert observed["resumed"] == recorded["resumed"]
    if writer == "python":
        # The release's adapters may still run beside today's, and need all that they wrote themselves.
        assert [fact for fact in recorded["layout"] if fact not in observed["layout"]] == []
