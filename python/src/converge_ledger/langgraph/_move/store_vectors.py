"""A database keeps a vector under the path of its text. The ledger keeps it with the text itself."""

import math
from array import array
from base64 import b64decode
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from langgraph.store.base import get_text_at_path

from ..store._version import first_piece_of

Vectors = Mapping[str, Sequence[float]]


def indexed_texts(value: Mapping[str, Any], by_field: Vectors) -> tuple[list[str], Vectors]:
    """Returns the paths that a database has indexed, and its vectors by their texts."""
    paths: dict[str, None] = {}
    by_text = {}
    for field, vector in by_field.items():
        for path in field, field.rpartition(".")[0]:
            if path and (text := dict(_fields_at(value, path)).get(field)):
                paths[path], by_text[text] = None, vector
                break
    return list(paths), by_text


def vectors_by_field(value: Mapping[str, Any], paths: Sequence[str], by_text: Vectors) -> Vectors:
    """Looks for the texts at `paths`, and then in the top-level fields. Leaves out those that it does not find."""
    by_piece = {first_piece_of(text): vector for text, vector in by_text.items()}
    missing, by_field = set(by_piece), {}
    for index, path in enumerate([*paths, "$", *filter(str.isidentifier, value)] if by_piece else []):
        for field, text in _fields_at(value, path):
            piece = first_piece_of(text)
            if piece in (by_piece if index < len(paths) else missing):
                by_field[field] = by_piece[piece]
                missing.discard(piece)
    return by_field


def vector_of(encoded: str) -> list[float]:
    """The ledger keeps only the direction. Most models make vectors of length 1."""
    numbers = array("b", b64decode(encoded))
    length = math.hypot(*numbers)
    return [number / length for number in numbers]


def _fields_at(value: Mapping[str, Any], path: str) -> Iterator[tuple[str, str]]:
    texts = get_text_at_path(value, path)
    for index, text in enumerate(texts):
        yield f"{path}.{index}" if len(texts) > 1 else path, text
