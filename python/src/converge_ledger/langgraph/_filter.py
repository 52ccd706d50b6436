from collections.abc import Mapping
from typing import Any

from ._plain import is_plain
from ._serde.dict_kinds import is_dict


def matches_filter(value: Any, wanted: object) -> bool:
    """
    Tells if metadata contains a filter, as `@>` does in PostgreSQL: dicts and lists may have more.
    A stored object is compared only if the filter has one of its class there.
    """
    cls = type(value)
    if isinstance(wanted, Mapping):
        return is_dict(value) and all(
            name in value and matches_filter(value[name], each) for name, each in wanted.items()
        )
    if isinstance(wanted, (list, tuple)):
        if not issubclass(cls, (list, tuple)):
            return False
        # The class of a named tuple can have its own `__iter__`.
        items = list(tuple.__iter__(value)) if issubclass(cls, tuple) else value
        return all(any(matches_filter(item, each) for item in items) for each in wanted)
    return (cls is type(wanted) or is_plain(value)) and value == wanted and (cls is bool) == isinstance(wanted, bool)
