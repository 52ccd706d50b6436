"""The server's estimates equal Pydantic AI's own costs of the same calls."""

from datetime import UTC, datetime

import httpx
import pytest
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
from pydantic_ai import Agent, ModelResponse, RequestUsage, TextPart
from pydantic_ai.models.function import FunctionModel
from pydantic_ai.models.instrumented import InstrumentationSettings, InstrumentedModel

from converge_ledger.pydantic_ai import LedgerConversationStore

# Pydantic AI may have a newer price list than the server. Both know the prices of this day.
CALLED_AT = datetime(2026, 10, 1, tzinfo=UTC)
CALLED_AT_NS = int(CALLED_AT.timestamp()) * 10**9
CACHE = {"cache_read_tokens": 4000, "cache_write_tokens": 3000}
HOUR = {"cache_write_1h_tokens": 2000, "details": {"ephemeral_1h_input_tokens": 2000}}
CALLS = [
    ("openai", "gpt-4o-2024-08-06", {"cache_read_tokens": 4000}),
    ("azure", "gpt-4.1", {}),
    ("anthropic", "claude-haiku-4-5", CACHE | HOUR),
    ("bedrock", "us.anthropic.claude-haiku-4-5-20251001-v1:0", CACHE),
    ("google", "gemini-2.5-pro", {"input_tokens": 250_000}),
    (
        "google",
        "gemini-2.5-flash",
        {"input_audio_tokens": 5000, "cache_read_tokens": 900, "cache_audio_read_tokens": 700},
    ),
    ("openrouter", "openai/gpt-4o", {}),
    ("groq", "openai/gpt-oss-120b", {}),
]


def model_of(provider, name, counts):
    class HostedModel(FunctionModel):
        system = provider

    usage = RequestUsage(**{"input_tokens": 10_000, "output_tokens": 500} | counts)
    response = ModelResponse([TextPart("Weekly.")], usage=usage, provider_name=provider, timestamp=CALLED_AT)
    return HostedModel(lambda *_: response, model_name=name)


def without_cost(span):
    """Returns the span in OTLP's JSON."""
    return {
        "traceId": f"{span.context.trace_id:032x}",
        "spanId": f"{span.context.span_id:016x}",
        "parentSpanId": f"{span.parent.span_id:016x}" if span.parent else "",
        "name": span.name,
        "startTimeUnixNano": str(CALLED_AT_NS),
        "endTimeUnixNano": str(CALLED_AT_NS + span.end_time - span.start_time),
        "attributes": [
            {"key": key, "value": {"intValue" if type(value) is int else "stringValue": str(value)}}
            for key, value in span.attributes.items()
            if key != "operation.cost"
        ],
    }


async def estimate_below(ledger, prefix):
    counts = await ledger.count(prefix=prefix, sum=["step.cost", "step.spend"])
    assert counts.summed == {"step.cost": 0, "step.spend": 1}
    return counts.sums["step.spend"]


@pytest.mark.parametrize("call", CALLS, ids=lambda call: call[1])
async def test_a_stored_call(async_ledger, prefix, call):
    result = await Agent(model_of(*call)).run("How often do I water a fern?")
    expected = result.response.cost().total_price
    result.response.usage.cost = None
    await LedgerConversationStore(async_ledger, prefix=prefix).save(result)
    assert await estimate_below(async_ledger, prefix) == expected


@pytest.mark.parametrize("call", CALLS, ids=lambda call: call[1])
async def test_a_traced_call(async_ledger, url, prefix, call):
    exporter, tracers = InMemorySpanExporter(), TracerProvider()
    tracers.add_span_processor(SimpleSpanProcessor(exporter))
    model = InstrumentedModel(model_of(*call), InstrumentationSettings(tracer_provider=tracers))
    result = await Agent(model).run("How often do I water a fern?")
    export = {
        "resourceSpans": [{"scopeSpans": [{"spans": [without_cost(span) for span in exporter.get_finished_spans()]}]}]
    }
    async with httpx.AsyncClient(trust_env=False) as http:
        (await http.post(f"{url}/v1/traces", headers={"Ledger-Prefix": prefix}, json=export)).raise_for_status()
    assert await estimate_below(async_ledger, prefix) == result.response.cost().total_price
