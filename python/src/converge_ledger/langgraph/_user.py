"""The places in which applications tell LangGraph the user of a run. The JavaScript saver has the same order."""

from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.base import Checkpoint, CheckpointMetadata

from converge_ledger._adapters.user import member_of, user_id_in, user_of_run_context

_RUNTIME_KEY = "__pregel_runtime"


def user_of_checkpoint(config: RunnableConfig, checkpoint: Checkpoint, metadata: CheckpointMetadata) -> str | None:
    configurable, state = config.get("configurable", {}), checkpoint["channel_values"]
    settings = metadata, config.get("metadata"), configurable
    context = member_of(configurable.get(_RUNTIME_KEY), "context")
    return (
        (None if context is None else user_of_run_context(context))
        or user_id_in(*settings, state, state.get("__start__"), state.get("__root__"))
        or user_id_in(*settings, names=("langgraph_auth_user_id",))
        or user_id_in(configurable.get("langgraph_auth_user"), names=("identity",))
        or user_id_in(*settings, names=("user",))
    )
