"""Prints test/conversations/recorded-recalls.json: the entries of agents that call `recall` on an empty ledger at URL.

python scripts/record_recalls.py URL
"""

import asyncio
import json
import sys
from collections.abc import AsyncGenerator

from agents import Agent, Runner, set_tracing_disabled
from agents.mcp import MCPServerStreamableHttp
from agents.testing import ScriptedModel, assistant_message, function_call
from google.adk import runners
from google.adk.agents import LlmAgent
from google.adk.models import BaseLlm, LlmRequest, LlmResponse
from google.adk.tools.mcp_tool import McpToolset, StreamableHTTPConnectionParams
from google.genai import types

from converge_ledger import Ledger
from converge_ledger.adk import LedgerSessionService
from converge_ledger.openai_agents import LedgerSession

URL = sys.argv[1]
QUESTION, ANSWER, QUERY = "Where do ferns grow?", "In full sun.", {"query": "ferns", "context": "memory"}


class StandInModel(BaseLlm):
    async def generate_content_async(
        self, llm_request: LlmRequest, stream: bool = False
    ) -> AsyncGenerator[LlmResponse]:
        call = types.Part(function_call=types.FunctionCall(name="recall", args=QUERY))
        yield LlmResponse(content=types.ModelContent(call if len(llm_request.contents) == 1 else ANSWER))


async def run_agents() -> None:
    async with MCPServerStreamableHttp({"url": f"{URL}/mcp"}) as server:
        model = ScriptedModel([[function_call("recall", QUERY, call_id="call")], [assistant_message(ANSWER)]])
        agent = Agent(name="gardener", model=model, mcp_servers=[server])
        await Runner.run(agent, QUESTION, session=LedgerSession("recall", URL))
    tools = McpToolset(connection_params=StreamableHTTPConnectionParams(url=f"{URL}/mcp"))
    runner = runners.Runner(
        app_name="garden",
        agent=LlmAgent(name="gardener", model=StandInModel(model="stand-in"), tools=[tools]),
        session_service=LedgerSessionService(URL),
        auto_create_session=True,
    )
    async for _ in runner.run_async(user_id="user", session_id="recall", new_message=types.UserContent(QUESTION)):
        pass
    await tools.close()


set_tracing_disabled(True)
with Ledger(URL) as ledger:
    ledger.append("memory", "note", "Ferns need full sun.")
    asyncio.run(run_agents())
    contexts = {
        context: [
            {
                "key": entry.key,
                "payload": entry.text(),
                "metadata": {name: text for name, text in entry.metadata.items() if "converge-ledger/" not in name},
            }
            for entry in ledger.last(context, limit=100)
        ]
        for context in ("openai/recall", "adk/garden/sessions/user/recall")
    }
    print(json.dumps(contexts, indent=2))
