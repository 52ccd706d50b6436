"""
The subclasses of `dict` in the standard library. Their kind is a text that is stored beside their items, such as
`Counter` or `defaultdict(list)`. The default of a `defaultdict` is a standard class, another kind, or JSON.
"""

import json
from collections import Counter, OrderedDict, defaultdict, deque
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from decimal import Decimal
from types import FunctionType
from typing import Any, TypeGuard

KINDS_BY_CLASS: dict[type, str] = {each: each.__name__ for each in (Counter, OrderedDict, defaultdict)}
_FACTORIES: dict[str, Callable[[], Any]] = {
    each.__name__: each
    for each in (*KINDS_BY_CLASS, bool, bytes, Decimal, deque, dict, float, frozenset, int, list, set, str, tuple)
}
_KIND_LENGTH_MAX = 256


@dataclass(frozen=True)
class _Default:
    """Stands for a function that has always returned an equal value."""

    text: str

    def __call__(self) -> Any:
        return dict_of_kind(self.text, {}) if self.text.startswith("defaultdict(") else json.loads(self.text)


def is_dict(value: Any) -> TypeGuard[dict[Any, Any]]:
    """Goes by `type`, since `isinstance` can call a method of an object that stored data has put there."""
    return type(value) is dict or type(value) in KINDS_BY_CLASS


def kind_of(value: dict[Any, Any]) -> str | None:
    """Returns None for another class, and for a `defaultdict` whose factory cannot be stored."""
    if type(value) is not defaultdict or value.default_factory is None:
        return KINDS_BY_CLASS.get(type(value))
    default = _default_of(value.default_factory)
    return f"defaultdict({default})" if default and len(default) <= _KIND_LENGTH_MAX else None


def dict_of_kind(kind: str | None, items: dict[Any, Any]) -> dict[Any, Any]:
    name, _, default = (kind or "").removesuffix(")").partition("(")
    if name == "defaultdict":
        return defaultdict(_FACTORIES.get(default, _Default(default)) if default else None, items)
    return Counter(items) if name == "Counter" else OrderedDict(items) if name == "OrderedDict" else items


def _default_of(factory: Any) -> str | None:
    if type(factory) is _Default:
        return factory.text
    if type(factory) is not FunctionType:
        return next((name for name, each in _FACTORIES.items() if each is factory), None)
    # A function that uses only constants and these classes, such as `lambda: 0`, has no effects and one result.
    if factory.__closure__ or not {*factory.__code__.co_names} <= {*_FACTORIES, "collections"}:
        return None
    with suppress(TypeError, ValueError):
        result = factory()
        if (name := type(result).__name__) in _FACTORIES and repr(result) == repr(_FACTORIES[name]()):
            return name
        if type(result) is defaultdict and not result:
            return kind_of(result)
        if repr(json.loads(text := json.dumps(result, separators=(",", ":")))) == repr(result):
            return text
    return None
