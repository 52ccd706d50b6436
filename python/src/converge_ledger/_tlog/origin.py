"""Names of logs: `<log name>[@<generation>]` for a log of logs, `<log name>/<context>[@<generation>]` for a context."""

import re
from typing import NamedTuple
from urllib.parse import quote, unquote

from .limits import CONTEXT_BYTES_MAX, LOG_NAME_BYTES_MAX
from .text import parse_decimal

_LOG_NAME = re.compile(rf"[A-Za-z0-9._/-]{{1,{LOG_NAME_BYTES_MAX}}}")


class Log(NamedTuple):
    name: str
    generation: int


def split_generation(origin: str) -> Log | None:
    """The first generation is never written, so `@1` is invalid."""
    name, at, digits = origin.partition("@")
    if not at:
        return Log(name, 1)
    generation = parse_decimal(digits)
    return Log(name, generation) if generation is not None and generation > 1 else None


def parse_node_origin(origin: str) -> Log | None:
    log = split_generation(origin)
    return log if log is not None and _LOG_NAME.fullmatch(log.name) else None


def parse_context_origin(origin: str) -> Log | None:
    """Returns the context id and its generation."""
    log_name, _, segment = origin.rpartition("/")
    log = split_generation(segment)
    if log is None or not _LOG_NAME.fullmatch(log_name):
        return None
    context = unquote(log.name)
    if not 1 <= len(context.encode()) <= CONTEXT_BYTES_MAX or quote(context, safe="") != log.name:
        return None
    return Log(context, log.generation)


def is_above_its_log(generation: int, origin: str) -> bool:
    """Tells if a context began again, in `generation`, while the log with this origin went on."""
    log = split_generation(origin)
    return generation > (1 if log is None else log.generation)


def context_origin(log_name: str, context: str, generation: int) -> str:
    return f"{log_name}/{quote(context, safe='')}{'' if generation == 1 else f'@{generation}'}"
