"""Lists the namespaces that have items."""

from collections import defaultdict
from collections.abc import Sequence
from itertools import compress, takewhile

from langgraph.store.base import ListNamespacesOp, MatchCondition

from converge_ledger import AsyncLedger

from ._concurrently import concurrently
from ._items import has_items
from ._layout import context_of, namespace_of

_Namespace = tuple[str, ...]


async def list_namespaces(ledger: AsyncLedger, prefix: str, op: ListNamespacesOp) -> list[_Namespace]:
    groups = await _contexts_by_namespace(ledger, prefix, op)

    async def is_used(namespace: _Namespace) -> bool:
        for context in groups[namespace]:
            if await has_items(ledger, context):
                return True
        return False

    candidates, checked = sorted(groups), 0
    found: list[_Namespace] = []
    while following := candidates[checked : checked + op.offset + op.limit - len(found)]:
        found.extend(compress(following, await concurrently(following, is_used)))
        checked += len(following)
    return found[op.offset :]


async def _contexts_by_namespace(ledger: AsyncLedger, prefix: str, op: ListNamespacesOp) -> dict[_Namespace, list[str]]:
    """Ids sort unlike labels, so all ids below the labels before the first wildcard are listed."""
    conditions = op.match_conditions or ()
    path = next((condition.path for condition in conditions if condition.match_type == "prefix"), ())
    fixed = tuple(takewhile(lambda label: label != "*", path))
    groups = defaultdict(list)
    async for info in ledger.list(prefix=context_of(prefix, fixed), on_unanswered=_refuse_gaps):
        labels = namespace_of(prefix, info.context)
        if labels and all(_matches(labels, condition) for condition in conditions):
            groups[labels[: op.max_depth]].append(info.context)
    return groups


def _refuse_gaps(nodes: Sequence[str]) -> None:
    raise RuntimeError(f"namespaces may be missing, because {', '.join(nodes)} did not answer: try again later")


def _matches(labels: _Namespace, condition: MatchCondition) -> bool:
    path = condition.path
    start = 0 if condition.match_type == "prefix" else len(labels) - len(path)
    return len(path) <= len(labels) and all(label in ("*", labels[start + at]) for at, label in enumerate(path))
