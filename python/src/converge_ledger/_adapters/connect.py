"""The ledger that an adapter stores in."""

from collections.abc import Sequence

from .. import AsyncLedger, Ledger, Token

type Target = str | Sequence[str] | Ledger | AsyncLedger | None
"""An address, several, a client that the program has already, or None for the client's default."""


def connect(url: Target, token: Token | None = None) -> AsyncLedger:
    if not isinstance(url, (Ledger, AsyncLedger)):
        ledger = AsyncLedger(url, token=token)
        # A service makes an adapter for each request.
        ledger._transport.share()
        return ledger
    if token is not None:
        raise TypeError("token is given together with a client: give the token to the client")
    return url.aio if isinstance(url, Ledger) else url
