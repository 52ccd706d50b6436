"""The subclasses of `dict` in the standard library. Their kind is a name that is stored beside their items."""

from collections import Counter, OrderedDict, defaultdict, deque
from collections.abc import Callable
from decimal import Decimal
from functools import partial
from typing import Any

KINDS_BY_CLASS: dict[type, str] = {each: each.__name__ for each in (Counter, OrderedDict, defaultdict)}
_FACTORIES = (bool, bytes, Counter, Decimal, deque, dict, float, frozenset, int, list, OrderedDict, set, str, tuple)
_MAKERS: dict[str, Callable[[dict[Any, Any]], dict[Any, Any]]] = {
    "Counter": Counter,
    "OrderedDict": OrderedDict,
    "defaultdict": partial(defaultdict, None),
    **{f"defaultdict({each.__name__})": partial(defaultdict, each) for each in _FACTORIES},
}


def kind_of(value: dict[Any, Any]) -> str | None:
    """Returns None for another class, and for a `defaultdict` whose factory is no standard class."""
    if type(value) is not defaultdict or (factory := value.default_factory) is None:
        return KINDS_BY_CLASS.get(type(value))
    return next((f"defaultdict({each.__name__})" for each in _FACTORIES if each is factory), None)


def dict_of_kind(kind: str | None, items: dict[Any, Any]) -> dict[Any, Any]:
    return _MAKERS[kind](items) if kind in _MAKERS else items
