"""Short connections that find out why a server does not answer. They carry no token."""

import contextlib
import math
import ssl
import time

from .addresses import Address
from .connection import Connection, Patience
from .sockets import Socket, TlsStream

_HEALTH_CHECK = "/grpc.health.v1.Health/Check"


async def is_alive(
    address: Address, tls: ssl.SSLContext | None, headers: list[tuple[str, str]], patience: Patience
) -> bool:
    """Tells if a server answers on a new connection. A refusal is an answer too."""
    try:
        second = await Connection.open(address, tls, patience)
        with contextlib.closing(second.socket):
            await second.post(_HEALTH_CHECK, [("content-type", "application/json"), *headers], b"{}", patience)
    except TimeoutError:
        return False
    except OSError, ValueError:
        pass  # A server that is stopping takes no connections, but finishes its calls.
    return True


async def speaks_tls(address: Address, patience: Patience) -> bool:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    try:
        with contextlib.closing(await Socket.connect(address.host, address.port, patience.seconds())) as socket:
            await TlsStream(socket, context, address.host).handshake(patience.seconds())
    except OSError as error:
        # The context trusts nobody, so a server with TLS gets as far as its certificate.
        return isinstance(error, ssl.SSLCertVerificationError)
    return True


def probe_patience(seconds: float, call: Patience) -> Patience:
    return Patience(seconds, min(time.monotonic() + seconds, call.deadline or math.inf))
