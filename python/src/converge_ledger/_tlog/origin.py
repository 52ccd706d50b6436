"""Names of logs: `<log name>[@<generation>]` for a log of logs, `<log name>/<context>[@<generation>]` for a context."""

import re
from hashlib import sha256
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


def hashed_origin(ledger: Log, context: str) -> str:
    """Returns the origin under which witnesses cosign one context. It is the same on all nodes of a ledger."""
    digest = sha256(f"converge-ledger/context-origin/v1\n{ledger.name}\n{context}".encode()).hexdigest()
    return f"{ledger.name}:context:{digest}{'' if ledger.generation == 1 else f'@{ledger.generation}'}"


def parse_hashed_origin(origin: str) -> Log | None:
    """Returns the ledger name and the generation."""
    parts = re.fullmatch(r"([^:@]+):context:[0-9a-f]{64}(@[0-9]+)?", origin)
    return None if parts is None else parse_node_origin(parts[1] + (parts[2] or ""))


def ledger_name_of(log_origin: str) -> str | None:
    """Returns all of the origin of a log of logs before the node name."""
    log = parse_node_origin(log_origin)
    ledger_name, _, node_name = ("" if log is None else log.name).rpartition("/")
    return ledger_name if ledger_name and node_name else None


def began_again(generation: int, origin: str) -> bool:
    """Tells if a context began again in a way that the auditor's keys do not show."""
    hashed = parse_hashed_origin(origin)
    if hashed is not None:
        return hashed.generation > 1
    log = split_generation(origin)
    return generation > (1 if log is None else log.generation)


def context_origin(log_name: str, context: str, generation: int) -> str:
    return f"{log_name}/{quote(context, safe='')}{'' if generation == 1 else f'@{generation}'}"
