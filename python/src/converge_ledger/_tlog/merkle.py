"""Inclusion proofs of RFC 9162, section 2.1.3.2."""

from collections.abc import Sequence
from hashlib import sha256


def leaf_hash(record: bytes) -> bytes:
    return sha256(b"\x00" + record).digest()


def is_included(record: bytes, index: int, path: Sequence[bytes], size: int, root: bytes) -> bool:
    """Tells whether `path`, from the leaf's sibling upwards, leads from leaf `index` to the root of `size` leaves."""
    return has_leaf(leaf_hash(record), index, path, size, root)


def has_leaf(leaf: bytes, index: int, path: Sequence[bytes], size: int, root: bytes) -> bool:
    if not 0 <= index < size:
        return False
    node, last = leaf, size - 1
    siblings = iter(path)
    while last > 0:
        # A last node without a sibling moves up unchanged.
        if index % 2 == 1 or index < last:
            sibling = next(siblings, None)
            if sibling is None:
                return False
            node = sha256(b"\x01" + (sibling + node if index % 2 == 1 else node + sibling)).digest()
        index, last = index // 2, last // 2
    return next(siblings, None) is None and node == root
