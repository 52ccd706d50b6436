"""A stand-in for an embedding model."""

from collections.abc import Sequence


def embed_letters(texts: Sequence[str]) -> list[list[float]]:
    """Counts the letters a to h, so that similar texts have similar vectors."""
    return [[float(text.count(letter)) for letter in "abcdefgh"] for text in texts]
