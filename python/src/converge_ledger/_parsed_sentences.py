"""Recognises sentences of the server by their words. The server builds them in src/core/parsed-sentences.ts."""

import re


def is_silent_nodes_gap(gap: str) -> bool:
    return re.match("node .* did not answer", gap) is not None


def refuses_comparisons(message: str) -> bool:
    """Version 0.3.0 ignores a comparison, and refuses the rest of the filter."""
    return '" has no value' in message and "has no value to match" not in message
