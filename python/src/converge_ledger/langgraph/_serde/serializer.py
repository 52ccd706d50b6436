import json
from collections.abc import Iterable
from typing import Any

from .allowed import AllowedTypes
from .messages import DEFAULTS
from .packed import unpack
from .packing import pack
from .trees import NotJsonError, has_only_built_in_types, tree_of, value_of

_encode = json.JSONEncoder(ensure_ascii=False, allow_nan=False, check_circular=False, separators=(",", ":")).encode


class LedgerSerializer:
    """Writes JSON if that gives the value back, and msgpack otherwise."""

    def __init__(self, types: Iterable[type] = ()) -> None:
        self.allowed = AllowedTypes(types)

    def dumps_typed(self, obj: Any) -> tuple[str, bytes]:
        if type(obj) is bytes or type(obj) is bytearray:
            return type(obj).__name__, bytes(obj)
        if obj is None:
            return "json", b"null"
        begins_with_message = type(obj) is list and obj and type(obj[0]) in DEFAULTS
        if not begins_with_message and has_only_built_in_types(obj):
            try:
                text = text_of(obj)
                if not _may_have_records(text):
                    return "json", text
            except TypeError, ValueError:
                # The value has bytes, or numbers that are not finite.
                pass
        try:
            return "json", text_of(tree_of(obj, self.allowed))
        except NotJsonError:
            return "msgpack", pack(obj, self.allowed)

    def loads_typed(self, data: tuple[str, bytes]) -> Any:
        kind, payload = data
        if kind == "json":
            tree = json.loads(payload)
            return value_of(tree, self.allowed) if _may_have_records(payload) else tree
        if kind == "msgpack":
            return unpack(payload, self.allowed)
        if kind == "bytes":
            return payload
        if kind == "bytearray":
            return bytearray(payload)
        raise ValueError(f"the serialization type {kind!r:.200} is unknown: give LedgerSaver the serde that wrote it")


def text_of(tree: Any) -> bytes:
    # A lone surrogate has no UTF-8, and becomes its JSON escape.
    return _encode(tree).encode(errors="backslashreplace")


def _may_have_records(text: bytes) -> bool:
    return b'"lc"' in text or b'"__lc_escaped__"' in text
