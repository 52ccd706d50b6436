"""The chat of the scenario `orders` in Python: `chat.py APPLICATION [INSTRUMENTATION or OPTION...]`."""

import asyncio
import importlib
import json
import os
import sys
from contextlib import ExitStack

from opentelemetry import _logs, context, trace
from opentelemetry.exporter.otlp.proto.http._log_exporter import OTLPLogExporter
from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
from opentelemetry.sdk._logs import LoggerProvider
from opentelemetry.sdk._logs.export import SimpleLogRecordProcessor
from opentelemetry.sdk.resources import Resource
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor

APPLICATION, *OPTIONS = sys.argv[1:]
QUESTIONS = ["Where is order 7?", "Yes.", "Yes."]
INSTRUCTIONS, MODEL, CHAT, USER = "You help with orders.", "small-1", "chat-7", "user-42"
GENAI = "opentelemetry.instrumentation.openai_v2:OpenAIInstrumentor"
INSTRUMENTORS = {
    "genai": GENAI,
    "genai-events": GENAI,
    "genai-logs": GENAI,
    "genai-no-content": GENAI,
    "openinference": "openinference.instrumentation.openai:OpenAIInstrumentor",
    "openinference-langchain": "openinference.instrumentation.langchain:LangChainInstrumentor",
    "openinference-agents": "openinference.instrumentation.openai_agents:OpenAIAgentsInstrumentor",
    "openinference-adk": "openinference.instrumentation.google_adk:GoogleADKInstrumentor",
    "openllmetry": "opentelemetry.instrumentation.openai:OpenAIInstrumentor",
    "openllmetry-langchain": "opentelemetry.instrumentation.langchain:LangchainInstrumentor",
    "openllmetry-agents": "opentelemetry.instrumentation.openai_agents:OpenAIAgentsInstrumentor",
}
CAPTURE = {"genai": "SPAN_ONLY", "genai-events": "EVENT_ONLY", "genai-logs": "true", "content": "true"}


def find_order(order: int) -> str:
    """Finds an order."""
    return "lost on Monday"


def refund_order(order: int) -> str:
    """Refunds an order."""
    raise TimeoutError("the gateway timed out")


async def with_openai():
    from openai import InternalServerError, OpenAI

    client, tracer = OpenAI(max_retries=0), trace.get_tracer("shop")

    def ask(history):
        messages = [{"role": "system", "content": INSTRUCTIONS}, *(history[-2:] if "trimmed" in OPTIONS else history)]
        try:
            return client.chat.completions.create(model=MODEL, messages=messages).choices[0].message
        except InternalServerError:
            return ask(history)

    def run(call):
        tool, arguments = globals()[call.function.name], json.loads(call.function.arguments)
        if "openinference" in OPTIONS:
            from openinference.instrumentation import OITracer, TraceConfig

            return OITracer(tracer, TraceConfig()).tool(tool)(**arguments)
        attributes = {"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": tool.__name__}
        with tracer.start_as_current_span("execute_tool", attributes={**attributes, "gen_ai.tool.call.id": call.id}):
            return tool(**arguments)

    history = []
    named = {"gen_ai.conversation.id": CHAT, "enduser.id": USER} if OPTIONS[0].startswith("genai") else {}
    for question in QUESTIONS:
        with tracer.start_as_current_span("turn", attributes=named):
            history.append({"role": "user", "content": question})
            while True:
                answer = ask(history)
                history.append(answer.model_dump(exclude_none=True))
                if not answer.tool_calls:
                    break
                try:
                    result = run(answer.tool_calls[0])
                except TimeoutError as error:
                    result = f"Error: {error}"
                history.append({"role": "tool", "tool_call_id": answer.tool_calls[0].id, "content": result})


