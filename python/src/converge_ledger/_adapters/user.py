"""The id of a conversation's user, which adapters record in the metadata of entries, where no serializer hides it."""

import re
from collections.abc import Callable, Mapping
from numbers import Integral
from typing import cast
from uuid import UUID

USER = "user"
"""The name in the metadata."""
UserId = str | int | UUID | None
"""None and the empty string name no user."""

_ID_LENGTH_MAX = 1024
_NUMBER_END = 10**_ID_LENGTH_MAX
_UNSTORABLE = re.compile(r"[\x00\ud800-\udfff]")


def user_metadata(user: str | None) -> dict[str, str]:
    return {} if user is None else {USER: user}


def user_text(value: object) -> str | None:
    """Returns None for a value that is no id."""
    if value is None:
        return None
    # `isinstance` would evaluate a lazy proxy, which may raise.
    kind = type(value)
    if issubclass(kind, str):
        # Unlike `str`, this gives the value of an enum's member.
        text = str.__str__(cast(str, value))
        return text if 0 < len(text) <= _ID_LENGTH_MAX and not _UNSTORABLE.search(text) else None
    if kind is not bool and issubclass(kind, Integral):
        number = int(cast(Integral, value))
        return str(number) if abs(number) < _NUMBER_END else None
    return str(value) if issubclass(kind, UUID) else None


def given_user(value: UserId) -> str | None:
    """Checks a value of the option `user_id`."""
    text = user_text(value)
    if text is None and value not in (None, ""):
        raise TypeError(
            f"user_id is an unusable {type(value).__name__}: "
            f"give an int, a UUID, or valid text of at most {_ID_LENGTH_MAX} characters"
        )
    return text


class UserOption[Subject]:
    """One user, who is checked at once, or a function that returns the user of each write."""

    def __init__(self, option: UserId | Callable[[Subject], UserId]) -> None:
        self._option = option if callable(option) else given_user(option)

    def of(self, subject: Subject) -> str | None:
        return given_user(self._option(subject)) if callable(self._option) else self._option


def user_id_in(*holders: object, names: tuple[str, ...] = ("user_id", "userId")) -> str | None:
    """Returns the first usable id."""
    for holder in holders:
        if holder is None or (type(holder) is dict and holder.keys().isdisjoint(names)):
            continue
        for name in names:
            if user := user_text(member_of(holder, name)):
                return user
    return None


def user_of_run_context(context: object) -> str | None:
    """Takes the application's object for a run. A text in its `user` may be a database's login, and does not count."""
    return user_id_in(context) or user_text(member_of(member_of(context, "user"), "id"))


def member_of(holder: object, name: str) -> object:
    """Never raises, although a property of the application may."""
    try:
        return holder.get(name) if isinstance(holder, Mapping) else getattr(holder, name, None)
    except Exception:
        return None
