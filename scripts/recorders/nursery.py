"""The application of the scenario `nursery`: its tools, and its log of what was asked, answered and run."""

import json
from dataclasses import dataclass, field
from importlib.metadata import version
from typing import Any

USER = "user/7"
PROMPTS = ["Water the plants", "Ask the botanist", "Cut the fern", "Cut the rose", "Thanks", "Thanks"]
FAILING_PROMPT = "Move the oak"
SHAPES = ["subagent", "parallel tools", "failure", "approval", "rejection", "shortened history"]


@dataclass
class Nursery:
    name: str
    turns: list[dict[str, str]] = field(default_factory=list)
    tool_calls: list[dict[str, str]] = field(default_factory=list)

    @property
    def model(self) -> str:
        return f"nursery-{self.name}"

    @property
    def prefix(self) -> str:
        return f"nursery/{self.name}/"

    def water(self, plant: str) -> str:
        """Waters a plant."""
        self.log_tool("water", "error" if plant == "cactus" else "ok")
        if plant == "cactus":
            raise ValueError("too wet")
        return f"watered the {plant}"

    def cut(self, plant: str) -> str:
        """Cuts a plant."""
        self.log_tool("cut")
        return f"cut the {plant}"

    def approves(self, prompt: str) -> bool:
        if "rose" in prompt:
            self.log_tool("cut", "rejected")
        return "rose" not in prompt

    def log_tool(self, name: str, status: str = "ok") -> None:
        self.tool_calls.append({"name": name, "status": status})

    def log_turn(self, question: str, answer: str | None = None) -> None:
        self.turns.append({"question": question} if answer is None else {"question": question, "answer": answer})

    def report(self, context: str, package: str, helpers: dict[str, str], untold_failures: str, **facts: Any) -> None:
        """`helpers` has the further models, each with the reason why the store lacks its calls, or an empty text."""
        truth = {
            "versions": {package: version(package)},
            "shapes": [*SHAPES, "side call"],
            "turns": self.turns,
            "toolCalls": self.tool_calls,
            "modelCalls": [],
            "failedRuns": 0,
            **facts,
        }
        models = {self.model: "", **{f"{self.model}.{helper}": reason for helper, reason in helpers.items()}}
        names = {"scenario": "nursery", "name": self.name, "context": context, "prefix": self.prefix}
        print(json.dumps({**names, "truth": truth, "models": models, "untoldFailures": untold_failures}))