async def with_pydantic_ai():
    from pydantic_ai import Agent, ModelRetry

    Agent.instrument_all()
    agent = Agent(f"openai-chat:{MODEL}", instructions=INSTRUCTIONS, tools=[find_order])

    @agent.tool_plain(name="refund_order")
    def refund(order: int) -> str:
        raise ModelRetry("the gateway timed out")

    history = []
    for question in QUESTIONS:
        with trace.get_tracer("shop").start_as_current_span("turn", attributes={"user.id": USER}):
            history = (await agent.run(question, message_history=history, conversation_id=CHAT)).all_messages()


async def with_langgraph():
    from langchain_openai import ChatOpenAI
    from langgraph.checkpoint.memory import InMemorySaver
    from langgraph.prebuilt import ToolNode, create_react_agent

    tools = ToolNode([find_order, refund_order], handle_tool_errors=True)
    model = ChatOpenAI(model=MODEL, streaming="stream" in OPTIONS)
    agent = create_react_agent(model, tools, prompt=INSTRUCTIONS, checkpointer=InMemorySaver())
    for question in QUESTIONS:
        agent.invoke({"messages": [("user", question)]}, {"configurable": {"thread_id": CHAT}})


async def with_openai_agents():
    from agents import Agent, OpenAIChatCompletionsModel, Runner, function_tool
    from openai import AsyncOpenAI

    tools = [function_tool(find_order), function_tool(refund_order)]
    model = MODEL if "responses" in OPTIONS else OpenAIChatCompletionsModel(MODEL, AsyncOpenAI())
    agent = Agent(name="support", instructions=INSTRUCTIONS, tools=tools, model=model)
    history = []
    for question in QUESTIONS:
        history = (await Runner.run(agent, [*history, {"role": "user", "content": question}])).to_input_list()


async def with_adk():
    from google.adk.agents import Agent
    from google.adk.runners import InMemoryRunner

    agent = Agent(
        name="support",
        model="gemini-small-1",
        instruction=INSTRUCTIONS,
        tools=[find_order, refund_order],
        on_tool_error_callback=lambda error, **_: {"error": str(error)},
    )
    await InMemoryRunner(agent).run_debug(QUESTIONS, user_id=USER, session_id=CHAT, quiet=True)


resource = Resource({"service.name": "shop"})
tracers, loggers = TracerProvider(resource=resource), LoggerProvider(resource=resource)
processor = BatchSpanProcessor(OTLPSpanExporter())
tracers.add_span_processor(processor)
loggers.add_log_record_processor(SimpleLogRecordProcessor(OTLPLogExporter()))
trace.set_tracer_provider(tracers)
_logs.set_logger_provider(loggers)
if APPLICATION == "openai-agents":
    # Its own exporter sends traces to OpenAI.
    importlib.import_module("agents").set_trace_processors([])
with ExitStack() as stack:
    for option in OPTIONS:
        if option in CAPTURE:
            os.environ["OTEL_INSTRUMENTATION_GENAI_CAPTURE_MESSAGE_CONTENT"] = CAPTURE[option]
        if option in ("genai", "genai-events"):
            os.environ["OTEL_SEMCONV_STABILITY_OPT_IN"] = "gen_ai_latest_experimental"
        if option == "schema-1":
            os.environ["ADK_TELEMETRY_SCHEMA_VERSION_OPT_IN"] = "1"
        if option in INSTRUMENTORS:
            module, name = INSTRUMENTORS[option].split(":")
            getattr(importlib.import_module(module), name)().instrument()
        if option.startswith("openinference"):
            from openinference.instrumentation import using_attributes

            stack.enter_context(using_attributes(session_id=CHAT, user_id=USER))
        if option == "openllmetry":
            from traceloop.sdk.tracing.tracing import default_span_processor_on_start

            processor.on_start = default_span_processor_on_start
            context.attach(context.set_value("association_properties", {"session_id": CHAT, "user_id": USER}))
    asyncio.run(globals()[f"with_{APPLICATION.replace('-', '_')}"]())
