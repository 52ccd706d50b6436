"""If test/adapters/released/scenarios.ts has the same name, each language also continues the other's data."""

from released.adk_sessions import AdkMemories, AdkSessions
from released.claude_transcripts import ClaudeTranscripts
from released.labelled_turns import LabelledTurns
from released.langgraph_store import StoreItems
from released.langgraph_threads import PrunedThreads, SharedLists, Threads, UnfinishedSteps
from released.langgraph_values import CheckpointValues, UnlistedClasses
from released.openai_sessions import OpenAiSessions
from released.pydantic_conversations import PydanticConversations
from released.pydantic_runs import PydanticSteps
from released.scenario import Scenario
from released.split_values import SplitValues

SCENARIOS: dict[str, type[Scenario]] = {
    "LangGraph threads": Threads,
    "pruned LangGraph threads": PrunedThreads,
    "LangGraph store": StoreItems,
    "Claude transcripts": ClaudeTranscripts,
    "split values": SplitValues,
    "unfinished LangGraph steps in Python": UnfinishedSteps,
    "LangGraph values in Python": CheckpointValues,
    "unlisted classes in Python": UnlistedClasses,
    "OpenAI sessions in Python": OpenAiSessions,
    "ADK sessions": AdkSessions,
    "ADK memories": AdkMemories,
    "Pydantic steps": PydanticSteps,
    "LangGraph threads with shared lists": SharedLists,
    "labelled turns": LabelledTurns,
    "Pydantic conversations": PydanticConversations,
}
