"""The serializers of the two sides of a move."""

import dataclasses
import re
import sys
from collections import deque
from enum import Enum
from pathlib import Path
from typing import Any, NamedTuple

import ormsgpack
from langgraph.checkpoint.serde.base import SerializerProtocol
from langgraph.checkpoint.serde.encrypted import EncryptedSerializer
from langgraph.checkpoint.serde.jsonplus import EXT_DELTA_SNAPSHOT, EXT_NUMPY_ARRAY, JsonPlusSerializer
from langgraph.checkpoint.serde.types import _DeltaSnapshot
from langgraph.store.base import Item
from langgraph.types import Send

from converge_ledger.move._job import MoveError

from .._serde.allowed import PARSING_CLASSES, TypeNotAllowedError, current_module
from .._serde.serializer import LedgerSerializer

# What LangGraph's serializer stores with the name of its class, besides dataclasses and arrays.
_STORED_BASES = (Enum, Item, Path, Send, deque, frozenset, set, *PARSING_CLASSES)
_STORED_METHODS = ("model_dump", "dict", "_asdict", "get_secret_value")


class Serializers(NamedTuple):
    database: SerializerProtocol
    ledger: SerializerProtocol


class _Extension(NamedTuple):
    code: int
    data: bytes


def serializers_for(given: Any, allows_plain: bool) -> Serializers:
    """`given` is the serializer of the user's checkpointer, or None."""
    if isinstance(given, EncryptedSerializer):
        inner = serializers_for(given.serde, allows_plain)
        return Serializers(*(EncryptedSerializer(given.cipher, each) for each in inner))
    if isinstance(given, LedgerSerializer):
        return Serializers(StrictSerializer(allows_plain), given)
    if given is None or (type(given) is JsonPlusSerializer and not given.pickle_fallback):
        return Serializers(StrictSerializer(allows_plain), LedgerSerializer())
    both = StrictSerializer(allows_plain, given) if type(given) is JsonPlusSerializer else given
    return Serializers(both, both)


def with_remedy(error: Exception) -> Exception:
    """The remedies that the saver names are not those of the command."""
    if isinstance(error.__cause__, TypeNotAllowedError):
        remedy = "give --import with its module, or --serde with a LedgerSerializer that lists it"
        subject = str(error.__cause__).partition(" is not allowed")[0]
        if "__main__." in subject:
            remedy = "call converge_ledger.move.main from the script that defines it"
        return MoveError(f"{subject} is unknown: {remedy}")
    if "give LedgerSaver the serde" in str(error):
        return _other_serializer("the ledger")
    return error


class StrictSerializer:
    """Reads as LangGraph's serializer does, but raises where that would return plain data in place of an object."""

    def __init__(self, allows_plain: bool, pickling: JsonPlusSerializer | None = None) -> None:
        self._allows_plain, self._pickling = allows_plain, pickling
        self._classes: dict[tuple[str, str], type] = {}
        self._langgraph = JsonPlusSerializer(allowed_msgpack_modules=None)
        self._javascript = LedgerSerializer()

    def dumps_typed(self, obj: Any) -> tuple[str, bytes]:
        return (self._pickling or self._langgraph).dumps_typed(obj)

    def loads_typed(self, data: tuple[str, bytes]) -> Any:
        kind, payload = data
        if kind == "msgpack":
            return self._unpack(payload)
        if self._pickling:
            return self._pickling.loads_typed(data)
        if kind == "json":
            return self._javascript.loads_typed((kind, payload.encode() if isinstance(payload, str) else payload))
        if kind in ("null", "bytes", "bytearray"):
            return self._langgraph.loads_typed(data)
        raise _other_serializer(f"the database (type {kind!r:.50})")

    def _unpack(self, data: bytes) -> Any:
        # An error inside the hook would lose its message, so extensions are opened afterwards.
        return self._rebuilt(ormsgpack.unpackb(data, ext_hook=_Extension, option=ormsgpack.OPT_NON_STR_KEYS))

    def _rebuilt(self, value: Any) -> Any:
        cls = type(value)
        if cls is dict:
            return {self._rebuilt(key): self._rebuilt(item) for key, item in value.items()}
        if cls is list or cls is tuple:
            return cls(map(self._rebuilt, value))
        return self._object_of(*value) if cls is _Extension else value

    def _object_of(self, code: int, data: bytes) -> Any:
        if code > EXT_DELTA_SNAPSHOT:
            raise MoveError(
                f"it has the msgpack extension type {code}, as a transcript channel does: none is supported"
            )
        content = self._unpack(data)
        if code == EXT_DELTA_SNAPSHOT:
            return _DeltaSnapshot(content)
        module, name = ("numpy", "ndarray") if code == EXT_NUMPY_ARRAY else content[:2]
        cls = self._class_of(module, name)
        if cls is None and not (self._allows_plain and module in sys.modules):
            is_imported = module in sys.modules and module != "__main__"
            remedy = (
                "call the move from the script that defines it" if module == "__main__" else f"give --import {module}"
            )
            remedy = "to copy its fields as plain data, give --allow-plain" if is_imported else remedy
            raise MoveError(f"the class {module}.{name} is unknown: {remedy}")
        if cls is None:
            return content[2]
        value = self._langgraph.loads_typed(("msgpack", ormsgpack.packb(ormsgpack.Ext(code, data))))
        if not (isinstance(value, cls) or self._allows_plain):
            raise MoveError(
                f"the class {module}.{name} refuses a stored value: to copy it as plain data, give --allow-plain"
            )
        return value

    def _class_of(self, module: str, name: str) -> type | None:
        """Stored data cannot name a module to import, a function to call, or a class that holds no data."""
        if (module, name) == ("re", "compile"):
            return re.Pattern
        if (module, name) not in self._classes:
            found = getattr(sys.modules.get(current_module(module)), name, None)
            if not (isinstance(found, type) and _is_stored(found)):
                return None
            self._classes[module, name] = found
            self._langgraph = JsonPlusSerializer(allowed_msgpack_modules=list(self._classes))
        return self._classes[module, name]


def _is_stored(cls: type) -> bool:
    return (
        issubclass(cls, _STORED_BASES)
        or dataclasses.is_dataclass(cls)
        or any(hasattr(cls, name) for name in _STORED_METHODS)
        or (cls.__module__, cls.__name__) == ("numpy", "ndarray")
    )


def _other_serializer(side: str) -> MoveError:
    return MoveError(f"a value in {side} is encrypted, or of another serializer: give --serde MODULE:NAME")
