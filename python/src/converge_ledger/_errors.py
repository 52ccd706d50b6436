"""The error of every call."""

from dataclasses import KW_ONLY, dataclass


@dataclass(eq=False)
class LedgerError(Exception):
    """A call was refused, or no ledger answered. The message names the cause and the remedy."""

    message: str
    _: KW_ONLY
    code: str = "UNKNOWN"
    """A status name of gRPC, such as INVALID_ARGUMENT."""
    reason: str = "UNKNOWN"
    """The stable name of the cause. UNREACHABLE means that no answer of a ledger arrived."""
    remedy: str | None = None
    field: str | None = None
    """The request's field that is at fault."""
    value: str | None = None
    limit: str | None = None
    sequence: int | None = None
    """For errors about positions: the sequence to continue from."""
    http_status: int | None = None
    """The status of an answer that no ledger gave, such as a proxy's."""
    retry_after: float = 0.0
    """The seconds that the server asks to wait before the next attempt."""
    transient: bool = False
    """True if the same call may succeed later."""

    def __post_init__(self) -> None:
        super().__init__(self.message)


def client_error(code: str, cause: str, remedy: str, *, reason: str = "", transient: bool = False) -> LedgerError:
    """Returns an error that the client has found itself."""
    return LedgerError(f"{cause}; {remedy}", code=code, reason=reason or code, remedy=remedy, transient=transient)


def incomplete_list(cause: str, option: str) -> LedgerError:
    """Returns the error of a list that may lack a part. `option` is the argument that accepts such a list."""
    remedy = f"retry later, or pass {option} to accept that"
    return client_error("UNAVAILABLE", cause, remedy, reason="SCAN_INCOMPLETE", transient=True)
