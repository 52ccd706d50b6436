"""Decides when a call moves on to another node."""

from .._errors import LedgerError

AWAY_STATUSES = (502, 503, 504)
"""A proxy answers with these while its server is away."""
SHORTEST_SILENCE = 0.25
"""A shorter wait says nothing about a node."""
_LONGEST_SILENCE = 5.0


class Failover:
    """The failed attempts of one call. Once a node has timed out, every other gets an attempt before the call fails."""

    def __init__(self, nodes: int, timeout: float | None = None) -> None:
        self._nodes = nodes
        self._timeout = timeout
        self._failures = 0
        self._timeouts = 0
        # The latest failures in a row for which a proxy has asked for a wait.
        self._closed = 0

    @property
    def probe_after(self) -> float | None:
        """The seconds of silence after which a node gets a health check, and that the check may take.

        None for the last node: if all are slow, moving on would only begin the work again.
        """
        if self._timeouts >= self._nodes - 1:
            return None
        if self._timeout is None:
            return _LONGEST_SILENCE
        return max(SHORTEST_SILENCE, min(_LONGEST_SILENCE, self._timeout / (2 * self._nodes)))

    def moves_on(self, error: LedgerError) -> bool:
        """Notes a failure. Returns True if the next node is to be tried at once, whatever `retry_for` says."""
        self._failures += 1
        self._closed = self._closed + 1 if error.http_status in AWAY_STATUSES and error.retry_after > 0 else 0
        if isinstance(error.__cause__, TimeoutError):
            self._timeouts += 1
            return error.transient and self._timeouts < self._nodes
        # The wait that one node's proxy asks for does not apply to the others.
        if self._closed > 0:
            return error.transient and self._closed % self._nodes != 0
        return error.transient and self._failures < self._nodes and self._timeouts > 0
