import pytest
from pydantic_ai import BinaryContent

from converge_ledger import pydantic_ai as stores
from pydantic_steps.agents import chat, gardener
from support.found import conversations_of, excerpts

BOOKKEEPING = (
    "message parent kind request response usage tokens complete run event head snapshot effect save record png"
)


async def test_search_shows_each_message_of_steps_once(ledger, prefix):
    store = stores.LedgerStepStore(ledger, prefix=prefix)
    picture = BinaryContent(b"picture", media_type="image/png")
    await chat(
        gardener(store, result={"role": "climber", "content": "shade"}), [["Is this ivy?", picture], "And moss?"]
    )
    assert excerpts(ledger, prefix, "ivy moss") == ["And moss?", "Is this ivy?"]
    assert excerpts(ledger, prefix, "climber") == ["look_up · climber · shade"] * 2
    assert excerpts(ledger, prefix, BOOKKEEPING) == []


async def test_search_shows_the_error_of_a_run(ledger, prefix):
    agent = gardener(stores.LedgerStepStore(ledger, prefix=prefix))

    @agent.output_validator
    def refuse(output: str) -> str:
        raise OSError("the hose is broken")

    with pytest.raises(OSError, match="hose"):
        await agent.run("Water")
    assert excerpts(ledger, prefix, "hose") == ["OSError('the hose is broken')"]


async def test_search_shows_the_messages_and_the_title_of_a_conversation(ledger, prefix):
    store = stores.LedgerConversationStore(ledger, prefix=prefix)
    await store.save(await gardener().run("Is this ivy?", conversation_id="garden", instructions="Be brief"))
    for _ in range(2):
        await store.update("garden", title="Ivy care")
    assert excerpts(ledger, prefix, "ivy shade") == ["Is this ivy?", "Ivy care", "look_up · needs shade"]
    assert excerpts(ledger, prefix, "brief") == ["Be brief"]
    assert excerpts(ledger, prefix, f"{BOOKKEEPING} garden") == []


async def test_steps_have_the_user_of_the_deps_or_option(ledger, prefix):
    for name, user_id in ("deps", None), ("option", 8):
        agent = gardener(stores.LedgerStepStore(ledger, prefix=prefix, user_id=user_id))
        await agent.run("Is this ivy?", conversation_id=name, deps={"user_id": 7})
    assert [conversations_of(ledger, prefix, user) for user in (7, 8)] == [["histories/deps"], ["histories/option"]]
    assert excerpts(ledger, prefix, BOOKKEEPING) == []


async def test_a_conversation_and_its_fork_have_the_user(ledger, prefix):
    store = stores.LedgerConversationStore(ledger, prefix=prefix)
    await store.save(await gardener().run("Is this ivy?", conversation_id="a", metadata={"user_id": 7}))
    await store.update("a", title="Ivy")
    fork = await store.fork("a")
    assert set(conversations_of(ledger, prefix, 7)) == {"conversations/a", f"conversations/{fork.conversation_id}"}

    named = stores.LedgerConversationStore(ledger, prefix=prefix, user_id=lambda _: 8)
    await named.save(await gardener().run("And moss?", conversation_id="b"), scope="team")
    assert conversations_of(ledger, prefix, 8) == conversations_of(ledger, prefix, "team") == ["conversations/b"]
