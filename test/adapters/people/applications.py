"""Runs turns with the adapters of Python and reads their chats, for python-adapters.ts. All lines are JSON."""

import asyncio
import json
import sys
import traceback
import uuid
from collections.abc import AsyncGenerator, Awaitable, Callable
from dataclasses import dataclass
from typing import Any

import agents
import pydantic_ai
from agents.testing import ScriptedModel, assistant_message
from google.adk.agents import BaseAgent, InvocationContext
from google.adk.errors import StaleSessionError
from google.adk.errors.session_not_found_error import SessionNotFoundError
from google.adk.events import Event, EventActions
from google.adk.runners import Runner
from google.genai import types
from langgraph.graph import START, MessagesState, StateGraph
from pydantic_ai.conversation_store import ConversationConflict
from pydantic_ai.models.function import FunctionModel
from pydantic_ai_harness.step_persistence import StepPersistence, continue_run

from converge_ledger import LedgerError
from converge_ledger.adk import LedgerMemoryService, LedgerSessionService
from converge_ledger.claude_agent import LedgerSessionStore
from converge_ledger.langgraph import LedgerSaver, LedgerStore
from converge_ledger.openai_agents import LedgerSession
from converge_ledger.pydantic_ai import LedgerConversationStore, LedgerStepStore

Stored = tuple[list[str], list[str]]
"""The messages and the notes."""


@dataclass
class Chat:
    url: str
    application: str
    user: str
    id: str


@dataclass
class Turn:
    question: str
    answer: str
    note: str
    pauses: bool
    """If so, the chat is erased while the model waits."""
    wait: Callable[[], Awaitable[None]]


class LangGraph:
    def __init__(self, chat: Chat) -> None:
        self.chat = chat
        self.saver = LedgerSaver(chat.url, prefix=f"{chat.application}/langgraph/")
        self.store = LedgerStore(chat.url, prefix=f"{chat.application}/langgraph-store/")
        self.config = {"configurable": {"thread_id": chat.id, "user_id": chat.user}}

    async def say(self, turn: Turn) -> None:
        async def answer(state: MessagesState) -> dict[str, Any]:
            await turn.wait()
            await self.store.aput(("users", self.chat.user), turn.note, {"chat": self.chat.id, "note": turn.note})
            return {"messages": [("assistant", turn.answer)]}

        builder = StateGraph(MessagesState).add_node(answer).add_edge(START, "answer")
        graph = builder.compile(checkpointer=self.saver, store=self.store)
        try:
            await graph.ainvoke({"messages": [("user", turn.question)]}, self.config)
        except LedgerError as error:
            if not turn.pauses or "the item is not stored" not in str(error):
                raise
        if not turn.pauses:
            await self.saver.acopy_thread(self.chat.id, str(uuid.uuid4()))

    async def read(self) -> Stored:
        checkpoint = await self.saver.aget(self.config)
        messages = checkpoint["channel_values"]["messages"] if checkpoint else []
        items = await self.store.asearch(("users", self.chat.user), filter={"chat": self.chat.id}, limit=100)
        return [message.text for message in messages], [item.value["note"] for item in items]


class OpenAiAgents:
    def __init__(self, chat: Chat) -> None:
        self.session = LedgerSession(chat.id, chat.url, prefix=f"{chat.application}/openai/", user_id=chat.user)

    async def say(self, turn: Turn) -> None:
        async def instructions(_context: object, _agent: object) -> str:
            await turn.wait()
            return "Help."

        model = ScriptedModel([[assistant_message(turn.answer, item_id=str(uuid.uuid4()))]])
        agent = agents.Agent(name="Desk", model=model, instructions=instructions)
        await agents.Runner.run(agent, turn.question, session=self.session)

    async def read(self) -> Stored:
        contents = [item["content"] for item in await self.session.get_items()]
        return [content if isinstance(content, str) else content[0]["text"] for content in contents], []


class ClaudeAgent:
    """The store gets the lines directly, because a real run needs the vendor's program."""

    def __init__(self, chat: Chat) -> None:
        self.store = LedgerSessionStore(chat.url, prefix=f"{chat.application}/claude/", user_id=chat.user)
        self.key = {"project_key": "desk", "session_id": chat.id}

    async def say(self, turn: Turn) -> None:
        lines = await self.store.load(self.key)
        asked = await self._append("user", turn.question, lines[-1]["uuid"] if lines else None)
        await turn.wait()
        await self._append("assistant", turn.answer, asked)

    async def read(self) -> Stored:
        return [line["message"]["content"] for line in await self.store.load(self.key) or []], []

    async def _append(self, role: str, content: str, parent: str | None) -> str:
        own = str(uuid.uuid4())
        message = {"role": role, "content": content}
        await self.store.append(self.key, [{"type": role, "uuid": own, "parentUuid": parent, "message": message}])
        return own


