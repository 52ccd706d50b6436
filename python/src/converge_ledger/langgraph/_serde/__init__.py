"""The serializer of checkpoints: JSON that LangGraph for JavaScript reads too, and msgpack for other values."""
