"""Finds the mistakes in an operation, so that a batch fails before it has changed anything."""

from typing import Any

from langgraph.store.base import GetOp, InvalidNamespaceError, ListNamespacesOp, Op, PutOp, SearchOp

from ._filter import check_condition
from ._layout import context_of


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


def check_paths(name: str, paths: Any) -> None:
    if paths is not None and not (isinstance(paths, (list, tuple)) and all(isinstance(path, str) for path in paths)):
        raise TypeError(f"{name} is {paths!r}: give a list of paths, such as ['text']")


def check_no_ttl(prefix: str, ttl: object) -> None:
    if ttl is not None:
        raise NotImplementedError(
            f"ttl is {ttl!r}, but items have no TTL: use the server's retention, such as serve --retain '{prefix}*=30d'"
        )


def _check_item(prefix: str, op: GetOp | PutOp) -> None:
    _check_namespace(prefix, op.namespace)
    if not isinstance(op.key, str):
        raise TypeError(f"the key is of type {type(op.key).__name__}: give text")
    if isinstance(op, PutOp) and op.value is not None:
        if not op.namespace:
            raise InvalidNamespaceError("the namespace is empty: give at least one label")
        check_no_ttl(prefix, op.ttl)
        check_paths("index", None if op.index is False else op.index)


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
