"""The parts of the application that are the same with every library: its tools, its loop of turns and its log."""

import asyncio
import inspect
import json
import os
import sys
from collections.abc import Awaitable, Callable
from pathlib import Path
from urllib.request import urlopen

from opentelemetry import trace
from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor

OPTIONS = sys.argv[1:]
SCENARIO = json.loads(Path(__file__).with_name("scenario.json").read_text())
CHAT: str = SCENARIO["chat"]
USER: str = SCENARIO["user"]
MODEL: str = SCENARIO["model"]
PROMPTS: dict[str, str] = SCENARIO["prompts"]
POLICIES: list[str] = SCENARIO["policies"]


def find_order(order: int) -> str:
    """Finds an order.

    Args:
        order: Its number.
    """
    return SCENARIO["orders"][str(order)]


def refund_order(order: int) -> str:
    """Refunds an order.

    Args:
        order: Its number.
    """
    log("failed tool", "refund_order")
    raise ConnectionError("the gateway is down")


def search_policy(query: str) -> str:
    """Searches the policy.

    Args:
        query: Some words.
    """
    return "\n".join(POLICIES)


def log(kind: str, text: str) -> None:
    urlopen(os.environ["RUN_LOG_URL"], json.dumps({"kind": kind, "text": text}).encode()).close()


def export_traces() -> TracerProvider:
    provider = TracerProvider()
    provider.add_span_processor(BatchSpanProcessor(OTLPSpanExporter()))
    trace.set_tracer_provider(provider)
    return provider


def converse(turn: Callable[[str], str | Awaitable[str]]) -> None:
    """Asks each question, and goes on after a crash as a web server does."""
    loop = asyncio.new_event_loop()
    for question in SCENARIO["questions"]:
        log("question", question)
        try:
            answer = turn(question)
            log("answer", loop.run_until_complete(answer) if inspect.isawaitable(answer) else answer)
        except Exception as error:
            print(f"The turn has crashed: {error!r}", file=sys.stderr)
            log("crash", str(error))
