"""Embeddings as the ledger keeps them: one signed byte for each dimension. Only the direction counts."""

import math
from base64 import b64encode
from collections.abc import Iterable
from typing import SupportsFloat

from .arguments import optional_text

type Embedding = Iterable[SupportsFloat]
"""A list of numbers, or an array such as NumPy's."""

_DIMENSIONS_MAX = 4096


def vector_metadata(embedding: Embedding, model: str) -> dict[str, str]:
    """Returns the metadata that lets a search find an entry by its embedding."""
    return {"vector": b64encode(vector_bytes(embedding, model)).decode(), "vector-model": model}


def vector_bytes(embedding: Embedding, model: str | None) -> bytes:
    """Scales the numbers so that the largest magnitude is 127."""
    try:
        floats = [math.nan if isinstance(each, str) else float(each) for each in embedding]
    except TypeError, OverflowError:
        floats = [math.nan]
    if not all(map(math.isfinite, floats)):
        raise ValueError("the vector is no list of finite numbers; give one embedding")
    if not 1 <= len(floats) <= _DIMENSIONS_MAX:
        raise ValueError(f"the vector has {len(floats)} dimensions; give 1 to {_DIMENSIONS_MAX}")
    largest = max(map(abs, floats))
    if largest == 0:
        raise ValueError("the vector has only zeros; give the embedding of a text")
    if not optional_text("the vector's model", model):
        raise ValueError("the vector has no model; name the model that made it")
    return bytes(math.floor(each / largest * 127 + 0.5) & 0xFF for each in floats)
