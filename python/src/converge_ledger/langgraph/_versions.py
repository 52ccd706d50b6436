"""
The versions of channels. LangGraph compares those of a thread with each other, so a thread keeps the kind that it has.
A new thread has text, as with LangGraph's own checkpointers. The saver stores its own text as numbers, which are
shorter, and which every saver in both languages can continue.
"""

import re
from collections.abc import Callable, Iterator
from functools import lru_cache
from typing import Any

from langgraph.checkpoint.base import Checkpoint

from converge_ledger._random import random_below

from ._layout import Stored

Version = str | int | float
_COUNT_DIGITS, _FRACTION_DIGITS = 32, 9
_TEXT_FORMAT = f"0{_COUNT_DIGITS + 1 + _FRACTION_DIGITS}.{_FRACTION_DIGITS}f"
_OWN_TEXT = re.compile(rf"[0-9]{{{_COUNT_DIGITS}}}\.[0-9]{{{_FRACTION_DIGITS}}}")


class _First(str):
    """
    LangGraph also asks for a first version in the middle of a thread, for the snapshot of a channel without writes,
    and does not say for which thread. So this text compares with numbers too, as 1.
    """

    __slots__ = ()

    def __gt__(self, other: Any) -> bool:
        return str(self) > other if isinstance(other, str) else bool(other < 1)

    def __lt__(self, other: Any) -> bool:
        return str(self) < other if isinstance(other, str) else bool(other > 1)


_FIRST = _First(format(1, _TEXT_FORMAT))


def next_version(current: Version | None) -> Version:
    if current is None:
        return _FIRST
    if isinstance(current, int):
        return current + 1
    # PostgreSQL's checkpointers store one value for each channel and version. The fraction keeps branches apart.
    fraction = str(1 + random_below(10**_FRACTION_DIGITS - 1)).zfill(_FRACTION_DIGITS)
    if isinstance(current, float):
        return float(f"{int(current) + 1}.{fraction}")
    count = current.partition(".")[0]
    if count.isdecimal() and (following := f"{int(count) + 1:0{len(count)}}.{fraction}") > current:
        return following
    raise ValueError(
        f"the channel version {current!r:.200} has no successor: "
        "copy the thread with numbers as versions, or with text that begins with a zero-padded number"
    )


def with_stored_versions(whole: Stored) -> Stored:
    checkpoint = whole["checkpoint"]
    try:
        numbered = _converted(checkpoint, _number_of)
        if numbered["channel_versions"] or any(numbered["versions_seen"].values()):
            return {**whole, "checkpoint": numbered, "text_versions": True}
    except TypeError, ValueError:
        pass
    versions = list(_versions_in(checkpoint))
    if not any(type(each) is _First for each in versions):
        return whole
    first = _text_of(1) if all(isinstance(each, str) for each in versions) else 1
    return {**whole, "checkpoint": _converted(checkpoint, lambda each: first if type(each) is _First else each)}


def live_checkpoint(stored: Stored) -> Checkpoint:
    if not stored.get("text_versions"):
        return stored["checkpoint"]
    return _converted(stored["checkpoint"], lambda each: each if isinstance(each, str) else _text_of(each))


def with_text_versions(checkpoint: Checkpoint) -> Checkpoint:
    """
    Returns the checkpoint with text in place of numbers as versions, which LangGraph's own checkpointers need.
    The text ends with the checkpoint's id, since the branches of a thread can have the same numbers.
    """
    return _converted(
        checkpoint, lambda each: each if isinstance(each, str) else f"{_text_of(each)}.{checkpoint['id']}"
    )


def _text_of(number: float) -> str:
    return format(number, _TEXT_FORMAT)


@lru_cache(4096)
def _number_of(version: Version) -> float:
    """Raises ValueError unless the version is the saver's own text. Most versions are in many checkpoints."""
    if isinstance(version, str) and _OWN_TEXT.fullmatch(version) and _text_of(number := float(version)) == version:
        return number
    raise ValueError("the version is not the saver's own text")


def _versions_in(checkpoint: Checkpoint) -> Iterator[Version]:
    for versions in (checkpoint["channel_versions"], *checkpoint.get("versions_seen", {}).values()):
        yield from versions.values()


def _converted(checkpoint: Checkpoint, convert: Callable[[Any], Version]) -> Checkpoint:
    converted = checkpoint.copy()
    converted["channel_versions"] = {name: convert(each) for name, each in checkpoint["channel_versions"].items()}
    converted["versions_seen"] = {
        node: {name: convert(each) for name, each in seen.items()}
        for node, seen in checkpoint.get("versions_seen", {}).items()
    }
    return converted
