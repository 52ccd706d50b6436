"""A worker that goes on after a crash: a watch of many contexts whose position the ledger keeps."""

from collections.abc import Callable

from .._errors import LedgerError
from .._wire.transport import Transport
from .arguments import checked_number, checked_prefix, checked_seconds, checked_text
from .consumer_position import SaveRules
from .consumers import get_consumer
from .entry import FollowedEntry
from .notice import Notice, OnNotice, deliver, erasure_warnings, rationed_warnings
from .worker_run import Worker, WorkerRun

_SHARES_MAX = 50


async def consume(
    transport: Transport,
    name: str,
    handler: Callable[[FollowedEntry], object],
    *,
    prefix: str,
    key: str | None,
    concurrency: int,
    share: tuple[int, int] | None,
    until_caught_up: bool,
    save_after: float,
    save_after_entries: int | None,
    on_notice: OnNotice | None,
    on_erased: OnNotice | None,
) -> None:
    if not callable(handler):
        raise TypeError("the handler is no function: call consume(name, handler, prefix=...)")
    name = _share_name(checked_text("name", name), share)
    concurrency = checked_number("concurrency", concurrency, least=1, most=2**31 - 1)
    entries = max(1000, 4 * concurrency) if save_after_entries is None else save_after_entries
    warn_of_worker, warn_of_entry = rationed_warnings(), rationed_warnings()
    saves = SaveRules(
        name,
        checked_prefix(prefix),
        key,
        checked_seconds("save_after", save_after),
        checked_number("save_after_entries", entries, least=1),
        lambda: warn_of_worker(
            f"another worker saves under the name {name!r}, so both get every entry; give each a share"
        ),
    )
    worker = Worker(
        saves,
        handler,
        concurrency,
        share,
        until_caught_up,
        on_notice,
        on_erased or erasure_warnings(),
        lambda entry: warn_of_entry(
            f"consumer {name!r} reads no more until entry {entry} is handled: "
            "it holds save_after_entries entries or 64 MiB"
        ),
    )
    lifetime = transport.lifetime
    cursor: str | None = await _saved_cursor(transport, saves)
    while cursor is not None and not lifetime.is_over:
        run = WorkerRun(transport, lifetime, worker, cursor)
        cursor = await run.run()
        if cursor is not None and run.has_begun:
            message = f"consumer {name!r} was reset, and continues at its new position"
            await deliver(Notice("replay", message, cursor=cursor), on_notice)


def _share_name(name: str, share: tuple[int, int] | None) -> str:
    if share is None:
        return name
    if not isinstance(share, tuple) or len(share) != 2:
        raise TypeError(f"share is {share!r}: give (index, count), such as (0, 4)")
    count = checked_number("the count of share", share[1], least=1, most=_SHARES_MAX)
    index = checked_number("the index of share", share[0], most=count - 1)
    return name if count == 1 else f"{name}/share-{index}-of-{count}"


async def _saved_cursor(transport: Transport, saves: SaveRules) -> str:
    try:
        saved = await get_consumer(transport, saves.name)
    except LedgerError as error:
        if error.reason != "CONSUMER_NOT_FOUND":
            raise
        return ""
    # The save of another prefix or key is refused, and says why.
    return saved.cursor if (saved.prefix, saved.key) == (saves.prefix, saves.key or "") else ""
