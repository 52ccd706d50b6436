"""Reads the time and digest of an RFC 3161 TimeStampResp. Does not check its signature."""

import re
from datetime import datetime, timedelta
from typing import NamedTuple

from . import der
from .der import DerReader, malformed, small_integer
from .limits import HASH_BYTES, TIMESTAMP_BYTES_MAX

_SHA256_OID = bytes.fromhex("608648016503040201")
_SIGNED_DATA_OID = bytes.fromhex("2a864886f70d010702")
_TST_INFO_OID = bytes.fromhex("2a864886f70d0109100104")
_GRANTED_WITH_MODIFICATIONS = 1
_GENERALIZED_TIME = re.compile(rb"(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)(?:\.(\d+))?Z")


class Timestamp(NamedTuple):
    #: The authority's time plus the accuracy that it states, rounded up.
    time_ms: int
    digest: bytes


def read_timestamp(response: bytes) -> Timestamp:
    if len(response) > TIMESTAMP_BYTES_MAX:
        raise malformed(f"has more than {TIMESTAMP_BYTES_MAX} bytes")
    outer = DerReader(response).enter_last()
    status = small_integer(outer.enter().take(der.INTEGER))
    if status > _GRANTED_WITH_MODIFICATIONS:
        raise malformed(f"was not granted (status {status})")
    token = outer.enter_last()
    if token.take(der.OID) != _SIGNED_DATA_OID:
        raise malformed("is not signed data")
    data = token.enter_last(der.CONSTRUCTED).enter_last()
    data.take(der.INTEGER)  # version
    data.take(der.SET)  # digestAlgorithms
    content = data.enter()
    if content.take(der.OID) != _TST_INFO_OID:
        raise malformed("signs something other than a time")
    info = content.enter_last(der.CONSTRUCTED).enter_last(der.OCTETS).enter_last()
    data.optional(der.CONSTRUCTED)  # certificates
    data.optional(der.CONSTRUCTED + 1)  # crls
    data.enter_last(der.SET).take_last(der.SEQUENCE)  # signerInfos
    return _read_info(info)


def _read_info(info: DerReader) -> Timestamp:
    if small_integer(info.take(der.INTEGER)) != 1:
        raise malformed("is not of version 1")
    info.take(der.OID)  # policy
    imprint = info.enter()
    algorithm = imprint.enter()
    digest = imprint.take_last(der.OCTETS)
    if algorithm.take(der.OID) != _SHA256_OID or len(digest) != HASH_BYTES:
        raise malformed("is of a digest that is not SHA-256")
    algorithm.optional(der.NULL)
    algorithm.end()
    info.take(der.INTEGER)  # serialNumber
    micros = _read_micros(info.take(der.TIME))
    accuracy = DerReader(info.optional(der.SEQUENCE) or b"")
    for tag, unit in ((der.INTEGER, 1_000_000), (der.PRIMITIVE, 1000), (der.PRIMITIVE + 1, 1)):
        micros += unit * small_integer(accuracy.optional(tag))
    accuracy.end()
    for tag in (der.BOOLEAN, der.INTEGER, der.CONSTRUCTED, der.CONSTRUCTED + 1):  # ordering, nonce, tsa, extensions
        info.optional(tag)
    info.end()
    return Timestamp(-(-micros // 1000), digest)


def _read_micros(content: bytes) -> int:
    """Returns a GeneralizedTime in microseconds since 1970, rounded up."""
    found = _GENERALIZED_TIME.fullmatch(content)
    if found is None:
        raise malformed("has a time that is not valid")
    year, month, day, hour, minute, second = map(int, found.groups()[:6])
    try:
        since_1970 = datetime(year, month, day, hour, minute, second) - datetime(1970, 1, 1)
    except ValueError:
        raise malformed("has a time that is not valid") from None
    fraction = (found[7] or b"").ljust(6, b"0")
    return since_1970 // timedelta(microseconds=1) + int(fraction[:6]) + bool(fraction[6:].strip(b"0"))
