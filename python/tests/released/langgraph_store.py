from collections.abc import Iterable
from datetime import datetime

from langgraph.store.base import Item

from converge_ledger.langgraph import LedgerStore
from released.scenario import AWKWARD_NAME, LONG_NAME, Scenario
from store.letters import embed_letters


def _text_of(time: datetime) -> str:
    return time.isoformat(timespec="milliseconds").replace("+00:00", "Z")


def _summary_of(item: Item) -> object:
    times = {"created": _text_of(item.created_at), "updated": _text_of(item.updated_at)}
    return {"namespace": item.namespace, "key": item.key, "value": item.value, **times}


def _keys_of(items: Iterable[Item]) -> list[str]:
    return [item.key for item in items]


class StoreItems(Scenario):
    def _open(self) -> tuple[LedgerStore, LedgerStore, tuple[str, str], tuple[str, str]]:
        """Returns a store that searches by words, one that searches by meaning, and a namespace for each."""
        by_meaning = LedgerStore(self.ledger, index={"dims": 8, "embed": embed_letters, "fields": ["text"]})
        # LangGraph for JavaScript refuses a colon in a label.
        label = AWKWARD_NAME.replace(":", "")
        return LedgerStore(self.ledger), by_meaning, (self.writer, label), (self.writer, "meaning")

    async def write(self) -> None:
        by_words, by_meaning, words, meaning = self._open()
        await by_words.aput(words, "fern", {"text": "needs sun", "room": "hall"})
        for key in ("", LONG_NAME, "\ud800", "hidden"):
            await by_words.aput(words, key, {"text": "needs water", "room": LONG_NAME * 2})
        await by_words.aput(words, "unindexed", {"text": "needs shade", "room": "hall"}, index=False)
        await by_words.aput(words, "fern", {"text": "needs shade", "room": "hall"})
        await by_words.adelete(words, "\ud800")
        await by_words.aput(words, "\ud800", {"text": "is back"})
        await LedgerStore(self.ledger, erase=False).adelete(words, "hidden")
        # With 13 fields, two share a slot of the metadata.
        for text in ("aaab", "hhhg"):
            await by_meaning.aput(meaning, text, {"text": text, **{name: name for name in "abcdefghijklm"}})

    async def read(self) -> object:
        by_words, by_meaning, words, meaning = self._open()
        keys = ("fern", "", LONG_NAME, "\ud800", "hidden", "unindexed")
        items = [await by_words.aget(words, key) for key in keys]
        fields = {name: name for name in "abcdefgh"}
        shady = await by_words.asearch(words, query="shade", filter={"room": "hall"})
        return {
            "items": [item and _summary_of(item) for item in items],
            "namespaces": sorted(map(",".join, await by_words.alist_namespaces(prefix=(self.writer,)))),
            "byWords": _keys_of(item for item in shady if item.score),
            "byFilter": sorted(_keys_of(await by_words.asearch(words, query="water", filter={"room": LONG_NAME * 2}))),
            "byMeaning": _keys_of(await by_meaning.asearch(meaning, query="ab", filter=fields)),
        }

    async def resume(self) -> None:
        by_words, by_meaning, words, meaning = self._open()
        await by_words.aput(words, "fern", {"text": "needs rain", "room": "hall"})
        await by_words.adelete(words, LONG_NAME)
        await by_meaning.aput(meaning, "hhhg", {"text": "cccd"})
