from __future__ import annotations

from collections.abc import Mapping


def matches_filter(value: object, wanted: object) -> bool:
    """Tells if metadata contains a filter, as `@>` does in PostgreSQL: dicts and lists may have more."""
    if isinstance(wanted, Mapping):
        return isinstance(value, Mapping) and all(
            name in value and matches_filter(value[name], each) for name, each in wanted.items()
        )
    if isinstance(wanted, (list, tuple)):
        return isinstance(value, (list, tuple)) and all(
            any(matches_filter(item, each) for item in value) for each in wanted
        )
    return value == wanted and isinstance(value, bool) == isinstance(wanted, bool)
