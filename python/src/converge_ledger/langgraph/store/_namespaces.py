"""Lists the namespaces that have items."""

from collections import defaultdict
from collections.abc import Sequence
from itertools import compress, takewhile

from langgraph.store.base import ListNamespacesOp, MatchCondition

from converge_ledger import AsyncLedger
from converge_ledger._adapters.concurrently import concurrently

from ._items import has_items
from ._layout import context_of, namespace_of

_PAGE_CONTEXTS = 1000

_Namespace = tuple[str, ...]


async def list_namespaces(
    ledger: AsyncLedger, prefix: str, op: ListNamespacesOp, *, omit_expired: bool
) -> list[_Namespace]:
    """Ids sort unlike labels. Less than a page is sorted by labels, and more keep the order of their ids."""
    path = next((each.path for each in op.match_conditions or () if each.match_type == "prefix"), ())
    below = context_of(prefix, tuple(takewhile(lambda label: label != "*", path)))
    wanted, after = op.offset + op.limit, ""
    found: list[_Namespace] = []
    while len(found) < wanted:
        page = [info.context async for info in ledger.list(below, start_after=after, limit=_PAGE_CONTEXTS)]
        groups = _contexts_by_namespace(prefix, page, op)
        is_last = len(page) < _PAGE_CONTEXTS
        if is_last and not after:
            groups = dict(sorted(groups.items()))
        found += await _first_used(ledger, groups, wanted - len(found), omit_expired=omit_expired)
        if is_last or found == [()]:
            break
        after = page[-1]
        if found and len(found[-1]) == op.max_depth:
            # The other contexts below this namespace add nothing. "0" is the character after "/".
            after = max(after, context_of(prefix, found[-1])[:-1] + "0")
    return found[op.offset :]


def _contexts_by_namespace(prefix: str, contexts: Sequence[str], op: ListNamespacesOp) -> dict[_Namespace, list[str]]:
    groups = defaultdict(list)
    for context in contexts:
        labels = namespace_of(prefix, context)
        if labels and all(_matches(labels, condition) for condition in op.match_conditions or ()):
            groups[labels[: op.max_depth]].append(context)
    return groups


async def _first_used(
    ledger: AsyncLedger, groups: dict[_Namespace, list[str]], count: int, *, omit_expired: bool
) -> list[_Namespace]:
    async def is_used(namespace: _Namespace) -> bool:
        for context in groups[namespace]:
            if await has_items(ledger, context, omit_expired=omit_expired):
                return True
        return False

    candidates, checked = list(groups), 0
    found: list[_Namespace] = []
    while following := candidates[checked : checked + count - len(found)]:
        found.extend(compress(following, await concurrently(following, is_used)))
        checked += len(following)
    return found


def _matches(labels: _Namespace, condition: MatchCondition) -> bool:
    path = condition.path
    start = 0 if condition.match_type == "prefix" else len(labels) - len(path)
    return len(path) <= len(labels) and all(label in ("*", labels[start + at]) for at, label in enumerate(path))
