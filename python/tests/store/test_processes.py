"""The store in other processes: the example, the manual, JavaScript, and servers with tokens and retention."""

import json
import shutil
import subprocess
import sys
from collections.abc import Callable

import pytest

from converge_ledger import LedgerError
from converge_ledger.langgraph.store import LedgerStore
from store.letters import embed_letters
from support.manual import python_blocks
from support.programs import PYTHONPATH
from support.server import REPOSITORY, Server, plain_environment
from support.waiting import until

JAVASCRIPT = """
import { LedgerStore } from "./lib/adapters/langgraph/index.js";
const [url, prefix, key] = process.argv.slice(1);
const embed = (text) => Array.from("abcdefgh", (letter) => text.split(letter).length - 1);
const embeddings = { embedQuery: async (text) => embed(text), embedDocuments: async (texts) => texts.map(embed) };
const words = new LedgerStore({ url, prefix });
const meaning = new LedgerStore({ url, prefix, index: { embeddings, fields: ["text"] } });
const namespace = ["users", "é/7"];
const seen = {
  byWords: await words.search(["users"], { query: "cab", filter: { topic: "Straße 😀" } }),
  byMeaning: await meaning.search(["users"], { query: "abc", limit: 1 }),
  namespaces: await words.listNamespaces(),
};
await meaning.put(namespace, key, { text: "high hedge", topic: "Straße 😀" });
await words.delete(namespace, "gone");
console.log(JSON.stringify(seen));
"""


@pytest.mark.skipif(shutil.which("node") is None, reason="needs node")
def test_each_language_finds_updates_and_deletes_the_items_of_the_other(url: str, prefix: str) -> None:
    words = LedgerStore(url, prefix=prefix)
    meaning = LedgerStore(url, prefix=prefix, index={"embed": embed_letters, "fields": ["text"]})
    namespace, key, topic = ("users", "é/7"), "ü" * 100, {"topic": "Straße 😀"}
    meaning.put(namespace, key, {"text": "a cab", **topic})
    meaning.put(namespace, "gone", {"text": "fed"})
    first = words.get(namespace, key)

    command = ["node", "--input-type=module", "--eval", JAVASCRIPT, url, prefix, key]
    seen = json.loads(subprocess.run(command, cwd=REPOSITORY, stdout=subprocess.PIPE, check=True).stdout)
    for [item] in (seen["byWords"], seen["byMeaning"]):
        assert (item["namespace"], item["key"], item["value"]) == (list(namespace), key, first.value)
        assert item["createdAt"][:23] == first.created_at.isoformat(timespec="milliseconds")[:23]
    assert seen["namespaces"] == [list(namespace)]

    for [item] in (words.search(("users",), query="hedges", filter=topic), meaning.search(("users",), query="gh")):
        assert (item.key, item.value["text"], item.created_at) == (key, "high hedge", first.created_at)
        assert item.score > 0
    assert [item.score for item in words.search((), query="cab fed")] == [None]


JAVASCRIPT_TTL = """
import { LedgerStore } from "./lib/adapters/langgraph/index.js";
const [url, prefix] = process.argv.slice(1);
const store = new LedgerStore({ url, prefix, ttl: { defaultTtl: 100 } });
console.log(JSON.stringify((await store.search([])).map(({ key }) => key)));
await store.put(["a"], "of JavaScript", {});
"""


@pytest.mark.skipif(shutil.which("node") is None, reason="needs node")
def test_each_language_honours_the_ttls_of_the_other(url: str, prefix: str, advance: Callable[[float], None]) -> None:
    store = LedgerStore(url, prefix=prefix)
    advance(-140)
    for key in ("expired", "refreshed"):
        store.put(("a",), key, {}, ttl=100)
    advance(70)
    store.get(("a",), "refreshed")

    command = ["node", "--input-type=module", "--eval", JAVASCRIPT_TTL, url, prefix]
    assert json.loads(subprocess.run(command, cwd=REPOSITORY, stdout=subprocess.PIPE, check=True).stdout) == [
        "refreshed"
    ]
    advance(140)
    assert [item.key for item in store.search((), refresh_ttl=False)] == ["of JavaScript"]
    advance(70)
    assert store.search(()) == []


def test_the_example_remembers_through_kill_9_of_itself_and_the_server(start_server: Callable[..., Server]) -> None:
    server = start_server()
    command = [sys.executable, REPOSITORY / "examples/python/langgraph_memory.py"]
    environment = {**plain_environment(), "CONVERGE_LEDGER_URL": server.url, "PYTHONPATH": PYTHONPATH}
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=environment, text=True) as agent:
        print("I bought a bicycle\nI like tea", file=agent.stdin, flush=True)
        assert agent.stdout.readline() == "Noted.\n"
        agent.kill()
    server.kill()
    server.start()
    said = "I like tea\nWhat did I buy?\nAny tea?\n"
    printed = subprocess.run(command, input=said, stdout=subprocess.PIPE, env=environment, text=True, check=True).stdout
    assert printed == "Noted.\nYou said: I bought a bicycle\nYou said: I like tea\n"


def test_the_manual(url: str, capsys: pytest.CaptureFixture[str]) -> None:
    [block] = [each for each in python_blocks("docs/guide/langgraph.md") if "LedgerStore" in each]
    exec(block.replace("http://localhost:8080", url), {})
    assert capsys.readouterr().out == "I bought a red bicycle\n"


def test_a_token_without_erase_and_retention(start_server: Callable[..., Server]) -> None:
    server = start_server("--auth", "always", "--retain", "langgraph-store/cache/*=1s")
    admin = LedgerStore(server.url, token=server.admin_token)
    token = server.create_token("agent", "read:langgraph-store/a/*", "append:langgraph-store/a/*")
    limited = LedgerStore(server.url, token=token)
    for namespace in (("cache",), ("ab",)):
        admin.put(namespace, "k", {"text": "bell"})
    for key in "kl":
        limited.put(("a",), key, {"text": "bell"})
    with pytest.raises(LedgerError, match=r"(?s)is deleted, but .* a token that may erase") as raised:
        limited.delete(("a",), "k")
    assert raised.value.reason == "SCOPE_MISSING"
    LedgerStore(server.url, token=token, erase=False).delete(("a",), "l")
    assert limited.get(("a",), "k") is None
    assert limited.search((), query="bell") == limited.search(()) == limited.list_namespaces() == []
    admin.delete(("a",), "k")
    assert [json.loads(line)["key"] for line in server.run("dump", "langgraph-store/a/*").splitlines()] == ["l", "l"]

    until(lambda: admin.get(("cache",), "k") is None, "retention has erased the item")
    assert admin.list_namespaces() == [item.namespace for item in admin.search((), query="bell")] == [("ab",)]
