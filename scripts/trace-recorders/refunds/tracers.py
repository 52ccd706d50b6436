"""Traces an application that uses a model's SDK, as each tracer's quick start does. An option names the tracer."""

import atexit
import os
from collections.abc import Callable
from dataclasses import dataclass
from importlib import import_module
from pathlib import Path
from typing import Any

from shop import CHAT, OPTIONS, USER, export_traces

Decorator = Callable[[Any], Any]
IDS = {"session.id": CHAT, "user.id": USER}
OPENINFERENCE_CLASSES = {
    "anthropic": "AnthropicInstrumentor",
    "bedrock": "BedrockInstrumentor",
    "google_genai": "GoogleGenAIInstrumentor",
    "groq": "GroqInstrumentor",
    "instructor": "InstructorInstrumentor",
    "ollama": "OllamaInstrumentor",
    "openai": "OpenAIInstrumentor",
}


def unchanged(value: Any) -> Any:
    return value


@dataclass
class Tracer:
    turn: Decorator
    tool: Decorator = unchanged
    client: Decorator = unchanged


def start_tracer(sdk: str) -> Tracer:
    """`sdk` is a key of `OPENINFERENCE_CLASSES`."""
    starts = (langfuse, langsmith, langtrace, logfire, mlflow, openinference, openlit, openllmetry, otel)
    return next((start for start in starts if start.__name__ in OPTIONS), plain)(sdk)


def plain(sdk: str) -> Tracer:
    return Tracer(export_traces().get_tracer("shop").start_as_current_span("turn", attributes=IDS))


def export_logs() -> Any:
    from opentelemetry._logs import set_logger_provider
    from opentelemetry.exporter.otlp.proto.http._log_exporter import OTLPLogExporter
    from opentelemetry.sdk._logs import LoggerProvider
    from opentelemetry.sdk._logs.export import BatchLogRecordProcessor

    logs = LoggerProvider()
    logs.add_log_record_processor(BatchLogRecordProcessor(OTLPLogExporter()))
    set_logger_provider(logs)
    return logs


def otel(sdk: str) -> Tracer:
    """OpenTelemetry's own instrumentations, which send messages as log records."""
    tracer = plain(sdk)
    export_logs()
    if sdk == "bedrock":
        from opentelemetry.instrumentation.botocore import BotocoreInstrumentor as Instrumentor
    else:
        from opentelemetry.instrumentation.google_genai import GoogleGenAiSdkInstrumentor as Instrumentor
    Instrumentor().instrument()
    return tracer


def langfuse(sdk: str) -> Tracer:
    """For OpenAI's SDK, which the import patches."""
    import langfuse.openai
    from langfuse import observe, propagate_attributes

    def turn(function: Callable[[str], Any]) -> Callable[[str], Any]:
        @observe(name="turn")
        def traced(question: str) -> Any:
            with propagate_attributes(session_id=CHAT, user_id=USER):
                return function(question)

        return traced

    atexit.register(langfuse.get_client().flush)
    return Tracer(turn, observe(as_type="tool"))


def langsmith(sdk: str) -> Tracer:
    from langsmith import Client, traceable, wrappers

    client = Client()
    atexit.register(client.flush)
    return Tracer(
        traceable(client=client, metadata={"session_id": CHAT, "user_id": USER}),
        traceable(client=client, run_type="tool"),
        getattr(wrappers, f"wrap_{sdk}"),
    )


def langtrace(sdk: str) -> Tracer:
    from langtrace_python_sdk import langtrace, with_langtrace_root_span
    from langtrace_python_sdk.utils.with_root_span import with_additional_attributes
    from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter

    # It would ask PyPI for its latest version.
    langtrace.check_if_sdk_is_outdated = lambda: None
    langtrace.init(
        custom_remote_exporter=OTLPSpanExporter(), session_id=CHAT, disable_instrumentations={"all_except": [sdk]}
    )
    with_user = with_additional_attributes({"user_id": USER})
    return Tracer(lambda function: with_langtrace_root_span("turn")(with_user(function)))


def logfire(sdk: str) -> Tracer:
    import logfire

    # By default Logfire scrubs the value of any attribute with "session" in its name.
    ids = {"gen_ai.conversation.id": CHAT, "user.id": USER}
    logfire.configure(send_to_logfire=False, console=False, metrics=False)
    getattr(logfire, f"instrument_{sdk}")()

    def turn(function: Callable[[str], str]) -> Callable[[str], str]:
        def traced(question: str) -> str:
            with logfire.span("turn", question=question, **ids):
                return function(question)

        return traced

    return Tracer(turn)


def autolog_with_mlflow(library: str) -> None:
    os.environ["OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"] = f"{os.environ.pop('OTEL_EXPORTER_OTLP_ENDPOINT')}/v1/traces"
    import mlflow

    getattr(mlflow, library).autolog()


def mlflow(sdk: str) -> Tracer:
    autolog_with_mlflow("gemini" if sdk == "google_genai" else sdk)
    import mlflow

    def turn(function: Callable[[str], str]) -> Callable[[str], str]:
        @mlflow.trace(name="turn")
        def traced(question: str) -> str:
            # OTLP has the tags of a trace, but not its session and user.
            mlflow.update_current_trace(session_id=CHAT, user=USER, tags={"session_id": CHAT, "user_id": USER})
            return function(question)

        return traced

    return Tracer(turn, mlflow.trace(span_type="TOOL"))


def openinference(sdk: str) -> Tracer:
    from openinference.instrumentation import OITracer, TraceConfig, using_attributes

    provider = export_traces()
    # The spans of Instructor have no tokens, so its guide adds those of the model's SDK.
    for name in (sdk, "openai") if sdk == "instructor" else (sdk,):
        instrumentor = getattr(import_module(f"openinference.instrumentation.{name}"), OPENINFERENCE_CLASSES[name])
        instrumentor().instrument(tracer_provider=provider)
    tracer = OITracer(provider.get_tracer("shop"), TraceConfig())
    using_attributes(session_id=CHAT, user_id=USER).__enter__()
    return Tracer(tracer.chain, tracer.tool)


def openlit(sdk: str) -> Tracer:
    import openlit
    from opentelemetry import trace

    # Without a file it downloads its prices.
    prices = Path("prices.json")
    prices.write_text('{"chat": {}}')
    openlit.init(pricing_json=str(prices), disable_metrics=True, disabled_instrumentors=["urllib"])

    def turn(function: Callable[[str], str]) -> Callable[[str], str]:
        def traced(question: str) -> str:
            with trace.get_tracer("shop").start_as_current_span("turn", attributes={**IDS, "input.value": question}):
                return function(question)

        return traced

    return Tracer(turn)


def openllmetry(sdk: str) -> Tracer:
    from traceloop.sdk import Traceloop
    from traceloop.sdk.decorators import tool, workflow
    from traceloop.sdk.instruments import Instruments

    Traceloop.init("shop", api_endpoint=os.environ["OTEL_EXPORTER_OTLP_ENDPOINT"], instruments={Instruments(sdk)})
    Traceloop.set_association_properties({"session_id": CHAT, "user_id": USER})
    return Tracer(workflow(), tool())
