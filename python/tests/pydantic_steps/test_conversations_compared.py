"""The store answers random operations as the framework's own store does, through two writers and after dumps."""

import dataclasses
import random

import pytest
from pydantic_ai import Conversation
from pydantic_ai.conversation_store import InMemoryConversationStore
from pydantic_ai.exceptions import UserError

from converge_ledger.pydantic_ai import LedgerConversationStore
from pydantic_steps.random_operations import IDS, SEEDS, real_messages


def without_drawn_values(answer):
    """The framework draws revisions, entry ids and times for each store."""
    if isinstance(answer, list):
        return [without_drawn_values(each) for each in answer]
    if not dataclasses.is_dataclass(answer):
        return answer
    drawn = {"revision", "updated_at", "id", "parent_id", "head_id", "forked_at", "branches"}
    return {name: bool(value) if name in drawn else value for name, value in vars(answer).items() if name[0] != "_"}


async def conversation_operation(store, held, choose, messages):
    """`held` has copies that were loaded earlier, and may be stale."""
    name, other, scope = choose(IDS[:3] + IDS[-2:]), choose(IDS[:3] + IDS[-2:]), choose([None, None, None, "u/1", "u2"])
    at, limit, title = choose(range(5)), choose([None, 0, 1, 3]), choose([None, "Ferns", "Moss"])
    added = messages[choose([0, 4, 8]) :][:4]
    operation = choose(
        ["save"] * 4 + ["hold", "stale", "rewrite", "branch", "back", "fork", "update", "delete", "list"]
    )
    loaded = await store.load(name, limit=choose([None, None, limit])) or Conversation(conversation_id=name)
    if operation == "hold":
        held[name] = loaded
        return loaded
    if operation in ("save", "stale", "rewrite"):
        saved = held.get(name, loaded) if operation == "stale" else loaded
        saved.messages = [*saved.messages[: at if operation == "rewrite" else None], *added]
        return await store.save(saved, scope=scope)
    if operation == "branch":
        return await store.branch(name, at=at, expected_revision=loaded.revision)
    if operation == "back":
        branches = record.branches if (record := await store.read_record(name)) else []
        return await store.branch(name, from_entry=(branches or ["none"])[0], expected_revision=loaded.revision)
    if operation == "fork":
        return await store.fork(name, at=choose([None, at]), new_conversation_id=other, scope=scope)
    if operation == "update":
        return await store.update(name, **choose([{"title": title, "expected_title": None}, {"metadata": {"at": at}}]))
    if operation == "delete":
        return await store.delete(name, scope=scope)
    return await store.list_conversations(scope=scope, limit=limit)


@pytest.mark.parametrize("seed", SEEDS)
async def test_the_conversation_store(server, prefix, seed):
    messages, reference = await real_messages(), InMemoryConversationStore()

    async def answers(open_writers):
        choose, held, found = random.Random(seed).choice, {}, []
        for number in range(75):
            if number % 25 == 0:
                writers = open_writers(number)
            try:
                answer = await conversation_operation(choose(writers), held, choose, messages)
                found.append(without_drawn_values(answer))
            except UserError as error:
                found.append(type(error))
        return found + [without_drawn_values(await writers[0].load_entries(name)) for name in IDS]

    def writers_of_a_copy(number):
        nonlocal prefix
        prefix = server.copy_by_dump(prefix) if number > 0 else prefix
        return [LedgerConversationStore(server.url, prefix=prefix) for _ in range(2)]

    assert await answers(writers_of_a_copy) == await answers(lambda _: [reference, reference])
