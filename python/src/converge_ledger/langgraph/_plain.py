"""
Checks of stored values that the saver uses itself. They go by `type`, since `isinstance`, `==` and `match` can call
methods of the object that stored data has put there.
"""

from typing import Any

from ._serde.allowed import PARSING_CLASSES
from ._serde.dict_kinds import is_dict

_USUAL_SCALARS = str, float, int, bool, type(None)


def is_text(value: Any) -> bool:
    """Nodes and channels can be named by the members of an enum."""
    return issubclass(type(value), str)


def is_scalar(value: Any) -> bool:
    """Stored data can give no object of a subclass of these types, except an enum's member or one of a listed class."""
    return value is None or issubclass(type(value), (str, int, float, bytes)) or type(value) in PARSING_CLASSES


def is_plain(value: Any) -> bool:
    """Tells if a value has only scalars and built-in containers."""
    waiting = [value]
    while waiting:
        item = waiting.pop()
        if type(item) in _USUAL_SCALARS:
            continue
        if is_dict(item):
            waiting += [*item, *item.values()]
        elif type(item) in (list, tuple, set, frozenset):
            waiting += item
        elif not is_scalar(item):
            return False
    return True
