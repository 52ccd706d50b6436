"""Verifier keys, `<name>+<key id>+<base64 of type and public key>`: https://c2sp.org/signed-note"""

import hashlib
import re
from dataclasses import dataclass

from .limits import VERIFIER_KEY_LENGTH_MAX
from .refusal import VerificationError, quote, refused
from .text import as_written, exceeds_length, parse_base64

LOG_KEY = 1
WITNESS_KEY = 4
KEY_ID_BYTES = 4
_PUBLIC_KEY_BYTES = 32
# A plus, Unicode's White_Space and Cc, and surrogates are excluded.
_KEY_NAME = re.compile(r"[^+\x00-\x20\x7f-\xa0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000\ud800-\udfff]+")


@dataclass(frozen=True)
class VerifierKey:
    name: str
    #: Ed25519.
    public_key: bytes
    #: `<name>+<key id>`, by which a signature names its key.
    signer: str


def verifier_key(name: str, public_key: bytes, key_type: int = LOG_KEY) -> VerifierKey:
    key_id = hashlib.sha256(f"{name}\n".encode() + bytes([key_type]) + public_key).digest()[:KEY_ID_BYTES]
    return VerifierKey(name, public_key, f"{name}+{key_id.hex()}")


def is_key_name(name: str) -> bool:
    return _KEY_NAME.fullmatch(name) is not None


def parse_verifier_key(received: str, key_type: int = LOG_KEY) -> VerifierKey:
    text = as_written(received)
    if exceeds_length(text, VERIFIER_KEY_LENGTH_MAX):
        raise _invalid(text, f"has more than {VERIFIER_KEY_LENGTH_MAX} characters")
    parts = text.split("+", 2)
    if len(parts) < 3:
        raise _invalid(text, "is not <name>+<key id>+<key>; give the name of a file as a pathlib.Path")
    name, key_id, encoded = parts
    if not is_key_name(name):
        raise _invalid(text, "has an empty name or one with spaces")
    typed = parse_base64(encoded)
    if typed is None:
        raise _invalid(text, "has a key that is not base64")
    if len(typed) != 1 + _PUBLIC_KEY_BYTES or typed[0] != key_type:
        raise _invalid(text, f"is not an Ed25519 key of type {key_type} with {_PUBLIC_KEY_BYTES} bytes")
    key = verifier_key(name, typed[1:], key_type)
    if key.signer != f"{name}+{key_id}":
        raise _invalid(text, f"has the key id {quote(key_id)}, and its name and key give {key.signer[-8:]}")
    return key


def _invalid(text: str, fault: str) -> VerificationError:
    return refused("VERIFIER_KEY_INVALID", f"verifier key {quote(text)} {fault}", field="key")
