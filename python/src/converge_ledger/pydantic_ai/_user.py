"""The user in the `deps` of the run that calls a store."""

from pydantic_ai import _run_context

from converge_ledger._adapters.user import member_of, user_id_in, user_of_run_context


def user_of_current_run(conversation_id: str | None) -> str | None:
    """A tool may save somebody else's conversation, so only a run of this conversation counts."""
    # The function is private to Pydantic AI, and the stores work without it.
    run = _run_context.get_current_run_context() if hasattr(_run_context, "get_current_run_context") else None
    if run is None or member_of(run, "conversation_id") != conversation_id:
        return None
    return user_of_run_context(member_of(run, "deps")) or user_id_in(member_of(run, "metadata"))
