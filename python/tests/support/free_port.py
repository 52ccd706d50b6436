"""Ports that stay free while their server restarts. The claims are those of test/support/free-port.ts."""

import errno
import secrets
import socket

LOWEST_CLAIM = 10_000
LOWEST_PORT = 20_000
PORT_COUNT = 10_000


def claim_free_port() -> tuple[int, socket.socket]:
    """Returns a free loopback port, and a socket. No other test gets the port until that socket is closed."""
    while True:
        offset = secrets.randbelow(PORT_COUNT)
        claim = _listen(LOWEST_CLAIM + offset)
        if claim is None:
            continue
        probe = _listen(LOWEST_PORT + offset)
        if probe is not None:
            probe.close()
            return LOWEST_PORT + offset, claim
        claim.close()


def _listen(port: int) -> socket.socket | None:
    """Returns None if the port is taken."""
    try:
        return socket.create_server(("127.0.0.1", port))
    except OSError as error:
        if error.errno not in (errno.EADDRINUSE, errno.EACCES):
            raise
        return None
