"""Lists across threads."""

from datetime import date
from typing import Any

from converge_ledger import AsyncLedger
from converge_ledger.langgraph import LedgerSaver
from saver.graphs import checkpoint_with, on


def test_a_filter_reads_only_the_threads_that_may_match(url: str, prefix: str) -> None:
    read: set[str] = set()

    class Watched(AsyncLedger):
        def get(self, context: str, **options: Any) -> Any:
            read.add(context.removeprefix(prefix))
            return super().get(context, **options)

    saver = LedgerSaver(Watched(url), prefix=prefix)
    first = [f"a{n:02}" for n in range(16)]
    for thread, more in [
        *((thread, {"user": "ann" if thread == "a15" else "bo"}) for thread in first),
        ("handed-over", {"user": "ann"}),
        ("handed-over", {"user": "bo"}),
        ("msgpack", {"user": "ann", "day": date(2026, 2, 1)}),
        ("nobody", {}),
        ("number", {"user": 7}),
        ("other", {"user": "bo"}),
    ]:
        metadata: Any = {"source": "loop", **more}
        saver.put(on(thread, checkpoint_ns=""), checkpoint_with(), metadata, {})

    def threads_of(user: object) -> list[str]:
        read.clear()
        return [each.config["configurable"]["thread_id"] for each in saver.list(None, filter={"user": user})]

    assert threads_of("ann") == ["a15", "handed-over", "msgpack"]
    assert sorted(read) == [*first, "handed-over", "msgpack"]
    assert (threads_of(7), threads_of("7"), threads_of("\ud800"), threads_of("x" * 5000)) == (["number"], [], [], [])
