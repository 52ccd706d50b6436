"""
Random bytes without a system call. `os.urandom` lets go of the interpreter's lock, so a thread that is about to send a
request would first have to wait for every busy thread.
"""

import hashlib
import itertools
import os
import time

_secret = os.urandom(32)
_counter = itertools.count()


def random_bytes(count: int) -> bytes:
    """Returns up to 32 bytes that nobody can guess. They also differ between forks, and between restored snapshots."""
    unique = b"%d %d %d" % (next(_counter), os.getpid(), time.time_ns())
    return hashlib.sha256(_secret + unique).digest()[:count]
