"""Handlers that put documents around a question, each with other arguments. Run it with the name of a tracer.

Each handler has a chat of one turn, NAME-1, and one of three, NAME-3.
"""

import json
import sys
from collections.abc import Callable
from contextlib import AbstractContextManager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from pydantic import BaseModel

TURNS: list[dict[str, str]] = json.loads(Path(__file__).with_name("turns.json").read_text())
TENANT = "The Copper Kettle of Leeds"
EXAMPLES = [
    {"role": "user", "content": "Do you sell horses?"},
    {"role": "assistant", "content": "No, only things for the kitchen."},
]

Messages = list[dict[str, str]]


@dataclass
class Tracer:
    client: Any
    traced: Callable[[Any], Any]
    session: Callable[[str], AbstractContextManager[Any]]
    flush: Callable[[], Any]


def langfuse() -> Tracer:
    from langfuse import get_client, observe, propagate_attributes
    from langfuse.openai import OpenAI

    return Tracer(OpenAI(), observe(), lambda chat: propagate_attributes(session_id=chat), get_client().flush)


def provider() -> Any:
    from opentelemetry import trace
    from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
    from opentelemetry.sdk.trace import TracerProvider
    from opentelemetry.sdk.trace.export import SimpleSpanProcessor

    own = TracerProvider()
    own.add_span_processor(SimpleSpanProcessor(OTLPSpanExporter()))
    trace.set_tracer_provider(own)
    return own


def langsmith() -> Tracer:
    from langsmith import Client, traceable, tracing_context
    from langsmith.wrappers import wrap_openai
    from openai import OpenAI

    provider()
    client = Client()
    return Tracer(
        wrap_openai(OpenAI()),
        traceable,
        lambda chat: tracing_context(client=client, metadata={"thread_id": chat}),
        client.flush,
    )


def openinference() -> Tracer:
    from openai import OpenAI
    from openinference.instrumentation import OITracer, TraceConfig, using_session
    from openinference.instrumentation.openai import OpenAIInstrumentor

    own = provider()
    OpenAIInstrumentor().instrument(tracer_provider=own)
    return Tracer(OpenAI(), OITracer(own.get_tracer("shop"), TraceConfig()).chain, using_session, own.force_flush)


tracer = {"langfuse": langfuse, "langsmith": langsmith, "openinference": openinference}[sys.argv[1]]()


class Inquiry(BaseModel):
    tenant: str
    utterance: str
    language: str = "English"
    top_k: int = 3


@dataclass
class Reply:
    sources: list[str]
    wording: str


def documents_for(words: str) -> str:
    return next(turn["document"] for turn in TURNS if turn["question"] == words)


def complete(words: str, before: Messages | None = None, recap: str = "") -> str:
    prompt = f"Shop: {TENANT}\nLanguage: English\n{recap}\n{documents_for(words)}\n\n{words}\n\nBe brief."
    system = {"role": "system", "content": "You help in a shop."}
    messages = [system, *(before or []), {"role": "user", "content": prompt}]
    return str(tracer.client.chat.completions.create(model="small-1", messages=messages).choices[0].message.content)


@tracer.traced
def request_object(request: Inquiry) -> Reply:
    return Reply([documents_for(request.utterance)], complete(request.utterance) + " Anything else?")


@tracer.traced
def positional(tenant: str, q: str, language: str) -> tuple[str, int]:
    return complete(q), 200


@tracer.traced
def printed(body: str) -> dict[str, str]:
    words = next(turn["question"] for turn in TURNS if turn["question"] in body)
    return {"message": "ok", "antwort": complete(words)}


@tracer.traced
def with_documents(text: str, anliegen: str) -> str:
    return complete(anliegen)


@tracer.traced
def folded_history(verlauf: list[tuple[str, str]], eingabe: str) -> str:
    return complete(eingabe, recap="\n".join(f"Customer: {asked}\nShop: {told}" for asked, told in verlauf))


@tracer.traced
def with_examples(messages: Messages, latest: str) -> str:
    return complete(latest, [*EXAMPLES, *messages])


def messages_of(past: list[tuple[str, str]]) -> Messages:
    return [
        {"role": role, "content": text} for pair in past for role, text in zip(("user", "assistant"), pair, strict=True)
    ]


HANDLERS: dict[str, Callable[[str, list[tuple[str, str]]], Any]] = {
    "request-object": lambda words, _: request_object(Inquiry(tenant=TENANT, utterance=words)),
    "positional": lambda words, _: positional(TENANT, words, "English"),
    "printed": lambda words, _: printed(str(Inquiry(tenant=TENANT, utterance=words))),
    "with-documents": lambda words, _: with_documents(text=documents_for(words), anliegen=words),
    "folded-history": lambda words, past: folded_history(past, words),
    "with-examples": lambda words, past: with_examples(messages_of(past), words),
}

for name, handle in HANDLERS.items():
    for length in (1, 3):
        for at, turn in enumerate(TURNS[:length]):
            with tracer.session(f"{name}-{length}"):
                handle(turn["question"], [(each["question"], each["answer"]) for each in TURNS[:at]])
tracer.flush()
