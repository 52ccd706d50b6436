import gc
import math
import uuid
from collections.abc import Callable, Iterator

import pytest
from hypothesis import HealthCheck, settings

from converge_ledger import AsyncLedger, Ledger
from support.samples import IS_LONG, IS_RELEASE_TIER
from support.server import Server

settings.register_profile(
    "ledger",
    max_examples=2000 if IS_LONG else 50,
    derandomize=not IS_LONG,
    database=None,
    deadline=None,
    suppress_health_check=list(HealthCheck),
)
settings.load_profile("ledger")


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Of the tests of moves, those without the mark `every_run` belong to the release tier."""
    if not IS_RELEASE_TIER:
        items[:] = [
            item
            for item in items
            if not item.path.parent.name.startswith("move_") or item.get_closest_marker("every_run")
        ]


def pytest_collection_finish() -> None:
    """The imported frameworks stay to the end, so the garbage collector need not scan them again."""
    gc.freeze()


@pytest.fixture(scope="session")
def server() -> Iterator[Server]:
    """The server that tests share. Each keeps below its own `prefix`."""
    shared = Server()
    yield shared
    shared.remove()


@pytest.fixture(scope="session")
def server_without_index() -> Iterator[Server]:
    """Takes the place of `server` in folders that never search."""
    shared = Server("--index", "none")
    yield shared
    shared.remove()


@pytest.fixture
def without_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    """A run that has paused looks for an erasure before it writes, which is one more read."""
    monkeypatch.setattr("converge_ledger._adapters.fence._PAUSE_SECONDS_MIN", math.inf)


@pytest.fixture
def strict_msgpack(monkeypatch: pytest.MonkeyPatch) -> None:
    """LangGraph reads LANGGRAPH_STRICT_MSGPACK when it is imported."""
    monkeypatch.setattr("langgraph.checkpoint.serde._msgpack.STRICT_MSGPACK_ENABLED", True)


@pytest.fixture
def url(server: Server) -> str:
    return server.url


@pytest.fixture
def prefix() -> str:
    return f"test-{uuid.uuid4().hex[:12]}/"


@pytest.fixture
def ledger(url: str) -> Iterator[Ledger]:
    with Ledger(url) as client:
        yield client


@pytest.fixture
def async_ledger(ledger: Ledger) -> AsyncLedger:
    return ledger.aio


@pytest.fixture
def start_server() -> Iterator[Callable[..., Server]]:
    """Starts servers of the test's own, with further flags of `serve`."""
    servers: list[Server] = []

    def start(*flags: str) -> Server:
        servers.append(Server(*flags))
        return servers[-1]

    yield start
    for each in servers:
        each.remove()
