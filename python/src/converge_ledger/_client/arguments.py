"""Checks of arguments that the server could refuse only with a message about JSON."""

import operator
from typing import SupportsIndex


def checked_text(name: str, value: object) -> str:
    if not isinstance(value, str):
        raise TypeError(f"{name} is of type {type(value).__name__}: give text")
    if not value.isascii():
        utf8(name, value)
    return value


def optional_text(name: str, value: object) -> str:
    return "" if value is None else checked_text(name, value)


def checked_prefix(value: object) -> str:
    """For calls that read: a final star stands for any rest, as in scopes."""
    return checked_text("prefix", value).removesuffix("*")


def filter_text(name: str, value: object) -> str:
    """The server would take an empty filter for none, and answer with everything."""
    if value == "":
        raise ValueError(f"{name} is empty: give a value, or leave it out")
    return optional_text(name, value)


def checked_flag(name: str, value: object) -> bool:
    if not isinstance(value, bool):
        raise TypeError(f"{name} is of type {type(value).__name__}: give True or False")
    return value


def utf8(name: str, text: str) -> bytes:
    try:
        return text.encode()
    except UnicodeEncodeError as error:
        cause = f"{name} has a lone surrogate at index {error.start}, which has no UTF-8"
        raise ValueError(f"{cause}: replace it, or give bytes or JSON") from None


def checked_number(name: str, value: object, least: int = 0, most: int = 2**63 - 1) -> int:
    if type(value) is int and least <= value <= most:
        return value
    if isinstance(value, bool) or not isinstance(value, (int, SupportsIndex)):
        raise TypeError(f"{name} is of type {type(value).__name__}: give a whole number")
    number = operator.index(value)
    if not least <= number <= most:
        raise ValueError(f"{name} is {number}: give a whole number from {least} to {most}")
    return number


def checked_seconds(name: str, value: object) -> float:
    if isinstance(value, bool) or not isinstance(value, (int, float)) or not value >= 0:
        raise ValueError(f"{name} is {value!r}: give a number of seconds from 0 on")
    return float(value)
