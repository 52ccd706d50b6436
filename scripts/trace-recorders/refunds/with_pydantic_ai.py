"""Pydantic AI with its own telemetry and Anthropic's API: a delegate, a judge, and a history of two turns."""

from opentelemetry import trace
from pydantic_ai import Agent, Conversation, ModelMessage, ModelRetry, RunContext
from shop import CHAT, OPTIONS, PROMPTS, USER, converse, export_traces, find_order, refund_order, search_policy

MODEL = "anthropic:claude-sonnet-4-6"
SETTINGS = {"max_tokens": 1000}

export_traces()
Agent.instrument_all()
judge = Agent(MODEL, instructions=PROMPTS["judge"], model_settings=SETTINGS)
expert = Agent(MODEL, instructions=PROMPTS["expert"], model_settings=SETTINGS, tools=[search_policy])
support = Agent(MODEL, instructions=PROMPTS["support"], model_settings=SETTINGS, tools=[find_order])
turns: list[list[ModelMessage]] = []


@support.tool
async def ask_expert(context: RunContext, task: str) -> str:
    return (await expert.run(task, usage=context.usage)).output


@support.tool_plain(name="refund_order")
def refund(order: int) -> str:
    try:
        return refund_order(order)
    except ConnectionError as error:
        raise ModelRetry(str(error)) from error


@support.output_validator
async def judged(answer: str) -> str:
    await judge.run(answer)
    return answer


async def turn(question: str) -> str:
    history = [message for messages in turns[-2:] for message in messages]
    with trace.get_tracer("shop").start_as_current_span("POST /chat", attributes={"user.id": USER}):
        result = await support.run(question, message_history=history, conversation_id=CHAT)
    turns.append(result.new_messages())
    return result.output


async def stored_turn(question: str) -> str:
    from converge_ledger.pydantic_ai import LedgerConversationStore

    store = LedgerConversationStore()
    conversation = await store.load(CHAT) or Conversation(conversation_id=CHAT)
    result = await support.run(question, conversation=conversation)
    await store.save(result, scope=USER)
    return result.output


converse(stored_turn if "stored" in OPTIONS else turn)
