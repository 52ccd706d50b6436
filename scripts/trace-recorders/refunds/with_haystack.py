"""Haystack with OpenInference. The subagent's search is a pipeline, and a judge reads each answer."""

from haystack import Document, Pipeline
from haystack.components.agents import Agent
from haystack.components.generators.chat import OpenAIChatGenerator
from haystack.components.retrievers.in_memory import InMemoryBM25Retriever
from haystack.dataclasses import ChatMessage
from haystack.document_stores.in_memory import InMemoryDocumentStore
from haystack.tools import tool
from openinference.instrumentation import using_attributes
from openinference.instrumentation.haystack import HaystackInstrumentor
from opentelemetry import trace
from shop import CHAT, MODEL, POLICIES, PROMPTS, USER, converse, export_traces, find_order, refund_order

HaystackInstrumentor().instrument(tracer_provider=export_traces())
generator = OpenAIChatGenerator(model=MODEL)
store = InMemoryDocumentStore()
store.write_documents([Document(content=text) for text in POLICIES])
search = Pipeline()
search.add_component("retriever", InMemoryBM25Retriever(store))


@tool
def search_policy(query: str) -> str:
    """Searches the policy."""
    return "\n".join(document.content for document in search.run({"query": query})["retriever"]["documents"])


@tool
def ask_expert(task: str) -> str:
    """Asks the expert on the policy."""
    expert = Agent(chat_generator=generator, system_prompt=PROMPTS["expert"], tools=[search_policy])
    return expert.run(messages=[ChatMessage.from_user(task)])["last_message"].text


tools = [tool(find_order), tool(refund_order), ask_expert]
support = Agent(chat_generator=generator, system_prompt=PROMPTS["support"], tools=tools)
history: list[ChatMessage] = []


@trace.get_tracer("shop").start_as_current_span("POST /chat")
def turn(question: str) -> str:
    asked = ChatMessage.from_user(question)
    answer = support.run(messages=[*history[-4:], asked])["last_message"]
    history.extend([asked, answer])
    generator.run(messages=[ChatMessage.from_system(PROMPTS["judge"]), ChatMessage.from_user(answer.text)])
    return answer.text


with using_attributes(session_id=CHAT, user_id=USER):
    converse(turn)
