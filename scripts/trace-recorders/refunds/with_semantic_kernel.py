"""Semantic Kernel with its own telemetry, which has messages in Python's log: an agent with another as a plugin."""

import logging

from opentelemetry.instrumentation.logging.handler import LoggingHandler
from semantic_kernel.agents import ChatCompletionAgent, ChatHistoryAgentThread
from semantic_kernel.connectors.ai.open_ai import OpenAIChatCompletion
from semantic_kernel.functions import KernelPlugin, kernel_function
from shop import CHAT, MODEL, PROMPTS, converse, export_traces, find_order, refund_order, search_policy
from tracers import IDS, export_logs

tracer = export_traces().get_tracer("shop")
logger = logging.getLogger("semantic_kernel")
logger.addHandler(LoggingHandler(logger_provider=export_logs()))
logger.setLevel(logging.INFO)


def new_agent(name: str, functions: list[object], *agents: ChatCompletionAgent) -> ChatCompletionAgent:
    shop = KernelPlugin(name="shop", functions=[kernel_function(function) for function in functions])
    service = OpenAIChatCompletion(ai_model_id=MODEL)
    return ChatCompletionAgent(name=name, instructions=PROMPTS[name], service=service, plugins=[shop, *agents])


support = new_agent("support", [find_order, refund_order], new_agent("expert", [search_policy]))
thread = ChatHistoryAgentThread(thread_id=CHAT)


async def turn(question: str) -> str:
    with tracer.start_as_current_span("turn", attributes=IDS):
        return str(await support.get_response(question, thread=thread))


converse(turn)
