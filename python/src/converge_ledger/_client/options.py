"""Refuses the keyword arguments that a call would misread, and names the option that a misspelt one stands for."""

import functools
import inspect
import re
from collections.abc import Callable, Collection, Mapping
from types import FunctionType
from typing import Any

from .selection import Selection

# Names for the same thing in the clients, plain HTTP, the command and other libraries, as `_plain_name` gives them.
_SYNONYMS = (
    "text q query search words",
    "timezone tz zone",
    "during period since",
    "since from start",
    "until to end",
    "after aftersequence startafter since cursor",
    "limit top n max count size pagesize",
    "sort order orderby sortby",
    "where filter",
    "by author",
    "changedfile file path",
    "agent service",
    "newestfirst newest reverse",
    "note comment",
    "feedback flagged",
    "metadata meta",
    "value payload data",
    "url baseurl endpoint server address client ledger",
    "token apikey",
)
_LIKENESS_MIN = 0.75


def checks_options[Class: type](cls: Class) -> Class:
    """Makes the constructor and the public methods of a class check their keyword arguments."""
    for name, member in list(vars(cls).items()):
        if isinstance(member, FunctionType) and (name == "__init__" or not name.startswith("_")):
            setattr(cls, name, checked_call(member))
    return cls


def checked_call[**P, T](function: Callable[P, T]) -> Callable[P, T]:
    """Makes a function check its keyword arguments. With `**selection` it has those of a Selection too."""
    code = function.__code__
    count = code.co_argcount + code.co_kwonlyargcount
    names = set(code.co_varnames[:count]) - {"self"}
    if code.co_flags & inspect.CO_VARKEYWORDS:
        if code.co_varnames[count + bool(code.co_flags & inspect.CO_VARARGS)] != "selection":
            return function
        names |= Selection.__optional_keys__
    call = function.__qualname__.removesuffix(".__init__").rpartition(".")[2]
    defaults = function.__kwdefaults__ or {}

    @functools.wraps(function)
    def checked(*arguments: P.args, **options: P.kwargs) -> T:
        for name, value in options.items():
            if name not in names:
                raise TypeError(f"{call}() got an unexpected keyword argument {name!r}; {advice_on(name, names)}")
            _check_value(name, value, defaults)
        return function(*arguments, **options)

    return inspect.markcoroutinefunction(checked) if inspect.iscoroutinefunction(function) else checked


def likely_option(given: str, names: Collection[str]) -> str | None:
    """Returns the one of `names` that was probably meant."""
    import difflib

    plain, known = _plain_name(given), {_plain_name(name): name for name in sorted(names)}
    candidates = [
        *(name for name in known if name == plain),
        *(name for name in known if _stem_of(name) == _stem_of(plain)),
        *(name for group in _SYNONYMS if plain in group.split() for name in group.split() if name in known),
        *difflib.get_close_matches(plain, known, cutoff=_LIKENESS_MIN),
    ]
    return known[candidates[0]] if candidates else None


def _check_value(name: str, value: object, defaults: Mapping[str, Any]) -> None:
    default = defaults.get(name)
    if value is None:
        # A variable that is None by mistake must not select everybody's data.
        if name == "user":
            raise TypeError("user is None: give a user's id, or leave it out")
        if default is not True:
            return
    if isinstance(default, bool) and value not in (True, False):
        raise TypeError(f"{name} is of type {type(value).__name__}: give True or False")
    if name.startswith("on_") and not callable(value):
        raise TypeError(f"{name} is of type {type(value).__name__}: give a function")


def advice_on(given: str, names: Collection[str]) -> str:
    likely = likely_option(given, names)
    return f"did you mean {likely}?" if likely else f"it takes {', '.join(sorted(names)) or 'none'}"


def _plain_name(name: str) -> str:
    return name[:64].replace("_", "").lower()


def _stem_of(plain: str) -> str:
    """`userid` is `user`, `timeoutms` is `timeout`, and `keys` is `key`."""
    return re.sub(r"(?<=...)(?:ids?|name|[mn]?s)$", "", plain)
