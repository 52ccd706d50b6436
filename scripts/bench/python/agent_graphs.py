"""Agents of LangChain, langgraph-supervisor and Deep Agents, with a scripted model."""

import random
import string
from collections.abc import Callable
from typing import Any

from deepagents import create_deep_agent
from langchain.agents import create_agent
from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessage, BaseMessage
from langchain_core.outputs import ChatGeneration, ChatResult
from langchain_core.tools import tool
from langgraph.checkpoint.base import BaseCheckpointSaver
from langgraph.graph.state import CompiledStateGraph
from langgraph_supervisor import create_supervisor

Graph = CompiledStateGraph[Any, Any, Any, Any]
Saver = BaseCheckpointSaver[Any]

_letters = random.Random(0)
VOCABULARY = ["".join(_letters.choices(string.ascii_lowercase, k=5)) for _ in range(2000)]


def sentence(seed: str, words: int) -> str:
    return " ".join(random.Random(seed).choices(VOCABULARY, k=words))


@tool
def look_up(query: str) -> str:
    """Searches the manual."""
    return sentence(query, 60)


class ScriptedModel(BaseChatModel):
    """Calls one tool for each question, and then answers. Its words depend only on the messages that it gets."""

    calls: str = look_up.name
    answers_after: str = look_up.name

    @property
    def _llm_type(self) -> str:
        return "scripted"

    def bind_tools(self, tools: object, **options: Any) -> ScriptedModel:
        return self

    def _generate(self, messages: list[BaseMessage], *unused: Any, **options: Any) -> ChatResult:
        question = next(message for message in reversed(messages) if message.type == "human")
        seed = f"{len(messages)} {question.text}"
        if messages[-1].name == self.answers_after:
            reply = AIMessage(sentence(seed, 40))
        else:
            args = {"query": sentence(seed, 4)} if self.calls == look_up.name else {}
            reply = AIMessage("", tool_calls=[{"name": self.calls, "args": args, "id": f"call_{len(messages)}"}])
        tokens = 40 * len(messages)
        reply.usage_metadata = {"input_tokens": tokens, "output_tokens": 40, "total_tokens": tokens + 40}
        reply.response_metadata = {"model_name": self._llm_type}
        return ChatResult(generations=[ChatGeneration(message=reply)])


def agent(saver: Saver) -> Graph:
    return create_agent(ScriptedModel(), [look_up], checkpointer=saver)


def supervisor(saver: Saver) -> Graph:
    worker = create_agent(ScriptedModel(), [look_up], name="worker")
    model = ScriptedModel(calls="transfer_to_worker", answers_after="transfer_back_to_supervisor")
    return create_supervisor([worker], model=model).compile(checkpointer=saver)


def deep_agent(saver: Saver) -> Graph:
    return create_deep_agent(ScriptedModel(), [look_up], checkpointer=saver)


GRAPHS: dict[str, Callable[[Saver], Graph]] = {"agent": agent, "supervisor": supervisor, "deep": deep_agent}
