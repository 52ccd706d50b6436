"""The blocking client."""

import functools
import ssl
from collections.abc import AsyncGenerator, Callable, Coroutine, Generator, Mapping, Sequence
from typing import Any, Concatenate, Self

from .._errors import LedgerError
from .._runtime import iterate_blocking, run_blocking
from .._wire.credentials import Token
from .async_ledger import AsyncLedger
from .local_memory import LocalMemory
from .options import checked_call


def _call[**P, T](
    method: Callable[Concatenate[AsyncLedger, P], Coroutine[Any, Any, T]],
) -> Callable[Concatenate[Ledger, P], T]:
    @functools.wraps(method, updated=())  # The attributes of the method mark it as a coroutine function.
    def call(self: Ledger, /, *arguments: P.args, **options: P.kwargs) -> T:
        return run_blocking(method(self.aio, *arguments, **options))

    return call


def _iterator[**P, T](
    method: Callable[Concatenate[AsyncLedger, P], AsyncGenerator[T]],
) -> Callable[Concatenate[Ledger, P], Generator[T]]:
    @functools.wraps(method)
    def iterate(self: Ledger, /, *arguments: P.args, **options: P.kwargs) -> Generator[T]:
        return iterate_blocking(method(self.aio, *arguments, **options))

    return iterate


class Ledger:
    """A client of a ledger, with the arguments and calls of `AsyncLedger`. Each call blocks its thread.

    One object may serve many threads and forked processes. It also works where an event loop runs, as in a notebook.
    """

    @checked_call
    def __init__(
        self,
        url: str | Sequence[str] | LocalMemory | None = None,
        *,
        token: Token | None = None,
        retry_for: float = 30.0,
        timeout: float | None = None,
        wait_for_rate_limits: bool = False,
        read_your_writes: bool = True,
        on_retry: Callable[[LedgerError, float], object] | None = None,
        ssl_context: ssl.SSLContext | None = None,
        headers: Mapping[str, str] | None = None,
    ) -> None:
        self.aio = AsyncLedger(
            url,
            token=token,
            retry_for=retry_for,
            timeout=timeout,
            wait_for_rate_limits=wait_for_rate_limits,
            read_your_writes=read_your_writes,
            on_retry=on_retry,
            ssl_context=ssl_context,
            headers=headers,
        )
        """The same client for asyncio."""

    @classmethod
    def local(cls) -> Self:
        """Returns a client of the local memory in ~/.converge-ledger, whose server is started when it is needed."""
        return cls(LocalMemory())

    def __repr__(self) -> str:
        return repr(self.aio).replace("AsyncLedger", "Ledger", 1)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def close(self) -> None:
        """Closes idle connections, and ends watches and workers. Any thread may call it; later calls connect again."""
        self.aio.close()

    append = _call(AsyncLedger.append)
    append_batch = _call(AsyncLedger.append_batch)
    put = _call(AsyncLedger.put)
    put_batch = _call(AsyncLedger.put_batch)
    get = _iterator(AsyncLedger.get)
    last = _call(AsyncLedger.last)
    read = _call(AsyncLedger.read)
    read_stream = _iterator(AsyncLedger.read_stream)
    describe = _call(AsyncLedger.describe)
    list = _iterator(AsyncLedger.list)
    list_recent = _iterator(AsyncLedger.list_recent)
    search = _call(AsyncLedger.search)
    scan = _iterator(AsyncLedger.scan)
    count = _call(AsyncLedger.count)
    latest = _call(AsyncLedger.latest)
    conversations = _iterator(AsyncLedger.conversations)
    count_conversations = _call(AsyncLedger.count_conversations)
    conversation = _call(AsyncLedger.conversation)
    step_record = _call(AsyncLedger.step_record)
    input = _call(AsyncLedger.input)
    usage = _call(AsyncLedger.usage)
    prices = _call(AsyncLedger.prices)
    set_price = _call(AsyncLedger.set_price)
    remove_prices = _call(AsyncLedger.remove_prices)
    attributes = _call(AsyncLedger.attributes)
    set_attributes = _call(AsyncLedger.set_attributes)
    remove_attributes = _call(AsyncLedger.remove_attributes)
    regroup_traces = _call(AsyncLedger.regroup_traces)
    load_price_list = _call(AsyncLedger.load_price_list)
    unload_price_list = _call(AsyncLedger.unload_price_list)
    add_feedback = _call(AsyncLedger.add_feedback)
    feedback = _call(AsyncLedger.feedback)
    set_title = _call(AsyncLedger.set_title)
    senders = _call(AsyncLedger.senders)
    why = _call(AsyncLedger.why)
    watch = _iterator(AsyncLedger.watch)
    watch_all = _iterator(AsyncLedger.watch_all)
    consume = _call(AsyncLedger.consume)
    list_consumers = _iterator(AsyncLedger.list_consumers)
    get_consumer = _call(AsyncLedger.get_consumer)
    save_consumer = _call(AsyncLedger.save_consumer)
    delete_consumer = _call(AsyncLedger.delete_consumer)
    prove = _call(AsyncLedger.prove)
    prove_chain = _call(AsyncLedger.prove_chain)
    keys = _call(AsyncLedger.keys)
    erase = _call(AsyncLedger.erase)
    erase_value = _call(AsyncLedger.erase_value)
    erase_conversation = _call(AsyncLedger.erase_conversation)
    erase_user = _call(AsyncLedger.erase_user)
    export_user = _call(AsyncLedger.export_user)