class Adk:
    """A note is state of the user. Each session also goes into the user's memory."""

    def __init__(self, chat: Chat) -> None:
        self.chat = chat
        self.owner = {"app_name": chat.application, "user_id": chat.user}
        self.sessions = LedgerSessionService(chat.url, prefix=f"{chat.application}/adk/")
        self.memory = LedgerMemoryService(chat.url, prefix=f"{chat.application}/adk/")

    async def say(self, turn: Turn) -> None:
        actions = EventActions(state_delta={f"user:{turn.note}": self.chat.id})

        class Desk(BaseAgent):
            async def _run_async_impl(self, ctx: InvocationContext) -> AsyncGenerator[Event]:
                await turn.wait()
                content = types.ModelContent(turn.answer)
                yield Event(author=self.name, invocation_id=ctx.invocation_id, content=content, actions=actions)

        runner = Runner(
            app_name=self.owner["app_name"],
            agent=Desk(name="desk"),
            session_service=self.sessions,
            auto_create_session=True,
        )
        message = types.UserContent(turn.question)
        try:
            async for _ in runner.run_async(user_id=self.chat.user, session_id=self.chat.id, new_message=message):
                pass
        except SessionNotFoundError, StaleSessionError:
            if turn.pauses:
                return
            raise
        await self.memory.add_session_to_memory(await self.sessions.get_session(**self.owner, session_id=self.chat.id))

    async def read(self) -> Stored:
        session = await self.sessions.get_session(**self.owner, session_id=self.chat.id)
        messages = [event.content.parts[0].text for event in session.events] if session else []
        for message in messages:
            found = await self.memory.search_memory(**self.owner, query=message)
            assert message in [entry.content.parts[0].text for entry in found.memories], f"no memory of {message}"
        state = await self.sessions.get_user_state(**self.owner)
        return messages, [note for note, chat in state.items() if chat == self.chat.id]


def model_of(turn: Turn) -> FunctionModel:
    async def answer(_messages: object, _info: object) -> pydantic_ai.ModelResponse:
        await turn.wait()
        return pydantic_ai.ModelResponse(parts=[pydantic_ai.TextPart(turn.answer)])

    return FunctionModel(answer)


def texts_of(messages: list[pydantic_ai.ModelMessage]) -> list[str]:
    return [part.content for message in messages for part in message.parts]


class PydanticConversations:
    def __init__(self, chat: Chat) -> None:
        self.id = chat.id
        self.store = LedgerConversationStore(chat.url, prefix=f"{chat.application}/pydantic/", user_id=chat.user)

    async def say(self, turn: Turn) -> None:
        conversation = await self.store.load(self.id) or pydantic_ai.Conversation(conversation_id=self.id)
        result = await pydantic_ai.Agent(model_of(turn)).run(turn.question, conversation=conversation)
        try:
            await self.store.save(result)
        except ConversationConflict:
            if not turn.pauses:
                raise

    async def read(self) -> Stored:
        conversation = await self.store.load(self.id)
        return texts_of(conversation.messages if conversation else []), []


class PydanticSteps:
    def __init__(self, chat: Chat) -> None:
        self.id = chat.id
        self.store = LedgerStepStore(chat.url, prefix=f"{chat.application}/pydantic/", user_id=chat.user)

    async def say(self, turn: Turn) -> None:
        agent = pydantic_ai.Agent(model_of(turn), capabilities=[StepPersistence(store=self.store)])
        await agent.run(turn.question, conversation_id=self.id, message_history=await self._history())

    async def read(self) -> Stored:
        return texts_of(await self._history()), []

    async def _history(self) -> list[pydantic_ai.ModelMessage]:
        runs = await self.store.list_runs(conversation_id=self.id)
        return await continue_run(self.store, run_id=runs[-1].run_id) if runs else []


ADAPTERS = {
    "LangGraph": LangGraph,
    "OpenAI Agents SDK": OpenAiAgents,
    "Claude Agent SDK": ClaudeAgent,
    "ADK": Adk,
    "Pydantic AI conversations": PydanticConversations,
    "Pydantic AI steps": PydanticSteps,
}


async def serve(request: dict[str, Any], resumed: asyncio.Event) -> None:
    def reply(**fields: object) -> None:
        print(json.dumps({"call": request["call"], **fields}), flush=True)

    async def wait() -> None:
        if request["turn"]["pauses"]:
            reply(isPaused=True)
            await resumed.wait()

    try:
        adapter = ADAPTERS[request["adapter"]](Chat(**request["chat"]))
        if "turn" in request:
            reply(result=await adapter.say(Turn(**request["turn"], wait=wait)))
        else:
            messages, notes = await adapter.read()
            reply(result={"messages": messages, "notes": notes})
    except Exception:
        reply(error=traceback.format_exc())


async def main() -> None:
    """A second line with the number of a call ends its pause."""
    agents.set_tracing_disabled(True)
    resumed: dict[int, asyncio.Event] = {}
    async with asyncio.TaskGroup() as calls:
        while line := await asyncio.to_thread(sys.stdin.readline):
            request = json.loads(line)
            if request["call"] in resumed:
                resumed[request["call"]].set()
            else:
                calls.create_task(serve(request, resumed.setdefault(request["call"], asyncio.Event())))


asyncio.run(main())
