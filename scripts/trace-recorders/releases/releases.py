"""One turn of a stored and traced chat, labelled as the tracer's manual has it.

The arguments are the tracer, the version of the prompt, the token limit and the question.
"""

import os
import sys
from contextlib import ExitStack
from typing import Any

from langchain.agents import create_agent
from langchain_core.tracers.langchain import wait_for_all_tracers
from langchain_openai import ChatOpenAI
from shop import CHAT, MODEL, USER, export_traces

from converge_ledger.langgraph import LedgerSaver

tracer, prompt, limit, question = sys.argv[1:]
instructions = f"You help with kitchen appliances.\nAnswer within {limit} tokens."
metadata = {"plan": "pro", "request_id": f"request-{limit}"}
config: dict[str, Any] = {"configurable": {"thread_id": CHAT}, "metadata": {"user_id": USER, "country": "DE"}}

with ExitStack() as stack:
    if tracer == "openinference":
        from openinference.instrumentation import using_attributes
        from openinference.instrumentation.langchain import LangChainInstrumentor

        LangChainInstrumentor().instrument(tracer_provider=export_traces())
        stack.enter_context(
            using_attributes(
                session_id=CHAT, user_id=USER, metadata=metadata, tags=["web"], prompt_template_version=prompt
            )
        )
    if tracer == "langfuse":
        from langfuse import get_client, propagate_attributes
        from langfuse.langchain import CallbackHandler

        config["callbacks"] = [CallbackHandler()]
        stack.callback(get_client().flush)
        stack.enter_context(
            propagate_attributes(session_id=CHAT, user_id=USER, metadata=metadata, tags=["web"], version=prompt)
        )
    if tracer == "langsmith":
        config["metadata"] |= {**metadata, "prompt_version": prompt, "environment": "production"}
        config["metadata"]["release"] = os.environ["RELEASE"]
        config["tags"] = ["web"]
    stack.callback(wait_for_all_tracers)
    model = ChatOpenAI(model=MODEL, max_tokens=int(limit))
    agent = create_agent(model, system_prompt=instructions, checkpointer=LedgerSaver())
    agent.invoke({"messages": [{"role": "user", "content": question}]}, config)
