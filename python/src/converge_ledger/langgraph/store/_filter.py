"""The `filter` of a search, with the rules of LangGraph's PostgresStore or InMemoryStore.

Under both, numbers are ordered by value, a datetime by its instant, and a dict without operators filters inner fields.
"""

import json
import math
import operator
import re
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from datetime import date, datetime, time
from enum import Enum
from itertools import islice
from typing import Any
from uuid import UUID

from ._layout import field_filters
from ._times import instant_of

_ORDERINGS: dict[str, Callable[[Any, Any], bool]] = {
    "$gt": operator.gt,
    "$gte": operator.ge,
    "$lt": operator.lt,
    "$lte": operator.le,
}
_OPERATORS = ("$eq", "$ne", *_ORDERINGS)
_NEGATIONS = {"$eq": ("!<", "!>"), "$gt": ("!<=",), "$gte": ("!<",), "$lt": ("!>=",), "$lte": ("!>",)}
"""The server rules out the numbers that fail a condition. It compares other values differently, so they must pass."""
_SERVER_FIELDS_MAX = 3
"""With up to four filters each, so many fields stay within the server's limit."""


def check_condition(field: str, condition: Any) -> None:
    """Raises ValueError for an unknown operator, and for an ordering by something that has no order."""
    if _has_operators(condition):
        for name, operand in condition.items():
            if name not in _OPERATORS:
                raise ValueError(f"the filter on {field!r} has the operator {name!r}: use {', '.join(_OPERATORS)}")
            if name in _ORDERINGS and (operand is None or isinstance(operand, (dict, list, tuple, set))):
                raise ValueError(f"the filter on {field!r} has {name} {operand!r}: give a number, a text or a date")
    elif isinstance(condition, (dict, list, tuple)):
        for inner in condition.values() if isinstance(condition, dict) else condition:
            check_condition(field, inner)


@dataclass(frozen=True)
class Filter:
    conditions: Mapping[str, Any]
    in_memory: bool
    """True for the answers of InMemoryStore, in which a missing field is None, and True is 1."""

    def matches(self, value: Mapping[str, Any]) -> bool:
        # For PostgresStore, an empty dict is a list of no operators.
        conditions = {name: each for name, each in self.conditions.items() if self.in_memory or each != {}}
        return self._has_fields(value, conditions)

    def required_strings(self) -> Iterator[tuple[str, str]]:
        """Yields the fields that must be a given string."""
        for field, condition in self.conditions.items():
            text = condition.get("$eq") if isinstance(condition, dict) else condition
            if isinstance(text, str):
                yield field, text

    def server_filters(self) -> dict[str, Any]:
        """Returns filters of the server that every matching item passes."""
        strings = field_filters(islice(self.required_strings(), _SERVER_FIELDS_MAX))
        return {**strings, **dict(islice(self._number_filters(), _SERVER_FIELDS_MAX))}

    def _number_filters(self) -> Iterator[tuple[str, dict[str, float]]]:
        for field, condition in self.conditions.items():
            bounds = {
                negation: bound
                for name, bound in (condition if _has_operators(condition) else {"$eq": condition}).items()
                if type(bound) in (int, float) and abs(bound) < 2**53
                for negation in _NEGATIONS.get(name, ())
            }
            if bounds and re.fullmatch(r"[\w-]{1,200}", str(field), re.ASCII):
                yield f"json.{field}", bounds

    def _has_fields(self, value: Mapping[str, Any], conditions: Mapping[str, Any]) -> bool:
        return all(
            (self.in_memory or field in value) and self._meets(value.get(field), condition)
            for field, condition in conditions.items()
        )

    def _meets(self, value: Any, condition: Any) -> bool:
        if _has_operators(condition):
            return all(self._compares(value, name, operand) for name, operand in condition.items())
        if isinstance(condition, dict):
            return isinstance(value, dict) and self._has_fields(value, condition)
        if isinstance(condition, (list, tuple)):
            return (
                isinstance(value, list)
                and len(value) == len(condition)
                and all(map(self._meets, value, condition, strict=True))
            )
        return self._compares(value, "$eq", condition)

    def _compares(self, value: Any, name: str, operand: Any) -> bool:
        if name not in _ORDERINGS:
            return bool(value == operand if self.in_memory else _is_equal(value, operand)) == (name == "$eq")
        if isinstance(operand, datetime):
            instant = instant_of(value)
            return instant is not None and _ORDERINGS[name](instant, instant_of(operand))
        number, bound = _number_of(value), _number_of(operand)
        if number is not None and bound is not None:
            return _ORDERINGS[name](number, bound)
        if value is None or (bound is not None and (self.in_memory or not isinstance(operand, str))):
            return False
        text = value if isinstance(value, str) else json.dumps(value, ensure_ascii=False)
        return _ORDERINGS[name](text, operand if isinstance(operand, str) else str(operand))


def _has_operators(condition: Any) -> bool:
    return isinstance(condition, dict) and any(str(name).startswith("$") for name in condition)


def _is_equal(value: Any, operand: Any) -> bool:
    """Compares as JSON, in which true is not 1."""
    if isinstance(operand, dict):
        has_same_names = isinstance(value, dict) and value.keys() == operand.keys()
        return has_same_names and all(_is_equal(value[name], inner) for name, inner in operand.items())
    if isinstance(operand, (list, tuple)):
        return (
            isinstance(value, list) and len(value) == len(operand) and all(map(_is_equal, value, operand, strict=True))
        )
    if isinstance(operand, Enum):
        return _is_equal(value, operand.value)
    if isinstance(operand, datetime):
        return instant_of(value) == instant_of(operand)
    if isinstance(operand, (date, time, UUID)):
        return bool(value == (str(operand) if isinstance(operand, UUID) else operand.isoformat()))
    return isinstance(value, bool) == isinstance(operand, bool) and bool(value == operand)


def _number_of(value: Any) -> float | None:
    """Whole numbers stay exact. Words such as "nan" and "infinity" are no numbers."""
    if isinstance(value, (int, str)):
        with suppress(ValueError):
            return int(value)
    try:
        number = float(value)
    except TypeError, ValueError, OverflowError:
        return None
    return None if isinstance(value, str) and not math.isfinite(number) else number
