"""LlamaIndex with a tracer. The subagent's search rewrites its query, and the memory has a limit of tokens."""

from llama_index.core import Document, SummaryIndex
from llama_index.core.agent.workflow import FunctionAgent
from llama_index.core.memory import Memory
from llama_index.llms.openai import OpenAI
from openinference.instrumentation import using_attributes
from openinference.instrumentation.llama_index import LlamaIndexInstrumentor
from shop import CHAT, MODEL, OPTIONS, POLICIES, PROMPTS, USER, converse, export_traces, find_order, refund_order
from tracers import IDS

provider = export_traces()
if "openllmetry" in OPTIONS:
    from opentelemetry.instrumentation import llamaindex, openai

    llamaindex.LlamaIndexInstrumentor().instrument()
    openai.OpenAIInstrumentor().instrument()
else:
    LlamaIndexInstrumentor().instrument(tracer_provider=provider)
llm = OpenAI(model=MODEL)
index = SummaryIndex.from_documents([Document(text=text) for text in POLICIES])


async def search_policy(query: str) -> str:
    """Searches the policy."""
    rewritten = await llm.acomplete(f"{PROMPTS['rewriter']}\n{query}")
    return "\n".join(node.text for node in await index.as_retriever().aretrieve(rewritten.text))


async def ask_expert(task: str) -> str:
    """Asks the expert on the policy."""
    return str(await new_agent("expert", [search_policy]).run(task))


def new_agent(name: str, tools: list[object]) -> FunctionAgent:
    return FunctionAgent(name=name, system_prompt=PROMPTS[name], tools=tools, llm=llm, streaming=False)


support = new_agent("support", [find_order, refund_order, ask_expert])
memory = Memory.from_defaults(session_id=CHAT, token_limit=90, token_flush_size=20)


async def turn(question: str) -> str:
    with (
        provider.get_tracer("shop").start_as_current_span("turn", attributes=IDS)
        if "openllmetry" in OPTIONS
        else using_attributes(session_id=CHAT, user_id=USER)
    ):
        return str(await support.run(question, memory=memory))


converse(turn)
