"""A chat with a LangGraph application, and the log of its stand-in model and tools: see test/recordings/truth.ts."""

import json
import time
from collections.abc import Callable
from importlib.metadata import version
from typing import Any

from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessage
from langchain_core.outputs import ChatGeneration, ChatResult
from langchain_core.tools import BaseTool, StructuredTool, ToolException

Reply = str | list[tuple[str, dict[str, str]]] | ConnectionError
"""A text, calls of tools with their arguments, or a failure."""


class StandIn(BaseChatModel):
    reply: Callable[[], AIMessage]

    @property
    def _llm_type(self) -> str:
        return "stand-in"

    def bind_tools(self, tools: Any, **options: Any) -> StandIn:
        return self

    def _generate(self, messages: Any, stop: Any = None, run_manager: Any = None, **options: Any) -> ChatResult:
        time.sleep(0.05)
        return ChatResult(generations=[ChatGeneration(message=self.reply())])


class Run:
    def __init__(self, name: str, **options: Any) -> None:
        self.name = name
        self.thread = f"{name}-chat"
        self.config = {"configurable": {"thread_id": self.thread}, "metadata": {"user_id": "gardener-7"}}
        self.options = options
        self.turns: list[dict[str, str]] = []
        self.model_calls: list[dict[str, Any]] = []
        self.tool_calls: list[dict[str, Any]] = []
        self.failed_runs = 0

    def model(self, *replies: Reply, untold: str | None = None) -> StandIn:
        """The model repeats its last reply."""
        script = iter(replies)
        return StandIn(reply=lambda: self._answer(next(script, replies[-1]), untold))

    def summarizer(self) -> StandIn:
        return self.model("The plants were cared for.", untold="The call that writes a summary is not stored.")

    def tool(self, name: str) -> BaseTool:
        def tend(plant: str) -> str:
            if plant == "cactus":
                self.set_status(plant, "error")
                raise ToolException("too wet")
            return f"{name}: the {plant} is done"

        return StructuredTool.from_function(tend, name=name, description="Tends a plant.", handle_tool_error=True)

    def set_status(self, plant: str, status: str) -> None:
        next(call for call in reversed(self.tool_calls) if call["args"] == {"plant": plant})["status"] = status

    def ask(self, graph: Any, question: str, given: Any = None) -> None:
        self.turns.append({"question": question})
        self.invoke(graph, given or {"messages": [{"role": "user", "content": question}]})

    def invoke(self, graph: Any, given: Any) -> None:
        try:
            output = graph.invoke(given, self.config, **self.options)
        except ConnectionError:
            self.failed_runs += 1
            return
        if isinstance(output, AIMessage):
            self.turns[-1]["answer"] = output.text
        elif "__interrupt__" not in output:
            self.turns[-1]["answer"] = dict(output["messages"][-1])["content"]

    def report(self, library: str, package: str, *shapes: str) -> None:
        truth = {
            "library": library,
            "versions": {name: version(name) for name in (package, "langgraph")},
            "shapes": shapes,
            "user": self.config["metadata"]["user_id"],
            "turns": self.turns,
            "modelCalls": self.model_calls,
            "toolCalls": [{"name": call["name"], "status": call["status"]} for call in self.tool_calls],
            "failedRuns": self.failed_runs,
        }
        place = dict.fromkeys(("context", "prefix"), f"langgraph/{self.thread}")
        print(json.dumps({"scenario": "graphs", "name": self.name, **place, "truth": truth}))

    def _answer(self, reply: Reply, untold: str | None) -> AIMessage:
        if isinstance(reply, ConnectionError):
            raise reply
        number = len(self.model_calls) + 1
        tokens = {"input": 100 * number, "output": 7 * number, "cached": 10 * number, "cacheWritten": 5, "reasoning": 2}
        self.model_calls.append({**tokens, "untold": untold} if untold else tokens)
        text, asked = (reply, []) if isinstance(reply, str) else ("", reply)
        calls = [{"id": f"call_{number}_{at}", "name": name, "args": args} for at, (name, args) in enumerate(asked)]
        self.tool_calls += [{**call, "status": "ok"} for call in calls]
        usage = {
            "input_tokens": tokens["input"],
            "output_tokens": tokens["output"],
            "total_tokens": tokens["input"] + tokens["output"],
            "input_token_details": {"cache_read": tokens["cached"], "cache_creation": tokens["cacheWritten"]},
            "output_token_details": {"reasoning": tokens["reasoning"]},
        }
        return AIMessage(text, tool_calls=calls, usage_metadata=usage, response_metadata={"model_name": "stand-in"})
