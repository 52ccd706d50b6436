from importlib.util import find_spec

# The last Pydantic AI for Python 3.10 has no ConversationStore.
if find_spec("pydantic_ai.conversation_store") is None:
    collect_ignore_glob = ["test_conversations*.py", "test_costs.py", "test_manual.py"]
