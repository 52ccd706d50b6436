"""Recognises sentences of the server by their words. The server builds them in src/core/parsed-sentences.ts."""

import re


def is_silent_nodes_gap(gap: str) -> bool:
    return re.match("node .* did not answer", gap) is not None
