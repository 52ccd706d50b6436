"""Reads the entries of a chain in runs of adjacent ones, and derives their inclusion proofs."""

from base64 import b64decode
from collections.abc import Awaitable, Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from hashlib import sha256
from itertools import batched

from .._runtime import gather
from .._tlog.chain_file import check_bound
from .._tlog.erasure_record import ERASURE_KEY, recorded_erasure
from .._tlog.limits import CHAIN_BYTES_MAX
from .._wire.transport import Transport
from .entry import Entry
from .reads import Range, Reader

Place = tuple[str, int]
#: The level above the leaves, and the index in that level.
_Node = tuple[int, int]

_PROVE_INCLUSION = "/converge.ledger.v1.IntegrityService/ProveInclusion"
# Reading this many unrelated entries between two of the chain is cheaper than further calls.
_GAP_MAX = 8
_CALLS_MAX = 8


@dataclass(eq=False)
class _Run:
    context: str
    #: Those that are wanted, in order.
    sequences: list[int]
    nodes: dict[_Node, bytes] = field(default_factory=dict)


class ChainReader:
    def __init__(self, transport: Transport, reader: Reader) -> None:
        self._transport, self._reader = transport, reader
        self._runs: dict[Place, _Run] = {}
        self._payload_bytes = 0
        self.entries: dict[Place, Entry] = {}

    async def read(self, places: Iterable[Place]) -> None:
        runs: list[_Run] = []
        for context, sequence in sorted(set(places)):
            if not runs or runs[-1].context != context or sequence - runs[-1].sequences[-1] > _GAP_MAX + 1:
                runs.append(_Run(context, []))
            runs[-1].sequences.append(sequence)
        await in_batches(runs, self._read_run)

    async def _read_run(self, run: _Run) -> None:
        first, last, wanted = run.sequences[0], run.sequences[-1], set(run.sequences)
        async for entry in self._reader.entries(Range(run.context, after=first - 1, limit=last - first + 1)):
            run.nodes[0, entry.sequence - 1] = entry.content_hash
            if entry.sequence in wanted:
                self._keep(entry, run)

    def _keep(self, entry: Entry, run: _Run) -> None:
        self._payload_bytes += len(entry.payload)
        # The file has them in base64.
        check_bound(self._payload_bytes * 4 // 3, CHAIN_BYTES_MAX, "bytes")
        self.entries[entry.context, entry.sequence] = entry
        self._runs[entry.context, entry.sequence] = run

    async def erasure_record(self, erased: Entry, named_sequence: int) -> Entry | None:
        named = self.entries.get((erased.context, named_sequence))
        if named is not None and _records(named, erased):
            return named
        # A record that was re-appended after a fork is elsewhere than the entry says.
        async for entry in self._reader.entries(Range(erased.context, key=ERASURE_KEY, after=erased.sequence)):
            if _records(entry, erased):
                if (entry.context, entry.sequence) not in self.entries:
                    self._keep(entry, _Run(entry.context, [entry.sequence]))
                return entry
        return None

    async def paths(self, places: Sequence[Place], sizes: dict[str, int]) -> dict[Place, tuple[bytes, ...]]:
        """The paths of a run's first and last entry have every node outside the run."""

        async def ask_for_ends(run: _Run) -> None:
            size = sizes[run.context]
            for sequence in {run.sequences[0], min(size, run.sequences[-1])}:
                request = {"contextId": run.context, "sequence": str(sequence), "treeSize": str(size)}
                answer = await self._transport.call(_PROVE_INCLUSION, request)
                hashes = map(b64decode, answer["proof"].get("hashes", ()))
                run.nodes.update(zip(_siblings(sequence, size), hashes, strict=True))

        def path_of(context: str, sequence: int) -> tuple[bytes, ...]:
            nodes, size = self._runs[context, sequence].nodes, sizes[context]
            return tuple(_hash_of(node, size, nodes) for node in _siblings(sequence, size))

        await in_batches([*dict.fromkeys(self._runs[place] for place in places)], ask_for_ends)
        return {place: path_of(*place) for place in places}


def _records(entry: Entry, erased: Entry) -> bool:
    erasure = recorded_erasure(entry.sequence, entry.key, entry.metadata, entry.payload)
    return erasure is not None and erased.sequence in erasure.sequences


def _siblings(sequence: int, size: int) -> Iterator[_Node]:
    for level in range((size - 1).bit_length()):
        index = ((sequence - 1) >> level) ^ 1
        if index << level < size:
            yield level, index


def _hash_of(node: _Node, size: int, nodes: dict[_Node, bytes]) -> bytes:
    level, index = node
    if level > 0 and node not in nodes:
        left = _hash_of((level - 1, 2 * index), size, nodes)
        has_right = (2 * index + 1) << (level - 1) < size
        right = _hash_of((level - 1, 2 * index + 1), size, nodes) if has_right else None
        nodes[node] = left if right is None else sha256(b"\x01" + left + right).digest()
    return nodes[node]


async def in_batches[Item, Result](items: Sequence[Item], work: Callable[[Item], Awaitable[Result]]) -> list[Result]:
    """Runs `work` on a few items at a time, and returns the results in order."""

    async def run(item: Item) -> Result:
        return await work(item)

    results: list[Result] = []
    for batch in batched(items, _CALLS_MAX, strict=False):
        results += await gather(*map(run, batch))
    return results
