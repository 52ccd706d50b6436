"""The `filter` of a search, with the rules of LangGraph's InMemoryStore.

A value that is no number fails an ordering.
"""

import operator
from collections.abc import Callable, Iterator, Mapping
from typing import Any

_ORDERINGS: dict[str, Callable[[float, float], bool]] = {
    "$gt": operator.gt,
    "$gte": operator.ge,
    "$lt": operator.lt,
    "$lte": operator.le,
}
_OPERATORS = ("$eq", "$ne", *_ORDERINGS)


def check_condition(field: str, condition: Any) -> None:
    """Raises ValueError for an unknown operator, and for an ordering by something that is no number."""
    if _has_operators(condition):
        for name, operand in condition.items():
            if name not in _OPERATORS:
                raise ValueError(f"the filter on {field!r} has the operator {name!r}: use {', '.join(_OPERATORS)}")
            if name in _ORDERINGS and _number_of(operand) is None:
                raise ValueError(f"the filter on {field!r} has {name} {operand!r}: give a number")
    elif isinstance(condition, (dict, list, tuple)):
        for inner in condition.values() if isinstance(condition, dict) else condition:
            check_condition(field, inner)


def matches_filter(value: Mapping[str, Any], conditions: Mapping[str, Any]) -> bool:
    return all(_matches(value.get(field), condition) for field, condition in conditions.items())


def required_strings(conditions: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yields the fields that must be a given string."""
    for field, condition in conditions.items():
        text = condition.get("$eq") if isinstance(condition, dict) else condition
        if isinstance(text, str):
            yield field, text


def _has_operators(condition: Any) -> bool:
    return isinstance(condition, dict) and any(str(name).startswith("$") for name in condition)


def _matches(value: Any, condition: Any) -> bool:
    if _has_operators(condition):
        return all(_compares(value, name, operand) for name, operand in condition.items())
    if isinstance(condition, dict):
        return isinstance(value, dict) and matches_filter(value, condition)
    if isinstance(condition, (list, tuple)):
        return isinstance(value, list) and len(value) == len(condition) and all(map(_matches, value, condition))
    return bool(value == condition)


def _compares(value: Any, name: str, operand: Any) -> bool:
    if name not in _ORDERINGS:
        return bool(value == operand) == (name == "$eq")
    number = _number_of(value)
    return number is not None and _ORDERINGS[name](number, float(operand))


def _number_of(value: Any) -> float | None:
    try:
        return float(value)
    except (TypeError, ValueError, OverflowError):
        return None
