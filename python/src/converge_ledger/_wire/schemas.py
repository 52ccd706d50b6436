"""The messages of proto/ that travel in binary, as far as the client uses their fields.

The server answers appends and reads several times faster in binary. All other calls are JSON, which needs no schema.
"""

from .protobuf import Schema

CONTEXT_SERVICE = "/converge.context.v1.ContextService/"
LEDGER_SERVICE = "/converge.ledger.v1.LedgerService/"
APPEND, GET = CONTEXT_SERVICE + "Append", CONTEXT_SERVICE + "Get"
APPEND_BATCH, APPEND_MANY = LEDGER_SERVICE + "AppendBatch", LEDGER_SERVICE + "AppendMany"
READ_HOME, READ_ANY = 0, 2
CAUSES_NAME = "converge-ledger/causes"
"""The metadata that holds an entry's causes."""

ERROR_DETAILS = {
    "google.rpc.ErrorInfo": Schema(reason=(1, "text"), domain=(2, "text"), metadata=(3, "map")),
    "google.rpc.RetryInfo": Schema(retryDelay=(1, Schema(seconds=(1, "number"), nanos=(2, "number")))),
}

_STATUS = Schema(code=(1, "number"), message=(2, "text"), details=(3, [Schema(type=(1, "text"), value=(2, "bytes"))]))
_DURABILITY = Schema(copies=(1, "number"))
_ENTRY = Schema(
    id=(1, "text"),
    key=(2, "text"),
    payload=(3, "bytes"),
    sequence=(4, "number"),
    appendedAtNs=(5, "number"),
    metadata=(6, "map"),
    lamport=(7, "number"),
    contentHash=(8, "bytes"),
    erased=(9, Schema(erasedAtNs=(1, "number"), by=(2, "text"), reason=(3, "text"), recordSequence=(4, "number"))),
)
_CAUSE = Schema(contextId=(1, "text"), sequence=(2, "number"), contentHash=(3, "bytes"))
_APPEND_REQUEST = Schema(
    contextId=(1, "text"),
    key=(2, "text"),
    payload=(3, "bytes"),
    metadata=(4, "map"),
    receivedLamport=(5, "number"),
    idempotencyKey=(6, "text"),
    minCopies=(8, "number"),
    causes=(10, [_CAUSE]),
)
_APPEND_RESPONSE = Schema(entry=(1, _ENTRY), duplicate=(2, "bool"), durability=(3, _DURABILITY))
_NEW_ENTRY = Schema(
    key=(1, "text"),
    payload=(2, "bytes"),
    metadata=(3, "map"),
    receivedLamport=(4, "number"),
    idempotencyKey=(5, "text"),
    causes=(6, [_CAUSE]),
)
_RECEIPT = Schema(
    id=(1, "text"),
    sequence=(2, "number"),
    appendedAtNs=(3, "number"),
    lamport=(4, "number"),
    contentHash=(5, "bytes"),
    duplicate=(6, "bool"),
)
_GET_REQUEST = Schema(
    contextId=(1, "text"),
    key=(2, "text"),
    afterSequence=(3, "number"),
    limit=(4, "number"),
    maxBytes=(5, "number"),
    minSequence=(6, "number"),
    resumeToken=(7, "bytes"),
    read=(8, "number"),
    newestFirst=(9, "bool"),
    beforeSequence=(10, "number"),
)

BINARY_METHODS: dict[str, tuple[Schema, Schema]] = {
    APPEND: (_APPEND_REQUEST, _APPEND_RESPONSE),
    APPEND_BATCH: (
        Schema(contextId=(1, "text"), entries=(2, [_NEW_ENTRY]), minCopies=(3, "number")),
        Schema(receipts=(1, [_RECEIPT]), durability=(2, _DURABILITY)),
    ),
    APPEND_MANY: (
        Schema(appends=(1, [_APPEND_REQUEST])),
        Schema(results=(1, [Schema(index=(1, "number"), appended=(2, _APPEND_RESPONSE), error=(3, _STATUS))])),
    ),
    GET: (
        _GET_REQUEST,
        Schema(entries=(1, [_ENTRY]), more=(3, "bool"), resumeToken=(4, "bytes")),
    ),
}
"""The request and the response of each method."""
