"""Finds the mistakes in an operation, so that a batch fails before it has changed anything."""

from collections.abc import Mapping, Sequence
from typing import Any

from langgraph.store.base import GetOp, InvalidNamespaceError, ListNamespacesOp, Op, PutOp, SearchOp

from converge_ledger._client.options import advice_on

from ._filter import check_condition
from ._layout import context_of

_MINUTES_MAX = 10**9
_TTL_KEYS = ("default_ttl", "omit_expired", "refresh_on_read", "sweep_interval_minutes")
_INDEX_KEYS = ("dims", "embed", "fields", "text_fields", "distance_type", "ann_index_config")


def check_operation(prefix: str, op: Op) -> None:
    if isinstance(op, (GetOp, PutOp)):
        _check_item(prefix, op)
    elif isinstance(op, SearchOp):
        _check_namespace(prefix, op.namespace_prefix)
        _check_counts(limit=op.limit, offset=op.offset)
        for field, condition in (op.filter or {}).items():
            check_condition(field, condition)
    elif isinstance(op, ListNamespacesOp):
        _check_counts(limit=op.limit, offset=op.offset, max_depth=op.max_depth or 0)
        for match_type, path in op.match_conditions or ():
            if match_type not in ("prefix", "suffix"):
                raise ValueError(f"match_type is {match_type!r}: give 'prefix' or 'suffix'")
            _check_namespace(prefix, path)
    else:
        raise TypeError(
            f"an operation is of type {type(op).__name__}: give a GetOp, PutOp, SearchOp or ListNamespacesOp"
        )


def _check_paths(name: str, paths: Any) -> None:
    if paths is not None and not (isinstance(paths, (list, tuple)) and all(isinstance(path, str) for path in paths)):
        raise TypeError(f"{name} is {paths!r}: give a list of paths, such as ['text']")


def paths_in(index: Any) -> Sequence[str]:
    """Returns the paths of an index's config. It may be that of PostgresStore, or have SqliteStore's `text_fields`."""
    _check_keys("index", index, _INDEX_KEYS, "{'fields': ['text']}")
    if index.get("distance_type", "cosine") != "cosine":
        raise ValueError(f"index['distance_type'] is {index['distance_type']!r}: the ledger has only 'cosine'")
    name = "fields" if "fields" in index else "text_fields"
    _check_paths(f"index[{name!r}]", index.get(name))
    return index.get(name) or ["$"]


def _check_keys(name: str, config: object, known: Sequence[str], example: str) -> None:
    if not isinstance(config, Mapping):
        raise TypeError(f"{name} is {config!r}: give a dict, such as {example}")
    for key in config:
        if key not in known:
            raise TypeError(f"{name} has the unknown key {key!r}; {advice_on(str(key), known)}")


def check_ttl_config(config: Any, *, erases: bool) -> None:
    _check_keys("ttl", config, _TTL_KEYS, "{'default_ttl': 60}")
    _check_minutes("ttl['default_ttl']", config.get("default_ttl"))
    check_interval("ttl['sweep_interval_minutes']", config.get("sweep_interval_minutes"))
    if not erases and not config.get("omit_expired", True):
        raise ValueError("with erase=False and ttl['omit_expired'] False, no item would expire: leave one of them out")


def check_interval(name: str, minutes: Any) -> None:
    _check_minutes(name, minutes)
    if minutes is not None and minutes < 0:
        raise ValueError(f"{name} is {minutes!r}: give minutes above 0, or None")


def _check_minutes(name: str, minutes: object) -> None:
    if minutes is not None and not (isinstance(minutes, (int, float)) and abs(minutes) <= _MINUTES_MAX):
        raise ValueError(f"{name} is {minutes!r}: give a number of minutes up to {_MINUTES_MAX:,}, or None")


def _check_item(prefix: str, op: GetOp | PutOp) -> None:
    _check_namespace(prefix, op.namespace)
    if not isinstance(op.key, str):
        raise TypeError(f"the key is of type {type(op.key).__name__}: give text")
    if isinstance(op, PutOp) and op.value is not None:
        if not op.namespace:
            raise InvalidNamespaceError("the namespace is empty: give at least one label")
        _check_minutes("ttl", op.ttl)
        _check_paths("index", None if op.index is False else op.index)


def _check_namespace(prefix: str, namespace: Any) -> None:
    if not isinstance(namespace, (tuple, list)):
        raise InvalidNamespaceError(f"the namespace is {namespace!r}: give a tuple, such as ('users', '7')")
    for label in namespace:
        if not isinstance(label, str) or not label or "." in label or "\0" in label:
            raise InvalidNamespaceError(f"the namespace has the label {label!r}: give text without periods and NUL")
    context_of(prefix, namespace)


def _check_counts(**counts: object) -> None:
    for name, count in counts.items():
        if not isinstance(count, int) or count < 0:
            raise ValueError(f"{name} is {count!r}: give a whole number from 0 on")
