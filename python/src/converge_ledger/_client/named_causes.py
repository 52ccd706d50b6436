"""The argument `causes`: the objects that stand for an entry, and the limits of one entry's causes."""

from collections.abc import Collection, Iterable, Iterator, Mapping

from .._errors import LedgerError
from .arguments import checked_number, checked_text
from .cause import Cause, parse_reference, stored_size
from .entry import Entry, Receipt, Stamp
from .search import FoundEntry, SearchResult

EntryLike = Entry | Receipt | FoundEntry | Cause | str
"""An entry, a receipt, a hit or its neighbour, an element of `Entry.causes` or of `why`, or `"context@sequence"`."""

type Causes = EntryLike | Collection[EntryLike] | SearchResult

_CAUSES_MAX, _CAUSES_BYTES_MAX = 64, 32 * 1024
_REMEDY = 'give an entry, a receipt, a search hit, or text such as "orders@5"'


def cause_of(name: str, given: object) -> Cause:
    if isinstance(given, FoundEntry):
        given = given.entry
    if isinstance(given, (Stamp, Cause)):
        context = checked_text(f"the context of {name}", given.context)
        sequence = checked_number(f"the sequence of {name}", given.sequence, least=1, most=2**53 - 1)
        if not isinstance(given.content_hash, bytes) or len(given.content_hash) not in (0, 32):
            raise ValueError(f"the content_hash of {name} is not 32 bytes: give the entry's own, or none")
        return Cause(context, sequence, given.content_hash)
    if not isinstance(given, str):
        raise TypeError(f"{name} is of type {type(given).__name__}: {_REMEDY}")
    if (cause := parse_reference(checked_text(name, given))) is None:
        raise ValueError(f"{name} is {given[:128]!r}, not CONTEXT@SEQUENCE: {_REMEDY}")
    return cause


def checked_causes(given: object) -> tuple[Cause, ...]:
    """Returns each cause once, in the given order."""
    if isinstance(given, Iterator):
        # A second entry or a second attempt would get no causes, and no error.
        raise TypeError("causes is an iterator, which can be read only once: give a list")
    if isinstance(given, Iterable) and not isinstance(given, (str, bytes, bytearray, Mapping)):
        named = [cause_of(f"causes[{at}]", each) for at, each in enumerate(given)]
    else:
        named = [cause_of("causes", given)]
    hashed = {str(cause): cause for cause in named if cause.content_hash}
    causes = tuple(dict.fromkeys(cause if cause.content_hash else hashed.get(str(cause), cause) for cause in named))
    if len(causes) > _CAUSES_MAX:
        raise _too_many(f"the entry has {len(causes)} causes", len(causes), _CAUSES_MAX)
    if (size := stored_size(causes)) > _CAUSES_BYTES_MAX:
        raise _too_many(f"the causes take {size} bytes", size, _CAUSES_BYTES_MAX)
    return causes


def _too_many(fact: str, value: int, limit: int) -> LedgerError:
    """Returns the server's refusal, for a request that is not worth sending."""
    remedy = "name the entries that matter most, or append entries that each name some of them, and name those"
    return LedgerError(
        f"{fact}, more than {limit}; {remedy}",
        code="INVALID_ARGUMENT",
        reason="CAUSES_TOO_MANY",
        remedy=remedy,
        field="causes",
        value=str(value),
        limit=str(limit),
    )
