from agents import Agent, Runner, function_tool
from agents.testing import ScriptedModel, assistant_message, function_call
from openai.types.responses import ResponseReasoningItem

from converge_ledger.openai_agents import LedgerSession
from support.found import conversations_of, excerpts


@function_tool
def water(plant: str) -> str:
    return f"the {plant} is wet"


async def test_search_shows_messages_and_tools_without_bookkeeping(session, ledger, prefix):
    summary = [{"type": "summary_text", "text": "A fern needs rain"}]
    thought = ResponseReasoningItem(id="rs_1", type="reasoning", summary=summary, encrypted_content="opaque")
    call = function_call("water", {"plant": "fern"}, call_id="call_77")
    model = ScriptedModel([[thought, call], [assistant_message("Your fern is fine", item_id="msg_1")]])
    image = {"type": "input_image", "detail": "auto", "image_url": "data:image/png;base64," + "AAAA" * 40}
    prompt = [{"role": "user", "content": [{"type": "input_text", "text": "Is this fern dry?"}, image]}]
    await Runner.run(Agent(name="gardener", model=model, tools=[water]), prompt, session=session)
    await session.pop_item()

    assert excerpts(ledger, prefix, "fern") == [
        "A fern needs rain",
        "Is this fern dry?",
        "Your fern is fine",
        "the fern is wet",
        "water · plant: fern",
    ]
    bookkeeping = "item message python role user assistant status completed opaque call_77 msg_1 name png marker pop"
    assert excerpts(ledger, prefix, bookkeeping) == []
    assert len(ledger.search(prefix=prefix, where={"json.call_id": "call_77"}).hits) == 2


async def test_a_cleared_session_keeps_the_user_of_its_context_or_option(ledger, prefix):
    for name, user_id in ("context", None), ("option", 8):
        session = LedgerSession(name, ledger, prefix=prefix, user_id=user_id)
        agent = Agent(name="gardener", model=ScriptedModel([[assistant_message("No")]]))
        await Runner.run(agent, "Is it dry?", session=session, context={"user_id": 7})
        await session.clear_session()
    assert [conversations_of(ledger, prefix, user) for user in (7, 8)] == [["context"], ["option"]]
    assert excerpts(ledger, prefix, "python 7") == []
