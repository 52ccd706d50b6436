"""LangChain's `create_agent` with a summariser and a guardrail as middleware. The option names the tracer."""

from contextlib import ExitStack

from langchain.agents import AgentState, create_agent
from langchain.agents.middleware import SummarizationMiddleware, ToolRetryMiddleware, before_agent
from langchain_core.documents import Document
from langchain_core.retrievers import BaseRetriever
from langchain_core.tools import create_retriever_tool
from langchain_core.tracers.langchain import wait_for_all_tracers
from langchain_openai import ChatOpenAI
from langgraph.checkpoint.memory import InMemorySaver
from shop import CHAT, MODEL, OPTIONS, POLICIES, PROMPTS, USER, converse, export_traces, find_order, refund_order

model = ChatOpenAI(model=MODEL)
config = {"configurable": {"thread_id": CHAT}, "metadata": {"user_id": USER}}


class PolicyRetriever(BaseRetriever):
    def _get_relevant_documents(self, query: str) -> list[Document]:
        return [Document(text, metadata={"source": "policy.md"}) for text in POLICIES]


def ask_expert(task: str) -> str:
    """Asks the expert on the policy."""
    search = create_retriever_tool(PolicyRetriever(), "search_policy", "Searches the policy.")
    expert = create_agent(model, [search], system_prompt=PROMPTS["expert"], name="expert")
    return expert.invoke({"messages": [{"role": "user", "content": task}]})["messages"][-1].text


@before_agent
def guardrail(state: AgentState, runtime: object) -> None:
    model.invoke([("system", PROMPTS["judge"]), ("user", state["messages"][-1].text)])


support = create_agent(
    model,
    [find_order, refund_order, ask_expert],
    system_prompt=PROMPTS["support"],
    middleware=[
        guardrail,
        SummarizationMiddleware(model, trigger=("messages", 9), keep=("messages", 3)),
        ToolRetryMiddleware(max_retries=0),
    ],
    checkpointer=InMemorySaver(),
)
if "stored" in OPTIONS:
    from converge_ledger.langgraph import LedgerSaver

    support.checkpointer = LedgerSaver()


def turn(question: str) -> str:
    return support.invoke({"messages": [{"role": "user", "content": question}]}, config)["messages"][-1].text


with ExitStack() as stack:
    if "openinference" in OPTIONS:
        from openinference.instrumentation import using_attributes
        from openinference.instrumentation.langchain import LangChainInstrumentor

        LangChainInstrumentor().instrument(tracer_provider=export_traces())
        stack.enter_context(using_attributes(session_id=CHAT, user_id=USER))
    if "openllmetry" in OPTIONS:
        from opentelemetry.instrumentation.langchain import LangchainInstrumentor

        LangchainInstrumentor().instrument(tracer_provider=export_traces())
    if "langfuse" in OPTIONS:
        from langfuse import get_client, propagate_attributes
        from langfuse.langchain import CallbackHandler

        config["callbacks"] = [CallbackHandler()]
        stack.callback(get_client().flush)
        stack.enter_context(propagate_attributes(session_id=CHAT, user_id=USER))
    if "mlflow" in OPTIONS:
        from tracers import autolog_with_mlflow

        autolog_with_mlflow("langchain")
    stack.callback(wait_for_all_tracers)
    converse(turn)
